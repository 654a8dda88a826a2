"""Compares the SQL tables with a node's statements, proven balances, blocks and lists, and with the workload's records."""

import csv
import io
import json
import random
import re
import urllib.request
from collections import Counter
from collections.abc import Container, Iterator
from datetime import UTC, datetime
from fractions import Fraction
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from databases import Database, Postgres, Row, plain
from devnet import NATIVE, Devnet, run
from workload import Workload

ROOT = Path(__file__).resolve().parents[2]
MANUAL = (ROOT / "docs/building/sql-index.md").read_text()
QUERIES: list[str] = re.findall(r"```sql\n(.*?)```", MANUAL, re.DOTALL)
#: The comparison with statements uses the manual's first two queries.
MOVEMENTS_QUERY, BALANCE_QUERY = QUERIES[:2]
#: The columns and the primary key of each table, as the manual lists them.
TABLES = {
    name: (re.findall(r"`(\w+)`", columns), re.findall(r"\*\*`(\w+)`", columns))
    for name, columns in re.findall(r"^\| `(\w+)` \| [^|]+ \| (\*\*.*) \|$", MANUAL, re.MULTILINE)
}
#: The workload has no private data. `rpc/tests/integration/native_api_v3/private_sql.rs` checks these tables and steps.
PRIVATE_TABLES = {"collections", "private_records"}
PRIVATE_STEPS = {"require_private", "set_vaults", "set_collection", "put_private", "erase_private"}
#: The workload runs on protocol version 3. `register.py` checks these tables and queries.
ACTION_TABLES = {"actions", "holds"}
ACTION_QUERIES = [query for query in QUERIES if any(f"FROM {name}" in query for name in ACTION_TABLES)]
#: The workload has no references and no display names. `names.py` checks these tables and queries.
NAME_TABLES = {"account_names"}
NAME_QUERIES = [query for query in QUERIES if ":reference" in query or ":address" in query]
LAST_MS = 4 * 10**12
ROLES = ("admin", "issuer", "member", "auditor", "deployer")

Tables = dict[str, list[Row]]


def same(what: object, found: Any, expected: Any) -> None:
    """Fails with the first difference, if there is one."""
    if isinstance(found, list) and isinstance(expected, list):
        for number, (one, other) in enumerate(zip(found, expected)):
            assert one == other, f"{what}, item {number}:\n   found {one}\nexpected {other}"
        found, expected = len(found), len(expected)
    assert found == expected, f"{what}:\n   found {found}\nexpected {expected}"


def read_tables(database: Database, may_be_empty: Container[str] = PRIVATE_TABLES | ACTION_TABLES | NAME_TABLES) -> Tables:
    """Returns all rows, except for the indexer's status. Checks that the manual lists every column."""
    tables = {}
    for name, (columns, key) in TABLES.items():
        tables[name] = database.rows(f"SELECT * FROM {name} ORDER BY {', '.join(key)}")
        if name in may_be_empty and not tables[name]:
            continue
        assert tables[name], f"the workload has left {name} empty"
        same(f"the columns of {name}", list(tables[name][0]), columns)
    for column in ("verified_height", "node_height", "checked_ms"):
        del tables["chain"][0][column]
    return tables


def pages(net: Devnet, method: str, field: str = "items", **params: Any) -> Iterator[Any]:
    """Yields the items of all pages."""
    while True:
        page = net.call(method, **params)
        yield from page[field]
        if not page.get("next"):
            return
        params["cursor"] = page["next"]


def picked(row: Row, *columns: str) -> tuple[Any, ...]:
    return tuple(row[column] for column in columns)


