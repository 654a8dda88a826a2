#!/usr/bin/env python3
"""Checks that gross statements name the real payers, payees and references.

    tests/books/gross_lines.py PROGRAM [--calls N] [--seed N] [--released PROGRAM]

Every account's lines after random contract calls must equal those of a model, with and without a proof. With `--released`,
the previous release runs the chain for the first half of the calls, and must verify all proof files.
"""

from __future__ import annotations

import argparse
import csv
import io
import json
import sys
import tempfile
import urllib.request
from collections import Counter
from pathlib import Path
from typing import Any

from devnet import FIRST_PORT, NATIVE, Devnet, free_ports, run, started, until
from ethereum import CREATE2_FACTORY, Wallet, account_of, calldata, token_of, words
from gross_model import CALL, TRANSFER_FROM, Frame, Line, Model, Payment
from workload import Account, Draft, Step, Workload, step

SCRIPT = bytes.fromhex(Path(__file__).with_name("Script.hex").read_text())
GAS = 2_000_000
REFERENCE = "=INV-1042"


class Books:
    """A chain with two linked assets, two scripts, four native accounts that have approved the scripts, and a wallet."""

    def __init__(self, net: Devnet, seed: int) -> None:
        self.net, self.workload = net, Workload(net, seed, hostile=False)
        self.admin = self.workload.admin
        self.owners = [self.admin, *(self.workload.new_account() for _ in range(3))]
        self.tokens = [self.issue(symbol) for symbol in ("EUR", "USD")]
        deployments = [step("call_contract", address=CREATE2_FACTORY, gas=GAS, input=words(salt) + SCRIPT) for salt in (1, 2)]
        scripts = [event["contracts"][0] for event in self.send(self.admin, *deployments)["events"] if event["type"] == "contract_ran"]
        for owner in self.owners:
            self.send(self.admin, *(step("transfer", to=owner, asset=asset, amount=10_000) for asset in (NATIVE, *self.tokens)))
            for script in scripts:
                approval = calldata("approve(address,uint256)", script, 2**256 - 1)
                self.send(owner, *(step("call_contract", address=token_of(token), gas=100_000, input=approval) for token in self.tokens))
        wallet = self.workload.new_address()
        self.send(self.admin, step("transfer", to=account_of(wallet), asset=NATIVE, amount=1))
        addresses = {one.address: net.call("ethereum_address", address=one.address)["ethereum_address"] for one in self.owners}
        addresses |= {account_of(one): one for one in (*scripts, wallet)}
        self.model = Model(seed, addresses, [one.address for one in self.owners], list(map(account_of, scripts)), self.tokens)
        for account, asset in self.model.lines:
            self.model.balances[account, asset] = int(net.call("statement", address=account, asset=asset)["closing"]["balance"])
        self.first_height = net.height() + 1

    def send(self, sender: Account, *steps: Step, co_signers: tuple[Account, ...] = ()) -> Any:
        """Commits a transaction that has to succeed, and returns its receipt."""
        receipt = self.workload.submit(Draft(sender, list(steps), list(co_signers)))["receipt"]
        assert receipt["status"] == "success", (steps, receipt)
        return receipt

    def issue(self, symbol: str) -> str:
        rules = {"mint": True, "burn": True, "freeze": True}
        asset = self.send(self.admin, step("create_asset", symbol=symbol, decimals=2, rules=rules, supply=50_000))["events"][0]["asset"]
        self.send(self.admin, step("link_address", kind="asset", id=asset))
        return str(asset)

    def call_randomly(self, count: int) -> None:
        model = self.model
        for _ in range(count):
            sender, script = model.random.choice(self.owners), model.random.choice(model.scripts)
            value = Payment(NATIVE, sender.address, script, min(model.random.randrange(6), model.balances[sender.address, NATIVE]))
            frame = model.frame(script, [value])
            call = step("call_contract", address=model.addresses[script], value=value.amount, gas=GAS, input=frame.input)
            receipt = self.workload.submit(Draft(sender, [call]))["receipt"]
            assert receipt["status"] == ("failed" if frame.fails else "success"), (frame, receipt)
            model.cases["failed call"] += frame.fails
            model.book([] if frame.fails else [value, *frame.payments])

    def download(self, account: str, query: str) -> bytes:
        with urllib.request.urlopen(f"{self.net.url}/v1/accounts/{account}/statement{query}", timeout=120) as response:
            return bytes(response.read())

    def statement(self, account: str, asset: str, *options: object) -> Any:
        return json.loads(self.net.cli("statement", account, "--asset", asset, "--json", *options).stdout)

    def verified(self, account: str, asset: str, *period: object, proof: Path | None = None) -> Any:
        """Returns a verified statement, which must have the same lines as the one without a proof."""
        statement = self.statement(account, asset, "--genesis", self.net.genesis, *period, *(["--proof", proof] if proof else []))
        assert statement["verified"]
        assert statement["movements"] == self.statement(account, asset, *period)["movements"]
        return statement


