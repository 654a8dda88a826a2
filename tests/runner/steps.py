"""Lists the steps of the quick and the full tier. `slow_steps.py` lists those that only `tests/run all` adds."""

from slow_steps import SLOW_STEPS
from step import BROWSER, SDK_PACKAGES, Step

UNITTEST = "python3 -B -m unittest discover -s"

#: The node is built first. The scripts that use it wait for much of their time, which the rest of the build then fills.
BUILDS = {
    "optimised": Step(
        "full",
        "a lightly optimised build of the node, with debug assertions",
        "cargo build --locked --profile optimised",
        lanes=("cargo",),
        nice=3,
        deadline_seconds=4500,
    ),
    "build": Step(
        "quick",
        "one build of all binaries, examples and tests, with Clippy's lints",
        "cargo build --locked --workspace --all-targets --message-format=json-render-diagnostics",
        lanes=("cargo",),
        nice=12,
        deadline_seconds=4500,
    ),
}

QUICK_STEPS = {
    "fmt": Step("quick", "formatting", "cargo fmt --all --check", lanes=("tests",)),
    "vectors": Step("quick", "golden vectors, recomputed in Python", "python3 -B tests/vectors/check.py", lanes=("tests",)),
    "private-vectors": Step(
        "quick",
        "vectors of private data, recomputed in Python",
        "python3 -B tests/vectors/check_private.py",
        lanes=("tests",),
    ),
    "runner": Step("quick", "tests of this runner", f"{UNITTEST} tests/runner", lanes=("tests",)),
    "transcript": Step("quick", "the parser of examples", f"{UNITTEST} tests/manual", lanes=("tests",)),
    "speed": Step("quick", "the logic of the speed measurements", f"{UNITTEST} tests/speed", lanes=("tests",)),
    "wasm-inputs": Step("quick", "which changes make a WebAssembly module stale", f"{UNITTEST} rpc", lanes=("tests",)),
    "build-context": Step("quick", "the files that the image is built from", f"{UNITTEST} tests/package", lanes=("tests",)),
    "shared-builds": Step(
        "quick",
        "builds of the node and of single packages reuse the libraries of `build`",
        "tests/features/check.sh",
        lanes=("cargo",),
        needs=("build",),
    ),
    "test": Step("quick", "the tier's Rust tests, or all of them when it is named", tests=("*",)),
}

