#!/usr/bin/env python3
"""Proactive recovery on real processes. Their common wall clock leaps from turn to turn. The program `measure` and the example
`thief` lie beside PROGRAM: cargo build --release -p quorate -p quorate-measure --bins --example thief

  recovery.py PROGRAM table      1 million accounts: the stages of a recovery, and commits before and meanwhile
  recovery.py PROGRAM rounds     recoveries one after the other under load; memory, files and disk
  recovery.py PROGRAM intruded   each validator in turn is corrupted and robbed of its keys
  recovery.py PROGRAM unguarded  the same without recoveries: it must end in a fork
  recovery.py PROGRAM silent     one of four is silent while another recovers
  recovery.py PROGRAM primary    the primary is stopped, and killed

It fails if a payment fails or is lost, or nodes contradict each other; times are only printed."""
import argparse
import json
import os
import re
import shutil
import signal
import struct
import subprocess
import time
from pathlib import Path

from members import (MILLION, PRUNE, Member, all_heard, begin, example, folder, found, grow, has_signed, load, options, play,
                     quorate, report, seated, spawn, until, watch)
from watch import get, status

STAGES = ["shut_down", "restart", "check", "fetch", "new_keys"]
CLOCK, LOOT = folder / "clock", folder / "loot"


def share_a_clock():
    subprocess.run(["cc", "-shared", "-fPIC", "-O", "-o", folder / "clock.so", Path(__file__).with_name("clock.c")], check=True)
    CLOCK.write_bytes(bytes(8))
    os.environ.update(LD_PRELOAD=str(folder / "clock.so"), QUORATE_TEST_CLOCK=str(CLOCK))


def ahead():
    return struct.unpack("q", CLOCK.read_bytes())[0]


def leap(seconds):
    with CLOCK.open("r+b") as clock:
        clock.write(struct.pack("q", ahead() + max(0, round(seconds))))


def program_of(member):
    return folder / f"{member.name}.program"


def supervise(members, *settings, every="1h"):
    for member in members:
        vault, others = folder / f"{member.name}.identity", [other for other in seated if other is not member]
        (member.home / "keys/identity.json").rename(vault)
        program_of(member).symlink_to(Path(options.program).resolve())
        member.start(*settings, program=program_of(member), under=[
            options.program, "supervise", "--every", every, "--key", folder / "accounts/demo-2.json", "--via", others[0].url,
            "--sign-with", f"'{options.program}' keys sign --identity '{vault}'", "--"])
    all_heard()


def said(member):
    return json.loads(Path(f"{member.home}.supervisor/clean/notice.json").read_text())["supervised"]


def recover_now(member):
    return quorate("supervise", "--dir", f"{member.home}.supervisor", "--now")["last"]


def next_turn():
    """Lets the clock do it; gives who has recovered, and how."""
    member = min(seated, key=lambda one: said(one)["due_ms"])
    before = said(member)
    leap(before["due_ms"] / 1000 + 1 - time.time() - ahead())
    began = time.monotonic()

    def is_done():
        nonlocal began
        assert all(one.process.poll() is None for one in seated), f"a supervisor has ended; the logs are in {folder}"
        now = said(member)
        if not now["stage"] and now["last"] == before["last"] and time.monotonic() > began + 8:
            # It misses somebody, and waits for as long as it may.
            leap(before["due_ms"] / 1000 + before["every_ms"] / 4000 + 1 - time.time() - ahead())
            began = time.monotonic()
        return now["last"] != before["last"]
    until(f"{member.name} recovers", is_done, 240)
    return member, said(member)["last"]


def total(recovery):
    return sum(recovery[f"{stage}_ms"] for stage in STAGES) / 1000


def report_stages(recoveries):
    for stage in STAGES:
        report(stage, [one[f"{stage}_ms"] / 1000 for one in recoveries])
    report("total", list(map(total, recoveries)))


def one_supervised(*settings):
    share_a_clock()
    for member in seated[:3]:
        member.start(*settings)
    supervise(seated[3:], *settings, every="10y")


