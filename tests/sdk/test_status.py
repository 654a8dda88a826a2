"""What the API, the command line and the explorer report about transactions and nonces."""

import json
import re
import time

import pytest
from quorate import Signer, errors, steps

from network import SdkDevnet, until

NATIVE = "00" * 32


def pay(to, amount=5):
    return [{"type": "transfer", "to": str(to.address), "asset": NATIVE, "amount": str(amount)}]


def submit(devnet, signed, route=""):
    return devnet.rest(f"/v1/transactions{route}", {"tx": signed["tx"]})


def status(devnet, signed):
    found = devnet.rest(f"/v1/transactions/{signed['id']}/status")
    return found["status"], found["reason"]


def reason(response):
    return response.get("error", {}).get("data", {}).get("reason")


def key_file(devnet, signer):
    signer.save(path := devnet.cwd / f"{signer.public_key}.json")
    return path


def test_a_transaction_behind_a_gap_is_pending_everywhere_until_the_gap_is_filled(devnet):
    payer = devnet.fund()
    waiting = devnet.signed(payer, 2, pay(devnet.other))
    assert status(devnet, waiting) == ("unknown", "not_seen")
    submit(devnet, waiting)
    assert status(devnet, waiting) == ("pending", "missing_nonce")
    nonces = devnet.rest(f"/v1/accounts/{payer.address}/nonce")
    assert (nonces["pending_nonce"], nonces["pending"], nonces["missing"]) == (0, 1, [0, 1])
    assert "pending" in devnet.rest(f"/v1/transactions/{waiting['id']}")["error"]["message"]
    assert "nonce 0 is missing" in devnet.rest(f"/explorer/search?q={waiting['id']}")
    assert "nonce 0 is missing" in devnet.cli("tx", "status", waiting["id"], check=False).stdout
    assert "nonce 0 is missing" in devnet.cli("query", "tx", waiting["id"], check=False).stderr
    assert "0, 1" in devnet.cli("query", "nonce", payer.address).stdout

    assert len(json.loads(devnet.cli("tx", "skip-nonce", "--key", key_file(devnet, payer), "--json").stdout)["skipped"]) == 2
    until(lambda: status(devnet, waiting) == ("committed", "success"))


def test_never_is_reported_for_an_expired_transaction_and_for_a_nonce_that_another_used(devnet, client):
    payer = devnet.fund()
    expiring = devnet.signed(payer, 1, pay(devnet.other), valid_until=devnet.rest("/v1/status")["height"] + 1)
    assert reason(submit(devnet, expiring)) is None
    devnet.fund()
    until(lambda: status(devnet, expiring) == ("never", "expired"))
    assert client.status(expiring["id"])["reason"] == "expired", "the SDK checks the proof"
    assert "never be committed" in devnet.rest(f"/explorer/transactions/{expiring['id']}")

    loser, winner = (devnet.signed(payer, 0, pay(devnet.other, amount)) for amount in (6, 10**9))
    submit(devnet, winner, "/commit")
    assert status(devnet, winner) == ("committed", "failed")
    assert status(devnet, loser) == ("unknown", "not_seen"), "the node has never received it"
    found = client.status(bytes.fromhex(loser["tx"]))
    assert (found["status"], found["replaced_by"]) == ("never", winner["id"])


def test_a_pending_transaction_that_has_become_invalid_can_be_replaced(devnet, client):
    old, new = devnet.fund(), Signer.generate()
    stuck = devnet.signed(old, 1, pay(devnet.other))
    submit(devnet, stuck)
    client.account(devnet.admin).send([steps.set_account_keys(old, [{"key": new.public_key, "weight": 1}], 1)])
    account = client.account(new, address=old)
    account.transfer(devnet.other, client.native(1))
    until(lambda: status(devnet, stuck) == ("pending", "blocked"))
    account.transfer(devnet.other, client.native(1))
    until(lambda: status(devnet, stuck) == ("never", "nonce_used"))


def wait_until_pending(devnet, url, ids):
    with devnet.client([url]) as client:
        until(lambda: all(client.status(one)["status"] == "pending" for one in ids))


