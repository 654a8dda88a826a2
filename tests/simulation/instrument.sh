#!/bin/sh
# Compiles one of the workspace's own crates as `tests/runner/optimise-lightly.sh` does, with counters for line coverage.
# The counters can live in a mapped file, so they survive a kill.
exec "$@" -Copt-level=1 -Ccodegen-units=4 -Cinstrument-coverage -Cllvm-args=-runtime-counter-relocation
