#!/usr/bin/env python3
"""Checks that all books have the same lines, with the real payers, payees, memos and references.

    tests/books/movements.py PROGRAM [--operations N] [--seed N] [--released PROGRAM]

After random operations, events, webhooks, lists, statements, CSV, SQL and the explorer must show the lines of a model. With
`--released`, the previous release runs the chain and the SQL index for the first half, and must verify all proof files.
"""

import argparse
import csv
import io
import json
import shutil
import sys
import tempfile
from pathlib import Path
from typing import Any

import movements_views as views
from compare import TABLES, pages, read_tables, same
from databases import Sqlite
from devnet import FIRST_PORT, NATIVE, Devnet, free_ports, run, until
from ethereum import Wallet, account_of, calldata, token_of, words
from explorer import Page
from movements_chain import GAS, Books
from movements_model import CALL, TRANSFER_FROM, Frame
from movements_views import Receiver, polled, signed
from workload import Account, step

REFERENCE = "=INV-1042"


def index(program: Path, net: Devnet, database: Sqlite) -> None:
    run(program, "index", "--rpc", net.url, "--database", database.location, "--exit-when-caught-up")


def check_model(books: Books, receiver: Receiver, database: Sqlite, released: Path | None) -> None:
    """Compares every view of the books with the model, and lets the released program verify each statement's proof."""
    net = books.net
    index(net.program, net, database)
    events = list(polled(net, ""))
    until("the webhook has delivered every event", lambda: events[-1]["cursor"] in receiver.events, 600)
    by_type = {one["cursor"]: one for kind in ("transferred", "minted", "burned") for one in polled(net, f"type = {kind}")}
    same("the events of the three types", sorted(by_type), sorted(one["cursor"] for one in events if one["movements"]))
    for holding, expected in books.model.lines.items():
        account, asset = holding
        proof = net.directory / f"{account}-{asset}.proof"
        statement = books.verified(account, asset, proof=proof)
        found = {
            "the statement": views.of_statement(books, statement),
            "the download": views.of_statement(books, json.loads(books.download(account, f".json?asset={asset}"))),
            "the CSV file": views.of_csv(books, holding),
            "the events": views.of_transactions(books, holding, events),
            "the webhook": views.of_transactions(books, holding, receiver.events.values()),
            "the list": views.of_list(books, holding),
            "SQL": views.of_sql(books, holding, database),
            "the explorer": views.of_explorer(books, holding),
        }
        for name, lines in found.items():
            same(f"{name} of {holding}", lines, expected)
        transferred = views.of_transactions(books, holding, polled(net, f"type = transferred AND account = {account} AND asset = {asset}"))
        same(f"the transfers of {holding}", [one for one in transferred if one.counterparty], [one for one in expected if one.counterparty])
        assert int(statement["closing"]["balance"]) == books.model.balances[holding]
        assert any("the same total" in limit for limit in statement["unproven"])
        if released:
            parts = sorted(proof.parent.glob(f"{proof.name}*"), key=lambda part: (len(part.name), part.name))
            checked = [run(released, "proof", "verify", part, "--genesis", net.genesis, "--format", "json") for part in parts]
            lines = [line for part in checked for line in views.of_statement(books, json.loads(part.stdout))]
            same("the released verifier's lines", [line[:3] for line in lines], [line[:3] for line in expected])


def check_searches(books: Books) -> None:
    """Checks that searches and lists find an account that a call left unchanged, or that only an action names."""
    net = books.net
    for account in books.model.addresses:
        query = f"account = {account}"
        expected = [one["id"] for one in polled(net, query)]
        same(f"the search for {account}", views.searched(net, query), expected)
        same(f"the list of {account}", [one["id"] for one in pages(net, "list_transactions", account=account)][::-1], expected)


