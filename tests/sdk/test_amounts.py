"""One table of amounts through the API, the command line and the SDKs, and the movements of events against a statement.

Two Rust tests read the same table without a node: that of the Rust SDK, and that of the option `--amount`.
"""

import json
from collections.abc import Callable
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
from quorate import Account, Asset, Client, Signer, errors, steps

from adapters import SDKS, Adapter, SdkError
from network import ROOT, SdkDevnet

TABLE = json.loads((ROOT / "tests/amounts/table.json").read_text(encoding="utf-8"))
ROWS = TABLE["amounts"]
#: Either `units` or an `error`.
Outcome = dict[str, Any]


def check(row: dict[str, str], outcome: Outcome) -> None:
    expected = row["outcome"]
    if expected in TABLE["errors"]:
        assert TABLE["errors"][expected] in outcome.get("error", ""), (row, outcome)
    else:
        assert outcome == {"units": expected}, row


@pytest.fixture(scope="module")
def assets(devnet: SdkDevnet) -> dict[str, Asset]:
    """The assets of the table by their symbols. Their issuer is an account of this module."""
    with devnet.client() as client:
        issuer = client.account(devnet.fund())
        issued = {symbol: decimals for symbol, decimals in TABLE["decimals"].items() if symbol != "UNIT"}
        created = [steps.create_asset(symbol, decimals, 10**6) for symbol, decimals in issued.items()]
        client.account(devnet.admin).send([steps.set_account_roles(issuer, ["member", "issuer"])])
        issuer.send(created)
        return {"UNIT": client.native} | {symbol: client.asset(symbol, issuer=issuer) for symbol in issued}


def transfer_step(devnet: SdkDevnet, assets: dict[str, Asset], row: dict[str, str]) -> dict[str, str]:
    return {"type": "transfer", "to": devnet.other.address.hex, "asset": assets[row["asset"]].id, "amount": row["text"]}


def test_the_api_reads_the_table(devnet: SdkDevnet, assets: dict[str, Asset]) -> None:
    assert len(ROWS) == 200
    for row in ROWS:
        request = {"account": devnet.admin.address.hex, "nonce": 0, "instructions": [transfer_step(devnet, assets, row)]}
        answer = devnet.rest("/v1/transactions/prepare", request)
        if "error" in answer:
            assert answer["error"]["data"]["reason"] == "bad_parameters"
            check(row, {"error": answer["error"]["message"]})
        else:
            check(row, {"units": answer["instructions"][0]["amount"]})


def test_the_program_looks_up_decimals(devnet: SdkDevnet, assets: dict[str, Asset], tmp_path: Path) -> None:
    def sign(*command: object) -> Outcome:
        (out := tmp_path / "out.tx").unlink(missing_ok=True)
        done = devnet.cli("tx", *command, "--account", devnet.admin.address, "--out", out, "--json", check=False)
        report = json.loads(done.stderr or "{}")
        if done.returncode:
            return {"error": report["error"]["message"]}
        signed = json.loads(out.read_text(encoding="utf-8"))["says"]["instructions"]
        return {"units": next(step["amount"] for step in signed if step["type"] == "transfer")}

    for row in (row for row in ROWS if row["asset"] == "EUR" and row["text"] in ("2500", "2500.5", "1.250 EUR")):
        step = transfer_step(devnet, assets, row)
        (file := tmp_path / "steps.json").write_text(json.dumps([step]))
        transfer = ["transfer", "--to", step["to"], "--asset", step["asset"], "--amount", step["amount"]]
        check(row, sign(*transfer))
        check(row, sign("steps", file))


def test_every_sdk_reads_the_table(adapter: Adapter) -> None:
    for row in ROWS:
        try:
            check(row, {"units": adapter.amount(symbol=row["asset"], decimals=TABLE["decimals"][row["asset"]], text=row["text"])})
        except SdkError as error:
            assert error.details["kind"] == "invalid_input"
            check(row, {"error": error.details["message"]})


