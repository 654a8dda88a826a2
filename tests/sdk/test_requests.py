"""Payment requests wait side by side, and pay exactly what was approved, once.

`QUORATE_REQUEST_PAYMENTS=10000` sets the size of the large request, and `pytest -s` shows the time of each of its stages.
"""

import asyncio
import itertools
import json
import os
import random
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest
from quorate import AsyncClient, CallbackSigner, PaymentRequest, RequestedPayment, Signer, errors, steps

from guides import blocks
from network import TYPESCRIPT, Proxy, SdkDevnet, run, until

HOUR = timedelta(hours=1)
#: The number of payments that share a transaction.
PART = 21


@pytest.fixture(scope="module")
def devnet(tmp_path_factory):
    """A chain that makes no empty blocks, so its time stands still between transactions."""
    with SdkDevnet(tmp_path_factory.mktemp("requests"), 1, "--max-idle-ms", "0") as devnet:
        yield devnet


class Office:
    """A 2-of-3 account with keys of three kinds, and a clerk who holds none of them."""

    def __init__(self, devnet, client, funds=1000):
        self.client, self.admin, self.numbers = client, client.account(devnet.admin), itertools.count()
        self.keys = [Signer.generate(kind) for kind in ("ed25519", "secp256k1", "p256")]
        self.payer, self.supplier, self.clerk_key = (Signer.generate() for _ in range(3))
        self.clerk = client.account(self.clerk_key)
        accounts = [steps.register_account(one, ["member"]) for one in (self.payer, self.supplier, self.clerk_key)]
        self.admin.send([*accounts, steps.transfer(self.payer, client.native(funds)), self.key_change(self.keys)])

    def key_change(self, keys):
        return steps.set_account_keys(self.payer, [{"key": key.public_key, "weight": 1} for key in keys], 2)

    def payments(self, count, units=1):
        return [RequestedPayment(f"INV-{next(self.numbers)}", self.supplier, self.client.native(units)) for _ in range(count)]

    def request(self, count=1, lifetime=HOUR):
        return self.clerk.request_payments(self.payer, self.payments(count), lifetime)

    def approve(self, request, keys=None):
        for key in keys or self.keys[:2]:
            request = self.client.approve_request(request, key)
        return request

    def force(self, request, part=0):
        """Submits one transaction of a request without the checks of `submit_request`."""
        return self.client.submit(request.transaction_files()[part])

    def paid(self):
        return self.client.balance(self.supplier, self.client.native).units


@pytest.fixture
def office(devnet, client):
    return Office(devnet, client)


def carrier(request):
    return json.loads(request.data)["terms"]["carrier"]


def states(review):
    """Returns the payments' states as runs of equal ones."""
    return [(state, len(list(run))) for state, run in itertools.groupby(payment.state for payment in review.payments)]


def refusal(call, *arguments):
    with pytest.raises(errors.QuorateError) as raised:
        call(*arguments)
    return raised.value


def not_carried_out(client, request):
    """Submits a request that cannot take effect completely, and returns its review."""
    assert refusal(client.submit_request, request).reason == "not_carried_out"
    return client.review_request(request)


def test_requests_are_approved_and_paid_in_any_order(client, office):
    draw = random.Random(1)
    requests = {2**bit: office.clerk.request_payments(office.payer, office.payments(1, 2**bit), HOUR) for bit in range(7)}
    chosen = draw.sample(sorted(requests), 4)
    for units in chosen:
        one, other = (client.approve_request(requests[units], key) for key in draw.sample(office.keys, 2))
        assert refusal(client.submit_request, one).reason == "not_approved"
        requests[units] = one.merge(other)
        assert client.submit_request(requests[units]).state == "paid"
    assert office.paid() == sum(chosen)
    for units, request in requests.items():
        assert client.review_request(request).state == ("paid" if units in chosen else "waiting")
    assert client.submit_request(requests[chosen[0]]).state == "paid" and office.paid() == sum(chosen)
    assert client.api.account(office.payer)["nonce"] == 0
    assert carrier(office.request()) in map(carrier, requests.values()), "a finished request frees its carrier"


