#!/usr/bin/env bash
# Debian's package in a Debian of its own, with systemd: installed, given keys by the commands that it prints, started,
# killed, stopped, upgraded, removed, purged. The package and the container image must both contain the licence notices.
# The package must also contain the shell completions, the man pages and the manual.
#
#   tests/package/check.sh [BINARY]     BINARY: what is packaged [default: the release build]
#   tests/package/check.sh --notices    only checks that the notices can be generated
#
# Exits with 77 without a Docker engine.
set -uo pipefail
cd "$(dirname "$0")/../.."
skip() { echo "skipped: $1"; exit 77; }
binary=${1:-${CARGO_TARGET_DIR:-target}/release/quorate}
folder=$(mktemp -d)
debian=quorate-package-$$
finish() { docker rm -f "$debian" >/dev/null 2>&1; docker rmi "$debian" >/dev/null 2>&1; rm -rf "$folder"; }
trap finish EXIT

docker/notices.py "$folder/notices" && tests/package/notices.sh "$folder/notices" || exit 1
echo "every dependency has a licence notice"
[ "$binary" != --notices ] || exit 0
docker info >/dev/null 2>&1 || skip "no Docker engine"

docker/package.sh "$binary" "$folder/quorate.deb" || exit
dpkg-deb -x "$folder/quorate.deb" "$folder/unpacked" && tests/package/notices.sh "$folder/unpacked/usr/share/doc/quorate" || exit 1
tests/package/help.sh "$folder/unpacked" || exit 1
echo "the package has $(($(stat -c %s "$folder/quorate.deb") / 1000000)) MB"

tests/hosts/images.sh debian || skip "there is no image of Debian, and none can be made"
tests/hosts/node_image.sh "$binary" "$debian" || exit 1
docker run --rm -i --network none --entrypoint sh "$debian" -s /usr/local/share/doc/quorate <tests/package/notices.sh || exit 1
echo "the package and the image contain the licence notices"
docker build -q -t quorate-package-test tests/package >/dev/null 2>&1 || skip "Debian with systemd can't be made"
# systemd wants a writable tree of control groups. Where both versions are mounted, the second is in a folder of its own.
groups=/sys/fs/cgroup
[ -d "$groups/unified" ] && groups+=/unified
docker run -d --name "$debian" --cap-add SYS_ADMIN --security-opt seccomp=unconfined --security-opt apparmor=unconfined \
    --cgroupns host -v "$groups:/sys/fs/cgroup" --tmpfs /run --tmpfs /run/lock --tmpfs /tmp quorate-package-test >/dev/null ||
    skip "a container with systemd can't be started"
docker cp "$folder/quorate.deb" "$debian:/root/" >/dev/null 2>&1 || exit 1
timeout --foreground 600 docker exec -i "$debian" bash -s <tests/package/lifecycle.sh
