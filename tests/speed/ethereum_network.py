"""A client for any Ethereum network, which uses only standard `eth_*` methods over HTTP and checks every receipt."""

from __future__ import annotations

import http.client
import json
import os
import random
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from functools import partial
from typing import Any, NamedTuple
from urllib.parse import urlsplit

import method
from closed_loop import ClosedLoop, Lane
from method import Figures
from processes import Failed, until

#: The calls in one JSON-RPC batch. By default, Besu allows 1,024 and Quorate 1,000.
BATCH = 100
#: The pause between two requests for a receipt is a hundredth of the time waited so far, and at least this long.
RECEIPT_POLL_SECONDS = 0.0005
#: These words mark a rejection that passes. The whole message of Quorate and geth is "txpool is full".
POOL_FULL = "pool is full"
#: The pause before transactions that a full pool has rejected are sent again.
RETRY_SECONDS = 0.1


class Signed(NamedTuple):
    """A signed transaction. Both fields are hex with the prefix 0x."""

    hash: str
    raw: str


def chunks[T](items: Sequence[T], size: int) -> Iterator[Sequence[T]]:
    """Returns consecutive slices of at most the size."""
    return (items[start : start + size] for start in range(0, len(items), size))


class Rpc:
    """A persistent connection to one node."""

    def __init__(self, url: str) -> None:
        try:
            parts = urlsplit(url)
            if parts.scheme not in ("http", "https") or not parts.hostname or parts.username:
                raise ValueError
            kind = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
            self.connection = kind(parts.hostname, parts.port or kind.default_port, timeout=method.STALL_SECONDS)
        except (ValueError, http.client.InvalidURL):
            raise Failed("each --rpc must have the form http://HOST:PORT or https://HOST:PORT/PATH, without a user name") from None
        self.path = (parts.path or "/") + (f"?{parts.query}" if parts.query else "")
        #: Messages name the node without its path, which may contain an access token.
        self.name = f"{parts.scheme}://{parts.netloc}"
        #: The number of submissions that the node has rejected because its pool was full.
        self.rejections = 0

    def post(self, body: bytes) -> tuple[int, bytes]:
        """Returns the HTTP status and the body of the response. It reconnects if the node has closed an idle connection."""
        was_open = self.connection.sock is not None
        try:
            self.connection.request("POST", self.path, body, {"Content-Type": "application/json"})
            response = self.connection.getresponse()
            return response.status, response.read()
        except (OSError, http.client.HTTPException) as error:
            self.connection.close()
            if was_open and isinstance(error, ConnectionError):
                return self.post(body)
            raise Failed(f"{self.name} does not respond: {error}. Check that the node serves JSON-RPC there") from error

    def batch(self, name: str, parameters: Sequence[Sequence[object]], tolerated: str = "") -> list[Any]:
        """Calls a method once for each list of parameters, and returns the results in that order.

        An error fails the run, unless its message contains `tolerated`. The result is then None.
        """
        results = []
        for chunk in chunks(parameters, BATCH):
            calls = [{"jsonrpc": "2.0", "id": index, "method": name, "params": one} for index, one in enumerate(chunk)]
            status, body = self.post(json.dumps(calls).encode())
            try:
                responses = {response["id"]: response for response in json.loads(body)}
                for response in (responses[call["id"]] for call in calls):
                    if not (error := response.get("error")):
                        results.append(response["result"])
                    elif tolerated and tolerated in error["message"]:
                        results.append(None)
                    else:
                        raise Failed(f"{self.name} has rejected {name}: {error['message']}")
            except (ValueError, TypeError, KeyError):
                raise Failed(
                    f"{self.name} has not answered a batch of {len(calls)} {name} (HTTP {status}: {body[:200]!r}). "
                    f"Check that it serves Ethereum's JSON-RPC, and allows batches of {BATCH} calls"
                ) from None
        return results

    def call(self, name: str, *parameters: object) -> Any:
        """Calls a method once."""
        return self.batch(name, [parameters])[0]

    def number(self, name: str, *parameters: object) -> int:
        """Calls a method whose result is a quantity."""
        return int(self.call(name, *parameters), 16)

    def submit(self, transactions: Sequence[Signed]) -> None:
        """Sends transactions, and repeats those for which the node's pool has no room. Fails on any other rejection."""
        accepted_at = time.monotonic()
        while True:
            hashes = self.batch("eth_sendRawTransaction", [[one.raw] for one in transactions], POOL_FULL)
            rejected = [one for one, result in zip(transactions, hashes) if result is None]
            if not rejected:
                return
            self.rejections += len(rejected)
            if len(rejected) < len(transactions):
                accepted_at = time.monotonic()
            elif time.monotonic() >= accepted_at + method.STALL_SECONDS:
                raise Failed(f"the pool of {self.name} has been full for {method.STALL_SECONDS} s. Check that the network makes blocks")
            transactions = rejected
            time.sleep(RETRY_SECONDS)


