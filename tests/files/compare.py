#!/usr/bin/env python3
"""Measures what writes to a shared folder cost, and compares this program with an older release.

Each relay has a devnet of four validators of its own release, and their runs alternate.
"""

import argparse
import os
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from statistics import median

from cable import Cable
from network import Network

RUNS = 5
FIRST_PORT = 28300
BULK_BYTES = 20 * 10**6
SOURCE_TREE = Path(__file__).resolve().parents[2] / "chain"


def sync(directory: Path) -> None:
    """Waits until everything that the relay has acknowledged is committed."""
    descriptor = os.open(directory, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


def rsync(directory: Path) -> None:
    """Copies a source tree."""
    subprocess.run(["rsync", "-a", f"{SOURCE_TREE}/", directory], check=True)


def bulk(directory: Path) -> None:
    """Writes one large file."""
    with (directory / "bulk").open("wb", buffering=0) as file:
        for _ in range(BULK_BYTES // 10**5):
            file.write(os.urandom(10**5))


def compare(places: dict[str, tuple[Network, Path]], work: Callable[[Path], None]) -> None:
    """Prints the median time and number of transactions of `work` in each mount, up to the last commit."""
    figures: dict[str, list[tuple[float, int]]] = {name: [] for name in places}
    for run in range(RUNS):
        for name, (network, place) in places.items():
            directory = place / f"{work.__name__}-{run}"
            directory.mkdir()
            sync(directory)
            before, began = network.commits(0), time.perf_counter()
            work(directory)
            sync(directory)
            figures[name].append((time.perf_counter() - began, network.commits(0) - before))
    seconds = {name: median(one for one, _ in runs) for name, runs in figures.items()}
    for name, runs in figures.items():
        speed = f", {seconds['old'] / seconds[name]:.2f} times as fast as old" if "old" in places else ""
        print(f"{work.__name__}, {name}: {seconds[name]:.2f} s, {median(one for _, one in runs)} transactions{speed}", flush=True)


def parallel(directory: Path) -> None:
    """Writes 128 files from 64 threads. Any failure ends the program."""
    with ThreadPoolExecutor(64) as threads:
        list(threads.map(lambda number: (directory / str(number)).write_text(f"file {number}\n"), range(128)))


def append(network: Network, place: Path) -> None:
    """Prints the traffic of a relay with an empty cache that appends one line to a file of nearly 64 MiB."""
    (place / "log").write_bytes(os.urandom(64 * 2**20 - 4096))
    carried = []
    for run in range(RUNS):
        cable = Cable(network.urls[0])
        relay, fresh = network.mount(f"append-{run}", 0, urls=[cable.url])
        # A relay that starts looks for unfinished uploads, which is no part of the append.
        time.sleep(3)
        before = cable.carried
        with (fresh / "log").open("a") as log:
            log.write("one more line\n")
        carried.append(cable.carried - before)
        relay.terminate()
    print(f"append: {median(carried) / 1024:.0f} KiB in both directions, at most {max(carried) / 1024:.0f} KiB")


def main() -> int:
    """Runs the measurements."""
    stories = ["parallel", "rsync", "bulk", "append"]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--old", type=Path, help="the program of the older release")
    parser.add_argument("--only", choices=stories, action="append")
    options = parser.parse_args()
    programs = {"new": options.program, "write-behind": options.program} | ({"old": options.old} if options.old else {})
    places = {}
    for number, (name, program) in enumerate(programs.items()):
        network = Network(program, FIRST_PORT + 20 * number)
        places[name] = network, network.mount(name, 0, *["--write-behind"] * (name == "write-behind"))[1]
    for story in options.only or stories:
        if story == "append":
            append(*places["new"])
        elif story == "parallel":
            compare({"new": places["new"]}, parallel)
        else:
            compare(places, rsync if story == "rsync" else bulk)
    for network, _ in places.values():
        network.is_sound = True
    return 0


if __name__ == "__main__":
    sys.exit(main())
