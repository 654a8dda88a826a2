#!/usr/bin/env bash
# Builds an earlier release from the git history into target/releases/VERSION/quorate, unless it is already there.
#
#   tests/releases/build.sh VERSION COMMIT
set -euo pipefail
cd "$(dirname "$0")/../.."
version=$1 commit=$2
releases=$(realpath -m "${CARGO_TARGET_DIR:-target}/releases")
program=$releases/$version/quorate
[ ! -x "$program" ] || exit 0

sources=$(mktemp -d)
trap 'rm -rf "$sources"' EXIT
tests/releases/unpack.sh "$commit" "$sources"
# The releases share their compiled dependencies.
(cd "$sources" && QUORATE_COMMIT=$commit CARGO_PROFILE_DEV_DEBUG=false cargo build --locked --target-dir "$releases/build")
install -D "$releases/build/debug/quorate" "$program.new"
mv "$program.new" "$program"
