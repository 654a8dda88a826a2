#!/usr/bin/env python3
"""How fast a devnet is: medians of several runs, each on a new chain, in turn with another program if one is named.

    measure.py PROGRAM lone       one transfer at a time, and the floor under it
    measure.py PROGRAM restart    the first payment after all validators were stopped, and after all were killed
    measure.py PROGRAM rates      `quorate bench` at each of --rates
    measure.py PROGRAM copies     how often a validator receives a transaction, at each of --rates
    measure.py PROGRAM way        when a lone transfer has come how far, by the validators' logs

The program `measure` must lie beside PROGRAM, as cargo puts it:

    cargo build --release && cargo build --release -p quorate-measure
"""
import argparse
import json
import os
import signal
import subprocess
import sys
import time
import urllib.request
from collections import defaultdict
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from statistics import median

from processes import Sandbox

sys.path.append(str(Path(__file__).resolve().parents[1] / "books"))

from devnet import started


def said(*command):
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True)
    if done.returncode:
        sys.exit(f"FAILED: {' '.join(map(str, command))}\n{done.stdout}{done.stderr}")
    return json.loads(done.stdout)


@contextmanager
def running(program, **variables):
    inherited = {name: value for name, value in os.environ.items() if name.startswith("QUORATE_")}
    with Sandbox() as sandbox:
        with started(program, sandbox.directory / "devnet", options.validators, options.port, **inherited | variables) as devnet:
            yield devnet


def kill(devnet):
    for pid in devnet.pids:
        os.kill(pid, signal.SIGKILL)
    devnet.stop()


def transfers(devnet, count):
    return said(options.program.with_name("measure"), "lone", "--network", devnet.directory / "devnet.json", "--count", count, "--json")


def bench(devnet, rate, *more):
    """With the bytes that a validator has received for a transaction of another's client."""
    time.sleep(1)
    bench = [devnet.program, "bench", "--network", devnet.directory, "--clients", options.validators, "--json", *more]
    # The first run funds the accounts.
    said(*bench, "--rate", min(rate, 100), "--duration", 1)
    before, run = bytes_received(devnet), said(*bench, "--rate", rate, "--duration", options.seconds)
    return {**run, "bytes_received": (bytes_received(devnet) - before) / run["committed"] / (options.validators - 1)}


def bytes_received(devnet):
    """By all validators, of each other."""
    lines = (line for url in devnet.urls for line in urllib.request.urlopen(url + "/metrics").read().decode().splitlines())
    return sum(float(line.split()[-1]) for line in lines if line.startswith("quorate_p2p_") and "received_bytes_total" in line)


def in_turn(contenders, unit=""):
    """Each contender gives figures by name; prints their medians, and the range of the first."""
    figures = defaultdict(list)
    for run in range(options.runs):
        for name, measure in sorted(contenders.items(), reverse=run % 2):
            figures[name].append(measure())
    for name, runs in figures.items():
        first = [next(iter(run.values())) for run in runs]
        cells = [f"{key} {median(run[key] for run in runs):.2f}" for key in runs[0]]
        print(f"| {name}{unit} | {cells[0]} ({min(first):.2f} to {max(first):.2f}) | {' | '.join(cells[1:])} |", flush=True)
    print(f"medians of {options.runs}, {options.validators} validators, load average {os.getloadavg()[0]:.1f}", flush=True)


def programs(measure):
    return {name: lambda program=program: measure(program) for name, program in [("this", options.program), ("old", options.old)] if program}


def at_each_rate(measure):
    for rate in options.rates:
        in_turn(programs(lambda program: measure(program, rate)), f", {rate}/s")


def lone():
    def measure(program):
        with running(program) as devnet:
            # All connect, and the first block takes a lease.
            time.sleep(1), transfers(devnet, 10)
            return transfers(devnet, options.count)
    floor = [options.program.with_name("measure"), "floor", "--validators", options.validators, "--count", options.count, "--json"]
    in_turn({**programs(measure), "floor": lambda: said(*floor)})


