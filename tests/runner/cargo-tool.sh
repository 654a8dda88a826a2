#!/usr/bin/env bash
# Prints the path of a tool from crates.io in a pinned version, after installing it into target/tools if necessary. With
# micromamba, it first tries conda-forge's binary, which saves minutes of compilation.
#
#   tests/runner/cargo-tool.sh CRATE VERSION
set -euo pipefail
cd "$(dirname "$0")/../.."
root=$(realpath -m "${CARGO_TARGET_DIR:-target}/tools/$1-$2")
if [ ! -x "$root/bin/$1" ] && command -v micromamba >/dev/null 2>&1; then
    MAMBA_REGISTER_ENVS=false micromamba create --quiet --yes --prefix "$root" --override-channels --channel conda-forge "$1=$2" >&2 ||
        echo "$1 $2 cannot be installed from conda-forge" >&2
fi
if [ ! -x "$root/bin/$1" ]; then
    echo "== building $1" >&2
    # Each tool runs only briefly, so full optimisation would cost more time than it saves.
    env -u CARGO_TARGET_DIR CARGO_PROFILE_RELEASE_{OPT_LEVEL=1,LTO=off,CODEGEN_UNITS=16,DEBUG=false} \
        cargo install --quiet --locked --root "$root" --version "$2" "$1" >&2
fi
echo "$root/bin/$1"
