#!/usr/bin/env python3
"""Checks display addresses, display names and payments' references in the commands, the API, the search box and SQL.

    tests/books/names.py PROGRAM

It needs the PostgreSQL server, which it starts itself (Debian: apt-get install postgresql).
"""

import argparse
import contextlib
import html
import json
import tempfile
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any
from urllib.parse import quote

from compare import NAME_QUERIES, TABLES, pages, picked, read_tables, same
from databases import Database, Server, Sqlite, postgres_server
from devnet import FIRST_PORT, NATIVE, ApiError, Devnet, free_ports, run, started
from ethereum import account_of, calldata, token_of
from index_failures import UNDO_VERSION_6, index, succeeds
from signing import Key
from workload import Account, Draft, Step, Workload, step

HOSTILE = "<b>'); DROP TABLE accounts; --"
#: The first of the devnet's funded wallets, with its checksum.
WALLET = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"


def get(net: Devnet, path: str) -> str:
    """Returns the body of a response, even if nothing was found."""
    try:
        response = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(net.url + path, timeout=60)
    except urllib.error.HTTPError as error:
        assert error.code == 404, (path, error)
        return error.read().decode()
    with response:
        return str(response.read().decode())


class Books:
    """Two banks with their admins, and accounts that have key files."""

    def __init__(self, net: Devnet, databases: list[Database]) -> None:
        self.net, self.databases = net, databases
        self.workload = Workload(net, 1, hostile=False)
        self.files: dict[Account, Path] = {}
        self.admin, self.deputy, self.payer, self.stranger, self.payee, self.carrier = (self.new_account() for _ in range(6))
        self.bank, self.other_bank = (self.workload.new_account().address for _ in range(2))
        steps = [step("register_organisation", organisation=self.bank, name="Bank A")]
        steps.append(step("register_organisation", organisation=self.other_bank, name="Bank B"))
        for account in (self.admin, self.deputy, self.payer, self.stranger):
            roles = ["issuer"] if account is self.payer else ["admin"]
            bank = self.other_bank if account is self.stranger else self.bank
            steps.append(step("register_account", account=account, organisation=bank, roles=roles))
        steps += [step("transfer", to=account, asset=NATIVE, amount=100, memo=b"") for account in self.files]
        self.workload.must(self.workload.admin, *steps)

    def new_account(self) -> Account:
        path = self.net.directory / f"key-{len(self.files)}.json"
        self.net.cli("keys", "account", "--out", path)
        key = Key(bytes.fromhex(json.loads(path.read_text())["secret"]))
        account = Account(key.public, [key])
        self.files[account] = path
        return account

    def address(self, account: Account) -> str:
        return str(self.net.call("account", address=account.address)["bech32m"])

    def name(self, signers: list[Account], *options: str, error: str = "") -> None:
        """Runs the command on the payer's account, and checks its error if it must fail."""
        keys = [f"--key={self.files[signer]}" for signer in signers]
        done = self.net.cli("tx", "name-account", "--address", self.address(self.payer), *keys, *options, "--wait", check=not error)
        assert not error or (done.returncode and error in done.stderr), done.stderr
        assert error or "must sign too" not in done.stderr, done.stderr

    def catch_up(self) -> None:
        for database in self.databases:
            succeeds(index(self.net, database.location))

    def is_named(self, name: str | None) -> None:
        """Checks that the API and both databases give the payer this name, and no account another."""
        try:
            found = [picked(self.net.call("account_name", address=self.payer.address), "address", "organisation_name", "display_name")]
        except ApiError as error:
            same("the reason", error.reason, "not_found")
            found = []
        same("the API's name", found, [(self.payer.address, "Bank A", name)] if name else [])
        self.catch_up()
        for database in self.databases:
            rows = database.rows("SELECT address, organisation_name, display_name FROM account_names")
            same(f"the names in {database.name}", [tuple(row.values()) for row in rows], found)

    def write_name(self, writer: Account, name: bytes) -> None:
        """Writes both entries without the command's checks."""
        entry = step("put_data", namespace=writer, key=f"display-name/{self.payer.address}".encode(), value=name)
        choice = step("put_data", namespace=self.payer, key=b"display-name-admin", value=writer.address.encode(), actor=self.payer)
        self.workload.must(writer, entry, choice, co_signers=() if writer is self.payer else (self.payer,))

    def guarded(self, reference: str, *steps: Step) -> list[Step]:
        """Returns steps with the guard that the command line gives them, all with the payer as their actor."""
        path = self.net.directory / "steps.json"
        path.write_text(json.dumps(steps))
        out = path.with_name(f"{len(list(path.parent.glob('*.tx')))}.tx")
        options = ["--key", self.files[self.payer], "--idempotency-key", reference, "--out", out, "--json"]
        written = json.loads(self.net.cli("tx", "steps", path, *options).stdout)
        return [{**one, "actor": self.payer.address} for one in written["says"]["instructions"]]


