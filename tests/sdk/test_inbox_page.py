"""The inbox page in Chromium, with a virtual authenticator and a wallet.

A TLS proxy offers the page below a path, and a relay stands between the inbox server and the node. Both can be made to lie.

`QUORATE_INBOX_PAYMENTS=50` sets the number of requests that wait at once. `QUORATE_SCREENSHOTS=DIRECTORY` saves the manual's pictures.
"""

import base64
import hashlib
import importlib
import json
import os
import re
import sys
import threading
import urllib.request
from pathlib import Path
from types import SimpleNamespace

import pytest
from quorate import Address, LocalSigner

from browser import chromium
from inbox_page import ENTER, ESCAPE, Page, Relay, card, make_certificate
from network import PROGRAM, ROOT, free_ports, link_package, needs, until

# The back office is shared with the command line's tests.
sys.path.append(str(ROOT / "tests/books"))
back_office, inbox_scenario = map(importlib.import_module, ("office", "inbox"))

HOST = "pay.test"
WALLET_SECRET = hashlib.sha256(b"wallet").hexdigest()


def payee(name):
    return str(LocalSigner(hashlib.sha256(name.encode()).digest()).address)


@pytest.fixture(scope="module")
def ethers(tmp_path_factory):
    project = tmp_path_factory.mktemp("wallet")
    (project / "node_modules").mkdir()
    link_package(project, "ethers", "6.15.0")
    return (project / "node_modules/ethers/dist/ethers.umd.min.js").read_text()


@pytest.fixture(scope="module")
def site(tmp_path_factory, ethers):
    """An office whose payer has a passkey and a wallet besides its three key files, and needs two approvals."""
    needs("chromium", "chromedriver", "openssl")
    directory = tmp_path_factory.mktemp("office")
    certificate = directory / "proxy.pem"
    trust = make_certificate(certificate, HOST)
    with back_office.opened(PROGRAM, directory, free_ports()) as office, Relay(office.net.url) as node:
        # Only the second inbox server, which the page uses, reaches the node through the relay.
        direct = office.net.url, office.url
        office.net.url = f"http://127.0.0.1:{node.server_port}"
        with office.served(free_ports()), Relay(office.url, "/pay", certificate) as web, chromium(directory / "profile", trust) as browser:
            office.net.url, office.url = direct
            page = Page(browser, f"https://{HOST}:{web.server_port}/pay/")
            page.open(office.token)
            page.type("#passkey-label", "Alice")
            passkey = page.choose_key("Create a passkey")
            assert passkey in page.text("#your-key")
            keys = [passkey, page.install_wallet(ethers, WALLET_SECRET)]
            office.set_keys(keys)
            stored = json.loads(browser.run("return JSON.stringify(localStorage)"))
            yield SimpleNamespace(office=office, node=node, web=web, page=page, passkey=passkey, keys=keys, stored=stored, trust=trust)


@pytest.fixture
def office(site):
    return site.office


@pytest.fixture
def page(site):
    """The page as the passkey's owner left it, with an empty board and honest servers."""
    site.node.hook = site.web.hook = None
    for file in site.office.board.rglob("*.json"):
        file.unlink()
    site.page.browser.run("Object.assign(localStorage, arguments[0])", site.stored)
    site.page.resize(1280, 900)
    site.page.open()
    yield site.page
    assert site.page.errors() == []


def use_wallet(page, ethers):
    address = page.install_wallet(ethers, WALLET_SECRET)
    page.click("Your passkey")
    page.click("Use another key")
    assert page.choose_key("Connect a wallet") == address
    assert page.browser.run("return wallet.prompts") == 1, "the wallet makes a test signature"
    page.browser.run("Object.assign(wallet, { signed: [], prompts: 0, statuses: [] })")


def approve_by_command(office, request, *options, key=0):
    return office.inbox(0, "approve", request["id"], "--key", office.approvers[key], "--yes", *options)


def state_of(office, request):
    return office.inbox(0, "show", request["id"])


