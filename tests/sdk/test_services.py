"""The Python and TypeScript SDKs call and query the example service `key_value` on four validators."""

import os

import pytest
from quorate import Client, errors, steps

from guides import blocks
from network import EXAMPLES, ROOT, Proxy, SdkDevnet, free_ports, run


@pytest.fixture(scope="module")
def devnet(tmp_path_factory):
    with SdkDevnet(tmp_path_factory.mktemp("services"), 4, program=EXAMPLES / "key_value") as devnet:
        yield devnet


def test_the_guide_has_the_source_of_the_example():
    source = (ROOT / "node/examples/key_value.rs").read_text()
    assert blocks("services.md", "rust")[0] == source[source.index("use quorate::") :]


def test_the_guide_works_in_python(devnet, client):
    (code,) = blocks("services.md", "python")
    exec(code, {"client": client, "me": client.account(devnet.admin)})  # noqa: S102 (the code is the manual's)


def test_the_guide_works_in_typescript(devnet, node_project):
    (code,) = blocks("services.md", "typescript")
    start = f"""
        import assert from "node:assert/strict";
        import {{ readFileSync }} from "node:fs";
        import {{ Client, Signer }} from "quorate";
        const client = new Client({devnet.urls}, {{ genesis: readFileSync("{devnet.genesis}") }});
        const me = client.account(await Signer.fromFile("{devnet.keys[0]}"));
        await me.callService(new TextEncoder().encode("put colour grün"));
    """
    end = """
        assert.equal(new TextDecoder().decode(previous), "grün");
        await assert.rejects(client.queryService("put a 1"), { reason: "query_failed" });
    """
    program = node_project / "service.js"
    program.write_text(start + code + end, "utf-8")
    assert run("node", program, env=os.environ).stdout == "green\n"


def test_an_operation_is_atomic_with_a_payment_and_repeats_once(devnet, client):
    me = client.account(devnet.admin)
    receipt = me.send([steps.transfer(devnet.other, client.native(5)), steps.call_service("put n 1"), steps.call_service(b"get n")])
    assert receipt.replies == [b"", b"1"]
    assert [me.call_service("put n 2", idempotency_key="second") for _ in range(2)] == [b"1", b"1"]
    before = client.balance(devnet.other, client.native)
    with pytest.raises(errors.TransactionFailed, match="higher gas limit"):
        me.send([steps.transfer(devnet.other, client.native(5)), steps.call_service("put n 3", gas=21_000)])
    assert (client.balance(devnet.other, client.native), client.query_service("get n")) == (before, b"2")
    with pytest.raises(errors.Rejected, match="expected get KEY"):
        me.call_service("nonsense")


def test_a_verified_query_needs_a_quorum(devnet, client):
    client.account(devnet.admin).call_service("put q 1")
    with devnet.client(devnet.urls[:2]) as few, pytest.raises(errors.Unavailable, match="3 validators, but got 2"):
        few.query_service("get q")
    with Client(devnet.urls[0]) as trusting:
        assert trusting.query_service("get missing") == b""
    with devnet.paused(0), devnet.client(request_timeout=2) as patient:
        assert patient.query_service("get q") == b"1"


def test_a_node_of_another_chain_does_not_make_an_outage_look_permanent(devnet):
    with (
        Proxy(devnet.urls[0], lambda *_: {"result": {"chain_id": "ab" * 32}}) as stranger,
        devnet.client([f"http://127.0.0.1:{free_ports()}", stranger.url]) as client,
        pytest.raises(errors.Unavailable),
    ):
        client.query_service("get q")
