#!/bin/sh
# Regenerates the files that the SDKs of other languages derive from the Rust code. Run it after a change to the API or
# to a crate that the SDKs contain, and commit the result.
set -eu
cd "$(dirname "$0")"

../types/schemas.sh write
cargo run --quiet --locked --package quorate-rpc --example tables openapi > openapi.json.new
mv openapi.json.new openapi.json
python3 -B generator/main.py
python3 -B reference.py
../wasm_modules.py build

# This step is last, so that a machine without Go still regenerates everything else.
page=../../docs/reference/go-sdk.md
trap 'rm -f "$page.new"' EXIT
go/reference.sh > "$page.new"
mv "$page.new" "$page"
