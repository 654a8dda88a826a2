#!/usr/bin/env python3
"""Measures how a validator uses cores, disk and memory, in turn with an older release if one is named.

    threads     CPU time by thread of the validator whose busiest thread has the largest share
    cores       one validator's peak on two cores over its peak on one
    controls    the peak with a controlled asset over the peak with an asset without controls, on protocol version 4
    capacity    the peak over a minute, or for as long as it takes until all --accounts have sent
    blocks      the CPU time and the bytes of a block at a tenth of the capacity
    burst       the longest pause of 31 validators that are offered 2,000 transfers at once
    sustained   15 minutes at four fifths of the capacity, with the figures of `storage` and `years` for that run
    overload    five minutes in which twice the capacity is offered
    storage     the store over its live bytes and the journal over the transactions' bytes, for transfers and large values
    years       memory and disk use over 20 million transfers with pruning
    files       memory and disk use over 5 GiB of rewritten files with pruning

These take an example of the node as PROGRAM:

    service-peak     the peaks of null_service with requests and replies of 0/0, 4/0 and 0/4 KiB, and that of transfers
    service-latency  single operations and queries of null_service. The program `measure` must be in the directory above
    service-restart  the restart of key_value after ten million operations over its restart after a hundred thousand

Each run is appended to the results file at once. Runs in that file with the same programs and options count towards
--runs, so you can interrupt a measurement and continue it later. PROGRAM generates the load for both releases.
Data goes to $TMPDIR. Use measure.py for the latency of a single transfer and for fixed rates.
"""

import argparse
import hashlib
import json
import os
import sys
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from statistics import median

import cpu_scenarios
import load_scenarios
import long_scenarios
import method
import service_scenarios
from method import Figures
from processes import MIB, machine, program, run_script
from quorate_devnet import DEFAULT_BUDGET

Scenario = Callable[[Path, argparse.Namespace], Figures]

PRUNED = {"retain_blocks": 1000, "memory_bytes": 512 * MIB}
#: Each scenario, with the defaults in which it differs from the others.
SCENARIOS: dict[str, tuple[Scenario, Mapping[str, float]]] = {
    "threads": (cpu_scenarios.threads, {"workers": 8}),
    "cores": (cpu_scenarios.cores, {"validators": 1, "seconds": 6}),
    "controls": (cpu_scenarios.controls, {"seconds": 5}),
    "capacity": (load_scenarios.capacity, {**DEFAULT_BUDGET, "seconds": load_scenarios.CAPACITY_SECONDS}),
    "blocks": (load_scenarios.blocks, {**DEFAULT_BUDGET, "seconds": 20, "fraction": 0.1}),
    "burst": (load_scenarios.burst, {"validators": 31, "transfers": 2000}),
    "sustained": (long_scenarios.sustained, {**DEFAULT_BUDGET, "seconds": 900, "fraction": 0.8, "retain_blocks": 1000}),
    "overload": (load_scenarios.overload, {**DEFAULT_BUDGET, "seconds": 300, "fraction": 2}),
    "storage": (long_scenarios.storage, {"validators": 1, "transfers": 2_000_000}),
    "years": (long_scenarios.years, {**PRUNED, "transfers": 20_000_000, "accounts": 200_000}),
    "files": (long_scenarios.files, PRUNED),
    "service-peak": (service_scenarios.peak, {"seconds": 5}),
    "service-latency": (service_scenarios.latency, {}),
    "service-restart": (service_scenarios.restart, {"validators": 1, "transfers": 10_000_000, "runs": 1}),
}
#: The options that do not change what is measured.
INCIDENTAL = ("program", "old", "runs", "results", "port", "ceiling")


def positive(text: str) -> int:
    """Converts a command-line argument to an integer above zero."""
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text!r} is not a whole number above zero. Write only digits, without a unit")
    return int(text)


