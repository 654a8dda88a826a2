#!/bin/sh
# Compiles one of the workspace's own crates for the profile `optimised`. Cargo cannot lower the level for all of them
# without also changing it for the dependencies or their build scripts.
exec "$@" -Copt-level=1 -Ccodegen-units=1
