#!/usr/bin/env python3
"""What bases, pruning and state transfer cost, on real processes. The examples `grown` and `false_source` lie beside PROGRAM:
cargo build --release --workspace --bins --examples

  bases.py PROGRAM wiped     1 million accounts, 100,000 blocks: a wiped validator comes back by state, under load
  bases.py PROGRAM liars     the same without load, while one of its three sources lies
  bases.py PROGRAM blocks    catching up by blocks alone, against the rate at which they were made
  bases.py PROGRAM years     20 million transfers with pruning: the disk, and the time from a start to the first vote
  bases.py PROGRAM large     20 million accounts: commits before and while all four make a base (40 GB of disk)
  bases.py PROGRAM upgraded --old PROGRAM    an older program's folders get bases, and are pruned

It fails if a payment fails or is lost, or nodes contradict each other; times are only printed."""
import argparse
import json
import os
import shutil
import signal
import subprocess
import time

from members import (MILLION, PRUNE, all_heard, begin, change, example, folder, grow, has_signed, load, options, play, quorate,
                     report, seated, spawn, until, watch)
from watch import get, status


def start_all(settings):
    for member in seated:
        member.start(*settings)
    all_heard()


def sync(member):
    return get(member.url, "/sync", 10)


def wipe_ledger(member):
    member.stop(signal.SIGKILL)
    for part in ("state", "journal/chain"):
        shutil.rmtree(member.home / "data" / part)
    member.log.unlink()


def seconds_to_tip(member, began):
    until("it is at the tip", lambda: (status(member.url) or {}).get("height", 0) >= watch.height, 600)
    return time.monotonic() - began


def transactions(after, last):
    count = 0
    while last > after:
        blocks = get(seated[0].url, f"/blocks?min_height={after + 1}&max_height={last}", 10)["blocks"]
        count, last = count + sum(block["header"]["transaction_count"] for block in blocks), last - len(blocks)
    return count


def wiped():
    """The first time it loses its keys, too; a seat gets new ones only every ten minutes."""
    grow(MILLION, PRUNE)
    start_all(PRUNE)
    lost, times, rates, trust = seated[3], [], [], []
    for _ in range(options.runs):
        with load(options.rate, 240):
            wipe_ledger(lost)
            height, began = watch.height, time.monotonic()
            print("blocks above the base:", height - sync(seated[0])["bases"][-1]["height"])
            if not trust:
                shutil.rmtree(lost.home / "data")
                trust = change("new keys", seated[0], "renew", "--home", lost.home)["start_with"]
            lost.start(*PRUNE, *trust)
            times.append(seconds_to_tip(lost, began))
            print(f"at the tip after {times[-1]:.1f} s", flush=True)
            rates.append(transactions(height, watch.height) / times[-1])
            until("it votes", lambda: has_signed(lost, height))
    report("from the wipe to the tip", times)
    report("committed meanwhile", rates, "tx/s")
    print(*(line for line in lost.log.read_text().splitlines() if " snapshot" in line or "opened the" in line), sep="\n")


def liars():
    """Timed until the ledger is open at the base."""
    grow(MILLION, PRUNE)
    start_all(PRUNE)
    liar, lost, base = seated[2], seated[3], sync(seated[0])["bases"][-1]["height"]
    key = json.loads((liar.home / "keys/network.json").read_text())["public"]
    times = {lie: [] for lie in ("Entry", "Size", "Silence", "OtherBase", None)}
    for lie in list(times) * options.runs:
        wipe_ledger(lost)
        liar.stop()
        if lie:
            liar.process = spawn(example("false_source"), liar.home, liar.port + 1, lie)
        else:
            liar.start(*PRUNE)
        lost.start(*PRUNE)
        began = time.monotonic()
        until("it has the state", lambda: (status(lost.url) or {}).get("height", 0) >= base)
        times[lie].append(time.monotonic() - began)
        named = [line for line in lost.log.read_text().splitlines() if "no longer using this peer" in line]
        assert all(key in line for line in named) and bool(named) == bool(lie), (lie, named)
    for lie, figures in times.items():
        report(f"lie: {lie}", figures)


