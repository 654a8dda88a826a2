#!/usr/bin/env python3
"""What a network of hosts survives under load: four validators and an observer, each with an address of its own.

tests/hosts/scenarios.py [WORD...]      all scenarios, or those with one of these words in their names; needs root

For each it prints the longest time without a commit, how long after the end of the fault all nodes commit again, and what
became of the transactions. Exits with 1 if one that was acknowledged is lost, the network does not recover, or nodes differ.
check.sh installs what is needed.
"""
import argparse
import atexit
import json
import os
import signal
import subprocess
import sys
import tempfile
import time

from containers import Containers
from namespaces import Namespaces
from shell import ROOT, run
from watch import Watch, get, status

PATIENCE_S = 120
HEIGHT_SPREAD = 20
VALIDATORS = [f"validator-{index}" for index in range(4)]


def primary(hosts):
    """Who leads, as most of those say that answer."""
    said = [seen["primary"] for seen in map(status, map(hosts.url, VALIDATORS)) if seen]
    return VALIDATORS[max(said, key=said.count)]


def kill_primary(hosts):
    node = primary(hosts)
    hosts.kill(node)
    time.sleep(5)
    hosts.start(node)


def cut(*nodes):
    def fault(hosts):
        gone = nodes or (primary(hosts),)
        for node in gone:
            hosts.cut(node)
        time.sleep(10)
        for node in gone:
            hosts.join(node)
    return fault


def pause(hosts):
    hosts.pause("validator-1")
    time.sleep(10)
    hosts.resume("validator-1")


def slow_link(hosts):
    hosts.slow("validator-2", "tbf", "rate", "1mbit", "burst", "32kbit", "latency", "400ms")
    time.sleep(10)
    hosts.slow("validator-2")


def wrong_clock(hosts):
    hosts.set_clock("validator-1", 3600)
    time.sleep(10)
    hosts.set_clock("validator-1", 0)


def full_disk(hosts):
    """Until the last byte, then free again. The node may end by it; one that runs is not started twice."""
    filler = f"{hosts.disk}/filler"
    run("dd", "if=/dev/zero", f"of={filler}", "bs=1M", check=False)
    time.sleep(10)
    os.remove(filler)
    hosts.start("validator-2")


def little_memory(hosts):
    hosts.memory("validator-3", 32)
    time.sleep(10)
    hosts.memory("validator-3")


def one_by_one(action):
    """The next goes when the one before is back at the tip."""
    def fault(hosts):
        for node in VALIDATORS:
            action(hosts, node)
            wait(lambda: at_one_height(hosts) and all_hear_each_other(hosts), f"{node} is back")
    return fault


def restart(hosts, node):
    hosts.stop(node)
    hosts.start(node)


def decide(hosts):
    """Three of four members move the chain to the latest version of the rules, or where it has that, set a parameter."""
    url = hosts.url("validator-3")
    wanted = ["--rules", "4"]
    if get(url, "/rules")["version"] == 4:
        wanted = ["--parameters", f"{hosts.folder}/change.json"]
        with open(wanted[1], "w") as file:
            json.dump({"max_idle_ms": 60_000}, file)
    approvals = [f"{hosts.folder}/{node}.yes" for node in VALIDATORS[:3]]
    for node, approval in zip(VALIDATORS, approvals):
        run(hosts.next_program, "validator", "approve", *wanted, "--identity", hosts.identity(node), "--out", approval, "--rpc", url)
        wanted = approvals[:1]
    run(hosts.next_program, "validator", "apply", *approvals, "--key", f"{hosts.folder}/account.json", "--rpc", url)
    # If its program is from before that version, it has stopped, and now goes on.
    hosts.upgrade("observer")


SCENARIOS = {
    "no fault": lambda hosts: time.sleep(10),
    "the primary is killed": kill_primary,
    "one is paused for 10 s": pause,
    "one is cut off for 10 s": cut("validator-3"),
    "two are cut off for 10 s": cut("validator-2", "validator-3"),
    "the primary is cut off for 10 s": cut(),
    "one has a link of 1 Mbit/s for 10 s": slow_link,
    "one clock is an hour ahead for 10 s": wrong_clock,
    "one disk is full for 10 s": full_disk,
    "one has no memory for 10 s": little_memory,
    "all restart, one by one": one_by_one(restart),
    "all are upgraded, one by one": one_by_one(lambda hosts, node: hosts.upgrade(node)),
    "the members decide on rules or parameters": decide,
}


def at_one_height(hosts):
    seen = [status(hosts.url(node)) for node in hosts.nodes]
    heights = [one["height"] for one in seen if one]
    # Under load heights differ by what is on its way.
    return len(heights) == len(hosts.nodes) and max(heights) - min(heights) <= HEIGHT_SPREAD


def all_hear_each_other(hosts):
    """What an operator looks at before the next is taken down."""
    try:
        return all(get(hosts.url(node), "/health")["present"] == len(VALIDATORS) for node in VALIDATORS)
    except OSError:
        return False


