"""Tests of erc20.py and its closed loop against a simulated Ethereum node. They need no packages and open no sockets."""

import io
import json
import tempfile
import threading
import unittest
from contextlib import redirect_stderr
from pathlib import Path
from typing import Any
from unittest.mock import patch

import erc20
import method
from ethereum_network import BATCH, Network, Rpc, Signed
from processes import Failed

URL = "http://127.0.0.1:1"


class Node:
    """A node that makes a block whenever it is asked for its height. A transaction's raw form is its hash."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.pool: list[str] = []
        self.blocks: list[list[str]] = [[]]
        self.failing: set[str] = set()
        self.rejection = "txpool is full"
        self.pool_limit, self.batch_limit, self.gas_price, self.is_mining = 10**6, BATCH, 0, True

    def post(self, body: bytes) -> tuple[int, bytes]:
        calls = json.loads(body)
        if len(calls) > self.batch_limit:
            return 200, b'{"id":null,"error":{"message":"batch too large"}}'
        with self.lock:
            responses = [{"id": call["id"], **self.respond(call["method"], call["params"])} for call in calls]
        # JSON-RPC allows any order.
        return 200, json.dumps(responses[::-1]).encode()

    def respond(self, name: str, parameters: list[Any]) -> dict[str, object]:
        if name == "eth_sendRawTransaction":
            if len(self.pool) == self.pool_limit:
                return {"error": {"message": self.rejection}}
            self.pool.append(parameters[0])
            return {"result": parameters[0]}
        if name == "eth_blockNumber":
            if self.is_mining:
                self.blocks.append([*self.pool, "another client's transaction"])
                self.pool = []
            return {"result": hex(len(self.blocks) - 1)}
        if name == "eth_getBlockByNumber":
            return {"result": {"transactions": self.blocks[int(parameters[0], 16)], "gasUsed": "0x1", "gasLimit": "0x4"}}
        if name == "eth_getTransactionReceipt":
            status = "0x0" if parameters[0] in self.failing else "0x1"
            return {"result": {"transactionHash": parameters[0], "status": status, "gasUsed": "0x1"}}
        return {"result": hex({"eth_chainId": 1337, "eth_gasPrice": self.gas_price}[name])}


def signed(count: int) -> list[Signed]:
    return [Signed(hex(number), hex(number)) for number in range(count)]


class Load(unittest.TestCase):
    def setUp(self) -> None:
        self.node = Node()
        patch.object(Rpc, "post", self.node.post).start()
        patch.multiple("method", WARM_UP_SECONDS=0, SINGLES_PER_SECOND=10**6).start()
        self.addCleanup(patch.stopall)
        self.network = Network([URL], 2, 30)

    def test_the_peak_keeps_to_the_number_in_flight_and_ignores_other_clients(self) -> None:
        self.node.pool_limit = 30
        figures = self.network.peak(signed(10_000), 0.05)
        self.assertIn(figures["largest_block"], (15, 30))
        self.assertEqual((figures["highest_gas_share"], self.node.pool), (0.25, []))

    def test_the_peak_fails_if_the_signed_transactions_run_out(self) -> None:
        with self.assertRaisesRegex(Failed, "Raise --ceiling"):
            self.network.peak(signed(60), 600)

    def test_a_failed_receipt_fails_every_phase(self) -> None:
        self.node.failing = {"0x0", "0x1"}
        phases = [lambda: self.network.commit(signed(100)), lambda: self.network.peak(signed(10_000), 0), lambda: self.network.latency(signed(30))]
        for phase in phases:
            with self.assertRaisesRegex(Failed, "0x[01] has failed"):
                phase()

    def test_the_latency_sends_each_transaction_once(self) -> None:
        singles = signed(method.WARM_UP_SINGLES + 3)
        self.assertEqual(set(self.network.latency(singles)), {"p50_ms", "p99_ms"})
        self.assertEqual(self.node.pool, [one.raw for one in singles])

    def test_a_full_pool_gets_only_the_rejected_transactions_again_and_they_are_counted(self) -> None:
        self.node.pool_limit = 2
        with patch("time.sleep", lambda _: self.node.respond("eth_blockNumber", [])):
            self.network.first.submit(signed(5))
        self.assertEqual([block[:-1] for block in self.node.blocks[1:]], [["0x0", "0x1"], ["0x2", "0x3"]])
        self.assertEqual((self.node.pool, self.network.rejections()), (["0x4"], 3 + 1))

    def test_a_pool_that_stays_full_fails_the_run(self) -> None:
        self.node.pool_limit = 0
        with patch("method.STALL_SECONDS", 0), self.assertRaisesRegex(Failed, "has been full for 0 s"):
            self.network.first.submit(signed(1))

    def test_another_rejection_is_reported_in_the_nodes_words(self) -> None:
        self.node.pool_limit, self.node.rejection = 5, "nonce too low"
        with self.assertRaisesRegex(Failed, "rejected eth_sendRawTransaction: nonce too low"):
            self.network.commit(signed(100))
        self.node.batch_limit = 2
        with self.assertRaisesRegex(Failed, "batch too large.*allows batches"):
            self.network.commit(signed(100))

    def test_transactions_that_stay_pending_fail_the_run(self) -> None:
        self.node.is_mining = False
        with patch("method.STALL_SECONDS", 0), self.assertRaisesRegex(Failed, "nothing was committed"):
            self.network.commit(signed(100))

    def test_results_follow_the_order_of_the_calls_across_batches(self) -> None:
        hashes = [one.hash for one in signed(2 * BATCH + 1)]
        self.assertEqual([receipt["transactionHash"] for receipt in self.network.all_receipts(hashes) or []], hashes)

    def test_ether_is_spent_only_at_a_chosen_price(self) -> None:
        self.assertEqual(erc20.gas_price(self.network, None), 0)
        self.node.gas_price = 7
        self.assertEqual(erc20.gas_price(self.network, 9), 9)
        with self.assertRaisesRegex(Failed, "gas costs 7 wei"):
            erc20.gas_price(self.network, None)


class Arguments(unittest.TestCase):
    def test_a_key_comes_from_a_file_and_no_error_shows_it(self) -> None:
        key = "ab" * 32
        with tempfile.TemporaryDirectory() as directory:
            for name, content in {"good": f"0x{key}\n", "short": key[2:], "json": f'{{"key": "{key}"}}'}.items():
                Path(directory, name).write_text(content)
            options = erc20.arguments(["--rpc", URL, "--key", f"{directory}/good", "--accounts", "5"])
            self.assertEqual((options.key.hex(), options.accounts), (key, 8))
            for expected, name in {"not its content": key, "64 hex digits": "short", "only hex digits": "json"}.items():
                with redirect_stderr(io.StringIO()) as errors, self.assertRaises(SystemExit):
                    erc20.arguments(["--rpc", URL, "--key", f"{directory}/{name}"])
                self.assertIn(expected, errors.getvalue())
                self.assertNotIn("abab", errors.getvalue())

    def test_only_http_urls_are_accepted_and_their_paths_stay_out_of_messages(self) -> None:
        self.assertEqual(Rpc(f"{URL}/token").name, URL)
        for url in ["127.0.0.1:1", "ws://127.0.0.1:1", "http://127.0.0.1:port", "http://user:password@127.0.0.1:1"]:
            with self.assertRaisesRegex(Failed, "must have the form"):
                Rpc(url)
