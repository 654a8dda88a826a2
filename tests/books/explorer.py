#!/usr/bin/env python3
"""Checks the explorer's lists, searches, charts and statements against a workload with hostile text and extreme amounts.

    tests/books/explorer.py PROGRAM

It reads the pages as a browser without scripts does, and compares them with the workload's own record of the movements.
"""

import argparse
import contextlib
import http.client
import json
import re
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass, field
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import quote, urlencode

from devnet import FIRST_PORT, NATIVE, Devnet, free_ports, started, until
from ethereum import account_of
from workload import COMPANIES, Workload, step

#: Elements that the explorer never uses, and that the hostile names, symbols and memos contain.
HOSTILE_TAGS = {"b", "i", "img"}
MARKUP = b'"><img src=x onerror=alert(1)> needle'


@dataclass
class Cell:
    """The text and the link targets of a table cell."""

    text: str = ""
    links: list[str] = field(default_factory=list)

    def last_id(self) -> str | None:
        """Returns the id at the end of the first link, if there is one. For a contract, that is the id of its account."""
        last = self.links[0].rsplit("/", 1)[1] if self.links else None
        return account_of(last.lower()) if last and last.startswith("0x") else last

    def units(self) -> int:
        """Returns the amount at the start of the cell, in the asset's smallest unit."""
        return int(self.text.split()[0].replace("\N{MINUS SIGN}", "-").replace(".", "")) if self.text else 0


class Page(HTMLParser):
    """A page of the explorer. Loading it checks its status, and that no text has become markup."""

    def __init__(self, net: Devnet, path: str, status: int = 200) -> None:
        super().__init__()
        self.path, self.text = path, ""
        self.links: list[str] = []
        self.rows: list[dict[str, Cell]] = []
        self.next: str | None = None
        self.previous: str | None = None
        self.cell: Cell | None = None
        with contextlib.closing(http.client.HTTPConnection(net.url.removeprefix("http://"), timeout=60)) as connection:
            connection.request("GET", path if path.startswith("/") else f"/explorer/{path}")
            response = connection.getresponse()
            self.source, self.location = response.read().decode(), response.getheader("location")
            self.disposition = response.getheader("content-disposition", "")
        assert response.status == status, (path, response.status, self.source[-1500:])
        if "html" in response.getheader("content-type", ""):
            assert "\u202e" not in self.source and "\x00" not in self.source, f"{path} has an invisible character"
            self.feed(self.source)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        values = {name: value or "" for name, value in attrs}
        assert tag not in HOSTILE_TAGS and not any(name.startswith("on") for name in values), (self.path, tag, attrs)
        assert tag != "script" or values.get("src", "").startswith("/explorer/assets/"), f"{self.path} has an inline script"
        if tag == "tr":
            self.rows.append({})
        elif tag == "td":
            unnamed = "note" if "colspan" in values else f"lead {len(self.rows[-1])}"
            self.cell = self.rows[-1][values.get("data-column", unnamed)] = Cell()
        elif tag == "a":
            self.links.append(values["href"])
            self.next = values["href"] if values.get("rel") == "next" else self.next
            self.previous = values["href"] if values.get("rel") == "prev" else self.previous
            if self.cell:
                self.cell.links.append(values["href"])

    def handle_endtag(self, tag: str) -> None:
        if tag == "td":
            self.cell = None

    def handle_data(self, data: str) -> None:
        self.text += data
        if self.cell:
            self.cell.text += data

    def column(self, name: str) -> list[Cell]:
        return [row[name] for row in self.rows if name in row]

    def says(self, *parts: str) -> None:
        for part in parts:
            assert part in self.text, f"{self.path} lacks {part!r}: {self.text}"


def all_rows(net: Devnet, path: str | None, column: str) -> Iterator[dict[str, Cell]]:
    """Follows a list to its last page, and yields the rows that have the given column."""
    while path:
        page = Page(net, path)
        yield from (row for row in page.rows if column in row)
        path = page.next


def transaction_ids(net: Devnet, **filters: str) -> list[str | None]:
    return [row["lead 0"].last_id() for row in all_rows(net, f"transactions?{urlencode(filters)}", "lead 0")]


