"""Checks that a node delivers every event in order over TLS, through an outage, pruning and lost blocks. Run it with `check.sh`."""

import argparse
import hashlib
import json
import os
import shutil
import socket
import subprocess
import tarfile
import time
from pathlib import Path
from typing import Any

from node_process import Node, until
from receiver import Receiver

PRUNING = "retain_blocks = 1\nbase_distance_bytes = 10000"


def certificates(directory: Path) -> tuple[Path, Path]:
    """Creates a private certificate authority and a receiver's identity, and returns their files."""
    new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1"
    leaf = "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE -CA ca.pem -CAkey ca.key"
    for options in ("-subj /CN=ca -keyout ca.key -out ca.pem", f"-subj /CN=books -keyout key.pem -out leaf.pem {leaf}"):
        subprocess.run(f"{new} {options}".split(), cwd=directory, check=True, capture_output=True)
    identity = directory / "identity.pem"
    identity.write_text((directory / "leaf.pem").read_text() + (directory / "key.pem").read_text())
    return directory / "ca.pem", identity


def add(node: Node, name: str, receiver: Receiver, *options: str | Path) -> str:
    """Adds a webhook, and gives the receiver its secret. Returns the command's warning, or the empty string."""
    added = node.cli("webhook", "add", name, "--url", receiver.url, *options)
    receiver.secret = added["secret"]
    return added["warning"] or ""


