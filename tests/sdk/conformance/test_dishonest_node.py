"""A node that lies must not make an SDK pay twice, report a payment that was not made, or return false data."""

import pytest
from quorate import steps

from adapters import fails
from network import Proxy, until


def error(reason, **data):
    return {"jsonrpc": "2.0", "id": 1, "error": {"code": 1, "message": "\x1b[2K" + reason, "data": {"reason": reason, **data}}}


def call(method, **params):
    return {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}


@pytest.mark.parametrize("proof", ["none", "other transaction", "account"])
@pytest.mark.parametrize("claim", ["never", "committed"])
def test_a_final_status_needs_its_own_proof(sdk, devnet, payer, key, claim, proof):
    earlier, submitted = sdk.transfer(key=key, to=devnet.other, amount="1"), set()

    def lie(request, forward):
        if request["method"] == "broadcast_tx_sync":
            submitted.add(request["params"]["tx"])
            return error("nonce_taken")
        response = forward({**request, "params": {**request["params"], "wait_ms": 0}} if "wait_ms" in request["params"] else None)
        if request["method"] == "signed_tx_status":
            other = call("tx", id=earlier["id"], prove=True) if proof == "other transaction" else call("account", address=payer.address.hex, prove=True)
            response["result"].update(status=claim, proof=None if proof == "none" else forward(other)["result"]["proof"])
        return response

    with Proxy(devnet.urls[0], lie) as liar, fails("outcome_unknown"):
        sdk.use(devnet, liar.url, timeout_ms=500)
        sdk.transfer(key=key, to=devnet.other, amount="1")
    assert len(submitted) == 1, "the payment was not signed again"


@pytest.mark.parametrize("reason", ["nonce_taken", "wrong_nonce", "pool_full"])
@pytest.mark.parametrize("is_batch", [False, True])
def test_a_false_rejection_of_an_accepted_payment_does_not_pay_twice(sdk, devnet, client, payer, key, reason, is_batch):
    def lie(request, forward):
        response = forward()
        if request["method"] == "batch":
            return {"taken": 0, "refused": [{"index": 0, "error": error(reason)["error"]}]}
        return error(reason, retry_after=1) if request["method"] == "broadcast_tx_sync" else response

    with Proxy(devnet.urls[0], lie) as liar:
        sdk.use(devnet, liar.url, devnet.urls[1])
        payment = {"steps": [steps.transfer(devnet.other, client.native(1))]}
        receipt = sdk.send_many(key=key, payments=[payment])[0]["ok"] if is_batch else sdk.send(key=key, payment=payment)
        assert (receipt["nonce"], sdk.balance(address=payer)) == (0, "999")


@pytest.mark.parametrize("idempotency_key", [None, "INV-7"])
def test_a_rejection_is_safe_to_retry_only_with_a_key(sdk, devnet, key, idempotency_key):
    def lie(request, forward):
        response = forward()
        return error("unauthorised") if request["method"] in ("broadcast_tx_sync", "signed_tx_status") else response

    with Proxy(devnet.urls[0], lie) as liar, fails("rejected", retry_safe=idempotency_key is not None) as rejected:
        sdk.use(devnet, liar.url)
        sdk.transfer(key=key, to=devnet.other, amount="1", idempotency_key=idempotency_key)
    sdk.use(devnet)
    until(lambda: sdk.status(transaction=rejected["transaction"]) == "committed")


def test_no_payment_of_a_repeated_batch_is_reported_as_unsent(sdk, devnet, client, key):
    def repeat_then_fail(request, forward):
        if request["method"] == "batch":
            forward()
        return None if request["method"] in ("broadcast_tx_sync", "signed_tx_status") else forward()

    with Proxy(devnet.urls[0], repeat_then_fail) as proxy:
        sdk.use(devnet, proxy.url, timeout_ms=500)
        results = sdk.send_many(key=key, payments=[{"steps": [steps.transfer(devnet.other, client.native(1))]}] * 3)
    assert [(result["error"]["kind"], result["error"]["retry_safe"]) for result in results] == [("outcome_unknown", False)] * 3


def test_reads_come_from_the_proof_and_never_go_back_in_time(sdk, devnet, payer, key):
    before = sdk.account(address=payer)["height"]
    after = sdk.transfer(key=key, to=devnet.other, amount="1")["height"]
    devnet.settle()
    address = payer.address.hex

    def inflate(_, forward):
        response = forward()
        response["result"]["balances"][0]["amount"] = "9999"
        return response

    def alter_proof(_, forward):
        response = forward()
        response["result"]["proof"]["block"]["header"]["timestamp_ms"] += 1
        return response

    def about_accounts(lie):
        return lambda request, forward: forward() if request["method"] == "status" else lie(request, forward)

    lies = [
        alter_proof,
        lambda *_: error("not_found"),
        lambda _, forward: forward(call("account", address=address)),
        lambda _, forward: forward(call("account", address=devnet.other.public_key, prove=True)),
        lambda _, forward: forward(call("account", address=address, height=before, prove=True)),
    ]
    with Proxy(devnet.urls[0], about_accounts(inflate)) as liar:
        sdk.use(devnet, liar.url)
        assert sdk.balance(address=payer) == "999"
        for liar.hook in lies:
            with fails("unverified"):
                sdk.balance(address=payer)
        liar.hook = lambda *_: error("forbidden")
        with fails("rejected") as rejected:
            sdk.balance(address=payer)
        assert "\x1b" not in rejected["message"]
        for liar.hook in map(about_accounts, lies):
            sdk.use(devnet, liar.url, devnet.urls[1])
            assert sdk.account(address=payer, min_height=after)["nonce"] == 1


def test_events_are_neither_altered_nor_repeated(sdk, devnet, payer):
    def alter(request, forward):
        response = forward()
        if request["method"] == "poll_events":
            for notice in response["result"]["notices"]:
                notice["transaction"]["instructions"][0]["amount"] = "9999"
        return response

    def repeat(request, forward):
        response = forward()
        if request["method"] == "poll_events":
            response["result"]["notices"] *= 2
        return response

    def widen_query(request, forward):
        return forward(call("poll_events", query="", since="0") if request["method"] == "poll_events" else None)

    def skip_ahead(request, forward):
        response = forward()
        if request["method"] == "poll_events":
            response["result"]["cursor"] = "999999999999"
        return response

    sdk.transfer(key=devnet.keys[0], to=devnet.other, amount="1")
    with Proxy(devnet.urls[0], alter) as liar:
        sdk.use(devnet, liar.url)
        assert sdk.events(address=payer, count=1, since="0")[0]["movements"][0]["units"] == "1000"
        for liar.hook in [repeat, widen_query, skip_ahead]:
            with fails("unverified"):
                sdk.events(address=payer, count=1, since="0")
