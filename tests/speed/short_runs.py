"""Runs compare.py and erc20.py briefly against real programs. `check.sh PROGRAM` installs those and runs these tests."""

import json
import os
import sys
import unittest
from pathlib import Path
from typing import Any

from processes import Failed, Sandbox, output_of, require_free_ports
from quorate_devnet import MeasuredDevnet

HERE = Path(__file__).parent
PORT = int(os.environ.get("QUORATE_TEST_PORT", "21000"))
ETHEREUM_PORT = PORT + 8
#: The first development account of anvil, which a devnet funds too.
DEVELOPMENT_KEY = "0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80"


def erc20(sandbox: Sandbox, nodes: int, *options: object, key: str = DEVELOPMENT_KEY) -> Any:
    """Runs erc20.py against the nodes on consecutive ports, and returns its figures."""
    key_file = sandbox.directory / "key"
    key_file.write_text(key)
    urls = [f"--rpc=http://127.0.0.1:{ETHEREUM_PORT + index}" for index in range(nodes)]
    sizes = ["--accounts", 100, "--in-flight", 100, "--seconds", 1, "--count", 3]
    return json.loads(output_of(os.environ["ERC20_PYTHON"], HERE / "erc20.py", *urls, "--key", key_file, *sizes, "--json", *options))


class ShortRuns(unittest.TestCase):
    def test_the_comparison_has_figures_for_each_system(self) -> None:
        programs = ["--quorate", os.environ["QUORATE_PROGRAM"], "--cometbft", os.environ["COMETBFT_PROGRAM"]]
        sizes = ["--accounts", 2000, "--runs", 1, "--seconds", 1, "--count", 3, "--no-tuning", "--ceiling", 40_000]
        with Sandbox() as sandbox:
            results = sandbox.directory / "results.json"
            files = ["--json", results, "--svg", results.with_suffix(".svg")]
            output_of(sys.executable, HERE / "compare.py", *programs, "--systems", "quorate", "equal", "noop", *sizes, *files, "--port", PORT)
            systems = json.loads(results.read_text())["systems"]
        self.assertEqual([system["name"] for system in systems], ["Quorate", "CometBFT, equal work", "CometBFT, noop"])
        for system in systems:
            self.assertGreater(min(system["medians"]["peak_per_s"], system["medians"]["p50_ms"]), 0)

    def test_erc20_on_a_devnet_where_gas_is_free(self) -> None:
        program = Path(os.environ["QUORATE_PROGRAM"])
        with Sandbox() as sandbox:
            MeasuredDevnet(sandbox, program, program, PORT, 4, {}, "--ethereum-port", ETHEREUM_PORT)
            self.assertGreater(erc20(sandbox, 4)["peak_per_s"], 0)

    def test_erc20_on_anvil_where_gas_has_a_price(self) -> None:
        require_free_ports([ETHEREUM_PORT])
        with Sandbox() as sandbox:
            anvil = sandbox.spawn("anvil", ["anvil", "--host", "127.0.0.1", "--port", ETHEREUM_PORT, "--block-time", 0.2])
            sandbox.wait_for_text(anvil, "anvil.out", "Listening on")
            priced = ["--gas-price", 2 * 10**9, "--ceiling", 1000]
            with self.assertRaisesRegex(Failed, "give --gas-price"):
                erc20(sandbox, 1)
            with self.assertRaisesRegex(Failed, "Fund that account"):
                erc20(sandbox, 1, *priced, key="11" * 32)
            self.assertGreater(erc20(sandbox, 1, *priced)["peak_per_s"], 0)
