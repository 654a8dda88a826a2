#!/usr/bin/env python3
"""Checks that programs written against the 0.4 crates still compile and work.

One matches every public enum of the released crates without a wildcard, with the variants in `enums.txt`. The other,
`pay.rs`, pays, reads and verifies. Both are built outside the workspace, because Cargo would otherwise enable the
node's feature `v0_5` for them.

Without an argument, this script compiles both. With the path of the `quorate` program, it runs `pay.rs` on a devnet.
"""

import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
TARGET = ROOT / os.environ.get("CARGO_TARGET_DIR", "target") / "released-api"
CRATES = {
    "quorate-chain": "chain",
    "quorate-consensus": "consensus",
    "quorate-files": "rpc/files",
    "quorate-genesis": "genesis",
    "quorate-journal": "chain/journal",
    "quorate-ledger": "chain/ledger",
    "quorate-mempool": "chain/mempool",
    "quorate-p2p": "p2p",
    "quorate-rpc": "rpc",
    "quorate-rpc-client": "rpc/client",
    "quorate-rpc-types": "rpc/types",
    "quorate-types": "chain/types",
    "quorate-verifier": "rpc/verifier",
}
CONSTANTS = """
const _: [quorate_types::crypto::Domain; 25] = quorate_types::crypto::Domain::ALL;
const _: [&str; 19] = quorate_types::receipt::Event::NAMES;
const _: () = assert!(quorate_types::transaction::TRANSACTION_BYTES_MAX == 30 * 1024);
const _: () = assert!(quorate_types::execution::RULES_LATEST == 2);
"""


def program() -> str:
    """Returns a library with one exhaustive match for each line of `enums.txt`."""
    functions = []
    for number, line in enumerate((HERE / "enums.txt").read_text().splitlines()):
        name, variants = line.split(": ")
        patterns = " | ".join(f"{name.split('<')[0]}::{variant} {{ .. }}" for variant in variants.split())
        functions.append(f"pub fn match_{number}(value: &{name}) {{ match value {{ {patterns} => {{}} }} }}\n")
    return CONSTANTS + "".join(functions)


def cargo(command: str, crates: Iterable[str], name: str, source: str) -> None:
    """Runs a Cargo command on a package that depends on `crates`, and has only the file `name` in `src/`."""
    dependencies = "".join(f"{crate} = {{ path = {str(ROOT / CRATES[crate])!r} }}\n" for crate in crates)
    with tempfile.TemporaryDirectory() as directory:
        project = Path(directory)
        (project / "Cargo.toml").write_text(f'[package]\nname = "released"\nedition = "2024"\n[dependencies]\n{dependencies}')
        (project / "src").mkdir()
        (project / "src" / name).write_text(source)
        shutil.copy(ROOT / "Cargo.lock", project)
        settings = {"CARGO_PROFILE_DEV_DEBUG": "false", "CARGO_TARGET_DIR": str(TARGET), "RUSTFLAGS": "-D warnings"}
        subprocess.run(["cargo", command, "--keep-going"], cwd=project, env={**os.environ, **settings}, check=True)


def pay(quorate: str) -> None:
    """Runs the build of `pay.rs` against a new devnet."""
    port = os.environ.get("QUORATE_TEST_PORT", "20000")
    environment = {name: value for name, value in os.environ.items() if not name.startswith("QUORATE_")}
    environment["no_proxy"] = "127.0.0.1"
    with tempfile.TemporaryDirectory() as directory:
        home = Path(directory) / "devnet"
        command = [quorate, "devnet", "--dir", str(home), "--validators", "1", "--base-port", port]
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, env=environment) as devnet:
            try:
                assert any(line.startswith("ready") for line in devnet.stdout or []), "the devnet did not start"
                subprocess.run([TARGET / "debug/released", f"http://127.0.0.1:{port}", home], env=environment, check=True)
            finally:
                devnet.terminate()
                devnet.communicate()


if __name__ == "__main__":
    if len(sys.argv) > 1:
        pay(sys.argv[1])
    else:
        cargo("check", CRATES, "lib.rs", program())
        cargo("build", ["quorate-genesis", "quorate-rpc-client", "quorate-types"], "main.rs", (HERE / "pay.rs").read_text())
