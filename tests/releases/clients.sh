#!/usr/bin/env bash
# Tests the command line and the SDKs of a release, unchanged, against a devnet of this checkout.
#
#   tests/releases/clients.sh COMMIT RELEASED_PROGRAM PROGRAM [PYTEST OPTIONS]
#
# RELEASED_PROGRAM is the binary that `build.sh` has built from COMMIT, with the examples `pay_many` and `statement`.
#
# Exits with 77 if Python or Node.js cannot be used.
set -euo pipefail
commit=$1 released=$(realpath "$2") program=$(realpath "$3")
shift 3
cd "$(dirname "$0")/../.."
skip() { echo "skipped: $1"; exit 77; }
python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))' || skip "the Python SDK needs Python 3.10 or later"
command -v npm >/dev/null 2>&1 || skip "the TypeScript SDK needs Node.js 20 or later with npm"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tests/releases/unpack.sh "$commit" "$work"
python3 -m venv "$work/venv" || skip "python3 has no venv (Debian: apt-get install python3-venv)"
"$work/venv/bin/pip" install --quiet --disable-pip-version-check --constraint tests/sdk/requirements.txt pytest "$work/rpc/sdk/python"
# The installation also compiles the package. A script inside it imports it by its name.
npm ci --loglevel error --no-audit --no-fund --prefix "$work/rpc/sdk/typescript"
cp tests/releases/client.js "$work/rpc/sdk/typescript"

export QUORATE_PROGRAM=$program QUORATE_PREVIOUS_PROGRAM=$released QUORATE_SDK_WORK=$work
PYTHONPATH=tests/sdk no_proxy=127.0.0.1 "$work/venv/bin/python" -B -m pytest -p no:cacheprovider --quiet tests/releases "$@"
