#!/usr/bin/env bash
# Measures private data: latency, throughput, the rate of payments, and a vault's memory. It needs Linux and 4 GB in TMPDIR.
#
#     tests/speed/private_data.sh PROGRAM [OPTIONS OF measure private-data]
#
# PROGRAM is an optimised quorate binary. RECORDS lists the sizes for the isolated vault.
set -euo pipefail

program=$(realpath "${1:?usage: tests/speed/private_data.sh PROGRAM [OPTIONS]}")
shift
cd "$(dirname "$0")/../.."
cargo build --locked --release -p quorate-measure -p quorate-vault --bin measure --example vault_memory
built=${CARGO_TARGET_DIR:-target}/release

"$built/measure" private-data "$program" "$@"
for records in ${RECORDS:-100000 1000000}; do
    # A whole scrub takes a second for 500 records.
    if [ "$records" -le 100000 ]; then
        "$built/examples/vault_memory" "$records" --whole-scrub
    else
        "$built/examples/vault_memory" "$records"
    fi
done
