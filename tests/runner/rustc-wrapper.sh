#!/bin/sh
# Compiles one of the workspace's own crates with Clippy, so that one pass both lints and builds it.
#
# It also optimises by target, which Cargo's profiles can only do by package. Test programs, examples and benchmarks spend
# their time in libraries, so they are not optimised. The simulator's library runs for minutes, so it is.
case " $* " in
    *" tests/src/lib.rs "*" --test "*) ;;
    # A level above 0 would turn off debug assertions and overflow checks.
    *" tests/src/lib.rs "*) set -- "$@" -Copt-level=1 -Ccodegen-units=1 -Cdebug-assertions=on ;;
    *)
        for argument; do
            case $argument in
                */src/*) ;;
                */tests/*.rs | */examples/*.rs | */benches/*.rs) set -- "$@" -Copt-level=0 ;;
            esac
        done
        ;;
esac
exec clippy-driver "$@"
