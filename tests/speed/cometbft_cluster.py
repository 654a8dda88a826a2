"""Four CometBFT validators with settings for speed, and their JSON-RPC clients."""

import binascii
import json
import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import closing
from functools import partial
from pathlib import Path

import method
from closed_loop import ClosedLoop, Lane
from cometbft_apps import Application
from method import Figures
from processes import Failed, Http, Sandbox, output_of, require_free_ports, until

VALIDATORS = 4
#: The number of transactions in one JSON-RPC batch.
BATCH = 250
#: The number of blocks that `/blockchain` returns at most.
BLOCKS_PER_PAGE = 20
#: The time that the validators may take to read their state into memory and connect.
START_SECONDS = 600
#: The consensus step in which a validator waits for transactions.
NEW_ROUND = "2"

#: The settings of every run, by `section.key` of config.toml. None of them changes what is synced to disk.
SETTINGS: dict[str, object] = {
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
    # No validator fails, so a proposer that is slow with a large block must not cost a round.
    "consensus.timeout_propose": "30s",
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


def request(procedure: bytes, transaction: bytes) -> bytes:
    """Encodes a JSON-RPC call that submits a transaction."""
    return b'{"jsonrpc":"2.0","id":1,"method":"%b","params":{"tx":"%b"}}' % (procedure, binascii.b2a_base64(transaction, newline=False))


class Cluster:
    """A running network on a new chain. Validator I serves RPC on the port plus 2*I, and accepts peers on the next port."""

    def __init__(self, sandbox: Sandbox, program: Path, port: int, app: Application, settings: Mapping[str, object]) -> None:
        require_free_ports(range(port, port + 2 * VALIDATORS))
        self.app = app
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
            config.write_text(with_settings(generated, {**SETTINGS, **settings, **own, "proxy_app": app.name}))
            app.install(home)
            self.processes.append(sandbox.spawn(home.name, [program, "start", "--home", home]))
        self.pids = [process.pid for process in self.processes]
        until("all CometBFT validators are connected and have a block", lambda: all(map(self.is_ready, self.ports)), START_SECONDS)

    def is_ready(self, port: int) -> bool:
        """Checks whether a validator is connected to all others and takes part in consensus."""
        if any(process.poll() is not None for process in self.processes):
            raise Failed("a CometBFT validator has ended")
        node = Http(port)
        progress = node.json("/status")["result"]["sync_info"]
        has_peers = int(node.json("/net_info")["result"]["n_peers"]) == VALIDATORS - 1
        return has_peers and not progress["catching_up"] and int(progress["latest_block_height"]) > 0

    def require_executed(self, count: int) -> None:
        """Fails unless every validator has executed this number of transactions."""
        for port in self.ports:
            self.app.require_executed(Http(port), count)


class Blocks:
    """Follows a validator's chain by the blocks' metadata, so that the validator need not encode the transactions again."""

    def __init__(self, node: Http) -> None:
        self.node, self.height = node, 0

    def newly_committed(self) -> int:
        """Returns the number of transactions in the blocks since the last call."""
        response = self.node.json(f"/blockchain?minHeight={self.height + 1}&maxHeight={self.height + BLOCKS_PER_PAGE}")
        # A range above the latest block is an error.
        blocks = response.get("result", {}).get("block_metas", [])
        self.height += len(blocks)
        return sum(int(block["num_txs"]) for block in blocks)


def broadcast(node: Http, transactions: Sequence[bytes]) -> None:
    """Sends a batch of `broadcast_tx_async`."""
    _, response = node.send("POST", "/", b"[%b]" % b",".join(request(b"broadcast_tx_async", one) for one in transactions))
    if response.count(b'"hash"') != len(transactions):
        raise Failed(f"CometBFT has rejected a transaction: {response[response.find(b'error') :][:200]!r}")


def peak(cluster: Cluster, seconds: float, in_flight: int) -> Figures:
    """Measures the peak rate of transactions, with one connection to each validator."""
    lanes: list[Lane] = [(cluster.app.batches(index, BATCH), partial(broadcast, Http(port))) for index, port in enumerate(cluster.ports)]
    with closing(ClosedLoop(lanes, Blocks(Http(cluster.ports[0])).newly_committed, in_flight)) as load:
        load.run(cluster.app.ramp_seconds)
        figures = method.peak(load, seconds, cluster.pids)
    cluster.require_executed(load.sent)
    return figures


def latency(cluster: Cluster, count: int) -> Figures:
    """Measures `broadcast_tx_commit` at the proposer of the next block, which saves the gossip of the transaction."""
    nodes = {node.json("/status")["result"]["validator_info"]["address"]: node for node in map(Http, cluster.ports)}
    singles = cluster.app.batches(0, 1)

    def idle_proposer() -> Http | None:
        # A block that changes the state is followed by an empty one with the new root hash, which must not delay the transaction.
        states = [node.json("/consensus_state")["result"]["round_state"] for node in nodes.values()]
        steps = {state["height/round/step"] for state in states}
        return nodes[states[0]["proposer"]["address"]] if len(steps) == 1 and steps.pop().endswith(f"/{NEW_ROUND}") else None

    def prepare() -> Callable[[], None]:
        proposer = until("all CometBFT validators wait for a transaction", idle_proposer)
        call = request(b"broadcast_tx_commit", next(singles)[0])

        def commit() -> None:
            response = proposer.json("/", call)
            if not int(response.get("result", {}).get("height", 0)):
                raise Failed(f"CometBFT has not committed a transaction: {response}")

        return commit

    figures = method.latency(prepare, count)
    cluster.require_executed(method.WARM_UP_SINGLES + count)
    return figures
