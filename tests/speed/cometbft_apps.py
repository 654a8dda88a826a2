"""The two applications that CometBFT runs in the comparison, each with its transactions. `cometbft/` has the program."""

import json
import os
import shutil
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Protocol

import method
from processes import Failed, Http, output_of, until


class Application(Protocol):
    """An ABCI application."""

    #: The value of the setting `proxy_app`.
    name: str
    #: The time under load, in addition to the common warm-up, until blocks have their full size.
    ramp_seconds: float

    def install(self, home: Path) -> None:
        """Gives a new validator the initial state."""

    def batches(self, connection: int, size: int) -> Iterator[Sequence[bytes]]:
        """Returns the transactions of one connection to a new chain, in batches of the size."""

    def require_executed(self, node: Http, count: int) -> None:
        """Fails unless the validator has executed this number of transactions."""


def split(transactions: bytes) -> list[bytes]:
    """Separates transactions that are stored back to back."""
    return [transactions[start : start + method.TRANSACTION_BYTES] for start in range(0, len(transactions), method.TRANSACTION_BYTES)]


class Noop:
    """CometBFT's built-in application that accepts any bytes and stores nothing."""

    name = "noop"
    ramp_seconds = 0.0

    def install(self, home: Path) -> None:
        """Does nothing, because there is no state."""

    def batches(self, connection: int, size: int) -> Iterator[Sequence[bytes]]:
        """Returns random transactions without end."""
        while True:
            yield split(os.urandom(size * method.TRANSACTION_BYTES))

    def require_executed(self, node: Http, count: int) -> None:
        """Does nothing, because nothing is executed."""


class Bank:
    """The application that does equal work. Its state and its signed transfers are created once, and serve every run."""

    name = "bank"
    ramp_seconds = 8.0

    def __init__(self, program: Path, directory: Path, accounts: int, connections: int, transfers: int) -> None:
        self.directory = directory
        output_of(program, "workload", directory, "--accounts", accounts, "--connections", connections, "--transfers", transfers // connections)

    def install(self, home: Path) -> None:
        """Copies the genesis state, and syncs it so that the kernel does not write it during the run."""
        for path in Path(shutil.copytree(self.directory / "bank.db", home / "data/bank.db")).iterdir():
            with path.open("rb") as file:
                os.fsync(file.fileno())

    def batches(self, connection: int, size: int) -> Iterator[Sequence[bytes]]:
        """Reads the signed transfers of one connection."""
        with (self.directory / f"transfers-{connection}").open("rb") as file:
            while transfers := file.read(size * method.TRANSACTION_BYTES):
                yield split(transfers)

    def require_executed(self, node: Http, count: int) -> None:
        """Fails unless the validator has applied all transfers, and has verified each signature exactly once."""

        def final_totals() -> dict[str, int] | None:
            totals: dict[str, int] = json.loads(node.json("/abci_info")["result"]["response"]["data"])
            return totals if totals["applied"] + totals["failed"] >= count else None

        totals = until("every CometBFT validator has executed all transfers", final_totals)
        if totals != {"applied": count, "failed": 0, "verified": count}:
            raise Failed(f"{count} transfers were sent, but a CometBFT validator reports {totals}")
