"""Four CometBFT validators with settings for speed, and their JSON-RPC clients."""

from __future__ import annotations

import binascii
import json
import os
import random
import re
import threading
import time
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import method
from method import Figures
from processes import Failed, Http, Sandbox, output_of, require_free_ports, until

VALIDATORS = 4
#: The number of transactions in one JSON-RPC batch.
BATCH = 250
#: The time between two requests for new blocks during the peak.
POLL_SECONDS = 0.01
#: The number of blocks that `/blockchain` returns at most.
BLOCKS_PER_PAGE = 20

#: The settings of every run, by `section.key` of config.toml. None of them changes what is synced to disk.
SETTINGS: dict[str, object] = {
    "proxy_app": "noop",
    "log_level": "error",
    "rpc.max_request_batch_size": BATCH,
    "p2p.pex": False,
    "p2p.addr_book_strict": False,
    "p2p.allow_duplicate_ip": True,
    "p2p.send_rate": 10**9,
    "p2p.recv_rate": 10**9,
    "p2p.max_packet_msg_payload_size": 65536,
    "mempool.size": 200_000,
    "mempool.cache_size": 200_000,
    "mempool.recheck": False,
    "consensus.timeout_commit": "0s",
    "consensus.skip_timeout_commit": True,
    "storage.discard_abci_responses": True,
    "tx_index.indexer": "null",
}
#: Additional settings for the peak. A proposer with an empty mempool must not delay the others.
PEAK_SETTINGS: dict[str, object] = {
    "consensus.create_empty_blocks": True,
    "consensus.peer_gossip_sleep_duration": "10ms",
    "p2p.flush_throttle_timeout": "10ms",
}
#: Additional settings for single transactions, which must not wait for an empty block or a timer.
LATENCY_SETTINGS: dict[str, object] = {
    "consensus.create_empty_blocks": False,
    "consensus.peer_gossip_sleep_duration": "1ms",
    "p2p.flush_throttle_timeout": "0s",
}


def with_settings(config: str, settings: Mapping[str, object]) -> str:
    """Returns a config.toml with new values, and fails for a key that it lacks. A `bytes` value is TOML already."""
    lines, section, missing = [], "", dict(settings)
    for line in config.splitlines():
        if header := re.fullmatch(r"\[+([\w.]+)\]+", line):
            section = header[1] + "."
        elif (key := re.match(r"([\w-]+) = ", line)) and section + key[1] in missing:
            value = missing.pop(section + key[1])
            line = key[0] + (value.decode() if isinstance(value, bytes) else json.dumps(value))
        lines.append(line)
    if missing:
        raise Failed(f"this release of CometBFT has no setting {', '.join(missing)}. The comparison is written for 0.40")
    return "\n".join([*lines, ""])


