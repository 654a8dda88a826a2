#!/usr/bin/env python3
"""Checks governance through the chain's board: proposals without files, offline signing, hostile posts and validator set changes.

    tests/books/governance.py PROGRAM [--port PORT]
"""

import argparse
import contextlib
import http.server
import json
import os
import signal
import struct
import subprocess
import tempfile
import threading
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from devnet import (
    ENVIRONMENT,
    FIRST_PORT,
    NATIVE,
    Devnet,
    free_ports,
    post,
    run,
    started,
    until,
)
from workload import Account, Step, Workload, step

IV = struct.pack("<8I", 0x6A09E667, 0xBB67AE85, 0x3C6EF372, 0xA54FF53A, 0x510E527F, 0x9B05688C, 0x1F83D9AB, 0x5BE0CD19)
MIXES = [(0, 4, 8, 12), (1, 5, 9, 13), (2, 6, 10, 14), (3, 7, 11, 15), (0, 5, 10, 15), (1, 6, 11, 12), (2, 7, 8, 13), (3, 4, 9, 14)]
PERMUTATION = [2, 6, 3, 10, 7, 0, 4, 13, 1, 11, 12, 5, 9, 14, 15, 8]


def blake3(data: bytes, key: bytes = IV, flags: int = 0) -> bytes:
    """Hashes 1 to 1,024 bytes. The flag 16 selects the keyed mode, and 32 and 64 are the two steps of a key derivation."""
    assert 0 < len(data) <= 1024
    for start in range(0, len(data), 64):
        block = data[start : start + 64]
        place = (1 if start == 0 else 0) | (10 if start + 64 >= len(data) else 0)
        v = [*struct.unpack("<12I", key + IV[:16]), 0, 0, len(block), flags | place]
        words = list(struct.unpack("<16I", block.ljust(64, b"\0")))
        for _ in range(7):
            for index, (a, b, c, d) in enumerate(MIXES):
                x, y = words[2 * index : 2 * index + 2]
                for total, added, word, turned, bits in ((a, b, x, d, 16), (c, d, 0, b, 12), (a, b, y, d, 8), (c, d, 0, b, 7)):
                    v[total] = (v[total] + v[added] + word) % 2**32
                    mixed = v[turned] ^ v[total]
                    v[turned] = (mixed >> bits | mixed << 32 - bits) % 2**32
            words = [words[index] for index in PERMUTATION]
        key = struct.pack("<8I", *(v[index] ^ v[index + 8] for index in range(8)))
    return key


TOPIC = blake3(b"governance", blake3(b"quorate board topic", flags=32), 64)
MARKER = f"quorate/contract/0x{TOPIC.hex()}".encode()
CONTENTS = f"quorate/topic/0x{TOPIC.hex()}".encode()


def piece(text: bytes) -> bytes:
    """Returns the key of a short post."""
    return f"quorate/board/{blake3(blake3(text), TOPIC, 16).hex()}/0".encode()


def contents(poster: Account, posts: list[bytes]) -> list[Step]:
    """Returns the steps that list posts which never expire."""
    listings = b"".join(blake3(one) + struct.pack("<IQ", len(one), 2**63) for one in posts)
    entries = {MARKER: b"", CONTENTS: struct.pack("<I", len(posts)) + listings}
    return [step("put_data", namespace=poster, key=key, value=value) for key, value in entries.items()]


