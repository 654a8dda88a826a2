#!/usr/bin/env bash
# Compares the public items of all library crates with those of a release, with the default features and with all of them.
#
#   tests/releases/semver.sh COMMIT
set -euo pipefail
cd "$(dirname "$0")/../.."
tool=$(tests/runner/cargo-tool.sh cargo-semver-checks 0.51.0)
# The tool builds each crate in a directory of its own. With this, they share their compiled dependencies.
CARGO_BUILD_BUILD_DIR=$(realpath -m "${CARGO_TARGET_DIR:-target}/semver-build")
export CARGO_BUILD_BUILD_DIR CARGO_PROFILE_DEV_DEBUG=false

# The tool leaves out unpublished crates unless they are named. A crate that is newer than the release has nothing to keep.
packages=()
for manifest in $(git ls-tree -r --name-only "$1" | grep '/Cargo.toml$' | grep -v -e '^tests/fuzz/' -e '^tests/shim/'); do
    if git cat-file -e "$1:${manifest%Cargo.toml}src/lib.rs" 2>/dev/null; then
        packages+=(--package "$(git show "$1:$manifest" | sed -n '0,/^name = /s/^name = "\(.*\)"/\1/p')")
    fi
done
# Without a release type, a higher version such as 0.6.0 would allow any change.
for features in --default-features --all-features; do
    "$tool" semver-checks --baseline-rev "$1" --release-type minor "$features" "${packages[@]}"
done