def test_a_passkey_approves_with_the_keyboard_and_the_last_approval_pays(site, office, page):
    memo = '<img src=x onerror="alert(1)"> & <b>'
    first = office.request("A-<i>1", "12.50 EUR", to=payee("a1"), memo=memo)
    last = office.request("A-2", "3 EUR", to=payee("a2"))
    approve_by_command(office, last)
    page.refresh()
    page.click("No answer from 5 approvers", card(first))
    for words in ("12.50 EUR", payee("a1"), "A-<i>1", memo, "0 of 2 approvals", "No answer (you)", site.passkey, first["short_id"]):
        assert words in page.text(card(first))
    assert "1 of 2 approvals" in page.text(card(last))
    assert not page.count("article :is(img, b, i)")

    page.tab_to(f"{card(first)} .primary")
    page.press(ENTER)
    assert payee("a1") in page.text("dialog")
    page.tab_to("dialog .primary")
    page.press(ENTER)
    assert page.outcome() == "Approved: 12.50 EUR. It needs more approvals."
    assert page.approve(last) == "Paid: 3.00 EUR."
    assert (office.balance(payee("a1")), office.balance(payee("a2"))) == (0, 300)
    page.refresh()
    assert page.text("#empty") == "Nothing awaits you."
    page.show("Waiting for others")
    assert "Approved (you)" in page.text(card(first))

    approve_by_command(office, first, "--no-submit")
    page.refresh()
    page.show("Awaiting you")
    page.click("Submit", card(first))
    assert page.confirm() == "Paid: 12.50 EUR."
    assert office.balance(payee("a1")) == 1250
    # This moves the finished requests aside on the board.
    office.inbox(0, "list", QUORATE_BOARD=str(office.board))
    page.open()
    page.show("Finished")
    assert page.text("article .title .tag").split() == ["Paid", "Paid"]


def test_a_fresh_browser_asks_for_the_token_finds_the_passkey_and_declines(site, office, page, tmp_path):
    request = office.request("B-1", "7 EUR", to=payee("b1"))
    (credential,) = page.browser.call(f"{page.browser.authenticator}/credentials")
    with chromium(tmp_path / "profile", site.trust) as browser:
        browser.call(f"{browser.authenticator}/credential", credential)
        fresh = Page(browser, page.url)
        fresh.open()
        fresh.type("#token", "wrong" + ENTER)
        until(lambda: "rejected this token" in fresh.text("#token-error"))
        fresh.type("#token", office.token + ENTER)
        fresh.settle()
        fresh.click("Connect a wallet")
        until(lambda: "has no wallet" in fresh.text("#notice"))
        fresh.click("Use my passkey")
        until(lambda: fresh.count(card(request)))
        assert fresh.browser.run("return document.querySelector('#key-name').textContent") == site.passkey

        fresh.click("Decline", card(request))
        fresh.type("#reason", "x" * 281)
        assert "at most 280 bytes" in fresh.confirm()
        fresh.type("#reason", "Not <b>our</b> order")
        assert fresh.confirm() == "Declined: 7.00 EUR."
        assert fresh.errors() == []
    assert [decline["reason"] for decline in state_of(office, request)["declined"]] == ["Not <b>our</b> order"]
    page.refresh()
    page.show("Waiting for others")
    assert re.search(r"Declined \(you\)\s+Not <b>our</b> order", page.text(card(request)))


def test_a_wallet_approves_a_file_and_continues_after_a_rejected_prompt(office, page, ethers):
    file = office.request_file([(payee(f"c{row}"), f"{row}.25", f"C-{row}") for row in range(1, 46)])
    approve_by_command(office, file)
    page.refresh()
    use_wallet(page, ethers)
    assert "45 payments, 1046.25 EUR" in page.text(card(file))
    page.click("Show 45 payments")
    assert page.count("tbody tr") == 25
    page.click("Next")
    assert page.count("tbody tr") == 20 and payee("c45") in page.text("tbody tr:last-child")
    page.type("input[type=search]", "c-17")
    assert page.count("tbody tr") == 1 and "17.25 EUR" in page.text("tbody")

    page.browser.run("wallet.rejected = 3")
    assert page.approve(file) == "User rejected the request."
    assert "will ask for 3 signatures" in page.text("dialog")
    assert state_of(office, file)["weight"] == 1
    assert page.confirm() == "Paid: 45 payments, 1046.25 EUR."
    statuses = page.browser.run("return wallet.statuses")
    assert [status.split(".")[0] for status in statuses] == [f"Signature {number} of 3" for number in (1, 2, 3, 3)]
    assert [office.balance(payee(f"c{row}")) for row in (1, 22, 45)] == [125, 2225, 4525]


