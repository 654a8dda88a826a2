#!/bin/sh
# Compiles one of the workspace's own crates with counters for line coverage.
# The counters can live in a mapped file, so they survive a kill.
exec "$@" -Cinstrument-coverage -Cllvm-args=-runtime-counter-relocation