def signed(line: Any) -> int:
    return int(line["amount"]) * (1 if line["credit"] else -1)


def totals(lines: list[Line]) -> Counter[tuple[str | None, bool]]:
    """Returns the sums of the debits and of the credits by counterparty."""
    sums: Counter[tuple[str | None, bool]] = Counter()
    for counterparty, amount in lines:
        sums[counterparty, amount > 0] += abs(amount)
    return sums


def check_model(books: Books, released: Path | None) -> None:
    """Compares every statement with the model, and lets the released program verify its proof."""
    for (account, asset), expected in books.model.lines.items():
        proof = books.net.directory / f"{account}-{asset}.proof"
        statement = books.verified(account, asset, proof=proof)
        lines = [line for line in statement["movements"] if line["height"] >= books.first_height]
        found = [Line(line["counterparty"], signed(line)) for line in lines]
        assert totals(found) == totals(expected), (account, asset)
        assert found == expected, (account, asset)
        assert all(line.get("remainder", False) == (line["counterparty"] is None) for line in lines)
        assert int(statement["closing"]["balance"]) == books.model.balances[account, asset]
        assert any("the same total" in limit for limit in statement["unproven"])
        if released:
            parts = sorted(proof.parent.glob(f"{proof.name}*"), key=lambda part: (len(part.name), part.name))
            checked = [run(released, "proof", "verify", part, "--genesis", books.net.genesis, "--format", "json") for part in parts]
            assert [line for part in checked for line in json.loads(part.stdout)["movements"]] == statement["movements"]


def check_limits_of_the_proof(books: Books) -> None:
    """Checks that a node can hide a party or a call without a net effect, but cannot name a false party or hide the limit."""
    (first, second, third, _), euro, addresses = books.owners, books.tokens[0], books.model.addresses
    books.send(first, step("mint", to=first, asset=euro, amount=9))
    relay = Frame()
    for payer, payee in ((first, second), (second, third)):
        relay.add(CALL, token_of(euro), 0, TRANSFER_FROM + words(addresses[payer.address], addresses[payee.address], 9))
    books.send(first, step("call_contract", address=addresses[books.model.scripts[0]], gas=GAS, input=relay.input))
    path, time = books.net.directory / "relay.proof", books.net.call("header")["header"]["timestamp_ms"]
    lines = books.statement(second.address, euro, "--from", time, "--proof", path)["movements"]
    assert [(line["counterparty"], signed(line)) for line in lines] == [(first.address, 9), (third.address, -9)]
    original = path.read_text()

    def verify(**changes: object) -> Any:
        saved = json.loads(original)
        saved["result"]["evidence"] |= changes
        path.write_text(json.dumps(saved))
        return json.loads(books.net.cli("proof", "verify", path, "--genesis", books.net.genesis, "--format", "json").stdout)

    assert verify()["movements"] == lines
    misnamed = verify(parties=[books.owners[3].address])["movements"]
    assert [(line["counterparty"], line["counterparty_address"].lower()) for line in misnamed] == [
        (None, addresses[one.address]) for one in (first, third)
    ]
    assert any("the same total" in limit for limit in verify(blocks=[])["unproven"])
    books.net.cli("statement", third.address, "--asset", euro, "--from", time, "--proof", path := path.with_name("payee.proof"))
    original = path.read_text()
    assert any("may not be the real payers" in limit for limit in verify(gross=False)["unproven"])