class Members:
    """Runs the commands of four members. The first has an account of its own, and the others share one."""

    def __init__(self, net: Devnet) -> None:
        self.net, self.files = net, net.directory.parent
        self.keys = [net.directory / f"accounts/demo-{number}.json" for number in (1, 2, 2, 2)]

    def home(self, member: int) -> Path:
        return self.net.directory / f"validator-{member}"

    def ask(self, *arguments: object) -> Any:
        return json.loads(self.net.cli("validator", *arguments, "--json").stdout)

    def fails(self, text: str, *arguments: object) -> None:
        done = self.net.cli("validator", *arguments, check=False)
        assert done.returncode != 0 and text in done.stderr, (done.stdout, done.stderr)

    def approve(self, member: int, *proposal: object) -> Any:
        return self.ask("approve", *proposal, "--home", self.home(member), "--key", self.keys[member], "--yes")

    def change(self, **parameters: int) -> list[object]:
        (self.files / "change.json").write_text(json.dumps(parameters))
        return ["--parameters", self.files / "change.json"]

    def sign(self, member: int, file: Path, *options: object) -> subprocess.CompletedProcess[str]:
        """Signs a proposal file into `offline.yes`."""
        keys = ["--identity", self.home(member) / "keys/identity.json", "--genesis", self.net.genesis]
        return run(self.net.program, "validator", "sign", file, *keys, "--out", self.files / "offline.yes", *options, check=False)

    def pending(self) -> list[Any]:
        """Returns the pending proposals, on which the command and the node must agree."""
        proposals: list[Any] = self.ask("proposals", "--genesis", self.net.genesis)["proposals"]
        assert self.net.call("proposals") == {"proposals": proposals, "complete": True, "trust": "node"}
        return proposals

    def posts(self, member: int) -> list[bytes]:
        address = json.loads(self.keys[member].read_text())["public"]
        rows = self.net.call("list_data", namespace=address, prefix=b"quorate/board/".hex())["items"]
        return [bytes.fromhex(self.net.call("data", namespace=address, key=row["key"])["value"]) for row in rows]

    def page(self) -> str:
        with urllib.request.urlopen(self.net.url + "/explorer/proposals") as response:
            return str(response.read().decode())


