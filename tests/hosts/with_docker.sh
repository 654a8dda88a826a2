#!/usr/bin/env bash
# Runs a command with a Docker engine. If none is running, it starts one for this command, with its images in target/docker.
#
#   tests/hosts/with_docker.sh COMMAND...
#
# Exits with 77 if no engine can be started.
set -euo pipefail
cd "$(dirname "$0")/../.."
skip() { echo "skipped: $1"; exit 77; }
if docker info >/dev/null 2>&1; then exec "$@"; fi
command -v dockerd >/dev/null 2>&1 || skip "a Docker engine is needed (Debian: apt-get install docker.io)"
[ "$(id -u)" = 0 ] || skip "no Docker engine is running, and only root can start one"

state=$(mktemp -d)
export DOCKER_HOST=unix://$state/socket
dockerd --host "$DOCKER_HOST" --pidfile "$state/pid" --exec-root "$state/run" \
    --data-root "$(realpath -m "${CARGO_TARGET_DIR:-target}/docker")" >"$state/log" 2>&1 &
engine=$!
trap 'kill "$engine" 2>/dev/null && wait "$engine"; umount "$state/run/netns/default" 2>/dev/null; rm -rf "$state"' EXIT
set +e
until docker info >/dev/null 2>&1; do
    kill -0 "$engine" 2>/dev/null || { tail "$state/log"; skip "the Docker engine does not start"; }
    sleep 0.5
done
"$@"
