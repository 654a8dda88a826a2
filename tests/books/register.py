"""Checks the SQL index on protocol version 4: forced transfers, holds, membership, the migration and a successor chain."""

import contextlib
import hashlib
import json
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from compare import (
    ACTION_QUERIES,
    TABLES,
    Tables,
    check_state,
    pages,
    picked,
    read_tables,
    same,
)
from databases import Database, Server, Sqlite, plain
from devnet import ENVIRONMENT, NATIVE, Devnet, free_ports, started, until
from ethereum import account_of, bequest, calldata, token_of
from index_failures import UNDO_VERSION_5, index, succeeds
from workload import Draft, Step, Workload, step

ESCROW = account_of("0x51756f7261746500000000000000000000000002")
REGISTRY = account_of("0x51756f7261746500000000000000000000000001")
PREIMAGE = "0x" + "07" * 32
DIGEST = "0x" + hashlib.sha256(bytes.fromhex(PREIMAGE[2:])).hexdigest()
REASON = "Order 17'); DROP TABLE holds; --"
#: The amount of each hold of the controlled asset, which needs more than 64 bits.
HELD = 2**100


class Register:
    """Sends the transactions. `databases` follow the chain in several batches."""

    def __init__(self, net: Devnet, databases: list[Database]) -> None:
        self.net, self.databases = net, databases
        self.workload = Workload(net, 1, hostile=False)
        accounts = [self.workload.admin, *(self.workload.new_account() for _ in range(3))]
        self.accounts = {account.address: account for account in accounts}
        self.issuer, self.payer, self.beneficiary, self.arbiter = self.accounts
        self.organisations = [self.workload.new_account().address for _ in range(2)]
        self.dismissed = self.workload.new_account().address
        self.asset = ""

    def send(self, sender: str, *steps: Step) -> Any:
        """Commits a successful transaction, which the actors of its steps sign too. Returns its events."""
        actors = [self.accounts[one["actor"]] for one in steps if "actor" in one]
        receipt = self.workload.submit(Draft(self.accounts[sender], list(steps), actors))["receipt"]
        assert receipt["status"] == "success", (steps, receipt)
        return receipt["events"]

    def catch_up(self) -> None:
        for database in self.databases:
            succeeds(index(self.net, database.location, "--genesis", self.net.genesis))

    def upgrade(self) -> None:
        """Registers an account at the escrow's address, which the first block of version 4 replaces."""
        steps = [step("register_organisation", organisation=one, name=one[:8]) for one in self.organisations]
        steps += [step("register_account", account=one, organisation=self.organisations[0], roles=["member"]) for one in (ESCROW, self.dismissed)]
        steps += [step("transfer", to=one, asset=NATIVE, amount=100) for one in (self.payer, self.beneficiary, self.arbiter)]
        self.send(self.issuer, *steps)
        home = self.net.directory / "validator-0"
        self.net.cli("validator", "upgrade", "--home", home, "--out", home / "upgrade.yes", "--key", self.workload.admin_file)

    def change_members(self) -> None:
        """Lets accounts move, leave and return, dismisses one, and adopts a wallet."""
        first, second = self.organisations
        for account, way in ((self.payer, [first, None, second]), (self.beneficiary, [first, second, None])):
            for organisation in way:
                move = step("move_account", account=account, organisation=organisation)
                self.send(self.issuer, move, {**move, "actor": account})
        self.workload.decide(open=False)
        wallet = self.workload.new_address()
        self.workload.create(bequest(wallet), wallet)
        self.catch_up()
        adopt = step("register_account", account=account_of(wallet), organisation=first, roles=["member"])
        self.send(self.issuer, adopt, step("dismiss_account", account=self.dismissed))
        members = [[one["address"] for one in pages(self.net, "list_accounts", organisation=id_)] for id_ in self.organisations]
        same("the members", members, [[account_of(wallet)], [self.payer]])

    def hold(self, asset: str, amount: int) -> str:
        terms = {"beneficiary": self.beneficiary, "arbiter": self.arbiter, "digest": DIGEST, "deadline_ms": 2**45}
        return str(self.send(self.payer, step("create_hold", asset=asset, amount=amount, **terms))[-1]["logs"][0]["topics"][1])

    def force_and_hold(self) -> str:
        """Causes every kind of action on a controlled asset. Returns a claimed hold that is not paid yet."""
        rules = {"mint": True, "burn": True, "freeze": True}
        asset = self.asset = self.send(self.issuer, step("create_asset", symbol="BOND", decimals=0, rules=rules, supply=8 * HELD))[0]["asset"]
        self.send(self.issuer, step("link_address", kind="asset", id=asset), step("link_address", kind="account", id=self.beneficiary))
        self.send(self.issuer, step("control_asset", asset=asset, powers=["force", "mint"]))
        self.send(self.issuer, step("transfer", asset=asset, to=self.payer, amount=7 * HELD))
        wallet = self.net.manifest["ethereum"]["accounts"][0]["address"]
        for call in (calldata("mint(address,uint256)", wallet, 9), calldata("burn(uint256)", 4)):
            self.send(self.issuer, step("call_contract", address=token_of(asset), input=call))
        # The arbiter is not linked yet.
        claimed, released, refunded = (self.hold(asset, HELD + number) for number in range(3))
        self.hold(NATIVE, 5)
        self.catch_up()
        self.send(self.issuer, step("force_transfer", asset=asset, holder=self.payer, to=self.issuer, amount=3, reason=REASON))
        # Only a plain call can have a zero byte in its reason.
        seize = calldata("forcedTransferFromHold(bytes32,address,uint256,string)", claimed, wallet, 1, 128, 2) + b"a".ljust(32, b"\0")
        self.send(self.issuer, step("call_contract", address=token_of(asset), input=seize))
        self.send(self.beneficiary, step("claim_hold", hold=claimed, preimage=PREIMAGE))
        for decision, hold in (("release_hold", released), ("refund_hold", refunded)):
            self.send(self.arbiter, step(decision, hold=hold), step("pay_hold", hold=hold))
        return claimed

    def check(self) -> Tables:
        """Compares all databases with each other and with the node, and returns their rows."""
        self.catch_up()
        tables, *others = (read_tables(database, may_be_empty=TABLES) for database in self.databases)
        for other in others:
            for name in tables:
                same(name, other[name], tables[name])
        check_state(self.net, tables)
        columns: tuple[str, ...] = ("asset", "payer", "beneficiary", "arbiter", "amount", "remaining", "deadline_ms", "digest", "preimage", "state", "paid")
        for row in tables["holds"]:
            same("a hold", picked(row, *columns), values(self.net.call("hold", id=row["id"]), *columns))
        for held in (row for row in tables["balances"] if row["account"] == ESCROW):
            same("the escrow's balance", held["amount"], sum(row["remaining"] for row in tables["holds"] if row["asset"] == held["asset"]))
        listed = [action for row in pages(self.net, "list_transactions", order="asc") for action in row.get("actions", [])]
        columns = ("type", "asset", "amount", "hold", "reason")
        stored = [picked(row, *columns, "sender", "recipient", "forced_by") for row in tables["actions"]]
        same("actions", stored, [values(action, *columns, "from", "to", "by") for action in listed])
        return tables


