"""Checks the boards, the server and the commands of the inbox. `inbox.py` runs these checks."""

import contextlib
import http.client
import json
import os
import pty
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from devnet import ENVIRONMENT, ApiError
from office import FUNDS, SUPPLIER, Office, repeated
from signing import Key


def send_unchecked(office: Office, file: Path) -> str:
    """Sends the transaction of a request for one payment straight to the node. Returns its status, or the node's rejection."""
    request = json.loads(file.read_text())
    terms, plain = request["terms"], file.with_suffix(".plain")
    (payment,) = terms["payments"]
    options = ["--allow-unchecked-payees", "--to", payment["to"], "--asset", payment["asset"], "--amount", f"{payment['amount']} units"]
    options += ["--account", terms["payer"], "--idempotency-key", payment["reference"], "--out", plain, "--json"]
    transfer = json.loads(office.net.cli("tx", "transfer", *options).stdout)["says"]
    steps = [{"type": "require_time_before", "time_ms": terms["expires_ms"]}, *transfer["instructions"]]
    steps = [{**step, "actor": terms["payer"]} for step in steps]
    body = office.net.prepare(account=terms["carrier"], nonce=terms["nonce"], sponsor=terms["payer"], instructions=steps)
    signatures = [{"key": one["key"], "signature": one["signature"]} for one in request["signatures"][0]]
    signed = office.net.call("assemble_tx", body=body["body"], signatures=signatures)["tx"]
    try:
        return str(office.net.call("broadcast_tx_commit", tx=signed)["receipt"]["status"])
    except ApiError as error:
        return error.reason


def ids(listing: Any) -> set[str]:
    return {request["id"] for request in listing["requests"]}


def the_list_shows_what_awaits_a_key(office: Office) -> None:
    first, second, third = office.approvers
    request = office.request("LIST-1", "12.50 EUR", memo="Desk\x1b[2K")
    assert office.request("LIST-1", "12.50 EUR", memo="Desk\x1b[2K")["id"] == request["id"]
    office.inbox(0, "approve", request["short_id"], "--key", first, "--yes")
    office.inbox(1, "decline", request["short_id"], "--key", second, "--reason", "Too dear")
    locked, passphrase = office.directory / "locked.json", office.directory / "passphrase"
    passphrase.write_text("a long passphrase\n")
    office.net.cli("keys", "import", third, "--out", locked, "--encrypt", "--passphrase-file", passphrase)
    selections: list[tuple[list[object], bool]] = [
        (["--key", first], False),
        (["--key", first, "--all"], True),
        (["--signer", office.signers[1]], False),
        (["--key", locked], True),
        (["--key", office.clerk], False),
        (["--account", SUPPLIER], False),
    ]
    for options, is_listed in selections:
        assert (request["id"] in ids(office.inbox(1, "list", *options))) == is_listed, options
    text = office.command(0, "inbox", "list", "--key", locked).stdout
    assert all(words in text for words in (request["short_id"], "12.50 EUR to quorate1", "1 of 2", "Too dear", "Valid before")), text
    assert "\x1b" not in text
    unverified = office.net.cli("inbox", "show", request["id"], "--board", office.board)
    assert "the node is trusted" in unverified.stderr
    assert "32 to 64 digits" in office.refusal(0, "approve", request["id"][:31], "--key", third, "--yes")
    assert "has no payment request" in office.refusal(0, "show", "0" * 32)
    assert "is not a key of" in office.refusal(0, "approve", request["id"], "--key", office.clerk, "--yes")
    assert "pass --yes" in office.refusal(0, "approve", request["id"], "--key", third)
    unchecked = office.payment("LIST-3", "1 EUR", Key(b"nobody").public)
    unchecked.remove("--allow-unchecked-payees")
    assert "has no account" in office.refusal(0, *unchecked)
    assert "cannot send alone" in office.refusal(0, *office.payment("LIST-4", "1 EUR")[:-1], office.directory / "payer.json")
    assert "has no currency" in office.refusal(0, *office.payment("LIST-2", "2500"))
    assert "typing error" in office.refusal(0, *office.payment("LIST-2", "1 EUR", "quorate1typo"))
    assert "has none" in office.refusal(0, "cancel", request["id"], "--key", second)
    assert "2500" in office.refusal(0, *office.payment("LIST-2", "2500"), "--asset", office.euro())

    for answer, state in [("no", "waiting"), ("yes", "paid")]:
        keyboard, terminal = pty.openpty()
        os.write(keyboard, f"{answer}\n".encode())
        command: list[str | Path] = [office.net.program, "inbox", "approve", request["short_id"], "--board", office.board]
        command += ["--rpc", office.net.url, "--key", locked, "--passphrase-file", passphrase]
        asked = subprocess.run(command, stdin=terminal, capture_output=True, text=True, env=ENVIRONMENT, check=False, timeout=120)
        os.close(keyboard)
        os.close(terminal)
        assert "12.50 EUR to quorate1" in asked.stderr.split("Type yes")[0], asked.stderr
        assert office.inbox(0, "show", request["id"])["state"] == state


