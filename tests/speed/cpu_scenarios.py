"""The scenarios of targets.py that show how a validator uses threads and cores, and what an issuer's controls cost."""

import argparse
import hashlib
import os
import re
import time
from collections import Counter
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import method
import quorate_devnet
from method import Figures
from processes import Failed, Sandbox, confined, cpu_seconds, thread_seconds
from quorate_devnet import MeasuredDevnet

#: The number of runs in which `threads` adjusts the load to the wanted block size.
ATTEMPTS = 4
#: The accepted deviation from the wanted block size.
BLOCK_TOLERANCE = 0.15


def start(sandbox: Sandbox, program: Path, options: argparse.Namespace, *devnet_options: object, **more_settings: object) -> MeasuredDevnet:
    """Starts a devnet of the program with the settings of the command line. The client is always the new program."""
    names = ("history", "workers", "memory_bytes", "retain_blocks")
    settings = {name: value for name in names if (value := getattr(options, name)) is not None} | more_settings
    devnet = MeasuredDevnet(sandbox, program, options.program, options.port, options.validators, settings, *devnet_options)
    if options.timeout_ms:
        devnet.change_parameters({"timeout_base_ms": options.timeout_ms})
    return devnet


def shares(threads: Mapping[tuple[str, str], float], total: float) -> Figures:
    """Returns the busiest thread's share of a process's CPU time, and the share of each kind of thread."""
    # The process's total includes threads that have ended, but it is counted in whole clock ticks.
    total = max(total, sum(threads.values()))
    figures = {"busiest_share": max(threads.values()) / total}
    kinds = {thread: re.sub(r"-\d+$", "", thread[0]) for thread in threads}
    for kind, count in Counter(kinds.values()).items():
        times = [seconds for thread, seconds in threads.items() if kinds[thread] == kind]
        figures[f"share of {kind}"] = sum(times) / total
        if count > 1:
            figures[f"share of {kind}, busiest of {count}"] = max(times) / total
    return {name: round(share, 3) for name, share in sorted(figures.items(), key=lambda item: -item[1]) if share >= 0.001}


def profile(devnet: MeasuredDevnet, options: argparse.Namespace, in_flight: int) -> Figures:
    """Measures the threads of the validator whose busiest thread has the largest share."""
    ceiling = options.ceiling // 3 if options.mix == "erc20" else options.ceiling
    bench = quorate_devnet.saturate(devnet, ceiling, options.seconds, in_flight, "--mix", options.mix)
    bench.run(method.WARM_UP_SECONDS)
    count, blocks = devnet.committed(), devnet.metric("block_transactions_count")
    before = {pid: (cpu_seconds(pid), thread_seconds(pid)) for pid in devnet.pids}
    bench.run(options.seconds)
    after = {pid: (cpu_seconds(pid), thread_seconds(pid)) for pid in devnet.pids}
    count, blocks = devnet.committed() - count, devnet.metric("block_transactions_count") - blocks
    bench.finish()
    if not blocks:
        raise Failed("no block was committed during the measurement. Raise --seconds")
    validators = []
    for pid, (earlier_total, earlier) in before.items():
        total = after[pid][0] - earlier_total
        used = {thread: seconds - earlier.get(thread, 0) for thread, seconds in after[pid][1].items()}
        validators.append({"block_mean": count / blocks, "cpu_us": 1e6 * total / count, **shares(used, total)})
    return max(validators, key=lambda figures: figures["busiest_share"])


def threads(program: Path, options: argparse.Namespace) -> Figures:
    """Reports CPU time by thread, and adjusts the transactions in flight until the blocks have the wanted size."""
    # One block is being voted on while the next ones fill.
    in_flight, attempts = 5 * options.block // 2, []
    for _ in range(ATTEMPTS):
        with Sandbox() as sandbox:
            attempts.append(profile(start(sandbox, program, options), options, in_flight))
        size = attempts[-1]["block_mean"] / options.block
        if abs(size - 1) <= BLOCK_TOLERANCE:
            break
        in_flight = round(in_flight / min(max(size, 0.25), 4))
    closest = min(attempts, key=lambda figures: abs(figures["block_mean"] - options.block))
    return {"has_wanted_block_size": abs(closest["block_mean"] / options.block - 1) <= BLOCK_TOLERANCE, **closest}


def machine_ratio(two_cores: list[int]) -> float:
    """Returns the speed-up of pure computation on the two cores. It is well below 2 if they share a physical core."""

    def seconds(tasks: int) -> float:
        began = time.perf_counter()
        with ThreadPoolExecutor(tasks) as pool:
            list(pool.map(lambda _: hashlib.pbkdf2_hmac("sha512", b"", b"", 500_000), range(tasks)))
        return time.perf_counter() - began

    with confined(two_cores):
        return 2 * min(map(seconds, [1] * 3)) / min(map(seconds, [2] * 3))


def cores(program: Path, options: argparse.Namespace) -> Figures:
    """Reports the peak on two cores over the peak on one.

    The client runs on the cores that the validator does not have. If there are none, it shares the validator's two
    cores, which lowers the ratio. It never shares the single core, which would raise the ratio.
    """
    available = sorted(os.sched_getaffinity(0))
    if len(available) < 2:
        raise Failed("the scenario needs a machine with at least two cores")
    peaks = []
    for count in (1, 2):
        with Sandbox() as sandbox:
            with confined(available[:count]):
                devnet = start(sandbox, program, options)
            with confined(available[count:] or available):
                peaks.append(quorate_devnet.peak(devnet, 2 * count * options.ceiling, options.seconds, options.in_flight))
    one, two = peaks
    figures = {"ratio": two["peak_per_s"] / one["peak_per_s"], "machine_ratio": machine_ratio(available[:2])}
    for name in ("peak_per_s", "replica_cpu_us", "replicas_cores", "client_cores"):
        figures |= {f"{name}, one core": one[name], f"{name}, two cores": two[name]}
    return {**figures, "client_shares_the_two_cores": len(available) == 2}


def controls(program: Path, options: argparse.Namespace) -> Figures:
    """Reports the peak with a controlled asset over the peak with an asset without controls, each on a new chain."""
    peaks = {}
    for mix in ("asset", "controlled"):
        with Sandbox() as sandbox:
            devnet = start(sandbox, program, options, "--protocol-version", 4)
            peaks[mix] = quorate_devnet.peak(devnet, options.ceiling, options.seconds, options.in_flight, "--mix", mix)
    figures = {"ratio": peaks["controlled"]["peak_per_s"] / peaks["asset"]["peak_per_s"]}
    for name in ("peak_per_s", "replica_cpu_us"):
        figures |= {f"{name}, {mix}": peak[name] for mix, peak in peaks.items()}
    return figures
