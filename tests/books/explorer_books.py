#!/usr/bin/env python3
"""Checks how the explorer presents the books: an address's tokens, references, internal steps, orders and pages.

tests/books/explorer_books.py PROGRAM
"""

import argparse
import json
import re
import tempfile
from pathlib import Path

from devnet import FIRST_PORT, NATIVE, Devnet, free_ports, started
from ethereum import account_of, keccak, words
from explorer import Page
from workload import Account, Step, Workload, step

#: A token whose input is a sender, a receiver and an amount. It credits the receiver and emits the `Transfer` log. It also answers
#: `balanceOf`, but has no symbol and no decimals.
TOKEN = bytes.fromhex(
    "36606014601c57 36602414601157 5f5ffd 5b600435545f5260205ff3 5b604035805f52602035540160203555"
    f"6020355f357f{keccak(b'Transfer(address,address,uint256)').hex()}60205fa300"
)
TOKEN_INIT = bytes.fromhex(f"60{len(TOKEN):02x}8060095f395ff3") + TOKEN
REFERENCE = "INV<b>7"


def give(token: str, to: str, amount: int) -> Step:
    return step("call_contract", address=token, value=0, gas=80_000, input=words(0, to, amount))


def pay(to: Account, amount: int = 1, asset: str = NATIVE) -> Step:
    return step("transfer", to=to, asset=asset, amount=amount, memo=b"")


def send(workload: Workload, sender: Account, steps: list[Step], sponsor: Account | None = None) -> Page:
    """Commits exactly these steps, which may fail, and returns the transaction's page."""
    net = workload.net
    # With a given nonce, the node adds no uniqueness marker.
    nonce = net.call("account", address=sender.address)["nonce"]
    prepared = net.prepare(account=sender.address, instructions=steps, nonce=nonce, sponsor=sponsor and sponsor.address)
    keys = sender.keys + (sponsor.keys if sponsor else [])
    signatures = [{"key": key.public, "signature": key.sign(bytes.fromhex(prepared["signing_bytes"])).hex()} for key in keys]
    committed = workload.commit(net.call("assemble_tx", body=prepared["body"], signatures=signatures)["tx"])
    return Page(net, f"transactions/{committed['id']}")


def unfolded(page: Page) -> str:
    """Returns the HTML of a transaction's page before its internal steps."""
    return page.source.split('<details id="internal"')[0]


def check_tokens(net: Devnet, workload: Workload) -> None:
    admin, wallet = workload.admin, "0x" + "12" * 20
    tokens = [workload.create(TOKEN_INIT)[0] for _ in range(21)]
    linked = net.call("ethereum_address", address=admin.address)["ethereum_address"]
    workload.must(admin, give(tokens[0], wallet, 5), give(tokens[0], wallet, 7), give(tokens[0], linked, 3), give(tokens[0], tokens[1], 4))
    assert Page(net, f"search?q={wallet}", 303).location == f"/explorer/accounts/{account_of(wallet)}/tokens"
    Page(net, f"accounts/{wallet}/tokens").says("has no account")
    for address, amounts in ((wallet, [5, 7]), (admin.address, [3]), (tokens[1], [4])):
        page = Page(net, f"accounts/{address}/tokens")
        page.says("each contract's own claim")
        assert [cell.units() for cell in page.column("Amount")] == amounts and "Incomplete" not in page.text
        assert [(row["Token"].last_id(), row["Balance"].units()) for row in page.rows if "Token" in row] == [
            (account_of(tokens[0]), sum(amounts))
        ]
    assert f"/explorer/accounts/{admin.address}/tokens" in Page(net, f"accounts/{admin.address}").links
    assert f"/explorer/accounts/{account_of(tokens[1])}/tokens" in Page(net, f"contracts/{tokens[1]}").links
    Page(net, f"accounts/{tokens[2]}/tokens").says("No transfers of Solidity tokens found.")
    Page(net, f"accounts/{'ee' * 32}/tokens", 404)

    workload.must(admin, *(give(token, wallet, 1) for token in tokens[1:20]))
    assert "Incomplete" not in Page(net, f"accounts/{wallet}/tokens").text
    workload.must(admin, give(tokens[20], wallet, 1))
    page = Page(net, f"accounts/{wallet}/tokens")
    assert len(page.column("Token")) == 20 and "Incomplete" in page.text


