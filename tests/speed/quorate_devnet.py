"""A Quorate devnet with chosen settings, and `quorate bench` as its client."""

import json
import math
import signal
import sys
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import method
from method import Figures
from processes import Failed, Http, Sandbox, cause, output_of, require_free_ports, until

sys.path.append(str(Path(__file__).resolve().parents[1] / "books"))

from devnet import Devnet  # type: ignore[import-not-found]

#: The time that a benchmark may take to fund its accounts and sign its transactions.
PREPARATION_SECONDS = 3600
#: The memory budget of the measurements, which does not depend on the machine.
DEFAULT_BUDGET = {"memory_bytes": 1536 * 1024 * 1024}
#: The accounts that one transaction funds.
FUNDED_TOGETHER = 64


def supported(program: Path, settings: Mapping[str, object]) -> dict[str, object]:
    """Returns the settings that a program has, because an older release rejects the others."""
    options = output_of(program, "node", "--help").split()
    return {key: value for key, value in settings.items() if "--" + key.replace("_", "-") in options}


def with_settings(config: str, settings: Mapping[str, object]) -> str:
    """Returns a config.toml with the settings. A memory budget replaces the devnet's cache size."""
    replaced = {*settings, *(["cache_bytes"] if "memory_bytes" in settings else [])}
    kept = [line for line in config.splitlines() if line.split("=")[0].strip() not in replaced]
    return "\n".join([*(f"{key} = {json.dumps(value)}" for key, value in settings.items()), *kept, ""])


class MeasuredDevnet(Devnet):  # type: ignore[misc]
    """A running devnet on a new chain. `client` is the program that generates the load, and `options` go to `quorate devnet`."""

    def __init__(
        self, sandbox: Sandbox, program: Path, client: Path, port: int, validators: int, settings: Mapping[str, object], *options: object
    ) -> None:
        super().__init__(program, sandbox.directory / "devnet", "--base-port", port, "--validators", validators, *options)
        self.sandbox, self.client = sandbox, client
        self.key = self.directory / "accounts/demo-1.json"
        self.settings = supported(program, settings)
        if settings.get("memory_bytes") == DEFAULT_BUDGET["memory_bytes"]:
            # A node with this budget uses huge pages, which a devnet would turn off.
            self.variables["MIMALLOC_ALLOW_THP"] = "1"
        require_free_ports(range(port, port + 2 * validators))
        # The devnet writes the configuration at its first start, and keeps it afterwards.
        self.start()
        self.stop()
        for home in self.homes:
            config = home / "config.toml"
            config.write_text(with_settings(config.read_text(), self.settings))
        self.start()

    def start(self) -> None:
        """Starts the validators, which run until the sandbox ends."""
        try:
            super().start()
        except AssertionError as error:
            raise Failed(f"the devnet has not started: {cause(str(error))}") from error
        self.sandbox.started.append(self.process)

    def change_parameters(self, changes: Mapping[str, object]) -> None:
        """Changes parameters of the chain, with the approval of all validators."""
        file = self.directory / "change.json"
        file.write_text(json.dumps(changes))
        proposal: list[object] = ["--parameters", file]
        approvals: list[Path] = []
        for identity in (self.directory / "identities").iterdir():
            approvals.append(self.directory / f"{identity.stem}.yes")
            signer = ["--identity", identity, "--out", approvals[-1]]
            output_of(self.program, "validator", "approve", *proposal, *signer, "--rpc", self.urls[0])
            proposal = [approvals[0]]
        output_of(self.program, "validator", "apply", *approvals, "--key", self.key, "--rpc", self.urls[0])

    def metric(self, name: str) -> float:
        """Returns a metric without labels of the first validator."""
        lines = Http(urlsplit(self.urls[0]).port or 0).send("GET", "/metrics")[1].decode().splitlines()
        return next((float(line.split()[1]) for line in lines if line.startswith(f"quorate_{name} ")), 0)

    def committed(self) -> int:
        """Returns the number of transactions that the first validator has committed since its start."""
        return int(self.metric("committed_transactions_total"))