def check_blocks(net: Devnet, tables: Tables) -> int:
    """Compares blocks, transactions and events with the node. Returns the number of kinds of instruction."""
    blocks, transactions, events = [], [], []
    for height in range(1, tables["chain"][0]["height"] + 1):
        block, receipts = net.call("block", height=height), net.call("block_results", height=height)["receipts"]
        header = block["header"]
        time = header["timestamp_ms"]
        blocks.append((height, block["hash"], block["result"]["hash"], time, header["epoch"], header["proposer"], len(receipts), time))
        for index, (sent, receipt) in enumerate(zip(block["transactions"], receipts)):
            outcome = (receipt["status"] == "success", receipt["error"], receipt["instruction"])
            transactions.append((height, index, *picked(sent, "id", "account", "nonce", "sponsor"), *outcome, sent["instructions"], sent.get("ethereum_hash")))
            events += [(height, index, number, event["type"], event) for number, event in enumerate(receipt["events"])]
    same("blocks", [tuple(row.values()) for row in tables["blocks"][1:]], blocks)
    same("transactions", [tuple(row.values()) for row in tables["transactions"]], transactions)
    same("events", [tuple(row.values()) for row in tables["events"]], events)
    source = (ROOT / "chain/types/src/instruction.rs").read_text().split("pub enum Instruction {")[1].split("\n}")[0]
    kinds = {re.sub(r"(?<=.)([A-Z])", r"_\1", name).lower() for name in re.findall(r"^    ([A-Z]\w+)", source, re.MULTILINE)}
    used = {step["type"] for row in tables["transactions"] if row["succeeded"] for step in row["instructions"]}
    same("the kinds of instruction in the workload", used, kinds - PRIVATE_STEPS)
    return len(used)


def check_state(net: Devnet, tables: Tables) -> None:
    """Compares the tables of the current state with the node."""
    columns: tuple[str, ...] = ("id", "name", "status")
    listed = [picked(one, *columns) for one in pages(net, "list_organisations")]
    same("organisations", [picked(row, *columns) for row in tables["organisations"]], listed)
    columns = ("id", "issuer", "symbol", "decimals", "supply", "supply_max")
    listed = [picked(plain(one), *columns) + picked(one["rules"], "mint", "burn", "freeze") for one in pages(net, "list_assets")]
    same("assets", [picked(row, *columns, "mintable", "burnable", "freezable") for row in tables["assets"]], listed)
    accounts = [net.call("account", address=one["address"]) for one in pages(net, "list_accounts")]
    columns = ("address", "organisation", "status", "keys", "threshold")
    listed = [picked(one, *columns) + tuple(role in one["roles"] for role in ROLES) for one in accounts]
    same("accounts", [picked(row, *columns, *(f"is_{role}" for role in ROLES)) for row in tables["accounts"]], listed)
    held = [{"account": one["address"], **plain(balance)} for one in accounts for balance in one["balances"]]
    same("balances", tables["balances"], [{name: one[name] for name in ("account", "asset", "amount")} for one in held if one["amount"]])
    for asset in tables["assets"]:
        listed = [picked(plain(one), "address", "amount") for one in pages(net, "list_holders", id=asset["id"])]
        same(f"the holders of {asset['id']}", [picked(row, "account", "amount") for row in tables["balances"] if row["asset"] == asset["id"]], listed)
    listed = [picked(one, "account", "asset") for one in held if one.get("frozen")]
    same("frozen holders", [picked(row, "account", "asset") for row in tables["frozen_holders"]], listed)
    keys = [(one["address"], entry["key"]) for one in accounts for entry in pages(net, "list_data", namespace=one["address"])]
    columns = ("namespace", "key", "owner", "value")
    listed = [picked(net.call("data", namespace=namespace, key=key), *columns, "written") for namespace, key in keys]
    same("data entries", [picked(row, *columns, "height") for row in tables["data_entries"]], listed)
    columns = ("account", "digest", "size", "metadata")
    for row in tables["documents"]:
        document = net.call("document", account=row["account"], digest=row["digest"])
        same("a document", picked(row, *columns, "height", "timestamp_ms"), picked(document, *columns, "anchored", "anchored_ms"))
    same("documents", len(tables["documents"]), sum(row["type"] == "document_anchored" for row in tables["events"]))


