"""Calls, gas estimates, overrides and past states."""

from __future__ import annotations

import time
from typing import Any

from harness import NodeTest, call, transact, wait_for, when_indexed
from wallet import TOKEN, Wallet, data, encode_call, init_code, word

TARGET = "0x" + "77" * 20
#: Code that returns the word on the stack.
RETURN = "5f5260205ff3"
#: Code that reverts with its input.
ECHO_REVERT = "0x365f5f37365ffd"


def run(code: str, block: str = "latest", **overrides: Any) -> Any:
    """Returns the word that some code leaves on the stack."""
    return call("eth_call", {"to": TARGET}, block, {TARGET: {"code": f"0x{code}{RETURN}"}}, overrides)


class Calls(NodeTest):
    def test_a_revert_is_error_3_with_its_data_and_reason(self) -> None:
        for reason, output in [
            (": no", encode_call("Error(string)", 32, 2) + b"no".ljust(32, b"\0")),
            (": division or modulo by zero", encode_call("Panic(uint256)", 0x12)),
            ("", encode_call("Error(string)", 2**64 - 1, 2**64 - 1)),
            ("", encode_call("Custom(uint256)", 1)),
            ("", b""),
        ]:
            for method in ("eth_call", "eth_estimateGas"):
                transaction = {"to": TARGET, "input": data(output)}
                error = self.fails(3, "", method, transaction, "latest", {TARGET: {"code": ECHO_REVERT}})
                self.assertEqual((error.message, error.data), ("execution reverted" + reason, data(output)))

    def test_an_estimate_is_enough_and_close(self) -> None:
        wallet = self.node.wallets[0]
        plain = {"from": wallet.address, "to": wallet.address, "value": "0x1", "gasPrice": hex(2**200)}
        self.assertEqual(call("eth_estimateGas", plain), hex(21_000))
        gas = int(call("eth_estimateGas", {"from": wallet.address, "data": data(TOKEN)}), 16)
        deployed = transact(wallet, None, TOKEN, gas=gas)
        self.assertEqual(deployed["status"], "0x1")
        self.assertLess(gas, int(deployed["gasUsed"], 16) * 1.03)
        transfer = data(encode_call("transfer(address,uint256)", TARGET, 1))
        accessed = call("eth_createAccessList", {"from": wallet.address, "to": deployed["contractAddress"], "data": transfer})
        self.assertEqual([len(entry["storageKeys"]) for entry in accessed["accessList"]], [2])
        # This code needs 5 million gas to be left, but spends almost none.
        demanding = {TARGET: {"code": "0x5a624c4b4011600a57005bfe"}}
        self.assertAlmostEqual(int(call("eth_estimateGas", {"to": TARGET}, "latest", demanding), 16), 5_061_000, delta=40_000)
        endless = {TARGET: {"code": "0x5b63ffffffff51"}}
        self.fails(-32000, "gas required exceeds allowance (16777216)", "eth_estimateGas", {"to": TARGET}, "latest", endless)
        self.fails(-32000, "out of gas", "eth_call", {"to": TARGET, "gas": hex(2**60)}, "latest", endless)
        self.fails(-32000, "insufficient funds", "eth_estimateGas", {**plain, "from": Wallet().address})
        self.fails(3, "cannot receive value, because it is reserved for a native asset", "eth_estimateGas", {**plain, "to": "0x" + "ff" * 20})
        self.fails(3, "quorate tx link-address", "eth_estimateGas", {**plain, "to": "0xfffffffe" + "11" * 16})
        self.fails(-32000, "max code size exceeded: the constructor returned more than 24576", "eth_estimateGas", {"data": "0x6160016000f3"})
        self.fails(-32000, "oversized data", "eth_estimateGas", {"to": TARGET, "data": data(bytes(70_000))})

    def test_an_estimate_also_covers_the_next_second(self) -> None:
        wallet = self.node.wallets[6]
        # The contract writes to the slot whose key is the block's timestamp.
        contract = transact(wallet, None, init_code(bytes.fromhex("424255")))["contractAddress"]

        def estimate_in_the_second_of_a_call() -> int | None:
            block = call("eth_getBlockByNumber", transact(wallet, contract)["blockNumber"], False)
            gas = int(call("eth_estimateGas", {"to": contract}), 16)
            return gas if int(time.time()) == int(block["timestamp"], 16) else None

        self.assertGreater(wait_for(estimate_in_the_second_of_a_call), 21_000 + 20_000)

    def test_a_frozen_contract_is_named_as_the_cause(self) -> None:
        contract = transact(self.node.wallets[5], None, init_code(bytes.fromhex("60015f55")))["contractAddress"]
        # This code calls the contract, and then reverts without data.
        caller = {TARGET: {"code": f"0x5f5f5f5f5f73{contract[2:]}5af15f5ffd"}}
        self.assertEqual(self.fails(3, "", "eth_call", {"to": TARGET}, "latest", caller).message, "execution reverted")
        self.node.native("set-status", "--address", contract, "--status", "frozen")
        direct = self.fails(-32000, "is frozen", "eth_estimateGas", {"to": contract})
        indirect = self.fails(3, "is frozen", "eth_call", {"to": TARGET}, "latest", caller)
        for error in (direct, indirect):
            self.assertIn(contract, error.message.lower())

    def test_overrides_replace_state_and_block(self) -> None:
        wallet = self.node.wallets[1]
        # The contract stores 1 and 2 in the slots 0 and 1, and returns their sum.
        setup, code = bytes.fromhex("60015f556002600155"), bytes.fromhex("5f5460015401" + RETURN)
        creation = setup + init_code(code).replace(b"\x60\x0a", bytes([0x60, 10 + len(setup)]), 1)
        contract = transact(wallet, None, creation)["contractAddress"]
        self.assertEqual((call("eth_getCode", contract), call("eth_getStorageAt", contract, "0x1")), (data(code), word(2)))
        for override, total in [({}, 3), ({"stateDiff": {word(0): word(10)}}, 12), ({"state": {word(0): word(10)}}, 10)]:
            self.assertEqual(call("eth_call", {"to": contract}, "latest", {contract: override}), word(total))
        member = {wallet.address: {"code": "0x47" + RETURN, "balance": "0x9"}}
        self.assertEqual(call("eth_call", {"to": wallet.address}, "latest", member), word(9))
        self.assertEqual(run("424301", number="0x100", time="0x5"), word(0x105))
        self.fails(-32602, "always 0", "eth_call", {}, "latest", {}, {"baseFeePerGas": "0x1"})
        self.assertEqual(call("eth_getStorageValues", {contract: ["0x1", word(0)]}), {contract: [word(2), word(1)]})

    def test_latest_is_the_last_block_and_pending_is_the_next(self) -> None:
        transact(self.node.wallets[2], TARGET)
        block = call("eth_getBlockByNumber", "latest", False)
        self.assertEqual([run(code) for code in ("43", "42", "44")], [word(block[key]) for key in ("number", "timestamp", "mixHash")])
        self.assertEqual((run("6001430340"), run("6001430340", "pending")), (block["parentHash"], block["hash"]))
        wait_for(lambda: time.time() > int(block["timestamp"], 16) + 1)
        # This code fails at the time of the latest block.
        later = {TARGET: {"code": f"0x4263{int(block['timestamp'], 16):08x}14600b57005bfe"}}
        self.fails(-32000, "", "eth_call", {"to": TARGET}, "latest", later)
        self.assertGreater(int(call("eth_estimateGas", {"to": TARGET}, "latest", later), 16), 21_000)

    def test_a_past_state_is_exact_or_error_4444(self) -> None:
        wallet, receiver = self.node.wallets[3], self.node.wallets[4].address
        before = int(call("eth_getBalance", receiver), 16)
        numbers = [transact(wallet, receiver, value=1)["blockNumber"] for _ in range(3)]
        self.node.start("--history=false", "--retain-states", "2")
        self.fails(4444, "pruned history unavailable", "eth_getBalance", receiver, numbers[0])
        self.fails(4444, "pruned history unavailable", "eth_call", {"to": receiver}, numbers[0])
        self.node.start("--history", "--retain-states", "2")
        self.addCleanup(self.node.start)
        self.assertEqual(when_indexed("eth_call", {"to": receiver}, numbers[0], {receiver: {"code": "0x47" + RETURN}}), word(before + 1))
        # Each later block changes the balance again, so the index must not serve a cached version for it.
        # A request waits for an index that is only a few blocks behind.
        for _ in range(2):
            balances = [int(call("eth_getBalance", receiver, number), 16) - before for number in numbers]
            self.assertEqual(balances, list(range(1, len(numbers) + 1)))
            numbers += [transact(wallet, receiver, value=1)["blockNumber"] for _ in range(4)]
