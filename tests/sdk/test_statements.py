"""Lists, earlier balances and account statements in the SDKs."""

import asyncio
import json
import time
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace
from typing import Any

import pytest
from quorate import AsyncClient, Client, Proof, Signer, errors, steps

from network import EXAMPLES, Proxy, run


@pytest.fixture(scope="module")
def books(devnet):
    """An account that has received 12.50 and 0.05 CHF, and has then sent 2.00 CHF."""
    with devnet.client() as client:
        admin, me = client.account(devnet.admin), client.account(devnet.fund())
        admin.send([steps.create_asset("CHF", 2, 100_000)])
        chf = client.asset("CHF", issuer=admin)
        receipts = [admin.transfer(me, chf("12.50"), memo="Zürich", idempotency_key="CHF-1"), admin.transfer(me, chf("0.05"))]
        receipts.append(me.transfer(admin, chf("2.00"), memo=b"\xff"))
        times = [client.api.header(height=receipt.height)["header"]["timestamp_ms"] for receipt in receipts]
        return SimpleNamespace(me=me.address, chf=chf, receipts=receipts, times=times, url=devnet.urls[0])


def test_a_statement_is_verified_online_and_offline(devnet, client, books, tmp_path):
    whole = client.statement(books.me, books.chf)
    assert [(one.credit, one.amount.units, one.balance.units, one.memo) for one in whole.movements] == [
        (True, 1250, 1250, "Zürich"),
        (True, 5, 1255, ""),
        (False, 200, 1055, "\ufffd"),
    ]
    assert (whole.verified, whole.period_ended, whole.closing, len(whole.unproven)) == (True, False, books.chf("10.55"), 1)
    with Client(devnet.urls) as trusting:
        claimed = trusting.statement(books.me, books.chf)
    assert (claimed.verified, claimed.movements) == (False, whole.movements)

    start, end = (datetime.fromtimestamp(0, UTC) + timedelta(milliseconds=time) for time in books.times[1:])
    part = client.statement(books.me, books.chf, from_=start, to=end)
    assert (part.opening.units, part.movements, part.period_ended) == (1250, whole.movements[1:2], True)
    client.proof("statement", address=books.me, asset=books.chf.id, from_=start, to=end).save(tmp_path / "part.proof")
    assert Proof.load(tmp_path / "part.proof").verify_statement(devnet.genesis) == part
    printed = devnet.cli("proof", "verify", tmp_path / "part.proof", "--genesis", devnet.genesis, "--format", "json").stdout
    assert json.loads(printed)["unproven"] == part.unproven


def test_a_statement_has_references(devnet, client, books):
    whole = client.statement(books.me, books.chf)
    assert [one.reference for one in whole.movements] == ["CHF-1", None, None]
    assert [line.get("reference") for line in client.api.iter_statement(books.me, books.chf.id)] == ["CHF-1", None, None]
    assert {one.counterparty_address for one in whole.movements} == {str(devnet.admin.address)}


def test_a_part_that_ends_early_is_rejected(books: SimpleNamespace) -> None:
    message = "Split the period at 2026-03-01T00:00:00.000Z and prove each part"
    split = {"error": {"code": -32602, "message": message, "data": {"reason": "bad_parameters"}}}
    proxy = Proxy(books.url, lambda request, _: {"result": {"period_ended": False}} if "to" in request["params"] else split)
    with proxy, Client([proxy.url]) as client, pytest.raises(errors.Unverified, match="ends before its period"):
        next(client.statement_proofs(books.me))


def test_mistakes_with_statements_are_rejected(devnet, client, books):
    for mistake in [
        lambda: client.statement(books.me, from_="31.03.2026"),
        lambda: client.statement(books.me, from_=datetime.fromisoformat("2026-03-31T17:00")),
        lambda: client.statement(books.me, from_="2026-04", to="2026-03"),
        lambda: client.statement(books.me, "CHF"),
        lambda: client.proof("account", address=books.me).verify_statement(devnet.genesis),
    ]:
        with pytest.raises(errors.InvalidInput):
            mistake()


