#!/usr/bin/env bash
# Debian's package with a program that is built already.
#
#   docker/package.sh PROGRAM FILE     FILE: the package to write. Exits with 77 if cargo-deb can't be had.
set -euo pipefail
program=$(realpath "$1") file=$(realpath -m "$2")
cd "$(dirname "$0")/.."
tools=$(realpath -m "${CARGO_TARGET_DIR:-target}/tools")
export PATH="$PATH:$tools/bin"
if ! command -v cargo-deb >/dev/null 2>&1; then
    echo "== building cargo-deb" >&2
    cargo install -q --locked --root "$tools" --version 3.8.0 cargo-deb || exit 77
fi
# It takes the program from where a dist build leaves it.
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
install -D "$program" "$folder/dist/quorate"
docker/notices.py "$folder/dist/notices"
CARGO_TARGET_DIR=$folder cargo deb -q --no-build --profile dist --strip --fast -p quorate --output "$file" >/dev/null
