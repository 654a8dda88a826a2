#!/usr/bin/env bash
# A node behind nginx, with TLS and tokens: the explorer, curl, an EventSource and a WebSocket client.
#
#   tests/proxy/check.sh PROGRAM     PROGRAM: the binary `quorate`
#
# Exits with 77 when nginx, Python or its packages can't be had.
set -uo pipefail
cd "$(dirname "$0")/../.."
program=$(realpath "$1")
skip() { echo "skipped: $1"; exit 77; }

if ! command -v nginx >/dev/null 2>&1; then
    tools=$(tests/runner/unpack.sh nginx) || skip "nginx is needed (Debian: apt-get install nginx)"
    PATH=$PATH:$tools/usr/sbin
fi
for tool in python3 curl openssl; do
    command -v "$tool" >/dev/null 2>&1 || skip "$tool is needed (Debian: apt-get install $tool)"
done
venv=${CARGO_TARGET_DIR:-target}/proxy-check
tests/runner/venv.sh "$venv" || exit
"$venv/bin/pip" install -q websockets==17.4 || skip "the package websockets can't be installed"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
"$venv/bin/python" tests/proxy/check.py "$program" "$folder"