@pytest.mark.parametrize("omitted", range(3))
def test_a_node_cannot_omit_a_movement(devnet, books, omitted):
    def omit(request, forward):
        response = forward()
        if request["method"] == "statement":
            del response["result"]["movements"][omitted], response["result"]["evidence"]["blocks"][omitted]
        return response

    with Proxy(books.url, omit) as proxy, devnet.client([proxy.url]) as fooled, pytest.raises(errors.Unverified, match="omitted"):
        fooled.statement(books.me, books.chf)


def test_a_balance_is_read_at_a_height_or_time(devnet, client, books):
    assert [client.balance(books.me, books.chf, height=receipt.height).units for receipt in books.receipts] == [1250, 1255, 1055]
    time = str(books.times[1])
    assert client.height_at(time) == books.receipts[1].height

    for shift in (-1, 1):

        def move(request, forward, shift=shift):
            response = forward()
            if request["method"] == "block_at":
                response["result"].update(height=response["result"]["height"] + shift, latest=shift > 0)
            return response

        with Proxy(books.url, move) as proxy, devnet.client([proxy.url]) as fooled, pytest.raises(errors.Unverified):
            fooled.height_at(time)


def test_iterators_read_all_pages(devnet, client, books):
    ids = [receipt.id for receipt in books.receipts]
    assert [row["id"] for row in client.api.iter_transactions(account=books.me, asset=books.chf.id, limit=1)] == ids[::-1]
    assert [row["amount"] for row in client.api.iter_holders(books.chf.id, limit=1) if row["address"] == books.me.hex] == ["1055"]

    async def movements():
        async with AsyncClient(devnet.urls) as q:
            return [line["transaction"] async for line in q.api.iter_statement(books.me, asset=books.chf.id, limit=2)]

    assert asyncio.run(movements()) == ids


def test_an_iterator_discards_the_page_of_a_node_that_is_behind(books: SimpleNamespace) -> None:
    pages = iter([(50, "45", [45]), (40, None, [40]), (50, None, [44])])

    def alter(_request: object, _forward: object) -> dict[str, Any]:
        height, cursor, blocks = next(pages)
        page = {"items": [{"height": block} for block in blocks], "next": cursor, "height": height, "trust": "node"}
        return {"jsonrpc": "2.0", "id": 1, "result": page}

    with Proxy(books.url, alter) as proxy, Client([proxy.url]) as client:
        assert [row["height"] for row in client.api.iter_blocks()] == [45, 44]


def test_the_rust_example_prints_a_statement_and_a_list(devnet, books):
    printed = run(EXAMPLES / "statement", books.me, cwd=devnet.cwd, env=devnet.environment()).stdout
    assert "received 1000, balance 1000" in printed
    assert "not proven: " in printed
    assert all(receipt.id in printed for receipt in books.receipts)


def test_a_payee_saves_a_payroll_only_on_request(devnet, client):
    payee, colleague = (Signer.generate().address for _ in range(2))
    payer = client.account(devnet.fund())
    payer.send([steps.transfer(one, client.native.units(1)) for one in (payee, colleague)])
    with pytest.raises(errors.InvalidInput, match="allow_other_payments"):
        next(client.statement_proofs(payee))
    (proof,) = client.statement_proofs(payee, allow_other_payments=True)
    assert proof.verify_statement(devnet.genesis).movements == client.statement(payee).movements


def test_an_async_stream_starts_when_it_is_opened(devnet):
    async def first_event():
        async with AsyncClient(devnet.urls) as client:
            payer = Client(devnet.urls).account(devnet.fund())
            stream = client.events(account=payer.address)
            # The blocking client keeps the event loop from sending the stream's first request.
            receipt = payer.transfer(devnet.other, client.native.units(1))
            for _ in range(30):
                time.sleep(0.02)  # noqa: ASYNC251 (a busy loop also delays the later requests)
                await asyncio.sleep(0)
            return receipt.id, (await asyncio.wait_for(anext(stream), 60)).id

    paid, received = asyncio.run(first_event())
    assert paid == received
