#!/usr/bin/env python3
"""Checks a shared folder against its consistency model, with random operations of three members under failures.

In each round, every member picks FUSE, WebDAV or NFS, and a relay or validator is killed or cut off. A seed fixes the
members' choices and the failures, but not the timing. `history.py` has the rules, and `workload.py` the operations.
"""

import argparse
import contextlib
import itertools
import os
import random
import shutil
import signal
import subprocess
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from cable import Cable
from clients import Client, Mount, Nfs, WebDav
from history import History
from network import Network, detach, until
from workload import SHELVES, Workload

SKIPPED_STATUS = 77
MEMBERS = 3
ACTIONS_PER_ROUND = 150
PROTOCOLS = ["fuse", "webdav", "nfs"]
FAILURES = ["kill relay", "cut relay", "kill validator", "pause validator", "pause quorum"]
#: The faults of earlier releases that a debug build can put back. See `node/apps/files/src/faults.rs`.
FAULTS = ["listings", "moves", "conflicts", "renames", "appends"]
#: This is short, so that writes time out and their outcome is unknown.
PATIENCE_SECONDS = 2
FIRST_PORT = int(os.environ.get("QUORATE_TEST_PORT", "20000"))
NFS_PORTS = itertools.cycle(range(FIRST_PORT + 100, FIRST_PORT + 400))


class Member:
    """A member's two relay processes. After a restart, they have another mount point and other ports."""

    def __init__(self, network: Network, number: int) -> None:
        self.network, self.number, self.starts = network, number, 0
        self.cables = [Cable(url) for url in network.urls[number:] + network.urls[:number]]
        self.processes: list[subprocess.Popen[str]] = []
        self.start()

    def start(self) -> None:
        """Starts the relays."""
        self.starts += 1
        name, urls, port = f"member-{self.number}-{self.starts}", [cable.url for cable in self.cables], next(NFS_PORTS)
        patience = ["--patience", f"{PATIENCE_SECONDS}s"]
        mount, self.place = self.network.mount(name, self.number, *patience, urls=urls)
        listen = ["--listen", "127.0.0.1:0", "--nfs", f"127.0.0.1:{port}", "--password-file", self.network.password_file]
        server, ready = self.network.relay(name, "serve", *listen, *self.network.options(self.number, urls), *patience)
        self.processes, self.url = [mount, server], ready["url"]
        self.clients: dict[str, Client] = {"fuse": Mount(self.place), "webdav": WebDav(self.url), "nfs": Nfs(port, ready["nfs_path"])}

    def stop(self) -> None:
        """Kills the relays. The dead mount stays, so that its users get errors and not the directory below it."""
        for process in self.processes:
            process.kill()
            process.wait()

    def cut(self, is_cut: bool) -> None:
        """Cuts the relays off from all nodes, or connects them again."""
        for cable in self.cables:
            cable.is_cut = is_cut


