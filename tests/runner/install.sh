#!/usr/bin/env bash
# Installs the Debian packages that are missing, in one call of apt, which cannot run twice at once.
#
#   tests/runner/install.sh PACKAGE...
#
# Exits with 77 if they cannot be installed. The steps that need one of them then report that they are skipped.
set -euo pipefail
skip() { echo "skipped: $1"; exit 77; }

command -v apt-get >/dev/null 2>&1 || skip "this system has no apt. Install the equivalents of these packages: $*"
missing=()
for package in "$@"; do
    [ "$(dpkg-query --show --showformat '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
done
if [ "$(id -u)" != 0 ]; then
    [ ${#missing[@]} = 0 ] || skip "only root can install ${missing[*]}"
    exit 0
fi
# Some steps unpack a server's package instead of installing it, so they need the package lists too.
apt-get update -qq || echo "the package lists cannot be downloaded, so the old ones are used"
if [ ${#missing[@]} -gt 0 ]; then
    echo "== installing ${missing[*]}"
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" ||
        skip "cannot install ${missing[*]}"
fi
