#!/usr/bin/env bash
# What open live pages cost a node: its processor time without and with them.
#
#   tests/browser/lookers.sh URL PID [COUNT]     URL and process of the node; COUNT: open pages, 50 if left out
set -euo pipefail
url=$1 pid=$2 count=${3:-50} seconds=12
ticks() { awk '{ print $14 + $15 }' "/proc/$pid/stat"; }
measure() {
    local before
    before=$(ticks)
    sleep "$seconds"
    awk -v ticks=$(($(ticks) - before)) -v of=$((seconds * $(getconf CLK_TCK))) -v what="$1" \
        'BEGIN { printf "%-16s %.1f %% of a core\n", what, 100 * ticks / of }'
}
measure "nobody looks"
lookers=()
trap 'kill "${lookers[@]}" 2>/dev/null' EXIT
for _ in $(seq "$count"); do
    curl -s --compressed --rate 1/s "$url/explorer?[1-1000]" >/dev/null &
    lookers+=($!)
done
sleep 2
measure "$count look"