def check_internal_steps(net: Devnet, workload: Workload) -> None:
    payer, payee, carrier = workload.admin, workload.new_account(), workload.new_account()
    workload.must(payer, pay(payee), step("register_account", account=carrier, roles=["member"]))
    command = ("tx", "transfer", "--key", workload.admin_file, "--to", payee.address, "--amount", 9, "--wait")
    found = re.search(r"^[0-9a-f]{64}$", net.cli(*command, "--idempotency-key", REFERENCE).stdout, re.MULTILINE)
    assert found
    page = Page(net, f"transactions/{found[0]}")
    page.says("2 internal steps", f"idempotency/{REFERENCE}")
    assert "idempotency/" not in unfolded(page) and page.column("Memo")[0].text.strip() == f"Reference {REFERENCE}"
    for path in (f"accounts/{payee.address}", f"accounts/{payee.address}/statement", "blocks/latest", "transactions"):
        listed = Page(net, path)
        assert f"Reference {REFERENCE}" in listed.text and "Write data" not in listed.text, path
    marked = re.search(r"^[0-9a-f]{64}$", net.cli(*command).stdout, re.MULTILINE)
    assert marked and "block height is below" not in unfolded(Page(net, f"transactions/{marked[0]}"))

    require, record, transfer = net.call("tx", id=found[0])["transaction"]["instructions"]
    repeated = send(workload, payer, [require, record, transfer])
    repeated.says(f"already paid or cancelled the reference {REFERENCE}")
    assert '<details id="internal" open' in repeated.source

    def guard(name: str) -> list[Step]:
        return [one | {"key": f"idempotency/{name}".encode().hex()} for one in (require, record)]

    # These only look like guards, because they protect another payment or none.
    for steps in ([*guard("other"), pay(payee, 8)], guard("empty")):
        page = send(workload, payer, steps)
        assert "internal step" not in page.text and "Write 32 bytes" in page.text

    deadline = step("require_time_before", time_ms=4 * 10**12)
    carried = [one | {"actor": payer.address} for one in (deadline, *guard("A"), transfer, *guard("B"), transfer)]
    page = send(workload, carrier, carried, payer)
    page.says("Success", "Payerdemo-1", "5 internal steps", "The carrier")
    assert carrier.address not in unfolded(page) and carrier.address in page.source
    listed = Page(net, f"accounts/{payee.address}")
    assert [cell.text.strip() for cell in listed.column("Memo")[:2]] == ["Reference A", "Reference B"]
    assert "Transfer and 1 more" in listed.text and carrier.address not in listed.source
    assert [cell.text.strip() for cell in Page(net, "transactions?reference=B").column("Memo")] == ["Reference B"]
    # A burn has its reference too, even after a deadline.
    workload.must(payer, step("create_asset", symbol="OLD", decimals=0, rules={"burn": True}, supply=5))
    asset, _ = workload.issuers.popitem()
    burn = ("tx", "burn", "--key", workload.admin_file, "--asset", asset, "--amount", "1 units", "--idempotency-key", "burn", "--wait", "--json")
    require, record, own = net.call("tx", id=json.loads(net.cli(*burn).stdout)["id"])["transaction"]["instructions"]
    page = send(workload, payer, [deadline, *guard("C"), own])
    assert page.column("Memo")[0].text.strip() == "Reference C"
    # An account that also acts for itself is no carrier.
    page = send(workload, carrier, [carried[0], carried[3], pay(payee)], payer)
    assert carrier.address in unfolded(page) and "Payer" not in page.text


def check_usual_asset(net: Devnet, workload: Workload) -> None:
    admin, shop = workload.admin, workload.new_account()
    workload.must(admin, step("create_asset", symbol="EUR", decimals=2, rules={}, supply=10**6))
    (euro,) = workload.issuers
    for asset in (euro, euro, NATIVE):
        workload.must(admin, pay(shop, 5, asset))
    address = net.call("account", address=shop.address)["bech32m"]
    for path, words_shown in (("", "Balance of EUR"), ("/statement", "Movements of EUR"), (f"?asset={NATIVE}", "Balance of UNIT")):
        page = Page(net, f"accounts/{address}{path}")
        page.says(words_shown, address)
        assert shop.address[:8] not in page.text and admin.address[:8] not in page.text, "an address in hexadecimal"


def check_pages(net: Devnet, path: str, column: str) -> list[Page]:
    """Follows a list to its end and back, and returns its pages."""
    pages = [Page(net, path)]
    while pages[-1].next:
        pages.append(Page(net, pages[-1].next))
    assert len(pages) > 2 and not pages[0].previous, path
    page = pages[-1]
    for number in range(len(pages) - 1, 0, -1):
        assert page.previous
        page = Page(net, page.previous)
        assert f"Page {number}" in page.text and page.column(column) == pages[number - 1].column(column), page.path
    return pages


def check_lists(net: Devnet, workload: Workload) -> None:
    admin, payee = workload.admin, workload.new_account()
    for amount in range(1, 56):
        others = [pay(workload.new_account(), amount)] if amount % 2 else []
        workload.must(admin, pay(payee, amount), pay(payee, amount), *others)
    check_pages(net, "blocks", "Height")[1].says(f"{net.height()} blocks in total")
    check_pages(net, f"accounts/{payee.address}?order=asc", "Amount")
    for page in check_pages(net, f"accounts/{payee.address}/statement", "Balance"):
        page.says("110 movements in total", f"Credits{55 * 56}")
    assert len(Page(net, f"accounts/{payee.address}/statement?print=true").column("Balance")) == 112
    by_id = [cell.last_id() for page in check_pages(net, "accounts?order=desc", "Account") for cell in page.column("Account")]
    ranked = check_pages(net, "accounts", "Account")
    ranked[0].says(f"{len(by_id)} accounts in total", f"Page 1 of {len(ranked)}")
    balances = [cell.units() for page in ranked for cell in page.column("Native balance")]
    assert balances == sorted(balances, reverse=True) and len(balances) == len(by_id)
    Page(net, "accounts?sort=colour", 400).says("no such order")

    def register(count: int) -> None:
        for start in range(0, count, 60):
            workload.must(admin, *(pay(Account(account_of(workload.new_address()), [])) for _ in range(min(60, count - start))))

    register(1000 - len(by_id))
    Page(net, "accounts").says("At least 100 accounts")
    Page(net, "accounts?sort=balance").says("1000 accounts in total")
    register(1)
    Page(net, "accounts?sort=balance").says("too long for that order")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("--port", type=int, default=FIRST_PORT, help="the first port to try")
    options = parser.parse_args()
    with (
        tempfile.TemporaryDirectory() as directory,
        started(options.program.resolve(), Path(directory, "net"), 1, free_ports(options.port, 2)) as net,
    ):
        workload = Workload(net, 1, hostile=False)
        for check in (check_tokens, check_internal_steps, check_usual_asset, check_lists):
            check(net, workload)
            print(f"ok  {check.__name__}", flush=True)


if __name__ == "__main__":
    main()