def test_python_numbers_are_never_ambiguous() -> None:
    euro = Asset("ab" * 32, "EUR", None, 2)
    assert [euro(number).units for number in (2500, Decimal("1.250"), Decimal("1E+3"))] == [250000, 125, 100000]


def test_the_api_refuses_a_payee_that_may_be_unable_to_spend(devnet: SdkDevnet) -> None:
    def prepare(to: str, **options: bool) -> dict[str, Any]:
        step = {"type": "transfer", "to": to, "asset": "00" * 32, "amount": "1"}
        return devnet.rest("/v1/transactions/prepare", {"account": devnet.admin.address.hex, "instructions": [step], **options})

    unknown = Signer.generate().address
    for to in (unknown.hex, "0x4e59b44847b379578588920cA78FbF26c0B4956C"):
        assert "allow_unchecked_payees" in prepare(to)["error"]["message"]
        assert "body" in prepare(to, allow_unchecked_payees=True)
    assert "body" in prepare(str(unknown))


def test_movements_agree_with_the_statement(devnet: SdkDevnet, client: Client, me: Account, adapter_of: Callable[[str], Adapter]) -> None:
    bank = client.account(devnet.admin)
    bank.send([steps.create_asset("MOVED", 2, 10**6, rules={"mint": True, "burn": True, "freeze": False})])
    asset = client.asset("MOVED", issuer=bank)
    bank.send([steps.link_address("asset", asset.id), steps.link_address("account", me)])
    with pytest.raises(errors.InvalidInput, match="the token of another asset"):
        bank.call(client.contract(asset), "transfer", me, client.native("25"))
    token_payment = bank.call(client.contract(asset), "transfer", me, asset("25.00"))
    # JavaScript rounds this height to a number that is not a valid height.
    steps_of_bank = [steps.require_height_below(2**64 - 1), steps.mint(me, asset("3.00")), steps.transfer(me, asset("1.00"), memo="Zürich")]
    mixed = bank.send(steps_of_bank, idempotency_key="MOVED-1")
    with pytest.raises(errors.TransactionFailed):
        me.send([steps.transfer(bank, asset("1.00")), steps.transfer(bank, asset("99.00"))])
    last = me.send([steps.burn(asset("0.50"))])
    assert [[one.units for one in receipt.movements] for receipt in (token_payment, mixed)] == [[2500], [300, 100]]

    events = []
    for event in client.events(account=me, since=str(token_payment.height - 1)):
        events.append(event)
        if event.id == last.id:
            break
    movements = [one for event in events for one in event.movements]
    lines = client.statement(me, asset).movements
    booked = [(one.to == me.address, one.units, one.memo, one.contract) for one in movements]
    assert booked == [(True, 2500, "", True), (True, 300, "", False), (True, 100, "Zürich", False), (False, 50, "", False)]
    assert booked == [(line.credit, line.amount.units, line.memo, line.contract) for line in lines]

    assert [one.reference for one in movements] == [line.reference for line in lines] == [None, "MOVED-1", "MOVED-1", None]

    notices = devnet.rest(f"/v1/events/poll?query=account%3D{me.address}&since={token_payment.height - 1}")["notices"]
    rows = [[one.sender and one.sender.hex, one.to and one.to.hex, one.asset, str(one.units), one.memo, one.reference] for one in movements]
    for sdk in map(adapter_of, SDKS):
        sdk.use(devnet)
        followed = sdk.events(address=me, count=len(events), since=str(token_payment.height - 1))
        fields = ("from", "to", "asset", "units", "memo", "reference")
        assert [[one[name] for name in fields] for event in followed for one in event["movements"]] == rows
    sent = [[one["from"], one["to"], one["asset"], one["amount"]] for notice in notices for one in notice["movements"]]
    assert sent == [row[:4] for row in rows]