class Campaign:
    """A network with its members, and an observer whose reads are strict."""

    def __init__(self, network: Network, seed: int) -> None:
        self.network, self.chance = network, random.Random(seed)
        # The third member has no account, so it sends from the folder's.
        third = network.quorate("keys", "account", "--out", network.key(2))["address"]
        writers = ["--writer", network.manifest()["accounts"][1]["address"], "--writer", third]
        trust = ["--genesis", network.genesis, "--rpc", ",".join(network.urls)]
        network.folder = network.quorate("files", "init", "--public", "--key", network.key(0), *writers, *trust)["folder"]
        self.observer = WebDav(network.serve("observer", 0, "--strict"))
        self.members = [Member(network, number) for number in range(MEMBERS)]
        self.counts: Counter[tuple[str, str]] = Counter()
        self.totals: Counter[str] = Counter()

    def prepare(self, directory: str, history: History) -> None:
        """Creates a round's directory. The last shelf is only listed while a relay is cut off."""
        self.observer.ask("MKCOL", directory)
        for shelf in range(SHELVES + 1):
            anchor = history.new_write(MEMBERS, f"the file of shelf {shelf}", 0)
            self.observer.ask("MKCOL", f"{directory}/shelf-{shelf}")
            self.observer.create(f"{directory}/shelf-{shelf}/anchor", anchor.data)
            anchor.is_acknowledged = True

    def fail(self, failure: str, backup: Workload) -> None:
        """Causes a failure, and ends it."""
        member, validator = self.chance.choice(self.members), self.chance.randrange(len(self.network.urls))
        seconds = self.chance.random() * 1.5 * PATIENCE_SECONDS
        if failure == "kill relay":
            member.stop()
            member.start()
        elif failure == "cut relay":
            client = WebDav(member.url)
            with contextlib.suppress(OSError):
                client.names(backup.directory)
            member.cut(True)
            began = time.monotonic()
            with contextlib.suppress(OSError):
                backup.list_shelf(client, "", SHELVES)
            time.sleep(max(0, began + seconds - time.monotonic()))
            member.cut(False)
        elif failure == "kill validator":
            self.network.kill(validator)
            time.sleep(seconds / 2)
            self.network.restart(validator)
        else:
            validators = self.network.manifest()["validators"]
            paused = self.chance.sample(validators, 2 if failure == "pause quorum" else 1)
            for number in (signal.SIGSTOP, signal.SIGCONT):
                for one in paused:
                    os.kill(one["pid"], number)
                time.sleep(seconds if number == signal.SIGSTOP else 0)

    def files(self, directory: str) -> dict[str, bytes]:
        """Reads all files below a directory."""
        found = {}
        for name in self.observer.names(directory):
            path = f"{directory}/{name}"
            found.update(self.files(path) if name.startswith("shelf-") else {path: self.observer.read(path)})
        return found

    def settled_files(self, directory: str) -> dict[str, bytes]:
        """Reads a directory until two reads agree, because writes that have timed out may still commit."""
        reads: list[dict[str, bytes]] = []

        def agree() -> bool:
            with contextlib.suppress(OSError):
                reads.append(self.files(directory))
            return len(reads) >= 2 and reads[-1] == reads[-2]

        until(f"{directory} can be read and stops changing", agree, 120)
        return reads[-1]

    def run_round(self, directory: str, failure: str) -> list[str]:
        """Runs one round, and returns its violations."""
        history = History()
        self.prepare(directory, history)
        protocols = [self.chance.choice(PROTOCOLS) for _ in self.members]
        workloads = [Workload(one, directory, history, random.Random(self.chance.random())) for one in range(MEMBERS + 1)]
        old_places = [member.place for member in self.members]

        def work(member: Member) -> None:
            for _ in range(ACTIONS_PER_ROUND):
                workloads[member.number].step(member.clients[protocols[member.number]])

        with ThreadPoolExecutor(MEMBERS) as threads:
            running = threads.map(work, self.members)
            time.sleep(self.chance.random())
            self.fail(failure, workloads[MEMBERS])
            list(running)
        for place in set(old_places) - {member.place for member in self.members}:
            detach(place)
        files = self.settled_files(directory)
        history.check_end(files)
        for workload in workloads:
            self.counts.update(workload.counts)
        self.totals["failures"] += 1
        self.totals["acknowledged writes"] += sum(write.is_acknowledged for write in history.writes.values())
        self.totals["conflict copies"] += sum("conflict copy" in path for path in files)
        return history.violations

    def run(self, operations: int) -> list[str]:
        """Runs rounds until the first violation, or until the members have sent that many file operations."""
        for number, failure in enumerate(itertools.cycle(FAILURES)):
            violations = self.run_round(f"round-{number}", failure)
            if violations or sum(self.counts.values()) >= operations:
                break
        print(f"{sum(self.counts.values())} operations,", ", ".join(f"{count} {what}" for what, count in self.totals.items()))
        for member in self.members:
            member.stop()
        return violations

    def check_progress(self) -> list[str]:
        """Returns the reasons for which a run without violations still proves nothing, or has damaged the folder."""
        problems: list[str] = self.network.fsck(0)["damage"]
        for protocol in sorted({protocol for protocol, _ in self.counts}):
            outcomes = {outcome: count for (of, outcome), count in self.counts.most_common() if of == protocol}
            print(f"  {protocol}:", ", ".join(f"{count} {outcome}" for outcome, count in outcomes.items()))
            if 2 * outcomes.get("done", 0) < sum(outcomes.values()):
                problems.append(f"most operations of {protocol} have failed")
        return problems


def main() -> int:
    """Runs the campaign, and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--operations", type=int, default=100_000)
    parser.add_argument("--fault", choices=FAULTS, help="put this fault back into a debug build, and succeed if it is found")
    options = parser.parse_args()
    if not (os.access("/dev/fuse", os.R_OK | os.W_OK) and shutil.which("fusermount3")):
        print("skipped: this needs /dev/fuse and fusermount3 (Debian: apt-get install fuse3)")
        return SKIPPED_STATUS
    os.environ["QUORATE_FILES_FAULT"] = options.fault or ""
    network = Network(options.program)
    campaign = Campaign(network, options.seed)
    violations = campaign.run(options.operations)
    if not violations and not options.fault:
        violations = campaign.check_progress()
    print("\n".join(violations[:10]) or "no violation")
    network.is_sound = bool(violations) == bool(options.fault)
    return 0 if network.is_sound else 1


if __name__ == "__main__":
    sys.exit(main())