def test_the_guide_pays_a_request(devnet, client, office, tmp_path, monkeypatch):
    (code,) = (block for block in blocks("sdks.md", "python") if "request_payments" in block)
    office.admin.send([steps.create_asset("GBP", 2, supply=525)])
    asset = client.asset("GBP", issuer=devnet.admin)
    office.admin.transfer(office.payer, asset("5.25"))
    monkeypatch.chdir(tmp_path)
    names = {**vars(office), "eur": asset, "alice_key": office.keys[0], "bob_key": office.keys[2]}
    exec(code, globals() | names)  # noqa: S102 (the code is the manual's)
    assert client.balance(office.supplier, asset).units == 525


def test_a_review_shows_the_signed_payments_with_the_chains_symbols(devnet, client, office):
    office.admin.send([steps.create_asset("EUR", 2, supply=100_000)])
    eur = client.asset("EUR", issuer=devnet.admin)
    payments = [RequestedPayment("A", office.supplier, eur("5.25"), "May\u202e\n"), RequestedPayment("B", office.supplier, eur("1.00"))]
    request = office.clerk.request_payments(office.payer, payments, HOUR)
    request = client.decline_request(office.approve(request, office.keys[:1]), office.keys[1], "wrong month")
    review = client.review_request(request)
    assert (review.state, review.weight, review.threshold, review.verified) == ("waiting", 1, 2, True)
    assert review.declined == {office.keys[1].public_key: "wrong month"} and review.author == office.clerk_key.public_key
    assert review.totals == [{"amount": "6.25 EUR", "issuer": str(devnet.admin.address)}]
    first = review.payments[0]
    assert (first.to, first.amount, first.memo) == (str(office.supplier.address), "5.25 EUR", r"May\u{202e}\n")
    assert "not one of the payer's keys" in str(review) and "lacks 6.25 EUR" in str(review) and "carrier" not in repr(review)
    assert "is not a key of the paying account" in str(refusal(client.approve_request, request, office.clerk_key))
    assert "cannot be taken back" in str(refusal(client.decline_request, request, office.keys[0]))
    assert "was changed" in str(refusal(PaymentRequest, request.data.replace(b'"525"', b'"526"')))

    request = office.approve(request, office.keys[1:2])
    assert refusal(client.submit_request, request).reason == "would_fail"
    office.admin.transfer(office.payer, eur("6.25"))
    review = client.submit_request(request)
    assert (review.state, review.declined) == ("paid", {}), "missing funds have not cost the approvals"


def test_a_reference_is_paid_once_whichever_tool_pays_it(devnet, client, office):
    payments, payer = office.payments(3), client.account(*office.keys[:2], address=office.payer)
    request = office.approve(office.clerk.request_payments(office.payer, payments[:2], HOUR))
    duplicate = office.approve(office.clerk.request_payments(office.payer, payments[1:], HOUR))
    height = client.submit_request(request).payments[1].height
    receipt = payer.transfer(office.supplier, client.native(1), idempotency_key="INV-1")
    assert (receipt.repeated, receipt.height) == (True, height)
    with pytest.raises(errors.IdempotencyConflict):
        payer.transfer(office.supplier, client.native(2), idempotency_key="INV-1")
    assert receipt.id in devnet.cli("tx", "status", "--idempotency-key", "INV-1", "--account", office.payer.address).stdout
    assert "proof" in devnet.rest(f"/v1/accounts/{office.payer.public_key}/payment?idempotency_key=INV-1&prove=true")

    review = not_carried_out(client, duplicate)
    assert (review.state, states(review)) == ("partly_paid", [("paid", 1), ("unpaid", 1)])
    assert refusal(office.force, duplicate).reason == "condition_data" and office.paid() == 2
    assert isinstance(refusal(office.clerk.request_payments, office.payer, payments, HOUR), errors.IdempotencyConflict)
    changed = RequestedPayment("INV-0", office.supplier, client.native(1), "another memo")
    assert [one.state for one in client.reference_states(office.payer, [*payments, changed])] == ["paid", "paid", "unused", "conflict"]


