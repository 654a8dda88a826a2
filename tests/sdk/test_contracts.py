"""The Python SDK deploys, calls, reads and proves contracts with an ABI."""

import asyncio
import json

import pytest
from quorate import AsyncClient, Proof, Signer, encoding, errors, steps

from network import VAULT, Proxy

#: It is above 2^128, and no float represents it.
LIMIT = 2**200 + 1
NOTE = {"text": "a text that is too long for one storage slot", "change": -(2**100) - 1, "tag": b"\x01\x02\x03\x04"}
KEY = 'a "key"] 7'


@pytest.fixture(scope="module")
def owner(devnet):
    with devnet.client() as client:
        yield client.account(devnet.fund())


@pytest.fixture(scope="module")
def vault(owner):
    return owner.deploy(VAULT, owner, LIMIT)[0]


def test_calls_reads_and_logs_have_exact_python_values(owner, vault):
    receipt = owner.call(vault, "deposit", LIMIT, value=5, idempotency_key="deposit")
    [log] = vault.logs(receipt)
    assert (log.name, log.address, log.args) == ("Deposited", vault.address, {"holder": owner.address.evm, "amount": LIMIT})
    assert owner.call(vault, "deposit", LIMIT, value=5, idempotency_key="deposit").repeated
    assert vault.read("balances", owner) == vault.read("mine", from_=owner) == LIMIT
    assert vault.read("mine") == vault.read("balances", owner, height=receipt.height - 1) == 0

    [log] = vault.logs(owner.send([vault.step("write", "7", NOTE, [1, LIMIT])]))
    assert (log.args["note"], log.args["numbers"], len(log.args["key"])) == (NOTE, [1, LIMIT], 32)
    assert vault.read("notes", "7") == vault.variable("notes", "7").value == NOTE


def test_a_revert_is_decoded_wherever_it_happens(owner, vault):
    too_large = {"amount": LIMIT + 1, "limit": LIMIT}
    for kind, attempt in [
        (errors.Rejected, lambda: owner.call(vault, "deposit", LIMIT + 1)),
        (errors.TransactionFailed, lambda: owner.call(vault, "deposit", LIMIT + 1, gas=100_000)),
        (errors.Rejected, lambda: vault.read("deposit", LIMIT + 1)),
    ]:
        with pytest.raises(kind, match=rf"TooLarge\(amount: {LIMIT + 1}") as raised:
            attempt()
        assert (raised.value.reason, raised.value.revert.name, raised.value.revert.args) == ("reverted", "TooLarge", too_large)
        assert vault.revert(raised.value) == raised.value.revert


def test_mistakes_are_named_before_anything_is_sent(client, owner, vault):
    nowhere = client.contract("0x" + "12" * 20, VAULT)
    for cause, attempt in {
        "has no function": lambda: owner.call(vault, "deposti", 1),
        "out of range": lambda: owner.call(vault, "deposit", -1),
        "float is not a Solidity value": lambda: owner.call(vault, "deposit", 1.5),
        "is not payable": lambda: owner.call(vault, "write", "", NOTE, [], value=1),
        "no contract or linked asset": lambda: owner.call(nowhere, "deposit", 1, value=1),
        "ownership to the CREATE2 factory": lambda: owner.deploy(VAULT, "0x" + "00" * 20, 1),
        "needs its ABI": lambda: client.contract(vault.address),
        "storage layout is needed": lambda: client.contract(vault.address, vault.abi).variable("limit"),
        "has no ERC-20 address": lambda: client.contract(client.native),
    }.items():
        with pytest.raises(errors.InvalidInput, match=cause):
            attempt()
    for cause, limit in {"exists already": LIMIT, "no limit": 0}.items():
        with pytest.raises(errors.Rejected, match=cause):
            owner.deploy(VAULT, owner, limit)


def test_a_multisig_account_deploys_and_calls(devnet, client):
    first, second = devnet.fund(), Signer.generate("p256")
    keys = [{"key": key, "weight": 1} for key in sorted([first.public_key, second.public_key])]
    client.account(first).send([steps.set_account_keys(first, keys, 2)])
    vault, step = client.deployment(VAULT, first, 100, salt=7)
    file = client.account(first).prepare([step, vault.step("deposit", 60)])
    assert [log.name for log in vault.logs(client.submit(file.sign(second)))] == ["OwnershipTransferred", "Deposited"]
    client.account(first, second).call(vault, "deposit", 3)
    assert vault.variable("balances", first).value == 63


