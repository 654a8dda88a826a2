"""Compares traces with anvil's, and forks the chain with anvil and cast. `check.sh PROGRAM --foundry` runs these tests."""

from __future__ import annotations

import json
import math
import os
import socket
import subprocess
import threading
import urllib.request
from collections import Counter
from collections.abc import Iterator
from typing import Any

from harness import (
    ETHEREUM_PORT,
    PATIENCE_SECONDS,
    NodeTest,
    RpcError,
    call,
    nonce,
    receipt,
    request,
    transact,
    wait_for,
)
from programs import Generator
from wallet import CHAIN_ID, data, encode_call, word

ANVIL_PORT = ETHEREUM_PORT + 8
NODE_URL = f"http://127.0.0.1:{ETHEREUM_PORT}"
TRACER = {"tracer": "callTracer", "tracerConfig": {"withLog": True}}
SEED, TRANSACTIONS = int(os.environ.get("SEED", "1")), int(os.environ.get("TRANSACTIONS", "1000"))
#: The number of transactions that are sent together, so that most blocks hold several.
BATCH = 5
#: Anvil's errors with geth's wording.
ERRORS = {
    "CreateCollision": "contract address collision",
    "CreateContractSizeLimit": "max code size exceeded",
    "CreateContractStartingWithEF": "invalid code: must not begin with 0xef",
    "OutOfOffset": "return data out of bounds",
    "StackUnderflow": "stack underflow",
    "StateChangeDuringStaticCall": "write protection",
    "CallNotAllowedInsideStatic": "write protection",
    "out of gas: not enough gas for reentrancy sentry": "out of gas",
    "out of gas: reach memory limit": "out of gas",
    "out of gas: out of memory": "out of gas",
    "out of gas: precompiled": "out of gas",
}


def anvil(method: str, *params: Any) -> Any:
    body, headers = json.dumps(request(method, *params)).encode(), {"Content-Type": "application/json"}
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(urllib.request.Request(f"http://127.0.0.1:{ANVIL_PORT}", body, headers), timeout=PATIENCE_SECONDS) as response:
        reply = json.load(response)
    if "error" in reply:
        raise RpcError(reply["error"])
    return reply["result"]


class FoundryTest(NodeTest):
    def start_anvil(self, *options: str) -> None:
        process = self.enterContext(subprocess.Popen(["anvil", "--silent", "--port", str(ANVIL_PORT), *options]))
        self.addCleanup(process.terminate)

        def is_listening() -> bool:
            self.assertIsNone(process.poll(), "anvil has stopped")
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", ANVIL_PORT)) == 0

        wait_for(is_listening)


def frames(tree: dict[str, Any]) -> Iterator[dict[str, Any]]:
    yield tree
    for callee in tree.get("calls", []):
        yield from frames(callee)


def as_in_geth(tree: dict[str, Any], seen: Counter[str]) -> None:
    """Removes the four differences between anvil's trace and geth's format, which Quorate follows."""
    # 1. For the root, anvil subtracts the intrinsic gas from the gas limit.
    content = bytes.fromhex(tree["input"][2:])
    creation = 32_000 + 2 * math.ceil(len(content) / 32) if tree["type"] == "CREATE" else 0
    tree["gas"] = hex(int(tree["gas"], 16) + 21_000 + creation + sum(16 if byte else 4 for byte in content))
    # 2. Anvil keeps the root's own logs when the root fails.
    if "error" in tree and tree.pop("logs", None):
        seen["normalised: logs of a failed root"] += 1
    for frame in frames(tree):
        # 3. Anvil has other words for some errors.
        if frame.get("error") in ERRORS:
            frame["error"] = ERRORS[frame["error"]]
            seen["normalised: wording of an error"] += 1
        # 4. Anvil's log indexes count undone logs, and its blocks differ. The test checks Quorate's against the receipt.
        for log in frame.get("logs", []):
            del log["index"]


class Traces(FoundryTest):
    maxDiff = None

    def test_random_transactions_have_the_call_trees_of_anvil(self) -> None:
        self.start_anvil("--hardfork", "osaka", "--chain-id", str(CHAIN_ID), "--block-base-fee-per-gas", "0")
        wallet, seen = self.node.wallets[0], Counter[str]()
        generator = Generator(SEED, [one.address for one in self.node.wallets[1:4]])
        for first in range(0, TRANSACTIONS, BATCH):
            batch = []
            for number in range(first, first + BATCH):
                value, gas = generator.random.choice([0, 0, 100]), generator.random.choice([300_000, 1_500_000, 3_000_000])
                if not generator.contracts or generator.random.random() < 0.35:
                    batch.append(wallet.sign(number, None, generator.init_code(0), value=value, gas=3_000_000))
                else:
                    batch.append(wallet.sign(number, f"0x{generator.target():040x}", generator.input(), value=value, gas=gas))
            for raw, sent in [(raw, call("eth_sendRawTransaction", raw)) for raw in batch]:
                done = receipt(sent)
                anvil("eth_sendRawTransaction", raw)
                wait_for(lambda sent=sent: anvil("eth_getTransactionReceipt", sent))  # type: ignore[misc]
                ours, theirs = (rpc("debug_traceTransaction", sent, TRACER) for rpc in (call, anvil))
                in_block = call("debug_traceBlockByNumber", done["blockNumber"], TRACER)[int(done["transactionIndex"], 16)]
                self.assertEqual(in_block, {"txHash": sent, "result": ours})
                logs = {log.pop("index"): (log["address"], log["topics"], log["data"]) for one in frames(ours) for log in one.get("logs", [])}
                self.assertEqual(logs, {log["logIndex"]: (log["address"], log["topics"], log["data"]) for log in done["logs"]})
                as_in_geth(theirs, seen)
                seen.update(name for one in frames(ours) for name in (one["type"], f"error: {one.get('error')}", *["logs"] * len(one.get("logs", []))))
                self.assertEqual(ours, theirs, f"seed {SEED}, transaction {sent}")
                if done["contractAddress"]:
                    generator.contracts.append(int(done["contractAddress"], 16))
        print(f"\nseed {SEED}, {TRANSACTIONS} transactions:", *(f"{count:7} {name}" for name, count in sorted(seen.items())), sep="\n")
        for kind in ("CALL", "CALLCODE", "DELEGATECALL", "STATICCALL", "CREATE", "CREATE2", "SELFDESTRUCT", "logs"):
            self.assertGreater(seen[kind], 0, kind)


