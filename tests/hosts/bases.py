#!/usr/bin/env python3
"""What bases, pruning and state transfer cost, on real processes. The program `measure` lies beside PROGRAM:
cargo build --release && cargo build --release -p quorate-measure

  bases.py PROGRAM wiped     1 million accounts, 100,000 blocks: a wiped validator comes back by state, under load
  bases.py PROGRAM blocks    catching up by blocks alone, against the rate at which they were made
  bases.py PROGRAM years     20 million transfers with pruning: the disk, and the time from a start to the first vote
  bases.py PROGRAM large     20 million accounts: commits before and while all four make a base (40 GB of disk)

It fails if a payment fails or is lost, or nodes contradict each other; times are only printed."""
import argparse
import shutil
import signal
import time

from members import (MILLION, PRUNE, all_heard, begin, change, folder, grow, has_signed, load, options, play, quorate,
                     report, seated, until, watch)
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


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
play(parser, wiped, blocks, years, large)
