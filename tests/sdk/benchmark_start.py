"""Measures the time from the start of Python to its first verified read, and the time of a signature, as medians of five runs.
It also measures the first verified read or payment of a Go and of a Java process.

Run it after `tests/run sdk` on an idle machine, with the Python of `target/sdk/venv`:

    QUORATE_PROGRAM=target/release/quorate QUORATE_SDK_WORK=target/sdk python tests/sdk/benchmark_start.py
"""

import statistics
import sys
import tempfile
import time
from pathlib import Path

from adapters import Adapter, command_of
from network import SdkDevnet, run

RUNS = 5
WORKER = """
import sys, time
from quorate import Client, Signer
Client(sys.argv[1], genesis=sys.argv[2]).api.account(sys.argv[3])
called, signer, began = time.time(), Signer.generate(), time.perf_counter()
signer.sign_many([bytes(100)] * 1000)
print(called, (time.perf_counter() - began) * 1000)
"""


def measure(devnet: SdkDevnet, cache: str, limit: str) -> tuple[float, float]:
    """Returns the seconds until the first call has ended, and the microseconds of a signature."""
    command = [sys.executable, "-c", WORKER, devnet.urls[0], devnet.genesis, devnet.admin.address]
    started = time.time()
    printed = run("sh", "-c", f'ulimit -v {limit} && exec "$@"', "sh", *command, env=devnet.environment(XDG_CACHE_HOME=cache)).stdout
    called, signature = map(float, printed.split())
    return called - started, signature


def first_call(devnet: SdkDevnet, name: str, op: str, arguments: dict[str, object]) -> float:
    """Returns the seconds from the start of an SDK's adapter until its first call has ended."""
    started = time.perf_counter()
    with Adapter(command_of(name, None)) as sdk:
        sdk.use(devnet)
        sdk.ask(op, **arguments)
        return time.perf_counter() - started


def main() -> None:
    with tempfile.TemporaryDirectory() as directory, SdkDevnet(Path(directory), 1) as devnet:
        devnet.fund()
        print("| Cache | `ulimit -v` | First call, s | Signature, µs |")
        for limit in ("unlimited", "2097152"):
            for name, cache, runs in [("Not writable", "/dev/null", RUNS), ("Empty", directory, 1), ("Filled", directory, RUNS)]:
                calls, signatures = zip(*(measure(devnet, cache, limit) for _ in range(runs)), strict=True)
                print(f"| {name} | {limit} | {statistics.median(calls):.2f} | {statistics.median(signatures):.0f} |")
        print("| SDK | Call | First call, s |")
        operations = {"balance": {"address": devnet.admin}, "transfer": {"key": devnet.keys[0], "to": devnet.other, "amount": "1"}}
        for name in ("go", "java"):
            for op, arguments in operations.items():
                print(f"| {name} | {op} | {statistics.median(first_call(devnet, name, op, arguments) for _ in range(RUNS)):.2f} |")


main()
