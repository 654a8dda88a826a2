"""A node that the webhook tests start, load and configure as an operator would."""

import contextlib
import json
import os
import shutil
import subprocess
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("QUORATE_")}
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def until(what: str, condition: Callable[[], object], seconds: int = 150) -> None:
    """Waits until a condition is true. An unreachable node counts as false."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if condition():
                return
        time.sleep(0.05)
    raise AssertionError(f"timed out waiting until {what}")


class Node:
    """A node's directory and process. It serves clients on `port` and peers on the next port."""

    def __init__(self, program: str, home: Path, port: int) -> None:
        self.program, self.home, self.port = program, home, port
        self.url = f"http://127.0.0.1:{port}"
        self.key = home.parent / "accounts/demo-1.json"
        self.log = home / "node.log"
        self.process: subprocess.Popen[bytes] | None = None

    @classmethod
    def create(cls, program: str, directory: Path, port: int) -> Node:
        """Creates the only validator of a new chain, and leaves it stopped."""
        log = directory / "devnet.log"
        command = [program, "devnet", "--validators", "1", "--dir", str(directory / "net"), "--base-port", str(port)]
        with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output, env=ENVIRONMENT) as devnet:
            try:
                until("the devnet is ready", lambda: "\nready" in log.read_text() or devnet.poll() is not None)
                assert devnet.poll() is None, log.read_text()
            finally:
                devnet.terminate()
        return cls(program, directory / "net/validator-0", port)

    def start(self, *wrapper: str | Path) -> None:
        """Starts the node, optionally under another command, and waits until it serves clients."""
        with self.log.open("a") as log:
            command = [*wrapper, self.program, "node", "--home", self.home]
            process = self.process = subprocess.Popen(command, stdout=log, stderr=log, env=ENVIRONMENT)
        until("the node responds", lambda: process.poll() is not None or self.get("/v1/status"))
        assert process.poll() is None, "the node has exited"

    def stop(self) -> int:
        """Ends the node with SIGTERM if it runs, and returns its exit status."""
        if not self.process:
            return 0
        self.process.terminate()
        return self.process.wait(60)

    def configure(self, settings: str) -> None:
        """Adds lines to `config.toml`."""
        with (self.home / "config.toml").open("a") as config:
            config.write(settings + "\n")

    def restore(self, backup: Path) -> None:
        """Replaces the ledger of the stopped node with a backup."""
        (self.home / "data/chain").unlink()
        for part in ("state", "journal/chain"):
            shutil.rmtree(self.home / "data" / part)
        self.cli("backup", "restore", "--from", backup)

    def run(self, *arguments: str | Path) -> subprocess.CompletedProcess[str]:
        """Runs a command of the program against this node."""
        environment = {**ENVIRONMENT, "QUORATE_HOME": str(self.home), "QUORATE_RPC": self.url}
        command = [self.program, *arguments]
        return subprocess.run(command, capture_output=True, text=True, timeout=120, env=environment, check=False)

    def cli(self, *arguments: str | Path) -> Any:
        """Runs a command that must succeed, and returns its JSON output."""
        done = self.run("--json", *arguments)
        assert done.returncode == 0, f"{arguments}: {done.stderr}"
        return json.loads(done.stdout)

    def error(self, *arguments: str | Path) -> str:
        """Runs a command that must fail, and returns its error."""
        done = self.run(*arguments)
        assert done.returncode == 1, f"{arguments}: {done.stdout} {done.stderr}"
        return done.stderr

    def get(self, path: str) -> Any:
        """Returns the JSON of a REST response."""
        with DIRECT.open(self.url + path, timeout=30) as response:
            return json.load(response)

    def height(self) -> int:
        """Returns the height of the latest block."""
        return int(self.get("/v1/status")["height"])

    def first_block(self) -> int:
        """Returns the height of the lowest block that is not pruned."""
        return int(self.get("/v1/sync")["first_block"])

    def metric(self, name: str, webhook: str) -> float | None:
        """Returns a metric of one webhook, or None if the node does not report it."""
        with DIRECT.open(self.url + "/metrics", timeout=30) as response:
            samples = dict(line.rsplit(" ", 1) for line in response.read().decode().splitlines() if line)
        value = samples.get(f'quorate_webhook_{name}{{webhook="{webhook}"}}')
        return None if value is None else float(value)

    def status(self, webhook: str) -> Any:
        """Returns a webhook's entry of `quorate webhook list`, or None."""
        return next((entry for entry in self.cli("webhook", "list")["webhooks"] if entry["name"] == webhook), None)

    def reaches(self, webhook: str, status: str) -> None:
        """Waits until `quorate webhook list` shows a status."""
        until(f"{webhook} is {status}", lambda: self.status(webhook)["status"] == status)

    def pay(self) -> int:
        """Commits one transfer, and returns its height."""
        receiver = self.cli("keys", "address", self.key.with_name("demo-2.json"))["address"]
        return int(self.cli("tx", "transfer", "--key", self.key, "--to", receiver, "--amount", "1", "--wait")["height"])

    @contextlib.contextmanager
    def under_load(self) -> Iterator[None]:
        """Submits transactions in the background."""
        done = threading.Event()

        def submit() -> None:
            options = ["--rate", "100", "--duration", "1", "--accounts", "5", "--settle", "1", "--mix", "transfer,data"]
            while not done.wait(0.05):
                self.run("bench", "--rpc", self.url, "--key", self.key, *options)

        thread = threading.Thread(target=submit, daemon=True)
        thread.start()
        try:
            yield
        finally:
            done.set()
            thread.join()
