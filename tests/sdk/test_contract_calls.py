"""Native accounts deploy and call contracts, through the command line and the SDKs."""

import json
from datetime import UTC, datetime, timedelta

import pytest
from quorate import Signer, encoding, errors, steps

from network import ROOT, SdkDevnet

#: `Error("no input")`.
REVERT_DATA = "08c379a0" + f"{32:064x}{8:064x}" + b"no input".hex().ljust(64, "0")
#: Without input, the contract reverts with that error. Otherwise it stores the first word, and logs it with the caller as topic.
RUNTIME = "36600e57" + "6064601c5f3960645ffd" + "5b5f35805f555f523360205fa100" + REVERT_DATA
INIT_CODE = "60808060095f395ff3" + RUNTIME
WORD = f"{7:064x}"


def test_the_command_line_deploys_and_calls_for_a_multisig_account(devnet, client, tmp_path):
    owner, second = Signer.generate(), Signer.generate("p256")
    owner.save(first_key := tmp_path / "first.json")
    second.save(second_key := tmp_path / "second.json")
    devnet.fund(owner)
    devnet.cli("tx", "set-keys", "--key", first_key, "--with", owner.public_key, "--with", second.public_key, "--threshold", 2, "--wait")
    keys = ["--key", first_key, "--key", second_key]

    (artifact := tmp_path / "Store.json").write_text(json.dumps({"bytecode": {"object": "0x" + INIT_CODE}}))
    deploy, address = ["tx", "deploy", artifact, "--salt", 1, *keys], encoding.contract_address(INIT_CODE, salt=1)
    for _ in range(2):
        assert json.loads(devnet.cli(*deploy, "--idempotency-key", "store", "--json").stdout)["contracts"] == [address.lower()]
    assert f"{address} exists already" in devnet.cli(*deploy, check=False).stderr

    call = ["tx", "call", "--to", address, *keys, "--wait"]
    printed = devnet.cli(*call, "--input", "0x" + WORD, "--value", 5, "--require-time-from", "2020-01-01").stdout
    assert "gas used" in printed and owner.address.evm[2:].lower() in printed and WORD in printed
    assert 'fails in a simulation: reverted: the contract reverted with "no input"' in devnet.cli(*call, check=False).stderr
    assert "there is no contract" in devnet.cli("tx", "call", "--to", "0x" + "12" * 20, "--input", WORD, *keys, check=False).stderr
    assert REVERT_DATA in devnet.cli(*call, "--gas", 50_000, check=False).stdout
    assert "condition_time" in devnet.cli(*call, "--input", WORD, "--require-time-before", "2020-01-01", check=False).stderr

    written = [{"type": "require_time_before", "time_ms": "2999-01-01"}, {"type": "call_contract", "address": address, "input": WORD, "value": "3"}]
    (file := tmp_path / "steps.json").write_text(json.dumps([*written, {"type": "link_address", "kind": "account", "id": str(devnet.other.address)}]))
    devnet.cli("tx", "steps", file, "--key", first_key, "--out", path := tmp_path / "call.tx")
    devnet.cli("tx", "sign", path, "--key", second_key)
    height = json.loads(devnet.cli("tx", "submit", path, "--wait", "--json").stdout)["height"]
    assert client.api.account(address, min_height=height)["balances"][0]["amount"] == "8"


