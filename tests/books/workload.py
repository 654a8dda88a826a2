#!/usr/bin/env python3
"""Fills a running devnet with the books of four fictional companies, using every kind of instruction.

    tests/books/workload.py PROGRAM DEVNET_DIRECTORY [--rounds 60] [--seed 1] [--pause SECONDS] [--hostile]

A round has up to eight concurrent transactions. The seed determines the choices, but not their order within a round.
"""

import argparse
import json
import random
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from devnet import NATIVE, ApiError, Devnet, until
from ethereum import (
    BURNER,
    CREATE2_FACTORY,
    PAYER,
    TOKEN_PAYER,
    Wallet,
    account_of,
    bequest,
    calldata,
    payments,
    token_of,
    words,
)
from signing import Key

Step = dict[str, Any]

COMPANIES = ["Alpine Bank", "Nordhafen Logistik", "Meridian Textiles", "Cedar Insurance"]
MEMOS = [
    "Invoice INV-{number}",
    "Invoice INV-{number}, 2% early payment discount",
    "Purchase order PO-{number}",
    "Freight Hamburg to Rotterdam, consignment {number}",
    "Premium for policy {number}",
    "Rechnung {number}, Lagergebühren",
    "Refund of credit note CN-{number}",
    "",
]
HOSTILE_TEXTS = [
    b"=1+1",
    b'=HYPERLINK("#A1","x")',
    b"@SUM(1;2)",
    b"'); DROP TABLE movements; --",
    b"<script>alert(1)</script>",
    b"nul \x00 inside",
    b"\x00",
    b"\xff\xfe invalid \xc3",
    b"\xed\xa0\x80",
    b'tab\tline\r\nquote" comma,',
    b"\\.\n\\N \\x41 \\u0000",
    "\u202eright to left \U0001f4b6".encode(),
    b"00123",
    b"\xff" * 256,
]
LARGEST = 2**128 - 1
TOKEN_CALLS = ("transfer", "transferFrom", "payout")


@dataclass(eq=False)
class Account:
    """An account with the keys that currently sign for it."""

    address: str
    keys: list[Key]


@dataclass
class Draft:
    """A transaction that is not signed yet."""

    sender: Account
    steps: list[Step]
    co_signers: list[Account] = field(default_factory=list)
    sponsor: Account | None = None
    #: The changes of native balances that its contract calls should make, by account.
    changes: list[tuple[str, int]] = field(default_factory=list)
    #: The sender, recipient, asset and amount of each ERC-20 transfer that its contract calls should make.
    token_transfers: list[tuple[str, str, str, int]] = field(default_factory=list)
    #: Without a nonce, the node chooses one and adds a step that makes the transaction unique.
    nonce: int | None = None
    reference: str | None = None


def step(kind: str, /, **fields: Any) -> Step:
    """Returns a step in the API's form."""

    def encoded(name: str, value: Any) -> Any:
        if isinstance(value, Account):
            return value.address
        if isinstance(value, bytes):
            return value.hex()
        return str(value) if name in ("amount", "at_least", "supply", "supply_max", "value") else value

    return {"type": kind, **{name: encoded(name, value) for name, value in fields.items()}}


