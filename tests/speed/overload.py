#!/usr/bin/env python3
"""Overloads four validators with 16 KiB values, each in a control group of its own, and fails if one of them is killed.

It also fails if the chain stops, or if the load brings no validator near its budget.
It needs the right to create control groups, which root has, and exits with status 77
without it. Data goes to $TMPDIR.
"""

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path
from urllib.parse import urlsplit

import cgroups
import method
from growth import FREE_BYTES_MIN, SAMPLE_SECONDS
from long_scenarios import LARGE_VALUE_BYTES
from processes import (
    MIB,
    Failed,
    Http,
    Sandbox,
    cause,
    memory_bytes,
    program,
    run_script,
    until,
)
from quorate_devnet import MeasuredDevnet
from targets import positive

FIRST_PORT = int(os.environ.get("QUORATE_TEST_PORT", "27900"))
VALIDATORS = 4
#: The disk space that a run needs. The validators prune their blocks, and the load overwrites the same keys.
DISK_BYTES = 20 * 2**30
#: The funding account of each load generator, and the transactions that it offers at once in every round. A generator
#: pauses to sign its next round, so the rounds differ in length.
GENERATORS = {"demo-1": 10_000, "demo-2": 16_000}
#: Each account overwrites 16 values in turn, so the state grows to 250 MiB.
ACCOUNTS = 500
#: A run counts as an overload if it commits this many transactions, and a validator reaches this part of its budget.
COMMITTED_MIN, NEAR_BUDGET = 1_000, 0.9
#: A generator does not resubmit what a mempool has evicted, so all its accounts can end up behind nonce gaps. After
#: this time without a commit, the rounds start again, which fills the gaps.
GAP_SECONDS = 10


def arguments() -> argparse.Namespace:
    """Parses the command line."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("program", type=program, metavar="PROGRAM")
    parser.add_argument("--client", type=program, metavar="PROGRAM", help="another program that generates the load")
    parser.add_argument("--seconds", type=positive, default=600, help="the length of the overload")
    parser.add_argument("--budget-mib", type=positive, default=300, help="each validator's memory budget")
    parser.add_argument("--limit-mib", type=positive, default=400, help="each control group's memory limit")
    parser.add_argument("--clients", type=positive, default=16, help="the connections of each of the two load generators")
    parser.add_argument("--cgroup", type=Path, default=cgroups.default_parent(), help="the parent of the new control groups")
    parser.add_argument("--port", type=positive, default=FIRST_PORT, help="the first of eight loopback ports")
    return parser.parse_args()


def start_nodes(devnet: MeasuredDevnet, groups: list[Path]) -> list[subprocess.Popen[bytes]]:
    """Starts the validators of a stopped devnet in their groups, and waits until they are ready."""
    commands = [cgroups.inside(group, [devnet.program, "node", "--home", devnet.homes[index]]) for index, group in enumerate(groups)]
    nodes = [devnet.sandbox.spawn(f"node-{index}", command) for index, command in enumerate(commands)]
    until("the validators are ready", lambda: all(get(url, "/readyz")[0] == 200 for url in devnet.urls))
    return nodes


def get(url: str, path: str) -> tuple[int, bytes]:
    """Returns the status and the body of a validator's response."""
    return Http(urlsplit(url).port or 0).send("GET", path)


def start_round(devnet: MeasuredDevnet, funder: str, clients: int) -> subprocess.Popen[bytes]:
    """Starts a load generator that offers all its transactions within a second, and repeats the rejected ones."""
    target = [word for url in devnet.urls for word in ("--rpc", url)]
    senders = ["--key", devnet.directory / f"accounts/{funder}.json", "--accounts", ACCOUNTS, "--clients", clients]
    load = ["--mix", "data", "--payload", LARGE_VALUE_BYTES, "--rate", GENERATORS[funder], "--duration", 1]
    return devnet.sandbox.spawn(funder, [devnet.client, "bench", *target, *senders, *load])


