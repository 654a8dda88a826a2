"""Sends random operations of every kind that moves an amount, and books them in the model."""

import json
import urllib.request
from pathlib import Path
from typing import Any

from devnet import NATIVE, Devnet
from ethereum import CREATE2_FACTORY, account_of, calldata, token_of, words
from movements_model import Model, Payment
from workload import Account, Draft, Step, Workload, step

SCRIPT = bytes.fromhex(Path(__file__).with_name("Script.hex").read_text())
GAS = 2_000_000
ESCROW_ADDRESS = "0x51756f7261746500000000000000000000000002"
ESCROW = account_of(ESCROW_ADDRESS)
MEMOS = ["", "Invoice 1042", "2027-03-E01", "Lagergebühren"]


class Books:
    """A chain with two linked assets of which one is controlled, two scripts, four native accounts and a wallet."""

    def __init__(self, net: Devnet, seed: int) -> None:
        self.net, self.workload = net, Workload(net, seed, hostile=False)
        self.admin = self.workload.admin
        self.owners = [self.admin, *(self.workload.new_account() for _ in range(3))]
        self.tokens = [self.issue(symbol) for symbol in ("EUR", "USD")]
        self.send(self.admin, step("control_asset", asset=self.tokens[1], powers=["force", "mint"]))
        deployments = [step("call_contract", address=CREATE2_FACTORY, gas=GAS, input=words(salt) + SCRIPT) for salt in (1, 2)]
        scripts = [event["contracts"][0] for event in self.send(self.admin, *deployments)["events"] if event["type"] == "contract_ran"]
        for owner in self.owners:
            self.send(self.admin, *(step("transfer", to=owner, asset=asset, amount=10_000) for asset in (NATIVE, *self.tokens)))
            for spender in (*scripts, ESCROW_ADDRESS):
                approval = calldata("approve(address,uint256)", spender, 2**256 - 1)
                self.send(owner, *(step("call_contract", address=token_of(token), gas=100_000, input=approval) for token in self.tokens))
        wallet = self.workload.new_address()
        self.send(self.admin, step("transfer", to=account_of(wallet), asset=NATIVE, amount=1))
        addresses = {one.address: net.call("ethereum_address", address=one.address)["ethereum_address"] for one in self.owners}
        addresses |= {account_of(one): one for one in (*scripts, wallet)}
        self.model = Model(seed, addresses, [one.address for one in self.owners], list(map(account_of, scripts)), self.tokens)
        for account, asset in self.model.lines:
            self.model.balances[account, asset] = int(net.call("statement", address=account, asset=asset)["closing"]["balance"])
        self.first_height = net.height() + 1

    def send(self, sender: Account, *steps: Step, co_signers: tuple[Account, ...] = ()) -> Any:
        """Commits a transaction that has to succeed, and returns its receipt."""
        receipt = self.workload.submit(Draft(sender, list(steps), list(co_signers)))["receipt"]
        assert receipt["status"] == "success", (steps, receipt)
        return receipt

    def issue(self, symbol: str) -> str:
        rules = {"mint": True, "burn": True, "freeze": True}
        asset = self.send(self.admin, step("create_asset", symbol=symbol, decimals=2, rules=rules, supply=50_000))["events"][0]["asset"]
        self.send(self.admin, step("link_address", kind="asset", id=asset))
        return str(asset)

    def operate_randomly(self, count: int) -> None:
        operations = [self.call_script, self.transfer, self.mint_and_burn, self.call_token, self.force, self.hold]
        for operation in self.model.random.choices(operations, [10, 3, 1, 2, 1, 1], k=count):
            self.model.cases[operation.__name__] += 1
            operation(self.model.random.choice(self.owners))

    def attempt(self, sender: Account, steps: list[Step], payments: list[Payment], fails: bool = False) -> Any:
        """Commits a transaction, half of the time with a reference, and books its payments. Returns the receipt unless it fails."""
        model = self.model
        fails |= not all(model.is_covered(payments[:position], one) for position, one in enumerate(payments) if one.recorded)
        reference = model.random.choice([None, f"INV-{model.random.getrandbits(64)}"])
        receipt = self.workload.submit(Draft(sender, steps, reference=reference))["receipt"]
        assert receipt["status"] == ("failed" if fails else "success"), (steps, receipt)
        model.cases["failed"] += fails
        model.book([] if fails else payments, sender.address, reference)
        return None if fails else receipt

    def payment(self, assets: list[str], payer: Account | None, payee: str | None = None) -> Payment:
        """Returns a random amount of one of the assets. The default payee is anybody."""
        random = self.model.random
        payee = payee or random.choice(list(self.model.addresses))
        return Payment(random.choice(assets), payer.address if payer else None, payee, random.choice([1, 7, random.randint(1, 900)]))

    def call_script(self, sender: Account) -> None:
        model = self.model
        script = model.random.choice(model.scripts)
        value = Payment(NATIVE, sender.address, script, min(model.random.randrange(6), model.balances[sender.address, NATIVE]))
        frame = model.frame(script, [value])
        call = step("call_contract", address=model.addresses[script], value=value.amount, gas=GAS, input=frame.input)
        self.attempt(sender, [call], [value, *frame.payments], frame.fails)

    def transfer(self, sender: Account) -> None:
        random = self.model.random
        # A contract accepts only calls.
        payees = random.choices([one for one in self.model.addresses if one not in self.model.scripts], k=random.randint(1, 3))
        payments = [self.payment([NATIVE, *self.tokens], sender, payee)._replace(memo=random.choice(MEMOS)) for payee in payees]
        steps = [step("transfer", to=one.payee, asset=one.asset, amount=one.amount, memo=one.memo.encode()) for one in payments]
        self.attempt(sender, steps, payments)

    def mint_and_burn(self, holder: Account) -> None:
        """Mints for a holder and burns, with native steps or through the controlled token."""
        mint = self.payment(self.tokens, None, holder.address)
        steps = [step("mint", to=holder, asset=mint.asset, amount=mint.amount), step("burn", asset=mint.asset, amount=3)]
        if mint.asset == self.tokens[1]:
            inputs = [calldata("mint(address,uint256)", self.model.addresses[holder.address], mint.amount), calldata("burn(uint256)", 3)]
            steps = [step("call_contract", address=token_of(mint.asset), gas=GAS, input=one) for one in inputs]
        self.attempt(self.admin, steps, [mint, Payment(mint.asset, self.admin.address, None, 3)])

    def call_token(self, sender: Account) -> None:
        one = self.payment(self.tokens, sender)
        data = calldata("transfer(address,uint256)", self.model.addresses[str(one.payee)], one.amount)
        self.attempt(sender, [step("call_contract", address=token_of(one.asset), gas=GAS, input=data)], [one])

    def force(self, holder: Account) -> None:
        one = self.payment(self.tokens[1:], holder, self.model.random.choice([other for other in self.owners if other != holder]).address)
        if self.model.is_covered([], one):
            forced = step("force_transfer", asset=one.asset, holder=holder, to=one.payee, amount=one.amount, reason="Order 17")
            self.attempt(self.admin, [forced], [one])

    def hold(self, payer: Account) -> None:
        """Funds a hold, which its arbiter then releases or refunds."""
        beneficiary, arbiter = self.model.random.sample([other for other in self.owners if other != payer], 2)
        funding = self.payment([NATIVE, *self.tokens], payer, ESCROW)
        if not self.model.is_covered([], funding):
            return
        terms = {"beneficiary": beneficiary, "arbiter": arbiter, "deadline_ms": 2**45, "salt": "0x" + self.model.random.randbytes(32).hex()}
        receipt = self.attempt(payer, [step("create_hold", asset=funding.asset, amount=funding.amount, **terms)], [funding])
        hold = next(log for log in receipt["events"][-1]["logs"] if account_of(log["address"]) == ESCROW)["topics"][1]
        decision, payee = self.model.random.choice([("release_hold", beneficiary), ("refund_hold", payer)])
        steps = [step(kind, hold=hold) for kind in (decision, "pay_hold")]
        self.model.balances[ESCROW, funding.asset] = funding.amount
        self.attempt(arbiter, steps, [Payment(funding.asset, ESCROW, payee.address, funding.amount)])

    def download(self, account: str, query: str) -> bytes:
        with urllib.request.urlopen(f"{self.net.url}/v1/accounts/{account}/statement{query}", timeout=120) as response:
            return bytes(response.read())

    def statement(self, account: str, asset: str, *options: object) -> Any:
        return json.loads(self.net.cli("statement", account, "--asset", asset, "--json", *options).stdout)

    def verified(self, account: str, asset: str, *period: object, proof: Path | None = None) -> Any:
        """Returns a verified statement, which must have the same lines as the one without a proof."""
        statement = self.statement(account, asset, "--genesis", self.net.genesis, *period, *(["--proof", proof, "--allow-other-payments"] if proof else []))
        assert statement["verified"]
        assert statement["movements"] == self.statement(account, asset, *period)["movements"]
        return statement