def test_pay_submits_no_request_with_a_payment_that_its_file_lacks(devnet, client, office, tmp_path):
    hidden, shown = (RequestedPayment(name, office.supplier, client.native(units)) for name, units in (("row-1", 900), ("ROW-1", 1)))
    request = office.approve(office.clerk.request_payments(office.payer, [hidden, shown], HOUR))
    request.save(tmp_path / f"{request.id}.0.json")
    (tmp_path / "pay.csv").write_text(f"to,amount,reference\n{office.supplier.address},1,ROW-1\n")
    options = ["--asset", "UNIT", "--account", office.payer.address, "--key", devnet.directory / "accounts/demo-1.json", "--yes"]
    done = devnet.cli("pay", tmp_path / "pay.csv", *options, "--board", tmp_path, check=False)
    assert "that this file lacks" in done.stderr and office.paid() == 0


def test_only_the_chains_time_proves_an_expiry(client, office, monkeypatch):
    request, later = office.approve(office.request()), time.time_ns() + 2 * 3600 * 10**9
    with monkeypatch.context() as patch:
        patch.setattr(time, "time_ns", lambda: later)
        review = client.review_request(request)
        assert (review.state, review.is_overdue) == ("approved", True)
        assert refusal(client.approve_request, request, office.keys[2]).reason == "request_closed"
    assert client.submit_request(request).state == "paid"


def test_an_expired_request_can_neither_pay_nor_take_a_later_ones_nonce(client, office):
    request = office.request(PART + 1, timedelta(milliseconds=1))
    until(lambda: office.admin.transfer(office.payer, client.native(1)).timestamp_ms >= request.expires_ms)
    assert not_carried_out(client, request).state == "expired"
    first, second = (file.sign(office.keys[0]).sign(office.keys[1]) for file in request.transaction_files())
    assert isinstance(refusal(client.submit, first), errors.TransactionFailed)

    following = office.approve(office.request())
    assert carrier(following) == carrier(request) and isinstance(refusal(client.submit, second), errors.NeverCommitted)
    assert client.submit_request(following).state == "paid"
    assert client.review_request(request).state == "expired" and office.paid() == 1


def test_only_the_author_withdraws_and_the_references_stay_free(client, office):
    payments = office.payments(PART + 1)
    request = office.approve(office.clerk.request_payments(office.payer, payments, HOUR))
    assert "only the request's author" in str(refusal(office.admin.withdraw_request, request))
    assert office.clerk.withdraw_request(request).state == "withdrawn"
    assert all(isinstance(refusal(office.force, request, part), errors.NeverCommitted) for part in (0, 1))
    again = office.approve(office.clerk.request_payments(office.payer, payments[:1], HOUR))
    assert office.clerk.withdraw_request(request).state == "withdrawn" and carrier(again) == carrier(request)
    assert client.submit_request(again).state == "paid" and office.paid() == 1


def test_an_author_withdraws_all_its_requests_without_their_files(devnet, client, office):
    before = office.admin.transfer(office.payer, client.native(1)).height
    requests = [office.request(count) for count in (1, 1, 1, 1, 1, PART + 1)]
    assert client.submit_request(office.approve(requests[1])).state == "paid"
    other = office.admin.request_payments(office.payer, office.payments(1), HOUR)

    def hide(call, forward):
        is_stale = call["method"] == "account" and call["params"]["address"] != office.clerk_key.public_key
        return forward({**call, "params": {**call["params"], "height": before, "min_height": None}} if is_stale else None)

    with Proxy(devnet.urls[0], hide) as liar, devnet.client([liar.url]) as fooled:
        assert isinstance(refusal(fooled.account(office.clerk_key).withdraw_all_requests), errors.Unverified)
    assert [office.clerk.withdraw_all_requests() for _ in range(2)] == [5, 0]
    assert [client.review_request(one).state for one in [*requests, other]] == ["withdrawn", "paid", *["withdrawn"] * 4, "waiting"]


def test_a_node_cannot_fake_a_withdrawal_or_an_unused_reference(devnet, client, office):
    request = office.request()

    def lie(call, forward):
        if call["method"] == "broadcast_tx_sync":
            return {"result": {"id": "00" * 32}}
        if call["method"] == "signed_tx_status":
            return {"result": {"status": "unknown", "reason": "no_history", "message": "", "height": 1}}
        return {"error": {"code": 1014, "message": "", "data": {"reason": "not_provable"}}} if call["method"] == "data_many" else forward()

    with Proxy(devnet.urls[0], lie) as liar, devnet.client([liar.url]) as fooled:
        assert refusal(fooled.reference_states, office.payer, office.payments(1)).reason == "not_provable"
        assert isinstance(refusal(fooled.account(office.clerk_key).withdraw_request, request), errors.OutcomeUnknown)
    assert client.review_request(request).state == "waiting"


