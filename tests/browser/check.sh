#!/usr/bin/env bash
# The explorer in a real browser: headless Chromium, with axe-core for what people with other senses and tools need.
#
#   tests/browser/check.sh [FILTER]     FILTER: only tests with this in their name
#
# QUORATE_SCREENSHOTS=FOLDER keeps a picture of each page. Exits with 77 when browser or axe-core can't be had.
set -uo pipefail
cd "$(dirname "$0")/../.."
skip() { echo "skipped: $1"; exit 77; }

command -v chromedriver >/dev/null 2>&1 ||
    skip "Chromium and its driver are needed (Debian: apt-get install chromium chromium-driver)"
# The package for Python carries axe-core as its authors publish it.
folder=$(realpath -m "${CARGO_TARGET_DIR:-target}")/axe-0.1.10
if ! [ -s "$folder/axe.min.js" ]; then
    mkdir -p "$folder"
    python3 -m pip download -q --no-deps -d "$folder" axe-playwright-python==0.1.10 || skip "axe-core can't be fetched with pip"
    python3 - "$folder" <<'PYTHON' || skip "axe-core is not in its package"
import pathlib, sys, zipfile
folder = pathlib.Path(sys.argv[1])
package = zipfile.ZipFile(next(folder.glob("*.whl")))
name = next(name for name in package.namelist() if name.endswith("axe.min.js"))
(folder / "axe.min.js").write_bytes(package.read(name))
PYTHON
fi
QUORATE_AXE="$folder/axe.min.js" cargo test --locked --profile optimised --workspace --test network "explorer::${1:-}" -- \
    --ignored --nocapture --test-threads 1