def test_an_approval_is_kept_when_the_payer_lacks_funds_and_a_withdrawn_request_is_not_signed(office, page, ethers):
    large, withdrawn = office.request("D-1", "9000000 EUR"), office.request("D-2", "1 EUR")
    approve_by_command(office, large)
    page.refresh()
    use_wallet(page, ethers)
    assert "The payer lacks" in page.text(f"{card(large)} .warn")
    assert page.approve(large).startswith("Your approval is saved. Nothing was submitted, because the payer lacks")
    page.press(ESCAPE)
    assert "Ready to submit" in page.text(card(large)) and state_of(office, large)["state"] == "approved"

    page.settle()
    page.click("Approve", card(withdrawn))
    office.inbox(0, "cancel", withdrawn["id"], "--key", office.clerk)
    assert page.confirm() == "Nothing was signed, because the payment request is withdrawn."
    assert page.browser.run("return wallet.prompts") == 1


def test_the_last_approval_of_a_cancellation_cancels_the_payment(office, page):
    request = office.request("J-1", "1 EUR")
    cancellation = office.inbox(0, "cancel", request["id"], "--key", office.admin)
    approve_by_command(office, cancellation)
    page.refresh()
    assert re.search(r"J-1\s+Effect\s+This reference can never be paid", page.text(card(cancellation)))
    assert page.approve(cancellation) == "Done: Cancellation of 1 payment."
    page.settle()
    assert not page.count("article button")
    page.show("Finished")
    assert [page.text(f"{card(one)} .title .tag") for one in (request, cancellation)] == ["Cancelled", "Done"]


def test_a_withdrawal_or_a_cancellation_by_others_removes_the_buttons(office, page):
    request, withdrawn = office.request("K-1", "1 EUR"), office.request("K-2", "1 EUR")
    page.refresh()
    office.inbox(0, "cancel", withdrawn["id"], "--key", office.clerk)
    until(lambda: not page.count(card(withdrawn)))
    cancellation = office.inbox(0, "cancel", request["id"], "--key", office.admin)
    for key in (0, 1):
        approve_by_command(office, cancellation, key=key)
    until(lambda: not page.count("article button"))


def test_each_result_stays_with_its_request(office, page):
    paid, failing = office.request("L-1", "12 EUR"), office.request("L-2", "9000000 EUR")
    for request in (paid, failing):
        approve_by_command(office, request)
    page.refresh()
    for request in (paid, failing):
        page.click("Approve", card(request))
        page.confirm()
        page.settle()
    page.press(ESCAPE)
    assert "Paid" not in page.text("#notice")
    assert page.text(f"{card(paid)} output") == "Paid: 12.00 EUR."
    assert "Nothing was submitted" in page.text(f"{card(failing)} output")


def test_signing_out_reaches_the_other_tabs(office, page):
    request = office.request("M-1", "1 EUR")
    page.refresh()
    page.click("Approve", card(request))
    first = page.browser.call("/window")
    page.browser.call("/window", {"handle": page.browser.call("/window/new", {})["handle"]})
    try:
        page.open()
        page.click("Your passkey")
        page.click("Sign out")
        until(lambda: page.text("#token-form"))
    finally:
        page.browser.call("/window", method="DELETE")
        page.browser.call("/window", {"handle": first})
    until(lambda: page.text("#token-form"))
    assert not page.text("article, dialog")


def test_a_node_that_fails_is_reported_in_plain_words(site, page):
    site.node.hook = lambda *_: b"no JSON"
    page.refresh()
    assert "node does not respond" in page.text("#failure") and page.text("#count-awaiting") == "?"


def test_a_server_that_hangs_is_reported(site, page):
    release = threading.Event()
    site.web.hook = lambda path, _, forward: release.wait() and forward(path)
    try:
        until(lambda: "out of date" in page.text("#failure"))
        assert not page.text("#empty")
    finally:
        release.set()
    until(lambda: not page.text("#failure"))


def test_exactly_the_approved_requests_are_paid_when_some_are_approved_in_the_browser(site, office, page):
    outcomes = []

    def approve(request_id):
        page.refresh()
        outcomes.append(page.approve({"id": request_id}))
        assert outcomes[-1].startswith(("Approved: ", "Paid: "))

    office.set_keys([site.passkey], files=2)
    try:
        inbox_scenario.scenario(office, 1, int(os.environ.get("QUORATE_INBOX_PAYMENTS", "8")), approve)
    finally:
        office.set_keys(site.keys)
    assert outcomes


