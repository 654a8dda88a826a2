#!/usr/bin/env bash
# Unpacks the sources of a commit into a directory. Their new modification times make Cargo compile them again.
#
#   tests/releases/unpack.sh COMMIT DIRECTORY
#
# Exits with 77 if the checkout lacks the commit.
set -euo pipefail
cd "$(dirname "$0")/../.."
git cat-file -e "$1" || { echo "skipped: this checkout lacks the commit $1. Run git fetch --unshallow."; exit 77; }
mkdir -p "$2"
git archive "$1" | tar --extract --touch --directory "$2"
