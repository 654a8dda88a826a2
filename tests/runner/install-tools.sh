#!/usr/bin/env bash
# Installs the tools for the full tier's Rust tests and linters. The other steps install their own tools.
#
# Exits with 77 if a tool cannot be installed. The tests that need it then report that they are skipped.
set -euo pipefail

unavailable=()

packages=()
command -v age >/dev/null 2>&1 || packages+=(age)
command -v bwrap >/dev/null 2>&1 || packages+=(bubblewrap)
command -v curl >/dev/null 2>&1 || packages+=(curl)
command -v sqlite3 >/dev/null 2>&1 || packages+=(sqlite3)
command -v shellcheck >/dev/null 2>&1 || packages+=(shellcheck)
python3 -c 'import ensurepip' 2>/dev/null || packages+=(python3-venv)
if [ ${#packages[@]} -gt 0 ]; then
    echo "== installing ${packages[*]}"
    if ! { [ "$(id -u)" = 0 ] && apt-get update -qq && apt-get install -y -qq "${packages[@]}"; }; then
        unavailable+=("${packages[@]}")
    fi
fi

# The test that rebuilds the browser verifier can use any installed toolchain that has this version of rustc.
has_wasm_target() {
    local toolchain
    for toolchain in $(rustup toolchain list | cut -d ' ' -f 1); do
        if [ "$(rustc "+$toolchain" --version)" = "$(rustc --version)" ] &&
            [ -d "$(rustc "+$toolchain" --print target-libdir --target wasm32-unknown-unknown)" ]; then
            return 0
        fi
    done
    return 1
}
if command -v rustup >/dev/null 2>&1 && ! has_wasm_target; then
    echo "== adding the Rust target wasm32-unknown-unknown"
    rustup target add wasm32-unknown-unknown || unavailable+=(wasm32-unknown-unknown)
fi

if [ ${#unavailable[@]} -gt 0 ]; then
    echo "skipped: cannot install ${unavailable[*]}"
    exit 77
fi
