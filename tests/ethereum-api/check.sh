#!/usr/bin/env bash
# Tests the Ethereum API of a real node.
#
#   tests/ethereum-api/check.sh PROGRAM [UNITTEST OPTIONS]     PROGRAM is the binary `quorate`
#   tests/ethereum-api/check.sh PROGRAM --schemas [CHECKOUT]   validates responses against ethereum/execution-apis
#
# CHECKOUT is a clone of https://github.com/ethereum/execution-apis, and defaults to $EXECUTION_APIS. The tests use the
# ports 21500 to 21502. Exits with 77 if Python, its packages or OpenSSL are not available.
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
for tool in python3 openssl; do
    command -v "$tool" >/dev/null 2>&1 || skip "$tool is needed (Debian: apt-get install $tool)"
done
venv=${CARGO_TARGET_DIR:-target}/ethereum-api-check
[ -x "$venv/bin/pip" ] || python3 -m venv "$venv" || skip "python3 has no venv (Debian: apt-get install python3-venv)"
"$venv/bin/pip" install --quiet --disable-pip-version-check --requirement tests/ethereum-api/requirements.txt "${packages[@]}" ||
    skip "the Python packages cannot be installed"
if [ "${1:-}" = --schemas ]; then
    exec "$venv/bin/python" -B tests/ethereum-api/schemas.py "$checkout"
fi
exec "$venv/bin/python" -B -m unittest discover --start-directory tests/ethereum-api "$@"
