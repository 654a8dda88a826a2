#!/usr/bin/env bash
# Tests a devnet with Ethereum's tools, which it installs under target/ethereum.
#
#   tests/ethereum/check.sh examples PROGRAM              the guide's commands, the example contracts, ethers and viem
#   tests/ethereum/check.sh clients PROGRAM               five client libraries, Ignition and forge script, under load
#   tests/ethereum/check.sh lookups PROGRAM               go-ethereum's hashes, and pending transactions on all nodes
#   tests/ethereum/check.sh third-party PROGRAM           Uniswap, Safe, ERC-4337, MetaMask and Blockscout with native assets
#   tests/ethereum/check.sh explorer PROGRAM              published sources, their verification, and the explorer's pages
#   tests/ethereum/check.sh move PROGRAM anvil|geth       a chain with applications moves to four validators
#   tests/ethereum/check.sh large-state PROGRAM [OPTION]  the time and memory of large imports (--slots N,N --rounds N)
#   tests/ethereum/check.sh ponder PROGRAM [OPTION]       Ponder under load (--seconds N --block-interval-ms N)
#   tests/ethereum/check.sh suite PROGRAM NAME CHECKOUT   another project's tests (see docs/internals/testing.md)
#   tests/ethereum/check.sh lint                          ESLint, and the type checker on the examples
#
# PROGRAM is the binary `quorate`. Exits with 77 if Node.js is missing or too old.
set -euo pipefail
root=$(realpath "$(dirname "$0")/../..")
target=$(cd "$root" && realpath -m "${CARGO_TARGET_DIR:-target}")
work=$target/ethereum
task=${1:-}
case $task:$# in
    lint:1) ;;
    examples:2 | clients:2 | lookups:2 | explorer:2 | third-party:2 | suite:[4-9] | suite:??) QUORATE_PROGRAM=$(realpath "$2") ;;
    move:3 | large-state:[246] | ponder:[246]) QUORATE_PROGRAM=$(realpath "$2") ;;
    *) sed -n '2,15s/^# \?//p' "$0" >&2; exit 2 ;;
esac

"$root/tests/runner/require-node.sh"

# The tests run in a copy, because packages and build output must stay out of docs/, which mdBook publishes as a whole.
mkdir -p "$work"
# Runs that start together take turns at making the copy.
exec 9>"$work/lock"
if command -v flock >/dev/null 2>&1; then flock 9; fi
# Only the installed packages stay, so that no test uses a file that the checkout no longer has.
find "$work" -name node_modules -prune -o ! -type d ! -path "$work/lock" -exec rm -f {} +
cp -R "$root/tests/ethereum/." "$work"
rm -rf "$work/example"
cp -R "$root/docs/examples/contracts" "$work/example"
install_packages() {
    if ! cmp -s "$1/package-lock.json" "$1/node_modules/installed.json"; then
        echo "== installing the npm packages"
        (cd "$1" && npm ci --loglevel error --ignore-scripts && cp package-lock.json node_modules/installed.json)
    fi
}
install_packages "$work"
case $task in third-party | move | ponder) install_packages "$work/$task" ;; esac
if [ "$task:${3:-}" = move:geth ]; then
    version=$(awk '$1 == "github.com/ethereum/go-ethereum" { print $2 }' "$work/clients/go.mod")
    prefix=$target/tools/geth-${version#v}
    if [ ! -x "$prefix/geth" ]; then
        echo "== building geth $version"
        CGO_ENABLED=0 GOBIN=$prefix go install "github.com/ethereum/go-ethereum/cmd/geth@$version"
    fi
    PATH=$prefix:$PATH
fi
exec 9>&-

# Foundry's launchers in node_modules/.bin hide exit statuses, so the tests call its binaries directly.
for directory in "$work"/node_modules/@foundry-rs/*-*/bin; do PATH=$directory:$PATH; done
export QUORATE_PROGRAM QUORATE_ROOT=$root
case $task in
    lint) cd "$work" && npm run --silent lint ;;
    suite) exec node "$work/suites/run.js" "${@:3}" ;;
    third-party) cd "$work/third-party" && exec node --test --test-concurrency 1 --test-reporter spec ./*.test.js ;;
    move) cd "$work" && exec node --test-reporter spec move/move.test.js "$3" ;;
    large-state) cd "$work" && exec node move/large-state.js "${@:3}" ;;
    ponder) cd "$work" && exec node ponder/lag.js "${@:3}" ;;
    *) cd "$work" && exec node --test-reporter spec "$task.test.js" ;;
esac
