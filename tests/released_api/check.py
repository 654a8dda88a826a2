#!/usr/bin/env python3
"""Checks that a program written against the 0.4 crates still compiles.

The program matches every public enum of the released crates without a wildcard, with the variants in `enums.txt`. It is
built outside the workspace, because Cargo would otherwise enable the node's feature `v0_5` for it.
"""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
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


def main() -> int:
    """Compiles the program, and returns Cargo's exit code."""
    dependencies = "".join(f"{name} = {{ path = {str(ROOT / path)!r} }}\n" for name, path in CRATES.items())
    with tempfile.TemporaryDirectory() as directory:
        project = Path(directory)
        (project / "Cargo.toml").write_text(
            f'[package]\nname = "released"\nedition = "2024"\n[lib]\npath = "lib.rs"\n[dependencies]\n{dependencies}'
        )
        (project / "lib.rs").write_text(program())
        shutil.copy(ROOT / "Cargo.lock", project)
        environment = {
            **os.environ,
            "CARGO_PROFILE_DEV_DEBUG": "false",
            "CARGO_TARGET_DIR": str(ROOT / os.environ.get("CARGO_TARGET_DIR", "target") / "released-api"),
            "RUSTFLAGS": "-D warnings",
        }
        return subprocess.run(["cargo", "check", "--keep-going"], cwd=project, env=environment, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