def test_a_cancelled_reference_can_never_be_paid(devnet, client, office):
    request = office.approve(office.request())
    cancellation = office.admin.request_cancellation(request)
    assert client.review_request(request).state == "approved"
    assert client.submit_request(office.approve(cancellation)).state == "cancelled"
    assert not_carried_out(client, request).state == "cancelled" and refusal(office.force, request).reason == "condition_data"
    payer = client.account(*office.keys[:2], address=office.payer)
    for call in (lambda key: payer.transfer(office.supplier, client.native(1), idempotency_key=key), payer.payment_status):
        error = refusal(call, "INV-0")
        assert isinstance(error, errors.IdempotencyConflict) and error.reason == "cancelled"
    shown = devnet.cli("tx", "status", "--idempotency-key", "INV-0", "--account", office.payer.address, check=False)
    assert shown.returncode != 0 and "Nothing was paid" in shown.stderr and office.paid() == 0


def test_a_race_with_the_payment_has_one_winner_for_each_transaction(client, office):
    request = office.approve(office.request(PART + 1))
    cancellation = office.approve(office.clerk.request_cancellation(request))
    office.force(request)
    assert states(not_carried_out(client, cancellation)) == [("paid", PART), ("cancelled", 1)]
    assert [not_carried_out(client, one).state for one in (request, cancellation)] == ["partly_paid", "conflict"]
    assert office.paid() == PART

    request = office.approve(office.request())
    cancellation = office.approve(office.clerk.request_cancellation(request))
    with ThreadPoolExecutor() as pool:
        submissions = [pool.submit(client.submit_request, one) for one in (cancellation, request)]
    assert [one.exception().reason for one in submissions if one.exception()] == ["not_carried_out"]
    outcomes = [client.review_request(one).state for one in (cancellation, request)]
    assert (outcomes, office.paid()) in [(["cancelled", "cancelled"], PART), (["conflict", "paid"], PART + 1)]


def test_one_payment_by_hand_puts_a_request_in_conflict(client, office):
    request = office.approve(office.request(PART + 1))
    client.account(*office.keys[:2], address=office.payer).transfer(office.supplier, client.native(1), idempotency_key="INV-0")
    review = not_carried_out(client, request)
    assert (review.state, states(review)) == ("conflict", [("paid", 1), ("unpaid", PART - 1), ("waiting", 1)])
    assert "request them again" in str(review) and office.clerk.withdraw_request(request).state == "partly_paid"


def test_a_failed_transaction_is_reported_for_its_own_payments(client, office):
    payments = office.payments(PART) + office.payments(1)
    payments[3] = RequestedPayment("closed", closed := Signer.generate(), client.native(1))
    office.admin.send([steps.register_account(closed, ["member"]), steps.set_account_status(closed, "closed")])
    request = office.approve(office.clerk.request_payments(office.payer, payments, HOUR))
    assert 'reference "closed"' in str(refusal(client.submit_request, request))
    refusal(office.force, request)
    review = not_carried_out(client, request)
    assert (review.state, states(review)) == ("partly_paid", [("unpaid", PART), ("paid", 1)])
    assert 'reference "closed"' in str(review) and "Create a new request" in str(review) and office.paid() == 1


def test_a_replaced_key_no_longer_counts_and_an_author_can_be_an_approver(client, office):
    request = office.approve(office.request(PART + 1), office.keys)
    assert len(office.force(request).transaction["signers"]) == 4
    office.admin.send([office.key_change([office.keys[0], office.clerk_key, Signer.generate()])])
    review = client.review_request(request)
    assert (review.state, review.signed, review.signatures_per_approval) == ("waiting", [office.keys[0].public_key], 1)
    assert client.submit_request(office.approve(request, [office.clerk_key] * 2)).state == "paid"
    assert office.paid() == PART + 1


def test_concurrent_authors_with_one_key_get_different_carriers(devnet, office):
    def create(payments):
        with devnet.client() as own:
            return own.account(office.clerk_key).request_payments(office.payer, payments, HOUR)

    with ThreadPoolExecutor(5) as pool:
        requests = list(pool.map(create, [office.payments(1) for _ in range(5)]))
    assert len(set(map(carrier, requests))) == 5
    assert [office.client.submit_request(office.approve(one)).state for one in requests] == ["paid"] * 5


