#!/usr/bin/env bash
# Holds a running devnet against its own OpenAPI document: the document is valid, and whatever is asked, no answer is a
# failure of the server or another than the document says.
#
#   tests/api/check.sh PROGRAM [EXAMPLES]     PROGRAM: the binary `quorate`; EXAMPLES: requests a route, about; 5 if left out
#
# Exits with 77 when Python or its packages can't be had.
set -uo pipefail
cd "$(dirname "$0")/../.."
program=$1
examples=${2:-5}
skip() { echo "skipped: $1"; exit 77; }

venv=${CARGO_TARGET_DIR:-target}/api-check
tests/runner/venv.sh "$venv" || exit
"$venv/bin/pip" install -q -r tests/api/requirements.txt || skip "schemathesis can't be installed"

folder=$(mktemp -d)
port=${QUORATE_TEST_PORT:-20000}
"$program" devnet --dir "$folder/net" --base-port "$port" >"$folder/output" 2>&1 &
devnet=$!
trap 'kill -INT "$devnet" 2>/dev/null; wait "$devnet" 2>/dev/null; rm -rf "$folder"' EXIT
for _ in $(seq 600); do
    grep -q '^ready' "$folder/output" && break
    kill -0 "$devnet" 2>/dev/null || { cat "$folder/output"; exit 1; }
    sleep 0.1
done
url=http://127.0.0.1:$port
# Something to be found: an asset, a data entry, a document.
address=$(python3 -c 'import json, sys; print(json.load(open(sys.argv[1]))["accounts"][0]["address"])' "$folder/net/devnet.json")
cat >"$folder/steps.json" <<JSON
[
  { "type": "create_asset", "symbol": "EUR", "decimals": 2, "rules": {}, "supply_max": null, "supply": "100 units" },
  { "type": "put_data", "namespace": "$address", "key": "6e6f7465", "value": "00" },
  { "type": "anchor_document", "digest": "$(printf 'cd%.0s' $(seq 32))", "size": 1, "metadata": "" }
]
JSON
"$program" tx steps "$folder/steps.json" --key "$folder/net/accounts/demo-1.json" --rpc "$url" --wait || exit 1
python3 tests/api/examples.py "$url" "$address" >"$folder/openapi.json" || exit 1
"$venv/bin/openapi-spec-validator" "$folder/openapi.json" || exit 1
# The stream of events does not end; waits for outcomes are long.
# A poll for events takes up to 10 s, which is also the default timeout.
# Most of the time is spent waiting for `min_height`, so processes share the routes.
printf '%s\n' '^/v1/[ab]' '^/v1/c' '^/v1/[d-h]' '^(?!/v1/[a-h])' | xargs -P 4 -I ROUTES \
    "$venv/bin/schemathesis" run "$folder/openapi.json" --url "$url" --seed 1 --max-examples "$examples" --include-path-regex ROUTES \
    --checks not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance \
    --exclude-operation-id events --exclude-operation-id outcomes --exclude-operation-id broadcast_tx_commit \
    --request-timeout 60 --phases examples,coverage,fuzzing --continue-on-failure --no-color
