#!/usr/bin/env bash
# Tests the Ethereum API of a real node.
#
#   tests/ethereum-api/check.sh PROGRAM [UNITTEST OPTIONS]     PROGRAM is the binary `quorate`
#   tests/ethereum-api/check.sh PROGRAM --schemas [CHECKOUT]   validates responses against ethereum/execution-apis
#   tests/ethereum-api/check.sh PROGRAM --foundry [OPTIONS]    compares traces with anvil, and forks with anvil and cast
#
# --foundry installs anvil and cast with npm, and reads SEED and TRANSACTIONS (default 1 and 1000).
# CHECKOUT is a clone of https://github.com/ethereum/execution-apis, and defaults to $EXECUTION_APIS. The tests use 11 ports
# from $QUORATE_TEST_PORT (default 20000). Exits with 77 if Python 3.13, its packages or OpenSSL are not available.
set -uo pipefail
QUORATE_PROGRAM=$(realpath "$1")
export QUORATE_PROGRAM
shift
skip() { echo "skipped: $1"; exit 77; }

packages=()
if [ "${1:-}" = --schemas ]; then
    checkout=${2:-${EXECUTION_APIS:-}}
    [ -d "$checkout/src/eth" ] || { echo "give the path of a clone of ethereum/execution-apis, or set EXECUTION_APIS"; exit 2; }
    checkout=$(realpath "$checkout")
    packages=(jsonschema==4.26.0 PyYAML==6.0.5)
fi
cd "$(dirname "$0")/../.." || exit 1
command -v openssl >/dev/null 2>&1 || skip "openssl is needed (Debian: apt-get install openssl)"
venv=${CARGO_TARGET_DIR:-target}/ethereum-api-check
# coincurve has no build for a later Python.
tests/runner/venv.sh "$venv" 3.13 || exit
"$venv/bin/pip" install --quiet --disable-pip-version-check --requirement tests/ethereum-api/requirements.txt "${packages[@]}" ||
    skip "the Python packages cannot be installed"
if [ "${1:-}" = --schemas ]; then
    exec "$venv/bin/python" -B tests/ethereum-api/schemas.py "$checkout"
fi
if [ "${1:-}" = --foundry ]; then
    shift
    npm install --silent --ignore-scripts --prefix "$venv/foundry" @foundry-rs/anvil@1.7.1 @foundry-rs/cast@1.7.1 ||
        skip "anvil and cast cannot be installed with npm"
    for directory in "$(realpath "$venv")"/foundry/node_modules/@foundry-rs/*-*/bin; do PATH=$directory:$PATH; done
    set -- --pattern foundry_checks.py "$@"
fi
exec "$venv/bin/python" -B -m unittest discover --start-directory tests/ethereum-api "$@"
