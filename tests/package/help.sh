#!/bin/sh
# Checks that an unpacked package contains the shell completions, the man pages and the whole manual.
#
#   tests/package/help.sh DIRECTORY
set -eu
share=$1/usr/share
checkout=$(dirname "$0")/../..

fail() {
    echo "FAILED: $1"
    exit 1
}

for script in bash-completion/completions/quorate zsh/vendor-completions/_quorate fish/vendor_completions.d/quorate.fish; do
    grep -q rotate-keys "$share/$script" || fail "$script does not complete rotate-keys"
done
bash -n "$share/bash-completion/completions/quorate" || fail "the bash completion has a syntax error"

for page in quorate quorate-node quorate-validator-renew; do
    gzip -dc "$share/man/man1/$page.1.gz" | grep -q '^\.SH EXAMPLES' || fail "the man page $page has no examples"
done

# Identical trees have identical relative links.
diff -r "$checkout/docs" "$share/doc/quorate/docs" || fail "the packaged manual differs from docs/"