#: The longest scripts come first, so that no core is idle at the end of a run.
FULL_STEPS = {
    "tools": Step("full", "installs the Debian packages that the other steps need", "tests/runner/install.sh", lanes=()),
    # A simulation keeps a core busy but runs in virtual time, so one runs at a time, and yields to tests with timeouts.
    "simulation-plans": Step(
        "full",
        "the saved plans of the whole-program simulator",
        """sh -c 'exec "$0" "$1" --jobs 1 --plan tests/simulation/plans/*.json' {simulate} {optimised}""",
        lanes=("simulation",),
        nice=10,
        deadline_seconds=4500,
    ),
    "simulation-service": Step(
        "full",
        "a replicated service stays linearizable while validators change and recover, in the whole-program simulator",
        """sh -c 'exec "$0" "$1" --jobs 1 --plan tests/simulation/plans/service/*.json' {simulate} {examples}/kv_for_tests""",
        lanes=("simulation",),
        nice=10,
        deadline_seconds=3600,
    ),
    "simulation": Step(
        "full",
        "four seeds of the whole-program simulator, twice",
        "{simulate} {optimised} --jobs 1 --seeds 0..4 --twice",
        lanes=("simulation",),
        nice=10,
        deadline_seconds=3600,
    ),
    "simulation-faults": Step(
        "full",
        "the patches that test the whole-program simulator still apply",
        "sh -c 'git apply --check tests/simulation/faults/*.patch'",
        lanes=("tests",),
    ),
    "sdk": Step(
        "full",
        "the SDKs: packages, linters, guides, keys and the conformance scenarios",
        "tests/sdk/check.sh --examples {examples} {optimised} -m 'not outside and not long'",
        lanes=("scripts", "clusters", "sdk"),
        packages=SDK_PACKAGES,
        deadline_seconds=3600,
    ),
    "api": Step(
        "full",
        "a devnet against its OpenAPI document",
        "tests/api/check.sh {optimised}",
        deadline_seconds=2700,
    ),
    "files": Step(
        "full",
        "shared folders with WebDAV, FUSE and NFS",
        "tests/files/check.sh {optimised}",
        packages="age fuse3 iproute2 kmod litmus rclone",
    ),
    "browser": Step(
        "full",
        "the explorer in Chromium",
        "tests/browser/check.sh",
        lanes=("scripts", "clusters"),
        needs=("build",),
        packages=BROWSER,
        environment={"QUORATE_PROGRAM": "{optimised}"},
    ),
    "ethereum": Step(
        "full",
        "the contracts guide with Hardhat and Foundry, and its examples with ethers and viem",
        "tests/ethereum/check.sh examples {optimised}",
        lanes=("scripts", "ethereum"),
    ),
    "ethereum-move": Step(
        "full",
        "a chain with Uniswap, a Safe, a proxy, T-REX and a contract of 40 KB moves from anvil to four validators",
        "tests/ethereum/check.sh move {optimised} anvil",
        lanes=("scripts", "ethereum"),
    ),
    "books": Step(
        "full",
        "statements, the SQL index in SQLite and PostgreSQL, and proven balances agree",
        "python3 -B tests/books/agree.py {optimised}",
        packages="postgresql procps sqlite3",
    ),
    "movements": Step(
        "full",
        "events, webhooks, lists, statements, CSV, SQL and the explorer have a model's lines",
        "python3 -B tests/books/movements.py {optimised}",
    ),
    "payment-files": Step(
        "full",
        "`quorate pay` reports problems and conflicts, and pays each row once",
        "python3 -B tests/books/payment_files.py {optimised}",
    ),
    "inbox": Step(
        "full",
        "of 50 payments and a file that wait at once, exactly the approved ones are paid, on every kind of board",
        "python3 -B tests/books/inbox.py {optimised}",
    ),
    "names": Step(
        "full",
        "display addresses, display names and references agree in the commands, the API, the search box and SQL",
        "python3 -B tests/books/names.py {optimised}",
        packages="postgresql",
    ),
    "index-connections": Step(
        "full",
        "the indexer connects to PostgreSQL where psql does, or names the setting that it does not support",
        "python3 -B tests/books/index_connections.py {optimised}",
        packages="openssl postgresql",
    ),
    "examples": Step(
        "full",
        "the console examples of the README and the tutorials",
        "python3 -B tests/manual/examples.py {optimised}",
        packages="curl",
        deadline_seconds=900,
    ),
    "ethereum-api": Step(
        "full",
        "the Ethereum API: methods, errors, traces, filters, subscriptions and access controls",
        "tests/ethereum-api/check.sh {optimised}",
        lanes=("scripts", "ethereum-api"),
        packages="openssl",
    ),
    "sso": Step(
        "full",
        "single sign-on with a real OpenID Connect provider, on every port and in Chromium",
        "tests/sso/check.sh {optimised}",
        lanes=("scripts", "clusters"),
        packages=f"{BROWSER} openssl",
    ),
    "webhooks": Step(
        "full",
        "webhooks with TLS, bad input, pruning, state sync, backups and proactive recovery",
        "tests/webhooks/check.sh {optimised}",
        lanes=("scripts", "webhooks"),
        packages="openssl",
    ),
    "explorer": Step(
        "full",
        "the explorer's lists and statements against a hostile workload",
        """sh -c 'python3 -B tests/books/explorer.py "$0" && python3 -B tests/books/explorer_books.py "$0"' {optimised}""",
    ),
    "governance": Step(
        "full",
        "proposals on the chain's board, offline signing and hostile posts",
        "python3 -B tests/books/governance.py {optimised}",
    ),
    "hsm": Step(
        "full",
        "four validators with keys in SoftHSM: load, a vote, a key rotation, a proactive recovery and a missing token",
        "python3 -B tests/hsm/run.py {optimised}",
        packages="opensc openssl softhsm2",
    ),
    "kubernetes": Step("full", "Kubernetes manifests", "tests/kubernetes/check.sh {optimised}"),
    "helm": Step("full", "the Helm chart on a Kubernetes API server", "tests/kubernetes/helm.sh", packages="openssl"),
    "relays": Step(
        "full",
        "three of four validators behind address translation, with two relays",
        "python3 -B tests/hosts/relays.py {optimised}",
        packages="iproute2 iptables",
    ),
    "proxy": Step("full", "a node behind nginx", "tests/proxy/check.sh {optimised}", packages="curl openssl"),
    "sim": Step("full", "200 seeds of the protocol simulator", "{sim} --seeds 200 --from 1", lanes=("tests",), nice=5),
    "wasm": Step("full", "the WebAssembly modules match their inputs", "rpc/wasm_modules.py check", lanes=("tests",)),
    "notices": Step("full", "every dependency has a licence notice", "tests/package/check.sh --notices", lanes=("tests",)),
    "scripts": Step(
        "full",
        "Ruff, mypy, ShellCheck, ESLint and tsc",
        "python3 -B tests/runner/lint_scripts.py",
        lanes=("checks", "ethereum"),
        packages="shellcheck",
        nice=5,
    ),
    # With an empty Go cache, `go vet` first downloads and compiles CometBFT, which takes minutes.
    "go-lint": Step(
        "full",
        "gofmt and go vet on the speed comparison's Go code",
        "tests/speed/check.sh --lint",
        lanes=("checks",),
        nice=5,
        deadline_seconds=3600,
    ),
    # The deadline allows for compiling mdBook and lychee where they cannot be installed from conda-forge.
    "manual": Step(
        "full",
        "the manual as a site, and its links",
        "python3 -B tests/manual/build_site.py",
        lanes=("checks",),
        nice=5,
        deadline_seconds=3600,
    ),
    "alerts": Step("full", "Prometheus alert rules", "tests/alerts/check.sh", lanes=("checks",), packages="dpkg", nice=5),
    "doctest": Step(
        "full",
        "examples in doc comments",
        "cargo test --locked --profile optimised --workspace --doc",
        lanes=("cargo",),
        needs=("build",),
        nice=5,
    ),
    "shipped": Step(
        "full",
        "Clippy's lints for the node as it is shipped, with only its own features and without debug assertions",
        "cargo clippy --locked --profile optimised --config profile.optimised.debug-assertions=false -p quorate",
        lanes=("cargo",),
        needs=("build",),
        nice=5,
    ),
    "schemas": Step(
        "full",
        "the committed JSON Schemas match the API's types",
        "rpc/types/schemas.sh check",
        lanes=("cargo",),
        needs=("build",),
        nice=5,
    ),
}

#: Within a lane, the steps start in this order.
STEPS = {**BUILDS, **QUICK_STEPS, **FULL_STEPS, **SLOW_STEPS}
