#!/usr/bin/env bash
# The image of docker/Dockerfile with a program that is built already: its last stage, as it is written there.
#
#   tests/hosts/node_image.sh PROGRAM IMAGE
set -euo pipefail
cd "$(dirname "$0")/../.."
context=$(mktemp -d)
trap 'rm -rf "$context"' EXIT
mkdir -p "$context/staged/bin"
strip -o "$context/staged/bin/quorate" "$1"
docker/notices.py "$context/staged/share/doc/quorate"
sed -n '/^FROM debian/,$ s|^COPY --from=build [^ ]*|COPY staged|p; /^FROM debian/,$ { /^COPY/!p }' docker/Dockerfile >"$context/Dockerfile"
docker build -q -t "$2" "$context" >/dev/null