def table():
    grow(MILLION, PRUNE)
    one_supervised(*PRUNE)
    recoveries, usual, meanwhile = [], [], []
    print("blocks kept:", watch.height + 1 - get(seated[3].url, "/sync")["first_block"])
    for _ in range(options.runs):
        leap(601)
        with load(options.rate, 20) as figures:
            time.sleep(10)
        usual.append(figures)
        with load(options.rate, 120) as figures:
            recoveries.append(recover_now(seated[3]))
        meanwhile.append(figures)
    assert not any(one["mended"] for one in recoveries), recoveries
    report_stages(recoveries)
    for when, runs in (("usual", usual), ("meanwhile", meanwhile)):
        report(f"p99 {when}", [one["p99_ms"] for one in runs], "ms")
        report(f"committed {when}", [one["committed_per_s"] for one in runs], "tx/s")


def usage(pid):
    memory = re.search(r"VmRSS:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[1]
    return f"{int(memory) >> 10} MiB, {len(os.listdir(f'/proc/{pid}/fd'))} open"


def disk(path):
    counted = [subprocess.run(["du", "-s", unit, path], capture_output=True, text=True).stdout.split()[0] for unit in ("-m", "--inodes")]
    return "{} MiB in {}".format(*counted)


def rounds():
    """Clients use an observer, which never restarts: what it needs shows what grows with the epochs."""
    found(options.program)
    share_a_clock()
    observer, settings = Member(4), [*PRUNE, "--base-distance-bytes", 8 << 20]
    key = quorate("keys", "new", "--observer", "--home", observer.home)["network"]
    shutil.copy(folder / "genesis.json", observer.home)
    supervise(seated, *settings, "--peer", key)
    observer.start(*settings)
    until("the observer is let in", lambda: status(observer.url)["peers"] == 4)
    recoveries, pauses, first = [], [], seated[0]
    with load(options.rate, options.seconds + 120, [observer]):
        began = time.monotonic()
        while time.monotonic() < began + options.seconds:
            watch.longest_gap()
            member, recovery = next_turn()
            assert not recovery["mended"] and not any(said(one)["stage"] for one in seated), recovery
            recoveries.append(total(recovery))
            pauses.append(watch.longest_gap())
            if member is first:
                node = re.findall(r"started the node pid=(\d+)", first.log.read_text())[-1]
                print(f"| {time.monotonic() - began:.0f} s | supervisor {usage(first.process.pid)} | node {usage(node)} | "
                      f"observer {usage(observer.process.pid)} |",
                      *(f"{part} {disk(first.home / part)} |" for part in ("keys", "data/journal", "data/state")), flush=True)
    observer.stop()
    report(f"{len(recoveries)} recoveries", recoveries)
    report("longest pause in each", pauses)


def flip(path, first, step):
    with path.open("r+b") as file:
        written = file.read(1 << 20).rstrip(b"\0")
        for at in range(first, len(written) // 2, step):
            os.pwrite(file.fileno(), bytes([written[at] ^ 4]), at)


def pay(member):
    """Whether a payment is committed."""
    key = folder / "accounts/demo-1.json"
    command = [options.program, "tx", "transfer", "--key", key, "--to", json.loads(key.read_text())["public"], "--amount", "1"]
    return subprocess.run([*command, "--rpc", member.url, "--wait"], capture_output=True).returncode == 0


def thief_says(member):
    return [json.loads(line) for line in (LOOT / f"{member.name}.log").read_text().split("\n")[:-1]]


def break_into(member):
    """Gives the consensus key that a thief has from now on."""
    seat = seated.index(member)
    until("it has one key", lambda: len(list(member.home.glob("keys/*"))) == 2)
    shutil.copytree(member.home / "keys", LOOT / f"{seat}/keys")
    shutil.copy(folder / "genesis.json", LOOT)
    spawn(example("thief"), LOOT, seat, *(one.port for one in seated), stdout=(LOOT / f"{member.name}.log").open("w"))
    until("the thief is let in", lambda: any(line["peers"] for line in thief_says(member)))
    program_of(member).unlink()
    program_of(member).write_text(f"#!/bin/sh\ntouch '{LOOT}/ran'\n")
    program_of(member).chmod(0o755)
    flip(min(member.home.glob("data/journal/chain/*.journal")), 1000, 997)
    flip(member.home / "data/state/sled/db", 100, 101)
    return json.loads(next(LOOT.glob(f"{seat}/keys/consensus*")).read_text())["public"]


def convictions():
    """Epoch and seat of the evidence that any validator keeps."""
    names = (path.name for member in seated for path in member.home.glob("data/evidence/*"))
    return {tuple(map(int, re.findall(r"\d+", name)[:2])) for name in names}


def guarded(every):
    found(options.program)
    share_a_clock()
    supervise(seated, every=every)
    assert all(pay(seated[0]) for _ in range(20))


def intruded():
    """All others recover between two break-ins, so that no two stolen keys have ever shared an epoch."""
    guarded("1h")
    stolen, clean_since = set(), 0

    def is_next(member):
        all_said = list(map(said, seated))
        return (min(all_said, key=lambda one: one["due_ms"]) == said(member) and not any(one["stage"] for one in all_said)
                and all((one["last"] or {}).get("ended_ms", 0) >= clean_since for one in all_said))
    for member in seated:
        while not is_next(member):
            next_turn()
        theft = (status(member.url)["epoch"], seated.index(member))
        key = break_into(member)
        until("the thief is convicted", lambda: theft in convictions())
        recovered, recovery = next_turn()
        print(f"| {member.name} | {total(recovery):.1f} s | {'; '.join(recovery['mended'])} |", flush=True)
        assert recovered is member and "the program" in str(recovery["mended"]), recovery
        # The node may have repaired its journal before the recovery, which then does not report it.
        for path in (f"/blocks/{height}/results" for height in range(1, 21)):
            assert len({str(get(one.url, path, 10)["receipts"]) for one in seated}) == 1, path
        assert key not in str(get(member.url, "/validators")) and pay(member)
        # A node that fetches its ledger passes through the key's earlier epochs, where it counts as well.
        changes = [one for one in get(member.url, "/epochs?per_page=100", 10)["epochs"] if one["change"]]
        first, over = (next((one["epoch"] for one in changes if one["change"][how]["consensus"] == key), 0)
                       for how in ("joined", "left"))
        stolen |= {(epoch, theft[1]) for epoch in range(first, over)}
        clean_since = recovery["ended_ms"]
        until("the thief goes on in the next epoch", lambda: thief_says(member)[-1]["epoch"] >= over)
    next_turn()
    next_turn()
    until("no thief is let in", lambda: not any(thief_says(member)[-1]["peers"] for member in seated))
    assert convictions() <= stolen, "a stolen key has counted after its epoch"
    assert not any(line["fork"] for member in seated for line in thief_says(member)) and not (LOOT / "ran").exists()
    assert all(map(pay, seated)) and not watch.contradictions and not any(status(one.url)["halted"] for one in seated)
    print("all four were robbed, and nothing has forked")


def unguarded():
    guarded("10y")
    for member in seated[:3]:
        break_into(member)
    until("the thieves certify another block", lambda: any(line["fork"] for line in thief_says(seated[2])))
    until("the last honest validator halts", lambda: status(seated[3].url)["halted"])
    print("after the third break-in:", status(seated[3].url)["halted"])
    while seated:
        seated.pop().stop()


def silent():
    """The second pause is that of the new epoch, whose first primary may be the silent one."""
    found(options.program)
    one_supervised()
    seated.pop(2).stop()
    recoveries, restarts, epochs = [], [], []
    with load(options.rate, 40 * options.runs):
        for _ in range(options.runs):
            leap(601)
            time.sleep(2)
            watch.longest_gap()
            print("it leads:", status(seated[0].url)["primary"] == 3)
            asked = spawn(options.program, "supervise", "--dir", f"{seated[2].home}.supervisor", "--now", "--json",
                          stdout=subprocess.PIPE)
            until("it is stopped", lambda: said(seated[2])["stage"] not in (None, "shut down"))
            height = watch.height
            until("blocks are committed again", lambda: watch.height > height)
            restarts.append(watch.longest_gap())
            recoveries.append(json.loads(asked.communicate(timeout=120)[0])["last"])
            epochs.append(watch.longest_gap())
    report_stages(recoveries)
    report("nothing is committed, at the restart", restarts)
    report("nothing is committed, afterwards", epochs)


def primary():
    begin(options.program)
    pauses = {signal.SIGTERM: [], signal.SIGKILL: []}
    for how in list(pauses) * options.runs:
        leader = seated[status(seated[0].url)["primary"]]
        with load(options.rate, 15, [one for one in seated if one is not leader][:2]):
            watch.longest_gap()
            leader.stop(how)
            time.sleep(2)
            pauses[how].append(watch.longest_gap())
            height = watch.height
            leader.start()
            until("it votes", lambda: has_signed(leader, height))
    for how, figures in pauses.items():
        report(f"nothing is committed after {how.name}", figures)


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("--seconds", type=int, default=600, help="how long `rounds` goes on")
play(parser, table, rounds, intruded, unguarded, silent, primary)
