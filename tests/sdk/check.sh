#!/usr/bin/env bash
# Builds the SDKs' packages, lints them, and tests the SDKs and the calls that they use against devnets.
#
#   tests/sdk/check.sh [--examples DIRECTORY] PROGRAM [PYTEST OPTIONS]
#
# PROGRAM is the binary `quorate`. DIRECTORY has the Rust SDK's compiled examples, and is by default `examples` beside PROGRAM.
#
# Exits with 77 if Python, Node.js, Go or Java cannot be used.
set -euo pipefail
if [ "$1" = --examples ]; then
    QUORATE_SDK_EXAMPLES=$(realpath "$2")
    export QUORATE_SDK_EXAMPLES
    shift 2
fi
program=$(realpath "$1")
shift
cd "$(dirname "$0")/../.."
work=$(realpath -m "${CARGO_TARGET_DIR:-target}")/sdk
tests/sdk/install.sh
export PATH="$work/venv/bin:$PATH" PYTHONDONTWRITEBYTECODE=1

echo "== Python package"
python rpc/sdk/generator/main.py --check
ruff check --no-cache rpc/sdk/python tests/sdk docs/examples/private
mypy --strict --cache-dir "$work/mypy" rpc/sdk/python/src docs/examples/private
rm -rf "$work/packages"
# The pinned build backend saves two temporary environments. `test_outside.py` builds in isolation, as pip does for users.
python -m build --no-isolation --outdir "$work/packages" rpc/sdk/python >"$work/build.log" 2>&1 || { cat "$work/build.log"; exit 1; }
pip install --quiet --disable-pip-version-check --force-reinstall --no-deps "$work"/packages/*.whl

echo "== TypeScript package"
(
    cd rpc/sdk/typescript
    npm run --silent lint -- --cache --cache-strategy content --cache-location "$work/eslint-cache"
    # Packing compiles the sources in strict mode.
    npm pack --loglevel warn --pack-destination "$work/packages" >/dev/null
)
python rpc/sdk/reference.py --check

echo "== Go module"
tests/sdk/go.sh "$work"

echo "== Java package"
tests/sdk/java.sh "$work"

echo "== Scripts of the inbox and the explorer"
tools=$PWD/rpc/sdk/typescript
for directory in node/apps/inbox/page rpc/explorer/assets/views tests/browser; do
    (
        cd "$directory"
        "$tools/node_modules/.bin/eslint" --config "$tools/eslint.config.js" .
        if [ -f tsconfig.json ]; then "$tools/node_modules/.bin/tsc"; fi
    )
done

QUORATE_PROGRAM=$program QUORATE_SDK_WORK=$work pytest tests/sdk --quiet --durations 5 "$@"
