#!/usr/bin/env bash
# Checks that each Prometheus alert fires in the situation that it is for, and that none fires in a quiet hour.
#
# Exits with 77 if promtool is not available.
set -euo pipefail
cd "$(dirname "$0")/../.."

if ! command -v promtool >/dev/null 2>&1; then
    if ! tools=$(tests/runner/unpack.sh prometheus); then
        echo "skipped: promtool is needed (Debian: apt-get install prometheus)"
        exit 77
    fi
    PATH=$PATH:$tools/usr/bin
fi
promtool check config docker/prometheus/prometheus.yml
promtool test rules docker/prometheus/alerts_test.yml