def test_the_command_line_names_the_cause_of_a_mistake(tmp_path):
    with SdkDevnet(tmp_path, 1, "--contracts", "deployers") as devnet:
        def tx(*command, key=devnet.keys[0]):
            done = devnet.cli("tx", *command, "--key", key, "--wait", check=False)
            return done.stdout + done.stderr

        def deploy(content, *options, name="code.json", **sender):
            (tmp_path / name).write_text(content if isinstance(content, str) else json.dumps(content))
            return tx("deploy", tmp_path / name, *options, **sender)

        assert "Compile it first" in deploy("contract A {}", name="A.sol")
        assert "lacks the role deployer" in deploy(INIT_CODE, key=devnet.keys[1])
        assert "The constructor failed, or returned more than 24576 bytes" in deploy("6160016000f3")
        assert "has 131073 bytes of code" in deploy({"bytecode": INIT_CODE, "deployedBytecode": "0x" + "00" * 131_073})
        assert "The init code has 49153 bytes, but this chain allows 49152" in deploy("00" * 49_153)
        token = (ROOT / "node/bench/src/erc20/token.hex").read_text()
        assert "would give tokens to the CREATE2 factory" in deploy(token)
        assert "success" in deploy(token, "--gas", 2_000_000)
        owned = {"bytecode": INIT_CODE, "abi": [{"type": "constructor", "inputs": [{"type": "address"}]}]}
        assert "takes (address), which needs at least 32 bytes, but --arguments has 20" in deploy(owned, "--arguments", "12" * 20)
        assert "success" in deploy(owned, "--arguments", WORD)
        address = encoding.contract_address(INIT_CODE + WORD)

        assert f"Use `quorate tx call --to {address} --value" in tx("transfer", "--to", address, "--amount", 1)
        for number in (0, 0x12, 0x1234):
            assert "there is no contract" in tx("call", "--to", f"0x{number:040x}", "--value", 5)
        assert "success" in tx("call", "--to", f"0x{4:040x}", "--input", WORD)
        call = ["call", "--to", address, "--input", WORD]
        assert "Check the amount" in tx(*call, "--value", 10**30)
        Signer.generate().save(unknown := tmp_path / "unknown.json")
        assert "quorate tx register-account" in tx(*call, key=unknown)
        tx("set-status", "--address", address, "--status", "frozen")
        for gas in ([], ["--gas", 50_000]):
            assert f"The contract {address} is frozen" in tx(*call, *gas)

        wallet = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"
        for cause, mistyped in {"EIP-55": wallet[:-1] + "7", "40 hex digits": wallet[:-1], "start with 0x": wallet[2:], "reserved": devnet.other.address.evm}.items():
            assert cause in tx("transfer", "--to", mistyped, "--amount", 1)
        review = devnet.cli("tx", "transfer", "--account", wallet, "--to", devnet.other.address, "--amount", 1, "--out", tmp_path / "pay.tx")
        assert f"from {wallet} to" in review.stderr and f" is {wallet}" in review.stdout
        assert "warning" not in tx("set-roles", "--address", wallet, "--role", "member,auditor,deployer")
        assert f"{wallet} loses: auditor\n" in tx("set-roles", "--address", wallet, "--role", "member,deployer")


def test_the_sdk_calls_atomically_and_exactly_once(devnet, client, me):
    address, payment = encoding.contract_address(INIT_CODE, salt=2), steps.transfer(devnet.other, client.native(10))
    deadline = steps.require_time_before(datetime.now(UTC) + timedelta(hours=1))
    together = [deadline, payment, steps.deploy_contract(INIT_CODE, salt=2), steps.call_contract(address, input=bytes.fromhex(WORD), value=5)]
    receipt = me.send(together, idempotency_key="together")
    assert [(log["data"], log["topics"][0][-40:]) for log in receipt.logs] == [(WORD, me.address.evm[2:].lower())]
    assert receipt.gas_used > 42_000 and me.send(together, idempotency_key="together").repeated

    for gas, error in [(None, errors.Rejected), (50_000, errors.TransactionFailed)]:
        with pytest.raises(error, match='reverted with "no input"') as raised:
            me.send([payment, steps.call_contract(address, gas=gas)])
        assert (raised.value.reason, raised.value.revert_data.hex(), raised.value.retry_safe) == ("reverted", REVERT_DATA, True)
    assert me.balance(client.native).units == 985
    assert me.send([steps.link_address("account", devnet.fund())]).events[0]["type"] == "address_linked"
    assert client.account(devnet.admin).send([steps.call_contract(address, input=bytes(50_000))]).succeeded


def test_a_chain_before_version_3_is_named_as_the_cause(tmp_path):
    with SdkDevnet(tmp_path, 1, "--protocol-version", "2") as old, old.client() as client:
        (key := Signer.generate("p256")).save(path := tmp_path / "key.json")
        own, wallet = ["--key", old.keys[0]], Signer.generate("secp256k1").address.evm
        for cause, command in {
            "the P-256 key": ["transfer", "--key", path, "--to", old.other.address, "--amount", 1],
            "the secp256k1 key": ["set-keys", *own, "--with", wallet],
            "call_contract": ["call", *own, "--to", wallet],
            "the role deployer": ["set-roles", *own, "--address", old.other.address, "--role", "member,deployer"],
        }.items():
            message = old.cli("tx", *command, check=False).stderr
            assert cause in message and "needs protocol version 3, but the chain uses version 2" in message
        large = [steps.put_data(old.admin, name, bytes(16_000)) for name in "ab"]
        for signer, refused in [(key, large[:1]), (old.admin, large)]:
            with pytest.raises(errors.InvalidInput, match="needs protocol version 3"):
                client.account(signer).send(refused)
        with pytest.raises(errors.InvalidInput, match="needs protocol version 3"):
            client.api.prepare_tx(old.admin, [steps.require_time_from(5)])