def report(devnet: MeasuredDevnet, nodes: list[subprocess.Popen[bytes]]) -> str:
    """Describes the validators' resident memory, and the largest one's parts of at least 5 MiB."""
    resident = [memory_bytes(node.pid, "VmRSS") // MIB for node in nodes]
    metrics = get(devnet.urls[resident.index(max(resident))], "/metrics")[1].decode()
    parts = {part: int(size) // MIB for part, size in re.findall(r'memory_used_bytes\{part="(\w+)"\} (\d+)', metrics)}
    return f"{resident} MiB: " + ", ".join(f"{part} {size}" for part, size in sorted(parts.items()) if size >= 5)


def check_alive(devnet: MeasuredDevnet, nodes: list[subprocess.Popen[bytes]]) -> None:
    """Fails if a validator has ended. The status of one that the kernel has killed is -9."""
    for index, node in enumerate(nodes):
        if node.poll() is not None:
            raise Failed(f"validator {index} has ended with status {node.returncode}: {cause(devnet.sandbox.read(f'node-{index}.log'))}")


def overload(devnet: MeasuredDevnet, nodes: list[subprocess.Popen[bytes]], options: argparse.Namespace) -> None:
    """Keeps the load generators running, and watches the validators."""
    rounds: dict[str, subprocess.Popen[bytes]] = {}
    began = advanced = time.monotonic()
    committed, restarted_at = 0, 0
    while (elapsed := time.monotonic() - began) < options.seconds:
        for funder in GENERATORS:
            if funder not in rounds or rounds[funder].poll() is not None:
                rounds[funder] = start_round(devnet, funder, options.clients)
        time.sleep(SAMPLE_SECONDS)
        try:
            if committed < (committed := devnet.committed()):
                advanced = time.monotonic()
            print(f"{elapsed:3.0f} s, {committed} committed, {report(devnet, nodes)}", flush=True)
        finally:
            check_alive(devnet, nodes)
        if time.monotonic() - advanced > GAP_SECONDS and restarted_at < committed:
            restarted_at = committed
            for generator in rounds.values():
                generator.kill()
        if time.monotonic() - advanced > method.STALL_SECONDS:
            raise Failed(f"nothing was committed for {method.STALL_SECONDS} s")
        if shutil.disk_usage(devnet.directory).free < FREE_BYTES_MIN:
            raise Failed("the disk is nearly full. Set TMPDIR to a directory on a larger disk")
    peaks = [memory_bytes(node.pid, "VmHWM") // MIB for node in nodes]
    print(f"no validator was killed. {committed} transactions were committed, and the peaks of resident memory were {peaks} MiB")
    if committed < COMMITTED_MIN or max(peaks) < NEAR_BUDGET * options.budget_mib:
        raise Failed("the load was too light to test the budget. Read the logs of the load generators, or raise --seconds")


def main() -> None:
    """Runs the trial, and keeps only the logs if it fails."""
    options = arguments()
    if shutil.disk_usage(tempfile.gettempdir()).free < DISK_BYTES:
        raise Failed(f"the trial needs {DISK_BYTES // 2**30} GiB of free disk space. Set TMPDIR to a directory on a larger disk")
    with ExitStack() as stack:
        try:
            groups = [stack.enter_context(cgroups.limited(options.cgroup, str(i), options.limit_mib * MIB)) for i in range(VALIDATORS)]
        except OSError as error:
            print(f"skipped: cannot create a control group with a memory limit: {error}")
            sys.exit(77)
        sandbox = stack.enter_context(Sandbox())
        # Without early rejections the mempool fills, which is the worst case for memory.
        settings = {"memory_bytes": options.budget_mib * MIB, "retain_blocks": 1000, "mempool_wait_ms": 0}
        devnet = MeasuredDevnet(sandbox, options.program, options.client or options.program, options.port, VALIDATORS, settings)
        devnet.stop()
        try:
            overload(devnet, start_nodes(devnet, groups), options)
        finally:
            for process in sandbox.started:
                process.kill()
                process.wait()
            shutil.rmtree(devnet.directory)


if __name__ == "__main__":
    run_script(main)
