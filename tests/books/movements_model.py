"""Generates random payments and inputs for `Script.sol`, and predicts each account's statement lines without reading a receipt."""

import itertools
import random
from collections import Counter
from dataclasses import dataclass, field
from typing import NamedTuple

from devnet import NATIVE
from ethereum import calldata, token_of, words

CALL, TRY_CALL, FORGE, REVERT = range(4)
TRANSFER_FROM = calldata("transferFrom(address,address,uint256)")
TRANSFER = calldata("transfer(address,uint256)")

#: An account and an asset.
Holding = tuple[str, str]


class Line(NamedTuple):
    """A line of a statement. The amount is negative for a debit."""

    counterparty: str | None
    amount: int
    memo: str = ""
    reference: str | None = None


class Payment(NamedTuple):
    """An amount that moves. A mint has no payer, and a burn has no payee."""

    asset: str
    payer: str | None
    payee: str | None
    amount: int
    #: Whether the chain records the payment. It does not if a contract pays the native asset.
    recorded: bool = True
    memo: str = ""


@dataclass
class Frame:
    """The input of one call to a script, and the payments that it makes unless it fails."""

    input: bytes = b""
    payments: list[Payment] = field(default_factory=list)
    fails: bool = False

    def add(self, kind: int, target: str, value: int, data: bytes = b"") -> None:
        self.input += words(kind, target, value, len(data)) + data


class Model:
    """The balances and the expected lines of all accounts."""

    def __init__(self, seed: int, addresses: dict[str, str], owners: list[str], scripts: list[str], tokens: list[str]) -> None:
        """`addresses` has the Ethereum address of every account. The `owners` have approved the `scripts` for the `tokens`."""
        self.random = random.Random(seed)
        self.addresses, self.owners, self.scripts, self.tokens = addresses, owners, scripts, tokens
        self.balances: Counter[Holding] = Counter()
        self.lines: dict[Holding, list[Line]] = {(one, asset): [] for one in addresses for asset in (NATIVE, *tokens)}
        #: How often each case has occurred.
        self.cases: Counter[str] = Counter()

    def is_covered(self, earlier: list[Payment], payment: Payment) -> bool:
        """Returns whether the payer has the amount after some payments that are not booked yet."""
        own = [one for one in earlier if one.asset == payment.asset]
        change = sum(one.amount * ((one.payee == payment.payer) - (one.payer == payment.payer)) for one in own)
        return payment.payer is None or self.balances[payment.payer, payment.asset] + change >= payment.amount

    def frame(self, script: str, earlier: list[Payment], depth: int = 0) -> Frame:
        """Returns random operations for a script that runs after the payments in `earlier`."""
        frame = Frame()
        for _ in range(self.random.randint(1, 3)):
            case = self.random.choices(["chain", "cycle", "self-transfer", "value", "nested", "forged", "revert"], [6, 3, 2, 3, 4, 2, 1])[0]
            self.cases[case] += 1
            anybody = self.random.choice(list(self.addresses))
            path = self.random.sample([*self.owners, script], self.random.randint(1, 3))
            amount = self.random.choice([0, 1, 900, self.random.randrange(3000)])
            if case in ("chain", "cycle", "self-transfer"):
                path = {"chain": [*path, anybody], "cycle": [*path, path[0]], "self-transfer": path[:1] * 2}[case]
                self.transfer_along(frame, script, earlier, path, amount)
            elif case == "value":
                frame.add(CALL, self.addresses[anybody], amount % 10)
                self.pay(frame, earlier, Payment(NATIVE, script, anybody, amount % 10, recorded=False))
            elif case == "nested" and depth < 2:
                self.nest(frame, earlier, depth)
            elif case == "forged":
                frame.add(FORGE, self.addresses[anybody], amount, words(self.addresses[path[0]]))
            elif case == "revert":
                frame.add(REVERT, self.addresses[anybody], 0)
                frame.fails = True
        return frame

    def transfer_along(self, frame: Frame, script: str, earlier: list[Payment], path: list[str], amount: int) -> None:
        token = self.random.choice(self.tokens)
        for payer, payee in itertools.pairwise(path):
            head = TRANSFER if payer == script else TRANSFER_FROM + words(self.addresses[payer])
            frame.add(CALL, token_of(token), 0, head + words(self.addresses[payee], amount))
            self.pay(frame, earlier, Payment(token, payer, payee, amount))

    def pay(self, frame: Frame, earlier: list[Payment], payment: Payment) -> None:
        frame.fails |= not self.is_covered(earlier + frame.payments, payment)
        frame.payments.append(payment)

    def nest(self, frame: Frame, earlier: list[Payment], depth: int) -> None:
        """Adds a call of a script whose failure does not fail the caller."""
        script = self.random.choice(self.scripts)
        inner = self.frame(script, earlier + frame.payments, depth + 1)
        frame.add(TRY_CALL, self.addresses[script], 0, inner.input)
        self.cases["reverted frame with payments"] += inner.fails and bool(inner.payments)
        frame.payments += [] if inner.fails else inner.payments

    def book(self, payments: list[Payment], sender: str, reference: str | None = None) -> None:
        """Records the payments of a successful transaction. Those that the chain does not record add up to one line per account."""
        changes: Counter[Holding] = Counter()
        remainders: Counter[Holding] = Counter()
        for asset, payer, payee, amount, recorded, memo in (one for one in payments if one.amount):
            for account, other, change in ((payer, payee, -amount), (payee, payer, amount)):
                if account is None or account not in self.addresses:
                    continue
                changes[account, asset] += change
                if recorded:
                    self.lines[account, asset].append(Line(other, change, memo, reference if payer in (sender, None) else None))
                else:
                    remainders[account, asset] += change
        for holding, change in remainders.items():
            self.lines[holding] += [Line(None, change)] if change else []
        self.cases["no net effect"] += list(changes.values()).count(0)
        self.balances.update(changes)