def test_a_large_request_is_paid_once_across_an_interrupted_submission(devnet, client):
    count = int(os.environ.get("QUORATE_REQUEST_PAYMENTS", 5 * PART))
    office, calls = Office(devnet, client, count), []

    def timed(call, *arguments):
        started, result = time.monotonic(), call(*arguments)
        print(f"{call.__name__} took {time.monotonic() - started:.1f} s")
        return result

    def break_down(request, forward):
        is_down = "broadcast_tx_sync" in calls
        calls.append(request["method"])
        return None if is_down or request["method"] == "batch" else forward()

    request = timed(office.request, count)
    assert timed(client.review_request, request).totals[0]["amount"] == f"{count} UNIT"
    request = timed(office.approve, request, office.keys)
    with Proxy(devnet.urls[0], break_down) as proxy, devnet.client([proxy.url], timeout=0.3) as hasty:
        assert refusal(hasty.submit_request, request).retry_safe
    until(lambda: office.paid() == PART)
    calls.clear()
    counting = Proxy(devnet.urls[0], lambda call, forward: calls.append(call["method"]) or forward())
    with counting, devnet.client([counting.url]) as other:
        assert timed(other.submit_request, request).state == "paid"
    assert office.paid() == count and calls.count("broadcast_tx_sync") < 3, "the transactions are not sent one by one"
    status = client.api.payment_status(office.payer, f"INV-{count - 1}")
    assert len(status["transaction"]["signers"]) == 3, "the third approval is left out"


def test_a_dishonest_node_can_only_delay(devnet, client, office):
    office.admin.send([steps.create_asset("CHF", 2, supply=900)])
    office.admin.transfer(office.payer, (amount := client.asset("CHF", issuer=devnet.admin)("9.00")))
    request = office.approve(office.clerk.request_payments(office.payer, [RequestedPayment("A", office.supplier, amount)], HOUR))

    def forge(call, forward):
        response = forward()
        paid = {"entries": [{"value": "00" * 32, "written": 1}]}
        response["result"].update({"asset": {"decimals": 4}, "account": {"threshold": 3}, "data_many": paid}.get(call["method"], {}))
        return response

    def prove_another(call, forward):
        return forward({**call, "params": {**call["params"], "keys": ["00"]}} if call["method"] == "data_many" else None)

    def swallow(call, forward):
        return {"result": {"id": "00" * 32}} if call["method"] == "broadcast_tx_sync" else forward()

    with Proxy(devnet.urls[0], forge) as liar, devnet.client([liar.url]) as fooled:
        assert fooled.review_request(request) == client.review_request(request)
    with Proxy(devnet.urls[0], prove_another) as liar, devnet.client([liar.url]) as fooled:
        assert isinstance(refusal(fooled.review_request, request), errors.Unverified)
    with Proxy(devnet.urls[0], swallow) as liar, devnet.client([liar.url], timeout=0.3) as fooled:
        assert isinstance(refusal(fooled.submit_request, request), errors.OutcomeUnknown)


def test_an_old_state_neither_revives_a_request_nor_shares_its_carrier(devnet, client, office):
    def stale_until_a_submission(height):
        calls = []

        def hook(call, forward):
            calls.append(call["method"])
            is_stale = call["method"] in ("account", "data", "data_many", "rules", "consensus_params") and "broadcast_tx_sync" not in calls
            return forward({**call, "params": {**call["params"], "height": height}} if is_stale else None)

        return Proxy(devnet.urls[0], hook)

    idle = office.clerk.withdraw_request(office.request()).height
    request = office.approve(office.request())
    with stale_until_a_submission(idle) as liar, devnet.client([liar.url]) as fooled:
        assert carrier(fooled.account(office.clerk_key).request_payments(office.payer, office.payments(1), HOUR)) != carrier(request)
    approved = client.review_request(request)
    office.clerk.withdraw_request(request)
    with stale_until_a_submission(approved.height) as liar, devnet.client([liar.url]) as fooled:
        assert fooled.review_request(request) == approved
        assert not_carried_out(fooled, request).state == "withdrawn" and office.paid() == 0


