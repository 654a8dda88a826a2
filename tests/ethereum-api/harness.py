"""A chain with one validator in a temporary directory, and a client for its Ethereum API."""

from __future__ import annotations

import http.client
import json
import os
import socket
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

from wallet import Wallet

PROGRAM = os.environ["QUORATE_PROGRAM"]
NATIVE_PORT = int(os.environ.get("QUORATE_TEST_PORT", "20000"))
ETHEREUM_PORT = NATIVE_PORT + 2
PATIENCE_SECONDS = 60


class RpcError(Exception):
    def __init__(self, error: dict[str, Any]) -> None:
        super().__init__(error)
        self.code, self.message, self.data = error["code"], error["message"], error.get("data")


def wait_for(condition: Callable[[], Any]) -> Any:
    """Returns the condition's first true value."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not (value := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError("the condition did not become true")
        time.sleep(0.01)
    return value


def request(method: str, *params: Any) -> dict[str, Any]:
    return {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}


def post(body: Any, path: str = "/", **headers: str) -> tuple[http.client.HTTPResponse, Any]:
    """Sends JSON or bytes, and returns the response with its parsed body."""
    connection = http.client.HTTPConnection("127.0.0.1", ETHEREUM_PORT, timeout=PATIENCE_SECONDS)
    try:
        content = body if isinstance(body, bytes) else json.dumps(body)
        connection.request("POST", path, content, {"Content-Type": "application/json", **headers})
        response = connection.getresponse()
        return response, json.loads(response.read())
    finally:
        connection.close()


def call(method: str, *params: Any) -> Any:
    reply = post(request(method, *params))[1]
    if "error" in reply:
        raise RpcError(reply["error"])
    return reply["result"]


def when_indexed(method: str, *params: Any) -> Any:
    """Calls a method, and repeats it while the node is building the index that it needs."""

    def attempt() -> list[Any]:
        try:
            return [call(method, *params)]
        except RpcError as error:
            if "Retry later" not in error.message:
                raise
            return []

    return wait_for(attempt)[0]


def native_get(path: str) -> str:
    """Returns the body of a response from the native API, which may be an error."""
    connection = http.client.HTTPConnection("127.0.0.1", NATIVE_PORT, timeout=PATIENCE_SECONDS)
    try:
        connection.request("GET", path)
        return connection.getresponse().read().decode()
    finally:
        connection.close()


def nonce(wallet: Wallet) -> int:
    return int(call("eth_getTransactionCount", wallet.address, "pending"), 16)


def receipt(transaction_hash: str) -> Any:
    return wait_for(lambda: call("eth_getTransactionReceipt", transaction_hash))


def transact(wallet: Wallet, to: str | None, data: bytes = b"", **options: int) -> Any:
    """Sends a transaction and returns its receipt."""
    return receipt(call("eth_sendRawTransaction", wallet.sign(nonce(wallet), to, data, **options)))


class Node:
    """A validator that `quorate devnet` has set up, with further devnet options. It makes no empty blocks."""

    def __init__(self, *options: str) -> None:
        self.temporary = tempfile.TemporaryDirectory()
        self.directory = Path(self.temporary.name) / "devnet"
        self.home, self.log = self.directory / "validator-0", self.directory / "test.log"
        command = [PROGRAM, "devnet", "--dir", str(self.directory), "--validators", "1", "--base-port", str(NATIVE_PORT)]
        with subprocess.Popen([*command, *options], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as devnet:
            try:
                if not any(line.startswith("ready") for line in devnet.stdout or []):
                    raise RuntimeError("the devnet did not start")
                manifest = json.loads((self.directory / "devnet.json").read_text())
            finally:
                devnet.terminate()
        self.wallets = [Wallet(account["private_key"]) for account in manifest.get("ethereum", {}).get("accounts", [])]
        self.accounts = manifest["accounts"]
        self.process: subprocess.Popen[bytes] | None = None

    def start(self, *options: str) -> None:
        """Starts or restarts the node with these options."""
        self.stop()
        command = [PROGRAM, "node", "--home", str(self.home), "--stop-on-stdin-eof", *options]
        environment = {**os.environ, "QUORATE_ETHEREUM_LISTEN": f"127.0.0.1:{ETHEREUM_PORT}"}
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=log, stderr=log, env=environment)
        wait_for(self.is_listening)

    def is_listening(self) -> bool:
        if self.process is None or self.process.poll() is not None:
            raise RuntimeError(f"the node has stopped:\n{self.log.read_text()}")
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", ETHEREUM_PORT)) == 0

    def stop(self) -> None:
        if self.process:
            self.process.communicate(timeout=PATIENCE_SECONDS)
        self.process = None

    def close(self) -> None:
        """Stops the node and deletes it. Fails if it has logged a panic or an internal error."""
        self.stop()
        log = self.log.read_text()
        self.temporary.cleanup()
        if "panicked" in log or "Ethereum API failed" in log:
            raise AssertionError(log)

    def run(self, *arguments: str, check: bool = True) -> str:
        return subprocess.run([PROGRAM, *arguments], check=check, stdout=subprocess.PIPE, stderr=None if check else subprocess.DEVNULL, text=True).stdout

    def native(self, *arguments: str, check: bool = True) -> Any:
        """Commits a native transaction from the chain admin, and returns the command's JSON output."""
        key = str(self.directory / self.accounts[0]["key_file"])
        options = ["--key", key, "--rpc", f"http://127.0.0.1:{NATIVE_PORT}", "--wait", "--json"]
        return json.loads(self.run("tx", *arguments, *options, check=check))

    def create_asset(self, holder: str, amount: int) -> tuple[str, str]:
        """Creates an asset that is not linked, and pays `amount` to `holder`. Returns the asset's id and ERC-20 address."""
        created = self.native("create-asset", "--symbol", os.urandom(4).hex(), "--supply", str(2 * amount), "--freezable")
        asset = created["receipt"]["events"][0]["asset"]
        self.native("transfer", "--asset", asset, "--to", holder, "--amount", f"{amount} units")
        return asset, "0xffffffff" + asset[:32]


class NodeTest(unittest.TestCase):
    """Tests that share one node."""

    devnet_options: tuple[str, ...] = ()
    node: Node

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Node(*cls.devnet_options)
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def fails(self, code: int, message: str, method: str, *params: Any) -> RpcError:
        with self.assertRaises(RpcError) as caught:
            call(method, *params)
        self.assertIn(message, caught.exception.message)
        self.assertEqual(caught.exception.code, code)
        return caught.exception

    def rejects(self, message: str, raw: str) -> None:
        self.fails(-32000, message, "eth_sendRawTransaction", raw)
