"""Validators on this machine, under load, for the campaigns `seats.py`, `bases.py` and `recovery.py`."""
import argparse
import atexit
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import contextmanager
from pathlib import Path
from statistics import median

from watch import Watch, get, status

PRUNE = ["--retain-blocks", 1000]
MILLION = ["--accounts", 1_000_000, "--blocks", 100_000]

options, seated, watch = argparse.Namespace(), [], Watch([])
folder = Path(tempfile.gettempdir()) / f"quorate-members-{os.getpid()}"


def until(what, holds, seconds=120):
    end = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > end:
            sys.exit(f"FAILED: {what} within {seconds} s; the logs are in {folder}")
        time.sleep(0.05)


def quorate(*arguments):
    done = subprocess.run([options.program, "--json", *map(str, arguments)], capture_output=True, text=True, timeout=300)
    if done.returncode:
        sys.exit(f"FAILED: {' '.join(map(str, arguments))}\n{done.stderr}the logs are in {folder}")
    return json.loads(done.stdout)


def spawn(*command, **pipes):
    process = subprocess.Popen(list(map(str, command)), **pipes)
    atexit.register(process.kill)
    return process


class Member:
    def __init__(self, index):
        self.name, self.port = f"validator-{index}", options.base_port + 2 * index
        self.home, self.url, self.p2p = folder / self.name, f"http://127.0.0.1:{self.port}", f"127.0.0.1:{self.port + 1}"
        self.log, self.process = folder / f"{self.name}.log", None

    def start(self, *more, program=None, under=()):
        self.process = spawn(*under, program or options.program, "node", "--home", self.home, "--p2p-listen", self.p2p,
                             "--rpc-listen", f"127.0.0.1:{self.port}", "--cache-bytes", 128 << 20, *more,
                             stdout=self.log.open("a"), stderr=subprocess.STDOUT)
        until(f"{self.name} answers", lambda: status(self.url))

    def stop(self, how=signal.SIGTERM):
        self.process.send_signal(how)
        self.process.wait()


def found(program):
    """Four members, with the folders that this program's devnet makes."""
    devnet = spawn(program, "devnet", "--dir", folder, "--base-port", options.base_port, stdout=subprocess.PIPE,
                   stderr=subprocess.DEVNULL, text=True)
    next(line for line in devnet.stdout if line.startswith("ready"))
    devnet.terminate()
    devnet.wait()
    seated.extend(Member(index) for index in range(4))


def begin(program):
    found(program)
    for member in seated:
        member.start(program=program)
    all_heard()


def example(name):
    return Path(options.program).parent / "examples" / name


def grow(past, settings):
    """Four members with the same ledger. What never changes of it is linked, not copied."""
    made = options.past or folder / "past"
    if not made.exists():
        command = [Path(options.program).with_name("measure"), "grown", "--dir", made, "--base-port", options.base_port, *past, *settings]
        subprocess.run(list(map(str, command)), check=True)
    shutil.copytree(made, folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("chain", "state"))
    seated.extend(Member(index) for index in range(4))
    first = made / "validator-0/data"
    sealed = {str(path) for path in [*sorted(first.glob("journal/chain/*.journal"))[:-1], *first.rglob("*.base")]}
    for member in seated:
        shutil.copytree(first, member.home / "data", dirs_exist_ok=True, ignore=shutil.ignore_patterns("votes*"),
                        copy_function=lambda old, new: (os.link if old in sealed else shutil.copy)(old, new))
    os.sync()


def report(what, figures, unit="s"):
    print(f"| {what} | median {median(figures):.2f} {unit} | {', '.join(f'{one:.2f}' for one in figures)} | "
          f"load {os.getloadavg()[0]:.1f} |", flush=True)


def all_heard():
    until("all hear each other", lambda: all(not get(member.url, "/health", 10)["absent"] for member in seated))


@contextmanager
def load(rate, seconds, through=None):
    """Through nodes that stay, or the first two members; for so many seconds at most, which are signed ahead. Gives its figures
    once it has ended."""
    nodes, result = [word for node in through or seated[:2] for word in ("--rpc", node.url)], {}
    bench = spawn(options.program, "bench", *nodes, "--rate", rate, "--json",
                  "--duration", seconds, "--key", folder / "accounts/demo-1.json", "--accounts", 200,
                  stdout=subprocess.PIPE)
    start = watch.height
    until("the load has begun", lambda: watch.height > start + 20)
    time.sleep(1)
    yield result
    assert bench.poll() is None, "the load has ended too early"
    bench.send_signal(signal.SIGINT)
    result.update(json.loads(bench.communicate(timeout=90)[0]))
    print({name: result[name] for name in ("committed", "committed_per_s", "failed", "rejected", "lost")}, flush=True)
    assert not (result["failed"] or result["rejected"] or result["lost"] or watch.contradictions), watch.contradictions


def change(what, asked, *arguments):
    """Runs a command that changes a seat; prints the longest time without a commit, until a second after it."""
    watch.longest_gap()
    began = time.monotonic()
    done = quorate("validator", *arguments, "--key", folder / "accounts/demo-2.json", "--rpc", asked.url)
    took = time.monotonic() - began
    time.sleep(1)
    print(f"| {what} | {done['validators']} seats | pause {watch.longest_gap():.2f} s | command {took:.1f} s | "
          f"load {os.getloadavg()[0]:.1f} |", flush=True)
    return done


def has_signed(member, since=0):
    """Whether its signature is in its latest certificate, of a height above this one."""
    now = status(member.url)
    if not now or now["height"] <= since:
        return False
    commit = get(member.url, "/commits/latest", 10)["commit"]
    return commit["epoch"] == now["epoch"] and any(one["validator"] == now["validator"] for one in commit["signatures"])


def play(parser, *stories):
    """Plays the story that the arguments name, and verifies the ledgers of those who are seated then."""
    stories = {story.__name__: story for story in stories}
    parser.add_argument("program")
    parser.add_argument("story", choices=stories)
    parser.add_argument("--rate", type=int, default=2000, help="transfers a second")
    parser.add_argument("--base-port", type=int, default=28100)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--past", type=Path, help="keeps the story's chain for the next time; on the disk of temporary files")
    parser.parse_args(namespace=options)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    folder.mkdir(0o700)
    watch.add([Member(index).url for index in range(2)])
    stories[options.story]()
    for member in seated:
        member.stop()
        quorate("ledger", "verify", "--home", member.home)
    shutil.rmtree(folder)
    print(f"{len(seated)} ledgers are verified")
