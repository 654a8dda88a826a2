#!/usr/bin/env bash
# Installs the pinned tools that build, lint, document and test the SDKs. The Python tools go into `sdk/venv` in Cargo's target
# directory, and the others into the TypeScript package's `node_modules`.
#
# Exits with 77 if Python or Node.js cannot be used.
set -euo pipefail
cd "$(dirname "$0")/../.."
venv=${CARGO_TARGET_DIR:-target}/sdk/venv
skip() { echo "skipped: $1"; exit 77; }

python3 -c 'import sys; sys.exit(sys.version_info < (3, 15))' || skip "the Python SDK needs Python 3.15 or later"
tests/runner/require-node.sh

tests/runner/venv.sh "$venv"
"$venv/bin/pip" install --quiet --disable-pip-version-check --requirement tests/sdk/requirements.txt

cd rpc/sdk/typescript
if ! cmp -s package-lock.json node_modules/installed.json; then
    npm ci --silent --ignore-scripts
    cp package-lock.json node_modules/installed.json
fi