class Bench:
    """A running `quorate bench`, which first funds its accounts and signs its transactions."""

    def __init__(self, devnet: MeasuredDevnet, rate: int, seconds: float, *options: object, first_only: bool = False) -> None:
        self.devnet = devnet
        target = ["--rpc", devnet.urls[0], "--key", devnet.key] if first_only else ["--network", devnet.directory]
        command = [devnet.client, "bench", "--json", *target, "--rate", rate, "--duration", math.ceil(seconds)]
        self.process = devnet.sandbox.spawn("bench", [*command, "--settle", method.STALL_SECONDS, *options])

    def is_running(self) -> bool:
        """Checks whether the benchmark is still running."""
        return self.process.poll() is None

    def run(self, seconds: float) -> None:
        """Waits while the benchmark sends."""
        time.sleep(seconds)
        if not self.is_running():
            self.result()
            raise Failed("quorate bench has run out of signed transactions. Raise --ceiling")

    def committed(self) -> int:
        """Returns the number of committed transactions."""
        return self.devnet.committed()

    def finish(self) -> None:
        """Ends the load, and checks that no transaction has failed."""
        self.process.send_signal(signal.SIGINT)
        # After SIGINT the benchmark waits only two seconds for a commit, so a slow block may look lost.
        result = self.result(("failed",))
        # Transactions that were waiting for a retry count as rejected.
        if set(result["rejected_by_reason"]) - {"pool_full", "busy"}:
            raise Failed(f"transactions were rejected: {result['rejected_by_reason']}")

    def result(self, must_be_zero: tuple[str, ...] = ("failed", "rejected", "lost", "unsent")) -> Any:
        """Waits for the end of the benchmark, and returns its JSON output."""
        self.process.wait()
        output = self.devnet.sandbox.read("bench.out")
        if self.process.returncode:
            raise Failed(f"quorate bench has failed: {output[-500:]}")
        result = json.loads(output)
        if wrong := {name: result[name] for name in must_be_zero if result[name]}:
            raise Failed(f"not all transactions were committed: {wrong}, {result['rejected_by_reason']}")
        return result


def saturate(devnet: MeasuredDevnet, ceiling: int, seconds: float, in_flight: int, *options: object, accounts: int = method.KEYS) -> Bench:
    """Starts a closed loop that lasts at least for a warm-up and `seconds`, at no more than `ceiling` transactions a second."""
    # The preparation takes fewer transactions than this, so a higher count shows that the load has begun.
    preparation = 200 + 3 * accounts // FUNDED_TOGETHER + (accounts if "erc20" in options else 0)
    duration = method.WARM_UP_SECONDS + seconds + 2 + preparation / ceiling
    prepared = devnet.committed() + preparation
    bench = Bench(devnet, ceiling, duration, "--in-flight", in_flight, "--accounts", accounts, "--clients", 4, *options)

    def has_begun() -> bool:
        bench.run(0.1)
        return devnet.committed() > prepared

    until("the load has begun", has_begun, PREPARATION_SECONDS)
    return bench


def peak(
    devnet: MeasuredDevnet, ceiling: int, seconds: float, in_flight: int, *options: object, accounts: int = method.KEYS, at_least: int = 0
) -> Figures:
    """Measures the peak rate of transfers, for longer than `seconds` if `at_least` of them take longer. `options` go to `quorate bench`."""
    signed_seconds = max(seconds, 1.05 * at_least / ceiling)
    bench = saturate(devnet, ceiling, signed_seconds, in_flight, *options, accounts=accounts)
    figures = method.peak(bench, seconds, devnet.pids, [bench.process.pid], at_least=at_least)
    if figures["peak_per_s"] > 0.9 * ceiling:
        raise Failed(f"the client's limit of {ceiling} transfers a second was nearly reached. Try --ceiling {2 * ceiling}")
    return figures


def latency(devnet: MeasuredDevnet, count: int) -> Figures:
    """Measures single transfers that are sent to the primary."""
    for singles in (method.WARM_UP_SINGLES, count):
        rate = method.SINGLES_PER_SECOND
        result = Bench(devnet, rate, singles / rate, "--accounts", 10, "--clients", 1, first_only=True).result()
    if result["transaction_bytes"] != method.TRANSACTION_BYTES:
        raise Failed(f"a transfer has {result['transaction_bytes']} bytes. Update TRANSACTION_BYTES, so that the peers get the same size")
    return {name: result[name] for name in ("p50_ms", "p99_ms")}
