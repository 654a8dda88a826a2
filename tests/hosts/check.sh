#!/usr/bin/env bash
# Hosts that fail under load, with what they need: containers where there is Docker, else network namespaces.
#
#   tests/hosts/check.sh PROGRAM [OPTION|WORD...]     PROGRAM: the binary `quorate`; the rest is for scenarios.py
#
# Exits with 77 where neither can be had.
set -uo pipefail
cd "$(dirname "$0")/../.."
program=$1
shift
skip() { echo "skipped: $1"; exit 77; }
[ "$(id -u)" = 0 ] || skip "networks of hosts can only be made by root"
unshare --net true 2>/dev/null || skip "this machine lets nobody make network namespaces"
folder=$(mktemp -d)
mount -t tmpfs tmpfs "$folder" 2>/dev/null || skip "this machine lets nobody mount a disk in memory"
umount "$folder"
rmdir "$folder"
missing=()
command -v python3 >/dev/null 2>&1 || missing+=(python3)
command -v ip >/dev/null 2>&1 || missing+=(iproute2)
ls /usr/lib/*/faketime/libfaketime.so.1 >/dev/null 2>&1 || missing+=(libfaketime)
docker=no
if [[ " $* " != *" --namespaces "* ]] && docker info >/dev/null 2>&1; then
    docker=yes
    docker compose version >/dev/null 2>&1 || command -v docker-compose >/dev/null 2>&1 || missing+=(docker-compose)
    command -v debootstrap >/dev/null 2>&1 || missing+=(debootstrap)
fi
[ ${#missing[@]} = 0 ] || skip "these are needed (Debian: apt-get install ${missing[*]})"
if [ "$docker" = yes ] && ! { tests/hosts/images.sh debian && docker run --rm debian:bookworm-slim true; }; then
    echo "Docker is skipped: it cannot start a Debian, so the hosts are network namespaces"
    set -- --namespaces "$@"
fi
exec python3 tests/hosts/scenarios.py --program "$program" "$@"
