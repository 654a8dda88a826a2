"""Every SDK pays, repeats, replaces and approves in the same way."""

import json

import pytest
from quorate import Signer, steps

from adapters import fails
from network import Proxy, free_ports, until


def paying(to, units, **options):
    return {"steps": [{"type": "transfer", "to": to, "asset": "00" * 32, "amount": str(units)}], **options}


def test_a_repeated_payment_returns_the_first_receipt_and_other_steps_conflict(sdk, devnet, payer, key):
    memo = 'Zürich "東京" <&> \\ 💶'
    payment = {"key": key, "to": devnet.other, "memo": memo, "idempotency_key": "INV-7"}
    first = sdk.transfer(amount="5", **payment)
    (moved,) = first["movements"]
    assert (moved["from"], moved["to"], moved["units"], moved["memo"]) == (payer.address.hex, devnet.other.address.hex, "5", memo)
    assert moved["reference"] == "INV-7"
    sdk.use(devnet, *devnet.urls[::-1])
    again = sdk.transfer(amount="5", **payment)
    assert (again["id"], again["repeated"], first["repeated"]) == (first["id"], True, False)
    with fails("idempotency_conflict"):
        sdk.transfer(amount="6", **payment)
    assert sdk.payment_status(key=key, idempotency_key="INV-7") == "committed"
    assert sdk.balance(address=payer) == "995"
    with devnet.client() as other:
        assert other.account(payer).transfer(devnet.other, other.native(5), memo=memo, idempotency_key="INV-7").id == first["id"]


def test_a_failed_payment_leaves_its_key_unused(sdk, devnet, payer, key):
    rent = paying(devnet.other, 1500, idempotency_key="rent")
    with fails("failed", reason="insufficient_balance", retry_safe=True, temporary=False):
        sdk.send(key=key, payment=rent)
    sdk.transfer(key=devnet.keys[0], to=payer, amount="500")
    assert not sdk.send(key=key, payment=rent)["repeated"]


def test_a_batch_reports_each_payment_and_can_be_repeated(sdk, devnet, client, payer, key):
    payments = [paying(devnet.other, units, idempotency_key=f"P{n}") for n, units in enumerate([1] * 40 + [10**6] + [1] * 9)]
    payments.insert(20, {"steps": [steps.burn(client.native(1), actor=devnet.other)]})
    payments.append(payments[0])
    ids = []
    for _ in range(2):
        results = sdk.send_many(key=key, payments=payments)
        reasons = {index: result["error"]["reason"] for index, result in enumerate(results) if "error" in result}
        assert reasons == {20: "unauthorised", 41: "insufficient_balance"}
        ids.append([result["ok"]["id"] for result in results if "ok" in result])
    assert ids[0] == ids[1] and ids[0][-1] == ids[0][0]
    assert sdk.balance(address=payer) == "951"


def test_the_largest_amounts_are_exact(sdk, devnet, client, payer, key):
    client.account(devnet.admin).send([steps.set_account_roles(payer, ["member", "issuer"])])
    sdk.send(key=key, payment={"steps": [steps.create_asset("WEI", 18, 2**128 - 1)]})
    wei, units = {"symbol": "WEI", "issuer": payer}, 12345678901234567890_123456789012345678
    receipt = sdk.transfer(key=key, to=devnet.other, amount="12345678901234567890.123456789012345678", asset=wei)
    assert receipt["movements"][0]["units"] == str(units)
    assert sdk.balance(address=payer, asset=wei) == str(2**128 - 1 - units)
    assert sdk.balance(address=payer, asset=wei, height=receipt["height"] - 1) == str(2**128 - 1)
    with fails("not_found"):
        sdk.balance(address=payer, asset={**wei, "issuer": devnet.other})


def test_mistakes_are_rejected_before_anything_is_sent(sdk, devnet, payer, key):
    address = str(devnet.other.address)
    mistyped = address[:-1] + ("q" if address[-1] != "q" else "p")
    for mistake in [{"to": mistyped}, {"amount": "0.5"}, {"amount": "-1"}, {"memo": "x" * 257}, {"idempotency_key": ""}]:
        with fails("invalid_input", retry_safe=True, temporary=False):
            sdk.transfer(**{"key": key, "to": address, "amount": "1", **mistake})
    with fails("invalid_input"):
        sdk.send(key=key, payment={"steps": []})
    assert sdk.account(address=payer)["nonce"] == 0
    with fails("invalid_input"):
        sdk.connect(urls=["127.0.0.1:26600"])


