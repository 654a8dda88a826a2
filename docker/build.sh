#!/bin/sh
# Builds the release binary into target/dist. With the same commit, Rust version and C compiler, the output is identical
# wherever the checkout and the Cargo directory are. Arguments are passed to cargo.
set -e
unset RUSTFLAGS
# The path of the wrapper in .cargo/config.toml would enter the names of symbols.
export RUSTC_WORKSPACE_WRAPPER=
cd "$(dirname "$0")/.."
cargo=${CARGO_HOME:-$HOME/.cargo}
# A new commit alone does not rerun the build script, so the commit is passed explicitly.
QUORATE_COMMIT=${QUORATE_COMMIT:-$(git rev-parse --short=12 HEAD 2>/dev/null || echo unknown)}
export QUORATE_COMMIT
# For the C compiler's __DATE__ and __TIME__, which an allocator has in its messages.
export SOURCE_DATE_EPOCH=0
export CARGO_PROFILE_DIST_DEBUG=false CARGO_PROFILE_DIST_STRIP=symbols
export CFLAGS="$CFLAGS -ffile-prefix-map=$cargo=/cargo -ffile-prefix-map=$PWD=/quorate"
flags="'--remap-path-prefix=$cargo=/cargo', '--remap-path-prefix=$PWD=/quorate'"
exec cargo build --profile dist --locked --package quorate --config "target.'cfg(unix)'.rustflags=[$flags]" "$@"