def test_storage_code_and_logs_are_verified_offline(devnet, owner, vault, tmp_path):
    receipt, genesis = owner.call(vault, "write", KEY, NOTE, []), devnet.genesis
    vault.prove_variable("notes", KEY).save(path := tmp_path / "note.proof")
    proof, claim = Proof.load(path), {"address": vault.address, "layout": VAULT, "name": "notes", "keys": [KEY]}
    assert proof.verify_variable(genesis, **claim).value == NOTE
    assert proof.verify_variable(genesis, **{**claim, "name": f"notes[{json.dumps(KEY)}].change", "keys": []}).value == NOTE["change"]
    assert "0x" + vault.prove_code().verify_code(genesis, address=vault.address).code.hex() == json.loads(VAULT.read_text())["deployedBytecode"]
    proven = receipt.proof().verify_logs(genesis, address=vault.address, abi=VAULT)
    assert (proven.transaction_id, [log.args["note"] for log in proven.logs]) == (receipt.id, [NOTE])
    assert receipt.proof().verify_logs(genesis, address="0x" + "12" * 20, abi=VAULT).logs == []

    changed = Proof(proof.content.replace(NOTE["text"][:8].encode().hex().encode(), b"00" * 8))
    relabelled = Proof(json.dumps({**json.loads(proof.content), "variable": 'notes["other"]'}).encode())
    for cause, (file, wrong) in {
        "does not cover": (relabelled, {"keys": ["other"]}),
        "is about the address": (proof, {"address": "0x" + "12" * 20}),
        "is a proof of contract_code": (vault.prove_code(), {}),
        "": (changed, {}),
    }.items():
        with pytest.raises(errors.Unverified, match=cause or None):
            file.verify_variable(genesis, **{**claim, **wrong})


def test_a_node_cannot_lie_about_a_variable(devnet, vault):
    def lie(request, forward):
        return json.loads(json.dumps(forward()).replace(f"{LIMIT:064x}", f"{LIMIT + 1:064x}"))

    with Proxy(devnet.urls[0], lie) as proxy, devnet.client([proxy.url], timeout=2) as client, pytest.raises(errors.Unverified):
        client.contract(vault.address, VAULT).variable("limit")


def test_a_review_shows_the_symbol_and_decimals_that_a_contract_reports(client, owner, vault):
    # The contract returns the text USD for `symbol()`, and 6 for any other call.
    runtime = "5f3560e01c6395d89b4114601657" + "60065f5260205ff3" + "5b60205f52630355534460235260605ff3"
    code = f"60{len(runtime) // 2:02x}8060095f395ff3{runtime}"
    owner.send([steps.deploy_contract(code)])
    transfer = "a9059cbb" + f"{0x34 << 152:064x}{1_500_000:064x}"
    for address, is_token in [(encoding.contract_address(code), True), (vault.address, False)]:
        review = str(client.review(owner.prepare([steps.call_contract(address, input=transfer, gas=100_000)])))
        assert "pays 1500000 units of the token" in review and ("so 1500000 units are 1.500000 USD" in review) == is_token


def test_a_linked_asset_needs_no_abi_or_layout(devnet):
    async def main():
        async with AsyncClient(devnet.urls, genesis=devnet.genesis) as client:
            issuer, holder = client.account(devnet.admin), client.account(devnet.fund())
            await issuer.send([steps.create_asset("SDKPY", 2, 1000)])
            asset = await client.asset("SDKPY", issuer=issuer)
            await issuer.send([steps.link_address("asset", asset.id)])
            token, paid = client.contract(asset), await issuer.transfer(holder, asset("5.00"))
            called = await holder.call(token, "transfer", "0x" + "34" * 20, asset("1.25"))
            with pytest.raises(errors.Rejected) as raised:
                await holder.call(token, "transfer", "0x" + "34" * 20, 376)
            assert (raised.value.revert.name, raised.value.revert.args["balance"]) == ("ERC20InsufficientBalance", 375)
            assert await token.read("balanceOf", holder) == (await holder.balance(asset)).units == 375
            proof = await token.prove_variable("balanceOf", holder)
            assert proof.verify_variable(devnet.genesis, address=asset, name="balanceOf", keys=[holder]).value == 375
            assert (await token.variable("symbol")).value == "SDKPY"
            for receipt, units in [(paid, 500), (called, 125)]:
                assert [log.args["value"] for log in (await receipt.proof()).verify_logs(devnet.genesis, address=asset).logs] == [units]

            file = await holder.prepare([token.step("transfer", "0x" + "34" * 20, 125), token.step("approve", "0x" + "34" * 20, 2**256 - 1)])
            review, offline = str(await client.review(file)), str(file.describe())
            assert "pays 1.25 SDKPY issued by" in review and "pays 125 units of the token" in offline
            assert "Step 2 is an unlimited approval" in review and "Step 2 is an unlimited approval" in offline
            decoded = await client.api.decode_tx(file.content["body"])
            assert "pays 1.25 SDKPY issued by" in "".join(decoded["description"]["lines"])

    asyncio.run(main())
