"""The scenarios of targets.py for a replicated service. Their program is one of the node's examples."""

import argparse
import json
import time
from pathlib import Path
from statistics import median

import method
import quorate_devnet
from cpu_scenarios import start
from long_scenarios import commit_all
from method import Figures
from processes import Sandbox, output_of
from quorate_devnet import MeasuredDevnet

OPERATION_GAS = 21_000
#: The options of `quorate bench` for each pair of a request's and a reply's size in KiB, with the exact gas limit.
SIZES: dict[str, list[object]] = {
    "0/0": ["--gas", OPERATION_GAS],
    "4/0": ["--gas", OPERATION_GAS, "--payload", 4096],
    "0/4": ["--gas", OPERATION_GAS + 8 * 4096, "--operation", 4096],
}
#: The part of --ceiling and --in-flight for the sizes with 4 KiB.
LARGE_DIVISOR = 4
#: Each account of the benchmark overwrites a key of its own.
PUT = ["--mix", "service", "--operation", "put key-{account} value", "--gas", 35_000, "--accounts", method.KEYS]
FEW_OPERATIONS = 100_000
#: The most operations that one run of `quorate bench` signs and keeps in memory.
RUN_OPERATIONS = 2_000_000
RESTARTS = 5


def peak(program: Path, options: argparse.Namespace) -> Figures:
    """Reports the peak rates of `null_service` and of transfers, each on a new chain."""
    workloads = {"transfers": [], **{name: ["--mix", "service", *more] for name, more in SIZES.items()}}
    figures: Figures = {}
    for name, more in workloads.items():
        divisor = LARGE_DIVISOR if "4" in name else 1
        with Sandbox() as sandbox:
            devnet = start(sandbox, program, options)
            found = quorate_devnet.peak(devnet, options.ceiling // divisor, options.seconds, options.in_flight // divisor, *more)
        figures[f"peak_per_s, {name}"] = found["peak_per_s"]
    return {"ratio": figures["peak_per_s, 0/0"] / figures["peak_per_s, transfers"], **figures}


def latency(program: Path, options: argparse.Namespace) -> Figures:
    """Reports the times of single verified operations and queries of `null_service`."""
    with Sandbox() as sandbox:
        devnet = start(sandbox, program, options)
        figures: Figures = json.loads(output_of(program.parent.with_name("measure"), "service-latency", devnet.directory, *devnet.urls))
    return {"ratio": figures["read_only_ms, 0/0"] / figures["ordered_ms, 0/0"], **figures}


def restart_seconds(devnet: MeasuredDevnet) -> float:
    """Returns the median time from the start of a stopped devnet until it has executed an operation."""
    times = []
    for _ in range(RESTARTS):
        devnet.stop()
        began = time.monotonic()
        devnet.start()
        output_of(devnet.program, "service", "call", "get key-0", "--key", devnet.key, "--rpc", devnet.urls[0])
        times.append(time.monotonic() - began)
    return median(times)


def restart(program: Path, options: argparse.Namespace) -> Figures:
    """Reports the time of a restart of `key_value` after few operations, and after --transfers of them on the same keys."""
    with Sandbox() as sandbox:
        devnet = start(sandbox, program, options)
        done = commit_all(devnet, FEW_OPERATIONS, options.in_flight, *PUT).result()["committed"]
        early = restart_seconds(devnet)
        while done < options.transfers:
            done += commit_all(devnet, min(RUN_OPERATIONS, options.transfers - done), options.in_flight, *PUT).result()["committed"]
        late = restart_seconds(devnet)
    return {"ratio": late / early, "operations": done, "restart_s, early": early, "restart_s, late": late}
