#!/usr/bin/env bash
# Runs simulations with a node that counts its executed lines, and prints the line coverage of each crate.
#
#   tests/simulation/coverage.sh --seeds 0..300
#
# It takes the options of `simulate`, and writes the sources with their counts to target/coverage/html.
set -euo pipefail
cd "$(dirname "$0")/../.."
out=$(realpath -m "${CARGO_TARGET_DIR:-target}/coverage")
program=$out/optimised/quorate
llvm=$(rustc -vV | sed -n 's/^LLVM version: \([0-9]*\).*/\1/p')
command -v "llvm-cov-$llvm" >/dev/null || { echo "skipped: llvm-cov-$llvm is needed (Debian: apt-get install llvm-$llvm)"; exit 77; }

RUSTC_WORKSPACE_WRAPPER=$PWD/tests/simulation/instrument.sh cargo build --locked --profile optimised --target-dir "$out"
rm -rf "$out/profiles" "$out/html"
status=0
cargo run --locked --profile optimised --package quorate-simulation -- "$program" --profiles "$out/profiles" "$@" || status=$?

"llvm-profdata-$llvm" merge --sparse "$out"/profiles/*/*.profraw --output "$out/merged.profdata"
own=("$program" --instr-profile "$out/merged.profdata" --sources chain consensus genesis node p2p rpc)
"llvm-cov-$llvm" show --format html --show-instantiations=false --output-dir "$out/html" "${own[@]}"
# For each file, SF is its path, LF its number of lines, and LH the number that ran.
"llvm-cov-$llvm" export --format lcov --summary-only "${own[@]}" | awk -F : -v root="$PWD/" '
    $1 == "SF" { crate = substr($2, length(root) + 1); sub("/src/.*", "", crate) }
    $1 == "LF" { lines[crate] += $2 }
    $1 == "LH" { reached[crate] += $2 }
    END { for (crate in lines) printf "%-18s %5.1f %% of %5d lines\n", crate, 100 * reached[crate] / lines[crate], lines[crate] }
' | sort
exit "$status"