def test_requests_that_share_a_reference_warn_of_each_other(office, page):
    requests = [office.request("RIVAL-1", "1 EUR"), office.post_request("rival-1", "9 EUR"), office.request("RIVAL-2", "1 EUR")]
    page.refresh()
    assert ["Another open request also has" in page.text(card(one)) for one in requests] == [True, True, False]
    for request in requests:
        office.inbox(0, "cancel", request["id"], "--key", office.clerk)


def test_a_board_that_swaps_a_shown_request_gets_no_signature_for_the_other(site, office, page, ethers):
    shown, other = office.request("E-1", "1 EUR", to=payee("e1")), office.request("E-2", "999 EUR", to=payee("e2"))
    for request in (shown, other):
        approve_by_command(office, request)
    page.refresh()
    use_wallet(page, ethers)
    page.click("Approve", card(shown))
    site.web.hook = lambda path, _, forward: forward(path.replace(shown["id"], other["id"]))
    # The list is refreshed behind the open dialog.
    page.browser.run("document.querySelector('#refresh').click()")
    until(lambda: "1 request could not be verified" in page.text("#problems"))
    assert "1.00 EUR" in page.text("dialog") and payee("e2") not in page.text(f"dialog, {card(shown)}")
    assert page.confirm() == "Paid: 1.00 EUR."
    assert page.browser.run("return wallet.prompts") == 1
    assert (office.balance(payee("e1")), office.balance(payee("e2")), state_of(office, other)["weight"]) == (100, 0, 1)


def test_bad_posts_are_named_and_do_not_break_the_list(site, office, page):
    good, changed = office.request("F-1", "1 EUR"), office.request("F-2", "2 EUR")
    (office.board / f"{'ab' * 32}.0.json").write_text("not JSON")

    def tamper(path, _, forward):
        return forward(path).replace(b"F-2", b"F-3") if changed["id"] in path else forward(path)

    site.web.hook = tamper
    page.open()
    assert page.count("article") == 1 and page.count(card(good))
    page.click("2 requests could not be verified")
    assert f"{changed['short_id']}: Invalid payment request: it was changed after its author signed it" in page.text("#problems")
    assert "ab" * 16 in page.text("#problems")


#: Each lie replaces text in the node's responses. Proofs hold the same facts in hexadecimal.
LIES = {
    "decimals": lambda _: (rb'"decimals":2', rb'"decimals":6'),
    "symbol": lambda _: (rb'"symbol":"EUR"', rb'"symbol":"JPY"'),
    "decimals in the proof": lambda _: (b"EUR\x02".hex().encode(), b"EUR\x06".hex().encode()),
    "symbol in the proof": lambda _: (b"EUR\x02".hex().encode(), b"JPY\x02".hex().encode()),
    "threshold": lambda _: (rb'"threshold":2', rb'"threshold":1'),
    "keys": lambda office: (Address(office.signers[2]).hex.encode(), b"11" * 32),
    "used nonce": lambda _: (rb'"nonce":\d+', rb'"nonce":999'),
    "no proofs": lambda _: (rb'"proof":', rb'"ignored":'),
}


def test_a_lying_node_cannot_change_what_the_page_shows(site, office, page):
    request = office.request("G-1", "45.67 EUR", to=payee("g1"))
    page.refresh()
    truth = page.text(card(request))
    assert "45.67 EUR" in truth
    for name, lie in LIES.items():
        told = []

        def tell(path, _, forward, lie=lie, told=told):
            response, count = re.subn(*lie(office), forward(path))
            told.append(count)
            return response

        site.node.hook = tell
        page.open()
        assert sum(told) > 0, name
        is_refused = not page.count("article") and page.text("#problems, #failure")
        assert is_refused or page.text(card(request)) == truth, name


