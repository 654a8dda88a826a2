"""Each SDK remembers the validator sets across restarts, and rejects a chain that was forged with retired keys."""

import contextlib
import json
import shutil
from types import SimpleNamespace

import pytest
from quorate import errors

from adapters import SDKS, Adapter, command_of, fails
from network import Proxy, SdkDevnet, until

NOT_AN_ANCESTOR = "the verified last block of its epoch"


def height_of(devnet):
    return devnet.rest("/v1/status")["height"]


def pay(devnet, units):
    with devnet.client() as client:
        return client.account(devnet.admin).transfer(devnet.other, client.native(units))


def copy_of(devnet, directory):
    """Returns a copy of a stopped devnet of one validator, which listens on other ports."""
    copy = SdkDevnet(directory, 1)
    shutil.copytree(devnet.directory, copy.directory, ignore=shutil.ignore_patterns("devnet.json"))
    for file in [copy.directory / "generated.json", copy.directory / "validator-0/config.toml"]:
        file.write_text(file.read_text().replace(str(devnet.port), str(copy.port)).replace(str(devnet.port + 1), str(copy.port + 1)))
    return copy


@pytest.fixture(scope="module")
def chains(tmp_path_factory):
    """A chain whose validator has rotated its keys, and a longer one that continues a copy of it with the old keys.

    Both have a payment in their first epoch, of 5 and of 900 units.
    """
    honest = SdkDevnet(tmp_path_factory.mktemp("honest"), 1)
    with honest:
        pay(honest, 1)
    forged = copy_of(honest, tmp_path_factory.mktemp("forged"))
    with honest, forged:
        forged_payment, payment = pay(forged, 900), pay(honest, 5)
        for _ in range(3):
            pay(honest, 1)
        honest.cli("validator", "renew", "--home", honest.homes[0], "--key", honest.keys[0])
        pay(honest, 1)
        until(lambda: honest.rest("/v1/status")["epoch"] == 1)
        while height_of(forged) <= height_of(honest):
            pay(forged, 1)
        yield SimpleNamespace(honest=honest, forged=forged, payment=payment, forged_payment=forged_payment)


@pytest.fixture(params=[*SDKS, "python_async"], ids="{}_sdk".format)
def start(request, chains):
    """A function that starts a new process of an SDK, whose client has the honest genesis document and these nodes."""
    command = command_of(request.param, lambda: request.getfixturevalue("node_project"))

    @contextlib.contextmanager
    def start(*urls, **options):
        with Adapter(command) as sdk:
            sdk.use(chains.honest, *urls, **options)
            yield sdk

    return start


def test_trust_outlasts_a_restart_and_a_forged_chain_is_rejected(start, chains, tmp_path):
    honest, forged, file = chains.honest, chains.forged, tmp_path / "trust.json"
    latest = {"address": honest.other}
    earlier = {"address": honest.other, "height": chains.forged_payment.height}
    proof = {"method": "tx", "params": {"id": chains.forged_payment.id}, "file": tmp_path / "payment.proof"}
    with start(forged.url) as sdk:
        false_balance, false_history = sdk.balance(**latest), sdk.balance(**earlier)
        sdk.use(honest, trust_file=file)
        balance = sdk.balance(**latest)
        assert balance != false_balance, "a client that has never seen the key rotation is deceived"
    known = file.read_text()
    assert len(json.loads(known)["sets"]) == 2

    with start(forged.url, trust_file=file) as sdk:
        with fails("unverified", reason="fork"):
            sdk.balance(**latest)
        with fails("unverified", NOT_AN_ANCESTOR):
            sdk.balance(**earlier)
        with fails("unverified", NOT_AN_ANCESTOR):
            sdk.prove(**proof)

        sdk.use(honest, forged.url, honest.url, trust_file=file)
        assert sdk.balance(**latest) == balance
        sdk.use(honest, forged.url, honest.url, trust_file=file)
        assert int(false_history) - int(sdk.balance(**earlier)) == 900 - 5

        sdk.use(honest, forged.url, trust_file=file, allow_retired_keys=True)
        assert sdk.balance(**earlier) == false_history
        with fails("unverified", reason="fork"):
            sdk.balance(**latest)
    assert file.read_text() == known


def test_a_client_without_a_file_rejects_the_keys_that_it_has_seen_retire(adapter, chains):
    honest, methods = chains.honest, []
    earlier = {"address": honest.other, "height": chains.payment.height}

    def relay(request, forward):
        methods.append(request["method"])
        return forward()

    def forge(request, forward):
        """Returns the forged balance, and the genuine headers."""
        if request["method"] != "account":
            return forward()
        return {"jsonrpc": "2.0", "id": 1, "result": chains.forged.call("account", **request["params"])}

    with Proxy(honest.url, relay) as node:
        adapter.use(honest, node.url)
        adapter.balance(address=honest.other)
        for height in range(chains.payment.height, chains.payment.height + 3):
            adapter.balance(address=honest.other, height=height)
        assert methods.count("blockchain") == 1, "the headers are downloaded once"
        node.hook = forge
        with fails("unverified", NOT_AN_ANCESTOR):
            adapter.balance(**earlier)


