#!/usr/bin/env bash
# Makes the images that docker/Dockerfile begins with, where none can be pulled: Debian by debootstrap, and Rust as this
# machine has it. Images that are there are left as they are.
#
#   tests/hosts/images.sh [debian]      debian: only that one
set -euo pipefail
cd "$(dirname "$0")/../.."
debian=debian:bookworm-slim
rust=$(sed -n 's/^FROM \(rust:[^ ]*\) AS build$/\1/p' docker/Dockerfile)

has() { docker image inspect "$1" >/dev/null 2>&1; }
pull() { timeout 60 docker pull -q "$1" >/dev/null 2>&1; }

if ! has "$debian" && ! pull "$debian"; then
    echo "== making $debian"
    folder=$(mktemp -d)
    trap 'rm -rf "$folder" "$folder.log"' EXIT
    debootstrap --variant=minbase --include=ca-certificates bookworm "$folder" >"$folder.log" ||
        { tail "$folder.log"; exit 1; }
    rm -rf "$folder"/var/cache/apt/* "$folder"/var/lib/apt/lists/*
    # Whom this machine trusts, its images trust: some networks have an authority of their own.
    cp -L /etc/ssl/certs/ca-certificates.crt "$folder/etc/ssl/certs/"
    tar -C "$folder" -c . | docker import - "$debian" >/dev/null
fi
if [ "${1:-}" != debian ] && ! has "$rust" && ! pull "$rust"; then
    echo "== making $rust"
    context=$(mktemp -d)
    trap 'rm -rf "$context" ${folder:+"$folder" "$folder.log"}' EXIT
    printf '%s\n' "FROM $debian" \
        'RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev && rm -rf /var/lib/apt/lists/*' \
        'COPY bin /usr/local/bin' 'COPY lib /usr/local/lib' 'COPY share /usr/local/share' >"$context/Dockerfile"
    toolchain=$(rustc --print sysroot)
    tar -c -C "$context" Dockerfile -C "$toolchain" --exclude=lib/rustlib/wasm32-unknown-unknown \
        bin lib share/doc/rust/COPYRIGHT-library.html |
        docker build -q -t "$rust" - >/dev/null
fi
