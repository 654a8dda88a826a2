#!/usr/bin/env python3
"""Measures a node's CPU time for a lookup by id in an old block of one transfer, and in one of about 2,000.

    first      the node has not read the block since its start
    again      other transactions of that block, directly afterwards
    later      after lookups in the other blocks, which evict its decompressed frames

Each figure is the median over five blocks. The same blocks are read before and after their journal segment is compressed.
Data goes to $TMPDIR.
"""

import argparse
import os
import signal
import time
from collections.abc import Sequence
from statistics import median

import method
from method import Figures
from processes import Failed, Http, Sandbox, machine, program, run_script, until
from quorate_devnet import Bench, MeasuredDevnet, with_settings

BLOCKS = 5
LARGE = 2000
#: Small blocks are chosen this many heights apart, so that no two share a compressed frame.
SMALL_SPACING = 70
REPEATS = 20
#: A large block collects most of the transfers that arrive at this rate while consensus is paused for this time.
RATE, PAUSE_SECONDS = 4000, 0.6


def commit(devnet: MeasuredDevnet, api: Http, rate: int, seconds: int, *options: object, pauses: bool = False) -> dict[int, int]:
    """Runs a load, and returns the number of transactions in each new block. `pauses` interrupts the second validator."""
    before = api.json("/v1/status")["height"]
    bench = Bench(devnet, rate, seconds, *options, first_only=True)
    while pauses and bench.is_running():
        try:
            os.kill(devnet.pids[1], signal.SIGSTOP)
            time.sleep(PAUSE_SECONDS)
        finally:
            os.kill(devnet.pids[1], signal.SIGCONT)
        time.sleep(PAUSE_SECONDS / 2)
    bench.result()
    heights = range(before + 1, api.json("/v1/status")["height"] + 1)
    return {height: api.json(f"/v1/blocks/{height}/header")["header"]["transaction_count"] for height in heights}


def fill(devnet: MeasuredDevnet, api: Http) -> tuple[list[list[str]], list[list[str]]]:
    """Fills the first journal segment, and returns the ids in some small and some large blocks. The first of each is spare."""
    counts = commit(devnet, api, (BLOCKS + 2) * SMALL_SPACING, 1, "--in-flight", 1, "--accounts", 10, "--clients", 1)
    small = [height for height, count in counts.items() if count == 1][::SMALL_SPACING]
    counts = commit(devnet, api, RATE, 13, "--accounts", method.KEYS, pauses=True)
    # Two large blocks share a frame.
    apart = [height for height, count in counts.items() if count > LARGE // 2][::2]
    large = sorted(apart, key=lambda height: abs(counts[height] - LARGE))
    if len(large) <= BLOCKS:
        raise Failed("too few large blocks were committed. Run the script on an idle machine")
    commit(devnet, api, 1500, 1, "--mix", "data", "--payload", 16000, "--in-flight", 100, "--accounts", 100)

    def ids(chosen: Sequence[int]) -> list[list[str]]:
        return [[one["id"] for one in api.json(f"/v1/blocks/{height}")["transactions"]] for height in chosen[BLOCKS::-1]]

    return ids(small), ids(large)


def cpu_us(pid: int) -> float:
    """Returns a process's CPU time in microseconds, from the clock that clock_getcpuclockid(3) names on Linux."""
    return 1e6 * time.clock_gettime(~pid << 3 | 2)


def is_idle(pid: int) -> bool:
    """Checks whether a process uses less than 2 % of a core for a second."""
    began = cpu_us(pid)
    time.sleep(1)
    return cpu_us(pid) - began < 20_000


def cost(api: Http, pid: int, ids: Sequence[str], query: str) -> float:
    """Looks up transactions, and returns the median of the node's CPU time in microseconds."""
    costs = []
    for one in ids:
        began = cpu_us(pid)
        status, body = api.send("GET", f"/v1/transactions/{one}{query}")
        # The clock includes a thread's time only when that thread has left its core.
        time.sleep(0.001)
        costs.append(cpu_us(pid) - began)
        if status != 200:
            raise Failed(f"a lookup has failed: {body.decode()}")
    return median(costs)


def measure(api: Http, pid: int, kinds: Sequence[list[list[str]]], query: str) -> list[Figures]:
    """Returns the figures for each kind of block."""
    until("the node is idle", lambda: is_idle(pid))
    runs: list[list[Figures]] = [[] for _ in kinds]
    for own, (spare, *blocks) in zip(runs, kinds):
        cost(api, pid, spare[:1] * REPEATS, query)
        for ids in blocks:
            others = [ids[len(ids) * step // REPEATS] for step in range(REPEATS)]
            own.append({"first": cost(api, pid, [ids[len(ids) // 2]], query), "again": cost(api, pid, others, query)})
    for own, (_, *blocks) in zip(runs, kinds):
        own += [{"later": cost(api, pid, ids[-1:], query)} for ids in blocks]
    return [method.medians(own) for own in runs]


def main() -> None:
    """Builds a chain, and prints the figures."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=program, metavar="PROGRAM")
    parser.add_argument("--prove", action="store_true", help="request a proof with each transaction")
    parser.add_argument("--port", type=int, default=27800, help="the first loopback port (default: %(default)s)")
    options = parser.parse_args()
    rows = [["Segment", "Lookup", "Small block, µs", "Large block, µs", "Ratio"]]
    with Sandbox() as sandbox:
        settings = {"compact_journal": False, "history": False, "scrub_interval_s": 0}
        devnet = MeasuredDevnet(sandbox, options.program, options.program, options.port, 2, settings)
        kinds = fill(devnet, Http(options.port))
        config, segment = devnet.homes[0] / "config.toml", devnet.homes[0] / "data/journal/chain/0000000001.journal"
        plain = segment.stat().st_ino
        for is_compressed in (False, True):
            devnet.stop()
            config.write_text(with_settings(config.read_text(), {"compact_journal": is_compressed}))
            devnet.start()
            if is_compressed:
                until("the first segment is compressed", lambda: segment.stat().st_ino != plain, 300)
            small, large = measure(Http(options.port), devnet.pids[0], kinds, "?prove=true" if options.prove else "")
            for name in small:
                figures = map(method.number, (small[name], large[name], large[name] / small[name]))
                rows.append(["compressed" if is_compressed else "plain", name, *figures])
    print(f"{machine()}. The large blocks have {sorted(map(len, kinds[1][1:]))} transfers.\n\n{method.table(rows)}")


if __name__ == "__main__":
    run_script(main)
