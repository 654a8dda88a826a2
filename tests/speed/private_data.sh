#!/usr/bin/env bash
# Measures private data: latency, throughput, the rate of payments, and a vault's memory. It needs Linux and 4 GB in TMPDIR.
#
#     tests/speed/private_data.sh PROGRAM [OPTIONS OF THE EXAMPLE private_data]
#
# PROGRAM is an optimised quorate binary. RECORDS lists the sizes for the isolated vault. EXAMPLES names a directory with
# the examples private_data and vault_memory. Without it, the script builds them with the release profile.
set -euo pipefail

program=$(realpath "${1:?usage: tests/speed/private_data.sh PROGRAM [OPTIONS]}")
shift
cd "$(dirname "$0")/../.."
if [ -z "${EXAMPLES:-}" ]; then
    cargo build --locked --release --workspace --example private_data --example vault_memory
    EXAMPLES=${CARGO_TARGET_DIR:-target}/release/examples
fi

"$EXAMPLES/private_data" "$program" "$@"
for records in ${RECORDS:-100000 1000000}; do
    # A whole scrub takes a second for 500 records.
    if [ "$records" -le 100000 ]; then
        "$EXAMPLES/vault_memory" "$records" --whole-scrub
    else
        "$EXAMPLES/vault_memory" "$records"
    fi
done
