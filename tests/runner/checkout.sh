#!/usr/bin/env bash
# Downloads one commit of another project's test data from GitHub into target/checkouts/NAME.
#
#   tests/runner/checkout.sh OWNER/NAME COMMIT
#
# Exits with 77 if GitHub cannot be reached.
set -euo pipefail
cd "$(dirname "$0")/../.."
repository=$1 commit=$2
directory=${CARGO_TARGET_DIR:-target}/checkouts/${repository#*/}

git init --quiet "$directory"
if ! git -C "$directory" cat-file -e "$commit" 2>/dev/null; then
    url=https://github.com/$repository
    git ls-remote "$url" HEAD >/dev/null || { echo "skipped: cannot reach GitHub"; exit 77; }
    git -C "$directory" fetch --quiet --depth 1 "$url" "$commit"
fi
git -C "$directory" checkout --quiet --force "$commit"
