"""Lists the steps that `tests/run all` adds to the full tier. They take too long for CI."""

from step import BROWSER, PREVIOUS_RELEASE, SDK_PACKAGES, Step

HOURS = 3600
DOCKER = "debootstrap docker-compose docker.io"


def compiling(summary: str, command: str, environment: dict[str, str] | None = None, packages: str = "") -> Step:
    """Returns a step that mostly compiles. Such steps take turns, and yield the cores to tests with timeouts."""
    return Step(
        "all",
        summary,
        command,
        lanes=("cargo",),
        packages=packages,
        nice=10,
        deadline_seconds=3 * HOURS,
        environment=environment or {},
    )


SLOW_STEPS = {
    "release": compiling("a build with the full optimisation of a release", "cargo build --locked --release -p quorate"),
    "release-smoke": Step(
        "all",
        "agreement, a killed primary and the ledger tools with the release binary",
        tests=(
            "tests/network:network:agreement::four_validators_agree_and_prove_their_blocks",
            "tests/network:network:crashes::a_killed_primary_is_replaced_and_catches_up",
            "tests/network:network:tools::a_stopped_node_is_verified_exported_imported_and_repaired",
        ),
        environment={"QUORATE_PROGRAM": "{release}"},
    ),
    "build-previous": compiling("builds the previous release", f"tests/releases/build.sh {PREVIOUS_RELEASE}"),
    "upgrade": Step(
        "all",
        "a network of the previous release is upgraded under load, and one validator returns to that release",
        tests=("tests/network:network:release_upgrade::*",),
        environment={"QUORATE_PREVIOUS_PROGRAM": "{previous}"},
    ),
    "previous-clients": Step(
        "all",
        "the tutorials and SDK scenarios of the previous release, with its clients and this release's nodes",
        f"tests/releases/clients.sh {PREVIOUS_RELEASE} {{previous}} {{optimised}} {{examples}}",
        lanes=("scripts", "clusters", "sdk"),
        packages=SDK_PACKAGES,
        deadline_seconds=HOURS,
    ),
    "simulation-upgrade": Step(
        "all",
        "twenty seeds of the whole-program simulator that upgrade from the previous release",
        "{simulate} {optimised} --previous {previous} --with upgrade --jobs 1 --seeds 0..20",
        lanes=("simulation",),
        nice=10,
        deadline_seconds=HOURS,
    ),
    "model": compiling("all searches of the protocol's model", "cargo run --locked -p quorate-model"),
    "features": compiling("Clippy's lints with all optional features", "cargo clippy --locked --workspace --all-features"),
    "doc": compiling(
        "rustdoc without warnings",
        "cargo doc --locked --workspace --no-deps --all-features",
        {"RUSTDOCFLAGS": "-D warnings"},
    ),
    "otel": compiling(
        "lints of the node alone, with OpenTelemetry", "cargo clippy --locked -p quorate --features otel -- -D warnings"
    ),
    "wasm-reproduced": compiling("the WebAssembly modules, rebuilt byte for byte", "rpc/wasm_modules.py reproduce"),
    "deny": compiling("licences, duplicates, sources and advisories of the dependencies", "tests/dependencies/check.sh"),
    "client-bugs": compiling(
        "bugs in the shared nonces, retries and verdicts, which a test of each client must detect",
        "tests/client-bugs/check.py",
    ),
    "platforms": compiling("compilation for macOS and ARM Linux", "tests/platforms/check.sh"),
    "package": Step(
        "all",
        "the Debian package under systemd, in a container",
        "tests/hosts/with_docker.sh tests/package/check.sh {release}",
        lanes=("scripts", "hosts"),
        packages=DOCKER,
        deadline_seconds=HOURS,
    ),
    "helm-pods": Step(
        "all",
        "the Helm chart's pods in a Kubernetes cluster of one machine",
        "tests/hosts/with_docker.sh tests/kubernetes/helm.sh --pods {optimised}",
        lanes=("scripts", "hosts"),
        packages=f"{DOCKER} containerd containernetworking-plugins dnsmasq-base iproute2 iptables openssl",
        deadline_seconds=HOURS,
    ),
    "containers": Step(
        "all",
        "all scenarios with hosts that fail under load, in containers",
        "tests/hosts/with_docker.sh tests/hosts/check.sh {optimised}",
        lanes=("scripts", "hosts"),
        packages=f"{DOCKER} iproute2 libfaketime",
        deadline_seconds=HOURS,
    ),
    "compose": Step(
        "all",
        "the container images and the Compose network, built from the source",
        "tests/hosts/with_docker.sh tests/hosts/compose.sh",
        lanes=("cargo", "hosts"),
        packages=f"{DOCKER} curl",
        nice=10,
        deadline_seconds=3 * HOURS,
    ),
    "recovery": Step(
        "all",
        "intrusions into each validator in turn, with and without recovery",
        """sh -c 'tests/hosts/recovery.py "$0" intruded && tests/hosts/recovery.py "$0" unguarded' {optimised}""",
        lanes=("scripts", "hosts"),
        needs=("build",),
        packages="libfaketime",
    ),
    "browser-firefox": Step(
        "all",
        "the explorer's page Verify in Firefox",
        "tests/browser/firefox.sh",
        lanes=("scripts", "clusters"),
        needs=("build",),
        packages=f"{BROWSER} firefox-esr",
        environment={"QUORATE_PROGRAM": "{optimised}"},
    ),
    "outside": Step(
        "all",
        "the SDKs installed from git and used with viem, ethers and web3.py, and clients generated from OpenAPI",
        "tests/sdk/check.sh {optimised} -m outside",
        lanes=("scripts", "clusters", "sdk"),
        packages=SDK_PACKAGES,
        deadline_seconds=HOURS,
    ),
    "sdk-long": Step(
        "all",
        "each SDK makes 5,000 payments exactly once across 20 killed nodes, and the memory of Go and Java stays flat",
        "tests/sdk/check.sh --examples {examples} {optimised} -k 'test_exactly_once or test_memory.py'",
        lanes=("scripts", "clusters", "sdk"),
        packages=SDK_PACKAGES,
        deadline_seconds=HOURS,
        environment={"QUORATE_PAYMENTS": "5000", "QUORATE_NODE_KILLS": "20"},
    ),
    "ethereum-clients": Step(
        "all",
        "ethers, viem, web3.py, web3j, go-ethereum, Ignition and forge script with default settings, under load",
        "tests/ethereum/check.sh clients {optimised}",
        lanes=("scripts", "ethereum"),
    ),
    "ethereum-lookups": Step(
        "all",
        "go-ethereum finds every receipt by the hash that it computes, and all nodes show and replace a pending transaction",
        "tests/ethereum/check.sh lookups {optimised}",
        lanes=("scripts", "ethereum"),
    ),
    "explorer-contracts": Step(
        "all",
        "publishing and verifying the output of Hardhat, Foundry and solc, and the explorer's pages about it",
        "tests/ethereum/check.sh explorer {optimised}",
        lanes=("scripts", "ethereum"),
    ),
    "ethereum-third-party": Step(
        "all",
        "native assets with Uniswap, Safe, ERC-4337, MetaMask and Blockscout's requests, and after disaster recovery",
        "tests/ethereum/check.sh third-party {optimised}",
        lanes=("scripts", "ethereum"),
    ),
    # The deadline allows for compiling geth.
    "ethereum-move-geth": Step(
        "all",
        "the step `ethereum-move` with geth as the source, read by RPC, from traces and from each kind of dump",
        "tests/ethereum/check.sh move {optimised} geth",
        lanes=("scripts", "ethereum"),
        deadline_seconds=HOURS,
    ),
    "ethereum-large-state": Step(
        "all",
        "states of 500,000 and 5,000,000 slots are imported, and four validators start from each",
        "tests/ethereum/check.sh large-state {release}",
        lanes=("scripts", "clusters", "ethereum"),
        packages="time",
        deadline_seconds=HOURS,
    ),
    "ethereum-ponder": Step(
        "all",
        "Ponder indexes 200 transfers per second on a chain with a block interval of one second",
        "tests/ethereum/check.sh ponder {optimised}",
        lanes=("scripts", "clusters", "ethereum"),
    ),
    "ethereum-foundry": Step(
        "all",
        "callTracer against anvil for 1,000 random transactions, and forks with anvil and cast under load",
        "tests/ethereum-api/check.sh {optimised} --foundry",
        lanes=("scripts", "ethereum-api"),
    ),
    "get-execution-apis": Step(
        "all",
        "downloads ethereum/execution-apis",
        "tests/runner/checkout.sh ethereum/execution-apis 033ca6e69da000445840d2060ff47e5e56172a86",
        lanes=("checks",),
    ),
    "ethereum-schemas": Step(
        "all",
        "the Ethereum API against the schemas of ethereum/execution-apis",
        "tests/ethereum-api/check.sh {optimised} --schemas {execution-apis}",
        lanes=("scripts", "ethereum-api"),
    ),
    "get-wycheproof": Step(
        "all",
        "downloads C2SP/wycheproof",
        "tests/runner/checkout.sh C2SP/wycheproof dac1dd4729fd1f8dd9e1e9f3dce51d783da6c166",
        lanes=("checks",),
    ),
    "wycheproof": Step(
        "all",
        "Wycheproof's ECDSA vectors",
        tests=("rpc/sdk/keys:key_kinds:wycheproof::*",),
        environment={"QUORATE_WYCHEPROOF": "{wycheproof}/testvectors_v1"},
    ),
    "folder-model": Step(
        "all",
        "random operations of three members in a shared folder, under failures",
        "python3 -B tests/files/model.py {optimised} --operations 2500",
        packages="fuse3",
    ),
    "spreadsheet": Step(
        "all",
        "CSV statements in LibreOffice, in an English and a German locale",
        "python3 -B tests/statements/spreadsheet.py {optimised}",
        packages="libreoffice-calc-nogui",
    ),
    "payroll": Step(
        "all",
        "10,000 rows from LibreOffice are paid exactly once, across a killed client and a killed node",
        "python3 -B tests/books/payroll.py {optimised}",
        packages="libreoffice-calc-nogui",
    ),
    "books-long": Step(
        "all",
        "the step `books` with four validators, and 50 kills of each indexer and of PostgreSQL",
        "python3 -B tests/books/agree.py {optimised} --long",
        packages="postgresql procps sqlite3",
    ),
    "movements-long": Step(
        "all",
        "the step `movements` with 10,000 operations, on a chain that the previous release starts and whose proofs it verifies",
        "python3 -B tests/books/movements.py {optimised} --operations 10000 --released {previous}",
    ),
    "heavy-contracts": Step(
        "all",
        "payments beside the most expensive blocks and calls",
        tests=("tests/network:network:contract_load::*_under_every_kind_of_expensive_block",),
        environment={"QUORATE_PROGRAM": "{release}"},
    ),
    "memory-overload": Step(
        "all",
        "ten minutes of overload with 16 KiB values, for validators with a budget of 300 MiB in control groups of 400 MiB",
        "python3 -B tests/speed/overload.py {optimised}",
        lanes=("scripts", "hosts"),
    ),
    "comparison": Step(
        "all",
        "the tests of the CometBFT application, and short runs of compare.py and erc20.py",
        "tests/speed/check.sh {optimised}",
        lanes=("scripts", "clusters"),
        deadline_seconds=HOURS,
    ),
    "private-recovery": Step(
        "all",
        "a wiped vault recovers 100,000 records beside a lying peer",
        tests=("tests/network:network:private_data::recovery::check_7_a_wiped_member*",),
        deadline_seconds=HOURS,
        environment={"QUORATE_PROGRAM": "{release}", "QUORATE_PRIVATE_RECORDS": "100000"},
    ),
}
