#!/usr/bin/env bash
# Builds an earlier release from the git history into target/releases/VERSION/quorate, unless it is already there.
#
#   tests/releases/build.sh VERSION COMMIT [EXAMPLE...]
#
# The named examples of the release's Rust SDK go into `examples` beside the program.
set -euo pipefail
cd "$(dirname "$0")/../.."
version=$1 commit=$2
shift 2
releases=$(realpath -m "${CARGO_TARGET_DIR:-target}/releases")
files=(quorate) targets=(--package quorate --bin quorate)
for example; do
    files+=("examples/$example") targets+=(--package quorate-sdk --example "$example")
done
if (cd "$releases/$version" && ls "${files[@]}") >/dev/null 2>&1; then
    exit 0
fi

sources=$(mktemp -d)
trap 'rm -rf "$sources"' EXIT
tests/releases/unpack.sh "$commit" "$sources"
# The releases share their compiled dependencies.
(cd "$sources" && QUORATE_COMMIT=$commit CARGO_PROFILE_DEV_DEBUG=false cargo build --locked "${targets[@]}" --target-dir "$releases/build")
for file in "${files[@]}"; do
    install -D "$releases/build/debug/$file" "$releases/$version/$file.new"
    mv "$releases/$version/$file.new" "$releases/$version/$file"
done
