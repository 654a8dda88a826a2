#!/usr/bin/env bash
# Moves the vote record that `quorate keys new` made into the volume of a validator that waits for it.
#
#   hand-over.sh HOME POD        HOME: the folder of `keys new`, or of `validator renew`
#
# The one at HOME is gone before the other counts: with two of them a key could vote twice. If it was stopped, call it again.
set -euo pipefail
home=$1 pod=$2
in_pod() { kubectl exec -i "$pod" -c prepare -- "$@"; }

key=keys/$(basename "$home"/keys/consensus*.json)
in_pod cat "$key" | cmp -s - "$home/$key" ||
    { echo "$pod has another consensus key than $home" >&2; exit 1; }
if [ -e "$home/data" ]; then
    tar -C "$home" -c data | in_pod tar -x --transform s/^data/new/
    in_pod sync
    rm -r "$home/data"
fi
in_pod test -e new || { echo "$home has no vote record: it was handed over before" >&2; exit 1; }
in_pod mv -T new data