def comparable(entry: dict[str, Any]) -> tuple[Any, ...]:
    """Returns the parts of an opcode's entry that anvil reports like geth. The cost of a creation or an exception is not one."""
    has_cost = "error" not in entry and entry["op"] not in ("CREATE", "CREATE2")
    return entry["pc"], entry["gas"], entry["depth"], entry["stack"], "error" in entry, has_cost and (entry["op"], entry["gasCost"])


class Opcodes(FoundryTest):
    def test_random_transactions_have_the_opcode_logs_of_anvil(self) -> None:
        self.start_anvil("--steps-tracing", "--hardfork", "osaka", "--chain-id", str(CHAIN_ID), "--block-base-fee-per-gas", "0")
        wallet, seen = self.node.wallets[0], set[str]()
        generator = Generator(SEED, [one.address for one in self.node.wallets[1:4]])
        for number in range(TRANSACTIONS // 5):
            if not generator.contracts or generator.random.random() < 0.35:
                raw = wallet.sign(number, None, generator.init_code(0), gas=1_000_000)
            else:
                raw = wallet.sign(number, f"0x{generator.target():040x}", generator.input(), gas=300_000)
            sent = call("eth_sendRawTransaction", raw)
            done = receipt(sent)
            anvil("eth_sendRawTransactionSync", raw)
            ours, theirs = (rpc("debug_traceTransaction", sent, {}) for rpc in (call, anvil))
            place = f"seed {SEED}, transaction {sent}"
            self.assertEqual((ours["gas"], ours["failed"]), (theirs["gas"], theirs["failed"]), place)
            for entry, expected in zip(ours["structLogs"], theirs["structLogs"], strict=True):
                self.assertEqual(comparable(entry), comparable(expected), place)
                seen.add(entry["op"])
            if done["contractAddress"]:
                generator.contracts.append(int(done["contractAddress"], 16))
        self.assertLessEqual({"CALL", "CREATE", "SSTORE", "REVERT"}, seen)


class Fork(FoundryTest):
    def setUp(self) -> None:
        """Links an asset, and then keeps moving it. The node retains two states, so forks read from its history."""
        self.node.start("--retain-states", "2")
        self.holder, self.receiver = self.node.wallets[0], self.node.wallets[1].address
        self.asset, self.token = self.node.create_asset(self.holder.address, 1_000_000)
        self.node.native("link-address", "--asset", self.asset)
        stop = threading.Event()

        def load() -> None:
            while not stop.is_set():
                self.pay()

        self.first = self.pay()
        self.load = threading.Thread(target=load)
        self.load.start()
        self.addCleanup(self.load.join)
        self.addCleanup(stop.set)

    def pay(self) -> Any:
        return transact(self.holder, self.token, encode_call("transfer(address,uint256)", self.receiver, 1), gas=100_000)

    def await_load(self) -> None:
        start = nonce(self.holder)
        wait_for(lambda: nonce(self.holder) > start + 20)

    def test_anvil_reads_and_moves_a_native_asset_in_a_fork(self) -> None:
        self.start_anvil("--fork-url", NODE_URL, "--no-storage-caching")
        forked = anvil("eth_blockNumber")
        self.await_load()

        def balance(rpc: Any, holder: str, block: str = "latest") -> int:
            return int(rpc("eth_call", {"to": self.token, "data": data(encode_call("balanceOf(address)", holder))}, block), 16)

        held, other = balance(anvil, self.holder.address), self.node.wallets[2].address
        self.assertEqual((held, held + balance(anvil, self.receiver)), (balance(call, self.holder.address, forked), 1_000_000))
        self.assertGreater(held, balance(call, self.holder.address))
        transfer = {"from": self.holder.address, "to": self.token, "data": data(encode_call("transfer(address,uint256)", other, 500))}
        sent = anvil("eth_sendTransaction", transfer)
        done = wait_for(lambda: anvil("eth_getTransactionReceipt", sent))
        self.assertEqual((done["status"], done["logs"][0]["data"]), ("0x1", word(500)))
        self.assertEqual([balance(anvil, self.holder.address), balance(anvil, other), balance(call, other)], [held - 500, 500, 0])
        self.assertEqual(anvil("eth_getLogs", {"fromBlock": "0x0", "address": self.token})[-1], done["logs"][0])

    def test_cast_replays_a_transfer(self) -> None:
        self.await_load()
        command = ["cast", "run", self.first["transactionHash"], "--rpc-url", NODE_URL]
        environment = {**os.environ, "FOUNDRY_OFFLINE": "true", "FOUNDRY_NO_STORAGE_CACHING": "true"}
        output = subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, env=environment).stdout
        self.assertIn("Transaction successfully executed", output)
        self.assertIn(f"Gas used: {int(self.first['gasUsed'], 16)}", output)
