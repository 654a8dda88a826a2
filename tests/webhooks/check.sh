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

for tool in python3 openssl; do
    command -v "$tool" >/dev/null 2>&1 || skip "$tool is needed (Debian: apt-get install $tool)"
done
venv=${CARGO_TARGET_DIR:-target}/webhooks-check
[ -x "$venv/bin/pip" ] || python3 -m venv "$venv" || skip "python3 has no venv (Debian: apt-get install python3-venv)"
"$venv/bin/pip" install -q standardwebhooks==1.4.2 || skip "the package standardwebhooks cannot be installed"
directory=$(mktemp -d)
trap 'rm -rf "$directory"' EXIT
"$venv/bin/python" -B tests/webhooks/check.py "$program" "$directory" "$@"
