"""Log queries, polled filters and subscriptions."""

from __future__ import annotations

import json
from typing import Any

from harness import (
    ETHEREUM_PORT,
    PATIENCE_SECONDS,
    NodeTest,
    call,
    post,
    request,
    transact,
    wait_for,
)
from wallet import LOGGER, init_code, word
from websockets.sync.client import connect  # type: ignore[import-not-found]


def receive(socket: Any) -> Any:
    return json.loads(socket.recv(PATIENCE_SECONDS))


def ask(socket: Any, method: str, *params: Any) -> Any:
    socket.send(json.dumps(request(method, *params)))
    return receive(socket)


class Logs(NodeTest):
    def setUp(self) -> None:
        self.wallet = self.node.wallets[0]
        self.logger = transact(self.wallet, None, init_code(LOGGER))["contractAddress"]

    def emit(self, count: int) -> Any:
        return transact(self.wallet, self.logger, bytes.fromhex(word(count)[2:]), gas=30_000 + 800 * count)

    def test_logs_are_selected_by_range_address_and_topics(self) -> None:
        first, second = self.emit(3), self.emit(2)
        logs, own = first["logs"] + second["logs"], {"fromBlock": "0x0", "address": self.logger}
        for criteria, expected in [
            (own, logs),
            ({**own, "toBlock": first["blockNumber"]}, logs[:3]),
            ({"blockHash": second["blockHash"]}, logs[3:]),
            ({**own, "topics": [[word(3), word(1)]]}, [logs[0], logs[2], logs[4]]),
            ({**own, "topics": [[word(3), None]]}, logs),
            ({**own, "topics": [None, None]}, []),
            ({**own, "address": [self.wallet.address]}, []),
            ({"fromBlock": hex(int(second["blockNumber"], 16) + 1)}, []),
        ]:
            self.assertEqual(call("eth_getLogs", criteria), expected, criteria)
        self.fails(-32602, "invalid block range", "eth_getLogs", {"fromBlock": "0x2", "toBlock": "0x0"})
        self.fails(-32602, "beyond current head", "eth_getLogs", {"toBlock": "0xffffff"})
        self.fails(-32000, "unknown block", "eth_getLogs", {"blockHash": word(1)})

    def test_a_filter_returns_each_change_once(self) -> None:
        filters = [
            call("eth_newFilter", {"fromBlock": "0x0", "address": self.logger}),
            call("eth_newBlockFilter"),
            call("eth_newPendingTransactionFilter"),
        ]
        done = self.emit(2)
        polls = [[call("eth_getFilterChanges", one) for one in filters] for _ in range(2)]
        self.assertEqual(polls, [[done["logs"], [done["blockHash"]], [done["transactionHash"]]], [[], [], []]])
        self.assertEqual(call("eth_getFilterLogs", filters[0]), done["logs"])
        self.assertEqual([call("eth_uninstallFilter", filters[0]) for _ in range(2)], [True, False])
        self.fails(-32000, "filter not found", "eth_getFilterChanges", filters[0])

    def test_subscriptions_deliver_heads_logs_and_pending_transactions(self) -> None:
        with connect(f"ws://127.0.0.1:{ETHEREUM_PORT}", proxy=None) as socket:
            kinds = [("newHeads",), ("logs", {"address": self.logger}), ("newPendingTransactions",), ("newPendingTransactions", True)]
            results: dict[str, list[Any]] = {ask(socket, "eth_subscribe", *kind)["result"]: [] for kind in kinds}
            done = self.emit(600)
            for _ in range(603):
                message = receive(socket)
                self.assertEqual(message["method"], "eth_subscription")
                results[message["params"]["subscription"]].append(message["params"]["result"])
            heads, logs, hashes, transactions = results.values()
            self.assertEqual(([head["hash"] for head in heads], logs), ([done["blockHash"]], done["logs"]))
            self.assertEqual([*hashes, transactions[0]["hash"]], [done["transactionHash"]] * 2)
            self.assertEqual([ask(socket, "eth_unsubscribe", one)["result"] for one in [*results, "0x1"]], [True] * 4 + [False])
            self.assertEqual(self.emit(1)["blockNumber"], ask(socket, "eth_blockNumber")["result"])
            self.assertEqual(ask(socket, "eth_subscribe", "syncing")["error"]["code"], -32602)
        self.assertIn("WebSocket", post(request("eth_subscribe", "newHeads"))[1]["error"]["message"])


class Pruning(NodeTest):
    def test_pruned_blocks_are_error_4444_and_never_an_empty_list(self) -> None:
        self.node.start("--retain-blocks", "1", "--base-distance-bytes", "1000")
        wallet = self.node.wallets[0]
        first = transact(wallet, None, init_code(LOGGER))
        for _ in range(40):
            transact(wallet, first["contractAddress"], bytes.fromhex(word(1)[2:]))
        wait_for(lambda: call("eth_capabilities")["blocks"]["oldestBlock"] != "0x0")
        self.fails(4444, "only the blocks from", "eth_getLogs", {"fromBlock": "earliest"})
        self.fails(4444, "only the blocks from", "eth_getLogs", {"fromBlock": "0x1", "address": wallet.address})
        self.fails(4444, "only the blocks from", "eth_getBlockByNumber", first["blockNumber"], False)
        self.fails(4444, "only the blocks from", "eth_getBlockReceipts", first["blockNumber"])
        self.assertIsNone(call("eth_getTransactionReceipt", first["transactionHash"]))
        self.assertEqual(len(call("eth_getLogs", {})), 1)