def check_searches_without_history(books: Books, net: Devnet) -> None:
    """Repeats the searches with the default index. The second time, that index is rebuilt from a state snapshot."""
    [home] = net.homes
    config = home / "config.toml"
    config.write_text("base_distance_bytes = 10000\n" + config.read_text().replace("history = true", "history = false"))
    for _ in range(2):
        shutil.rmtree(home / "data/history")
        with net:
            check_searches(books)
            books.operate_randomly(50)
            check_searches(books)


def check_index(books: Books, database: Sqlite) -> None:
    """Checks that an index that was continued or migrated equals a new one, and that ordinary SQL compares its amounts."""
    fresh = Sqlite(books.net.directory / "fresh.sqlite")
    for one in (database, fresh):
        index(books.net.program, books.net, one)
    tables = read_tables(fresh, may_be_empty=TABLES)
    for name, rows in read_tables(database, may_be_empty=TABLES).items():
        same(f"the table {name}", rows, tables[name])
    amounts = sorted(row["amount"] for row in tables["movements"])
    assert {2**63 - 1, 2**63, 10**30 + 1} < set(amounts)
    for query, expected in {
        "SELECT amount FROM movements ORDER BY amount": amounts,
        "SELECT max(amount) AS amount FROM movements": amounts[-1:],
        "SELECT amount FROM movements WHERE amount > 900 ORDER BY amount": [one for one in amounts if one > 900],
        "SELECT amount FROM movements WHERE amount = '7'": [one for one in amounts if one == 7],
    }.items():
        same(query, [row["amount"] for row in database.rows(query)], expected)
    assert database.rows("SELECT name FROM sqlite_schema WHERE name = 'own_index'")
    assert database.rows("PRAGMA integrity_check") == [{"integrity_check": "ok"}]


def pay_large_amounts(books: Books) -> None:
    """Pays amounts on both sides of SQLite's largest integer."""
    asset = books.send(books.admin, step("create_asset", symbol="WEI", decimals=18, rules={}, supply=2**127))["events"][0]["asset"]
    books.send(books.admin, *(step("transfer", to=books.owners[1], asset=asset, amount=one) for one in (2**63, 10**30 + 1, 2**63 - 1)))


def check_limits_of_the_proof(books: Books) -> None:
    """Checks that a node can hide a party or a call without a net effect, but cannot name a false party or hide the limit."""
    (first, second, third, _), euro, addresses = books.owners, books.tokens[0], books.model.addresses
    books.send(first, step("mint", to=first, asset=euro, amount=9))
    relay = Frame()
    for payer, payee in ((first, second), (second, third)):
        relay.add(CALL, token_of(euro), 0, TRANSFER_FROM + words(addresses[payer.address], addresses[payee.address], 9))
    books.send(first, step("call_contract", address=addresses[books.model.scripts[0]], gas=GAS, input=relay.input))
    path, time = books.net.directory / "relay.proof", books.net.call("header")["header"]["timestamp_ms"]
    lines = books.statement(second.address, euro, "--from", time, "--proof", path)["movements"]
    assert [(line["counterparty"], signed(line)) for line in lines] == [(first.address, 9), (third.address, -9)]
    original = path.read_text()

    def verify(**changes: object) -> Any:
        saved = json.loads(original)
        saved["result"]["evidence"] |= changes
        path.write_text(json.dumps(saved))
        return json.loads(books.net.cli("proof", "verify", path, "--genesis", books.net.genesis, "--format", "json").stdout)

    assert verify()["movements"] == lines
    assert any("the same total" in limit for limit in verify(blocks=[])["unproven"])
    # The payee's proof reveals the payment that its payer received.
    path = path.with_name("payee.proof")
    command = ("statement", third.address, "--asset", euro, "--from", time, "--proof", path)
    assert "--allow-other-payments" in books.net.cli(*command, check=False).stderr and not path.exists()
    download = f"proofs/statement?address={third.address}&asset={euro}&from={time}"
    Page(books.net, next(link for link in Page(books.net, download, 409).links if "allow_other_payments" in link))
    books.net.cli(*command, "--allow-other-payments")
    original = path.read_text()
    assert [line["counterparty"] for line in verify(gross=False)["movements"]] == [second.address]
    [misnamed] = verify(parties=[books.owners[3].address])["movements"]
    assert (misnamed["counterparty"], misnamed["counterparty_address"].lower()) == (None, addresses[second.address])


