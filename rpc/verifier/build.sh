#!/bin/sh
# Builds rpc/explorer/assets/verifier.wasm, or the file that is named instead. The same source and the same rustc give the
# same bytes on every machine: nothing in them says where checkout, registry and compiler are.
set -eu

root=$(cd "$(dirname "$0")/../.." && pwd -P)
out=${1:-$root/rpc/explorer/assets/verifier.wasm}
target=${CARGO_TARGET_DIR:-$root/target}
cargo_home=${CARGO_HOME:-$HOME/.cargo}
sysroot=$(rustc --print sysroot)
commit=$(rustc --version --verbose | sed -n 's/^commit-hash: //p')

separator=$(printf '\037')
# Less code for the same: no room is kept for longer addresses, and SHA-512 is a loop.
flags="-Clink-arg=--compress-relocations"
flags="$flags$separator--cfg=sha2_backend_soft=\"compact\""
flags="$flags$separator--remap-path-prefix=$cargo_home=/cargo"
# Makes sure that they are unpacked.
(cd "$root" && cargo tree --locked --quiet --package quorate-verifier --features v0_5 --target wasm32-unknown-unknown >/dev/null)
for sources in "$cargo_home"/registry/src/*; do
    flags="$flags$separator--remap-path-prefix=$sources=."
done
flags="$flags$separator--remap-path-prefix=$sysroot/lib/rustlib/src/rust=/rustc/$commit"
flags="$flags$separator--remap-path-prefix=$root=/quorate"
flags="$flags$separator--remap-path-prefix=$target=/target"

cd "$root"
# The last flags make the copy of a hash one instruction and not eight, which saves a twentieth, and inline less.
CARGO_ENCODED_RUSTFLAGS=$flags CARGO_TARGET_DIR=$target CARGO_INCREMENTAL=0 cargo rustc --locked --quiet \
    --package quorate-verifier --features v0_5 --lib --crate-type cdylib --profile wasm --target wasm32-unknown-unknown \
    -- -Cllvm-args=-max-store-memcpy=1 -Cllvm-args=-inline-threshold=15
install -m 644 "$target/wasm32-unknown-unknown/wasm/quorate_verifier.wasm" "$out"
rustc --version > "$out.txt"
