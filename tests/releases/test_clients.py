"""The command line and the SDKs of release 0.5.0 pay, read and verify on a chain of protocol version 4.

`clients.sh` installs the released SDKs, so `quorate` is the released Python package. `SdkDevnet.cli` runs the new program.
"""

import json
import os
import re
from pathlib import Path
from types import SimpleNamespace

import pytest
from network import WORK, Proxy, SdkDevnet, run
from quorate import Address, Signer, errors, steps

RELEASED = Path(os.environ["QUORATE_PREVIOUS_PROGRAM"])
NATIVE = "00" * 32
REGISTRY = "0x51756f7261746500000000000000000000000001"
ESCROW = "0x51756f7261746500000000000000000000000002"


def run_at(devnet, url, *command, **options):
    """Runs a client beside a devnet, with the node at `url`, and returns its output."""
    return run(*command, cwd=devnet.cwd, env=devnet.environment(QUORATE_RPC=url), **options).stdout


# Each client pays one unit from the first demo account, and returns the balances in a verified statement.
class CommandLine:
    def pay(self, devnet, to, asset):
        options = ["--to", to, "--asset", asset, "--amount", 1, "--key", devnet.keys[0], "--genesis", devnet.genesis, "--wait"]
        run_at(devnet, devnet.urls[0], RELEASED, "tx", "transfer", *options)

    def balances(self, devnet, url, address, asset):
        statement = json.loads(run_at(devnet, url, RELEASED, "statement", address, "--asset", asset, "--genesis", devnet.genesis, "--json"))
        assert statement["verified"]
        return [int(movement["balance"]) for movement in statement["movements"]]


class Python:
    def pay(self, devnet, to, asset):
        with devnet.client(request_timeout=60) as client:
            client.account(devnet.admin).transfer(to, client.asset_by_id(asset).units(1))

    def balances(self, devnet, url, address, asset):
        with devnet.client([url], request_timeout=60) as client:
            statement = client.statement(address, client.asset_by_id(asset))
        assert statement.verified
        return [movement.balance.units for movement in statement.movements]


class TypeScript:
    script = WORK / "rpc/sdk/typescript/client.js"

    def pay(self, devnet, to, asset):
        run_at(devnet, devnet.urls[0], "node", self.script, "pay", to, asset)

    def balances(self, devnet, url, address, asset):
        return [int(balance) for balance in run_at(devnet, url, "node", self.script, "statement", address, asset).split()]


class Rust:
    """The SDK's examples, which use only the native asset. The other two SDKs contain the same crate."""

    examples = RELEASED.parent / "examples"

    def pay(self, devnet, to, _asset):
        run_at(devnet, devnet.urls[0], self.examples / "pay_many", devnet.genesis, devnet.keys[0], to, devnet.urls[0], input="1")

    def balances(self, devnet, url, address, _asset):
        return [int(balance) for balance in re.findall(r", balance (\d+)", run_at(devnet, url, self.examples / "statement", address))]


def for_each_client(*symbols):
    cases = [(client, symbol) for client in (CommandLine, Python, TypeScript, Rust) for symbol in symbols]
    return pytest.mark.parametrize(("client", "symbol"), [case for case in cases if case != (Rust, "BOND")])


@pytest.fixture(scope="module")
def devnet(tmp_path_factory):
    with SdkDevnet(tmp_path_factory.mktemp("devnet"), 1, "--protocol-version", "4") as devnet:
        yield devnet


@pytest.fixture(scope="module")
def register(devnet):
    """A chain with the controlled asset BOND, on which the second demo account has had forced transfers and holds."""
    issuer, holder = devnet.admin.address.hex, devnet.other.address.hex
    issuer_key, holder_key = devnet.keys
    heights = {}

    def ask(*arguments):
        return json.loads(devnet.cli(*arguments, "--json").stdout)

    def send(name, key, *steps):
        (devnet.cwd / "steps.json").write_text(json.dumps(steps))
        heights[name] = ask("tx", "steps", "steps.json", "--key", key, "--wait")["height"]

    def hold(name, asset, amount):
        terms = {"asset": asset, "amount": amount, "beneficiary": issuer, "arbiter": issuer, "deadline_ms": 2**45}
        send(name, holder_key, {"type": "create_hold", **terms})
        return next(one["id"] for one in ask("query", "holds", holder)["holds"] if one["amount"] == amount)

    ask("tx", "create-asset", "--symbol", "BOND", "--decimals", 0, "--supply", 1000, "--freezable", "--key", issuer_key, "--wait")
    bond = ask("query", "asset", "BOND")["id"]
    send("link", issuer_key, {"type": "link_address", "kind": "asset", "id": bond})
    send("control", issuer_key, {"type": "control_asset", "asset": bond, "powers": ["force"]})
    send("issue", issuer_key, {"type": "transfer", "asset": bond, "to": holder, "amount": "100"})
    order = {"type": "force_transfer", "asset": bond, "amount": "7", "reason": "Order 1"}
    send("seizure", issuer_key, {**order, "holder": holder, "to": issuer})
    send("restitution", issuer_key, {**order, "holder": issuer, "to": holder})
    assets = {"BOND": bond, "UNIT": NATIVE}
    for symbol, asset in assets.items():
        refunded = hold(f"{symbol} hold", asset, "20")
        send(f"{symbol} refund", issuer_key, {"type": "refund_hold", "hold": refunded}, {"type": "pay_hold", "hold": refunded})
        released = hold(f"{symbol} second hold", asset, "30")
        send(f"{symbol} release", issuer_key, {"type": "release_hold", "hold": released}, {"type": "pay_hold", "hold": released})
    return SimpleNamespace(holder=holder, assets=assets, heights=heights)