def a_file_is_signed_on_another_machine(office: Office) -> None:
    assert "pass --out" in office.refusal(0, *office.payment("FILE-1", "1 EUR"), QUORATE_BOARD="")
    request = office.inbox(0, *office.payment("FILE-1", "1 EUR"), "--out", "one.json", QUORATE_BOARD="")
    shutil.copy(office.machines[0] / "one.json", office.machines[1])
    for machine in (0, 1):
        assert office.inbox(machine, "approve", "one.json", "--key", office.approvers[machine], "--yes", QUORATE_BOARD="")["weight"] == 1
        assert office.inbox(machine, "post", "one.json")["weight"] == machine + 1
    office.inbox(0, "show", request["short_id"], "--out", "one.json")
    # This also shows that the copies which `send_unchecked` cannot pay are built correctly.
    assert send_unchecked(office, office.machines[0] / "one.json") == "success"
    assert office.inbox(1, "submit", request["short_id"])["state"] == "paid"
    assert "too late" in office.refusal(0, "cancel", request["id"], "--key", office.clerk)


def an_approval_outlasts_a_lack_of_funds(office: Office) -> None:
    request = office.request("LARGE-1", f"{FUNDS} EUR")
    assert "lacks" in office.refusal(0, "approve", request["id"], *repeated("--key", office.approvers[:2]), "--yes")
    assert office.inbox(0, "show", request["id"])["state"] == "approved"
    assert office.inbox(0, "cancel", request["id"], "--key", office.clerk)["state"] == "withdrawn"
    assert office.request("LARGE-1", "1 EUR")["state"] == "waiting"


def bad_files_hide_nothing(office: Office) -> None:
    board = office.directory / "drive"
    board.mkdir(0o770)
    on_drive = {"QUORATE_BOARD": str(board)}
    mask = os.umask(0o077)
    try:
        good, other = (office.inbox(0, *office.payment(f"DRIVE-{number}", "1 EUR"), **on_drive)["id"] for number in (1, 2))
    finally:
        os.umask(mask)
    assert {file.stat().st_mode & 0o777 for file in board.iterdir()} == {0o644}
    (original,) = board.glob(f"{good}.*")
    (board / f"{good}.cut.json").write_text(original.read_text()[:100])
    (board / f"{good}.changed.json").write_text(original.read_text().replace("DRIVE-1", "DRIVE-9"))
    shutil.copy(next(board.glob(f"{other}.*")), board / f"{good}.misnamed.json")
    (board / f"{good[:32]}{'0' * 32}.similar.json").write_text("{}")
    with (board / f"{'1' * 64}.huge.json").open("w") as huge:
        huge.truncate(2**32)
    os.mkfifo(board / f"{good}.pipe.json")
    (board / f"{'2' * 64}.link.json").symlink_to("missing")
    (board / "desktop.ini").write_text("")
    shutil.copy(Path(__file__).parents[2] / "node/apps/inbox/src/tests/request.json", office.directory / "foreign.json")
    foreign = (office.directory / "foreign.json").read_bytes()
    status, posted = call(office, "POST", "/board", foreign)
    assert status == 200, posted
    (file,) = office.board.glob(f"{json.loads(posted)['id']}.*")
    shutil.move(file, board)

    done = office.command(0, "inbox", "list", "--json", QUORATE_BOARD=str(board))
    assert ids(json.loads(done.stdout)) == {good, other}
    assert len(json.loads(done.stderr)["warnings"]) == 6, done.stderr

    for number in range(1000):
        (board / f"{number:064x}.filler.json").touch()
    full = office.refusal(0, *office.payment("DRIVE-3", "1 EUR"), **on_drive)
    assert "the board is full" in full and "The new request was withdrawn" in full, full
    with ThreadPoolExecutor() as pool:
        approvals = [pool.submit(office.inbox, 0, "approve", good[:32], "--key", key, "--yes", **on_drive) for key in office.approvers[:2]]
    assert "paid" in [approval.result()["state"] for approval in approvals]
    office.net.cli("inbox", "list", "--board", board)
    assert not (board / "finished").exists(), "an unverified state moves nothing"
    assert ids(office.inbox(0, "list", **on_drive)) == {other}
    assert not [file for file in board.glob(f"{good}.*") if file.is_file()]
    assert (board / "finished").stat().st_mode == board.stat().st_mode
    assert len(office.inbox(0, "show", good[:32], **on_drive)["signed"]) == 2
    assert "No such file" in office.refusal(0, "list", QUORATE_BOARD=str(board / "mistyped"))


def call(office: Office, method: str, path: str, body: bytes | None = None, token: str | None = None) -> tuple[int, bytes]:
    """Calls the inbox server, and returns the status and the body."""
    with contextlib.closing(http.client.HTTPConnection(office.url.split("/")[2], timeout=60)) as connection:
        connection.request(method, path, body, {"authorization": f"Bearer {office.token if token is None else token}"})
        response = connection.getresponse()
        return response.status, response.read()


