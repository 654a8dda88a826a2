#!/usr/bin/env bash
# Builds the TypeScript and Python packages, lints them, and tests the SDKs and the calls that they use against devnets.
#
#   tests/sdk/check.sh PROGRAM [PYTEST OPTIONS]     PROGRAM is the binary `quorate`, with the SDK's examples beside it
#
# Exits with 77 if Python or Node.js cannot be used.
set -euo pipefail
program=$(realpath "$1")
shift
cd "$(dirname "$0")/../.."
work=$(realpath -m "${CARGO_TARGET_DIR:-target}")/sdk
skip() { echo "skipped: $1"; exit 77; }

python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))' || skip "the Python SDK needs Python 3.10 or later"
command -v npm >/dev/null 2>&1 || skip "the TypeScript SDK needs Node.js 20 or later with npm"

echo "== Python package"
[ -x "$work/venv/bin/pip" ] || python3 -m venv "$work/venv" || skip "python3 has no venv (Debian: apt-get install python3-venv)"
export PATH="$work/venv/bin:$PATH" PYTHONDONTWRITEBYTECODE=1
pip install --quiet --disable-pip-version-check --requirement tests/sdk/requirements.txt
python rpc/sdk/generator/main.py --check
ruff check --no-cache rpc/sdk/python tests/sdk docs/examples/private
mypy --strict --cache-dir "$work/mypy" rpc/sdk/python/src docs/examples/private
rm -rf "$work/packages"
python -m build --outdir "$work/packages" rpc/sdk/python >"$work/build.log" 2>&1 || { cat "$work/build.log"; exit 1; }
pip install --quiet --disable-pip-version-check --force-reinstall --no-deps "$work"/packages/*.whl

echo "== TypeScript package"
(
    cd rpc/sdk/typescript
    if ! cmp -s package-lock.json node_modules/installed.json; then
        npm ci --silent --ignore-scripts
        cp package-lock.json node_modules/installed.json
    fi
    npm run --silent lint
    # Packing compiles the sources in strict mode.
    npm pack --loglevel warn --pack-destination "$work/packages" >/dev/null
)
python rpc/sdk/reference.py --check

QUORATE_PROGRAM=$program QUORATE_SDK_WORK=$work pytest tests/sdk --quiet --durations 5 "$@"
