"""Runs Ruff and mypy on the repository's Python files, ShellCheck on its shell scripts, and ESLint and tsc
on the Ethereum tests and examples.

Files in `unlinted.txt` are left out. Ruff and mypy are installed under `target/`, in the versions of `requirements.txt`.
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from step import ROOT, TARGET
from verdicts import SKIPPED_STATUS

HERE = Path(__file__).resolve().parent
VENV = TARGET / "tools" / "linters"
#: `tests/sdk/check.sh` checks the Python files in these directories, because it has the packages that they import.
CHECKED_WITH_THE_SDKS = ("docs/examples/private/", "rpc/sdk/python/", "tests/sdk/")
#: These benchmarks and test clients are linted, but need no type annotations.
UNTYPED = ("tests/speed/packets.py", "tests/speed/wan.py", "tests/ethereum/clients/")


def succeeds(*command: str | Path) -> bool:
    """Prints and runs a command, and returns whether it succeeded."""
    print("==", *command, flush=True)
    return subprocess.run(command, check=False).returncode == 0


def candidates() -> list[Path]:
    """Returns the tracked and the new files of the checkout, without those in `unlinted.txt`."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = set(subprocess.check_output(command, text=True).split("\0"))
    names -= set((HERE / "unlinted.txt").read_text().splitlines())
    names = {name for name in names if not (name.endswith(".py") and name.startswith(CHECKED_WITH_THE_SDKS))}
    return [Path(name) for name in sorted(names) if Path(name).is_file()]


def is_script(path: Path, suffix: str, interpreter: bytes) -> bool:
    """Checks whether a file has the suffix, or a shebang line that matches the interpreter's pattern."""
    with path.open("rb") as file:
        return path.suffix == suffix or re.match(rb"#!.*\b" + interpreter + rb"\b", file.readline(200)) is not None


def check_python(files: list[Path]) -> bool:
    """Runs Ruff and mypy, and returns whether both passed."""
    results = [succeeds(VENV / "bin/ruff", "check", "--no-cache", "--config", HERE / "ruff.toml", *files)]
    mypy = ["--strict", "--allow-untyped-calls", "--follow-imports=silent", "--scripts-are-modules"]
    # Scripts import their neighbours by name, and two directories may use the same name.
    typed = [file for file in files if not str(file).startswith(UNTYPED)]
    for directory in sorted({file.parent for file in typed}):
        neighbours = [file for file in typed if file.parent == directory]
        results.append(succeeds(VENV / "bin/mypy", *mypy, "--cache-dir", VENV / "cache" / directory, *neighbours))
    return all(results)


def main() -> int:
    """Runs the linters that are available, and returns the exit status."""
    os.chdir(ROOT)
    if not (ROOT / ".git").exists():
        print("skipped: the scripts are found with git, and this is not a git checkout")
        return SKIPPED_STATUS
    files = candidates()
    results = []
    has_venv = succeeds(HERE / "venv.sh", VENV)
    if has_venv and succeeds(VENV / "bin/pip", "install", "--quiet", "--requirement", HERE / "requirements.txt"):
        results.append(check_python([file for file in files if is_script(file, ".py", rb"python3?")]))
    else:
        print("Python is skipped: Ruff and mypy cannot be installed with pip")
    if shutil.which("shellcheck"):
        results.append(succeeds("shellcheck", *(file for file in files if is_script(file, ".sh", rb"(ba)?sh"))))
    else:
        print("Shell is skipped: ShellCheck is needed (Debian: apt-get install shellcheck)")
    print("== tests/ethereum/check.sh lint", flush=True)
    if (status := subprocess.run(["tests/ethereum/check.sh", "lint"], check=False).returncode) != SKIPPED_STATUS:
        results.append(status == 0)
    else:
        print("JavaScript is skipped: ESLint and tsc need Node.js 26 or later")
    if not results:
        print("skipped: none of Ruff, mypy, ShellCheck and ESLint is available")
        return SKIPPED_STATUS
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
