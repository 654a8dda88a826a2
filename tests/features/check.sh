#!/usr/bin/env bash
# Checks that a build of the node or of one package uses the compiled libraries of the whole workspace.
#
#   tests/features/check.sh [--profile NAME]
set -euo pipefail
cd "$(dirname "$0")/../.."

# Prints each library with Cargo's hash of its settings, after the libraries on which it depends.
libraries() {
    cargo build --locked --quiet --message-format=json-render-diagnostics "$@" | grep -oE 'lib\w+-[0-9a-f]{16}\.rmeta'
}

whole=$(libraries "$@" --workspace --all-targets)
parts=$(libraries "$@" && libraries "$@" --package quorate-features)
if copy=$(grep --max-count=1 -vFx "$whole" <<<"$parts"); then
    echo "$copy is compiled twice. Add the features that tests need of it to tests/features/Cargo.toml." >&2
    echo "If it has them all, look for a profile setting that differs for build scripts, such as lto." >&2
    exit 1
fi