def the_server_needs_its_token(office: Office) -> None:
    request = office.request("SERVER-1", "1 EUR")["id"]
    status = b'{"jsonrpc": "2.0", "id": 1, "method": "status", "params": {}}'
    for method, path, body in [("GET", "/board", None), ("GET", f"/board/{request}", None), ("POST", "/node/", status)]:
        assert [call(office, method, path, body, token)[0] for token in (None, "", office.token[:-1])] == [200, 401, 401], path
    assert [call(office, "GET", path, token="")[0] for path in ("/", "/genesis.json", "/settings.json")] == [200] * 3
    assert [call(office, "POST", path, status)[0] for path in ("/node/metrics", "/node/../v1/status", "/node/v1/status")] == [404] * 3
    assert "the token is missing or wrong" in office.refusal(0, "list", QUORATE_BOARD_TOKEN="wrong")
    assert "inbox server" in office.refusal(0, "list", QUORATE_BOARD=office.net.url)

    unsigned = call(office, "GET", f"/board/{request}")[1]
    office.inbox(0, "approve", request, "--key", office.approvers[0], "--yes")
    assert call(office, "POST", "/board", unsigned, "")[0] == 401
    assert call(office, "POST", "/board", unsigned.replace(b"SERVER-1", b"SERVER-2"))[0] == 400
    assert call(office, "POST", "/board", unsigned)[0] == 200
    assert office.inbox(1, "show", request)["weight"] == 1
    assert len(list(office.board.glob(f"{request}.*"))) == 1

    options = ["--board", office.board, "--board-token-file", office.directory / "inbox.token", "--listen", "0.0.0.0:1"]
    assert "without TLS" in office.refusal(0, "serve", *options)


def the_public_board_needs_no_server(office: Office) -> None:
    public, payer = {"QUORATE_BOARD": "public"}, ["--account", office.payer]
    assert not ids(office.inbox(1, "list", *payer, "--all", **public))
    for signer in office.signers[:2]:
        office.transact("register-account", "--address", signer, "--role", "member", "--key", office.admin)
    assert "everybody can read" in office.command(0, "inbox", *office.payment("PUBLIC-1", "1 GBP"), check=False, **public).stderr
    request = office.inbox(0, *office.payment("PUBLIC-1", "1 EUR"), **public)
    assert "--account" in office.refusal(1, "list", **public)
    assert ids(office.inbox(1, "list", *payer, "--key", office.approvers[0], **public)) == {request["id"]}
    for key, state in zip(office.approvers, ("waiting", "paid")):
        assert office.inbox(1, "approve", request["short_id"], *payer, "--key", key, "--yes", **public)["state"] == state


def a_proposal_closes_the_chain(office: Office) -> None:
    home, change = office.net.directory / "validator-0", office.directory / "closed.json"
    change.write_text('{"open": false}')
    office.net.cli("validator", "approve", "--parameters", change, "--home", home, "--key", office.admin)
    assert not office.inbox(0, "list")["proposals"]
    (proposal,) = office.inbox(0, "list", "--home", home, QUORATE_BOARD="")["proposals"]
    assert proposal["id"][:32] in office.command(0, "inbox", "list", "--identity", home / "keys/identity.json").stdout
    assert office.inbox(0, "show", proposal["id"][:32])["effect"] == proposal["effect"]
    assert "pass --home or --identity" in office.refusal(0, "approve", proposal["id"], "--key", office.admin, "--yes")
    office.inbox(0, "approve", proposal["id"][:32], "--home", home, "--key", office.admin, "--yes")
    assert not office.net.call("consensus_params")["open"]
    assert not office.inbox(0, "list", "--home", home)["proposals"]


def a_permissioned_chain_needs_a_setup(office: Office) -> None:
    author = office.directory / "author.json"
    office.transact("register-account", "--address", office.new_key(author), "--role", "member", "--key", office.admin)

    def payment(number: int) -> list[object]:
        return [*office.payment(f"CLOSED-{number}", "1 EUR")[:-1], author]

    assert "quorate inbox setup" in office.refusal(0, *payment(1))
    assert office.inbox(0, "setup", "--key", author, "--requests", 1, "--admin-key", office.admin)["added"] == 1
    office.inbox(0, *payment(1))
    assert "quorate inbox setup" in office.refusal(0, *payment(2))
    assert office.inbox(0, "setup", "--key", author, "--requests", 2, "--out", "setup.json")["written"] == 1
    office.transact("steps", office.machines[0] / "setup.json", "--key", office.admin)
    request = office.inbox(0, *payment(2))
    assert office.inbox(0, "approve", request["id"], *repeated("--key", office.approvers[:2]), "--yes")["state"] == "paid"


CHECKS = [
    the_list_shows_what_awaits_a_key,
    a_file_is_signed_on_another_machine,
    an_approval_outlasts_a_lack_of_funds,
    bad_files_hide_nothing,
    the_server_needs_its_token,
    the_public_board_needs_no_server,
    a_proposal_closes_the_chain,
    a_permissioned_chain_needs_a_setup,
]
