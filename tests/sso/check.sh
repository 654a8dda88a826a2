#!/usr/bin/env bash
# Checks single sign-on against the OpenID Connect provider `oidc-provider` from npm, with Chromium.
#
#   tests/sso/check.sh PROGRAM     PROGRAM: the binary `quorate`
#
# Exits with 77 if Node.js, the provider, Chromium or OpenSSL is not available.
set -euo pipefail
QUORATE_PROGRAM=$(realpath "$1")
cd "$(dirname "$0")/../.."
skip() { echo "skipped: $1"; exit 77; }

for tool in chromium chromedriver openssl; do
    command -v "$tool" >/dev/null 2>&1 || skip "$tool is needed (Debian: apt-get install chromium chromium-driver openssl)"
done
tests/runner/require-node.sh

# The test runs in a copy, so that its packages stay out of the checkout.
work=$(realpath -m "${CARGO_TARGET_DIR:-target}")/sso
mkdir -p "$work"
cp tests/sso/*.js tests/sso/*.json "$work"
cd "$work"
if ! cmp -s package-lock.json node_modules/installed.json; then
    npm ci --loglevel error --ignore-scripts --no-audit --no-fund || skip "oidc-provider cannot be installed with npm"
    cp package-lock.json node_modules/installed.json
fi

# The provider's certificate comes from a private authority, as in a bank.
QUORATE_SSO_DIRECTORY=$(mktemp -d)
trap 'rm -rf "$QUORATE_SSO_DIRECTORY"' EXIT
certificate() {
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj "/CN=$1" \
        -keyout "$QUORATE_SSO_DIRECTORY/$1.key" -out "$QUORATE_SSO_DIRECTORY/$1.pem" "${@:2}" 2>/dev/null
}
certificate ca
certificate server -CA "$QUORATE_SSO_DIRECTORY/ca.pem" -CAkey "$QUORATE_SSO_DIRECTORY/ca.key" \
    -addext basicConstraints=critical,CA:FALSE -addext subjectAltName=DNS:localhost,IP:127.0.0.1

export QUORATE_PROGRAM QUORATE_SSO_DIRECTORY
NODE_EXTRA_CA_CERTS=$QUORATE_SSO_DIRECTORY/ca.pem node --test-reporter spec sso.test.js