class Workload:
    """Sends the transactions, and records the transfers, mints, burns and contract calls that succeeded."""

    def __init__(self, net: Devnet, seed: int, hostile: bool) -> None:
        self.net, self.hostile = net, hostile
        # A second run on the same chain needs other keys.
        self.random = random.Random(f"{seed} {net.height()}")
        self.admin_file = net.directory / "accounts/demo-1.json"
        key = Key(bytes.fromhex(json.loads(self.admin_file.read_text())["secret"]))
        self.admin = Account(key.public, [key])
        self.organisations: list[str] = []
        self.members: list[Account] = []
        self.issuers: dict[str, Account] = {}
        self.balances: Counter[tuple[str, str]] = Counter()
        #: The height, transaction index, sender, recipient, asset, amount and hexadecimal memo of each movement.
        self.movements: list[tuple[int, int, str | None, str | None, str, int, str | None]] = []
        #: The height, transaction index, sender, recipient, asset and amount of each ERC-20 transfer of a linked asset.
        self.token_transfers: list[tuple[int, int, str, str, str, int]] = []
        self.data_keys: set[tuple[str, bytes]] = set()
        #: The net changes by account and asset in each transaction with contract calls, by its height and index.
        self.contract_changes: dict[tuple[int, int], Counter[tuple[str, str]]] = {}
        self.payer = ""
        self.token_payer = ""
        #: The assets that are linked to their ERC-20 addresses.
        self.tokens: list[str] = []
        #: The Ethereum address of each account that contracts pay.
        self.payees: dict[str, str] = {}

    def new_account(self) -> Account:
        key = Key(self.random.randbytes(32))
        return Account(key.public, [key])

    def submit(self, draft: Draft) -> Any:
        sponsor = draft.sponsor and draft.sponsor.address
        terms = {"sponsor": sponsor, "nonce": draft.nonce, "idempotency_key": draft.reference}
        prepared = self.net.prepare(account=draft.sender.address, instructions=draft.steps, **terms)
        message = bytes.fromhex(prepared["signing_bytes"])
        keys = [key for account in (draft.sender, *draft.co_signers) for key in account.keys]
        signatures = [{"key": key.public, "signature": key.sign(message).hex()} for key in keys]
        signed = self.net.call("assemble_tx", body=prepared["body"], signatures=signatures)["tx"]
        return self.commit(signed)

    def commit(self, signed: str) -> Any:
        for _ in range(100):
            try:
                return self.net.call("broadcast_tx_commit", tx=signed)
            except ApiError as error:
                # A new account's quota starts empty.
                if "quota" not in error.reason and error.reason not in ("busy", "commit_timeout"):
                    raise
                time.sleep(0.05)
        raise RuntimeError(f"the node does not commit {signed}")

    def record(self, draft: Draft, committed: Any) -> None:
        if committed["receipt"]["status"] != "success":
            return
        changes = [((changed, NATIVE), change) for changed, change in draft.changes]
        for debited, credited, token, moved in draft.token_transfers:
            changes += [((debited, token), -moved), ((credited, token), moved)]
            self.token_transfers.append((committed["height"], committed["index"], debited, credited, token, moved))
        for holding, change in changes:
            self.contract_changes.setdefault((committed["height"], committed["index"]), Counter())[holding] += change
            self.balances[holding] += change
        created = (event["asset"] for event in committed["receipt"]["events"] if event["type"] == "asset_created")
        for one in draft.steps:
            actor, kind = one.get("actor", draft.sender.address), one["type"]
            if kind == "create_asset":
                one = {"asset": next(created), "to": actor, "amount": one["supply"]}
                self.issuers[one["asset"]] = draft.sender
            elif kind not in ("transfer", "mint", "burn"):
                continue
            sender, to = actor if kind in ("transfer", "burn") else None, one.get("to")
            asset, amount = one["asset"], int(one["amount"])
            if amount:
                self.movements.append((committed["height"], committed["index"], sender, to, asset, amount, one.get("memo")))
            for account, change in ((sender, -amount), (to, amount)):
                if account:
                    self.balances[account, asset] += change

    def must(self, sender: Account, *steps: Step, co_signers: tuple[Account, ...] = ()) -> None:
        """Sends a transaction that has to succeed."""
        self.succeed(Draft(sender, list(steps), list(co_signers)))

    def succeed(self, draft: Draft) -> None:
        committed = self.submit(draft)
        assert committed["receipt"]["status"] == "success", (draft.steps, committed)
        self.record(draft, committed)

    def set_up(self) -> None:
        """Registers the companies and their accounts, and issues the assets."""
        for name in COMPANIES:
            organisation = self.new_account().address
            accounts = [self.new_account() for _ in range(3)]
            roles = [["admin", "issuer", "member"], ["member"], ["member", "auditor"]]
            steps = [step("register_organisation", organisation=organisation, name=name)]
            for account, its_roles in zip(accounts, roles):
                steps.append(step("register_account", account=account, organisation=organisation, roles=its_roles))
                steps.append(step("transfer", to=account, asset=NATIVE, amount=5000, memo=b"Initial funding"))
            self.must(self.admin, *steps)
            self.organisations.append(organisation)
            self.members += accounts
        bank, carrier, _, insurer = self.members[::3]
        assets = [(bank, "EUR", 2, 5 * 10**9), (bank, "CHF", 2, 10**9), (carrier, "PALLET", 0, 40_000)]
        # Two issuers use the same symbol.
        assets.append((insurer, "EUR", 2, 10**8))
        if self.hostile:
            assets += [(carrier, "=A1'\"<b>", 38, LARGEST), (insurer, "WEI", 18, 2**100 + 1)]
        rules = {"mint": True, "burn": True, "freeze": True}
        for issuer, symbol, decimals, supply in assets:
            self.must(issuer, step("create_asset", symbol=symbol, decimals=decimals, rules=rules, supply=supply))
            asset = list(self.issuers)[-1]
            others = [member for member in self.members if member is not issuer]
            self.must(issuer, *(step("transfer", to=to, asset=asset, amount=supply // 20, memo=b"Deposit") for to in others))
        self.must(bank, step("create_asset", symbol="BOND29", decimals=0, rules={"mint": True}, supply=0, supply_max=1000))
        self.must(bank, step("mint", asset=list(self.issuers)[-1], to=insurer, amount=250))
        self.set_up_contracts()
        self.set_up_tokens()

    def new_address(self) -> str:
        return "0x00" + self.random.randbytes(19).hex()

    def set_up_contracts(self) -> None:
        """Deploys a contract from a wallet to an address that is already registered, and links the accounts that it pays."""
        wallet = Wallet(self.random.randbytes(32))
        self.payer, founder = wallet.created(0), account_of(wallet.address)
        self.must(
            self.admin,
            step("register_account", account=founder, roles=["member", "deployer"]),
            step("register_account", account=self.payer, organisation=self.organisations[0], roles=["member"]),
            step("transfer", to=founder, asset=NATIVE, amount=50_000, memo=b"Escrow"),
            *(step("link_address", kind="account", id=member) for member in self.members[:4]),
            step("require_time_from", time_ms=1),
            step("require_time_before", time_ms=4 * 10**12),
        )
        chain, evm_chain_id = self.net.call("status")["chain_id"], self.net.call("contract_settings")["evm_chain_id"]
        committed = self.commit(wallet.deploy(chain, evm_chain_id, 0, 50_000, PAYER).hex())
        assert committed["receipt"]["events"][0]["created"] == self.payer, committed
        self.record(Draft(self.admin, [], changes=[(founder, -50_000), (account_of(self.payer), 50_000)]), committed)
        self.payees = {one.address: self.net.call("ethereum_address", address=one.address)["ethereum_address"] for one in self.members[:4]}
        self.payees |= {account_of(address): address for address in (self.new_address(), self.new_address())}
        self.create(PAYER)
        self.create(BURNER)
        heir = self.new_address()
        self.create(bequest(heir), heir)

    def set_up_tokens(self) -> None:
        """Links assets that already have holders, and moves them with each kind of token call."""
        self.token_payer = self.create(TOKEN_PAYER)[0]
        self.tokens = [asset for asset, issuer in self.issuers.items() if self.balances[issuer.address, asset] > 1000]
        for asset in self.tokens:
            funding = step("transfer", to=account_of(self.token_payer), asset=asset, amount=1000, memo=b"Escrow")
            self.must(self.issuers[asset], step("link_address", kind="asset", id=asset), funding)
        for kind in TOKEN_CALLS:
            self.succeed(self.token_call(self.members[0], self.members[1], kind))

    def token_call(self, sender: Account, other: Account, kind: str) -> Draft:
        """Returns a transaction that moves linked assets with one of `TOKEN_CALLS`. A recipient may have no account yet."""
        unknown = self.new_address()
        payees = [*self.payees.items(), (account_of(unknown), unknown)]
        asset, (payee, address) = self.random.choice(self.tokens), self.random.choice(payees)
        amount = self.random.randint(0, min(self.balances[one.address, asset] for one in (sender, other)) // 50)

        def call(target: str, data: bytes, **more: Any) -> Step:
            return step("call_contract", address=target, value=0, gas=600_000, input=data, **more)

        if kind == "payout":
            paid = [(self.random.choice(self.tokens), one, self.random.randint(1, 9)) for one in self.random.sample(payees, 3)]
            data = b"".join(words(token_of(token), to, part) for token, (_, to), part in paid)
            moved = [(account_of(self.token_payer), to, token, part) for token, (to, _), part in paid]
            return Draft(sender, [call(self.token_payer, data)], token_transfers=moved)
        if kind == "transfer":
            # The memo of the native transfer must not end up on the movement of the call.
            transfer = call(token_of(asset), calldata("transfer(address,uint256)", address, amount))
            fee = step("transfer", to=other, asset=NATIVE, amount=1, memo=self.text())
            return Draft(sender, [transfer, fee], token_transfers=[(sender.address, payee, asset, amount)])
        # The owner is debited in another account's transaction, which the proof of its statement must count.
        spender, owner = (self.net.call("ethereum_address", address=one.address)["ethereum_address"] for one in (sender, other))
        approve = call(token_of(asset), calldata("approve(address,uint256)", spender, amount), actor=other)
        take = call(token_of(asset), calldata("transferFrom(address,address,uint256)", owner, address, amount))
        return Draft(sender, [approve, take], [other], token_transfers=[(other.address, payee, asset, amount)])

    def create(self, code: bytes, heir: str | None = None) -> list[str]:
        """Runs init code through the factory with 7 units, and returns their holders. Those are the heir, the new contract or nobody."""
        call = step("call_contract", address=CREATE2_FACTORY, value=7, gas=300_000, input=self.random.randbytes(32) + code)
        committed = self.submit(Draft(self.admin, [call]))
        assert committed["receipt"]["status"] == "success", committed
        holders: list[str] = [heir] if heir else committed["receipt"]["events"][-1]["contracts"]
        self.record(Draft(self.admin, [], changes=[(self.admin.address, -7), *((account_of(one), 7) for one in holders)]), committed)
        return holders

    def contract_call(self, sender: Account, other: Account) -> Draft:
        """Returns a transaction in which either account pays the contract, and the contract pays up to three accounts or reverts."""
        actor, value = self.random.choice([sender, other]), self.random.randrange(30)
        paid = [(one, self.random.randrange(1, 20)) for one in self.random.sample(list(self.payees), self.random.randrange(4))]
        data = payments([(self.payees[one], amount) for one, amount in paid]) + (b"!" if self.random.random() < 0.15 else b"")
        call = step("call_contract", address=self.payer, value=value, gas=400_000, input=data, actor=actor)
        changes = [(actor.address, -value), (account_of(self.payer), value - sum(amount for _, amount in paid)), *paid]
        return Draft(sender, [call, self.payment(sender, other)], [other] if actor is other else [], changes=changes)

    def text(self) -> bytes:
        if self.hostile and self.random.random() < 0.5:
            return self.random.choice([*HOSTILE_TEXTS, self.random.randbytes(self.random.randrange(257))])
        return self.random.choice(MEMOS).format(number=self.random.randrange(10_000, 99_999)).encode()

    def payment(self, sender: Account, to: Account, **more: Any) -> Step:
        assets = [NATIVE, *self.issuers]
        held = [asset for asset in assets if self.balances[sender.address, asset] > 0] or assets
        asset = assets[1] if assets[1] in held and self.random.random() < 0.4 else self.random.choice(held)
        balance = self.balances[sender.address, asset]
        whole = self.hostile and self.random.random() < 0.05
        amount = max(1, balance) if whole else 1 + self.random.randrange(1 + balance // 8)
        return step("transfer", to=to, asset=asset, amount=amount, memo=self.text(), **more)

    def data_step(self, sender: Account, other: Account) -> Step:
        keys = [f"{prefix}/{number}".encode() for prefix in ("orders", "shipments") for number in (1001, 1002)]
        key = self.random.choice([*keys, b"\x00\xff", b""] if self.hostile else keys)
        if (sender.address, key) in self.data_keys and self.random.random() < 0.5:
            delete, give = step("delete_data", namespace=sender, key=key), step("transfer_data", namespace=sender, key=key, to=other)
            return self.random.choice([delete, delete, give])
        self.data_keys.add((sender.address, key))
        value = json.dumps({"status": self.random.choice(["ordered", "shipped", "delivered"])}).encode()
        if self.hostile:
            value = self.random.choice([value, self.text(), self.random.randbytes(3000)])
        return step("put_data", namespace=sender, key=key, value=value)

    def draft(self, sender: Account) -> Draft:
        """Returns a random transaction, which may fail."""
        other = self.random.choice([member for member in self.members if member is not sender])
        asset = self.random.choice(list(self.issuers))
        pay, again = self.payment(sender, other), self.payment(sender, self.random.choice(self.members))
        kind = self.random.choice(["pay"] * 8 + ["data", "call", "token"] * 4 + ["run", "swap", "sponsored", "supply", "supply", "anchor", "new", "fail"])
        if kind == "call":
            return self.contract_call(sender, other)
        if kind == "token":
            return self.token_call(sender, other, self.random.choice(TOKEN_CALLS))
        if kind == "swap":
            return Draft(sender, [pay, self.payment(other, sender, actor=other)], [other])
        if kind == "sponsored":
            return Draft(sender, [pay], [other], sponsor=other)
        amount = 1 + self.random.randrange(1 + self.balances[sender.address, asset] // 50)
        supply = step("burn", asset=asset, amount=amount)
        if self.issuers[asset] is sender:
            supply = step("mint", asset=asset, to=other, amount=amount)
        size = self.random.choice([self.random.randrange(20_000, 900_000), 2**64 - 1 if self.hostile else 48_213])
        steps = {
            "pay": [pay],
            "data": [self.data_step(sender, other)],
            "run": [pay, again, self.payment(sender, sender if self.hostile else other)],
            "supply": [pay, supply, again],
            "anchor": [step("anchor_document", digest=self.random.randbytes(32), size=size, metadata=self.text()), pay],
            # The event that creates the recipient precedes the event of its transfer.
            "new": [pay, self.payment(sender, self.new_account()), again],
            "fail": [pay, step("transfer", to=other, asset=NATIVE, amount=10**9, memo=self.text())],
        }
        return Draft(sender, steps[kind])

    def round(self) -> None:
        """Sends concurrent transactions of different accounts."""
        drafts = [self.draft(sender) for sender in self.random.sample(self.members, self.random.randint(1, 8))]
        with ThreadPoolExecutor(len(drafts)) as pool:
            for draft, committed in zip(drafts, list(pool.map(self.submit, drafts))):
                self.record(draft, committed)

    def administer(self) -> None:
        """Uses the instructions that manage accounts and organisations, and the conditions."""
        admin, member = self.admin, self.random.choice(self.members)
        keys = [Key(self.random.randbytes(32)) for _ in range(2)]
        weighted = [{"key": key.public, "weight": 1} for key in keys]
        self.must(member, step("set_account_keys", account=member, keys=weighted, threshold=2))
        member.keys = keys
        joiner, leaver, dormant = self.new_account(), self.new_account(), self.new_account().address
        self.must(admin, *(step("register_account", account=one, roles=["member"]) for one in (joiner, leaver)))
        self.must(admin, step("set_account_organisation", account=joiner, organisation=self.random.choice(self.organisations)))
        self.must(admin, step("set_account_roles", account=joiner, roles=["auditor"]))
        self.must(admin, step("set_account_status", account=joiner, status="frozen"))
        self.must(admin, step("set_account_status", account=leaver, status="closed"))
        name = "=cmd|'<i>\\" if self.hostile else "Harbour Trading"
        self.must(admin, step("register_organisation", organisation=dormant, name=name))
        self.must(admin, step("set_organisation_status", organisation=dormant, status="frozen"))
        asset, issuer = next(iter(self.issuers.items()))
        self.must(issuer, step("mint", asset=asset, to=joiner, amount=125_000))
        self.must(issuer, *(step("freeze_holder", asset=asset, holder=one, frozen=True) for one in (joiner, member)))
        self.must(issuer, step("freeze_holder", asset=asset, holder=member, frozen=False))
        key, scratch = (f"contracts/{self.random.randrange(10**6)}".encode() for _ in range(2))
        self.data_keys |= {(member.address, key), (member.address, scratch)}
        self.must(
            member,
            step("require_data", namespace=member, key=key),
            step("require_height_below", height=2**64 - 1 if self.hostile else 10**9),
            step("require_balance", account=joiner, asset=asset, at_least=1),
            *(step("put_data", namespace=member, key=one, value=b"signed") for one in (key, scratch)),
            step("anchor_document", digest=self.random.randbytes(32), size=182_044, metadata=b"contract.pdf"),
        )
        self.must(member, step("transfer_data", namespace=member, key=key, to=issuer), step("delete_data", namespace=member, key=scratch))

    def homes(self) -> list[Path]:
        return [self.net.directory / f"validator-{index}" for index in range(len(self.net.urls))]

    def decide(self, *proposal: str, **parameters: object) -> None:
        """Approves and applies a governance proposal, which is given by its options or by the parameters that it changes."""
        with tempfile.TemporaryDirectory() as scratch:
            change = Path(scratch, "change.json")
            change.write_text(json.dumps(parameters))
            files = [Path(scratch, f"{home.name}.yes") for home in self.homes()]
            for home, file in zip(self.homes(), files):
                self.net.cli("validator", "approve", "--home", home, "--out", file, *(proposal or ("--parameters", str(change))))
            self.net.cli("validator", "apply", "--key", self.admin_file, *files)

    def govern(self) -> None:
        """Changes parameters and the contract settings, appoints an admin, and rotates the last validator's keys."""
        auditor = self.new_account()
        self.must(self.admin, step("register_account", account=auditor, roles=["auditor"]))
        self.decide("--admin", auditor.address)
        self.decide("--contracts", "open", "--evm-chain-id", str(self.net.call("contract_settings")["evm_chain_id"] + 1))
        # An account that a contract creates has no roles while the chain is permissioned.
        self.decide(open=False)
        heir = self.new_address()
        self.create(bequest(heir), heir)
        self.decide(open=True)
        # A validator must keep new keys for ten minutes, so a second run on the same chain does not rotate them.
        if self.net.call("status")["epoch"] == 0:
            self.net.cli("validator", "renew", "--home", self.homes()[-1], "--key", self.admin_file)
            until("the new epoch starts", lambda: self.net.call("status")["epoch"] > 0)

    def run(self, rounds: int, pause: float = 0) -> None:
        """Runs the whole workload."""
        self.set_up()
        for number in range(rounds):
            self.round()
            if number % 100 == min(rounds // 3, 99):
                self.administer()
            if number == rounds // 2:
                self.govern()
            time.sleep(pause * self.random.random() * 2)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("directory", type=Path)
    parser.add_argument("--rounds", type=int, default=60)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--pause", type=float, default=0, help="average time between rounds, in seconds")
    parser.add_argument("--hostile", action="store_true", help="add formulas, markup, invalid UTF-8 and extreme amounts")
    options = parser.parse_args()
    net = Devnet(options.program, options.directory)
    workload = Workload(net, options.seed, options.hostile)
    workload.run(options.rounds, options.pause)
    accounts = [member.address for member in workload.members]
    summary = {"organisations": dict(zip(COMPANIES, workload.organisations)), "accounts": accounts, "assets": list(workload.issuers)}
    print(json.dumps({"height": net.height(), **summary}, indent=2))


if __name__ == "__main__":
    main()
