"""Defines the steps of `tests/run`: their commands, their tiers and the lanes that they run in."""

from __future__ import annotations

import os
import shlex
from dataclasses import dataclass, field
from pathlib import Path

from scheduler import Job

ROOT = Path(__file__).resolve().parents[2]
TARGET = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")

#: Makes Clippy compile the workspace's own crates, so that one pass both lints and builds them. Every step that uses
#: the test build through cargo needs this too, because cargo would otherwise compile those crates again.
LINTED = {"RUSTC_WORKSPACE_WRAPPER": "clippy-driver"}


def lanes(cores: int) -> dict[str, int]:
    """Returns how many jobs of each lane run at once."""
    return {
        # Cargo locks its output directory, and uses all cores by itself.
        "cargo": 1,
        "release": 1,
        # These scripts call apt and use fixed ports, so they take turns.
        "tools": 1,
        # The generated API requests take minutes on one core, and need neither apt nor fixed ports.
        "api": 1,
        # Tests with real nodes wait for much of their time.
        "clusters": max(2, cores // 2),
        # The extra jobs keep the cores busy while other tests wait for a time-out or a disk.
        "tests": cores + 2,
    }


@dataclass(frozen=True)
class Step:
    """A named part of a run."""

    #: `quick`, `full`, or `named` for a step that only runs when it is named.
    tier: str
    summary: str
    #: `{quorate}` and `{sim}` stand for binaries of the test build. A step without a command is made of Rust tests.
    command: str = ""
    lane: str = "tools"
    #: Whether the step uses the test build, and is not started if that fails.
    needs_build: bool = False
    #: Work that only needs CPU time gets a higher value, so that it does not delay tests with time-outs.
    nice: int = 0
    deadline_seconds: int = 1800
    #: The steps that must end first, if they are part of the run.
    after: tuple[str, ...] = ()
    environment: dict[str, str] = field(default_factory=dict)

    def job(self, name: str, artifacts: dict[str, str]) -> Job:
        """Returns the step's job, given the paths of the test build's binaries."""
        command = [word.format_map(artifacts) for word in shlex.split(self.command)]
        # The scripts with devnets start when the cores are free, which is when the last low-priority compilation ends.
        after = ("released-api",) if self.lane == "tools" and self.needs_build else self.after
        return Job(name, name, command, self.lane, self.deadline_seconds, self.nice, after, self.environment)


#: Within a lane, the steps run in this order.
STEPS = {
    "fmt": Step("quick", "formatting", "cargo fmt --all --check", "tests"),
    "build": Step(
        "quick",
        "one debug build of all binaries, examples and tests, with Clippy's lints",
        "cargo build --locked --workspace --all-targets --message-format=json-render-diagnostics",
        "cargo",
        deadline_seconds=3600,
        environment=LINTED,
    ),
    "vectors": Step("quick", "golden vectors, recomputed in Python", "python3 -B tests/vectors/check.py", "tests"),
    "private-vectors": Step(
        "quick", "vectors of private data, recomputed in Python", "python3 -B tests/vectors/check_private.py", "tests"
    ),
    "runner": Step("quick", "tests of this runner", "python3 -B -m unittest discover -s tests/runner", "tests"),
    "transcript": Step("quick", "the parser of examples", "python3 -B -m unittest discover -s tests/manual", "tests"),
    "speed": Step("quick", "the logic of the speed measurements", "python3 -B -m unittest discover -s tests/speed", "tests"),
    "sim": Step("full", "200 simulated seeds", "{sim} --seeds 200 --from 1", "tests", needs_build=True, nice=10),
    "test": Step("quick", "the tier's Rust tests, or those of both tiers when it is named", needs_build=True),
    "tools": Step("full", "installs age, bubblewrap, curl, sqlite3, ShellCheck and the Wasm target", "tests/runner/install-tools.sh"),
    "scripts": Step("full", "Ruff, mypy, ShellCheck, ESLint and tsc", "python3 -B tests/runner/lint_scripts.py"),
    # The deadline allows for compiling mdBook and lychee where they cannot be installed from conda-forge.
    "manual": Step(
        "full",
        "the manual as a site, and its links",
        "python3 -B tests/manual/build_site.py",
        nice=10,
        deadline_seconds=3600,
    ),
    "doctest": Step(
        "full",
        "examples in doc comments",
        "cargo test --locked --workspace --doc",
        "cargo",
        needs_build=True,
        nice=10,
        environment=LINTED,
    ),
    "features": Step(
        "full",
        "Clippy's lints with all optional features",
        "cargo check --locked --workspace --all-features",
        "cargo",
        nice=10,
        deadline_seconds=3600,
        environment=LINTED,
    ),
    "released-api": Step(
        "full",
        "a program that matches the released enums, without the feature v0_5",
        "python3 -B tests/released_api/check.py",
        "cargo",
        nice=10,
    ),
    "doc": Step(
        "full",
        "rustdoc without warnings",
        "cargo doc --locked --workspace --no-deps --all-features",
        "cargo",
        nice=10,
        deadline_seconds=3600,
        environment={**LINTED, "RUSTDOCFLAGS": "-D warnings"},
    ),
    "sdk-core": Step(
        "full",
        "the SDKs' WebAssembly module, reproduced from its source",
        "cargo test --locked --workspace --test artefact -- --ignored the_core_of_the_sdks",
        "cargo",
        needs_build=True,
        nice=10,
        environment=LINTED,
    ),
    "release": Step(
        "full",
        "the release build, and a smoke test of its binary",
        "cargo build --locked --release",
        "release",
        needs_build=True,
        # It must finish before the other builds do, because its last crates use only one core.
        nice=8,
        deadline_seconds=4500,
    ),
    "api": Step(
        "full",
        "a devnet against its OpenAPI document",
        "tests/api/check.sh {quorate}",
        "api",
        needs_build=True,
        after=("tools", "alerts"),
    ),
    "sdk": Step(
        "full",
        "the SDKs: packages, linters, guides, keys and payments under faults",
        "tests/sdk/check.sh {quorate} -m 'not outside'",
        needs_build=True,
    ),
    "ethereum": Step(
        "full",
        "the contracts guide with Hardhat and Foundry, and its examples with ethers and viem",
        "tests/ethereum/check.sh examples {quorate}",
        needs_build=True,
    ),
    "examples": Step(
        "full",
        "the console examples of the README and the tutorials",
        "python3 -B tests/manual/examples.py {quorate}",
        "clusters",
        needs_build=True,
        deadline_seconds=900,
    ),
    "ethereum-api": Step(
        "full",
        "the Ethereum API: methods, errors, traces, filters, subscriptions and access controls",
        "tests/ethereum-api/check.sh {quorate}",
        needs_build=True,
    ),
    "proxy": Step("full", "a node behind nginx", "tests/proxy/check.sh {quorate}", needs_build=True),
    "webhooks": Step("full", "webhooks through outages and kills", "tests/webhooks/check.sh {quorate}", needs_build=True),
    "books": Step(
        "full",
        "statements, the SQL index and proven balances agree",
        "python3 -B tests/books/agree.py {quorate}",
        needs_build=True,
    ),
    "alerts": Step("full", "Prometheus alert rules", "tests/alerts/check.sh"),
    "kubernetes": Step("full", "Kubernetes manifests", "tests/kubernetes/check.sh {quorate}", needs_build=True),
    "files": Step(
        "full",
        "shared folders with WebDAV, FUSE and NFS",
        "tests/files/check.sh {quorate}",
        needs_build=True,
    ),
    "explorer": Step(
        "full",
        "the explorer's lists and statements against a hostile workload",
        "python3 -B tests/books/explorer.py {quorate}",
        needs_build=True,
    ),
    "browser": Step(
        "full", "the explorer in Chromium", "tests/browser/check.sh", needs_build=True, environment=LINTED
    ),
    # This step has fewer scenarios and less load than the script's default, because the binary is not optimised.
    "hosts": Step(
        "full",
        "hosts that fail under load",
        "tests/hosts/check.sh {quorate} --rate 50 killed 'two are cut' upgraded decide",
        needs_build=True,
        deadline_seconds=900,
    ),
    "package": Step("full", "the Debian package", "tests/package/check.sh {quorate}", needs_build=True),
    "outside": Step(
        "named",
        "the SDKs installed from git and used with viem, ethers and web3.py, and clients generated from OpenAPI",
        "tests/sdk/check.sh {quorate} -m outside",
        needs_build=True,
        deadline_seconds=3600,
    ),
    "ethereum-clients": Step(
        "named",
        "ethers, viem, web3.py, web3j, go-ethereum, Ignition and forge script with default settings, under load",
        "tests/ethereum/check.sh clients {quorate}",
        needs_build=True,
    ),
    "explorer-contracts": Step(
        "named",
        "publishing and verifying the output of Hardhat, Foundry and solc, and the explorer's pages about it",
        "tests/ethereum/check.sh explorer {quorate}",
        needs_build=True,
    ),
    "ethereum-third-party": Step(
        "named",
        "native assets with Uniswap, Safe, ERC-4337, MetaMask and Blockscout's requests, and after disaster recovery",
        "tests/ethereum/check.sh third-party {quorate}",
        needs_build=True,
    ),
    "wycheproof": Step(
        "named",
        "Wycheproof's ECDSA vectors, from the directory testvectors_v1 that QUORATE_WYCHEPROOF names",
        "cargo test --locked --workspace --test key_kinds -- --ignored --nocapture",
        "cargo",
    ),
    "folder-model": Step(
        "named",
        "random operations of three members in a shared folder, under failures",
        "python3 -B tests/files/model.py {quorate} --operations 2500",
        needs_build=True,
    ),
    "webhooks-long": Step(
        "named",
        "webhooks through outages of a minute, 22 kills, state sync and proactive recovery",
        "tests/webhooks/check.sh {quorate} --long",
        needs_build=True,
    ),
    "ethereum-foundry": Step(
        "named",
        "callTracer against anvil for 1,000 random transactions, and forks with anvil and cast under load",
        "tests/ethereum-api/check.sh {quorate} --foundry",
        needs_build=True,
    ),
    "ethereum-schemas": Step(
        "named",
        "the Ethereum API against the clone of ethereum/execution-apis in $EXECUTION_APIS",
        "tests/ethereum-api/check.sh {quorate} --schemas",
        needs_build=True,
    ),
    "spreadsheet": Step(
        "named",
        "CSV statements in LibreOffice, in an English and a German locale",
        "python3 -B tests/statements/spreadsheet.py {quorate}",
        needs_build=True,
    ),
    "books-long": Step(
        "named",
        "statements, SQLite, PostgreSQL and proofs agree after 50 kills of each indexer and of PostgreSQL",
        "python3 -B tests/books/agree.py {quorate} --long",
        needs_build=True,
    ),
    "upgrade": Step(
        "named",
        "a chain of release 0.4.0, whose binary QUORATE_PREVIOUS_PROGRAM names, is upgraded under load and runs a contract",
        "cargo test --locked --workspace --test network -- --ignored --nocapture contract_upgrade::",
        "cargo",
        needs_build=True,
        environment=LINTED,
    ),
    "heavy-contracts": Step(
        "named",
        "payments beside the most expensive blocks and calls, with the optimised binary that QUORATE_PROGRAM names",
        "cargo test --locked --workspace --test network -- --ignored --nocapture contract_load::",
        "cargo",
        needs_build=True,
        environment=LINTED,
    ),
    "private-recovery": Step(
        "named",
        "a wiped vault recovers 100,000 records beside a lying peer, with the optimised binary that QUORATE_PROGRAM names",
        "cargo test --locked --workspace --test network -- --nocapture check_7_a_wiped_member",
        "cargo",
        needs_build=True,
        deadline_seconds=3600,
        environment={**LINTED, "QUORATE_PRIVATE_RECORDS": "100000"},
    ),
    "otel": Step(
        "named",
        "lints of the node alone, with OpenTelemetry",
        "cargo clippy --locked -p quorate --features otel -- -D warnings",
        "cargo",
    ),
    "recovery": Step(
        "named",
        "intrusions into each validator in turn, with and without recovery",
        """sh -c 'tests/hosts/recovery.py "$0" intruded && tests/hosts/recovery.py "$0" unguarded' {quorate}""",
        needs_build=True,
        deadline_seconds=1000,
    ),
    "platforms": Step(
        "named", "compilation for macOS and ARM Linux", "tests/platforms/check.sh", deadline_seconds=3600
    ),
}