def test_a_node_that_lies_after_the_page_has_shown_a_request_gets_no_other_signature(site, office, page, ethers):
    request = office.request("H-1", "5 EUR", to=payee("h1"))
    approve_by_command(office, request)
    page.refresh()
    use_wallet(page, ethers)
    page.click("Approve", card(request))
    site.node.hook = lambda path, _, forward: re.sub(*LIES["keys"](office), forward(path))
    assert not page.confirm().startswith(("Approved", "Paid"))
    assert page.browser.run("return wallet.prompts") == 0

    # The node now drops the first submission, and claims without a proof that it is committed.
    dropped = []

    def pretend(path, body, forward):
        call = json.loads(body)
        if call["method"].startswith("broadcast") and not dropped:
            dropped.append(call)
            return json.dumps({"jsonrpc": "2.0", "id": call["id"], "result": {"id": "00" * 32}}).encode()
        return re.sub(rb'"status":"(unknown|pending)"', b'"status":"committed"', forward(path))

    site.node.hook = pretend
    assert page.confirm() == "Paid: 5.00 EUR."
    assert dropped and office.balance(payee("h1")) == 500


def test_the_node_gets_no_secret_and_no_pending_payment(site, office, page, ethers):
    request = office.request("I-1", "8 EUR", to=payee("i1"), memo="Confidential")
    site.node.seen.clear()
    page.open()
    assert page.approve(request).startswith("Approved")
    before_submission = repr(site.node.seen)
    for pending in (payee("i1"), Address(payee("i1")).hex, "Confidential", b"Confidential".hex()):
        assert pending not in before_submission
    methods = {json.loads(body)["method"] for _, _, body in site.node.seen}
    assert methods <= {"account", "asset", "consensus_params", "data_many", "light", "membership", "rules", "similar_payments", "status"}

    use_wallet(page, ethers)
    assert page.approve(request) == "Paid: 8.00 EUR."
    (credential,) = page.browser.call(f"{page.browser.authenticator}/credentials")
    # The secret scalar follows these bytes in PKCS#8.
    passkey_secret = base64.urlsafe_b64decode(credential["privateKey"] + "==").split(bytes.fromhex("0201010420"))[1][:32]
    to_node, to_server = repr(site.node.seen), repr(site.web.seen)
    assert b"Confidential".hex() in to_node and office.token not in to_node
    for secret in (WALLET_SECRET, passkey_secret.hex()):
        assert secret not in to_node + to_server


def test_the_page_has_a_strict_policy_and_is_downloaded_once(office):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(office.url) as response:
        policy, tag = response.headers["content-security-policy"], response.headers["etag"]
    assert policy.startswith("default-src 'none'; script-src 'self' 'wasm-unsafe-eval';") and "frame-ancestors 'none'" in policy
    with pytest.raises(urllib.error.HTTPError, match="304"):
        opener.open(urllib.request.Request(office.url, headers={"if-none-match": tag}))


def test_the_queue_fits_a_desktop_and_a_phone(office, page):
    invoice = office.request("INV-2041", "4250 EUR", "3d", payee("printer"), "Brochures, March")
    file = office.request_file([(payee(f"employee {row}"), f"{2400 + 37 * row}.50", f"PAYROLL-03-{row}") for row in range(1, 31)])
    approve_by_command(office, invoice)
    office.inbox(0, "decline", file["id"], "--key", office.approvers[1], "--reason", "Row 12 has left the company")
    page.refresh()
    overflow = "return [document.documentElement, ...document.querySelectorAll('dialog')].some(e => e.scrollWidth > e.clientWidth)"
    for name, width, height in (("inbox", 1280, 1080), ("inbox-phone", 390, 1080)):
        page.resize(width, height)
        page.open()
        if directory := os.environ.get("QUORATE_SCREENSHOTS"):
            page.save_picture(Path(directory) / f"{name}.png")
        page.click("Show 30 payments")
        assert not page.browser.run(overflow)
        page.click("Approve", card(file))
        page.click("Show 30 payments", "dialog")
        assert not page.browser.run(overflow)


def test_the_longest_values_fit_a_small_phone(office, page):
    flaws = (ROOT / "tests/browser/layout_flaws.js").read_text() + "return layoutFlaws()"
    office.request("W" * 116, f"{10**36} EUR", to=payee("wide"), memo="W" * 256)
    office.request_file([(payee(f"wide {row}"), f"{10**35}.50", "W" * 115 + str(row)) for row in range(2)])
    for width in (320, 390):
        page.resize(width, 844)
        page.open()
        page.browser.run("for (const fold of document.querySelectorAll('details')) fold.open = true")
        assert page.count("article") == 2 and page.browser.run(flaws) == []
