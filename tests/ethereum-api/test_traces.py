"""The debug_trace methods and the native trace_tx."""

from __future__ import annotations

import json
import sys
from typing import Any

from harness import NodeTest, call, native_get, transact, when_indexed
from programs import DELEGATECALL, STATICCALL, call_to, error_string, finish, log, push
from wallet import data, init_code, word

TARGET = "0x" + "77" * 20


def tracer(**config: bool) -> dict[str, Any]:
    return {"tracer": "callTracer", "tracerConfig": config}


def shape(frame: Any) -> Any:
    """Returns a frame's type, error, log topics and positions, and callees."""
    logs = [(int(one["topics"][0], 16), int(one["position"], 16)) for one in frame.get("logs", [])]
    return frame["type"], frame.get("error"), logs, [shape(one) for one in frame.get("calls", [])]


class Traces(NodeTest):
    def deploy(self, code: bytes) -> Any:
        return transact(self.node.wallets[0], None, init_code(code))["contractAddress"]

    def steps(self, *steps: dict[str, Any]) -> str:
        """Commits native instructions, which may fail, and returns the transaction's id."""
        file = self.node.directory / "steps.json"
        file.write_text(json.dumps(steps))
        return str(self.node.native("steps", str(file), check=False)["id"])

    def test_a_tree_has_calls_errors_and_the_logs_that_last(self) -> None:
        logger = self.deploy(log(1) + finish(b"ok"))
        failing = self.deploy(log(2) + call_to(logger) + finish(error_string(b"no"), revert=True))
        code = log(3) + call_to(failing) + call_to(logger, b"in", kind=DELEGATECALL) + log(4) + call_to(logger, kind=STATICCALL, gas=9_000)
        wallet, outer = self.node.wallets[0], self.deploy(code)
        expected = call("debug_traceCall", {"from": wallet.address, "to": outer, "gas": hex(1_000_000)}, "latest", tracer(withLog=True))
        done = transact(wallet, outer)
        sent = done["transactionHash"]
        tree = call("debug_traceTransaction", sent, tracer(withLog=True))
        callees: list[Any] = [
            ("CALL", "execution reverted", [], [("CALL", None, [], [])]),
            ("DELEGATECALL", None, [(1, 0)], []),
            ("STATICCALL", "write protection", [], []),
        ]
        self.assertEqual((shape(tree), tree, tree["gasUsed"]), (("CALL", None, [(3, 0), (4, 2)], callees), expected, done["gasUsed"]))
        reverted, delegated, static = tree["calls"]
        self.assertEqual([one["index"] for one in tree["logs"] + delegated["logs"]], ["0x0", "0x2", "0x1"])
        self.assertEqual((reverted["revertReason"], "value" in static), ("no", False))
        self.assertEqual([delegated[key] for key in ("from", "to", "input", "output")], [outer, logger, data(b"in"), data(b"ok")])
        # A halt has no output, even if a constructor has returned code.
        self.assertNotIn("output", call("debug_traceCall", {"data": data(finish(b"\xef"))}, "latest", tracer()))
        self.assertEqual(shape(call("debug_traceTransaction", sent, tracer(onlyTopCall=True))), ("CALL", None, [], []))
        for method, block in [("debug_traceBlockByNumber", done["blockNumber"]), ("debug_traceBlockByHash", done["blockHash"])]:
            self.assertEqual(call(method, block, tracer(withLog=True)), [{"txHash": sent, "result": tree}])

        flat = json.loads(native_get(f"/v1/transactions/{sent[2:]}/trace"))
        frames = [(one["depth"], one["kind"], len(one["logs"])) for one in flat["steps"][0]["frames"]]
        self.assertEqual(frames, [(0, "call", 2), (1, "call", 0), (2, "call", 0), (1, "delegatecall", 1), (1, "staticcall", 0)])
        self.assertEqual((flat["trust"], flat["error"], flat), ("node", None, json.loads(native_get(f"/v1/transactions/{flat['id']}/trace"))))
        self.assertIn("quorate_ethereum_trace_mismatches_total 0", native_get("/metrics"))

    def test_a_native_transaction_is_one_tree(self) -> None:
        logger, (asset, token) = self.deploy(log(1)), self.node.create_asset(self.node.wallets[1].address, 5)
        step = {"type": "call_contract", "address": logger, "value": "0", "gas": 50_000, "input": ""}
        pay = {"type": "transfer", "to": self.node.accounts[1]["address"], "asset": asset, "amount": "1", "memo": ""}
        too_much = {**pay, "amount": str(10**30)}

        def trace(*steps: dict[str, Any]) -> Any:
            sent = "0x" + self.steps(*steps)
            return call("debug_traceTransaction", sent, tracer(withLog=True))

        ran: Any = ("CALL", None, [(1, 0)], [])
        paid = trace(pay)
        topic = int(paid["logs"][0]["topics"][0], 16)
        self.assertEqual((shape(paid), paid["to"]), (("CALL", None, [(topic, 0)], []), token))
        self.assertEqual(shape(trace(step)), ran)
        self.assertEqual(shape(trace(step, pay, step)), ("CALL", None, [(topic, 1)], [ran, ran]))
        undone, unreached = trace(step, too_much), trace(too_much, step)
        self.assertRegex(undone["error"], "^the call succeeded, but was undone: instruction 1 failed")
        self.assertRegex(unreached["error"], "^instruction 0 failed")
        self.assertEqual([(undone["to"], shape(undone)[2:]), shape(unreached)[2:]], [(logger, ([], [])), ([], [])])
        flat = json.loads(native_get(f"/v1/transactions/{self.steps(pay, step, too_much, step)}/trace"))
        self.assertEqual([(one["step"], one["frames"][0]["logs"]) for one in flat["steps"]], [(1, [])])

    def test_deep_nesting_is_served_and_a_huge_trace_is_rejected(self) -> None:
        self.addCleanup(sys.setrecursionlimit, sys.getrecursionlimit())
        sys.setrecursionlimit(10_000)
        # This code calls itself with all gas.
        sent = transact(self.node.wallets[0], self.deploy(bytes.fromhex("5f5f5f5f5f305af1")), gas=2**24)["transactionHash"]
        frame, depth = call("debug_traceTransaction", sent, tracer()), 0
        while "calls" in frame:
            frame, depth = frame["calls"][0], depth + 1
        self.assertGreater(depth, 450)
        self.assertEqual(json.loads(native_get(f"/v1/transactions/{sent[2:]}/trace"))["steps"][0]["frames"][-1]["depth"], depth)
        # This code passes the same megabyte to the address 0x77 again and again.
        options = {**tracer(), "stateOverrides": {TARGET: {"code": "0x5b5f5f621000005f60775afa505f56"}}}
        self.fails(-32005, "larger than 8 MiB", "debug_traceCall", {"to": TARGET, "gas": hex(2_500_000)}, "latest", options)

    def test_without_a_tracer_the_result_is_a_log_of_opcodes(self) -> None:
        wallet, contract = self.node.wallets[0], self.deploy(push(1, 7) + b"\x55" + finish(b"no", revert=True))
        request = {"from": wallet.address, "to": contract, "gas": hex(1_000_000)}
        done = transact(wallet, contract)
        sent = done["transactionHash"]
        trace = call("debug_traceTransaction", sent)
        logs = trace["structLogs"]
        self.assertEqual(trace, {"gas": int(done["gasUsed"], 16), "failed": True, "returnValue": data(b"no"), "structLogs": logs})
        self.assertEqual([one["op"] for one in logs], ["PUSH1", "PUSH1", "SSTORE", "PUSH32", "PUSH0", "MSTORE", "PUSH1", "PUSH0", "REVERT"])
        stored = {"pc": 4, "op": "SSTORE", "gas": 978_994, "gasCost": 22_100, "depth": 1, "stack": ["0x7", "0x1"], "storage": {word(1): word(7)}}
        self.assertEqual(logs[2], stored)
        self.assertEqual(call("debug_traceCall", request, "latest"), trace)
        self.assertEqual(call("debug_traceBlockByNumber", done["blockNumber"]), [{"txHash": sent, "result": trace}])

        def fields(**options: Any) -> set[str]:
            entries = call("debug_traceTransaction", sent, options)["structLogs"]
            return {name for one in entries for name in one} - {"pc", "op", "gas", "gasCost", "depth"}

        self.assertEqual(fields(disableMemory=True), {"stack", "storage"})
        self.assertEqual(fields(disableStack=True, enableMemory=True), {"storage", "memory"})
        self.assertEqual(fields(disableStorage=True, disableMemory=False), {"stack", "memory"})
        self.assertEqual(call("debug_traceTransaction", sent, {"limit": 1}), {**trace, "truncated": True, "structLogs": logs[:1]})

    def test_a_native_transaction_is_one_log_of_opcodes(self) -> None:
        step = {"type": "call_contract", "address": self.deploy(log(1)), "value": "0", "gas": 50_000, "input": ""}
        sent = "0x" + self.steps(step, step)
        trace, gas = call("debug_traceTransaction", sent), int(call("eth_getTransactionReceipt", sent)["gasUsed"], 16)
        self.assertEqual((trace["gas"], trace["failed"], trace["returnValue"]), (gas, False, "0x"))
        self.assertEqual([one["op"] for one in trace["structLogs"]], ["PUSH1", "PUSH0", "PUSH0", "LOG1", "STOP"] * 2)

    def test_a_huge_log_of_opcodes_is_rejected_with_advice(self) -> None:
        # This code uses a megabyte of memory, which each further entry repeats.
        options = {"stateOverrides": {TARGET: {"code": data(push(2**20) + b"\x51" + b"\x5b" * 10)}}}
        error = self.fails(-32005, "larger than 16 MiB", "debug_traceCall", {"to": TARGET}, "latest", {**options, "enableMemory": True})
        self.assertIn("callTracer", error.message)
        self.assertEqual(len(call("debug_traceCall", {"to": TARGET}, "latest", options)["structLogs"]), 13)

    def test_bad_requests_name_their_cause(self) -> None:
        self.fails(-32602, "invalid argument 1", "debug_traceTransaction", word(1), {"limit": -1})
        self.fails(-32000, "transaction not found", "debug_traceTransaction", word(1))
        self.fails(-32602, '"prestateTracer" is not supported', "debug_traceBlockByNumber", "latest", {"tracer": "prestateTracer"})
        self.fails(-32602, "txIndex", "debug_traceCall", {}, "latest", {**tracer(), "txIndex": "0x0"})
        self.fails(-32000, "transaction not found", "debug_traceTransaction", word(1), tracer())
        self.fails(-32000, "genesis is not traceable", "debug_traceBlockByNumber", "0x0", tracer())
        self.fails(-32000, "block not found", "debug_traceBlockByHash", word(1), tracer())

    def test_an_old_transaction_needs_the_history(self) -> None:
        # The contract adds 1 to its slot 0, and returns the sum.
        counter = self.deploy(bytes.fromhex("5f54600101805f555f5260205ff3"))
        sent = [transact(self.node.wallets[0], counter)["transactionHash"] for _ in range(5)]
        self.addCleanup(self.node.start)
        self.node.start("--history=false", "--retain-states", "2")
        self.fails(4444, "history = true", "debug_traceTransaction", sent[0], tracer())
        self.assertEqual(json.loads(native_get(f"/v1/transactions/{sent[0][2:]}/trace"))["error"]["data"]["reason"], "not_indexed")
        # The Ethereum port turns the history on, unless the configuration says otherwise.
        config = self.node.home / "config.toml"
        config.write_text(config.read_text().replace("history = true", ""))
        self.node.start("--retain-states", "2")
        outputs = [when_indexed("debug_traceTransaction", one, tracer())["output"] for one in sent]
        self.assertEqual(outputs, [word(count) for count in range(1, 6)])