def changes(workload: Workload, account: str, asset: str) -> list[tuple[int, int, str | None]]:
    """Returns the height, signed amount and counterparty of each of an account's movements, oldest first."""
    found = []
    # A transaction's call precedes its native transfer. A call reports only balances that have changed.
    by_calls = [transfer for transfer in workload.token_transfers if transfer[5] and transfer[2] != transfer[3]]
    movements = by_calls + [movement[:6] for movement in workload.movements]
    for height, _, sender, to, moved, amount in sorted(movements, key=lambda movement: movement[:2]):
        sides = ((sender, -amount, to), (to, amount, sender))
        found += [(height, signed, other) for own, signed, other in sides if own == account and moved == asset]
    return found


def check_lists(net: Devnet, workload: Workload) -> None:
    heights = [int(row["Height"].text) for row in all_rows(net, "blocks?order=asc", "Height")]
    assert heights == list(range(1, net.height() + 1)) and len(heights) > 25, heights
    Page(net, "blocks?to=2001-01-01").says("No blocks found")
    assert {row["Asset"].last_id() for row in all_rows(net, "assets", "Asset")} == {NATIVE, *workload.issuers}
    for asset in workload.issuers:
        holders = {row["Holder"].last_id(): row["Balance"].units() for row in all_rows(net, f"assets/{asset}/holders", "Holder")}
        assert holders == {account: amount for (account, held), amount in workload.balances.items() if held == asset and amount}
        assert list(holders.values()) == sorted(holders.values(), reverse=True)
    Page(net, "organisations").says(*COMPANIES, "=cmd|'<i>")
    for number, organisation in enumerate(workload.organisations):
        page = Page(net, f"organisations/{organisation}")
        accounts = [str(cell.last_id()) for cell in page.column("Account")]
        assert {member.address for member in workload.members[3 * number : 3 * number + 3]} <= set(accounts)
        sent = sum(net.call("account", address=account)["nonce"] for account in accounts)
        assert sum(cell.units() for cell in page.column("Transactions")) == sent > 0, "the activity chart"
    owner = workload.members[1]
    keys = [f"batch/{number:02}" for number in range(30)]
    workload.must(owner, *(step("put_data", namespace=owner, key=key.encode(), value=b"1") for key in [*keys, "batches"]))
    for prefix in ("batch/", "0x" + b"batch/".hex()):
        listed = all_rows(net, f"accounts/{owner.address}/data?prefix={quote(prefix)}", "Key")
        assert [row["Key"].text.strip("“”") for row in listed] == keys


def check_accounts(net: Devnet, workload: Workload) -> None:
    middle = net.height() // 3
    # In this batch, the second member takes part, but only others move the first asset.
    payees = {NATIVE: workload.members[1], next(iter(workload.issuers)): workload.members[2]}
    # The workload may have spent the sender's whole balances.
    workload.must(workload.admin, step("transfer", to=workload.members[0], asset=NATIVE, amount=100, memo=b""))
    workload.must(workload.members[0], step("mint", asset=next(iter(workload.issuers)), to=workload.members[0], amount=1))
    workload.must(workload.members[0], *(step("transfer", to=to, asset=asset, amount=1, memo=b"") for asset, to in payees.items()))
    for member in workload.members[1::4]:
        path = f"accounts/{member.address}"
        past = {row["Asset"].last_id(): row["Amount"].units() for row in Page(net, f"{path}?height={middle}").rows if "Asset" in row}
        for asset in workload.issuers:
            expected = changes(workload, member.address, asset)
            assert past.get(asset, 0) == sum(amount for height, amount, _ in expected if height <= middle)
            opening, *lines, closing = all_rows(net, f"{path}/statement?asset={asset}&print=true", "Debit")
            shown = [(row["Credit"].units() - row["Debit"].units(), row["Counterparty"].last_id()) for row in lines]
            assert shown == [change[1:] for change in expected], (path, asset)
            assert (opening["Balance"].units(), closing["Balance"].units()) == (0, workload.balances[member.address, asset])
        asset = next(iter(workload.issuers))
        issuer = net.call("account", address=net.call("asset", id=asset)["issuer"])["bech32m"]
        history = all_rows(net, f"{path}?order=asc&asset={asset}", "Direction")
        rows = [row for row in history if not row.get("lead 1", Cell()).text.startswith("Freeze")]
        shown = [(row["Amount"].units(), row["Counterparty"].last_id()) for row in rows if row["Direction"].text != "Self"]
        assert shown == [change[1:] for change in changes(workload, member.address, asset) if change[2] != member.address]
        assert all(f"issued by account of {COMPANIES[0]} {issuer[:13]}…{issuer[-8:]}" in row["Amount"].text for row in rows)
        assert all((row["Direction"].text == "Out") == (row["Amount"].units() < 0) for row in rows)
        chart = Page(net, f"{path}?asset={asset}").column("Balance")
        assert (chart[0].units(), chart[-1].units()) == (0, workload.balances[member.address, asset])
    Page(net, f"{path}?height=0").says("This account did not exist at genesis")
    Page(net, f"{path}?at=2001-01-01").says("before the chain began")


