#!/usr/bin/env bash
# Builds the Debian package from a program that is already built. The program must be able to run on this machine,
# because it generates its own shell completions and man pages.
#
#   docker/package.sh PROGRAM FILE     FILE: the package to write.
set -euo pipefail
program=$(realpath "$1") file=$(realpath -m "$2")
cd "$(dirname "$0")/.."
cargo_deb=$(tests/runner/cargo-tool.sh cargo-deb 3.8.0)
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
CARGO_TARGET_DIR=$folder "$cargo_deb" -q --no-build --profile dist --strip --fast -p quorate --output "$file" >/dev/null