def check_names(books: Books) -> None:
    """Checks who can name an account, and when its name counts."""
    admin, deputy, payer, stranger, workload = books.admin, books.deputy, books.payer, books.stranger, books.workload
    for signers in ([stranger, payer], [payer]):
        books.name(signers, "--name=Treasury", error="only an admin of the organisation")
    for bad, error in (("a\u202eb", "invisible"), ("n" * 65, "1 to 64 bytes"), ("Till quorate1x8", "like an address")):
        books.name([admin, payer], f"--name={bad}", error=error)
    books.name([admin], "--name=Treasury", error="the account must sign too")
    books.name([admin], "--remove", error="has no display name")
    for writer, name in ((stranger, b"Treasury"), (payer, b"Treasury"), (deputy, "a\u202eb".encode())):
        books.write_name(writer, name)
        books.is_named(None)

    books.name([admin, payer], "--name=Treasury")
    books.is_named("Treasury")
    books.name([deputy], "--remove", error="only the account itself or the admin")
    for lose, regain in (
        (step("set_account_roles", account=admin, roles=["member"]), step("set_account_roles", account=admin, roles=["admin"])),
        (step("set_account_status", account=admin, status="frozen"), step("set_account_status", account=admin, status="active")),
    ):
        workload.must(workload.admin, lose)
        books.is_named(None)
        workload.must(workload.admin, regain)
    for remover, signers in ((admin, [admin]), (payer, [admin, payer])):
        books.name([remover], "--remove")
        books.is_named(None)
        books.name(signers, "--name=Payroll")
    workload.must(admin, step("transfer_data", namespace=admin, key=f"display-name/{payer.address}".encode(), to=stranger))
    books.is_named(None)
    books.name([deputy, payer], f"--name={HOSTILE}")
    books.is_named(HOSTILE)


def check_shown(books: Books) -> None:
    """Checks the forms in which the commands and the explorer show names and addresses."""
    net, address, name = books.net, books.address(books.payer), f"Bank A: {HOSTILE}"
    shown = net.cli("query", "account", address, "--genesis", net.genesis).stdout
    assert shown.split()[:2] == ["address", address] and name in shown, shown
    proof = net.directory / "name.proof"
    net.cli("proof", "save", "account_name", f"address={address}", "--out", proof)
    assert name in net.cli("proof", "verify", proof, "--genesis", net.genesis).stdout
    same("the REST route", json.loads(get(net, f"/v1/accounts/{address}/name"))["display_name"], HOSTILE)
    for path in (f"accounts/{address}", "search?q=drop+table"):
        page = get(net, f"/explorer/{path}")
        assert name in html.unescape(page) and HOSTILE not in page, path
    wallet = dict(line.split()[:2] for line in net.cli("query", "account", WALLET).stdout.splitlines() if " " in line.strip())
    same("a wallet's addresses", picked(wallet, "address", "ethereum"), (net.call("account", address=WALLET)["bech32m"], WALLET))
    assert WALLET in net.cli("query", "accounts", "--all").stdout
    net.cli("tx", "set-keys", "--with", address, "--key", books.files[books.stranger], "--wait")
    same("a key in an address's form", net.call("account", address=books.stranger.address)["keys"], [{"key": books.payer.address, "weight": 1}])
    rows = books.databases[0].rows("SELECT address, display_address FROM accounts")
    addresses = {row["address"]: row["display_address"] for row in rows}
    same("addresses in SQL", [addresses[books.payer.address], addresses[account_of(WALLET.lower())]], [address, WALLET])