def test_payments_behind_a_gap_are_cancelled_and_replaced_only_on_request(devnet, client):
    payer, payee = devnet.fund(), devnet.fund()
    key, account = key_file(devnet, payer), client.account(payer)
    payments = [devnet.signed(payer, nonce, pay(payee, 100)) for nonce in (1, 2, 3)]
    assert [reason(submit(devnet, one)) for one in payments] == [None] * 3

    cancelled = devnet.cli("tx", "cancel", "--key", key, "--nonce", 1, "--no-wait")
    assert "nothing is cancelled until" in cancelled.stderr
    transfer = ["tx", "transfer", "--key", key, "--to", payee.address, "--amount", 20, "--nonce", 2, "--no-wait"]
    assert "does not replace" in devnet.cli(*transfer, check=False).stderr
    replaced = devnet.cli(*transfer, "--replace")
    corrected = [steps.transfer(payee, client.native(3))]
    with pytest.raises(errors.OutcomeUnknown, match="missing nonce 0") as waiting:
        account.replace(3, corrected, idempotency_key="INV-7")
    assert [reason(submit(devnet, one)) for one in payments] == ["nonce_taken"] * 3
    assert status(devnet, payments[0]) == ("unknown", "not_seen"), "it could still win"
    winners = [cancelled.stdout.split()[0], replaced.stdout.split()[0], waiting.value.transaction_id]
    for url in devnet.urls:
        wait_until_pending(devnet, url, winners)

    account.cancel(0)
    until(lambda: status(devnet, payments[2]) == ("never", "replaced"))
    verdicts = [client.status(bytes.fromhex(one["tx"])) for one in payments]
    assert [(one["reason"], one["replaced_by"]) for one in verdicts] == [("replaced", winner) for winner in winners]
    assert account.send(corrected, idempotency_key="INV-7").repeated
    paid = devnet.rest(f"/v1/accounts/{payer.address}/payment?idempotency_key=INV-7&prove=true")
    assert paid["status"] == "committed" and "proof" in paid
    assert devnet.rest(f"/v1/accounts/{payee.address}")["balances"][0]["amount"] == "1023"
    assert "Replace any pending" in devnet.rest(f"/explorer/transactions/{winners[0]}")
    with pytest.raises(errors.NeverCommitted):
        account.cancel(2)


def test_a_payment_whose_key_is_cancelled_with_it_is_not_made_with_another_nonce(devnet):
    key = key_file(devnet, devnet.fund())
    transfer = ["tx", "transfer", "--key", key, "--to", devnet.other.address, "--amount", 5, "--idempotency-key", "INV-7"]
    devnet.cli(*transfer, "--nonce", 1, "--replace", "--no-wait")
    cancellation = devnet.cli("tx", "cancel", "--key", key, "--nonce", 1, "--idempotency-key", "INV-7", "--no-wait").stdout.split()[0]
    for url in devnet.urls:
        wait_until_pending(devnet, url, [cancellation])
    devnet.cli("tx", "skip-nonce", "--key", key)
    until(lambda: status(devnet, {"id": cancellation}) == ("committed", "success"))
    assert "was cancelled at height" in devnet.cli(*transfer, check=False).stderr


def test_check_tx_gives_the_verdict_of_a_submission(devnet):
    payer = devnet.fund()
    committed, pending = devnet.signed(payer, 0, pay(devnet.other)), devnet.signed(payer, 5, pay(devnet.other))
    submit(devnet, committed, "/commit")
    submit(devnet, pending)
    forged = devnet.signed(payer, 7, pay(devnet.other))
    cases = {
        "already_committed": committed,
        "duplicate": pending,
        "nonce_taken": devnet.signed(payer, 5, pay(devnet.other, 6)),
        "wrong_nonce": devnet.signed(payer, 100_000, pay(devnet.other)),
        "expired": devnet.signed(payer, 6, pay(devnet.other), valid_until=1),
        "unknown_account": devnet.signed(Signer.generate(), 0, pay(devnet.other)),
        "invalid_signature": {"tx": forged["tx"][:-128] + committed["tx"][-128:]},
        None: devnet.signed(payer, 9, pay(devnet.other)),
    }
    for expected, signed in cases.items():
        assert (reason(submit(devnet, signed, "/check")), reason(submit(devnet, signed))) == (expected, expected)
    assert "too far ahead" in submit(devnet, cases["wrong_nonce"])["error"]["message"]


@pytest.mark.parametrize("route", ["", "/check"])
def test_a_new_account_is_accepted_after_the_retry_time_that_it_is_told(devnet, route):
    payer = Signer.generate()
    first = devnet.signed(payer, 0, pay(devnet.other, 1))
    admin_nonce = devnet.rest(f"/v1/accounts/{devnet.admin.address}/nonce")["pending_nonce"]
    submit(devnet, devnet.signed(devnet.admin, admin_nonce, pay(payer)), "/commit")
    if reason(response := submit(devnet, first, route)) == "quota_spent":
        time.sleep(response["error"]["data"]["retry_after_ms"] / 1000)
        response = submit(devnet, first, route)
    assert reason(response) is None


def test_a_future_height_is_not_reported_as_pruned(devnet):
    assert reason(devnet.rest(f"/v1/accounts/{devnet.admin.address}?height=99999999")) == "behind"