def check_references(books: Books) -> None:
    """Checks the references of a transfer, of a token call and of a payment that a carrier sends."""
    net, payer, euro, key = books.net, books.admin, books.tokens[0], books.workload.admin_file
    payee, carrier = books.workload.new_account(), books.workload.new_account()
    books.send(payer, step("mint", to=payer, asset=euro, amount=100), step("register_account", account=carrier, roles=["member"]))
    options = ("--key", key, "--wait", "--idempotency-key")
    net.cli("tx", "transfer", "--to", payee.address, "--amount", "0.07 EUR", "--allow-unchecked-payees", *options, REFERENCE)
    [line] = books.verified(payee.address, euro)["movements"]
    # Only a linked account can take part in a call.
    assert not any("the same total" in limit for limit in books.verified(payee.address, euro)["unproven"])

    # The fingerprint in a guard does not depend on the reference.
    fingerprint = net.call("tx", id=line["transaction"])["transaction"]["instructions"][1]["value"]
    steps = [step("require_time_before", time_ms=2**45)]
    for reference in (b"carried-1", b"carried-2"):
        entry = {"namespace": payer, "key": b"idempotency/" + reference, "actor": payer}
        steps += [step("require_data", **entry), step("put_data", **entry, value=fingerprint)]
        steps += [step("transfer", to=payee, asset=euro, amount=7, actor=payer)]
    # With a nonce, the node appends no step of its own to the last payment.
    prepared = net.prepare(account=carrier.address, nonce=0, sponsor=payer.address, instructions=steps)
    message = bytes.fromhex(prepared["signing_bytes"])
    signatures = [{"key": one.address, "signature": one.keys[0].sign(message).hex()} for one in (carrier, payer)]
    books.workload.commit(net.call("assemble_tx", body=prepared["body"], signatures=signatures)["tx"])
    books.send(payer, step("link_address", kind="account", id=payee))
    address = net.call("ethereum_address", address=payee.address)["ethereum_address"]
    net.cli("contract", "call", token_of(euro), "transfer", address, "5 units", *options, "call")

    references = [REFERENCE, "carried-1", "carried-2", "call"]
    for account, other in ((payee, payer), (payer, payee)):
        statement = books.verified(account.address, euro, "--from", line["timestamp_ms"])
        visible = [net.call("account", address=one.address)["bech32m"] for one in (account, other)]
        assert statement["account_address"] == visible[0]
        found = [(one["counterparty"], one["counterparty_address"], one.get("reference")) for one in statement["movements"]]
        assert found == [(other.address, visible[1], reference) for reference in references], found
    table = net.cli("statement", payee.address, "--asset", euro, "--format", "csv").stdout
    assert table.splitlines() == books.download(payee.address, f".csv?asset={euro}").decode().splitlines()
    assert [row["reference"] for row in csv.DictReader(io.StringIO(table))] == ["", f"'{REFERENCE}", *references[1:], ""]
    assert f"    reference: {REFERENCE}\n" in net.cli("statement", payee.address, "--asset", euro).stdout
    assert f"add --asset {euro}" in net.cli("statement", payee.address).stderr


def check_wallet_value(books: Books) -> None:
    """Checks that the value of an Ethereum transaction has its counterparty."""
    wallet = Wallet(books.workload.random.randbytes(32))
    books.send(books.admin, step("transfer", to=account_of(wallet.address), asset=NATIVE, amount=5))
    chain, evm_chain_id = books.net.call("status")["chain_id"], books.net.call("contract_settings")["evm_chain_id"]
    books.workload.commit(wallet.deploy(chain, evm_chain_id, 0, 5, b"").hex())
    [line] = books.verified(account_of(wallet.created(0)), NATIVE)["movements"]
    assert (line["counterparty_address"].lower(), signed(line)) == (wallet.address, 5)


