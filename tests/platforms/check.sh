#!/usr/bin/env bash
# Checks that the node, the devnet and the clients compile without warnings for macOS and for ARM Linux.
# Nothing is linked or run.
#
#   tests/platforms/check.sh [TARGET...]     default: aarch64-apple-darwin aarch64-unknown-linux-gnu
#
# Each foreign target needs two things:
#   - Rust's standard library. The script first tries `rustup target add`. If that fails, it downloads the library's source
#     from conda-forge with micromamba, and has Cargo compile it.
#   - A C cross compiler for the dependencies that contain C code. The script installs Zig from PyPI.
#
# Everything except rustup's targets is installed in target/platforms. The script exits with 1 if a target does not compile,
# and otherwise with 77 if a target was skipped for lack of a tool.
set -uo pipefail
cd "$(dirname "$0")/../.." || exit 1

zig_version=0.15.2
skipped=77
rust_version=$(rustc --version | cut -d ' ' -f 2)
mkdir -p "${CARGO_TARGET_DIR:-target}/platforms" || exit 1
work=$(cd "${CARGO_TARGET_DIR:-target}/platforms" && pwd)
zig_directory=$work/zig-$zig_version
zig=$zig_directory/ziglang/zig
source_directory=$work/rust-src-$rust_version
standard_library_source=$source_directory/lib/rustlib/src/rust/library
host=$(rustc --print host-tuple)

# Writes the shell script $work/$1 with the commands $2. An unchanged script keeps its time stamp, so Cargo rebuilds nothing.
write_script() {
    local text=$'#!/bin/sh\n'$2
    [ "$(cat "$work/$1" 2>/dev/null)" = "$text" ] || { echo "$text" >"$work/$1" && chmod +x "$work/$1"; }
}

install_zig() {
    [ -x "$zig" ] ||
        python3 -m pip install --quiet --disable-pip-version-check --target "$zig_directory" "ziglang==$zig_version"
}

has_standard_library() {
    [ -d "$(rustc --print target-libdir --target "$1")" ]
}

install_standard_library_source() {
    [ -d "$standard_library_source" ] ||
        MAMBA_REGISTER_ENVS=false micromamba create --quiet --yes --no-deps --root-prefix "$work/micromamba" \
            --prefix "$source_directory" --override-channels --channel conda-forge "rust-src=$rust_version"
}

# Makes the standard library available for the target $1. Runs in the subshell of `check`, whose environment it changes.
provide_standard_library() {
    has_standard_library "$1" && return
    # Downloaded source means that rustup has failed on this machine before.
    [ ! -d "$standard_library_source" ] && rustup target add "$1" && return
    install_standard_library_source || return
    # Cargo looks for the source in the compiler's sysroot. The download becomes that sysroot, so the toolchain stays untouched.
    local sysroot
    sysroot=$(rustc --print sysroot)
    ln -sfn "$sysroot/lib/rustlib/$host" "$source_directory/lib/rustlib/$host" || return
    write_script rustc "exec '$sysroot/bin/rustc' --sysroot '$source_directory' \"\$@\"" || return
    # Compiling the standard library is an unstable feature of Cargo.
    export RUSTC=$work/rustc RUSTC_BOOTSTRAP=1 CARGO_UNSTABLE_BUILD_STD=std
}

# Selects Zig as the C compiler for the target $1. Runs in the subshell of `check`, whose environment it changes.
provide_c_compiler() {
    local zig_target
    case $1 in
        *-apple-darwin) zig_target=${1%%-*}-macos ;;
        *) zig_target=${1/-unknown/} ;;
    esac
    install_zig || return
    # Zig rejects the spelling of the target by the cc crate, and of the architecture by mimalloc, so the wrapper removes both options.
    write_script "cc-$1" "for argument; do
    shift
    case \$argument in --target=* | -march=*) ;; *) set -- \"\$@\" \"\$argument\" ;; esac
done
exec '$zig' cc -target $zig_target -idirafter '$PWD/tests/platforms/include' \"\$@\"" || return
    write_script ar "exec '$zig' ar \"\$@\"" || return
    export "CC_${1//-/_}=$work/cc-$1" "AR_${1//-/_}=$work/ar"
    export ZIG_GLOBAL_CACHE_DIR=$work/zig-cache ZIG_LOCAL_CACHE_DIR=$work/zig-cache
}

check() (
    target=$1
    if ! provide_standard_library "$target"; then
        echo "skipped: Rust's standard library for $target cannot be installed. Run: rustup target add $target"
        exit "$skipped"
    fi
    if [ "$target" != "$host" ] && ! provide_c_compiler "$target"; then
        echo "skipped: the C cross compiler for $target cannot be installed. It needs python3 with pip."
        exit "$skipped"
    fi
    # The wrapper turns warnings into errors, but only in the crates of this workspace.
    write_script deny-warnings 'exec "$@" -D warnings' || exit 1
    RUSTC_WORKSPACE_WRAPPER=$work/deny-warnings \
        cargo check --locked --keep-going --package quorate --target "$target" --target-dir "$work/build"
)

[ $# -gt 0 ] || set -- aarch64-apple-darwin aarch64-unknown-linux-gnu
status=0
for target in "$@"; do
    echo "== $target"
    check "$target"
    case $? in
        0) echo "$target compiles" ;;
        "$skipped") [ "$status" = 1 ] || status=$skipped ;;
        *) echo "FAILED: $target does not compile" && status=1 ;;
    esac
done
exit "$status"
