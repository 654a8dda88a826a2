"""Starts a devnet and calls its API and the `quorate` program. The scripts in other directories use it too."""

import contextlib
import http.client
import json
import os
import socket
import subprocess
import time
from collections.abc import Callable
from functools import cached_property
from pathlib import Path
from typing import Any, Self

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
    """A devnet in a directory, which runs during a `with` block. It can also stand for one that is already running.

    `options` go to `quorate devnet`, and `variables` are added to its environment.
    """

    def __init__(self, program: Path, directory: Path, *options: object, **variables: str) -> None:
        self.program, self.directory = program.resolve(), directory.resolve()
        self.options, self.variables = options, variables
        self.genesis = self.directory / "genesis.json"
        self.log = self.directory.with_suffix(".log")
        #: Whether the nodes run release 0.6.0, which checks no payees.
        self.is_released = False

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def start(self) -> None:
        """Starts the validators, and waits until they are ready."""
        command = list(map(str, [self.program, "devnet", "--dir", self.directory, *self.options]))
        self.log.parent.mkdir(parents=True, exist_ok=True)
        with self.log.open("w") as output:
            self.process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=ENVIRONMENT | self.variables
            )
        try:
            until("the devnet is ready", lambda: "\nready" in self.log.read_text() or self.process.poll() is not None)
            assert self.process.poll() is None, self.log.read_text()
        except BaseException:
            self.stop()
            raise

    def stop(self) -> None:
        """Stops the validators cleanly."""
        self.process.terminate()
        self.process.wait(120)

    @property
    def manifest(self) -> Any:
        """The current content of `devnet.json`."""
        return json.loads((self.directory / "devnet.json").read_text())

    @property
    def pids(self) -> list[int]:
        """The ids of the validators' current processes."""
        return [validator["pid"] for validator in self.manifest["validators"]]

    @property
    def homes(self) -> list[Path]:
        """The validators' directories."""
        return [Path(validator["home"]) for validator in self.manifest["validators"]]

    @cached_property
    def urls(self) -> list[str]:
        """The URLs of the validators' APIs."""
        return [validator["rpc"] for validator in self.manifest["validators"]]

    @cached_property
    def url(self) -> str:
        """The URL of the first validator's API."""
        return self.urls[0]

    def call(self, method: str, **params: Any) -> Any:
        """Calls a JSON-RPC method of the first validator."""
        return call(self.url, method, **params)

    def prepare(self, instructions: list[dict[str, Any]], **params: Any) -> Any:
        """Calls `prepare_tx` with steps in the form of the API's responses, which may pay any address."""

        def written(step: dict[str, Any], name: str) -> Any:
            is_amount = name in ("amount", "at_least", "supply", "supply_max", "mint_limit") and str(step[name]).isdigit()
            return f"{step[name]} units" if is_amount else step[name]

        steps = [{name: written(step, name) for name in step} for step in instructions]
        return self.call("prepare_tx", instructions=steps, **({} if self.is_released else {"allow_unchecked_payees": True}), **params)

    def height(self) -> int:
        """Returns the first validator's height."""
        return int(self.call("status")["height"])

    def cli(self, *arguments: object, check: bool = True) -> subprocess.CompletedProcess[str]:
        """Runs the program against the first validator."""
        return run(self.program, *arguments, check=check, env={**ENVIRONMENT, "QUORATE_RPC": self.url})


def started(program: Path, directory: Path, validators: int, port: int, *options: str, **variables: str) -> Devnet:
    """Returns a devnet for a `with` block, with additional options and environment variables."""
    return Devnet(program, directory, "--validators", validators, "--base-port", port, *options, **variables)