@contextlib.contextmanager
def lying_node(net: Devnet, port: int) -> Iterator[str]:
    """Relays a node's responses, but reports another current parameter."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            request = json.loads(self.rfile.read(int(self.headers["content-length"])))
            response = post(net.url, request)
            if request["method"] == "consensus_params" and not request["params"].get("prove"):
                response["result"]["max_ahead_ms"] = 2001
            body = json.dumps(response).encode()
            self.send_response(200)
            self.send_header("content-length", str(len(body)))
            self.send_header("connection", "close")
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: Any) -> None:
            pass

    with http.server.HTTPServer(("127.0.0.1", port), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{port}"
        server.shutdown()


def propose(members: Members, port: int) -> str:
    """Two members approve online, and a third exports the proposal."""
    assert members.ask("proposals", "--genesis", members.net.genesis) == {"proposals": []}
    assert "No proposal is pending" in members.page()
    members.fails("Send any transaction", "export", *members.change(window=9), "--out", members.files / "early.json")
    proposal: str = members.approve(0, *members.change(window=9))["id"][:32]
    online = ["--home", members.home(1), "--key", members.keys[1]]
    members.fails("pass --yes", "approve", "--proposal", proposal, *online)
    members.fails("at least 32", "approve", "--proposal", proposal[:8], *online)
    members.fails("Add --genesis", "approve", "--proposal", proposal, "--identity", members.home(1) / "keys/identity.json", "--yes")
    with lying_node(members.net, port) as url:
        members.fails("differ from the proven ones", "approve", "--proposal", proposal, *online, "--yes", "--rpc", url)
    assert members.approve(1, "--proposal", proposal, "--genesis", members.net.genesis)["approved"] == ["validator-0", "validator-1"]
    members.fails("1 more must approve", "apply", "--proposal", proposal, "--key", members.keys[0])
    page = members.page()
    assert all(text in page for text in ("window: 8 becomes 9", "2 of 3 approvals", "validator-0, validator-1", proposal)), page
    members.ask("export", "--proposal", proposal, "--out", members.files / "proposal.json")
    return proposal


def sign_offline(members: Members) -> None:
    """Signs while every node is stopped."""
    exported, edited = members.files / "proposal.json", members.files / "edited.json"

    def refused(text: str, file: Path, *options: object) -> None:
        done = members.sign(2, file, *options)
        assert done.returncode != 0 and text in done.stderr, done.stderr
        assert not (members.files / "offline.yes").exists()

    refused("pass --yes", exported)
    # The file tries to hide a second change, by claiming that the chain already has the value.
    file = json.loads(exported.read_text())
    file["instruction"]["parameters"]["max_ahead_ms"] = 2001
    edited.write_text(json.dumps(file))
    shown = members.sign(2, edited).stderr
    assert "max_ahead_ms: 2000 becomes 2001" in shown and "nobody yet" in shown, shown
    file["proofs"][0]["result"]["max_ahead_ms"] = 2001
    edited.write_text(json.dumps(file))
    refused("a proof in this file is invalid", edited, "--yes")
    edited.write_text(json.dumps({**file, "proofs": file["proofs"][1:]}))
    refused("has no proof of", edited, "--yes")
    assert set(file) == {"chain_id", "instruction", "proofs"}, "the file has no free text for the signer's screen"
    edited.write_text(json.dumps({**file, "chain_id": "11" * 32}))
    refused("is for chain", edited, "--yes")

    done = members.sign(2, exported, "--yes")
    assert done.returncode == 0 and "window: 8 becomes 9" in done.stderr and "validator-0, validator-1" in done.stderr, done.stderr
    approval = json.loads((members.files / "offline.yes").read_text())["instruction"]["approvals"][0]
    assert approval["time_ms"] == file["proofs"][0]["result"]["timestamp_ms"]


def apply(members: Members, proposal: str) -> None:
    """Posts the offline approval, and submits the proposal."""
    assert [one["approved"] for one in members.pending()] == [["validator-0", "validator-1"]]
    members.ask("post", members.files / "offline.yes", "--key", members.keys[2])
    assert len(members.approve(3, "--proposal", proposal)["approved"]) == 4
    assert "Ready to submit" in members.page()
    members.ask("apply", "--proposal", proposal, "--key", members.keys[3])
    assert members.net.call("consensus_params")["window"] == 9
    assert members.pending() == []
    members.fails("is pending", "apply", "--proposal", proposal)
    # The old file cannot be signed into a valid approval, although it is signed after the change.
    assert members.sign(3, members.files / "proposal.json", "--yes").returncode == 0
    members.fails("not valid now", "post", members.files / "offline.yes", "--key", members.keys[2])


def post_junk(members: Members, workload: Workload) -> None:
    """Junk, forged, stale and copied posts change nothing, and posters reclaim their storage."""
    stale = members.posts(1)
    members.approve(0, *members.change(window=10))
    (valid,) = members.posts(0)
    before = members.pending()
    assert [one["approved"] for one in before] == [["validator-0"]]

    other = bytes.fromhex(members.net.call("validators")["validators"][1]["identity"])
    # An approval ends with the validator's index, its time and its signature. The index is not signed.
    reseated = valid[:-74] + b"\1\0" + valid[-72:]
    edited = valid[:40] + bytes([valid[40] ^ 1]) + valid[41:]
    posts = [b"junk", valid, reseated, edited, other + valid[32:], other + reseated[32:], valid[:-1] + bytes([valid[-1] ^ 1]), *stale]
    forger, claimer, scribbler = (workload.new_account() for _ in range(3))
    workload.must(workload.admin, *(step("transfer", to=to, asset=NATIVE, amount=1, memo=b"") for to in (forger, claimer, scribbler)))
    workload.must(forger, *contents(forger, posts), *(step("put_data", namespace=forger, key=piece(one), value=one) for one in posts))
    workload.must(claimer, *contents(claimer, [valid]), step("put_data", namespace=claimer, key=piece(valid), value=b"other"))
    workload.must(scribbler, *contents(scribbler, []), step("put_data", namespace=scribbler, key=CONTENTS, value=b"\xff" * 100))
    assert members.pending() == before

    # Any account's copy keeps an approval on the board.
    workload.must(workload.admin, step("delete_data", namespace=workload.admin, key=piece(valid)))
    assert members.pending() == before


def upgrade(members: Members) -> None:
    """The guided upgrade needs no files. The member who completes one proposal signs the next."""
    for member in (0, 1, 2, 3):
        assert not members.ask("upgrade", "--home", members.home(member), "--key", members.keys[member])["complete"]
    assert members.net.call("rules")["version"] == 4
    (setting,) = members.pending()
    assert setting["approved"] == ["validator-2", "validator-3"] and "explicit_consent" in setting["effect"][0]["change"]
    members.ask("export", "--proposal", setting["id"], "--out", members.files / "proposal.json")
    assert members.sign(0, members.files / "proposal.json", "--yes").returncode == 0
    members.ask("post", members.files / "offline.yes", "--key", members.keys[0])
    assert members.ask("upgrade", "--key", members.keys[0])["complete"]


def change_validators(members: Members, port: int) -> None:
    """One validator joins and leaves again without approval files."""
    net, home = members.net, members.files / "newcomer"
    net.cli("keys", "new", "--home", home, "--name", "bank-e", "--address", f"127.0.0.1:{port + 1}")
    (home / "genesis.json").write_text(net.genesis.read_text())
    proposal = members.approve(0, home / "card.json")["id"]
    for member in (1, 2, 3):
        members.approve(member, "--proposal", proposal)
    assert "bank-e at" in members.page()
    command = [str(net.program), "node", "--home", str(home), "--rpc-listen", f"127.0.0.1:{port}", "--p2p-listen", f"127.0.0.1:{port + 1}"]
    command += members.ask("status")["start_with"]
    with (members.files / "newcomer.log").open("w") as log, subprocess.Popen(command, stdout=log, stderr=log, env=ENVIRONMENT) as node:
        try:
            own = ["--rpc", f"http://127.0.0.1:{port}"]
            until("the newcomer responds", lambda: net.cli("validator", "status", *own, check=False).returncode == 0)
            assert members.ask("join", "--home", home, "--key", members.keys[1], *own)["validators"] == 5
            until("the node has the change", lambda: net.call("validators")["total"] == 5)
            members.fails("no approval of this change", "remove", "bank-e", "--key", members.keys[0])
            proposal = members.approve(0, "--remove", "bank-e")["id"]
            for member in (1, 2):
                members.approve(member, "--proposal", proposal)
            members.ask("export", "--proposal", proposal, "--out", members.files / "proposal.json")
            assert members.sign(3, members.files / "proposal.json", "--yes").returncode == 0
            members.ask("post", members.files / "offline.yes", "--key", members.keys[3])
            assert members.ask("remove", "bank-e", "--key", members.keys[0])["validators"] == 4
        finally:
            node.terminate()
    assert members.pending() == []


def flood(members: Members, workload: Workload) -> None:
    """Invented posts cause no warning. A validator's flood of proposals is reported, and hides no other approval."""
    members.approve(1, *members.change(window=11))
    junk = [struct.pack("<I", number) for number in range(256)]
    accounts = [workload.new_account() for _ in range(9)]
    workload.must(workload.admin, *(step("transfer", to=to, asset=NATIVE, amount=1, memo=b"") for to in accounts))
    for account in accounts:
        workload.must(account, *contents(account, junk))
    assert [one["approved"] for one in members.pending()] == [["validator-1"]]
    for window in range(20, 37):
        members.approve(0, *members.change(window=window))
    assert "may be incomplete" in members.page()
    done = members.net.cli("validator", "proposals")
    assert "window: 9 becomes 11" in done.stdout and "valid ones may be missing" in done.stderr


