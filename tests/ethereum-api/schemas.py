"""Validates a node's responses against the schemas of ethereum/execution-apis, whose path is the only argument.

Every `eth_*` and `net_*` method of the specification must either be validated or be listed in `EXCLUDED`.
"""

from __future__ import annotations

import json
import sys
from collections import Counter
from pathlib import Path
from typing import Any

import jsonschema  # type: ignore[import-untyped]
import yaml  # type: ignore[import-untyped]
from harness import (
    ETHEREUM_PORT,
    PATIENCE_SECONDS,
    Node,
    RpcError,
    call,
    nonce,
    request,
    transact,
)
from wallet import TOKEN, data, encode_call, word
from websockets.sync.client import connect  # type: ignore[import-not-found]

EXCLUDED = {
    "eth_blobBaseFee": "blobs (C33)",
    "eth_getBlockAccessList": "block access lists (C33)",
    "eth_getProof": "C33",
    "eth_simulateV1": "C33",
    "eth_sendTransaction": "the node holds no keys",
    "eth_sign": "the node holds no keys",
    "eth_signTransaction": "the node holds no keys",
}


class Checker:
    def __init__(self, checkout: Path) -> None:
        def load(folder: str) -> list[Any]:
            return [yaml.safe_load(file.read_text()) for file in sorted((checkout / "src" / folder).glob("*.yaml"))]

        self.components = {"schemas": {name: schema for file in load("schemas") for name, schema in file.items()}}
        self.results = {method["name"]: method["result"]["schema"] for file in load("eth") for method in file}
        self.valid: Counter[str] = Counter()
        self.failures: list[str] = []

    def validate(self, method: str, result: Any) -> None:
        validator = jsonschema.Draft201909Validator({**self.results[method], "components": self.components})
        # The specification allows no further fields in a receipt, but Besu's clients expect this one.
        result = json.loads(json.dumps(result), object_hook=lambda fields: {key: fields[key] for key in fields.keys() - {"revertReason"}})
        if error := jsonschema.exceptions.best_match(validator.iter_errors(result)):
            self.failures.append(f"{method}: {error.json_path}: {error.message[:300]}")
        else:
            self.valid[method] += 1

    def __call__(self, method: str, *params: Any) -> Any:
        result = call(method, *params)
        self.validate(method, result)
        return result


def build_chain(node: Node, check: Checker) -> str:
    """Commits every kind of transaction that the API shows, and returns the address of a token."""
    alice, bob = node.wallets[:2]
    token: str = transact(alice, None, TOKEN, gas=2_000_000)["contractAddress"]
    transfer = encode_call("transfer(address,uint256)", bob.address, 5)
    for kind in (0, 1, 2):
        transact(alice, token, transfer, kind=kind)
        transact(node.wallets[2], token, transfer, kind=kind)
        check("eth_sendRawTransaction", alice.sign(nonce(alice), bob.address, value=1, kind=kind))
    transact(bob, None, b"\x00", kind=0, chain_id=0)
    node.native("transfer", "--to", bob.address, "--amount", "1")
    created = node.native("create-asset", "--symbol", "EUR", "--decimals", "0", "--supply", "100", "--burnable")
    node.native("transfer", "--to", bob.address, "--amount", "7 EUR")
    node.native("call", "--to", token, "--input", data(encode_call("approve(address,uint256)", bob.address, 1)))
    node.native("burn", "--asset", created["receipt"]["events"][0]["asset"], "--amount", "1")
    return token


def check_blocks(check: Checker) -> None:
    for number in map(hex, range(int(check("eth_blockNumber"), 16) + 2)):
        block = check("eth_getBlockByNumber", number, False) or {"hash": word(1), "transactions": []}
        check("eth_getBlockByNumber", number, True)
        check("eth_getBlockReceipts", number)
        check("eth_getBlockTransactionCountByNumber", number)
        check("eth_getBlockTransactionCountByHash", block["hash"])
        for is_full in (False, True):
            check("eth_getBlockByHash", block["hash"], is_full)
        for index, transaction in enumerate([*block["transactions"], word(1)]):
            check("eth_getTransactionByBlockNumberAndIndex", number, hex(index))
            check("eth_getTransactionByBlockHashAndIndex", block["hash"], hex(index))
            check("eth_getTransactionByHash", transaction)
            check("eth_getTransactionReceipt", transaction)


def check_state(node: Node, check: Checker, token: str) -> None:
    for method in ["accounts", "baseFee", "capabilities", "chainId", "coinbase", "config", "gasPrice", "maxPriorityFeePerGas", "syncing"]:
        check(f"eth_{method}")
    check("net_version")
    for block in ("earliest", "0x2", "latest", "pending"):
        for address in (token, node.wallets[0].address, "0x" + "ff" * 20):
            for method in ("eth_getBalance", "eth_getCode", "eth_getTransactionCount"):
                check(method, address, block)
            check("eth_getStorageAt", address, "0x2", block)
        check("eth_getStorageValues", {token: ["0x2", word(3)]}, block)
        check("eth_feeHistory", "0x5", block, [20, 80.5])
    transfer = {"from": node.wallets[0].address, "to": token, "input": data(encode_call("transfer(address,uint256)", token, 1))}
    for more in ({}, {"gasPrice": "0x1"}, {"gasPrice": "0x1", "accessList": []}):
        for method in ("eth_call", "eth_estimateGas", "eth_createAccessList", "eth_fillTransaction"):
            check(method, {**transfer, **more})
    check("eth_createAccessList", {**transfer, "from": node.wallets[9].address})


def main() -> int:
    check, node = Checker(Path(sys.argv[1])), Node()
    try:
        node.start()
        filters = [check("eth_newFilter", {"fromBlock": "0x0"}), check("eth_newBlockFilter"), check("eth_newPendingTransactionFilter")]
        with connect(f"ws://127.0.0.1:{ETHEREUM_PORT}", proxy=None) as socket:
            socket.send(json.dumps(request("eth_subscribe", "logs", {})))
            socket.recv(PATIENCE_SECONDS)
            token = build_chain(node, check)
            streamed = [json.loads(socket.recv(PATIENCE_SECONDS))["params"]["result"] for _ in check("eth_getFilterLogs", filters[0])]
        if streamed != check("eth_getLogs", {"fromBlock": "earliest"}):
            check.failures.append("eth_subscribe: the logs differ from those of eth_getLogs")
        for one in filters:
            check("eth_getFilterChanges", one)
            check("eth_uninstallFilter", one)
        check_blocks(check)
        check_state(node, check, token)
        for method, reason in EXCLUDED.items():
            try:
                check.failures.append(f"{method} is excluded, but returned {call(method)}")
            except RpcError as error:
                print(f"excluded: {method}, {reason}: error {error.code}")
    finally:
        node.close()
    check.failures += [f"{method} has no valid response" for method in check.results if method not in {*check.valid, *EXCLUDED}]
    print(*check.failures, sep="\n")
    print(f"{sum(check.valid.values())} valid responses of {len(check.valid)} methods, {len(check.failures)} failures, {len(EXCLUDED)} excluded")
    return 1 if check.failures else 0


if __name__ == "__main__":
    sys.exit(main())
