"""Every SDK uses contracts, holds, a service and private data."""

import hashlib
import json
import secrets
from datetime import UTC, datetime, timedelta

import pytest
from quorate import encoding, steps

from adapters import fails
from network import EXAMPLES, VAULT, SdkDevnet


@pytest.fixture(scope="module")
def service_chain(tmp_path_factory):
    """A chain of protocol version 4 with the example service."""
    with SdkDevnet(tmp_path_factory.mktemp("service"), 1, program=EXAMPLES / "key_value") as devnet:
        yield devnet


@pytest.fixture(scope="module")
def private_chain(tmp_path_factory):
    with SdkDevnet(tmp_path_factory.mktemp("private"), 3, "--private") as devnet:
        yield devnet


def test_a_contract_is_deployed_called_and_read(sdk, payer, key):
    limit, owner = 2**200, payer.address.evm
    vault = {"contract": sdk.deploy(key=key, artifact=VAULT, arguments=[owner, str(limit)]), "artifact": VAULT}
    assert sdk.call(key=key, function="deposit", arguments=[str(limit - 1)], **vault) == ["Deposited"]
    assert sdk.read(function="balances", arguments=[owner], **vault) == str(limit - 1)
    assert sdk.variable(name="balances", keys=[owner], **vault) == str(limit - 1)
    with fails("rejected", "TooLarge") as error:
        sdk.call(key=key, function="deposit", arguments=[str(limit + 1)], **vault)
    # Rust's errors have no such field, because `Contract::revert` decodes them.
    assert error.get("revert", "TooLarge") == "TooLarge"


def test_a_hold_with_a_short_deadline_needs_an_option(adapter, service_chain):
    key, preimage = service_chain.keys[0], secrets.token_bytes(32)
    deadline = datetime.now(UTC) + timedelta(hours=1)
    with service_chain.client() as client:
        create = steps.create_hold(client.native(5), service_chain.other, deadline, digest=hashlib.sha256(preimage).digest())
    adapter.use(service_chain)
    adapter.send(key=key, payment={"steps": [steps.link_address("account", service_chain.other)], "idempotency_key": "link"})
    with fails("invalid_input", reason="short_deadline"):
        adapter.send(key=key, payment={"steps": [create]})
    adapter.use(service_chain, allow_short_deadlines=True)
    assert adapter.send(key=key, payment={"steps": [create]})["actions"] == ["hold_created"]
    claim = steps.claim_hold(encoding.hold_id(create, service_chain.admin), preimage)
    assert adapter.send(key=key, payment={"steps": [claim]})["actions"][0] == "hold_claimed"


def test_a_service_is_called_and_queried(adapter, service_chain):
    adapter.use(service_chain)
    replies = [adapter.call_service(key=service_chain.keys[0], text=f"put colour {colour}") for colour in ("grün", "blau")]
    assert (replies[1], adapter.query_service(text="get colour")) == ("grün", "blau")
    with fails("rejected", reason="query_failed"):
        adapter.query_service(text="put colour rot")


def test_a_private_record_is_written_found_and_disclosed(adapter, private_chain):
    home, number = private_chain.directory, {"number": secrets.token_hex()}
    collection = json.loads((home / "devnet.json").read_text())["private"]["collection"]
    vault = {"url": private_chain.urls[0], "token": (home / "tokens/seller").read_text().strip(), "collection": collection}
    adapter.use(private_chain, private_chain.urls[2])
    commitment = adapter.private_write(vault=vault, key=home / "accounts/seller.json", fields={**number, "city": "Zürich"})
    assert adapter.private_search(vault=vault, fields=number, name="city") == ["Zürich"]
    assert adapter.private_disclose(vault=vault, commitment=commitment, name="city", genesis=private_chain.genesis) == "Zürich"
    with fails("rejected"):
        adapter.private_search(vault={**vault, "token": "wrong"}, fields=number, name="city")