def test_bad_input_is_refused_before_anything_is_sent(client, office):
    (payment,) = office.payments(1)
    for payer, payments, lifetime, cause in [
        (office.payer, [], HOUR, "must have either payments"),
        (office.payer, [payment, payment], HOUR, "used twice"),
        (office.payer, office.payments(1, 0), HOUR, "the amount 0"),
        (office.payer, [payment], timedelta(days=367), "at most 366 days"),
        (office.payer, [payment], -HOUR, "must be positive"),
        (Signer.generate(), [payment], HOUR, "there is no account"),
    ]:
        assert cause in str(refusal(office.clerk.request_payments, payer, payments, lifetime))
    assert "at most 1024" in str(refusal(office.clerk.carrier_registrations, 1025))
    only_the_test = iter([office.clerk_key.sign])
    broken = client.account(CallbackSigner(office.clerk_key.public_key, lambda message: next(only_the_test, lambda _: bytes(64))(message)))
    assert isinstance(refusal(broken.request_payments, office.payer, [payment], HOUR), errors.SignerFailed)
    assert client.api.account(office.clerk)["nonce"] == 0


def test_the_payers_consent_is_checked(version_3):
    devnet, client = version_3
    office = Office(devnet, client)
    payer, organisation = Signer.generate(), Signer.generate().public_key
    joining = [steps.register_organisation(organisation, "stranger"), steps.register_account(payer, ["member"], organisation=organisation)]
    office.admin.send([*joining, steps.transfer(payer, client.native(1))])
    request = office.clerk.request_payments(payer, office.payments(1), HOUR)
    assert "gives its consent" in str(client.review_request(request))
    assert refusal(client.approve_request, request, payer).reason == "consent_refused"
    with devnet.client(consent=organisation) as willing:
        assert refusal(client.submit_request, willing.approve_request(request, payer)).reason == "consent_refused"


def test_the_async_client_and_typescript_share_the_file(devnet, office, node_project, tmp_path):
    async def create():
        async with AsyncClient(devnet.urls, genesis=devnet.genesis) as client:
            request = await client.account(office.clerk_key).request_payments(office.payer, office.payments(2), HOUR)
            return await client.approve_request(request, office.keys[1])

    asyncio.run(create()).save(path := tmp_path / "request.json")
    office.admin.send([office.key_change([office.keys[1], devnet.other])])
    program = shutil.copy(TYPESCRIPT / "test/requests.js", node_project)
    assert run("node", "--liftoff-only", program, path, env=devnet.environment(QUORATE_DEVNET=str(devnet.directory))).stderr == ""
    assert office.client.review_request(PaymentRequest.load(path)).state == "paid" and office.paid() == 2


def test_from_version_2_to_a_permissioned_chain_of_version_4(tmp_path):
    with SdkDevnet(tmp_path, 1, "--protocol-version", "2") as devnet, devnet.client() as client:
        admin, home = client.account(devnet.admin), devnet.directory / "validator-0"
        admin.transfer(devnet.other, client.native(1))
        payment = RequestedPayment("A", devnet.other, client.native(1))
        assert "needs protocol version 3" in str(refusal(admin.request_payments, admin, [payment], HOUR))
        (tmp_path / "closed.json").write_text('{"open": false}')
        devnet.cli("validator", "approve", "--home", home, "--parameters", "closed.json", "--rules", "4", "--out", "own.yes")
        devnet.cli("validator", "apply", "own.yes", "--key", devnet.keys[0])

        office = Office(devnet, client)
        assert refusal(office.request).reason == "too_many_requests"
        admin.send(office.clerk.carrier_registrations(2))
        assert office.clerk.carrier_registrations(2) == []
        first, _ = office.request(), office.request()
        assert refusal(office.request).reason == "too_many_requests"
        assert client.submit_request(office.approve(first)).state == "paid"
        assert carrier(office.request()) == carrier(first)

        organisation, manager = Signer.generate().public_key, Signer.generate()
        admin.send([steps.register_organisation(organisation, "bank")])
        admin.send([steps.register_account(manager, ["admin"], organisation=organisation)])
        with devnet.client(consent=organisation) as member:
            request = member.account(manager).request_payments(office.payer, office.payments(1), HOUR)
        assert client.submit_request(office.approve(request)).state == "paid" and office.paid() == 2
