"""The scenarios of targets.py that measure the capacity with a state of any size, and loads below and above it."""

import argparse
import time
from pathlib import Path

import quorate_devnet
from cpu_scenarios import start
from method import Figures
from processes import MIB, Sandbox, cpu_seconds, memory_bytes
from quorate_devnet import Bench, MeasuredDevnet

#: The shortest interval over which a capacity is measured, in seconds.
CAPACITY_SECONDS = 60
#: The metrics that count the bytes which a validator has received from its peers.
RECEIVED = ("p2p_frames_received_bytes_total", "p2p_gossip_received_bytes_total", "p2p_requests_received_bytes_total")


def capacity(program: Path, options: argparse.Namespace) -> Figures:
    """Saturates a devnet until every account has sent a transaction, and reports the largest validator's peak memory too."""
    with Sandbox() as sandbox:
        # The load bounds the backlog itself, and would pause for a second after each rejection.
        devnet = start(sandbox, program, options, mempool_wait_ms=0)
        load = (options.ceiling, options.seconds, options.in_flight, "--mix", options.mix)
        figures = quorate_devnet.peak(devnet, *load, accounts=options.accounts, at_least=options.accounts)
        return {**figures, "memory_peak_mib": max(memory_bytes(pid, "VmHWM") for pid in devnet.pids) / MIB}


def offered_rate(program: Path, options: argparse.Namespace) -> tuple[float, int]:
    """Returns the capacity, which is measured unless the command line names it, and the wanted fraction of it."""
    for_a_minute = argparse.Namespace(**{**vars(options), "seconds": CAPACITY_SECONDS})
    peak = options.capacity or capacity(program, for_a_minute)["peak_per_s"]
    return peak, round(peak * options.fraction)


def offer(devnet: MeasuredDevnet, options: argparse.Namespace, rate: int, *more: object) -> Bench:
    """Starts an open loop with the accounts and the length of the command line."""
    return Bench(devnet, rate, options.seconds, "--accounts", options.accounts, "--mix", options.mix, *more)


def overload(program: Path, options: argparse.Namespace) -> Figures:
    """Offers a multiple of the capacity. The latencies are those of the accepted transactions."""
    peak, rate = offered_rate(program, options)
    with Sandbox() as sandbox:
        devnet = start(sandbox, program, options)
        # A connection has one request under way, so the default two per node could not keep the schedule.
        result = offer(devnet, options, rate, "--no-retry", "--clients", 4 * options.validators).result(("failed",))
        return {
            "capacity_per_s": peak,
            "committed_over_capacity": result["committed_per_s"] / peak,
            **{name: result[name] for name in ("p50_ms", "p99_ms", "max_ms", "committed", "rejected", "lost", "unsent")},
        }


def burst(program: Path, options: argparse.Namespace) -> Figures:
    """Offers all transfers within a second, and reports the longest time in which the first validator commits none."""
    with Sandbox() as sandbox:
        devnet = start(sandbox, program, options)
        # Funding the accounts is a burst of its own, so it counts too.
        bench = Bench(devnet, options.transfers, 1, "--accounts", options.accounts, "--mix", options.mix)
        committed = devnet.committed()
        progress_at = time.monotonic()
        longest_pause = 0.0
        while bench.is_running():
            time.sleep(0.2)
            now_committed = devnet.committed()
            longest_pause = max(longest_pause, time.monotonic() - progress_at)
            if now_committed > committed:
                committed = now_committed
                progress_at = time.monotonic()
        result = bench.result()
        return {"longest_pause_s": longest_pause, "views": devnet.metric("view"), "max_ms": result["max_ms"]}


def blocks(program: Path, options: argparse.Namespace) -> Figures:
    """Reports what a block costs a validator at a fraction of the capacity, and the bytes that a link carries for it."""

    def counters() -> list[float]:
        received = sum(map(devnet.metric, RECEIVED)) / max(len(devnet.pids) - 1, 1)
        return [devnet.metric("height"), devnet.committed(), sum(map(cpu_seconds, devnet.pids)) / len(devnet.pids), received]

    peak, rate = offered_rate(program, options)
    with Sandbox() as sandbox:
        devnet = start(sandbox, program, options)
        # A first run funds the accounts, which must not count.
        Bench(devnet, 10, 1, "--accounts", options.accounts, "--mix", options.mix).result()
        before = counters()
        result = offer(devnet, options, rate).result()
        count, committed, cpu, received = (new - old for new, old in zip(counters(), before))
        return {
            "cpu_ms_per_block": 1000 * cpu / count,
            "cpu_us_per_transaction": 1e6 * cpu / committed,
            "transactions_per_block": committed / count,
            "link_bytes_per_block": received / count,
            "link_bytes_per_s": received / options.seconds,
            "capacity_per_s": peak,
            **{name: result[name] for name in ("p50_ms", "p99_ms")},
        }
