"""Starts a devnet and calls its API and the `quorate` program."""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

NATIVE = "00" * 32
#: The first port to try. `tests/run` gives each script a range of its own.
FIRST_PORT = int(os.environ.get("QUORATE_TEST_PORT", "20000"))
#: The environment of all child processes, without the caller's settings for Quorate and PostgreSQL.
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith(("QUORATE_", "PG"))}


class ApiError(Exception):
    """An error that a node returned."""

    def __init__(self, method: str, error: dict[str, Any]) -> None:
        super().__init__(f"{method}: {error['message']}")
        self.reason: str = error["data"]["reason"]


def until(what: str, condition: Callable[[], object], seconds: float = 120) -> None:
    """Waits until a condition is true."""
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting until {what}"
        time.sleep(0.02)


def free_ports(first: int, count: int) -> int:
    """Returns the first of `count` consecutive free ports, at or above `first`."""
    for start in range(first, first + 500, count):
        with contextlib.suppress(OSError):
            for port in range(start, start + count):
                socket.create_server(("127.0.0.1", port)).close()
            return start
    raise RuntimeError(f"no ports are free from {first} on")


def run(*command: object, check: bool = True, **options: Any) -> subprocess.CompletedProcess[str]:
    """Runs a command, and returns it with its output."""
    options = {"env": ENVIRONMENT, "input": "", "timeout": 900, **options}
    done = subprocess.run(list(map(str, command)), capture_output=True, encoding="utf-8", check=False, **options)
    assert not check or done.returncode == 0, f"{command}\n{done.stdout[-3000:]}\n{done.stderr[-3000:]}"
    return done


def post(url: str, request: object) -> Any:
    """Sends a JSON-RPC request, and returns the whole response."""
    with contextlib.closing(http.client.HTTPConnection(url.removeprefix("http://"), timeout=60)) as connection:
        connection.request("POST", "/", json.dumps(request), {"content-type": "application/json"})
        return json.load(connection.getresponse())


def call(url: str, method: str, **params: Any) -> Any:
    """Calls a JSON-RPC method, and returns its result."""
    response = post(url, {"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
    if "error" in response:
        raise ApiError(method, response["error"])
    return response["result"]


class Devnet:
    """A running devnet."""

    def __init__(self, program: Path, directory: Path) -> None:
        self.program, self.directory = program.resolve(), directory.resolve()
        self.manifest = json.loads((directory / "devnet.json").read_text())
        self.urls: list[str] = [validator["rpc"] for validator in self.manifest["validators"]]
        self.url = self.urls[0]
        self.genesis = self.directory / "genesis.json"

    def call(self, method: str, **params: Any) -> Any:
        """Calls a JSON-RPC method of the first validator."""
        return call(self.url, method, **params)

    def height(self) -> int:
        """Returns the first validator's height."""
        return int(self.call("status")["height"])

    def cli(self, *arguments: object, check: bool = True) -> subprocess.CompletedProcess[str]:
        """Runs the program against the first validator."""
        return run(self.program, *arguments, check=check, env={**ENVIRONMENT, "QUORATE_RPC": self.url})


@contextlib.contextmanager
def started(program: Path, directory: Path, validators: int, port: int, **variables: str) -> Iterator[Devnet]:
    """Runs a devnet for the duration of a `with` block, with additional environment variables."""
    log = directory.with_suffix(".log")
    command = [program, "devnet", "--dir", directory, "--validators", validators, "--base-port", port]
    with log.open("w") as output:
        process = subprocess.Popen(
            list(map(str, command)), stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=ENVIRONMENT | variables
        )
    try:
        until("the devnet is ready", lambda: "\nready" in log.read_text() or process.poll() is not None)
        assert process.poll() is None, log.read_text()
        yield Devnet(program, directory)
    finally:
        process.terminate()
        process.wait(60)