def check_records(workload: Workload, tables: Tables) -> None:
    """Compares the movements with those that the workload sent, and each text column with its bytes."""
    columns = ("height", "tx_index", "sender", "recipient", "asset", "amount", "memo")
    sent = sorted(workload.movements, key=lambda movement: movement[:2])
    same("movements", [picked(row, *columns) for row in tables["movements"] if row["height"] and row["kind"] != "contract"], sent)
    net: dict[tuple[int, int], Counter[tuple[str, str]]] = {place: Counter() for place in workload.contract_changes}
    for row in tables["postings"]:
        if row["kind"] == "contract":
            net[row["height"], row["tx_index"]][row["account"], row["asset"]] += row["amount"] * (1 if row["direction"] == "in" else -1)
    same("the net effects of contract calls", net, workload.contract_changes)
    assert any(row["kind"] == "contract" and row["asset"] != NATIVE for row in tables["movements"]), "no contract has moved a linked asset"
    calls = [row for row in tables["movements"] if row["kind"] == "contract" and row["asset"] != NATIVE]
    sent_in_calls = sorted((one for one in workload.token_transfers if one[-1]), key=lambda transfer: transfer[:2])
    same("the transfers within contract calls", [picked(row, *columns[:-1]) for row in calls], sent_in_calls)
    for table, column in (("movements", "memo"), ("data_entries", "key"), ("data_entries", "value"), ("documents", "metadata")):
        for row in tables[table]:
            try:
                text = None if row[column] is None else bytes.fromhex(row[column]).decode()
            except UnicodeDecodeError:
                text = None
            same(f"{table}.{column}_text", row[f"{column}_text"], None if text and "\0" in text else text)


def sql_time(ms: int) -> str:
    return f"{datetime.fromtimestamp(ms // 1000, UTC):%Y-%m-%d %H:%M:%S}.{ms % 1000:03}"


def check_manual(databases: list[Database], tables: Tables) -> int:
    """Runs the manual's queries, and returns how many it ran. Each must return rows, and the same ones in all databases."""
    busiest = Counter(picked(row, "account", "asset") for row in tables["postings"]).most_common(1)[0][0]
    parameters = {"account": busiest[0], "asset": busiest[1], "start": "2000-01-01", "end": sql_time(LAST_MS)}
    count = 0
    for query in QUERIES:
        if query in ACTION_QUERIES + NAME_QUERIES:
            continue
        if query.startswith("-- sqlite3 shell"):
            shown = run("sqlite3", "-json", "-readonly", databases[0].location, input=query).stdout
            results = [[plain(row) for row in json.loads(shown)]]
        else:
            suitable = [one for one in databases if isinstance(one, Postgres) or not query.startswith("-- PostgreSQL")]
            results = [database.rows(query, **parameters) for database in suitable]
        for rows in results:
            assert rows, f"no rows for {query}"
            same(query, rows, results[0])
            assert all(row["held"] == row["supply"] for row in rows if "held" in row), rows
        count += bool(results)
    return count


