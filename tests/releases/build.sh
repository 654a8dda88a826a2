#!/usr/bin/env bash
# Builds the previous release from the git history into target/releases/previous, unless it is already there.
#
#   tests/releases/build.sh COMMIT
#
# The result is the program `quorate`, and the examples through which `clients.sh` calls the release's Rust SDK.
set -euo pipefail
cd "$(dirname "$0")/../.."
commit=$1
previous=$(realpath -m "${CARGO_TARGET_DIR:-target}/releases/previous")
if [ -e "$previous/$commit" ]; then
    exit 0
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tests/releases/unpack.sh "$commit" "$work"
cd "$work"
# A newer compiler has new warnings, which cannot be fixed in a released commit.
CARGO_TARGET_DIR=target CARGO_BUILD_WARNINGS=allow QUORATE_COMMIT=$commit cargo build --locked \
    --package quorate --bin quorate --package quorate-sdk --example conformance_adapter --example statement
rm -rf "$previous"
install -D --target-directory "$previous" target/debug/quorate target/debug/examples/{conformance_adapter,statement}
touch "$previous/$commit"