def test_equal_prepared_payments_are_distinct_and_decoding_describes_them(devnet):
    request = {"account": str(devnet.other.address), "instructions": [{**pay(devnet.admin)[0], "memo_text": "Invoice 5"}]}
    one, other = (devnet.rest("/v1/transactions/prepare", request) for _ in range(2))
    assert one["body"] != other["body"]
    assert devnet.rest("/v1/transactions/decode", {"tx": one["body"]}) == one
    assert f'5 UNIT (the native asset) to {devnet.admin.address}, with the memo "Invoice 5"' in one["description"]["lines"][1]
    wrong = {"key": devnet.other.public_key, "signature": devnet.other.sign(b"other bytes").hex()}
    assert reason(devnet.rest("/v1/transactions/assemble", {"body": one["body"], "signatures": [wrong]})) == "invalid_signature"


def test_a_command_with_an_idempotency_key_pays_once_after_a_time_out(tmp_path):
    with SdkDevnet(tmp_path, 4) as devnet:
        payee = Signer.generate()
        command = ["tx", "transfer", "--key", devnet.keys[1], "--to", payee.address, "--idempotency-key", "INV-7", "--amount"]
        with devnet.paused(2, 3):
            timed_out = devnet.cli(*command, 7, check=False)
            advice = re.search(r"quorate (tx status \w+)", timed_out.stderr)[1].split()
            assert json.loads(devnet.cli(*advice, "--json", check=False).stdout)["status"] == "pending"
        assert "made before" in devnet.cli(*command, 7).stderr
        assert "other steps" in devnet.cli(*command, 8, check=False).stderr
        assert "committed" in devnet.cli("tx", "status", "--idempotency-key", "INV-7", "--account", devnet.other.address).stdout
        assert devnet.rest(f"/v1/accounts/{payee.address}")["balances"][0]["amount"] == "7"


def test_proof_verify_accepts_responses_that_were_fetched_with_prove(devnet, client, me):
    receipt = me.send([steps.put_data(me, "k", "v"), steps.anchor_document("cd" * 32, 1)])
    validator = devnet.rest("/v1/validators")["validators"][0]
    height, path = receipt.height, devnet.cwd / "response.json"
    client.api.account(me)
    for route, method in {
        f"accounts/{me.address}": "account",
        f"accounts/{Signer.generate().address}": "account",
        f"assets/{NATIVE}": "asset",
        f"organisations/{validator['organisation']}": "organisation",
        f"data/{me.address}/6b": "data",
        f"data/{me.address}/6c": "data",
        f"documents/{me.address}/{'cd' * 32}": "document",
        f"state/11{me.address.hex}": "query_state",
        f"transactions/{receipt.id}": "tx",
        f"blocks/{height}": "block",
        f"blocks/{height}/header": "header",
        f"blocks/{height}/results": "block_results",
        f"seats/{validator['identity']}": "seat",
        "validators": "validators",
        "rules": "rules",
        "consensus_params": "consensus_params",
    }.items():
        path.write_text(json.dumps(devnet.rest(f"/v1/{route}?prove=true")))
        assert json.loads(devnet.cli("proof", "verify", path, "--genesis", devnet.genesis, "--json").stdout)["method"] == method
    path.write_text(json.dumps(devnet.rest(f"/v1/accounts/{me.address}?prove=true")).replace('"amount": "1000"', '"amount": "9000"'))
    assert "different data" in devnet.cli("proof", "verify", path, "--genesis", devnet.genesis, check=False).stderr
    path.write_text(json.dumps(devnet.rest(f"/v1/accounts/{me.address}")))
    assert "prove=true" in devnet.cli("proof", "verify", path, "--genesis", devnet.genesis, check=False).stderr


def test_assets_with_one_symbol_show_their_issuers(devnet, client):
    issuers, payer = [devnet.fund(), devnet.fund()], devnet.fund()
    for number, issuer in enumerate(issuers):
        client.account(devnet.admin).send([steps.set_account_roles(issuer, ["issuer"])])
        client.account(issuer).send([steps.create_asset("EUR", 2, 10_000)])
        eur = client.asset("EUR", issuer=issuer)
        receipt = client.account(issuer).transfer(payer, eur("50.00"))
        client.api.account(payer)
        assert re.search(rf"EUR</a> \(issued by <a href=./explorer/accounts/{issuer.public_key}", devnet.rest(f"/explorer/transactions/{receipt.id}"))
        assert f"50.00 EUR issued by {issuer.address}" in devnet.cli("query", "tx", receipt.id).stdout
        client.account(payer).prepare([steps.transfer(issuer, eur("5.25"))]).save(path := devnet.cwd / f"eur-{number}.tx")
        offline, online = devnet.cli("tx", "sign", path), devnet.cli("tx", "sign", path, "--online")
        assert f"5.25 EUR issued by {issuer.address} (525 units)" in online.stdout
        assert "525 units" in offline.stdout and "5.25" not in offline.stdout
        assert "never expires" in offline.stderr
