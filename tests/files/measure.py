#!/usr/bin/env python3
"""What a shared folder costs on a devnet of four, through FUSE.

    measure.py PROGRAM against -- COMMAND...     COMMAND, with {} for an empty directory, on the chain and on
                                                 `measure unreplicated` in turn; the numbers that it prints last are compared, too
    measure.py PROGRAM postmark                  the same with Debian's postmark
    measure.py PROGRAM speed                     a megabyte, bulk beside other clients, strict opens
"""
import argparse
import os
import re
import subprocess
import threading
import time
from statistics import median

from network import Network


def timed(work):
    began = time.perf_counter()
    work()
    return time.perf_counter() - began


def report(what, figures, unit):
    print(f"| {what} | median {median(figures):.3f} {unit} | {min(figures):.3f} to {max(figures):.3f}, {len(figures)} runs | "
          f"load {os.getloadavg()[0]:.1f} |", flush=True)


def against(network, command=None):
    plain = network.dir / "plain"
    plain.mkdir(), network.places.add(plain)
    network.spawn("plain", network.program.with_name("measure"), "unreplicated", plain, network.dir / "plain.changes").stdout.readline()
    places = {"chain": network.mount("chain", 0)[1], "write-behind": network.mount("behind", 0, "--write-behind")[1], "plain": plain}
    figures = {name: [] for name in places}
    for run in range(options.runs):
        for name, place in sorted(places.items(), reverse=run % 2):
            (place / f"{name}-{run}").mkdir()
            words, said = [word.replace("{}", str(place / f"{name}-{run}")) for word in command or options.command], []
            before = network.commits(0)
            whole = timed(lambda: said.append(subprocess.run(words, check=True, capture_output=True, text=True).stdout))
            whole += timed(lambda: subprocess.run(["sync", place], check=True))
            phases = re.findall(r"\d+\.\d{3}", said[0].splitlines()[-1] if said[0] else "")
            figures[name].append([*map(float, phases), whole, network.commits(0) - before])
    medians = {name: [median(column) for column in zip(*runs)] for name, runs in figures.items()}
    for name, row in medians.items():
        print(f"| {name} | its own figures: {' '.join(f'{one:.3f}' for one in row[:-2])} | whole {row[-2]:.3f} s | {row[-1]:.0f} commits |")
    for name in ("chain", "write-behind"):
        ratios = " ".join(f"{chain / max(plain, 0.001):.2f}" for chain, plain in zip(medians[name][:-1], medians["plain"]))
        print(f"| ratios of {name} | {ratios} | medians of {options.runs} | load {os.getloadavg()[0]:.1f} |")


def postmark(network):
    against(network, ["sh", "-c", r"printf 'set location {}\nset number 100\nset transactions 300\nrun\nquit\n' | postmark >/dev/null"])


def speed(network):
    (_, place), runs = network.mount("writer", 1), range(options.runs)
    report("1 MB, from open to close", [timed(lambda: (place / f"mb-{run}").write_bytes(os.urandom(10**6))) for run in runs], "s")
    bulk = os.urandom(20 * 10**6)
    report("20 MB, stored", [20 / timed(lambda: (place / f"bulk-{run}").write_bytes(bulk)) for run in range(5)], "MB/s")
    readers = [network.mount(f"reader-{run}", None)[1] for run in range(5)]
    report("20 MB, read by another relay", [20 / timed((reader / "bulk-0").read_bytes) for reader in readers], "MB/s")

    (_, strict), deep = network.mount("strict", None, "--strict"), "a/b/c/file"
    (place / deep).parent.mkdir(parents=True), (place / deep).touch()
    opening = lambda: 1000 * timed(lambda: os.close(os.open(strict / deep, os.O_RDONLY)))
    report("strict open, four names deep", [opening() for _ in range(200)], "ms")
    report("the same, just after another member has written it", [((place / deep).write_text(str(run)), opening())[1] for run in range(100)], "ms")

    def others():
        bench = network.quorate("bench", "--rpc", network.urls[1], "--key", network.key(0), "--rate", options.rate, "--duration", 5, "--accounts", 50)
        return bench["p99_ms"]

    def store(stop, rates):
        while not stop.is_set():
            rates.append(4 / timed(lambda: (place / f"beside-{time.time()}").write_bytes(bulk[:4 * 10**6])))

    alone, beside, rates = [], [], []
    for _ in range(5):
        alone.append(others())
        stop = threading.Event()
        storing = threading.Thread(target=store, args=(stop, rates))
        storing.start(), beside.append(others()), stop.set(), storing.join()
    report(f"p99 of {options.rate} transfers/s alone", alone, "ms")
    report("beside bulk", beside, "ms")
    report("that bulk", rates, "MB/s")


parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
parser.add_argument("--runs", type=int, default=11)
parser.add_argument("--rate", type=int, default=200, help="transfers a second of the other clients")
parser.add_argument("program")
parser.add_argument("story", choices=["against", "postmark", "speed"])
parser.add_argument("command", nargs="*")
options = parser.parse_args()
if options.story == "against" and not options.command:
    parser.error("`against` needs a command")
devnet = Network(options.program)
globals()[options.story](devnet)
devnet.is_sound = True