class Blocks:
    """Follows a node's chain, and finds the given transactions in it. Those of other clients do not count."""

    def __init__(self, node: Rpc, transactions: Sequence[Signed]) -> None:
        self.node, self.height = node, node.number("eth_blockNumber")
        self.pending = {one.hash for one in transactions}
        self.found: list[str] = []
        self.largest_block, self.highest_gas_share = 0, 0.0

    def newly_committed(self) -> int:
        """Returns the number of the given transactions in the blocks since the last call."""
        before = len(self.found)
        heights = range(self.height + 1, self.node.number("eth_blockNumber") + 1)
        for block in self.node.batch("eth_getBlockByNumber", [[hex(height), False] for height in heights]):
            if block is None:
                break
            own = self.pending.intersection(block["transactions"])
            self.pending -= own
            self.found += own
            self.height += 1
            self.largest_block = max(self.largest_block, len(own))
            self.highest_gas_share = max(self.highest_gas_share, int(block["gasUsed"], 16) / int(block["gasLimit"], 16))
        return len(self.found) - before


def require_success(receipt: Any) -> None:
    """Fails unless the receipt's transaction has succeeded."""
    if receipt.get("status") != "0x1":
        raise Failed(f"the transaction {receipt['transactionHash']} has failed after {int(receipt['gasUsed'], 16):,} gas")


class Network:
    """The nodes of one chain. The first node is the source of all blocks and receipts."""

    def __init__(self, urls: Sequence[str], clients: int, in_flight: int) -> None:
        self.nodes = [Rpc(url) for url in urls]
        self.first = self.nodes[0]
        self.connections = [Rpc(urls[index % len(urls)]) for index in range(clients)]
        self.in_flight = in_flight
        chain_ids = {node.name: node.number("eth_chainId") for node in self.nodes}
        if len(set(chain_ids.values())) > 1:
            raise Failed(f"the nodes belong to different chains. Their chain ids are {chain_ids}")
        self.chain_id = chain_ids[self.first.name]

    def rejections(self) -> int:
        """Returns the number of submissions so far that were repeated because a pool was full."""
        return sum(one.rejections for one in [*self.nodes, *self.connections])

    def start(self, connections: Sequence[Rpc], transactions: Sequence[Signed], blocks: Blocks) -> ClosedLoop:
        """Starts a closed loop in which the connections take turns."""
        size = max(1, min(BATCH, self.in_flight // len(connections)))
        lanes: list[Lane] = [(chunks(transactions[index :: len(connections)], size), one.submit) for index, one in enumerate(connections)]
        return ClosedLoop(lanes, blocks.newly_committed, self.in_flight)

    def require_receipts(self, hashes: Sequence[str]) -> None:
        """Fails unless all of these committed transactions have succeeded."""
        for chunk in chunks(hashes, BATCH):
            for receipt in until("all committed transactions have a receipt", partial(self.all_receipts, chunk)):
                require_success(receipt)

    def all_receipts(self, hashes: Sequence[str]) -> list[Any] | None:
        """Returns the receipts, or None if the node has not indexed all of them yet."""
        receipts = self.first.batch("eth_getTransactionReceipt", [[one] for one in hashes])
        return receipts if all(receipts) else None

    def commit(self, transactions: Sequence[Signed]) -> None:
        """Sends transactions to the first node, and waits until all have succeeded."""
        blocks = Blocks(self.first, transactions)
        with closing(self.start(self.connections[:1], transactions, blocks)) as load:
            load.drain()
        self.require_receipts(blocks.found)

    def wait_for_all_nodes(self) -> None:
        """Waits until every node has the first node's latest block."""
        height = self.first.number("eth_blockNumber")
        until(f"all nodes have block {height}", lambda: all(node.number("eth_blockNumber") >= height for node in self.nodes))

    def peak(self, transactions: Sequence[Signed], seconds: float) -> Figures:
        """Measures the peak rate. The receipts are read after the clock has stopped."""
        self.wait_for_all_nodes()
        blocks = Blocks(self.first, transactions)
        with closing(self.start(self.connections, transactions, blocks)) as load:
            # The replicas may be on other machines, so this process stands in for them and their CPU figures are dropped.
            figures = method.peak(load, seconds, [os.getpid()])
        self.require_receipts(blocks.found)
        return {
            "peak_per_s": figures["peak_per_s"],
            "client_cores": figures["client_cores"],
            "largest_block": blocks.largest_block,
            "highest_gas_share": blocks.highest_gas_share,
        }

    def latency(self, transactions: Sequence[Signed]) -> Figures:
        """Measures the time from sending one transaction until the first node has its receipt. The first ones are a warm-up."""
        remaining = iter(transactions)
        longest = 0.0

        def commit(transaction: Signed) -> None:
            nonlocal longest
            began = time.monotonic()
            self.first.submit([transaction])
            while not (receipt := self.first.call("eth_getTransactionReceipt", transaction.hash)):
                waited = time.monotonic() - began
                if waited > method.STALL_SECONDS:
                    raise Failed(f"the transaction {transaction.hash} was not committed within {method.STALL_SECONDS} s")
                time.sleep(max(RECEIPT_POLL_SECONDS, waited / 100))
            require_success(receipt)
            longest = max(longest, time.monotonic() - began)

        def prepare() -> Callable[[], None]:
            # With a fixed block period, each transaction would otherwise be sent just after a block, which is the worst moment.
            time.sleep(random.uniform(0, longest))
            return partial(commit, next(remaining))

        return method.latency(prepare, len(transactions) - method.WARM_UP_SINGLES)
