#!/usr/bin/env python3
"""Injects a bug into each of the clients' shared rules, and checks that a test of every client detects it.

    tests/client-bugs/check.py [CLIENT...]      (default: sdk relay cli)

The bugs are injected into a copy of the checkout, which has a build directory of its own under `target/`.
"""

import os
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

#: The arguments of `cargo test` that select each client's test program.
PROGRAMS = {
    "sdk": ["-p", "quorate-sdk", "--test", "integration"],
    "relay": ["-p", "quorate-files", "--lib"],
    "cli": ["-p", "quorate", "--test", "integration"],
}


@dataclass(frozen=True)
class Bug:
    """A change to one line of `rpc/sdk/rust/src/delivery/`, with the tests that it must break."""

    file: str
    right: str
    wrong: str
    #: The test's name for the SDK and the command line, which make payments.
    payment_test: str
    relay_test: str

    def test(self, client: str) -> str:
        """Returns the full name of a client's test."""
        return f"chain::tests::{self.relay_test}" if client == "relay" else f"client_logic::{self.payment_test}"


BUGS = {
    "a nonce is skipped": Bug(
        "nonces.rs",
        "let nonce = state.next;",
        "let nonce = state.next.next();",
        "a_payment_gets_the_next_nonce",
        "a_change_gets_the_next_nonce",
    ),
    "a reported nonce conflict is retried without a proof": Bug(
        "attempts.rs",
        "Ok(None) => return Ok(None),",
        "Ok(None) => return Ok(None), "
        "_ if self.conflict.is_some() => break (UndeliveredReason::Overtaken, T::Error::not_committed(String::new())),",
        "a_false_rejection_does_not_pay_twice",
        "a_false_rejection_does_not_write_twice",
    ),
    "another transaction's receipt counts as the payment's": Bug(
        "status.rs",
        "if is_same_payment(winner, transaction)",
        "if is_same_payment(winner, winner)",
        "an_overtaken_payment_is_signed_again",
        "an_overtaken_change_is_signed_again",
    ),
}


def expect(result: str, tree: Path, client: str, test: str) -> None:
    """Runs one test, and exits unless it has the result `ok` or `FAILED`. A build that fails has neither."""
    command = ["cargo", "test", "--locked", *PROGRAMS[client], "--", "--exact", test]
    run = subprocess.run(command, cwd=tree, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if f"test {test} ... {result}\n" not in run.stdout:
        sys.exit(f"{run.stdout}\nThe result of {client}'s test {test} should be {result}")
    print(f"  {client}: {test} ... {result}, as expected", flush=True)


def check(tree: Path, clients: list[str]) -> None:
    """Checks that the tests pass in `tree`, and fail with each bug."""
    print("Without a bug", flush=True)
    for client in clients:
        for bug in BUGS.values():
            expect("ok", tree, client, bug.test(client))
    for name, bug in BUGS.items():
        print(f"With the bug that {name}", flush=True)
        path = tree / "rpc/sdk/rust/src/delivery" / bug.file
        source = path.read_text()
        if source.count(bug.right) != 1:
            sys.exit(f"{bug.file} must contain `{bug.right}` exactly once. Update the bug in {__file__}")
        try:
            path.write_text(source.replace(bug.right, bug.wrong))
            for client in clients:
                expect("FAILED", tree, client, bug.test(client))
        finally:
            path.write_text(source)


def main() -> None:
    """Copies the checkout, and checks the copy."""
    directory = ROOT / os.environ.get("CARGO_TARGET_DIR", "target") / "client-bugs"
    tree = directory / "tree"
    shutil.rmtree(tree, ignore_errors=True)
    listing = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    for name in subprocess.check_output(listing, cwd=ROOT, text=True).split("\0"):
        if (ROOT / name).is_file():
            (tree / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, tree / name)
    os.environ["CARGO_TARGET_DIR"] = os.environ["CARGO_BUILD_BUILD_DIR"] = str(directory / "target")
    check(tree, sys.argv[1:] or list(PROGRAMS))


if __name__ == "__main__":
    main()