class Checks:
    """The scenarios. They run in order on one chain."""

    def __init__(self, node: Node, directory: Path) -> None:
        self.node, self.directory = node, directory
        self.ca, identity = certificates(directory)
        self.books = Receiver(node.port + 4, identity)
        self.blocks = Receiver(node.port + 5)
        self.other = Receiver(node.port + 6)
        #: A receiver that accepts connections and never responds.
        self.silent = socket.create_server(("127.0.0.1", node.port + 7))
        self.observer = Node(node.program, node.home.with_name("observer"), node.port + 2)

    def setup(self) -> None:
        """Adds webhooks to a stopped node, and tries the commands with bad input."""
        node = self.node
        add(node, "books", self.books, "--since", "0", "--receiver-ca", self.ca)
        add(node, "blocks", self.blocks, "--since", "0", "--query", "type = block")
        node.cli("webhook", "add", "silent", "--since", "0", "--url", f"http://127.0.0.1:{node.port + 7}")
        assert node.cli("webhook", "test", "books")["status"] == 204
        assert node.status("books")["status"] == "not_applied"
        file = node.home / "webhooks.toml"
        assert file.stat().st_mode & 0o777 == 0o600

        again = ("webhook", "add", "--url", self.books.url)
        assert "already exists" in node.error(*again, "books", "--since", "0")
        assert "unknown type" in node.error(*again, "new", "--query", "type = sold")
        assert "--since" in node.error(*again, "new")
        assert "no webhook named" in node.error("webhook", "remove", "new")
        for home in (node.home.parent, node.home / "missing"):
            assert "is not a node directory" in node.error(*again, "new", "--since", "0", "--home", home)
            assert "Check --home" in node.error("webhook", "remove", "books", "--home", home)
            assert not (home / "webhooks.toml").exists()
        node.cli(*again, "untrusted", "--since", "0")
        assert "certificate" in node.error("webhook", "test", "untrusted")
        node.cli("webhook", "remove", "untrusted")

        valid, secret = file.read_text(), self.books.secret
        for wrong in (f'["{secret}"', f'"{secret}"', f'["{secret}"]\n"{secret}" = 1', f'["{secret}!"]'):
            file.write_text(valid.replace(f'["{secret}"]', wrong))
            error = node.error("node")
            assert "webhooks.toml" in error and secret[6:] not in error, error
        file.write_text(valid)
        node.start()

    def outage(self) -> None:
        """Stops the receiver under load, and compares the payloads with the API's event stream afterwards."""
        node = self.node
        with node.under_load():
            seen = len(self.books.requests)
            until("events arrive", lambda: len(self.books.requests) > seen + 20)
            self.books.stop()
            until("the lag is visible", lambda: (node.metric("lag_seconds", "books") or 0) >= 1)
            assert node.metric("lag_blocks", "books") and node.metric("failures_total", "books")
            node.reaches("books", "retrying")
            height = node.height()
            until("another webhook is not delayed", lambda: self.blocks.events()[-1]["height"] > height)
            self.books.start()
            until("the backlog arrives", lambda: len(self.books.requests) > seen + 100)
        self.check_completeness()
        assert self.books.events() == self.poll("")
        assert self.blocks.events() == self.poll("type%3Dblock")

    def check_completeness(self) -> None:
        """Compares the deliveries with the blocks' sizes and with the nonces in the state, which pruning does not affect."""
        height = self.node.pay()
        until("the last block arrives", lambda: self.blocks.events()[-1]["height"] >= height)
        until("the last event arrives", lambda: self.books.events()[-1]["height"] >= height)
        blocks, events = self.blocks.events(), self.books.events()
        assert [block["height"] for block in blocks] == list(range(1, len(blocks) + 1))
        cursors = [f"{block['height']}.{index}" for block in blocks for index in range(block["transactions"])]
        assert [event["cursor"] for event in events] == cursors
        nonces: dict[str, list[int]] = {}
        for event in events:
            nonces.setdefault(event["transaction"]["account"], []).append(int(event["transaction"]["nonce"]))
        for account, used in nonces.items():
            assert used == list(range(int(self.node.get(f"/v1/accounts/{account}")["nonce"]))), account
        assert not self.books.invalid and not self.blocks.invalid, self.books.invalid + self.blocks.invalid
        requests = [request for request in self.books.requests if request.payload["type"] != "webhook.test"]
        assert len(self.books.connections) < len(requests) / 10, "connections are not reused"
        print(
            f"   {len(events)} transactions in {len(blocks)} blocks, none missed or out of order; {len(requests)} requests "
            f"verified, {len(requests) - len(events)} of them repeats; "
            f"first stored block {self.node.first_block()}"
        )

    def poll(self, query: str) -> list[Any]:
        """Returns all notices of the API's event stream that match a query."""
        notices, cursor, end = [], "0", str(self.node.height())
        while cursor != end:
            page = self.node.get(f"/v1/events/poll?query={query}&since={cursor}")
            notices += page["notices"]
            cursor = page["cursor"]
        return notices

    def responses(self) -> None:
        """Adds a webhook to the running node, and tries Retry-After, 410, a replay and a secret rotation."""
        node, other = self.node, self.other
        statuses = iter([503, 410])
        other.respond = lambda: next(statuses, 200)
        add(node, "other", other, "--query", "type = transferred")
        height = node.pay()
        node.reaches("other", "gone")
        first, second = other.requests
        assert first.id == second.id and first.timestamp < second.timestamp
        assert node.stop() == 0, "a silent receiver must not keep the node from stopping"
        node.start()
        assert node.metric("stopped", "other") == 1 and len(other.requests) == 2

        new_secret = node.cli("webhook", "rotate-secret", "other")["secret"]
        node.cli("webhook", "resume", "other")
        until("delivery resumes", other.events)
        assert [event["height"] for event in other.events()] == [height] and other.requests[-1].signatures == 2
        other.secret = new_secret
        other.requests.clear()
        node.cli("webhook", "rotate-secret", "other", "--finish")
        node.cli("webhook", "resume", "other", "--since", "0")
        transfers = self.poll("type%3Dtransferred")
        until("the replay ends", lambda: len(other.events()) >= len(transfers))
        assert other.events() == transfers and other.requests[-1].signatures == 1 and not other.invalid
        node.cli("webhook", "remove", "other")
        until("the metrics are gone", lambda: node.metric("stopped", "other") is None)

    def make_prunable(self, height: int) -> None:
        """Brings the node to a state in which only a webhook can keep it from pruning the block at `height`."""
        node = self.node

        def snapshots() -> int:
            return sum(int(base["height"]) > height for base in node.get("/v1/sync")["bases"])

        with node.under_load():
            until("there are two newer snapshots", lambda: snapshots() >= 2)
        # Pruning also waits for a checkpoint of the state store, which a node writes when it stops.
        node.stop()
        # Proactive recovery deletes this directory too.
        shutil.rmtree(node.home / "data/consumers")
        node.start()

    def pruning_node(self) -> None:
        """Checks that pruning waits for a webhook until it is removed or has caught up."""
        node = self.node
        node.stop()
        node.configure(PRUNING)
        node.start()
        self.books.stop()
        wanted = node.pay()
        self.make_prunable(wanted)
        assert node.first_block() == 1, "the silent webhook holds all blocks"
        node.cli("webhook", "remove", "silent")
        until("the webhook is removed", lambda: node.status("silent") is None)
        assert node.first_block() <= wanted
        self.books.start()
        node.cli("webhook", "resume", "books")
        until("pruning continues", lambda: node.first_block() > wanted)
        self.check_completeness()

    def expect_loss(self, node: Node, first_missing: int) -> None:
        """Checks that the webhook `late` reports missing blocks, and continues only when the operator skips them."""
        node.reaches("late", "blocks_lost")
        # After a state sync, the status can be written before the API listens again.
        until("the node responds", node.first_block)
        lost = node.status("late")["stopped"]
        assert lost["from"] == first_missing and lost["to"] == node.first_block() - 1, lost
        until("the metric shows the stop", lambda: node.metric("stopped", "late") == 1)
        assert f"webhook delivery has stopped, because blocks {first_missing} to" in node.log.read_text()
        assert f"--since {lost['to']}" in node.error("webhook", "resume", "late")
        assert not self.other.requests
        node.cli("webhook", "resume", "late", "--since", str(lost["to"]))
        self.expect_blocks(lost["to"] + 1)

    def expect_blocks(self, first: int) -> None:
        """Commits a block, and checks that the webhook `late` has received all blocks from `first` up to it."""
        height = self.node.pay()
        until("delivery continues", lambda: any(block["height"] >= height for block in self.other.events()))
        heights = [block["height"] for block in self.other.events()]
        assert heights == list(range(first, heights[-1] + 1)), heights

    def lost_blocks(self) -> None:
        """Asks for blocks that do not exist yet, and for blocks that are pruned already."""
        node = self.node
        self.other.requests.clear()
        for since, warning in ((10**9, "not a date"), (node.height(), "")):
            done = node.run("webhook", "add", "trial", "--url", self.other.url, "--since", str(since))
            assert done.returncode == 0 and warning in done.stderr and bool(done.stderr) == bool(warning), done.stderr
            node.cli("webhook", "remove", "trial")
        node.cli("webhook", "add", "trial", "--url", self.other.url, "--since", str(10**9))
        assert "not a date" in node.cli("webhook", "resume", "trial", "--since", str(10**9 + 1))["warning"]
        until("the node warns", lambda: any("is ahead" in line and str(10**9 + 1) in line for line in node.log.read_text().splitlines()))
        node.cli("webhook", "remove", "trial")
        assert "blocks_lost" in add(node, "late", self.other, "--since", "0", "--query", "type = block")
        self.expect_loss(node, 1)
        node.cli("webhook", "remove", "late")
        until("the webhook is removed", lambda: node.status("late") is None)

    def leave_observer_behind(self) -> int:
        """Stops the observer until the validator has pruned its next block, and returns its webhook's next block."""
        self.observer.stop()
        wanted = int(self.observer.status("late")["cursor"]) + 1
        height = self.node.pay()
        self.make_prunable(height)
        until("the validator prunes the observer's next block", lambda: self.node.first_block() > height)
        self.other.requests.clear()
        return wanted

    def state_sync(self) -> None:
        """Runs an observer whose webhook needs blocks that no peer has. The observer must catch up nevertheless."""
        observer = self.observer
        key = observer.cli("keys", "new", "--observer", "--home", observer.home)["network"]
        shutil.copy(self.node.home / "genesis.json", observer.home)
        observer.configure(f'rpc_listen = "127.0.0.1:{observer.port}"\np2p_listen = "127.0.0.1:{observer.port + 1}"')
        observer.configure("state_transfer = true")
        self.node.stop()
        self.node.configure(f'peers = ["{key}"]')
        self.node.start()
        self.other.requests.clear()
        add(observer, "late", self.other, "--since", "0", "--query", "type = block")
        observer.start()
        self.expect_loss(observer, 1)
        first_missing = self.leave_observer_behind()
        observer.start()
        self.expect_loss(observer, first_missing)

    def backups(self) -> None:
        """Replaces the observer's ledger with a backup that is older than its webhook's cursor, and with a newer one."""
        observer, older, newer = self.observer, self.directory / "older.backup", self.directory / "newer.backup"
        first = self.other.events()[0]["height"]
        self.node.cli("backup", "create", "--to", older)
        self.expect_blocks(first)
        observer.stop()
        observer.restore(older)
        observer.start()
        self.expect_blocks(first)

        first_missing = self.leave_observer_behind()
        self.node.cli("backup", "create", "--to", newer)
        observer.restore(newer)
        observer.start()
        self.expect_loss(observer, first_missing)

        observer.stop()
        (observer.home / "data/webhooks.json").write_text("{")
        self.other.requests.clear()
        observer.start()
        assert "cannot load the webhook cursors" in observer.log.read_text()
        self.expect_blocks(observer.first_block())
        observer.stop()

    def supervisor(self) -> None:
        """Checks that only accepted webhooks are used, and that the cursors survive a proactive recovery."""
        node = self.node
        node.stop()
        identity = node.home / "keys/identity.json"
        node.start(node.program, "supervise", "--every", "10y", "--identity", identity, "--key", node.key, "--")
        supervise = ("supervise", "--dir", f"{node.home}.supervisor")
        self.books.stop()
        node.pay()
        assert node.cli(*supervise, "--now")["last"]["mended"] == []
        self.books.start()
        self.check_completeness()

        self.other.requests.clear()
        add(node, "other", self.other)
        height = node.pay()
        node.stop()
        node.start(node.program, "supervise", "--every", "10y", "--identity", identity, "--key", node.key, "--")
        assert node.metric("stopped", "other") is None and node.status("other")["status"] == "not_applied"
        assert list(node.cli(*supervise, "--accept", "webhooks")["changed"]) == ["webhooks.toml"]
        until("the accepted webhook gets the earlier event", self.other.events)
        assert self.other.events()[0]["height"] == height

    def secrets(self) -> None:
        """Checks that no secret and no URL path is in the log, the status or the support bundle."""
        bundle = self.directory / "bundle.tar.gz"
        self.node.cli("support-bundle", "--out", bundle)
        with tarfile.open(bundle) as archive:
            files = [archive.extractfile(member) for member in archive]
            texts = [file.read().decode() for file in files if file]
        assert any("quorate_webhook_lag_blocks{" in text for text in texts)
        texts += [self.node.log.read_text(), self.node.run("webhook", "list").stdout, json.dumps(self.node.status("books"))]
        assert not any(secret in text for text in texts for secret in ("whsec_", self.books.secret[6:], "path-token"))

    def holds(self) -> None:
        """Checks that a hold's beneficiary and arbiter get its creation and its decision, which another account sends."""
        node = self.node
        node.stop()
        node.start()

        def send(**step: object) -> Any:
            file = self.directory / "steps.json"
            file.write_text(json.dumps([step]))
            return node.cli("tx", "steps", file, "--key", node.key, "--yes")["receipt"]["events"][-1]

        accounts = json.loads((node.home.parent / "devnet.json").read_text())["accounts"]
        parties = {"beneficiary": accounts[1]["address"], "arbiter": b"quorate/evm/".hex() + "11" * 20}
        send(type="link_address", kind="account", id=parties["beneficiary"])
        self.observer.stop()
        receivers = [Receiver(self.observer.port + number) for number in range(2)]
        for (name, account), receiver in zip(parties.items(), receivers):
            add(node, name, receiver, "--query", f"account = {account}")
        digest = "0x" + hashlib.sha256(bytes(32)).hexdigest()
        hold = send(type="create_hold", asset="00" * 32, amount="5", digest=digest, deadline_ms=2**45, **parties)["logs"][0]["topics"][1]
        send(type="claim_hold", hold=hold, preimage="0x" + "00" * 32)
        until("both parties have both events", lambda: all(len(receiver.events()) == 2 for receiver in receivers))
        for receiver in receivers:
            actions = [(action["type"], action["hold"]) for event in receiver.events() for action in event["actions"]]
            assert actions == [("hold_created", hold), ("hold_claimed", hold)], actions


def main() -> None:
    """Runs the scenarios."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("directory", type=Path)
    parser.add_argument("--port", type=int, default=os.environ.get("QUORATE_TEST_PORT", "20000"), help="the first of 8 free ports")
    options = parser.parse_args()
    node = Node.create(options.program, options.directory, options.port)
    checks = Checks(node, options.directory)
    scenarios = [checks.setup, checks.outage, checks.responses, checks.pruning_node, checks.lost_blocks]
    scenarios += [checks.state_sync, checks.backups, checks.supervisor, checks.secrets, checks.holds]
    try:
        for scenario in scenarios:
            started = time.monotonic()
            scenario()
            print(f"ok {scenario.__name__} ({time.monotonic() - started:.1f} s)", flush=True)
    except BaseException:
        print(node.log.read_text()[-6000:], node.run("webhook", "list").stdout, sep="\n")
        raise
    finally:
        checks.observer.stop()
        node.stop()


if __name__ == "__main__":
    main()
