"""The two measurements that are taken in the same way for every system: peak throughput and single-transaction latency."""

from __future__ import annotations

import math
import os
import time
from collections.abc import Callable, Sequence
from statistics import median
from typing import Protocol

from processes import Failed, cpu_seconds

Figures = dict[str, float]

#: The size of a signed Quorate transfer, and so of the other systems' transactions.
TRANSACTION_BYTES = 212
#: The number of accounts or keys that the transactions change.
KEYS = 2000
#: Single transactions are sent this many times a second.
SINGLES_PER_SECOND = 20
#: Single transactions that are sent before those that count.
WARM_UP_SINGLES = 20
WARM_UP_SECONDS = 2
#: A system that commits nothing for this long has failed.
STALL_SECONDS = 60


class Load(Protocol):
    """A client that keeps a fixed number of transactions submitted and not yet committed."""

    def run(self, seconds: float) -> None:
        """Keeps up the load for this time."""

    def committed(self) -> int:
        """Returns the number of transactions that the system has committed."""

    def finish(self) -> None:
        """Stops sending, and fails unless the system has committed exactly the transactions that it has accepted."""


def next_commit(load: Load) -> int:
    """Waits for the next commit, and returns the new count. Between two such moments, no block is counted in part."""
    before, end = load.committed(), time.monotonic() + STALL_SECONDS
    while (count := load.committed()) == before:
        if time.monotonic() > end:
            raise Failed(f"nothing was committed for {STALL_SECONDS} s")
        load.run(0.005)
    return count


def peak(load: Load, seconds: float, replicas: Sequence[int], clients: Sequence[int] = (), at_least: int = 0) -> Figures:
    """Measures the commit rate after a warm-up, and the CPU time of the given processes. This script counts as a client.

    The interval lasts for `seconds`, and until `at_least` transactions are committed.
    """

    def snapshot() -> list[float]:
        count = next_commit(load)
        return [count, time.monotonic(), sum(map(cpu_seconds, replicas)), sum(map(cpu_seconds, [os.getpid(), *clients]))]

    load.run(WARM_UP_SECONDS)
    before = snapshot()
    load.run(seconds)
    while load.committed() - before[0] < at_least:
        load.run(1)
    count, elapsed, replica_cpu, client_cpu = (new - old for new, old in zip(snapshot(), before))
    load.finish()
    return {
        "peak_per_s": count / elapsed,
        "replica_cpu_us": 1e6 * replica_cpu / count / len(replicas),
        "client_cpu_us": 1e6 * client_cpu / count,
        "replicas_cores": replica_cpu / elapsed,
        "client_cores": client_cpu / elapsed,
    }


def percentile(values: Sequence[float], percent: float) -> float:
    """Returns the smallest value that the given percentage of all values does not exceed."""
    return sorted(values)[math.ceil(len(values) * percent / 100) - 1]


def latency(prepare: Callable[[], Callable[[], None]], count: int) -> Figures:
    """Times single transactions. `prepare` is not timed, and returns a function that commits one transaction."""
    milliseconds = []
    for _ in range(WARM_UP_SINGLES + count):
        time.sleep(1 / SINGLES_PER_SECOND)
        commit = prepare()
        began = time.perf_counter()
        commit()
        milliseconds.append(1000 * (time.perf_counter() - began))
    counted = milliseconds[WARM_UP_SINGLES:]
    return {"p50_ms": percentile(counted, 50), "p99_ms": percentile(counted, 99)}


def medians(runs: Sequence[Figures]) -> Figures:
    """Returns the median of each figure over the runs that have it."""
    names = dict.fromkeys(name for run in runs for name in run)
    return {name: median(run[name] for run in runs if name in run) for name in names}


def number(value: float) -> str:
    """Formats a figure with about three significant digits, and without an exponent."""
    return f"{value:,.0f}" if abs(value) >= 100 or value == round(value) else f"{value:.3g}"


def table(rows: Sequence[Sequence[str]]) -> str:
    """Formats rows as a Markdown table, whose header is the first row."""
    return "\n".join(f"| {' | '.join(row)} |" for row in [rows[0], ["---"] * len(rows[0]), *rows[1:]])
