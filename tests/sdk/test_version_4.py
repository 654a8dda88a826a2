"""The Python and TypeScript SDKs use the holds, issuer's controls and explicit consent of protocol version 4."""

import hashlib
import json
import secrets
import shutil
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from quorate import Client, Signer, TransactionFile, encoding, errors, steps

from guides import blocks
from network import TYPESCRIPT, Proxy, SdkDevnet, run

PREIMAGE = bytes(range(32))


@pytest.fixture(scope="module")
def devnet(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SdkDevnet]:
    """A chain that the command line has upgraded from version 3, on which the SDK has refused a call of the escrow."""
    with SdkDevnet(tmp_path_factory.mktemp("version-4"), 1, "--protocol-version", "3", ethereum=True) as devnet, devnet.client() as client:
        admin = client.account(devnet.admin)
        early = [steps.pay_hold(PREIMAGE, gas=90_000)]
        with pytest.raises(errors.InvalidInput, match="needs protocol version 4"):
            admin.send(early)
        admin.send([steps.link_address("account", devnet.other)])
        file = {"chain_id": client.chain_id(), "body": encoding.encode(client.chain_id(), admin, 1, early)["body"], "signatures": {}, "says": {}}
        assert "Do not sign" in str(client.review(TransactionFile(json.dumps(file))))
        devnet.cli("validator", "upgrade", "--home", devnet.directory / "validator-0", "--out", "own.yes", "--key", devnet.keys[0])
        yield devnet


def test_the_guide_pays_a_hold(devnet: SdkDevnet, client: Client) -> None:
    (code,) = (block for block in blocks("sdks.md", "python", devnet) if "create_hold" in block)
    names = {"secrets": secrets, "client": client, "alice": client.account(devnet.admin), "bob": client.account(devnet.other)}
    exec(code, globals() | names)  # noqa: S102 (the code is the manual's)


def test_a_short_deadline_needs_an_option(devnet: SdkDevnet, client: Client) -> None:
    deadline = datetime.now(UTC) + timedelta(minutes=9)
    create = steps.create_hold(client.native(5), devnet.other, deadline, digest=hashlib.sha256(PREIMAGE).hexdigest())
    claim = steps.claim_hold(encoding.hold_id(create, devnet.admin), PREIMAGE)
    careful = client.account(devnet.admin)
    with pytest.raises(errors.InvalidInput, match="there is no hold"):
        careful.send([claim])
    with devnet.client(allow_short_deadlines=True) as hasty:
        for step, margin in [(create, "three hours"), (claim, "ten minutes")]:
            file = hasty.account(devnet.admin).prepare([step])
            with pytest.raises(errors.InvalidInput, match=margin) as refused:
                client.submit(file)
            assert refused.value.reason == "short_deadline"
            assert hasty.submit(file).id == client.submit(file).id


def test_a_claim_that_may_fail_is_not_sent(devnet: SdkDevnet, client: Client) -> None:
    admin = client.account(devnet.admin)
    create = steps.create_hold(client.native(5), devnet.other, "2999-01-01", digest=hashlib.sha256(PREIMAGE).digest())
    hold = encoding.hold_id(create, admin)
    assert [(action["type"], action["hold"]) for action in admin.send([create]).actions] == [("hold_created", hold)]
    requests = []
    watched = Proxy(devnet.urls[0], lambda request, forward: requests.append(request) or forward())
    with watched, devnet.client([watched.url], allow_short_deadlines=True, allow_seized_holds=True) as hasty:
        for claim, cause in [
            ([steps.claim_hold(hold, PREIMAGE[::-1], gas=200_000)], "preimage does not match"),
            ([steps.claim_hold(bytes(32), PREIMAGE)], "there is no hold"),
            ([steps.claim_hold(hold, PREIMAGE), steps.pay_hold(hold)], "Send the claim alone"),
        ]:
            for send in (hasty.account(devnet.admin).send, hasty.account(devnet.admin).prepare):
                with pytest.raises(errors.InvalidInput, match=cause):
                    send(claim)
            with pytest.raises(errors.InvalidInput, match=cause):
                hasty.api.simulate_tx(encoding.encode(client.chain_id(), admin, 0, claim)["body"])
    assert requests
    assert not any(secret.hex() in json.dumps(requests) for secret in (PREIMAGE, PREIMAGE[::-1]))


