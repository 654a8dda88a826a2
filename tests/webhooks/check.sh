#!/usr/bin/env bash
# Checks a node's webhooks against a receiver that uses the Standard Webhooks library from PyPI.
#
#   tests/webhooks/check.sh PROGRAM [--port PORT]     PROGRAM: the binary `quorate`
#
# Exits with 77 if Python, its packages or OpenSSL are not available.
set -uo pipefail
program=$(realpath "$1")
shift
cd "$(dirname "$0")/../.." || exit 1
skip() { echo "skipped: $1"; exit 77; }

command -v openssl >/dev/null 2>&1 || skip "openssl is needed (Debian: apt-get install openssl)"
venv=${CARGO_TARGET_DIR:-target}/webhooks-check
tests/runner/venv.sh "$venv" || exit
"$venv/bin/pip" install -q standardwebhooks==1.4.2 || skip "the package standardwebhooks cannot be installed"
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
"$venv/bin/python" -B tests/webhooks/check.py "$program" "$directory" "$@"
