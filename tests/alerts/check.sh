#!/usr/bin/env bash
# Checks that each Prometheus alert fires in the situation that it is for, and that none fires in a quiet hour.
#
# Exits with 77 if promtool is not available.
set -euo pipefail
cd "$(dirname "$0")/../.."

tools=${CARGO_TARGET_DIR:-target}/tools
PATH=$PATH:$tools/usr/bin
if ! command -v promtool >/dev/null 2>&1; then
    echo "== unpacking promtool from Debian's prometheus package, because installing it would start a server"
    mkdir -p "$tools"
    if ! (cd "$tools" && apt-get download -qq prometheus && dpkg -x prometheus_*.deb .); then
        echo "skipped: promtool is needed (Debian: apt-get install prometheus)"
        exit 77
    fi
fi
promtool check config docker/prometheus/prometheus.yml
promtool test rules docker/prometheus/alerts_test.yml
