#!/usr/bin/env bash
# Tests the command line and the five SDKs of the previous release, unchanged, against nodes of this checkout.
#
#   tests/releases/clients.sh COMMIT PREVIOUS_PROGRAM PROGRAM EXAMPLES [PYTEST OPTIONS]
#
# The tests are that release's own tutorials and SDK scenarios. `build.sh` builds PREVIOUS_PROGRAM from COMMIT. EXAMPLES is the
# directory with this checkout's example `key_value`.
#
# Exits with 77 if Python, Node.js, Go or Java cannot be used.
set -euo pipefail
commit=$1 previous=$(realpath "$2") program=$(realpath "$3") examples=$(realpath "$4")
shift 4
devnet=$(realpath "$(dirname "$0")/devnet.sh")

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
"$(dirname "$0")/unpack.sh" "$commit" "$work"
cd "$work"
mkdir -p mixed/examples
ln -s "${previous%/*}"/{conformance_adapter,statement} mixed/examples
cat >mixed/quorate <<END
#!/bin/sh
[ "\$1" != devnet ] || exec "$devnet" "$previous" "$program" "\$@"
exec "$previous" "\$@"
END
cat >mixed/examples/key_value <<END
#!/bin/sh
[ "\$1" != devnet ] || exec "$devnet" "$previous" "$examples/key_value" "\$@"
exec "$examples/key_value" "\$@"
END
chmod +x mixed/quorate mixed/examples/key_value

python3 -B tests/manual/examples.py mixed/quorate
# Two scenarios expect net lines, but every client now gets the real payers. A third has a certificate authority without
# `keyUsage`, which Python 3.15 rejects.
CARGO_TARGET_DIR=${previous%/*} tests/sdk/check.sh mixed/quorate -m 'not long' \
    --deselect 'conformance/test_connections.py::test_tls_checks_the_authority_and_the_host[python_sdk]' \
    -k '(conformance or test_contracts or test_statements or test_version_4) and not (net_lines or lacks_gross_lines)' "$@"