def check_actions(books: Books) -> None:
    """Checks the actions of mints, burns, forced transfers and holds."""
    issuer, holder = books.admin, books.owners[1]
    bond = books.issue("BOND")
    books.send(issuer, step("control_asset", asset=bond, powers=["force", "mint"]))
    inputs = [calldata("mint(address,uint256)", books.model.addresses[holder.address], 9), calldata("burn(uint256)", 4)]
    books.send(issuer, *(step("call_contract", address=token_of(bond), input=one) for one in inputs))
    books.send(issuer, step("force_transfer", asset=bond, holder=holder, to=issuer, amount=3, reason="Order 17"))
    books.send(issuer, step("transfer", to=holder, asset=NATIVE, amount=2))
    for asset in (bond, NATIVE):
        terms = {"beneficiary": issuer, "arbiter": books.owners[2], "deadline_ms": 2**45}
        log = books.send(holder, step("create_hold", asset=asset, amount=2, **terms))["events"][-1]["logs"][0]
        books.send(books.owners[2], *(step(kind, hold=log["topics"][1]) for kind in ("refund_hold", "pay_hold")))

    def summary(account: Account, asset: str) -> list[tuple[Any, ...]]:
        lines = books.verified(account.address, asset)["movements"][-4:]
        return [(line["counterparty"], signed(line), *(action["type"] for action in line.get("actions", []))) for line in lines]

    held = [(account_of(log["address"]), -2, "hold_created"), (account_of(log["address"]), 2, "hold_paid")]
    assert summary(holder, bond) == [(None, 9, "token_minted"), (issuer.address, -3, "forced_transfer"), *held]
    assert summary(issuer, bond) == [(None, 50_000), (None, -4, "token_burned"), (holder.address, 3, "forced_transfer")]
    assert summary(holder, NATIVE)[-2:] == held


def main() -> int:
    """Runs the checks, and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the quorate binary")
    parser.add_argument("--operations", type=int, default=200, help="the number of random operations, at least 200")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--released", type=Path, help="the binary of the previous release")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch, Receiver(free_ports(FIRST_PORT + 10, 1)) as receiver:
        directory, first = Path(scratch) / "net", options.released or options.program
        settings = ("--validators", 1, "--base-port", free_ports(FIRST_PORT, 2), "--protocol-version", 4)
        database = Sqlite(Path(scratch) / "index.sqlite")
        with Devnet(first, directory, *settings):
            net = Devnet(options.program, directory)
            net.is_released = bool(options.released)
            books = Books(net, options.seed)
            pay_large_amounts(books)
            books.operate_randomly(options.operations // 2)
            index(first, books.net, database)
            database.execute("CREATE INDEX own_index ON movements (amount)")
        net.is_released = False
        url = f"http://127.0.0.1:{receiver.server_port}"
        books.net.cli("webhook", "add", "books", "--home", directory / "validator-0", "--url", url, "--since", 0)
        with Devnet(options.program, directory, *settings):
            until("the index is complete", lambda: books.net.cli("query", "accounts", check=False).returncode == 0)
            books.operate_randomly(options.operations - options.operations // 2)
            assert all(books.model.cases.values()), books.model.cases
            check_model(books, receiver, database, options.released)
            for check in (check_limits_of_the_proof, check_references, check_wallet_value, check_actions):
                check(books)
            check_index(books, database)
            check_searches(books)
        check_searches_without_history(books, Devnet(options.program, directory, *settings))
    lines = sum(map(len, books.model.lines.values()))
    print(f"{lines} lines of {len(books.model.lines)} statements agree with the model: {dict(books.model.cases)}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
