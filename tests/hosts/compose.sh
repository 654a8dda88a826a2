#!/usr/bin/env bash
# The network of docker/compose.yml from nothing to a committed transfer, as its README section has it.
#
#   tests/hosts/compose.sh          exits with 77 without a Docker engine
set -uo pipefail
cd "$(dirname "$0")/../.."
skip() { echo "skipped: $1"; exit 77; }
docker info >/dev/null 2>&1 || skip "no Docker engine"
if docker compose version >/dev/null 2>&1; then compose=(docker compose); else compose=(docker-compose); fi
command -v "${compose[0]}" >/dev/null 2>&1 || skip "no docker compose (Debian: apt-get install docker-compose)"
tests/hosts/images.sh || exit 1

compose+=(-f docker/compose.yml -p "quorate-test-$$")
finish() { "${compose[@]}" --profile client down --volumes --timeout 20 >/dev/null 2>&1; }
trap finish EXIT
fail() { echo "FAILED: $1"; "${compose[@]}" ps; "${compose[@]}" logs --tail 20 2>&1 | cut -c1-200 | tail -80; exit 1; }
# patiently SECONDS COMMAND...     until it succeeds
patiently() {
    for _ in $(seq $(($1 * 4))); do "${@:2}" && return; sleep 0.25; done
    return 1
}
since() { echo "$(($(date +%s) - started)) s"; }

started=$(date +%s)
output=$("${compose[@]}" build 2>&1) || { tail -60 <<<"$output"; fail "the images cannot be built"; }
size() { docker image inspect --format '{{.Size}}' "$1"; }
above=$((($(size quorate) - $(size debian:bookworm-slim)) / 1000000))
echo "images built after $(since); the node's has $above MB above its base"

started=$(date +%s)
output=$("${compose[@]}" up -d 2>&1) || { tail -20 <<<"$output"; fail "up"; }
url=http://127.0.0.1
all_hear() { [[ $(curl -s "$url:26600/v1/health") == *'"present":4'* ]]; }
patiently 60 all_hear || fail "not all four validators are there: $(curl -s "$url:26600/v1/health")"
echo "four validators hear each other after $(since)"

client=("${compose[@]}" run --rm client)
friend=$("${client[@]}" keys account --out /quorate/friend.json --json 2>/dev/null | sed -n 's/.*"bech32m":"\([0-9a-z]*\)".*/\1/p')
"${client[@]}" tx transfer --key /quorate/account.json --to "$friend" --amount 5 2>/dev/null |
    grep -q success || fail "the transfer was not committed"
echo "a transfer is committed after $(since)"
has_it() { [[ $(curl -s "$url:$1/v1/status") =~ \"height\":[1-9] ]]; }
for port in 26600 26602 26604 26606 26608; do
    patiently 10 has_it "$port" || fail "the node at port $port does not have it"
done
echo "all five nodes have it"

# Each validator's volume has its own keys, and the shared one has none.
keys=$("${compose[@]}" run --rm --no-deps --entrypoint sh validator-1 -c 'ls /quorate/keys; find /consortium -name "*.json" | xargs grep -l secret' 2>/dev/null | tr -d '\r' | sort | xargs)
[ "$keys" = "consensus.json identity.json network.json" ] || fail "keys: $keys"
all_scraped() { [[ $(curl -s "$url:9090/api/v1/query?query=sum(up)") == *',"5"]'* ]]; }
patiently 60 all_scraped || fail "Prometheus does not see all nodes"
echo "Prometheus sees all five nodes"

# SIGTERM is a clean end.
"${compose[@]}" stop --timeout 20 validator-2 >/dev/null 2>&1
code=$(docker inspect --format '{{.State.ExitCode}}' "$("${compose[@]}" ps -aq validator-2 2>/dev/null || "${compose[@]}" ps -q validator-2)")
[ "$code" = 0 ] || fail "validator-2 ended with $code"
echo "a validator that is stopped ends cleanly"

# The stripped binary has about 84 MB, and age has 4. The limit catches symbols or build tools that reach the image by mistake.
# This comes last, so that an image that is too large does not hide the other results of a long build.
[ "$above" -le 95 ] || { echo "FAILED: the node's image has $above MB above its base, which is more than 95 MB"; exit 1; }