def values(answer: Any, *fields: str) -> tuple[Any, ...]:
    """Returns fields of a node's answer, with a party's account in place of the party."""
    return tuple(value["account"] if isinstance(value, dict) else value for value in map(plain(answer).get, fields))


@contextlib.contextmanager
def successor(net: Devnet, home: Path, port: int) -> Iterator[None]:
    """Replaces a stopped devnet by disaster recovery, and points `net` at the new chain's node."""
    old = net.directory / "validator-0"
    net.genesis, net.url = home / "genesis.json", f"http://127.0.0.1:{port}"
    net.cli("keys", "new", "--home", home, "--name", "heir", "--address", f"127.0.0.1:{port + 1}")
    net.cli("validator", "seal", "--home", old, "--out", home / "old.seal")
    net.cli("genesis", "succeed", home / "old.seal", home / "card.json", "--old", old, "--out", net.genesis)
    (home / "config.toml").write_text(f'rpc_listen = "127.0.0.1:{port}"\np2p_listen = "127.0.0.1:{port + 1}"\nhistory = true\n')
    with (home / "node.log").open("w") as log:
        node = subprocess.Popen([net.program, "node", "--home", home], stdout=log, stderr=log, env=ENVIRONMENT)
    try:
        until("the successor responds", lambda: net.cli("query", "live", check=False).returncode == 0)
        yield
    finally:
        node.terminate()
        node.wait(60)


def check_register(program: Path, directory: Path, server: Server, port: int) -> None:
    """Runs the checks on a chain of their own."""
    with started(program, directory / "register", 1, free_ports(port, 2), "--protocol-version=3") as net:
        register = Register(net, [Sqlite(directory / "register.sqlite"), server.create("register")])
        register.upgrade()
        register.change_members()
        unpaid = register.force_and_hold()
        register.databases.append(Sqlite(directory / "at-once.sqlite"))
        tables = register.check()
        same("the kinds of action", len({row["type"] for row in tables["actions"]}), 9)
        same("the reasons", [row["reason"] for row in tables["actions"] if row["reason"]], [REASON, "0x6100"])
        for database in register.databases[:2]:
            for query in ACTION_QUERIES:
                assert database.rows(query, account=register.arbiter, asset=register.asset), query
            # These are the rows that release 0.5.0 writes.
            stale = f"'{ESCROW}', '{register.dismissed}', '{register.beneficiary}'"
            database.execute(f"UPDATE accounts SET organisation = '{register.organisations[0]}' WHERE address IN ({stale})")
            database.execute(f"DELETE FROM accounts WHERE address = '{REGISTRY}'; {UNDO_VERSION_5}")
        register.check()

    with successor(net, directory / "heir", free_ports(port + 2, 2)):
        register.databases = [Sqlite(directory / "successor.sqlite"), server.create("successor")]
        same("the inherited holds", register.check()["holds"], [{**row, "height": 0} for row in tables["holds"] if row["remaining"]])
        register.send(register.issuer, step("pay_hold", hold=unpaid))
        register.check()
        statement = json.loads(net.cli("statement", register.beneficiary, "--asset", "BOND", "--genesis", net.genesis, "--json").stdout)
        same("the payment of an inherited hold", values(statement["movements"][0]["actions"][0], "from", "amount"), (register.payer, HELD - 1))