def wait(condition, what):
    """How many seconds it took."""
    since = time.monotonic()
    while not condition():
        if time.monotonic() - since > PATIENCE_S:
            raise SystemExit(f"FAILED: after {PATIENCE_S} s still not: {what}")
        time.sleep(0.05)
    return time.monotonic() - since


def load(hosts, options):
    urls = [word for node in VALIDATORS for word in ("--rpc", hosts.url(node))]
    command = [options.program, "bench", *urls, "--key", f"{hosts.folder}/account.json", "--rate", str(options.rate),
               "--duration", "600", "--clients", "2", "--accounts", "50", "--json"]
    bench = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, cwd=ROOT)
    atexit.register(bench.kill)
    return bench


def scenario(name, hosts, watch, options):
    bench, start = load(hosts, options), watch.height
    wait(lambda: watch.height > start + 50, "the load has begun")
    watch.longest_gap()
    SCENARIOS[name](hosts)
    # The nodes of a stalled chain are at one height too, so each must pass the height at which the fault ended.
    ended = watch.height
    recovered = wait(lambda: watch.height > ended + HEIGHT_SPREAD and at_one_height(hosts), f"all nodes commit again after: {name}")
    gap = watch.longest_gap()
    # What only a node has that was cut off, it tells the others within some seconds.
    time.sleep(8)
    bench.send_signal(signal.SIGINT)
    result = json.loads(bench.communicate(timeout=90)[0])
    print(f"| {name} | {gap:.1f} s | {recovered:.1f} s | {result['committed']:,} | {result['failed']} | {result['lost']} |", flush=True)
    return result["lost"] == 0 and result["failed"] == 0


def verify(hosts, watch, options):
    """What is wrong with the chain at the end. It must have all that a node ever called committed (S1, S2, S3), and each of its
    blocks a certificate (S6)."""
    def at_one_block():
        seen = [status(hosts.url(node)) for node in hosts.nodes]
        return all(seen) and len({one["block_hash"] for one in seen}) == 1

    # The chain goes on by empty blocks, as when a primary that is stopped below hands its view over (R58).
    with watch.lock:
        last, committed = watch.height, dict(watch.committed)
    wait(at_one_block, "all nodes have the same last block")
    # Each block has its parent's hash: with the last one all are the same.
    chain = blocks(hosts.url("observer"), last)
    wrong = [f"height {height} is not what it was" for height, (block, *_) in committed.items() if chain[height] != block]
    address = json.load(open(f"{hosts.folder}/account.json"))["public"]
    for node in hosts.nodes:
        run(options.program, "query", "account", address, "--genesis", f"{hosts.folder}/genesis.json", "--rpc", hosts.url(node))
    for node in hosts.nodes:
        hosts.stop(node)
        found = hosts.verify(node)
        if not found["whole"] or found["blocks_proven"] < last:
            wrong.append(f"{node}: {found}")
    return watch.contradictions + wrong


def blocks(url, last):
    """The hash of each block by its height."""
    found, page = {}, 100
    for first in range(1, last + 1, page):
        answer = get(url, f"/blocks?min_height={first}&max_height={min(first + page - 1, last)}", timeout=10)
        found |= {block["header"]["height"]: block["hash"] for block in answer["blocks"]}
    return found


def arguments():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("words", nargs="*", help="scenarios with one of these words in their names")
    parser.add_argument("--program", default=f"{ROOT}/target/release/quorate", help="the node (default: the release build)")
    parser.add_argument("--next", help="what it is upgraded to (default: the same)")
    parser.add_argument("--namespaces", action="store_true", help="without Docker, as where there is none")
    parser.add_argument("--rate", type=int, default=200, help="transactions a second (default: 200)")
    return parser.parse_args()


def main():
    options = arguments()
    # Whoever ends this, the hosts are taken down.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    unknown = [word for word in options.words if not any(word in name for name in SCENARIOS)]
    if unknown:
        sys.exit(f"no scenario is called {unknown[0]!r}; there are:\n" + "\n".join(SCENARIOS))
    wanted = [name for name in SCENARIOS if not options.words or any(word in name for word in options.words)]
    docker = not options.namespaces and subprocess.run(["docker", "info"], capture_output=True).returncode == 0
    if not docker and "one has no memory for 10 s" in wanted:
        wanted.remove("one has no memory for 10 s")
        print("without Docker no memory can be taken away: that scenario is left out")
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        hosts = (Containers if docker else Namespaces)(folder, options.program, options.next or options.program)
        try:
            hosts.up()
            watch = Watch([hosts.url(node) for node in hosts.nodes])
            wait(lambda: at_one_height(hosts), "the network is there")
            print("| scenario | longest time without a commit | all commit again after | committed | failed | lost |")
            print("| --- | --- | --- | --- | --- | --- |", flush=True)
            good = all([scenario(name, hosts, watch, options) for name in wanted])
            wrong = verify(hosts, watch, options)
        finally:
            hosts.down()
    print("\n".join(wrong) or "all nodes have the same blocks, each with its certificate, and nothing that was committed is gone")
    sys.exit(0 if good and not wrong else 1)


if __name__ == "__main__":
    main()
