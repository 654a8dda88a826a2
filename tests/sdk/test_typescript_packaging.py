"""The TypeScript package as CommonJS and in bundles."""

import gzip
import json
from pathlib import Path

import pytest

from guides import blocks
from network import SdkDevnet, link_package, run


@pytest.fixture(scope="module")
def esbuild(node_project: Path) -> Path:
    link_package(node_project, "esbuild", "0.25.10")
    return node_project / "node_modules/esbuild/bin/esbuild"


def program(devnet: SdkDevnet) -> str:
    return f'new Client("{devnet.urls[0]}", {{ genesis: "{devnet.genesis}" }}).call("account", {{ address: "{devnet.admin.address}" }}).then(({{ address }}) => console.log(address));'


def test_commonjs_works_without_es_modules_as_jest_needs_and_otherwise_shares_their_classes(devnet: SdkDevnet, node_project: Path) -> None:
    same = 'import("quorate").then(({ Client }) => console.log(process.features.require_module && Client === require("quorate").Client))'
    shared = run("node", "--input-type=commonjs", "--eval", same, cwd=node_project).stdout.strip()
    assert shared != "false"
    options = ["--no-experimental-require-module"] * (shared == "true")
    script = 'const { Client } = require("quorate"); require("quorate/reader");' + program(devnet)
    assert run("node", *options, "--input-type=commonjs", "--eval", script, cwd=node_project).stdout.strip() == devnet.admin.address.hex


@pytest.mark.parametrize(("form", "statement"), [("esm", 'import { Client } from "quorate";'), ("cjs", 'const { Client } = require("quorate");')])
def test_a_bundle_for_node_runs_alone(devnet: SdkDevnet, node_project: Path, esbuild: Path, tmp_path: Path, form: str, statement: str) -> None:
    bundle = tmp_path / ("bundle.mjs" if form == "esm" else "bundle.cjs")
    options = ["--bundle", "--platform=node", f"--format={form}", f"--outfile={bundle}", "--log-level=warning"]
    assert run(esbuild, *options, input=statement + program(devnet), cwd=node_project).stderr == ""
    assert run("node", bundle, cwd=tmp_path).stdout.strip() == devnet.admin.address.hex


def test_the_page_that_only_reads_loads_at_most_1_mb(devnet: SdkDevnet, node_project: Path, esbuild: Path) -> None:
    page = blocks("first-transaction-typescript.md", "js", devnet)[1]
    bundle = run(esbuild, "--bundle", "--platform=browser", "--format=esm", input=page, cwd=node_project).stdout
    assert len(gzip.compress(bundle.encode())) <= 1_000_000
    browser = f"""
        const document = {{ body: {{}} }}, network = globalThis.fetch;
        globalThis.fetch = (url, options) => (options ? network(url, options) : new Response({json.dumps(devnet.genesis.read_text())}));
    """
    printed = run("node", "--input-type=module", input=browser + bundle + "console.log(document.body.textContent)").stdout
    assert printed.startswith("4 validators at height")
