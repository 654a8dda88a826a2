#!/usr/bin/env python3
"""Runs the Andrew benchmark through libnfs against a shared folder on four validators, and against one NFS-Ganesha.

Both servers have the same durability. By default they sync for CREATE, MKDIR and COMMIT, which Ganesha does only with a
preloaded library. With --write-behind they sync only for COMMIT, as Ganesha does on its own.

A first run on each server is traced and not timed. It counts the calls and syncs, and fails if a server acknowledges one of
those calls without a sync. The timed runs then alternate between the servers.

It needs root, which Ganesha needs to open files by handle, and the Debian packages gcc, libc6-dev, libnfs13, nfs-ganesha,
nfs-ganesha-vfs and strace. Data goes to $TMPDIR, which must be on ext4, XFS or Btrfs.
"""

import argparse
import os
import shutil
import tempfile
import time
from collections import Counter
from collections.abc import Collection, Sequence
from contextlib import closing
from statistics import median

import method
import nfs_trace
from andrew_phases import Run, verify
from method import Figures
from nfs_client import Client, library
from nfs_servers import Ganesha, Relay, Server
from nfs_trace import DURABLE, Event
from processes import (
    Failed,
    Sandbox,
    machine,
    output_of,
    program,
    require_free_ports,
    run_script,
)
from targets import positive

FIRST_PORT = int(os.environ.get("QUORATE_TEST_PORT", "21000"))
#: The Debian package of each program that the benchmark runs.
PACKAGES = {"gcc": "gcc", "ganesha.nfsd": "nfs-ganesha", "strace": "strace"}
#: The file systems on which one fsync of a new file makes its name durable, as `stat --file-system` names them.
FILE_SYSTEMS = ("ext2/ext3", "xfs", "btrfs")
#: The pause before a timed run, so that the background work of one server does not slow down the next.
PAUSE_SECONDS = 1


def arguments() -> argparse.Namespace:
    """Parses the command line."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=program, metavar="PROGRAM", help="the quorate program")
    parser.add_argument("--runs", type=positive, default=5, help="timed runs on each server (default: %(default)s)")
    parser.add_argument("--port", type=positive, default=FIRST_PORT, help="the first of 16 loopback ports (default: %(default)s)")
    parser.add_argument("--strict", action="store_true", help="start the relay with --strict, so that lookups ask a quorum")
    parser.add_argument("--write-behind", action="store_true", help="start the relay with --write-behind, and Ganesha as it comes")
    return parser.parse_args()


def require_tools() -> None:
    """Fails if this machine cannot run the benchmark."""
    for tool, package in PACKAGES.items():
        if not shutil.which(tool):
            raise Failed(f"{tool} is not in PATH. Install the Debian package {package}")
    library()
    if os.geteuid():
        raise Failed("Ganesha cannot open files by handle without privileges. Run this script as root")
    if (kind := output_of("stat", "--file-system", "--format=%T", tempfile.gettempdir())) not in FILE_SYSTEMS:
        raise Failed(f"{tempfile.gettempdir()} is on {kind}, so a sync may not reach a disk. Set TMPDIR to ext4, XFS or Btrfs")


def require_syncs(name: str, durable: Collection[str], syncers_min: int, calls: Sequence[Event], syncs: Sequence[Event]) -> None:
    """Fails if a server has acknowledged a `durable` call before `syncers_min` processes had synced, or has received no COMMIT."""
    if not any(call.name == "COMMIT" for call in calls):
        raise Failed(f"the client has sent no COMMIT to {name}, so its writes may not be durable. Use libnfs 4 or 5")
    if early := Counter(call.name for call in calls if call.name in durable and nfs_trace.syncers(call, syncs) < syncers_min):
        raise Failed(f"{name} has replied to {dict(early)} before {syncers_min} of its processes had synced, so durability is not equal")


def traced_run(sandbox: Sandbox, server: Server, port: int, durable: Collection[str]) -> Run:
    """Runs the benchmark once through a recording proxy on `port`, checks the server's durability and prints the counts."""
    require_free_ports([port])
    phases = []
    with (
        nfs_trace.recorded_syncs(sandbox, server.pids) as syncs,
        nfs_trace.recorded_calls(port, server.export.nfs_port) as calls,
        closing(Client(server.export._replace(nfs_port=port))) as client,
    ):
        run = Run(client, "/traced", sandbox.directory / f"{server.name}-traced")
        for name, phase in run.phases().items():
            before, began = server.counters(), time.time()
            phase()
            # A validator syncs a block's certificate up to 10 ms after the reply.
            time.sleep(0.1)
            phases.append((Event(name, began, time.time()), [count - before[key] for key, count in server.counters().items()]))
    require_syncs(server.name, durable, server.syncers_min, calls, syncs)
    rows = [[server.name, "NFS calls", *server.counters(), "syncs in all processes", "calls by procedure"]]
    for span, counts in phases:
        procedures = Counter(call.name for call in calls if span.began <= call.began < span.ended)
        figures = [sum(procedures.values()), *counts, sum(span.began <= sync.began < span.ended for sync in syncs)]
        rows.append([span.name, *map(str, figures), ", ".join(f"{count} {name}" for name, count in procedures.most_common())])
    print(method.table(rows))
    changes = sorted({call.name for call in calls} & {*DURABLE, "WRITE"})
    fewest = (f"{name} {min(nfs_trace.syncers(call, syncs) for call in calls if call.name == name)}" for name in changes)
    print(f"\nFewest processes that synced between a request and its reply: {', '.join(fewest)}\n", flush=True)
    return run


