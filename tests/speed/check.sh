#!/usr/bin/env bash
# Tests the programs of the speed comparison. It judges no speed.
#
#   tests/speed/check.sh --lint     runs gofmt and go vet on the Go code
#   tests/speed/check.sh PROGRAM    runs the Go tests, and short runs of compare.py and erc20.py
#
# PROGRAM is the binary `quorate`. The runs use 12 ports from $QUORATE_TEST_PORT (default 21000). Exits with 77 if a tool
# is not available.
set -euo pipefail
skip() { echo "skipped: $1"; exit 77; }
[ $# = 1 ] || { echo "usage: $0 --lint | PROGRAM" >&2; exit 2; }
command -v go >/dev/null 2>&1 || skip "Go 1.27 or later is needed"
here=$(realpath "$(dirname "$0")")

if [ "$1" = --lint ]; then
    differences=$(gofmt -d "$here/cometbft") || { echo "$differences"; exit 1; }
    [ -z "$differences" ] || { echo "$differences"; exit 1; }
    exec go vet -C "$here/cometbft" -tags pebbledb .
fi

export QUORATE_PROGRAM COMETBFT_PROGRAM
QUORATE_PROGRAM=$(realpath "$1")
cd "$here/../.."
tools=$(realpath --canonicalize-missing "${CARGO_TARGET_DIR:-target}/speed-check")
COMETBFT_PROGRAM=$tools/cometbft
go test -C "$here/cometbft" -tags pebbledb .
go build -C "$here/cometbft" -tags pebbledb -o "$COMETBFT_PROGRAM" .

# coincurve has no build for a later Python.
tests/runner/venv.sh "$tools/venv" 3.13
"$tools/venv/bin/pip" install --quiet --disable-pip-version-check --requirement tests/ethereum-api/requirements.txt ||
    skip "the Python packages cannot be installed"
npm install --silent --ignore-scripts --prefix "$tools/foundry" @foundry-rs/anvil@1.7.1 || skip "anvil cannot be installed with npm"
for directory in "$tools"/foundry/node_modules/@foundry-rs/anvil-*/bin; do PATH=$directory:$PATH; done
ERC20_PYTHON=$tools/venv/bin/python exec python3 -B -m unittest discover --start-directory tests/speed --pattern short_runs.py
