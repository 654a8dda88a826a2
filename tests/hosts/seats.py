#!/usr/bin/env python3
"""Seats of a devnet change under load, by the commands that members use; prints what each change costs.

  seats.py PROGRAM rounds          4 -> 7 -> 10 seats, three replaced, all keys renewed, back to 4 (R53 makes it wait 10 minutes)

It fails if a payment fails or is lost, nodes contradict each other, or an old key is left; times are only printed."""
import argparse
import shutil
import time

from members import Member, begin, change, folder, load, options, play, quorate, seated, until, watch
from watch import status

KEYS_KEPT_S = 600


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


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
play(parser, rounds)