@for_each_client("BOND", "UNIT")
def test_a_payment_arrives(devnet, register, client, symbol):
    receiver, asset = Signer.generate().address.hex, register.assets[symbol]
    client().pay(devnet, receiver, asset)
    assert client().balances(devnet, devnet.urls[0], receiver, asset) == [1]


@for_each_client("BOND", "UNIT")
def test_a_true_statement_is_accepted(devnet, register, client, symbol):
    funds = int(json.loads(devnet.genesis.read_text())["accounts"][1]["balance"])
    expected = {"BOND": [100, 93, 100, 80, 100, 70], "UNIT": [funds - 20, funds, funds - 30]}
    with omitting(devnet, []) as node:
        assert client().balances(devnet, node.url, register.holder, register.assets[symbol]) == expected[symbol]


def omitting(devnet, heights):
    """Returns a node whose statements lack the movements and the proofs of these blocks."""

    def omit(request, forward):
        response = forward()
        if request["method"] == "statement":
            statement, evidence = response["result"], response["result"]["evidence"]
            statement["movements"] = [one for one in statement["movements"] if one["height"] not in heights]
            evidence["blocks"] = [one for one in evidence["blocks"] if one["block"]["header"]["height"] not in heights]
        return response

    return Proxy(devnet.urls[0], omit)


def assert_rejects(devnet, register, client, symbol, omitted, reason):
    # `run` reports a program's failure as an AssertionError with its output.
    rejection = pytest.raises((errors.Unverified, AssertionError), match=reason)
    with omitting(devnet, [register.heights[name] for name in omitted]) as node, rejection:
        client().balances(devnet, node.url, register.holder, register.assets[symbol])


@for_each_client("BOND")
def test_a_node_cannot_omit_a_forced_transfer(devnet, register, client, symbol):
    for name in ("seizure", "restitution"):
        assert_rejects(devnet, register, client, symbol, [name], "a movement is omitted")
    # Together they leave the balance as it was, so only the counter of debits reveals them.
    assert_rejects(devnet, register, client, symbol, ["seizure", "restitution"], "that debited the account in the period is omitted")


@for_each_client("BOND", "UNIT")
def test_a_node_cannot_omit_a_hold(devnet, register, client, symbol):
    pair = [f"{symbol} hold", f"{symbol} refund"]
    for name in pair:
        assert_rejects(devnet, register, client, symbol, [name], "a movement is omitted")
    # Together they leave the balance as it was, so only the nonce reveals them.
    assert_rejects(devnet, register, client, symbol, pair, "that the account sent in the period is omitted")


def test_proof_files_of_the_new_program_are_verified_offline(devnet, register, tmp_path):
    bond = register.assets["BOND"]
    calls = [
        ["statement", f"address={register.holder}", f"asset={bond}"],
        ["account", f"address={register.holder}"],
        ["asset", f"id={bond}"],
        ["rules"],
        *(["contract_code", f"address={address}"] for address in (REGISTRY, ESCROW)),
        *(["block_results", f"height={register.heights[name]}"] for name in ("control", "seizure", "BOND hold", "BOND release")),
    ]
    for number, call in enumerate(calls):
        file = tmp_path / f"{number}.proof"
        devnet.cli("proof", "save", *call, "--out", file)
        run(RELEASED, "proof", "verify", file, "--genesis", devnet.genesis)


def test_every_transaction_and_account_is_read_with_its_proof(devnet, register):
    with devnet.client(request_timeout=60) as client:
        transactions = list(client.api.iter_transactions())
        assert {row["height"] for row in transactions} >= {1, *register.heights.values()}
        for row in transactions:
            client.api.block(row["height"])
            client.proof("tx", id=row["id"]).verify(devnet.genesis)
        accounts = [row["address"] for row in client.api.iter_accounts()]
        assert {Address(REGISTRY).hex, Address(ESCROW).hex} < set(accounts)
        for address in accounts:
            client.proof("account", address=address).verify(devnet.genesis)
            client.proof("ethereum_address", address=address).verify(devnet.genesis)


def test_a_controlled_asset_is_proven_with_the_code_of_a_plain_one(devnet, register):
    with devnet.client(request_timeout=60) as client:
        issuer = client.account(devnet.admin)
        issuer.send([steps.create_asset("EUR", 2, 100)])
        bond, eur = (client.asset(symbol, issuer=issuer) for symbol in ("BOND", "EUR"))
        issuer.send([steps.link_address("asset", eur.id)])
        controlled, plain = (client.contract(one).prove_code().verify_code(devnet.genesis, address=one).code for one in (bond, eur))
        assert controlled == plain != b""
        assert client.contract(bond).read("balanceOf", devnet.other) == 70
