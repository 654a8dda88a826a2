#!/usr/bin/env bash
# Runs the tests of the page Verify in Firefox.
#
# Exits with 77 if Firefox or its driver cannot be had.
set -euo pipefail
cd "$(dirname "$0")/../.."
skip() { echo "skipped: $1"; exit 77; }

command -v firefox >/dev/null 2>&1 || skip "Firefox is needed (Debian: apt-get install firefox-esr)"
version=0.37.1
tools=$(realpath -m "${CARGO_TARGET_DIR:-target}/tools/geckodriver-$version")
if [ ! -x "$tools/bin/geckodriver" ]; then
    command -v micromamba >/dev/null 2>&1 || skip "micromamba is needed to install geckodriver from conda-forge"
    MAMBA_REGISTER_ENVS=false micromamba create --quiet --yes --prefix "$tools" --override-channels --channel conda-forge \
        geckodriver="$version" || skip "geckodriver cannot be installed"
fi
for tests in verify:: disclosures:: contract_proofs::; do
    QUORATE_GECKODRIVER=$tools/bin/geckodriver tests/browser/check.sh "$tests"
done
