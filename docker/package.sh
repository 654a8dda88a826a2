#!/usr/bin/env bash
# Builds the Debian package from a program that is already built. The program must be able to run on this machine,
# because it generates its own shell completions and man pages.
#
#   docker/package.sh PROGRAM FILE     FILE: the package to write. Exits with 77 if cargo-deb cannot be installed.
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
mkdir "$folder/dist/completions"
for shell in bash zsh fish; do
    "$folder/dist/quorate" completions "$shell" >"$folder/dist/completions/$shell"
done
"$folder/dist/quorate" man --out "$folder/dist/man" >/dev/null
# cargo-deb does not compress files that come from the build directory.
gzip -9n "$folder"/dist/man/*.1
CARGO_TARGET_DIR=$folder cargo deb -q --no-build --profile dist --strip --fast -p quorate --output "$file" >/dev/null