def withhold_unsafe_quorum(members: Members) -> None:
    """While a validator is down, the approval that would let anybody halt it or the chain is not posted."""
    net = members.net
    os.kill(net.pids[2], signal.SIGTERM)
    until("the validator is missed", lambda: not members.ask("status")["seats"][2]["voting"])
    last = ["--home", members.home(1), "--key", members.keys[1]]
    for proposal, why in ((["--remove", "validator-1"], "validator-2 cannot vote"), (["--rules", 4], "validator-2 is not connected")):
        members.approve(0, *proposal)
        members.fails(why, "approve", *proposal, *last)
    assert [len(one["approved"]) for one in members.pending()] == [1, 1]
    assert len(members.approve(1, "--rules", 4, "--without", "validator-2")["approved"]) == 2
    # The other approval could be among the posts that a reader leaves out.
    for window in range(20, 36):
        members.approve(0, *members.change(window=window))
    members.fails("too full to tell", "approve", "--remove", "validator-1", *last)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("--port", type=int, default=FIRST_PORT, help="the first port to try")
    options = parser.parse_args()
    program, port = options.program.resolve(), free_ports(options.port, 11)
    with tempfile.TemporaryDirectory() as directory:
        home = Path(directory, "net")
        with started(program, home, 4, port, "--protocol-version=3", QUORATE_HISTORY="false") as net:
            members = Members(net)
            proposal = propose(members, port + 10)
        sign_offline(members)
        print("ok  a proposal is signed offline", flush=True)
        with started(program, home, 4, port, QUORATE_HISTORY="false") as net:
            workload = Workload(net, 1, hostile=False)
            apply(members, proposal)
            print("ok  four members change a parameter", flush=True)
            post_junk(members, workload)
            print("ok  invalid posts are ignored", flush=True)
            upgrade(members)
            print("ok  the guided upgrade", flush=True)
            change_validators(members, port + 8)
            print("ok  a validator joins and leaves", flush=True)
            flood(members, workload)
            print("ok  a flood is reported", flush=True)
        with started(program, Path(directory, "outage"), 3, port, "--protocol-version=3") as net:
            withhold_unsafe_quorum(Members(net))
            print("ok  an unsafe quorum is not posted")


if __name__ == "__main__":
    main()