def test_a_statement_links_the_blocks_of_its_movements(chains):
    honest, methods = chains.honest, []

    def relay(request, forward):
        methods.append(request["method"])
        return forward()

    with Proxy(honest.url, relay) as node, honest.client([node.url]) as client:
        client.proof("statement", address=honest.other, allow_other_payments=True)
    assert "blockchain" in methods, "its last block is of the current epoch, and its first movements are not"


def hide_headers(request, forward):
    answer = forward()
    if request["method"] == "blockchain":
        answer["result"]["blocks"] = []
    return answer


def test_the_epoch_ends_of_a_proof_file_are_adopted_before_headers_are_linked_to_them(chains, tmp_path):
    """Otherwise, a failed download would leave blocks behind that are linked to a forgotten, and perhaps forged, end."""
    honest, file = chains.honest, tmp_path / "trust.json"
    rejection = pytest.raises(errors.Unverified, match=NOT_AN_ANCESTOR)
    with Proxy(honest.url, hide_headers) as node, honest.client([node.url], trust_file=file) as client, rejection:
        client.proof("statement", address=honest.other, allow_other_payments=True)
    assert len(json.loads(file.read_text())["ends"]) == 1


def test_a_command_with_a_trust_file_links_the_blocks_of_a_statement(chains, tmp_path):
    honest = chains.honest
    with Proxy(honest.url, hide_headers) as node:
        statement = ["statement", honest.other.address, "--rpc", node.url, "--genesis", honest.genesis]
        honest.cli(*statement)
        assert NOT_AN_ANCESTOR in honest.cli(*statement, "--trust", tmp_path / "trust.json", check=False).stderr


def test_commands_and_sdks_share_a_trust_file(adapter, chains, tmp_path):
    honest, forged = chains.honest, chains.forged
    of_command, of_sdk = tmp_path / "command.json", tmp_path / "sdk.json"
    query = ["query", "validators", "--genesis", honest.genesis, "--trust"]
    honest.cli(*query, of_command)
    adapter.use(honest, forged.url, trust_file=of_command)
    with fails("unverified", reason="fork"):
        adapter.balance(address=honest.other)

    adapter.use(honest, trust_file=of_sdk)
    adapter.balance(address=honest.other)
    assert of_sdk.read_text() == of_command.read_text()
    assert "there is a fork" in forged.cli(*query, of_sdk, check=False).stderr


def test_the_error_of_a_fork_has_evidence_that_the_command_accepts(chains, tmp_path):
    honest, file = chains.honest, tmp_path / "trust.json"
    with honest.client(trust_file=file) as client:
        client.balance(honest.other, client.native)
    with honest.client(chains.forged.urls, trust_file=file) as client, pytest.raises(errors.Unverified) as rejected:
        client.balance(honest.other, client.native)
    (evidence := tmp_path / "fork.json").write_text(json.dumps(rejected.value.data["evidence"]))
    assert "The evidence is valid" in honest.cli("proof", "verify", evidence, "--genesis", honest.genesis).stdout


def test_an_unusable_trust_file_stops_a_payment_before_it_is_sent(adapter, chains, tmp_path):
    honest, notes, requests = chains.honest, tmp_path / "notes.txt", []
    notes.write_text("not a trust file")
    (link := tmp_path / "link.json").symlink_to(tmp_path / "unmounted/trust.json")
    with Proxy(honest.url, lambda request, _: requests.append(request)) as node:
        for file in [notes, tmp_path / "missing/trust.json", link]:
            adapter.use(honest, node.url, trust_file=file)
            with fails("invalid_input", "cannot use the trust file", retry_safe=True):
                adapter.transfer(key=honest.keys[0], to=honest.other, amount="1")
    assert (requests, notes.read_text()) == ([], "not a trust file")
    with fails("invalid_input", "needs the genesis document"):
        adapter.connect(urls=honest.urls, trust_file=notes)


def test_a_trust_file_must_agree_with_the_trusted_checkpoint(adapter, chains, tmp_path):
    honest, file = chains.honest, tmp_path / "trust.json"
    checkpoint = f"1:{honest.call('validators')['set_hash']}"
    adapter.use(honest, chains.forged.url, trust_file=file, trusted_checkpoint=checkpoint)
    with fails("unverified", "before the trusted checkpoint"):
        adapter.balance(address=honest.other)
    assert not file.exists(), "nothing is saved that the checkpoint has not confirmed"

    adapter.use(honest, trust_file=file, trusted_checkpoint=checkpoint)
    adapter.balance(address=honest.other)
    assert json.loads(file.read_text())["first"] == 1
    adapter.use(honest, trust_file=file, trusted_checkpoint=f"1:{'ab' * 32}")
    with fails("invalid_input", "conflicts with the trusted checkpoint"):
        adapter.balance(address=honest.other)