def blocks():
    """Without its consensus key it follows, as a new node does."""
    begin(options.program)
    with load(options.rate, 60):
        height, began = watch.height, time.monotonic()
        time.sleep(30)
        made = (watch.height - height) / (time.monotonic() - began)
    rates = []
    for _ in range(options.runs):
        wipe_ledger(seated[3])
        (seated[3].home / "keys/consensus.json").unlink(missing_ok=True)
        began = time.monotonic()
        seated[3].start()
        rates.append(watch.height / seconds_to_tip(seated[3], began))
    report(f"{watch.height} blocks, made at {made:.0f} a second", rates, "blocks/s")


def years():
    grow(["--accounts", 200_000, "--blocks", 100, "--transfers", 20_000_000], PRUNE)
    settings = ["--retain-blocks", 100_000]
    start_all(settings)
    for how in (signal.SIGTERM, signal.SIGKILL):
        times = []
        with load(options.rate, 120):
            for _ in range(options.runs):
                time.sleep(4)
                seated[3].stop(how)
                began, height = time.monotonic(), watch.height
                seated[3].start(*settings)
                until("it votes", lambda: has_signed(seated[3], height + 8))
                times.append(time.monotonic() - began)
        report(f"from the start after {how.name} to its signature in a certificate", times)
    while len(seated) > 1:
        seated.pop(0).stop()


def large():
    """The last base is removed, so that all four make it again from one of half the size. Its end is not waited for."""
    settings = [*PRUNE, "--index", "tx", "--base-distance-bytes", 980_000_000]
    grow(["--accounts", 20_400_000, "--blocks", 5_100], settings)
    settings += ["--scrub-interval-s", 0]

    def p99():
        result = quorate("bench", "--rpc", seated[0].url, "--rpc", seated[1].url, "--rate", options.rate, "--duration", 10,
                         "--key", folder / "accounts/demo-1.json", "--accounts", 200)
        assert not (result["failed"] or result["rejected"] or result["lost"])
        return result["p99_ms"]
    start_all(settings)
    p99()
    report("p99 before", [p99() for _ in range(options.runs)], "ms")
    for member in seated:
        member.stop()
        max(member.home.rglob("*.note")).unlink()
    start_all(settings)
    until("all make it", lambda: all(sync(member)["work"] for member in seated), 300)
    p99()
    report("p99 meanwhile", [p99() for _ in range(options.runs)], "ms")
    print(sync(seated[0])["work"])
    while seated:
        seated.pop().stop()


def upgraded():
    # The new program must not write format 9, because a member goes back to the old one.
    os.environ["QUORATE_COMPACT_JOURNAL"] = "false"
    begin(options.old)
    often, back, old = ["--base-distance-bytes", 50_000], seated[2], seated.pop()

    def restart(member, *settings, program=None):
        member.stop()
        member.start(*settings, program=program)
        height = watch.height
        until("it votes", lambda: has_signed(member, height))
    with load(options.rate, 240):
        until("the chain has a past", lambda: watch.height > 200)
        restart(back, *often)
        until("it has bases", lambda: len(sync(back)["bases"]) == 2)
        restart(back, program=options.old)
        print("the old program goes on in a folder with bases")
        for member in seated:
            restart(member, *often, "--retain-blocks", 1)
        until("blocks are pruned", lambda: all(sync(member)["first_block"] > 1 for member in seated))
        wipe_ledger(old)
        old.start(program=options.old)
        until("the old node is named", lambda: any(f'name="{old.name}" height=1 ' in one.log.read_text() for one in seated))
        restart(old, *often, "--retain-blocks", 1)
    seated.append(old)
    back.stop()
    refused = subprocess.run([options.old, "node", "--home", back.home], capture_output=True, text=True, timeout=60)
    assert refused.returncode == 1 and "format 7" in refused.stderr, refused
    print("of a pruned folder the old program says:", refused.stderr.strip())


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
play(parser, wiped, liars, blocks, years, large, upgraded)
