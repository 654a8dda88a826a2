#!/usr/bin/env bash
# Moves a new consensus key's vote log into the volume of a validator pod that is waiting for it.
#
#   hand-over.sh HOME POD        HOME is the directory that `quorate keys new` or `quorate validator renew` wrote.
#
# The copy in HOME is deleted before the pod's copy takes effect, because a key with two vote logs could sign conflicting
# votes. If the script is interrupted, run it again.
set -euo pipefail
home=$1 pod=$2
in_pod() { kubectl exec -i "$pod" -c prepare -- "$@"; }

key=keys/$(basename "$home"/keys/consensus*.json)
in_pod cat "$key" | cmp -s - "$home/$key" ||
    { echo "$pod has a different consensus key from $home. Check the pod name and its Secret." >&2; exit 1; }
if [ -e "$home/data" ]; then
    tar -C "$home" -c data | in_pod tar -x --transform s/^data/new/
    in_pod sync
    rm -r "$home/data"
fi
in_pod test -e new || { echo "$home has no vote log, because it was already handed over. If the volume was lost, rotate the keys." >&2; exit 1; }
in_pod mv -T new data