def check_references(books: Books) -> None:
    """Pays alone, through a carrier and in a contract call, and finds each payment by its reference."""
    net, workload, payer, payee, carrier = books.net, books.workload, books.payer, books.payee, books.carrier

    def pay(amount: int, **more: Any) -> Step:
        return step("transfer", to=payee, asset=NATIVE, amount=amount, memo=b"", **more)

    def send(sender: Account, steps: list[Step], *others: Account) -> Any:
        nonce = net.call("account", address=sender.address)["nonce"]
        return workload.submit(Draft(sender, steps, list(others), sponsor=None if sender is payer else payer, nonce=nonce))

    workload.must(payer, step("create_asset", symbol="EUR", decimals=2, rules={}, supply=500))
    euro = list(workload.issuers)[-1]
    workload.must(payer, step("link_address", kind="asset", id=euro), step("link_address", kind="account", id=payer))
    call = step("call_contract", address=token_of(euro), value=0, gas=600_000, input=calldata("transfer(address,uint256)", WALLET, 4))
    first = books.guarded("1", pay(1))
    alone = send(payer, first)
    # The carrier's own transfer lies within the payer's guard, but is not the payer's payment.
    mixed = books.guarded("INV-3", pay(3), pay(5, actor=carrier))
    mixed[-1]["actor"] = carrier.address
    carried = send(carrier, [step("require_time_before", time_ms=4 * 10**12), *books.guarded(HOSTILE, pay(2)), *mixed], payer)
    called = send(payer, books.guarded("INV-4", call))
    same("the receipts", [one["receipt"]["error"] for one in (alone, carried, called)], [None] * 3)
    same("a second attempt", send(payer, first)["receipt"]["status"], "failed")

    for reference, paid in {"1": [alone], HOSTILE: [carried], "INV-3": [carried], "INV-4": [called], "INV": [], "inv-3": []}.items():
        ids = [one["id"] for one in paid]
        listed = pages(net, "list_transactions", reference=reference, sender=payer.address)
        same(f"the list for {reference}", [row["id"] for row in listed], ids)
        found = net.call("tx_search", query=f"reference = '{reference}'")["transactions"]
        same(f"the search for {reference}", [one["id"] for one in found], ids)
        page = get(net, "/explorer/search?q=" + quote(f'"{reference}"'))
        assert ("with this reference" in page) == bool(ids) and all(one in page for one in ids) and HOSTILE not in page, reference
    empty = send(payer, books.guarded("INV-5", step("require_height_below", height=2**52)))
    page = get(net, "/explorer/search?q=INV-5")
    assert empty["id"] in page and "Transactions with this reference" in page and "paid" not in page, "a guard alone is no payment"
    assert carried["id"] in net.cli("query", "transactions", "--reference", "INV-3").stdout
    assert f"INV-3 (of {books.address(payer)})" in net.cli("query", "tx", carried["id"]).stdout

    books.catch_up()
    paying = (payer.address, books.address(payer), f"Bank A: {HOSTILE}")
    expected = [(1, "1", *paying), (2, HOSTILE, *paying), (3, "INV-3", *paying), (5, None, carrier.address, books.address(carrier), None)]
    for database in books.databases:
        columns = "amount, reference, counterparty, counterparty_address, counterparty_name"
        rows = database.rows(f"SELECT {columns} FROM postings WHERE height >= {alone['height']} AND direction = 'in' ORDER BY line")
        same(f"the payments in {database.name}", [tuple(row.values()) for row in rows], [*expected, (4, "INV-4", *paying)])
        rows = database.rows(f"SELECT account, amount FROM postings WHERE height = {carried['height']} AND direction = 'out' ORDER BY line")
        same("the carried debits", [tuple(row.values()) for row in rows], [(payer.address, 2), (payer.address, 3), (carrier.address, 5)])
        for query in NAME_QUERIES:
            assert database.rows(query, address=books.address(payer), reference="INV-3"), query


