#!/bin/sh
# Builds core.wasm, which the Python and TypeScript packages contain, or the file that is named instead. The same source and
# the same rustc give the same bytes on every machine, because all paths are remapped.
set -eu

root=$(cd "$(dirname "$0")/../../.." && pwd -P)
out=${1:-$root/rpc/sdk/python/src/quorate/core.wasm}
target=${CARGO_TARGET_DIR:-$root/target}
cargo_home=${CARGO_HOME:-$HOME/.cargo}
sysroot=$(rustc --print sysroot)
commit=$(rustc --version --verbose | sed -n 's/^commit-hash: //p')
cd "$root"

separator=$(printf '\037')
flags="-Ctarget-feature=+simd128$separator-Clink-arg=--compress-relocations$separator--remap-path-prefix=$cargo_home=/cargo"
# This unpacks the sources, whose directories the loop needs.
cargo tree --locked --quiet --package quorate-sdk-wasm --target wasm32-unknown-unknown >/dev/null
for sources in "$cargo_home"/registry/src/*; do
    flags="$flags$separator--remap-path-prefix=$sources=."
done
flags="$flags$separator--remap-path-prefix=$sysroot/lib/rustlib/src/rust=/rustc/$commit"
flags="$flags$separator--remap-path-prefix=$root=/quorate$separator--remap-path-prefix=$target=/target"

CARGO_ENCODED_RUSTFLAGS=$flags CARGO_TARGET_DIR=$target CARGO_INCREMENTAL=0 cargo rustc --locked --quiet \
    --package quorate-sdk-wasm --lib --crate-type cdylib --profile sdk --target wasm32-unknown-unknown
install -m 644 "$target/wasm32-unknown-unknown/sdk/quorate_sdk_wasm.wasm" "$out"
rustc --version > "$out.txt"
