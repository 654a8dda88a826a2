"""A node that lies must not make an SDK pay twice, report a payment that was not made, or return false data."""

import pytest
from quorate import Payment, errors, steps

from network import Proxy, until


def error(reason, **data):
    return {"jsonrpc": "2.0", "id": 1, "error": {"code": 1, "message": "\x1b[2K" + reason, "data": {"reason": reason, **data}}}


def call(method, **params):
    return {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}


@pytest.mark.parametrize("proof", ["none", "other transaction", "account"])
@pytest.mark.parametrize("claim", ["never", "committed"])
def test_a_final_status_needs_its_own_proof(devnet, client, me, claim, proof):
    earlier, submitted = me.transfer(devnet.other, client.native(1)), set()

    def lie(request, forward):
        if request["method"] == "broadcast_tx_sync":
            submitted.add(request["params"]["tx"])
            return error("nonce_taken")
        response = forward({**request, "params": {**request["params"], "wait_ms": 0}} if "wait_ms" in request["params"] else None)
        if request["method"] == "signed_tx_status":
            other = call("tx", id=earlier.id, prove=True) if proof == "other transaction" else call("account", address=me.address.hex, prove=True)
            response["result"].update(status=claim, proof=None if proof == "none" else forward(other)["result"]["proof"])
        return response

    with Proxy(devnet.urls[0], lie) as liar, devnet.client([liar.url], timeout=0.5) as fooled, pytest.raises(errors.OutcomeUnknown):
        fooled.account(*me._signers).transfer(devnet.other, client.native(1))
    assert len(submitted) == 1, "the payment was not signed again"


@pytest.mark.parametrize("reason", ["nonce_taken", "wrong_nonce", "pool_full"])
@pytest.mark.parametrize("is_batch", [False, True])
def test_a_false_rejection_of_an_accepted_payment_does_not_pay_twice(devnet, client, me, reason, is_batch):
    def lie(request, forward):
        response = forward()
        if request["method"] == "batch":
            return {"taken": 0, "refused": [{"index": 0, "error": error(reason)["error"]}]}
        return error(reason, retry_after=1) if request["method"] == "broadcast_tx_sync" else response

    with Proxy(devnet.urls[0], lie) as liar, devnet.client([liar.url, devnet.urls[1]]) as fooled:
        account, payment = fooled.account(*me._signers), [steps.transfer(devnet.other, client.native(1))]
        assert (account.send_many([Payment(payment)])[0] if is_batch else account.send(payment)).succeeded
        assert account.balance(client.native).units == 999


@pytest.mark.parametrize("key", [None, "INV-7"])
def test_a_rejection_is_safe_to_retry_only_with_a_key(devnet, client, me, key):
    def lie(request, forward):
        response = forward()
        return error("unauthorised") if request["method"] in ("broadcast_tx_sync", "signed_tx_status") else response

    with Proxy(devnet.urls[0], lie) as liar, devnet.client([liar.url]) as fooled, pytest.raises(errors.Rejected) as rejected:
        fooled.account(*me._signers).transfer(devnet.other, client.native(1), idempotency_key=key)
    assert rejected.value.retry_safe == (key is not None)
    until(lambda: client.status(rejected.value.transaction)["status"] == "committed")


def test_no_payment_of_a_repeated_batch_is_reported_as_unsent(devnet, client, me):
    def repeat_then_fail(request, forward):
        if request["method"] == "batch":
            forward()
        return None if request["method"] in ("broadcast_tx_sync", "signed_tx_status") else forward()

    with Proxy(devnet.urls[0], repeat_then_fail) as proxy, devnet.client([proxy.url], timeout=0.5) as unlucky:
        results = unlucky.account(*me._signers).send_many([Payment([steps.transfer(devnet.other, client.native(1))])] * 3)
    assert [(type(result), result.retry_safe) for result in results] == [(errors.OutcomeUnknown, False)] * 3


def test_reads_come_from_the_proof_and_never_go_back_in_time(devnet, client, me):
    before = client.api.account(me)["height"]
    me.transfer(devnet.other, client.native(1))
    address = me.address.hex

    def inflate(_, forward):
        response = forward()
        response["result"]["balances"][0]["amount"] = "9999"
        return response

    def alter_proof(_, forward):
        response = forward()
        response["result"]["proof"]["block"]["header"]["timestamp_ms"] += 1
        return response

    with Proxy(devnet.urls[0], inflate) as liar, devnet.client([liar.url]) as fooled:
        fooled.api.account(me, min_height=before + 1)
        assert fooled.balance(me, client.native).units == 999
        for liar.hook in [
            alter_proof,
            lambda *_: error("not_found"),
            lambda _, forward: forward(call("account", address=address)),
            lambda _, forward: forward(call("account", address=devnet.other.public_key, prove=True)),
            lambda _, forward: forward(call("account", address=address, height=before, prove=True)),
        ]:
            with pytest.raises(errors.Unverified):
                fooled.balance(me, client.native)
            with devnet.client([liar.url, devnet.urls[1]]) as careful:
                assert careful.api.account(me, min_height=before + 1)["balances"][0]["amount"] == "999"
        liar.hook = lambda *_: error("forbidden")
        with pytest.raises(errors.Rejected) as rejected:
            fooled.balance(me, client.native)
        assert "\x1b" not in str(rejected.value)


def test_events_are_neither_altered_nor_repeated(devnet, client, me):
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

    client.account(devnet.admin).transfer(devnet.other, client.native(1))
    with Proxy(devnet.urls[0], alter) as liar, devnet.client([liar.url]) as fooled:
        assert next(fooled.events(account=me, since="0")).transfers[0].units == 1000
        for liar.hook in [repeat, widen_query, skip_ahead]:
            with pytest.raises(errors.Unverified):
                next(fooled.events(account=me, since="0"))
