#!/usr/bin/env bash
# Creates a Python virtual environment, unless the directory has one of the same interpreter.
#
#   tests/runner/venv.sh DIRECTORY [VERSION]     VERSION, such as 3.13, selects another interpreter than python3
#
# Exits with 77 if that interpreter or its module `venv` is missing.
set -euo pipefail
skip() { echo "skipped: $1"; exit 77; }
python=python${2:-3}
# pyenv runs only the selected versions.
if [ $# = 2 ]; then export PYENV_VERSION=$2; fi

identity='import sys; print(sys.base_prefix, sys.version)'
wanted=$("$python" -c "$identity") || skip "$python is needed"
if [ ! -x "$1/bin/pip" ] || [ "$("$1/bin/python" -c "$identity" 2>/dev/null)" != "$wanted" ]; then
    "$python" -m venv --clear "$1" || skip "$python cannot create a virtual environment"
fi
