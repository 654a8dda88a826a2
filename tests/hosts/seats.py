#!/usr/bin/env python3
"""Seats of a devnet change under load, by the commands that members use; prints what each change costs.

  seats.py PROGRAM rounds          4 -> 7 -> 10 seats, three replaced, all keys renewed, back to 4 (R53 makes it wait 10 minutes)
  seats.py PROGRAM wiped           a validator's disk is wiped: the time from `renew` to its first signature
  seats.py PROGRAM upgraded --old PROGRAM    the first change on a chain that an older program began, and one node still runs

It fails if a payment fails or is lost, nodes contradict each other, or an old key is left; times are only printed."""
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

from watch import Watch, get, status

KEYS_KEPT_S = 600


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

    def start(self, *more, program=None):
        self.process = spawn(program or options.program, "node", "--home", self.home, "--rpc-listen", f"127.0.0.1:{self.port}",
                             "--p2p-listen", self.p2p, "--cache-bytes", 128 << 20, *more, stderr=self.log.open("a"))
        until(f"{self.name} answers", lambda: status(self.url))

    def stop(self, how=signal.SIGTERM):
        self.process.send_signal(how)
        self.process.wait()

    def secret(self):
        [key] = self.home.glob("keys/consensus*.json")
        return json.loads(key.read_text())["secret"]


def begin(program):
    """Four members, with the folders that this program's devnet makes."""
    devnet = spawn(program, "devnet", "--dir", folder, "--base-port", options.base_port, stdout=subprocess.PIPE,
                   stderr=subprocess.DEVNULL, text=True)
    next(line for line in devnet.stdout if line.startswith("ready"))
    devnet.terminate()
    devnet.wait()
    seated.extend(Member(index) for index in range(4))
    for member in seated:
        member.start(program=program)
    all_heard()


def all_heard():
    until("all hear each other", lambda: all(not get(member.url, "/health", 10)["absent"] for member in seated))


@contextmanager
def load(rate, seconds):
    """Through the first two members, which stay; for so many seconds at most, which are signed ahead."""
    bench = spawn(options.program, "bench", "--rpc", seated[0].url, "--rpc", seated[1].url, "--rate", rate, "--json",
                  "--duration", seconds, "--key", folder / "accounts/demo-1.json", "--accounts", 200,
                  stdout=subprocess.PIPE)
    start = watch.height
    until("the load has begun", lambda: watch.height > start + 20)
    time.sleep(1)
    yield
    assert bench.poll() is None, "the load has ended too early"
    bench.send_signal(signal.SIGINT)
    result = json.loads(bench.communicate(timeout=90)[0])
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


def approvals(*what):
    return [quorate("validator", "approve", *what, "--home", member.home, "--out", folder / f"{member.name}.yes",
                    "--rpc", seated[0].url)["file"] for member in seated]


def switch_off(member):
    until(f"{member.name} has erased its key", lambda: not list(member.home.glob("keys/consensus*")))
    member.stop()
    seated.remove(member)


def join(index, leaver=None):
    new = Member(index)
    card = quorate("keys", "new", "--home", new.home, "--name", new.name, "--address", new.p2p)["card"]
    shutil.copy(folder / "genesis.json", new.home)
    files = approvals(card, *(["--for", leaver.name] if leaver else []))
    new.start(*quorate("validator", "status", "--rpc", seated[0].url)["start_with"])
    until("it has caught up", lambda: (status(new.url) or {}).get("height", 0) + 10 >= watch.height, 300)
    change(f"{new.name} {f'replaces {leaver.name}' if leaver else 'joins'}", new, "join", *files, "--home", new.home)
    seated.append(new)
    if leaver:
        switch_off(leaver)


def renew(member):
    change(f"{member.name} has new keys", member, "renew", "--home", member.home)


def rounds():
    begin(options.program)
    with load(options.rate, 400):
        for index in range(4, 10):
            join(index)
        for index, leaver in enumerate([seated[2], seated[5], seated[9]], 10):
            join(index, leaver)
    print(f"a newcomer keeps its keys for {KEYS_KEPT_S} s: waiting", flush=True)
    time.sleep(KEYS_KEPT_S)
    with load(options.rate, 200):
        # In the order of seats, each seat leads the epoch that its own renewal begins: the hardest case.
        for member in seated:
            renew(member)
        for leaver in seated[2:8]:
            change(f"{leaver.name} leaves", seated[0], "remove", leaver.name, *approvals("--remove", leaver.name))
            switch_off(leaver)


def wiped():
    begin(options.program)
    with load(300, 1000):
        until("the chain is long", lambda: watch.height >= options.blocks, 3000)
    with load(options.rate, 240):
        lost, old = seated[3], seated[3].secret()
        lost.stop(signal.SIGKILL)
        # What is hardest: the old key is still there, without its record.
        shutil.rmtree(lost.home / "data")
        height, began = watch.height, time.monotonic()
        lost.start(*change(f"{lost.name} has new keys", seated[0], "renew", "--home", lost.home)["start_with"])

        def has_signed():
            commit = get(lost.url, "/commits/latest", 10)["commit"]
            return commit["epoch"] == 1 and any(one["validator"] == 3 for one in commit["signatures"])
        until("it has blocks", lambda: (status(lost.url) or {}).get("height"))
        until("a certificate has its signature", has_signed)
        print(f"from renew to its first signature in a certificate: {time.monotonic() - began:.1f} s, on {height:,} blocks")
    forms = [old.encode(), bytes.fromhex(old)]
    left = [path for path in lost.home.rglob("*") if path.is_file() and any(form in path.read_bytes() for form in forms)]
    assert not left, f"the old key is in {left}"


def upgraded():
    begin(options.old)
    last = seated[3]

    def upgrade(member):
        member.stop()
        member.start()
        all_heard()
    with load(options.rate, 240):
        for member in seated[:3]:
            upgrade(member)
        renew(seated[2])
        until("the others go on without it", lambda: watch.height > status(last.url)["height"] + 100)
        stands = status(last.url)
        assert stands["epoch"] == 0, "the old program has read the change"
        warnings = [line for line in last.log.read_text().splitlines() if "WARN" in line or "ERROR" in line]
        print(f"the old node stands at height {stands['height']} and says:", warnings[-1], sep="\n")
        upgrade(last)
        until("it votes again", lambda: status(last.url)["epoch"] == 1 and status(last.url)["voting"])
        join(4)
    seated[2].stop()
    refused = subprocess.run([options.old, "ledger", "stats", "--home", seated[2].home], capture_output=True, text=True)
    assert refused.returncode == 1, "the old program opens a folder that it cannot read"
    print("of a folder with a change the old program says:", refused.stderr.strip())


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
stories = {story.__name__: story for story in (rounds, wiped, upgraded)}
parser.add_argument("program")
parser.add_argument("story", choices=stories)
parser.add_argument("--old", help="the older program, for `upgraded`")
parser.add_argument("--rate", type=int, default=2000, help="transfers a second")
parser.add_argument("--blocks", type=int, default=10_000, help="the chain's length, for `wiped`")
parser.add_argument("--base-port", type=int, default=28100)
options = parser.parse_args()
if options.story == "upgraded" and not options.old:
    parser.error("`upgraded` needs --old")
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
folder, seated = Path(tempfile.mkdtemp(prefix="quorate-seats-")), []
watch = Watch([Member(index).url for index in range(2)])
stories[options.story]()
for member in seated:
    member.stop()
    quorate("ledger", "verify", "--home", member.home)
shutil.rmtree(folder)
print("all ledgers are whole")