def timed_run(sandbox: Sandbox, server: Server, index: int) -> tuple[Run, Figures]:
    """Runs the benchmark once on a new mount, and returns the time of each phase and their total, in milliseconds."""
    times = {}
    with closing(Client(server.export)) as client:
        run = Run(client, f"/run-{index}", sandbox.directory / f"{server.name}-{index}")
        time.sleep(PAUSE_SECONDS)
        for name, phase in run.phases().items():
            began = time.perf_counter()
            phase()
            times[name] = 1000 * (time.perf_counter() - began)
    return run, {**times, "total": sum(times.values())}


def verify_runs(server: Server, runs: Sequence[Run], reference: Run) -> None:
    """Fails unless the server still has all files of the runs, and each run has built the same program as `reference`."""
    with closing(Client(server.independent_export())) as client:
        for run in runs:
            verify(client, run.top, run.written)
            if not run.output or run.output != reference.output or list(run.written.values()) != list(reference.written.values()):
                raise Failed(f"the objects, the program or its output in {run.top} on {server.name} differ from those of the first run")


def report(ours: Sequence[Figures], theirs: Sequence[Figures]) -> str:
    """Formats the medians of the relay's and Ganesha's runs, and their ratios."""
    baseline = method.medians(theirs)
    rows = [["median", "Quorate, ms", "Ganesha, ms", "ratio"]]
    for phase, value in method.medians(ours).items():
        rows.append([phase, method.number(value), method.number(baseline[phase]), f"{value / baseline[phase]:.2f}"])
    pairs = [our["total"] / their["total"] for our, their in zip(ours, theirs)]
    return f"{method.table(rows)}\n\nRatio of the totals, round by round: {min(pairs):.2f} to {max(pairs):.2f}, median {median(pairs):.2f}"


def main() -> None:
    """Starts the servers, runs the benchmark, verifies the files and prints the result."""
    options = arguments()
    require_tools()
    print(f"{output_of(options.program, '--version')}, {output_of('ganesha.nfsd', '-v').splitlines()[0]}")
    print(f"{machine()}, load {os.getloadavg()[0]:.1f} at the start, timed runs: {options.runs}\n", flush=True)
    with Sandbox() as sandbox:
        flags = [flag for flag, is_on in (("--strict", options.strict), ("--write-behind", options.write_behind)) if is_on]
        servers: list[Server] = [
            Relay(sandbox, options.program, options.port, flags),
            Ganesha(sandbox, options.port + 12, syncs_names=not options.write_behind),
        ]
        durable = DURABLE - {"CREATE", "MKDIR"} if options.write_behind else DURABLE
        runs = {server.name: [traced_run(sandbox, server, options.port + 14 + index, durable)] for index, server in enumerate(servers)}
        times: dict[str, list[Figures]] = {server.name: [] for server in servers}
        for index in range(options.runs):
            first = index % len(servers)
            for server in servers[first:] + servers[:first]:
                run, figures = timed_run(sandbox, server, index)
                runs[server.name].append(run)
                times[server.name].append(figures)
        for server in servers:
            verify_runs(server, runs[server.name], runs[servers[0].name][0])
    print(report(*times.values()))


if __name__ == "__main__":
    run_script(main)