def restart():
    def measure(program):
        figures = {}
        with running(program) as devnet:
            for name, end in [("stopped_ms", devnet.stop), ("killed_ms", lambda: kill(devnet))]:
                transfers(devnet, 10), end(), devnet.start()
                figures[name] = transfers(devnet, 1)["max_ms"]
        return figures
    in_turn(programs(measure))


def rates():
    def measure(program, rate):
        with running(program) as devnet:
            run = bench(devnet, rate, "--accounts", 2000)
            validators = [process for process in run["processes"] if process["name"].startswith("validator")]
            return {**{key: run[key] for key in ["p50_ms", "p99_ms", "max_ms", "committed_per_s", "lost"]},
                    **{key: run[key] for key in run.keys() & {"pause_ms"}},
                    "of_signatures": run["committed_per_s"] / run["signatures_per_s"],
                    "cpu_us": median(process["cpu_us_per_committed"] for process in validators),
                    "rss_mib": max(process["rss_mib_max"] for process in validators),
                    "bytes_received": run["bytes_received"]}
    at_each_rate(measure)


def copies():
    """Votes come with every block, whatever it holds. So it counts what a byte more in each transaction adds."""
    def measure(program, rate):
        with running(program) as devnet:
            small, large = (bench(devnet, rate, "--accounts", 200, "--mix", "data", "--payload", size) for size in (1, 1025))
            return {"copies": (large["bytes_received"] - small["bytes_received"]) / 1024, "bytes_received": large["bytes_received"],
                    "p50_ms": large["p50_ms"]}
    at_each_rate(measure)


def way():
    with running(options.program, QUORATE_LOG="warn,quorate::way=trace", QUORATE_LOG_JSON="true") as devnet:
        time.sleep(1)
        whole = transfers(devnet, options.count)["p50_ms"]
        time.sleep(1)
        events = []
        for index in range(options.validators):
            for line in (devnet.directory / f"validator-{index}/node.log").read_text().splitlines():
                event = json.loads(line)
                if event["target"] == "quorate::way":
                    at = datetime.fromisoformat(event["timestamp"].replace("Z", "+00:00")).timestamp()
                    events.append((at, index, event.get("fields", event)["stage"]))
    times, began, seen = defaultdict(list), None, set()
    for at, index, stage in sorted(events):
        if (index, stage) == (0, "received"):
            began, seen = at, set()
        stage += " again" * ((index, stage) in seen)
        seen.add((index, stage))
        times["backup" if index else "primary", stage].append(1000 * (at - (began or at)))
    for (who, stage), all_ms in sorted(times.items(), key=lambda entry: median(entry[1])):
        if len(all_ms) > options.count / 2:
            print(f"| {median(all_ms):.2f} ms | {who} | {stage} |")
    print(f"the client waits {whole:.2f} ms, with this log; load average {os.getloadavg()[0]:.1f}")


def program(text):
    path = Path(text).resolve()
    if not path.with_name("measure").exists():
        raise argparse.ArgumentTypeError(f"there is no program `measure` beside {text}: see --help")
    return path


stories = {story.__name__: story for story in [lone, restart, rates, copies, way]}
parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("program", type=program)
parser.add_argument("story", choices=stories)
parser.add_argument("--old", type=Path, help="another version, measured in turn")
parser.add_argument("--validators", type=int, default=4)
parser.add_argument("--runs", type=int, default=5)
parser.add_argument("--count", type=int, default=200, help="lone transfers of a run")
parser.add_argument("--rates", type=int, nargs="+", default=[100, 1000], help="transfers a second")
parser.add_argument("--seconds", type=int, default=6, help="of a run at a rate")
parser.add_argument("--port", type=int, default=27700, help="the first of the devnet's")
options = parser.parse_args()
signal.signal(signal.SIGTERM, signal.default_int_handler)
try:
    stories[options.story]()
except KeyboardInterrupt:
    sys.exit(130)