def check_references(books: Books) -> None:
    """Checks the references of a transfer, of a token call and of a payment that a carrier sends."""
    net, payer, euro, key = books.net, books.admin, books.tokens[0], books.workload.admin_file
    payee, carrier = books.workload.new_account(), books.workload.new_account()
    books.send(payer, step("mint", to=payer, asset=euro, amount=100), step("register_account", account=carrier, roles=["member"]))
    options = ("--key", key, "--wait", "--idempotency-key")
    net.cli("tx", "transfer", "--to", payee.address, "--amount", "0.07 EUR", *options, REFERENCE)
    [line] = books.verified(payee.address, euro)["movements"]
    # Only a linked account can take part in a call.
    assert not any("the same total" in limit for limit in books.verified(payee.address, euro)["unproven"])

    # The fingerprint in a guard does not depend on the reference.
    fingerprint = net.call("tx", id=line["transaction"])["transaction"]["instructions"][1]["value"]
    steps = [step("require_time_before", time_ms=2**45)]
    for reference in (b"carried-1", b"carried-2"):
        entry = {"namespace": payer, "key": b"idempotency/" + reference, "actor": payer}
        steps += [step("require_data", **entry), step("put_data", **entry, value=fingerprint)]
        steps += [step("transfer", to=payee, asset=euro, amount=7, actor=payer)]
    # With a nonce, the node appends no step of its own to the last payment.
    prepared = net.call("prepare_tx", account=carrier.address, nonce=0, sponsor=payer.address, instructions=steps)
    message = bytes.fromhex(prepared["signing_bytes"])
    signatures = [{"key": one.address, "signature": one.keys[0].sign(message).hex()} for one in (carrier, payer)]
    books.workload.commit(net.call("assemble_tx", body=prepared["body"], signatures=signatures)["tx"])
    books.send(payer, step("link_address", kind="account", id=payee))
    address = net.call("ethereum_address", address=payee.address)["ethereum_address"]
    net.cli("contract", "call", token_of(euro), "transfer", address, 5, *options, "call")

    references = [REFERENCE, "carried-1", "carried-2", "call"]
    for account, other in ((payee, payer), (payer, payee)):
        statement = books.verified(account.address, euro, "--from", line["timestamp_ms"])
        visible = [net.call("account", address=one.address)["bech32m"] for one in (account, other)]
        assert statement["account_address"] == visible[0]
        found = [(one["counterparty"], one["counterparty_address"], one.get("reference")) for one in statement["movements"]]
        assert found == [(other.address, visible[1], reference) for reference in references], found
    table = net.cli("statement", payee.address, "--asset", euro, "--format", "csv").stdout
    assert table.splitlines() == books.download(payee.address, f".csv?asset={euro}&gross=true").decode().splitlines()
    assert [row["reference"] for row in csv.DictReader(io.StringIO(table))] == ["", f"'{REFERENCE}", *references[1:], ""]
    assert f"    reference: {REFERENCE}\n" in net.cli("statement", payee.address, "--asset", euro).stdout
    assert f"add --asset {euro}" in net.cli("statement", payee.address).stderr
    assert b"reference" not in books.download(payee.address, f".json?asset={euro}")


def check_wallet_value(books: Books) -> None:
    """Checks that the value of an Ethereum transaction has its counterparty."""
    wallet = Wallet(books.workload.random.randbytes(32))
    books.send(books.admin, step("transfer", to=account_of(wallet.address), asset=NATIVE, amount=5))
    chain, evm_chain_id = books.net.call("status")["chain_id"], books.net.call("contract_settings")["evm_chain_id"]
    books.workload.commit(wallet.deploy(chain, evm_chain_id, 0, 5, b"").hex())
    [line] = books.verified(account_of(wallet.created(0)), NATIVE)["movements"]
    assert (line["counterparty_address"].lower(), signed(line)) == (wallet.address, 5)