def arguments(words: Sequence[str]) -> argparse.Namespace:
    """Parses the command line."""
    defaults = (f"    {name:17}" + ", ".join(f"{key} {value}" for key, value in own.items()) for name, (_, own) in SCENARIOS.items())
    epilog = "\n".join(["defaults that depend on the scenario:", *defaults])
    parser = argparse.ArgumentParser(description=__doc__, epilog=epilog, formatter_class=argparse.RawDescriptionHelpFormatter)

    def add(option: str, default: int | None, text: str) -> None:
        parser.add_argument(option, type=positive, default=default, metavar="N", help=text + (f" (default: {default})" if default else ""))

    parser.add_argument("program", type=program, metavar="PROGRAM")
    parser.add_argument("scenario", choices=SCENARIOS)
    parser.add_argument("--old", type=program, metavar="PROGRAM", help="an older release, which gets only the settings that it has")
    parser.add_argument("--results", type=Path, default=Path("targets.jsonl"), metavar="FILE", help="default: %(default)s")
    parser.add_argument("--history", action="store_true", help="index the history, as a devnet does and a node by default does not")
    parser.add_argument("--mix", choices=["transfer", "erc20"], default="transfer", help="the kind of transaction (default: transfer)")
    parser.add_argument("--fraction", type=float, help="the multiple of the capacity that is offered")
    parser.add_argument("--gib", type=float, default=5, help="the GiB that `files` writes (default: 5)")
    add("--runs", 5, "runs of each program")
    add("--validators", 4, "validators")
    add("--seconds", 10, "length of the measured interval")
    add("--capacity", None, "transactions per second of which --fraction is offered. Without it, each run measures that first")
    add("--block", 1000, "the wanted transactions per block in `threads`")
    add("--in-flight", 8000, "transfers that are submitted and not yet committed")
    add("--ceiling", 30000, "transfers signed per second of a peak. `cores` signs twice as many per core")
    add("--transfers", None, "transfers of `burst`, `storage` and `years`, or operations of `service-restart`")
    add("--accounts", method.KEYS, "sending accounts")
    add("--workers", None, "the node setting `workers`")
    add("--memory-bytes", None, "the node setting `memory_bytes`")
    add("--retain-blocks", None, "the node setting `retain_blocks`")
    add("--timeout-ms", None, "the chain's `timeout_base_ms`, for validators that get only a small part of a core")
    add("--port", 27800, "the first loopback port")
    parser.set_defaults(**SCENARIOS[parser.parse_args(words).scenario][1])
    return parser.parse_args(words)


def measure(scenario: Scenario, options: argparse.Namespace) -> dict[str, list[Figures]]:
    """Takes the runs that the results file lacks, alternating the programs, and returns all runs by program."""
    programs = {"new": options.program, **({"old": options.old} if options.old else {})}
    relevant = {name: value for name, value in vars(options).items() if name not in INCIDENTAL}
    keys = {name: {"sha256": hashlib.sha256(path.read_bytes()).hexdigest(), "role": name, **relevant} for name, path in programs.items()}
    options.results.touch()
    records = [json.loads(line) for line in options.results.read_text().splitlines()]
    runs = {name: [record["figures"] for record in records if record["key"] == key] for name, key in keys.items()}
    for run in range(options.runs):
        for name in sorted(programs, reverse=run % 2 == 1):
            if len(runs[name]) > run:
                continue
            print(f"run {run + 1} of {options.runs}, {name}", file=sys.stderr, flush=True)
            record = {"key": keys[name], "machine": machine(), "load_before": os.getloadavg()[0]}
            runs[name].append(scenario(programs[name], options))
            with options.results.open("a") as file:
                print(json.dumps({**record, "figures": runs[name][-1]}), file=file)
    return runs


def cell(values: Sequence[float]) -> str:
    """Formats the median and the range of a figure, or counts the runs in which a verdict holds."""
    if not values:
        return ""
    if isinstance(values[0], bool):
        return f"in {sum(values)} of {len(values)} runs"
    spread = f" ({method.number(min(values))} to {method.number(max(values))})" if min(values) < max(values) else ""
    return method.number(median(values)) + spread


def report(runs: Mapping[str, Sequence[Figures]]) -> str:
    """Returns a table with a row for each figure and a column for each program."""
    names = dict.fromkeys(name for own in runs.values() for run in own for name in run)
    rows = [[name, *(cell([run[name] for run in own if name in run]) for own in runs.values())] for name in names]
    return method.table([["Figure", *(f"{name}, median of {len(own)}" for name, own in runs.items())], *rows])


def main() -> None:
    """Runs a scenario, and prints its results."""
    options = arguments(sys.argv[1:])
    print(report(measure(SCENARIOS[options.scenario][0], options)))


if __name__ == "__main__":
    run_script(main)
