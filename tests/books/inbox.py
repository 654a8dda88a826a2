"""Checks that exactly the approved payments of an inbox are paid. Usage: inbox.py PROGRAM [SEED]"""

import random
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import inbox_boards
import inbox_safety
from devnet import FIRST_PORT, until
from office import Office, opened, repeated
from signing import Key

#: The ends of the first requests. All others are approved.
FATES = ["declined", "withdrawn", "cancelled", "expired", "half approved", "approved despite a decline"]
#: The rows of the file, which need three transactions.
FILE_ROWS = 45


@dataclass
class Case:
    """A request, the cents that it pays to each recipient, and what the approvers do with it."""

    id: str
    cents: dict[str, int]
    fate: str


def recipient(reference: str) -> str:
    return Key(reference.encode()).public


def euros(cents: int) -> str:
    return f"{cents // 100}.{cents % 100:02}"


def signed_copy(office: Office, request: str) -> None:
    """Keeps a copy with enough approvals away from the board."""
    office.inbox(0, "show", request, "--out", f"{request}.json")
    keys = repeated("--key", office.approvers[:2])
    assert office.inbox(0, "approve", f"{request}.json", *keys, "--yes", "--no-submit", QUORATE_BOARD="")["state"] == "approved"


def create(office: Office, rng: random.Random, seed: int, payments: int) -> list[Case]:
    """Requests the payments and the file. The one that expires comes last, so that all wait at once."""
    fates = FATES * max(1, payments // 25)
    fates += ["approved"] * (payments - len(fates))
    rng.shuffle(fates)
    rows = {f"PAYROLL-{seed}-{row}": rng.randrange(1, 100_000) for row in range(FILE_ROWS)}
    file = office.request_file([(recipient(reference), euros(cents), reference) for reference, cents in rows.items()])
    cases = [Case(file["short_id"], {recipient(reference): cents for reference, cents in rows.items()}, "approved")]
    for number, fate in enumerate(sorted(fates, key=lambda fate: fate == "expired")):
        reference, cents = f"INV-{seed}-{number}", rng.randrange(1, 100_000)
        request = office.request(reference, f"{euros(cents)} EUR", "45s" if fate == "expired" else "7d", recipient(reference))
        cases.append(Case(request["short_id"], {recipient(reference): cents}, fate))
        if fate in ("withdrawn", "cancelled", "expired"):
            signed_copy(office, request["short_id"])
    return cases


def actions(office: Office, rng: random.Random, case: Case, elsewhere: Callable[[str], None] | None) -> list[Callable[[], object]]:
    """Returns what happens to a request, in order."""
    # If the third key is elsewhere, the first file also takes its part in declines and cancellations.
    first, second, third, *_ = rng.sample(office.approvers, 3) if not elsewhere else rng.sample(office.approvers[:2], 2) * 2

    def command(*arguments: object) -> Callable[[], object]:
        machine = rng.randrange(2)
        return lambda: office.inbox(machine, *arguments)

    def approve(key: Path) -> Callable[[], object]:
        return command("approve", case.id, "--key", key, "--yes")

    def cancel() -> None:
        cancellation = office.inbox(0, "cancel", case.id, "--key", office.admin)
        assert (cancellation["is_cancellation"], cancellation["state"]) == (True, "waiting"), cancellation
        # The second key finds the same cancellation, and so needs no account of its own.
        assert office.inbox(1, "approve", cancellation["short_id"], "--key", first, "--yes")["state"] == "waiting"
        done = office.inbox(0, "cancel", case.id, "--key", second)
        assert (done["id"], done["state"]) == (cancellation["id"], "cancelled"), done

    both = [approve(first), approve(second)]
    if elsewhere and (len(case.cents) > 1 or rng.random() < 0.3):
        both[rng.randrange(2)] = lambda: elsewhere(office.inbox(0, "show", case.id)["id"])
    decline = command("decline", case.id, "--key", third, "--reason", "Not our order")
    return {
        "approved": both,
        "approved despite a decline": [decline, *both],
        "half approved": [approve(first), approve(first)],
        "declined": [decline, command("decline", case.id, "--key", second)],
        "withdrawn": [approve(first), command("cancel", case.id, "--key", office.clerk)],
        "cancelled": [approve(third), cancel],
        "expired": [],
    }[case.fate]


def scenario(office: Office, seed: int, payments: int = 50, approve_elsewhere: Callable[[str], None] | None = None) -> None:
    """Lets payments and a file wait at once, and decides them in random order on two machines.

    `approve_elsewhere` receives the ids of some requests. It must approve in place of the third key file, and submit if that is enough.
    """
    rng, funds = random.Random(seed), office.balance(office.payer)
    cases = create(office, rng, seed, payments)
    listed = {request["short_id"]: request for request in office.inbox(1, "list", "--all")["requests"]}
    assert all(listed[case.id]["state"] == "waiting" for case in cases), listed

    queues = [queue for case in cases if (queue := actions(office, rng, case, approve_elsewhere))]
    while queues:
        rng.choice(queues).pop(0)()
        queues = [queue for queue in queues if queue]

    # Only a block can prove an expiry.
    expiry = max(listed[case.id]["expires_ms"] for case in cases if case.fate == "expired")
    until("the last request has expired", lambda: time.time() * 1000 > expiry)
    office.transact("put", "--data-key", "clock", "--value", seed, "--key", office.admin)
    for case in cases:
        if case.fate in ("withdrawn", "cancelled", "expired"):
            assert case.fate in office.refusal(0, "submit", f"{case.id}.json", QUORATE_BOARD="")
            inbox_boards.send_unchecked(office, office.machines[0] / f"{case.id}.json")
            assert case.fate in office.refusal(1, "approve", case.id, "--key", office.approvers[0], "--yes")
        elif case.fate in ("declined", "half approved"):
            assert "needs more approvals" in office.refusal(1, "submit", case.id)

    states = {request["short_id"]: request["state"] for request in office.inbox(1, "list", "--all")["requests"]}
    for case in cases:
        is_paid = case.fate.startswith("approved")
        assert states[case.id] == ("paid" if is_paid else "waiting" if case.fate in ("declined", "half approved") else case.fate), case
        assert {to: office.balance(to) for to in case.cents} == {to: cents * is_paid for to, cents in case.cents.items()}, case
    assert funds - office.balance(office.payer) == sum(sum(case.cents.values()) for case in cases if case.fate.startswith("approved"))


def main() -> None:
    if len(sys.argv) not in (2, 3):
        raise SystemExit(__doc__)
    seed = int(sys.argv[2]) if len(sys.argv) == 3 else 1
    with tempfile.TemporaryDirectory() as scratch, opened(Path(sys.argv[1]), Path(scratch), FIRST_PORT) as office:
        scenario(office, seed)
        print("of 50 payments and a file, exactly the approved ones were paid")
        for check in (*inbox_safety.CHECKS, *inbox_boards.CHECKS):
            check(office)
            print(f"passed: {check.__name__}")


if __name__ == "__main__":
    main()
