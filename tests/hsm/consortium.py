"""Sets up and runs four validators, each with a remote signer, by the commands that their operators would use."""

import contextlib
import json
import re
import shlex
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from helpers import ENVIRONMENT, FIRST_PORT, call, free_ports, run, until
from softhsm import Token

VALIDATORS = 4


class Member:
    """A validator with a node's directory and a signer's directory. Its keys are in a token of its own, or else in files."""

    def __init__(self, program: Path, directory: Path, port: int, in_token: bool) -> None:
        self.program, self.directory, self.name = program, directory, directory.name
        self.home, self.signer_home = directory / "node", directory / "signer"
        self.identity = self.signer_home / "keys/identity.json"
        self.url = f"http://127.0.0.1:{port}"
        self.token = Token(directory / "hsm") if in_token else None
        self.environment = self.token.environment if self.token else ENVIRONMENT
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        address = f"127.0.0.1:{port + 1}"
        place = self.token.key_options() if self.token else []
        self.cli("keys", "new", "--home", self.signer_home, "--name", self.name, "--address", address, *place)
        self.home.mkdir()
        shutil.copy(self.signer_home / "card.json", self.home)
        settings = {"rpc_listen": f"127.0.0.1:{port}", "p2p_listen": address, "signer": str(directory / "socket")}
        (self.home / "config.toml").write_text("".join(f"{name} = '{value}'\n" for name, value in settings.items()))

    def cli(self, *arguments: object) -> Any:
        """Runs a command against this member's node, and returns its JSON output."""
        environment = {**self.environment, "QUORATE_RPC": self.url}
        return json.loads(run(self.program, "--json", *arguments, env=environment, timeout=120).stdout)

    def start(self, command: str, *arguments: object, **variables: str) -> None:
        """Starts a long-running command, whose name also names its process and its log."""
        with (self.directory / f"{command}.log").open("a") as log:
            line = [str(word) for word in (self.program, command, *arguments)]
            environment = {**self.environment, **variables}
            self.processes[command] = subprocess.Popen(line, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment)

    def stop(self, command: str) -> None:
        """Stops the process of a command."""
        process = self.processes.pop(command)
        process.terminate()
        try:
            process.wait(30)
        finally:
            process.kill()

    def log(self, command: str) -> str:
        """Returns all output of a long-running command."""
        return (self.directory / f"{command}.log").read_text()

    def supervise(self, account: Path, **variables: str) -> None:
        """Restarts the node under a supervisor."""
        self.stop("node")
        signer_command = shlex.join([str(self.program), "supervise", "--signer-home", str(self.signer_home)])
        options = ["--every", "28d", "--key", account, "--identity", self.identity, "--signer-command", signer_command]
        self.start("supervise", *options, "--", self.program, "node", "--home", self.home, **variables)

    def node_pid(self) -> int:
        """Returns the process id of the node, which may run under a supervisor."""
        if "node" in self.processes:
            return self.processes["node"].pid
        return int(re.findall(r"started the node pid=(\d+)", self.log("supervise"))[-1])

    def keys(self) -> dict[str, str]:
        """Returns the validator's descriptor in the signer's directory, which has its current public keys."""
        return dict(json.loads((self.signer_home / "card.json").read_text())["validator"])

    def wait_until_it_votes(self, epoch: int) -> None:
        """Waits until the node votes in this epoch or a later one."""

        def votes() -> bool:
            assert all(process.poll() is None for process in self.processes.values()), f"a process of {self.name} has exited"
            try:
                status = call(self.url, "status")
            except OSError:
                return False
            return bool(status["voting"] and status["epoch"] >= epoch)

        until(f"{self.name} votes in epoch {epoch}", votes, 60)


class Consortium:
    """The members of a new chain, and a funded account."""

    def __init__(self, program: Path, directory: Path, in_tokens: bool) -> None:
        port = free_ports(FIRST_PORT, 2 * VALIDATORS)
        self.directory, self.account = directory, directory / "account.json"
        self.members = [Member(program, directory / f"bank-{index}", port + 2 * index, in_tokens) for index in range(VALIDATORS)]
        self.cli = self.members[0].cli
        self.address = self.cli("keys", "account", "--out", self.account)["address"]
        cards, genesis = [member.home / "card.json" for member in self.members], directory / "genesis.json"
        self.cli("genesis", "merge", *cards, "--protocol-version", 2, "--account", f"{self.address}=1000000000000,admin", "--out", genesis)
        for member in self.members:
            shutil.copy(genesis, member.home)
            shutil.copy(genesis, member.signer_home)

    def wait_until_all_vote(self, epoch: int) -> None:
        """Waits until every validator votes in this epoch or a later one."""
        for member in self.members:
            member.wait_until_it_votes(epoch)

    def pay(self) -> None:
        """Commits one transfer."""
        self.cli("tx", "transfer", "--key", self.account, "--to", self.address, "--amount", 1, "--wait")

    def bench(self, rate: int, seconds: int) -> Any:
        """Sends transfers to all nodes, and returns the report after checking that all were committed."""
        nodes = [word for member in self.members for word in ("--rpc", member.url)]
        report = self.cli("bench", *nodes, "--key", self.account, "--rate", rate, "--duration", seconds, "--accounts", 20)
        assert report["committed"] == rate * seconds, report
        return report


@contextlib.contextmanager
def running(program: Path, directory: Path, in_tokens: bool) -> Iterator[Consortium]:
    """Runs a new chain for the duration of a `with` block. Prints the end of each log if the block fails."""
    consortium = Consortium(program, directory, in_tokens)
    with contextlib.ExitStack() as stack:
        try:
            for member in consortium.members:
                stack.callback(_stop_all, member)
                member.start("signer", "--home", member.signer_home, "--listen", member.directory / "socket")
                member.start("node", "--home", member.home)
            consortium.wait_until_all_vote(0)
            yield consortium
        except Exception:
            for log in sorted(directory.glob("*/*.log")):
                print(f"--- {log}", *log.read_text().splitlines()[-25:], sep="\n")
            raise


def _stop_all(member: Member) -> None:
    # The signer was started first, and the node needs it to stop cleanly.
    with contextlib.ExitStack() as stack:
        for command in list(member.processes):
            stack.callback(member.stop, command)