def test_an_issuer_controls_its_asset(devnet: SdkDevnet, client: Client) -> None:
    issuer = client.account(devnet.admin)
    issuer.send([steps.create_asset("BOND", 2, 900, rules={"mint": False, "burn": False, "freeze": True})])
    bond = client.asset("BOND", issuer=issuer)
    pause = steps.pause_asset(bond, paused=True)
    link = steps.link_address("asset", bond.id)
    with pytest.raises(errors.InvalidInput, match="no linked asset"):
        issuer.send([pause])
    with pytest.raises(errors.Rejected, match="needs an asset with issuer's controls"):
        issuer.send([link, pause])
    issuer.send([link, steps.control_asset(bond, ["pause", "force"]), pause])
    assert client.api.asset_controls(bond.id)["paused"]
    file = issuer.prepare([steps.force_transfer(issuer, devnet.other, bond("1.25"), "Order 7")])
    assert "forces a transfer of 1.25 BOND" in str(client.review(file))
    assert client.submit(file).actions[0]["reason"] == "Order 7"
    assert client.statement(devnet.other, asset=bond).movements[0].actions[0]["reason"] == "Order 7"
    with pytest.raises(errors.TransactionFailed, match="lacks this power"):
        client.account(devnet.other).send([steps.pause_asset(bond, paused=False, gas=200_000)])


def test_the_rest_of_a_seized_hold_needs_an_option(devnet: SdkDevnet, client: Client) -> None:
    issuer = client.account(devnet.admin)
    issuer.send([steps.create_asset("BILL", 0, 9, rules={"mint": False, "burn": False, "freeze": True})])
    bill = client.asset("BILL", issuer=issuer)
    issuer.send([steps.link_address("asset", bill.id), steps.control_asset(bill, ["force"])])
    create = steps.create_hold(bill(5), devnet.other, "2999-01-01", digest=hashlib.sha256(PREIMAGE).digest())
    hold = encoding.hold_id(create, issuer)
    issuer.send([create, steps.force_transfer_from_hold(hold, issuer, bill(1), "Order 8")])
    claim = [steps.claim_hold(hold, PREIMAGE)]
    with pytest.raises(errors.InvalidInput, match="left only 4") as refused:
        issuer.send(claim)
    assert refused.value.reason == "seized_hold"
    with devnet.client(allow_seized_holds=True) as content:
        assert content.account(devnet.admin).send(claim).actions[0]["type"] == "hold_claimed"


def test_only_a_step_gives_consent(devnet: SdkDevnet, client: Client, caplog: pytest.LogCaptureFixture) -> None:
    key, bank = Signer.generate(), Signer.generate().public_key
    admin = client.account(devnet.admin)
    admin.send([steps.register_organisation(bank, "bank"), steps.register_account(key, ["member"], organisation=bank)])
    harmless, consent = steps.require_height_below(2**40, actor=key), steps.consent(bank, actor=key)
    unknown = {"jsonrpc": "2.0", "id": 1, "error": {"code": -32601, "message": "no", "data": {"reason": "unknown_method"}}}
    refusing = Proxy(devnet.urls[0], lambda request, forward: unknown if request["method"] == "registry_settings" else forward())
    with refusing, devnet.client([refusing.url]) as unsure:
        file = admin.prepare([harmless])
        assert "gives its consent" in str(unsure.review(file))
        assert "gives its consent" not in str(client.review(file))
    with devnet.client(consent="refuse") as strict:
        strict.account(devnet.admin).send([harmless], co_signers=[key])
        with pytest.raises(errors.InvalidInput, match="a step gives the consent"):
            strict.account(devnet.admin).send([consent], co_signers=[key])
    assert not client.api.membership(key)["consented"]
    admin.send([consent], co_signers=[key])
    assert client.api.membership(key)["consented"]
    assert caplog.messages == []


def test_the_typescript_sdk_and_its_reader(devnet: SdkDevnet, node_project: Path) -> None:
    program = shutil.copy(TYPESCRIPT / "test/version-4.js", node_project)
    assert run("node", program, env=devnet.environment(QUORATE_DEVNET=str(devnet.directory), ETH_RPC_URL=devnet.ethereum)).stderr == ""