def check_search(net: Devnet, workload: Workload) -> None:
    payer, payee = workload.members[0], workload.members[4]
    digest = "d1" * 32
    pay = step("transfer", to=payee, asset=NATIVE, amount=1, memo=MARKUP)
    others = [step("transfer", to=payee, asset=NATIVE, amount=1, memo=b"hay")] * 5
    workload.must(payer, *others, pay, step("anchor_document", digest=digest, size=1, metadata=b""))
    newest = transaction_ids(net)
    assert newest[::-1] == transaction_ids(net, order="asc") and len(set(newest)) == len(newest) > 50
    time = str(net.call("tx", id=newest[0])["timestamp_ms"])
    by_party = {"sender": payer.address, "receiver": payee.address, "memo": "needle"}
    for filters in ({"memo": MARKUP.decode()}, {"digest": digest, "asset": ""}, {"from": time}, by_party):
        assert transaction_ids(net, **filters) == newest[:1], filters
    assert transaction_ids(net, to=time) == newest[1:]
    assert not transaction_ids(net, sender=payee.address, memo="needle")
    assert [cell.text for cell in Page(net, "search?q=NEEDLE").column("Memo")] == [MARKUP.decode()]
    assert Page(net, f"search?q={digest}").column("lead 0")[0].last_id() == newest[0]
    euro, _, pallet, other_euro, *_ = workload.issuers
    assert {cell.last_id() for cell in Page(net, "search?q=eur").column("Asset")} == {euro, other_euro}
    carrier = f"organisations/{workload.organisations[1]}"
    for text, place in {"pallet": f"assets/{pallet}", euro: f"assets/{euro}", "nordHAFEN": carrier}.items():
        assert Page(net, f"search?q={text}", 303).location == f"/explorer/{place}"
    Page(net, "search?q=haystack", 404).says("Nothing was found")
    address = net.call("account", address=payer.address)["bech32m"]
    Page(net, f"search?q={address[:-1]}{'p' if address.endswith('q') else 'q'}", 404).says("its checksum is wrong")
    statement = f"accounts/{payer.address}/statement"
    for path, name in (("transactions", "sender"), ("blocks", "from"), ("accounts", "after"), (statement, "to")):
        Page(net, f"{path}?{name}={quote(MARKUP)}", 400).says("Cannot show the results")


def check_long_statement(net: Devnet, workload: Workload) -> None:
    """Checks the parts and the downloads of a statement that does not fit on one page."""
    payer, payee = workload.admin, workload.new_account()
    for _ in range(42):
        workload.must(payer, *[step("transfer", to=payee, asset=NATIVE, amount=1, memo=b"")] * 50)
    Page(net, f"accounts/{payee.address}/statement").says("Carried forward50", "Credits2100", "2100 movements", "Print view")
    first = Page(net, f"accounts/{payee.address}/statement?print=true")
    first.says("only a part of the period's movements", "Carried forward2000", "Provisional")
    assert first.next and "Credits2100" in first.text
    Page(net, first.next).says("only a part of the period's movements", "Brought forward2000", "Closing balance2100")
    csv, _, _, proof, verify = (link for link in first.links if re.search(r"statement(\.|\?address|%3F)", link))
    assert Page(net, csv).source.count("received") == 2100
    assert verify.startswith("/explorer/verify?")
    saved = net.directory / "statement.json"
    saved.write_text(Page(net, proof).source)
    assert len(json.loads(saved.read_text())["result"]["movements"]) == 2100
    net.cli("proof", "verify", saved, "--genesis", net.genesis)


