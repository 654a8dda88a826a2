"""Checks that a request can be approved and stopped although a board, a node or a colleague misbehaves."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from devnet import FIRST_PORT, free_ports, post
from inbox_boards import call, send_unchecked
from office import Office, repeated
from signing import Key


def a_dropped_withdrawal_is_a_failure(office: Office) -> None:
    class DroppingNode(BaseHTTPRequestHandler):
        """Forwards reads to the node, but drops transactions and claims that their nonces are used."""

        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["content-length"]))
            error = {"code": 1, "message": "no history", "data": {"reason": "no_history"}}
            is_read = self.path == "/" and not json.loads(body)["method"].startswith(("broadcast", "tx"))
            response = post(office.net.url, json.loads(body)) if is_read else {"jsonrpc": "2.0", "id": 1, "error": error}
            self.send_response(200 if self.path == "/" else 410)
            self.end_headers()
            self.wfile.write(json.dumps(response).encode())

        def log_message(self, *_: object) -> None:
            pass

    request = office.request("DROPPED-1", "1 EUR")["id"]
    with ThreadingHTTPServer(("127.0.0.1", free_ports(FIRST_PORT + 10, 1)), DroppingNode) as node:
        threading.Thread(target=node.serve_forever, daemon=True).start()
        dropping = {"QUORATE_RPC": f"http://127.0.0.1:{node.server_port}"}
        assert office.inbox(0, "show", request, **dropping)["state"] == "waiting"
        office.refusal(0, "cancel", request, "--key", office.clerk, **dropping)
        office.refusal(0, "cancel", "--all", "--key", office.clerk, **dropping)
        node.shutdown()
    assert office.inbox(0, "cancel", request, "--key", office.clerk)["state"] == "withdrawn"


def a_missing_request_can_be_withdrawn(office: Office) -> None:
    request = office.request("MISSING-1", "1 EUR")["id"]
    office.inbox(0, "approve", request, *repeated("--key", office.approvers[:2]), "--yes", "--no-submit")
    (file,) = office.board.glob(f"{request}.*")
    copy = file.rename(office.machines[1] / "missing.json")
    assert "may still be paid" in office.refusal(0, "cancel", request, "--key", office.clerk)
    assert office.inbox(0, "cancel", "--all", "--key", office.clerk, QUORATE_BOARD="")["withdrawn"] >= 1
    assert "withdrawn" in office.refusal(1, "submit", copy)
    assert send_unchecked(office, copy) != "success"


def strangers_signatures_block_no_approval(office: Office) -> None:
    request = office.request("CROWDED-1", "1 EUR")["id"]
    message = b"quorate/payment-request-decline/1\0" + bytes.fromhex(request)
    strangers = [Key(bytes([number])) for number in range(32)]
    signatures = [{"kind": "ed25519", "key": key.public, "signature": key.sign(message).hex()} for key in strangers]
    copy = json.loads(call(office, "GET", f"/board/{request}")[1])
    # Each time, the strangers take all the room that the approvals have left.
    for approvals, board in enumerate((office.url, str(office.board))):
        copy["declines"] = [{"reason": "", "signature": signature} for signature in signatures[approvals:]]
        assert call(office, "POST", "/board", json.dumps(copy).encode())[0] == 200
        assert len(json.loads(call(office, "GET", f"/board/{request}")[1])["declines"]) == 32 - approvals
        office.inbox(0, "approve", request, "--key", office.approvers[approvals], "--yes", "--no-submit", QUORATE_BOARD=board)
        assert office.inbox(1, "show", request)["weight"] == approvals + 1
    assert office.inbox(1, "submit", request)["state"] == "paid"


def only_own_terms_are_reused(office: Office) -> None:
    payment = office.payment("TERMS-1", "1 EUR")
    long = office.inbox(0, *payment, "--expires", "366d")["id"]
    short = office.inbox(0, *payment, "--expires", "1h")["id"]
    other = office.inbox(0, *payment[:-1], office.admin, "--key", office.approvers[0], "--expires", "366d")["id"]
    assert len({long, short, other}) == 3
    assert [office.inbox(1, "show", request)["weight"] for request in (long, short, other)] == [0, 0, 1]
    assert office.inbox(0, *payment, "--expires", "1h")["id"] == short
    rival = office.post_request("terms-1", "9 EUR")
    assert len([warning for warning in office.inbox(1, "show", rival["id"])["warnings"] if "TERMS-1" in warning]) == 3
    assert rival["short_id"] in office.command(1, "inbox", "approve", long, "--key", office.approvers[1], check=False).stderr


def another_spelling_is_not_paid_again(office: Office) -> None:
    request = office.request("SPELLING-1", "1 EUR")["id"]
    (office.machines[0] / "spelling.csv").write_text(f"to,amount,reference\n{office.signers[0]},1,spelling-1\n")
    options = ["--asset", "EUR", "--account", office.payer, "--key", office.clerk, "--check"]
    checked = office.command(0, "pay", "spelling.csv", *options, check=False)
    assert checked.returncode == 1 and "is in the request" in checked.stdout + checked.stderr, checked
    keys = repeated("--key", office.approvers[:2])
    assert "author's key first" in office.refusal(0, "cancel", request, *keys, "--key", office.clerk)
    rival = office.post_request("spelling-1", "1 EUR", to=office.signers[0])["id"]
    assert office.inbox(0, "approve", rival, *keys, "--yes", "--no-submit")["state"] == "approved"
    assert office.inbox(0, "approve", request, *keys, "--yes")["state"] == "paid"
    assert 'already used as "SPELLING-1"' in office.inbox(0, "show", rival)["warnings"][0]
    repeated_file = office.command(0, "pay", "spelling.csv", *options[:-1], "--yes", check=False)
    assert repeated_file.returncode == 1 and "already used as" in repeated_file.stdout, repeated_file
    assert office.inbox(0, "cancel", rival, "--key", office.clerk)["state"] == "withdrawn"
    assert 'already used as "SPELLING-1"' in office.refusal(0, *office.payment("spelling-1", "1 EUR"))


def a_spelling_that_was_used_after_the_request_is_refused(office: Office) -> None:
    requests = [office.post_request(reference, "1 EUR")["id"] for reference in ("CASE-1", "case-1")]
    keys = repeated("--key", office.approvers[:2])
    both = office.command(0, "inbox", "approve", *requests, *keys, "--yes", check=False)
    assert both.returncode == 1 and 'already used as "CASE-1"' in both.stderr, both
    assert [office.inbox(0, "show", request)["state"] for request in requests] == ["paid", "waiting"]
    first, second = (office.post_request(reference, "1 EUR")["id"] for reference in ("CASE-2", "case-2"))
    office.inbox(0, "approve", second, *keys, "--yes", "--no-submit")
    office.inbox(0, "approve", first, *keys, "--yes")
    assert 'already used as "CASE-2"' in office.refusal(0, "submit", second)


CHECKS = [
    a_dropped_withdrawal_is_a_failure,
    a_missing_request_can_be_withdrawn,
    strangers_signatures_block_no_approval,
    only_own_terms_are_reused,
    another_spelling_is_not_paid_again,
    a_spelling_that_was_used_after_the_request_is_refused,
]
