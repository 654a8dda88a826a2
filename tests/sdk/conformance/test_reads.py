"""Every SDK reads statements, lists and events, and verifies saved proofs."""

import itertools
import lzma
from datetime import UTC, datetime, timedelta
from http import HTTPStatus
from pathlib import Path

import pytest

from adapters import fails
from network import Proxy, free_ports

PROOFS = Path(__file__).with_name("proofs")


@pytest.fixture
def receipts(sdk, devnet, key):
    """Three payments of one UNIT with the memos `0`, `1` and `2`."""
    return [sdk.transfer(key=key, to=devnet.other, amount="1", memo=str(number)) for number in range(3)]


def test_a_statement_is_verified_whole_and_in_parts(sdk, devnet, payer, receipts):
    def split(request, forward):
        response = forward()
        if request["method"] != "statement" or len(movements := response["result"]["movements"]) < 3:
            return response
        time = datetime.fromtimestamp(0, UTC) + timedelta(milliseconds=movements[2]["timestamp_ms"])
        message = f"Split the period at {time.isoformat(timespec='milliseconds').replace('+00:00', 'Z')} and prove each part"
        return {"jsonrpc": "2.0", "id": 1, "error": {"code": -32602, "message": message, "data": {"reason": "bad_parameters"}}}

    lines = [{"credit": True, "units": "1000", "memo": ""}, *({"credit": False, "units": "1", "memo": memo} for memo in "012")]
    whole = {"opening": "0", "closing": "997", "verified": True, "lines": lines}
    assert sdk.statement(address=payer) == whole
    with Proxy(devnet.urls[0], split) as proxy:
        sdk.use(devnet, proxy.url)
        assert sdk.statement(address=payer) == whole
        parts = sdk.statement_proofs(address=payer, genesis=devnet.genesis)
    assert [(part["opening"], part["closing"]) for part in parts] == [("0", "999"), ("999", "997")]
    sdk.connect(urls=devnet.urls)
    assert sdk.statement(address=payer) == {**whole, "verified": False}


def test_a_list_has_all_its_pages_or_ends_with_an_error(sdk, devnet, client, payer, receipts):
    assert sdk.transactions(sender=payer) == [receipt["id"] for receipt in receipts]
    page = client.api.list_transactions(limit=1)
    for change, kind in [({"next": None, "first_block": 5}, "rejected"), ({}, "unavailable")]:
        response = {"jsonrpc": "2.0", "id": 1, "result": page | change}

        def answer(request, forward, response=response):
            return response if request["method"] == "list_transactions" else forward()

        with Proxy(devnet.urls[0], answer) as proxy, fails(kind):
            sdk.use(devnet, proxy.url)
            sdk.transactions(sender=payer)


def test_a_node_of_another_chain_and_a_wrong_path_are_skipped(sdk, devnet, payer, receipts):
    def of_another_chain(request, forward):
        assert request["method"] == "status"
        response = forward()
        return response | {"result": response["result"] | {"chain_id": "ab" * 32}}

    with Proxy(devnet.urls[0], of_another_chain) as stranger:
        sdk.use(devnet, stranger.url)
        with fails("unverified"):
            sdk.transactions(sender=payer)
        sdk.use(devnet, stranger.url, devnet.urls[0] + "/typo", devnet.ethereum, f"http://127.0.0.1:{free_ports()}")
        with fails("unavailable"):
            sdk.transactions(sender=payer)
        sdk.use(devnet, stranger.url, devnet.urls[0] + "/explorer", devnet.ethereum, devnet.urls[0])
        assert sdk.transactions(sender=payer) == [receipt["id"] for receipt in receipts]


@pytest.mark.parametrize("refusal", [{"error": {"code": -32601, "message": "Method not found"}}, HTTPStatus.FORBIDDEN])
def test_a_gateway_need_not_allow_the_status(sdk, devnet, payer, refusal):
    methods = []

    def refuse(request, forward):
        methods.append(request["method"])
        return refusal if request["method"] == "status" else forward()

    with Proxy(devnet.urls[0], refuse) as gateway:
        sdk.use(devnet, gateway.url)
        assert sdk.account(address=payer)["nonce"] == 0
        assert sdk.transactions(sender=payer) == []
    assert methods.count("status") == 1