def check_statement_periods(net: Devnet, workload: Workload) -> None:
    """Checks the offered periods, the warning for a future one, and the name of the file with proofs."""
    account = workload.members[0].address
    path, address = f"accounts/{account}/statement", net.call("account", address=account)["bech32m"]
    page = Page(net, f"{path}?from=2001&to=9000-03-31")
    page.says(address)
    assert "has not begun" not in page.text
    Page(net, f"{path}?from=9000").says("This period has not begun")
    offered = [link for link in page.links if re.search(r"/statement\?from=", link)]
    assert len(offered) >= 2
    for link in offered:
        Page(net, link).says("Closing balance")
    proof = next(link for link in page.links if link.startswith("/explorer/proofs/"))
    assert f'"statement-{address[:16]}-UNIT-2001-9000-03-31-proof.json"' in Page(net, f"{proof}&allow_other_payments=true").disposition


def check_pending(net: Devnet, workload: Workload) -> None:
    payer = workload.admin
    steps = [step("transfer", to=workload.members[0], asset=NATIVE, amount=1234, memo=MARKUP)]
    nonce = net.call("account", address=payer.address)["nonce"] + 1
    prepared = net.prepare(account=payer.address, instructions=steps, nonce=nonce)
    signature = {"key": payer.address, "signature": payer.keys[0].sign(bytes.fromhex(prepared["signing_bytes"])).hex()}
    sent = net.call("broadcast_tx_sync", tx=net.call("assemble_tx", body=prepared["body"], signatures=[signature])["tx"])
    Page(net, f"transactions/{sent['id']}").says("Pending", "Amounts requested", "1234 UNIT", MARKUP.decode())
    Page(net, "mempool").says("1234 UNIT", COMPANIES[0], MARKUP.decode())


def check_missing_history(net: Devnet, workload: Workload) -> None:
    """Checks that a node that prunes presents no part of the history as the whole."""

    def has_pruned() -> bool:
        workload.round()
        return bool(net.call("sync")["first_block"] > 1)

    until("the node has pruned", has_pruned)
    account, asset = f"accounts/{workload.members[0].address}", next(iter(workload.issuers))
    for path in ("blocks", "transactions", account, f"assets/{asset}", "organisations", f"organisations/{workload.organisations[0]}"):
        Page(net, path).says("Incomplete: this node has the history only from height")
    for path in (f"{account}/statement?asset={asset}", "transactions?from=2001", "blocks?from=2001"):
        page = Page(net, path, 410)
        page.says("only for heights", "Its history starts at 20", "archive node")
        assert not page.rows
    page = Page(net, f"{account}?height=0")
    page.says("Cannot show the past balances", "only for heights")
    assert not page.column("Asset")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--port", type=int, default=FIRST_PORT, help="the first port to try")
    options = parser.parse_args()
    program = options.program.resolve()
    with tempfile.TemporaryDirectory() as directory:
        home, port = Path(directory, "net"), free_ports(options.port, 2)
        with started(program, home, 1, port) as net:
            workload = Workload(net, options.seed, hostile=True)
            workload.set_up()
            workload.administer()
            for _ in range(20):
                workload.round()
            for check in (check_lists, check_accounts, check_search, check_long_statement, check_statement_periods, check_pending):
                check(net, workload)
                print(f"ok  {check.__name__}", flush=True)
        settings = home / "validator-0/config.toml"
        settings.write_text("retain_blocks = 1\nbase_distance_bytes = 10000\n" + settings.read_text())
        with started(program, home, 1, port) as net:
            check_missing_history(net, workload)
            print("ok  check_missing_history")


if __name__ == "__main__":
    main()
