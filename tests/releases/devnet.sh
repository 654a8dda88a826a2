#!/usr/bin/env bash
# Runs a devnet with PROGRAM on a chain that the previous release has created, because that release's clients cannot read a newer
# genesis document.
#
#   tests/releases/devnet.sh PREVIOUS_PROGRAM PROGRAM devnet [OPTIONS]
set -euo pipefail
previous=$1 program=$2
shift 2

directory=.quorate/devnet
last=
for argument in "$@"; do
    [ "$last" != --dir ] || directory=$argument
    last=$argument
done

if [ ! -e "$directory/generated.json" ]; then
    log=$(mktemp)
    "$previous" "$@" </dev/null >"$log" 2>&1 &
    until grep -q '^ready' "$log" || ! kill -0 $! 2>/dev/null; do sleep 0.1; done
    kill $! 2>/dev/null || true
    wait $! || true
    # The tutorials show this line.
    grep '^generating' "$log" >&2 || true
    rm "$log"
fi
exec "$program" "$@"
