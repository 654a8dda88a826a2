"""Sets up a back office: a devnet, a clerk, a 2-of-3 paying account with euros, an inbox server and two approvers' machines."""

import contextlib
import json
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from devnet import ENVIRONMENT, ApiError, Devnet, free_ports, run, started
from signing import Key

#: The paying account's first balance, in cents.
FUNDS = 100_000_000
#: The recipient of a payment that names none.
SUPPLIER = Key(b"supplier").public


class Office:
    """The accounts and machines of a back office. `url` and `token` are those of its inbox server."""

    def __init__(self, net: Devnet, directory: Path) -> None:
        self.net, self.directory = net, directory
        self.url = self.token = ""
        self.board = directory / "board"
        self.machines = [directory / "machine-0", directory / "machine-1"]
        for one in (self.board, *self.machines):
            one.mkdir()
        for machine in self.machines:
            shutil.copy(net.genesis, machine)
        self.admin = net.directory / "accounts/demo-1.json"
        self.clerk = net.directory / "accounts/demo-2.json"
        self.approvers = [directory / f"approver-{number}.json" for number in range(3)]
        #: The addresses of the approvers' keys.
        self.signers: list[str] = [self.new_key(path) for path in self.approvers]
        self.payer: str = self.new_key(directory / "payer.json")
        self.transact("register-account", "--address", self.payer, "--role", "member", "--key", self.admin)
        self.transact("create-asset", "--symbol", "EUR", "--decimals", 2, "--supply", f"{FUNDS} units", "--key", self.admin)
        self.transact("transfer", "--to", self.payer, "--amount", f"{FUNDS} units", "--asset", self.euro(), "--key", self.admin)
        self.transact("set-keys", *repeated("--with", self.signers), "--threshold", 2, "--key", directory / "payer.json")

    def euro(self) -> str:
        """Returns the id of the asset."""
        return str(self.net.call("list_assets", symbol="EUR")["items"][0]["id"])

    def new_key(self, path: Path) -> str:
        """Creates a key file, and returns its address."""
        return str(json.loads(self.net.cli("keys", "account", "--out", path, "--json").stdout)["address"])

    def transact(self, *arguments: object) -> None:
        """Commits a transaction with `quorate tx`."""
        self.net.cli("tx", *arguments, "--wait")

    def set_keys(self, extra_keys: Sequence[str], files: int = 3) -> None:
        """Gives the payer the keys of the first `files` approvers, and further ones. The threshold stays 2."""
        keys = repeated("--with", [*self.signers[:files], *extra_keys])
        self.transact("set-keys", "--account", self.payer, *keys, "--threshold", 2, *repeated("--key", self.approvers[:2]))

    def command(self, machine: int, *arguments: object, check: bool = True, **variables: str) -> subprocess.CompletedProcess[str]:
        """Runs the program on a machine that has the genesis document, and whose board is the server's."""
        settings = {"QUORATE_RPC": self.net.url, "QUORATE_BOARD": self.url, "QUORATE_BOARD_TOKEN": self.token, **variables}
        command = [self.net.program, *arguments, "--genesis", "genesis.json"]
        return run(*command, check=check, cwd=self.machines[machine], env=ENVIRONMENT | settings)

    def inbox(self, machine: int, *arguments: object, **variables: str) -> Any:
        """Runs `quorate inbox`, and returns its last result."""
        return json.loads(self.command(machine, "inbox", *arguments, "--json", check=True, **variables).stdout.splitlines()[-1])

    def refusal(self, machine: int, *arguments: object, **variables: str) -> str:
        """Runs a `quorate inbox` command that must fail, and returns its message."""
        done = self.command(machine, "inbox", *arguments, "--json", check=False, **variables)
        assert done.returncode in (1, 2), (arguments, done.stdout, done.stderr)
        return str(json.loads(done.stderr)["error"]["message"])

    def payment(self, reference: str, amount: str, to: str | None = None) -> list[object]:
        """Returns the arguments of `quorate inbox` with which the clerk requests a payment."""
        payment = ["--to", to or SUPPLIER, "--amount", amount, "--reference", reference, "--allow-unchecked-payees"]
        return ["request", "--account", self.payer, *payment, "--key", self.clerk]

    def request(self, reference: str, amount: str, expires: str = "7d", to: str | None = None, memo: str | None = None) -> Any:
        """Lets the clerk request a payment."""
        return self.inbox(0, *self.payment(reference, amount, to), "--expires", expires, *(["--memo", memo] if memo else []))

    def post_request(self, reference: str, amount: str, to: str | None = None) -> Any:
        """Creates a request without the board, which would refuse another spelling, and then posts it."""
        self.inbox(0, *self.payment(reference, amount, to), "--out", file := f"{reference}.request", QUORATE_BOARD="")
        return self.inbox(0, "post", file)

    def request_file(self, rows: Sequence[tuple[str, str, str]]) -> Any:
        """Lets the clerk request a CSV file whose rows have a recipient, an amount such as `1.25` and a reference."""
        lines = [("to", "amount", "reference"), *rows]
        (self.machines[0] / "payroll.csv").write_text("".join(",".join(line) + "\n" for line in lines))
        before = {request["id"] for request in self.inbox(0, "list")["requests"]}
        options = ["--asset", "EUR", "--account", self.payer, "--key", self.clerk, "--yes"]
        options += ["--allow-new-accounts", "--allow-no-checksum"]
        done = self.command(0, "pay", "payroll.csv", *options, check=False)
        new = [request for request in self.inbox(0, "list")["requests"] if request["id"] not in before]
        assert len(new) == 1, (done.stdout, done.stderr)
        return new[0]

    def balance(self, address: str) -> int:
        """Returns an account's euros, in cents."""
        try:
            balances = self.net.call("account", address=address)["balances"]
        except ApiError as error:
            if error.reason != "not_found":
                raise
            return 0
        euro = self.euro()
        return sum(int(balance["amount"]) for balance in balances if balance["asset"] == euro)

    @contextlib.contextmanager
    def served(self, port: int, *options: object) -> Iterator[None]:
        """Runs the inbox server for the duration of a `with` block."""
        token_file, log = self.directory / "inbox.token", self.directory / "inbox.log"
        command = [self.net.program, "inbox", "serve", "--board", self.board, "--board-token-file", token_file, "--json"]
        command += ["--genesis", self.net.genesis, "--rpc", self.net.url, "--listen", f"127.0.0.1:{port}"]
        arguments = list(map(str, [*command, *options]))
        with log.open("a") as errors, subprocess.Popen(arguments, stdout=subprocess.PIPE, stderr=errors, env=ENVIRONMENT) as server:
            try:
                first = server.stdout.readline() if server.stdout else b""
                assert first, log.read_text()
                self.url, self.token = json.loads(first)["url"], token_file.read_text().strip()
                yield
            finally:
                server.terminate()
        assert server.returncode == 0, log.read_text()


def repeated(option: str, values: Sequence[object]) -> list[object]:
    """Returns an option once for each value."""
    return [word for value in values for word in (option, value)]


@contextlib.contextmanager
def opened(program: Path, directory: Path, port: int) -> Iterator[Office]:
    """Runs an office for the duration of a `with` block. It takes three free ports at or above `port`."""
    directory.mkdir(parents=True, exist_ok=True)
    first = free_ports(port, 3)
    with started(program.resolve(), directory / "net", 1, first) as net:
        office = Office(net, directory.resolve())
        with office.served(first + 2):
            yield office
