#!/usr/bin/env bash
# Exits with 77 unless npm and a supported Node.js are installed.
command -v npm >/dev/null 2>&1 && node -e 'process.exit(+(parseInt(process.versions.node) < 26))' && exit
echo "skipped: Node.js 26 or later is needed, with npm"
exit 77
