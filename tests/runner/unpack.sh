#!/usr/bin/env bash
# Unpacks a Debian package into target/tools, unless it is already there, and prints its directory. This is for packages
# whose installation would start a server.
#
#   tests/runner/unpack.sh PACKAGE
set -euo pipefail
cd "$(dirname "$0")/../.."
directory=$(realpath -m "${CARGO_TARGET_DIR:-target}/tools/$1")
if [ ! -d "$directory" ]; then
    # The directory gets its name last, so that an interrupted run leaves no incomplete tool.
    mkdir -p "$directory.new"
    (cd "$directory.new" && apt-get download -qq "$1" && dpkg -x "$1"_*.deb . && rm "$1"_*.deb) >&2
    mv "$directory.new" "$directory"
fi
echo "$directory"