@pytest.mark.parametrize("kind", ["secp256k1", "p256"])
def test_an_ecdsa_key_file_signs(sdk, devnet, tmp_path, kind):
    signer = devnet.fund(Signer.generate(kind))
    signer.save(key := tmp_path / "key.json")
    sdk.transfer(key=key, to=devnet.other, amount="1")
    assert sdk.balance(address=signer) == "999"


def test_a_signer_that_fails_sends_nothing(sdk, devnet, payer, tmp_path):
    (key := tmp_path / "key.json").touch(0o600)
    key.write_text(json.dumps({"kind": "account", "public": payer.public_key, "command": ["false"]}))
    with fails("signer", retry_safe=True):
        sdk.transfer(key=key, to=devnet.other, amount="1")
    assert sdk.account(address=payer)["nonce"] == 0


def test_an_unreachable_node_is_skipped_or_reported(sdk, devnet, key):
    nobody = f"http://127.0.0.1:{free_ports()}"
    sdk.use(devnet, nobody, devnet.urls[1])
    assert sdk.transfer(key=key, to=devnet.other, amount="1")["nonce"] == 0
    sdk.use(devnet, nobody)
    with fails("unavailable", nobody, retry_safe=True, temporary=True):
        sdk.transfer(key=key, to=devnet.other, amount="1")


@pytest.mark.parametrize("idempotency_key", [None, "INV-7"])
def test_an_unknown_outcome_is_safe_to_retry_only_with_a_key(sdk, devnet, key, idempotency_key):
    def lose(request, forward):
        response = forward()
        return None if request["method"] in ("broadcast_tx_sync", "signed_tx_status") else response

    with Proxy(devnet.urls[0], lose) as proxy, fails("outcome_unknown", retry_safe=idempotency_key is not None) as unknown:
        sdk.use(devnet, proxy.url, timeout_ms=500)
        sdk.transfer(key=key, to=devnet.other, amount="1", idempotency_key=idempotency_key)
    sdk.use(devnet)
    until(lambda: sdk.status(transaction=unknown["transaction"]) == "committed")


def test_a_replacement_waits_behind_a_gap_and_a_cancellation_uses_up_a_key(sdk, devnet, payer, key):
    with fails("outcome_unknown") as error:
        sdk.replace(key=key, nonce=1, payment=paying(devnet.other, 5))
    # A second attempt could lose to the first, and would then report that nothing was paid.
    assert not error["retry_safe"]
    assert sdk.cancel(key=key, nonce=0, idempotency_key="INV-7")["movements"] == []
    with fails("idempotency_conflict", reason="cancelled"):
        sdk.transfer(key=key, to=devnet.other, amount="50", idempotency_key="INV-7")
    with fails("never_committed"):
        sdk.cancel(key=key, nonce=0)
    sdk.transfer(key=key, to=devnet.other, amount="1")
    assert sdk.balance(address=payer) == "994"


def test_a_transaction_file_collects_the_signatures_of_two_accounts(sdk, devnet, client, payer, key, tmp_path):
    swap = [steps.transfer(devnet.other, client.native(3)), steps.transfer(payer, client.native(4), actor=devnet.other)]
    sdk.prepare(key=key, payment={"steps": swap, "valid_until": 10**6}, file=(file := tmp_path / "swap.tx"))
    assert json.loads(file.read_text())["says"]["valid_until"] == 10**6
    with fails("rejected", "a required key is missing"):
        sdk.submit(file=file)
    with fails("invalid_input", "belongs to none"):
        sdk.approve(key=devnet.keys[0], file=file)
    assert sdk.approve(key=devnet.keys[1], file=file) == [1, 1]
    assert sdk.submit(file=file)["id"] == sdk.submit(file=file)["id"]
    assert sdk.balance(address=payer) == "1001"


def test_a_payment_request_is_paid_once_after_its_approval(sdk, devnet, payer, key, tmp_path):
    payments = [{"reference": f"R-{number}", "to": devnet.other, "amount": "5", "memo": "rent"} for number in range(2)]
    sdk.request(key=devnet.keys[1], payer=payer, payments=payments, file=(file := tmp_path / "rent.request"))
    with fails("invalid_input", reason="not_approved"):
        sdk.submit_request(file=file)
    assert sdk.approve_request(key=key, file=file) == "approved"
    assert [sdk.submit_request(file=file) for _ in range(2)] == ["paid", "paid"]
    assert sdk.balance(address=payer) == "990"