class Periods:
    """Compares statements, SQL queries and proven balances for periods."""

    def __init__(self, net: Devnet, databases: list[Database], tables: Tables, choices: random.Random) -> None:
        self.net, self.databases, self.tables, self.choices = net, databases, tables, choices
        self.times = [block["timestamp_ms"] for block in tables["blocks"]]
        self.assets = {asset["id"]: asset for asset in tables["assets"]}
        self.counts = Counter[str]()

    def proven(self, account: str, height: int) -> Counter[str]:
        """Returns an account's balances after a block, which the command line has verified."""
        if height == 0:
            founders = json.loads(self.net.genesis.read_text())["accounts"]
            return Counter({NATIVE: sum(int(one["balance"]) for one in founders if one["address"] == account)})
        done = self.net.cli("query", "account", account, "--height", height, "--genesis", self.net.genesis, "--json", check=False)
        self.counts["proven account states"] += 1
        if done.returncode:
            assert "there is no account" in done.stderr and f"proven for height {height}," in done.stderr, done.stderr
            return Counter()
        answer = json.loads(done.stdout)
        same("the proven height and time", picked(answer, "height", "timestamp_ms"), (height, self.times[height]))
        return Counter({one["asset"]: int(one["amount"]) for one in answer["balances"]})

    def download(self, extension: str, address: str, **params: str) -> str:
        url = f"{self.net.url}/v1/accounts/{address}/statement.{extension}?{urlencode(params)}"
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=60) as response:
            return str(response.read().decode("utf-8-sig"))

    def statement(self, account: str, asset: str, period: dict[str, str], verify: bool) -> Any:
        """Returns a statement, after checking that all of its forms agree."""
        whole = json.loads(self.download("json", account, asset=asset, **period))
        limit = min(1000, 1 + len(whole["movements"]) // self.choices.randint(1, 3))
        paged = pages(self.net, "statement", "movements", address=account, asset=asset, limit=limit, **period)
        same("the pages of a statement", list(paged), whole["movements"])
        unit = 10 ** self.assets[asset]["decimals"]
        rows = csv.DictReader(io.StringIO(self.download("csv", account, asset=asset, **period), newline=""))
        found = [(int(row["height"]), Fraction(row["amount"] or 0) * unit, Fraction(row["balance"]) * unit) for row in rows]
        lines = [whole["opening"], *whole["movements"], whole["closing"]]
        expected = [(one["height"], int(one.get("amount", 0)) * (1 if one.get("credit") else -1), int(one["balance"])) for one in lines]
        same("a CSV statement", found, expected)
        if verify:
            options = [f"--{name}={value}" for name, value in period.items()]
            checked = json.loads(self.net.cli("statement", account, "--asset", asset, *options, "--genesis", self.net.genesis, "--json").stdout)
            same("a verified statement", {name: checked[name] for name in [*whole, "verified"]}, {**whole, "verified": True})
            self.counts["verified statements"] += 1
        return whole

    def check(self, account: str, start: int | None, end: int | None) -> None:
        """Checks one period for each asset that the account has ever held."""
        period = {name: str(ms) for name, ms in (("from", start), ("to", end)) if ms}
        first, last = (max([0, *(height for height, time in enumerate(self.times) if time < ms)]) for ms in (start or 0, end or LAST_MS))
        opening, closing = self.proven(account, first), self.proven(account, last)
        ever_held = {row["asset"] for row in self.tables["postings"] if row["account"] == account}
        # There is no statement for an asset that did not exist yet.
        assets = sorted(asset for asset in {NATIVE, *ever_held, *opening, *closing} if self.assets[asset]["height"] <= last)
        # A statement can be proven only if the chain has a block at or after the start of its period.
        verified = self.choices.choice(assets) if last and first < len(self.times) - 1 else None
        for asset in assets:
            what = f"account {account}, asset {asset}, period {period}"
            statement = self.statement(account, asset, period, asset == verified)
            found = [(statement[side]["height"], int(statement[side]["balance"])) for side in ("opening", "closing")]
            same(f"the statement's and the proven balances of {what}", found, [(first, opening[asset]), (last, closing[asset])])
            lines = [plain(line) for line in statement["movements"]]
            change = sum(line["amount"] if line["credit"] else -line["amount"] for line in lines)
            same(f"the sum of the movements of {what}", change, closing[asset] - opening[asset])
            expected = [picked(line, "timestamp_ms", "height", "transaction", "credit", "counterparty", "amount", "balance", "memo") for line in lines]
            for database in self.databases:
                # A statement counts genesis balances as opening balances, so a period starts after genesis at the earliest.
                times = [sql_time(max(ms, self.times[0] + 1)) for ms in (start or 0, end or LAST_MS)]
                rows = database.rows(MOVEMENTS_QUERY, account=account, asset=asset, start=times[0], end=times[1])
                postings = [{**row, "direction": row["direction"] == "in", "memo": row["memo"] or ""} for row in rows]
                same(f"{database.name}'s movements of {what}", [tuple(row.values())[:-1] for row in postings], expected)
                balances = [sum(row["balance"] for row in database.rows(BALANCE_QUERY, account=account, asset=asset, end=time)) for time in times]
                same(f"{database.name}'s balances of {what}", balances, [opening[asset], closing[asset]])
            self.counts.update({"statements": 1, "statement lines": len(lines)})

    def check_all(self, periods: int) -> Counter[str]:
        """Checks every account for all time and for random periods, many of which start or end at one of its movements."""
        active = {row["account"] for row in self.tables["postings"] if row["height"]}
        # One of the devnet's many funded wallets is enough.
        idle = [row["account"] for row in self.tables["postings"] if row["account"] not in active][1:]
        for account in (row["address"] for row in self.tables["accounts"] if row["address"] not in idle):
            own = [row["time"] for row in self.tables["postings"] if row["account"] == account] or self.times
            self.check(account, None, None)
            for _ in range(periods):
                start, end = sorted(self.choices.choice(self.choices.choice([own, self.times])) + self.choices.randint(-1, 1) for _ in range(2))
                # A node rejects a period that ends before the chain began.
                self.check(account, start, max(end, start + 1, self.times[0] + 1))
            self.counts.update({"accounts": 1, "periods": 1 + periods})
        return self.counts