def test_a_failure_of_the_status_does_not_skip_the_check_of_the_chain(sdk, devnet, payer):
    failure = {"error": {"code": -32603, "message": "Internal error"}}
    with Proxy(devnet.urls[0], lambda request, forward: failure if request["method"] == "status" else forward()) as proxy:
        sdk.use(devnet, proxy.url)
        with fails("unavailable"):
            sdk.transactions(sender=payer)
        sdk.use(devnet, proxy.url, devnet.urls[1])
        assert sdk.transactions(sender=payer) == []


def test_events_resume_from_a_checkpoint_on_another_node(sdk, devnet, payer, receipts, tmp_path):
    def memos(url, count, **start):
        sdk.use(devnet, url)
        return [event["movements"][0]["memo"] for event in sdk.events(address=payer, count=count, **start)]

    # The first event funds the account. The last event that was taken comes again.
    assert memos(devnet.urls[0], 2, checkpoint=tmp_path / "cursor") == ["", "0"]
    assert memos(devnet.urls[3], 3, checkpoint=tmp_path / "cursor") == ["0", "1", "2"]
    assert memos(devnet.urls[0], 1, since=str(receipts[1]["height"])) == ["2"]
    for damage in ["", "nonsense"]:
        (tmp_path / "cursor").write_text(damage)
        with fails("invalid_input"):
            memos(devnet.urls[0], 1, checkpoint=tmp_path / "cursor")
    with fails("invalid_input"):
        memos(devnet.urls[0], 1, checkpoint=tmp_path / "unmounted" / "cursor")


def pay_one_unit(*payees):
    return {"steps": [{"type": "transfer", "to": one, "asset": "00" * 32, "amount": "1", "memo": ""} for one in payees]}


def test_a_stream_starts_when_it_is_opened(sdk, devnet, payer, key):
    first = sdk.first_event(key=key, address=payer, payment=pay_one_unit(devnet.other.address.hex))
    assert [first] == sdk.transactions(sender=payer)


def test_a_payee_saves_the_payments_of_others_only_on_request(sdk, devnet, key, tmp_path):
    payee, colleague = (devnet.fund().address.hex for _ in range(2))
    sdk.send(key=key, payment=pay_one_unit(payee, colleague))
    assert sdk.statement(address=payee)["verified"]
    with fails("invalid_input"):
        sdk.statement_proofs(address=payee, genesis=devnet.genesis)
    with fails("invalid_input"):
        sdk.prove(method="statement", params={"address": payee}, file=tmp_path / "proof")
    sdk.prove(method="statement", params={"address": payee, "allow_other_payments": True}, file=tmp_path / "proof")
    assert sdk.verify(file=tmp_path / "proof", genesis=devnet.genesis)["value"]["closing"]["balance"] == "1001"


def test_a_stream_warns_once_and_continues_after_an_outage(sdk, devnet, payer):
    requests = itertools.count()
    with Proxy(devnet.urls[0], lambda _, forward: forward() if next(requests) >= 8 else None) as proxy:
        sdk.use(devnet, proxy.url)
        assert sdk.events(address=payer, count=1, since="0")[0]["movements"][0]["units"] == "1000"
    assert ["cannot read events" in warning for warning in sdk.warnings] == [True]


def test_a_saved_proof_is_verified_offline_and_only_for_its_chain(sdk, devnet, receipts, tmp_path):
    sdk.prove(method="tx", params={"id": receipts[0]["id"]}, file=(file := tmp_path / "receipt.proof"))
    proven = sdk.verify(file=file, genesis=devnet.genesis)
    assert (proven["value"]["id"], proven["height"]) == (receipts[0]["id"], receipts[0]["height"])
    assert "proven" in devnet.cli("proof", "verify", file, "--genesis", devnet.genesis).stdout
    with fails("unverified"):
        sdk.verify(file=file, genesis=PROOFS / "genesis.json")


def test_false_proof_files_are_rejected(adapter, tmp_path):
    """`hidden` omits a balance, `retired` is signed by the keys of an epoch that has ended, and `evil` writes to the terminal."""
    (hidden := tmp_path / "hidden.proof").write_bytes(lzma.decompress((PROOFS / "hidden.proof.xz").read_bytes()))
    assert adapter.verify(file=PROOFS / "good.proof", genesis=PROOFS / "genesis.json")["value"]["balances"]
    for file in [hidden, PROOFS / "retired.proof", PROOFS / "evil.proof"]:
        with fails("unverified") as error:
            adapter.verify(file=file, genesis=PROOFS / "genesis.json")
        assert "\x1b" not in error["message"]
