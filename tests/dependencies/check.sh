#!/usr/bin/env bash
# Checks the licences, versions, sources and known vulnerabilities of the dependencies against .cargo/deny.toml.
#
#   tests/dependencies/check.sh [--without-advisories]
#
# Exits with 77 if the other checks pass but the advisory database cannot be downloaded.
set -euo pipefail
cd "$(dirname "$0")/../.."
cargo_deny=$(tests/runner/cargo-tool.sh cargo-deny 0.19.0)
deny() { "$cargo_deny" "$1" --config .cargo/deny.toml "${@:2}"; }

deny check licenses bans sources
[ "${1:-}" != --without-advisories ] || exit 0
if ! deny fetch db; then
    echo "skipped: cannot download the advisory database. The licences, versions and sources are in order."
    exit 77
fi
deny check advisories