def requests(procedure: bytes, count: int) -> list[bytes]:
    """Encodes calls with distinct transactions. They have the form `key=value`, so that the `kvstore` application accepts them too."""
    size = method.TRANSACTION_BYTES - len("0000=")
    values = binascii.hexlify(os.urandom(size * count // 2 + 1))
    first = random.randrange(method.KEYS)
    transactions = (b"%04d=%b" % ((first + index) % method.KEYS, values[index * size : (index + 1) * size]) for index in range(count))
    call = b'{"jsonrpc":"2.0","id":1,"method":"%b","params":{"tx":"%%b"}}' % procedure
    return [call % binascii.b2a_base64(transaction, newline=False) for transaction in transactions]


class Cluster:
    """A running network on a new chain. Validator I serves RPC on the port plus 2*I, and accepts peers on the next port."""

    def __init__(self, sandbox: Sandbox, program: Path, port: int, settings: Mapping[str, object]) -> None:
        require_free_ports(range(port, port + 2 * VALIDATORS))
        self.ports = range(port, port + 2 * VALIDATORS, 2)
        root = sandbox.directory
        output_of(program, "testnet", "--home", root / "home", "--o", root, "--v", VALIDATORS, "--populate-persistent-peers=false")
        homes = [root / f"node{index}" for index in range(VALIDATORS)]
        libp2p = ["--libp2p"] if settings.get("p2p.libp2p.enabled") else []
        peers = [(output_of(program, "show-node-id", "--home", home, *libp2p), rpc + 1) for home, rpc in zip(homes, self.ports)]
        self.processes = []
        for home, rpc in zip(homes, self.ports):
            others = [(name, f"127.0.0.1:{p2p}") for name, p2p in peers if p2p != rpc + 1]
            own: dict[str, object] = {"rpc.laddr": f"tcp://127.0.0.1:{rpc}", "p2p.laddr": f"tcp://127.0.0.1:{rpc + 1}"}
            if libp2p:
                tables = (f'{{ id = "{name}", host = "{address}", persistent = true }}' for name, address in others)
                own["p2p.libp2p.bootstrap_peers"] = f"[{', '.join(tables)}]".encode()
            else:
                own["p2p.persistent_peers"] = ",".join(f"{name}@{address}" for name, address in others)
            config = home / "config/config.toml"
            # The template of 0.40 lacks a line break between a comment and this key.
            generated = config.read_text().replace("}bootstrap_peers", "}\nbootstrap_peers")
            config.write_text(with_settings(generated, {**settings, **own}))
            self.processes.append(sandbox.spawn(home.name, [program, "start", "--home", home]))
        self.pids = [process.pid for process in self.processes]
        until("all CometBFT validators are connected and have a block", lambda: all(map(self.is_ready, self.ports)))

    def is_ready(self, port: int) -> bool:
        """Checks whether a validator is connected to all others and takes part in consensus."""
        if any(process.poll() is not None for process in self.processes):
            raise Failed("a CometBFT validator has ended")
        node = Http(port)
        progress = node.json("/status")["result"]["sync_info"]
        has_peers = int(node.json("/net_info")["result"]["n_peers"]) == VALIDATORS - 1
        return has_peers and not progress["catching_up"] and int(progress["latest_block_height"]) > 0


class Broadcasts:
    """A closed loop of `broadcast_tx_async` in batches, with one connection to each validator."""

    def __init__(self, cluster: Cluster, in_flight: int) -> None:
        self.in_flight = in_flight
        self.node = Http(cluster.ports[0])
        self.height, self.sent, self.in_blocks, self.is_over = 0, 0, 0, False
        self.changed = threading.Condition()
        self.threads = ThreadPoolExecutor(VALIDATORS)
        self.senders = [self.threads.submit(self.send, Http(port)) for port in cluster.ports]

    def send(self, node: Http) -> None:
        """Sends batches to one validator whenever there is room."""
        while True:
            with self.changed:
                self.changed.wait_for(lambda: self.is_over or self.sent - self.in_blocks + BATCH <= self.in_flight)
                if self.is_over:
                    return
                self.sent += BATCH
            _, response = node.send("POST", "/", b"[%b]" % b",".join(requests(b"broadcast_tx_async", BATCH)))
            if response.count(b'"hash"') != BATCH:
                raise Failed(f"CometBFT has rejected a transaction: {response[response.find(b'error') :][:200]!r}")

    def poll(self) -> None:
        """Counts the transactions of new blocks from their metadata, so that no node has to encode them again."""
        response = self.node.json(f"/blockchain?minHeight={self.height + 1}&maxHeight={self.height + BLOCKS_PER_PAGE}")
        # A range above the latest block is an error.
        blocks = response.get("result", {}).get("block_metas", [])
        with self.changed:
            self.height += len(blocks)
            self.in_blocks += sum(int(block["num_txs"]) for block in blocks)
            if blocks:
                self.changed.notify_all()

    def run(self, seconds: float) -> None:
        """Follows the chain while the senders work."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            time.sleep(POLL_SECONDS)
            self.poll()
            for sender in self.senders:
                if sender.done():
                    sender.result()

    def committed(self) -> int:
        """Returns the number of transactions in blocks."""
        return self.in_blocks

    def close(self) -> None:
        """Ends the senders."""
        with self.changed:
            self.is_over = True
            self.changed.notify_all()
        self.threads.shutdown()

    def finish(self) -> None:
        """Waits for the pending transactions, and checks that none was committed twice."""
        self.close()
        while self.in_blocks < self.sent:
            method.next_commit(self)
        if self.in_blocks != self.sent:
            raise Failed(f"CometBFT has committed {self.in_blocks} transactions, but {self.sent} were sent")


def peak(cluster: Cluster, seconds: float, in_flight: int) -> Figures:
    """Measures the peak rate of transactions."""
    load = Broadcasts(cluster, in_flight)
    try:
        return method.peak(load, seconds, cluster.pids)
    finally:
        load.close()


def latency(cluster: Cluster, count: int) -> Figures:
    """Measures `broadcast_tx_commit` at the proposer of the next block, which saves the gossip of the transaction."""
    nodes = {node.json("/status")["result"]["validator_info"]["address"]: node for node in map(Http, cluster.ports)}

    def prepare() -> Callable[[], None]:
        states = [node.json("/consensus_state")["result"]["round_state"] for node in nodes.values()]
        newest = max(states, key=lambda state: [int(part) for part in state["height/round/step"].split("/")])
        proposer, request = nodes[newest["proposer"]["address"]], requests(b"broadcast_tx_commit", 1)[0]

        def commit() -> None:
            response = proposer.json("/", request)
            if not int(response.get("result", {}).get("height", 0)):
                raise Failed(f"CometBFT has not committed a transaction: {response}")

        return commit

    return method.latency(prepare, count)
