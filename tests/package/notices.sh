#!/bin/sh
# Checks that a directory contains the licence files that must accompany the program.
#
#   tests/package/notices.sh DIRECTORY
set -eu
directory=$1

# Fails unless the file has a line that matches the pattern.
expect() {
    grep -Eq "$2" "$directory/$1" || {
        echo "FAILED: $directory/$1 has no line that matches '$2'"
        exit 1
    }
}

expect LICENSE 'Apache License'
expect RUST-STANDARD-LIBRARY.html 'The Rust Project Developers'
# An ordinary crate, a crate that is published without a licence file, and the C code that two crates bundle.
expect THIRD-PARTY-NOTICES.txt '^tokio [0-9.]+: LICENSE$'
expect THIRD-PARTY-NOTICES.txt '^libp2p-core [0-9.]+: '
expect THIRD-PARTY-NOTICES.txt '^Copyright .*Parity Technologies'
expect THIRD-PARTY-NOTICES.txt '^ring [0-9.]+: LICENSE-BoringSSL$'
expect THIRD-PARTY-NOTICES.txt '^Copyright .*Microsoft Corporation, Daan Leijen'
