#!/bin/sh
# Derives the JSON Schemas of the API from its types.
#
#   rpc/types/schemas.sh write    updates schemas.json
#   rpc/types/schemas.sh check    fails if schemas.json is out of date
set -eu
cd "$(dirname "$0")"

derive() {
    cargo run --quiet --locked --package quorate-rpc-types --features schema --bin schemas "$@"
}

case ${1:-} in
    write)
        schemas=$(derive)
        printf '%s\n' "$schemas" > schemas.json
        ;;
    check)
        # CI has compiled the dependencies only with this profile.
        schemas=$(derive --profile optimised)
        [ "$schemas" = "$(cat schemas.json)" ] || { echo "schemas.json is out of date. Run rpc/sdk/build.sh, and commit the result."; exit 1; }
        ;;
    *) echo "usage: $0 write | check" >&2; exit 2 ;;
esac