def check_version_4(books: Books) -> None:
    """Checks mints, burns, forced transfers and holds."""
    net, issuer, holder = books.net, books.admin, books.owners[1]
    home = net.directory / "validator-0"
    net.cli("validator", "upgrade", "--home", home, "--out", home / "upgrade.yes", "--key", books.workload.admin_file)
    bond = books.issue("BOND")
    books.send(issuer, step("control_asset", asset=bond, powers=["force", "mint"]))
    inputs = [calldata("mint(address,uint256)", books.model.addresses[holder.address], 9), calldata("burn(uint256)", 4)]
    books.send(issuer, *(step("call_contract", address=token_of(bond), input=one) for one in inputs))
    books.send(issuer, step("force_transfer", asset=bond, holder=holder, to=issuer, amount=3, reason="Order 17"))
    books.send(issuer, step("transfer", to=holder, asset=NATIVE, amount=2))
    for asset in (bond, NATIVE):
        terms = {"beneficiary": issuer, "arbiter": books.owners[2], "deadline_ms": 2**45}
        log = books.send(holder, step("create_hold", asset=asset, amount=2, **terms))["events"][-1]["logs"][0]
        books.send(books.owners[2], *(step(kind, hold=log["topics"][1]) for kind in ("refund_hold", "pay_hold")))

    def summary(account: Account, asset: str) -> list[tuple[Any, ...]]:
        lines = books.verified(account.address, asset)["movements"][-4:]
        return [(line["counterparty"], signed(line), *(action["type"] for action in line.get("actions", []))) for line in lines]

    held = [(account_of(log["address"]), -2, "hold_created"), (account_of(log["address"]), 2, "hold_paid")]
    assert summary(holder, bond) == [(None, 9, "token_minted"), (issuer.address, -3, "forced_transfer"), *held]
    assert summary(issuer, bond) == [(None, 50_000), (None, -4, "token_burned"), (holder.address, 3, "forced_transfer")]
    assert summary(holder, NATIVE)[-2:] == held


def released_forms(books: Books) -> list[bytes]:
    """Returns the responses that must not change with a restart or an upgrade."""
    query = f"?asset={books.tokens[0]}&to={books.net.call('header', height=books.first_height + 20)['header']['timestamp_ms']}"
    forms = [query, f"{query}&limit=2", f"{query}&prove=true", f".csv{query}", f".json{query}"]
    return [books.download(account, form) for account in books.model.addresses for form in forms]


def check_net_option(books: Books) -> None:
    """Checks that `--net` prints the lines and columns of a download without `gross`, with and without a proof."""
    account, euro = books.owners[1].address, books.tokens[0]
    command = ["statement", account, "--asset", euro, "--format", "csv"]
    expected = books.download(account, f".csv?asset={euro}").decode().splitlines()
    assert "reference" not in expected[0]
    for options in ([], ["--genesis", books.net.genesis], ["--proof", books.net.directory / "net.proof"]):
        done = books.net.cli(*command, "--net", *options)
        assert done.stdout.splitlines() == expected, options


def main() -> int:
    """Runs the checks, and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the quorate binary")
    parser.add_argument("--calls", type=int, default=100, help="the number of random calls, at least 100")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--released", type=Path, help="the binary of the previous release")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        directory, port = Path(scratch) / "net", free_ports(FIRST_PORT, 2)
        with started(options.released or options.program, directory, 1, port):
            books = Books(Devnet(options.program, directory), options.seed)
            books.call_randomly(options.calls // 2)
            forms = released_forms(books)
        with started(options.program, directory, 1, port):
            until("the index is complete", lambda: books.net.cli("query", "accounts", check=False).returncode == 0)
            assert released_forms(books) == forms
            books.call_randomly(options.calls - options.calls // 2)
            assert all(books.model.cases.values()), books.model.cases
            check_model(books, options.released)
            for check in (check_net_option, check_limits_of_the_proof, check_references, check_wallet_value, check_version_4):
                check(books)
    lines = sum(map(len, books.model.lines.values()))
    print(f"{lines} lines of {len(books.model.lines)} statements agree with the model: {dict(books.model.cases)}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