def check_migration(books: Books, server: Server) -> None:
    """Checks that a migrated database has the same rows as a new one."""
    net = books.net
    tables = read_tables(books.databases[0], may_be_empty=TABLES)
    older: list[Database] = [Sqlite(net.directory / "older.sqlite"), server.create("older")]
    for database in older:
        # The manual's payments backend has a table of this name.
        database.execute("CREATE TABLE payments (invoice TEXT)")
        run(net.program, "index", "--rpc", net.url, "--database", database.location, "--exit-when-caught-up")
        database.execute(UNDO_VERSION_6)
        succeeds(index(net, database.location))
    for database in [books.databases[1], *older]:
        for name, rows in read_tables(database, may_be_empty=TABLES).items():
            same(f"the table {name} in {database.name}", rows, tables[name])


def check_leaving(books: Books) -> None:
    """Checks that an account loses its name with its organisation, although both data entries remain."""
    net, workload, payer, address = books.net, books.workload, books.payer, books.address(books.payer)

    def move(organisation: str | None) -> None:
        change = step("move_account", account=payer, organisation=organisation)
        workload.must(workload.admin, change, {**change, "actor": payer.address}, co_signers=(payer,))

    def is_shown() -> list[bool]:
        texts = [html.unescape(get(net, f"/explorer/{path}")) for path in (f"accounts/{address}", "search?q=drop+table")]
        return [f": {HOSTILE}" in text for text in (*texts, net.cli("query", "account", address).stdout)]

    books.is_named(HOSTILE)
    same("the name's places", is_shown(), [True] * 3)
    for organisation in (None, books.other_bank):
        move(organisation)
        books.is_named(None)
        same("the name's places", is_shown(), [False] * 3)


def check_setup(books: Books) -> None:
    """Follows the manual from an account without an organisation to its name."""
    net, root = books.net, ("--key", books.workload.admin_file, "--wait")
    admin, treasury, bank = books.new_account(), books.new_account(), books.new_account().address
    books.workload.must(books.workload.admin, step("transfer", to=treasury, asset=NATIVE, amount=1, memo=b""))
    books.workload.must(treasury, step("require_height_below", height=2**52))
    keys = [f"--key={books.files[one]}" for one in (admin, treasury)]
    naming = ("tx", "name-account", "--address", treasury.address, "--name=Till", *keys, "--wait")
    assert "quorate tx set-organisation" in net.cli(*naming, check=False).stderr
    assert "not a valid Ed25519" in net.cli("tx", "register-organisation", "--organisation", "00" * 32, "--name=C", *root, check=False).stderr
    net.cli("tx", "register-organisation", "--organisation", bank, "--name=Bank C", *root)
    net.cli("tx", "register-account", "--address", admin.address, "--organisation", bank, "--role=admin", *root)
    net.cli("tx", "set-organisation", "--address", treasury.address, "--organisation", bank, *root, keys[1])
    net.cli(*naming)
    assert "Bank C: Till" in net.cli("query", "account", treasury.address).stdout


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("--port", type=int, default=FIRST_PORT, help="the first port to try")
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory())
        net = stack.enter_context(started(options.program.resolve(), Path(directory, "net"), 1, free_ports(options.port, 8)))
        server = stack.enter_context(postgres_server(free_ports(options.port + 10, 1), "fsync=off"))
        books = Books(net, [Sqlite(Path(directory, "index.sqlite")), server.create("books")])
        for check in (check_names, check_shown, check_references):
            check(books)
            print(f"passed: {check.__name__}", flush=True)
        check_migration(books, server)
        print("passed: check_migration", flush=True)
        for check in (check_leaving, check_setup):
            check(books)
            print(f"passed: {check.__name__}", flush=True)


if __name__ == "__main__":
    main()
