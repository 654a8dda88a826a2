#!/usr/bin/env python3
"""Runs the POSIX conformance suite pjdfstest in a mounted shared folder. It needs root.

A failed assertion is accepted only if it uses a feature that the manual lists as unsupported, or a name that such a
failure has left in another state than the suite expects. Build the suite from https://github.com/pjd/pjdfstest first.
"""

import argparse
import re
import shutil
import subprocess
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from network import Network

#: The features in docs/building/shared-folders-behaviour.md, with a pattern for the commands that use them.
UNSUPPORTED = {
    "special files": r"\b(mkfifo|mknod|bind)\b",
    "hard links": r"\blink\b|nlink",
    "owners and other users": r"(^| )-[ug] |chown\b|\b[ug]id\b",
    "setuid, setgid and sticky bits": r"(chmod|mkdir|create|open|expected) .*\b0[1-7][0-7]{3}\b",
    "access and change times": r"\b[ac]time(_ns)?\b",
    "times finer than a millisecond": r"_ns\b",
    "files above 64 MiB": r"(truncate|pwrite) .*\b\d{9,}\b",
}
#: The suite's names: short ones, those of the largest length, and the working directory.
NAME = re.compile(r"(pjdfstest_\w+|[0-9a-fx]{40,}|(?<= )\.)(?![\w/.])")


def classify(output: str) -> list[tuple[str, str]]:
    """Returns each assertion's result, which is `passed`, `FAILED` or an unsupported feature, and its line."""
    results = []
    commands: list[str] = []
    affected: dict[str, str] = {}
    for line in output.splitlines():
        if line.startswith("# "):
            commands.append(line[2:])
        elif line.startswith(("ok", "not ok")):
            # An assertion without a command of its own compares the results of those before it.
            used = " ".join(commands if " - tried" not in line else commands[-1:])
            names, expected = NAME.findall(used), "".join(re.findall(r"expected \d+", line))
            if line.startswith("ok") or "# TODO" in line:
                results.append(("passed", line))
                if commands and re.match(r"(create|mkdir) ", commands[-1]):
                    affected = {name: cause for name, cause in affected.items() if name not in NAME.findall(commands[-1])}
            else:
                causes = [feature for feature, pattern in UNSUPPORTED.items() if re.search(pattern, f"{used} {expected}")]
                causes += [affected[name] for name in names if name in affected]
                results.append((causes[0] if causes else "FAILED", f"{line} [{used}]"))
                if causes:
                    # A name that was not made has not changed its directory's time either.
                    names += ["."] if re.match(r"(mkfifo|mknod|link) ", used) else []
                    affected.update(dict.fromkeys(names, causes[0]))
            commands = commands[-1:] if " - tried" in line else []
    return results


def prepare(source: Path, copy: Path) -> list[Path]:
    """Copies the suite, makes it print each command, and returns its test files."""
    shutil.copytree(source / "tests", copy / "tests")
    shutil.copy(source / "pjdfstest", copy / "program")
    (copy / "pjdfstest").write_text(f'#!/bin/sh\necho "# $*" >&3\nexec {copy}/program "$@"\n')
    (copy / "pjdfstest").chmod(0o755)
    tests = sorted(copy.glob("tests/*/*.t"))
    for test in tests:
        # The loops over all types of files keep the regular files, directories and symbolic links.
        test.write_text(re.sub(r"(?m)^(\s*for \w+ in.*) fifo block char socket", r"\1", test.read_text()))
    return tests


def main() -> int:
    """Runs the suite, and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("suite", type=Path, help="a checkout of pjdfstest in which the program is built")
    parser.add_argument("--verbose", action="store_true", help="also print the accepted failures")
    options = parser.parse_args()
    network = Network(options.program)
    _, place = network.mount("mount", 0)

    def run(test: Path) -> list[tuple[str, str]]:
        name = f"{test.parent.name}-{test.stem}"
        (place / name).mkdir()
        command = ["sh", "-c", 'exec sh "$0" 3>&1', str(test)]
        output = subprocess.run(command, cwd=place / name, capture_output=True, text=True, check=False).stdout
        return [(result, f"{name}: {line}") for result, line in classify(output) or [("FAILED", "no assertion ran")]]

    with ThreadPoolExecutor(8) as threads:
        results = [one for some in threads.map(run, prepare(options.suite, network.dir / "suite")) for one in some]
    for result, line in results:
        if result == "FAILED" or (options.verbose and result != "passed"):
            print(result, re.sub(r"pjdfstest_(\w{4})\w+", r"\1", line)[:300])
    counts = Counter(result for result, _ in results)
    for result, count in counts.most_common():
        print(f"{count:6} {result}")
    network.is_sound = counts["passed"] > 0 and not counts["FAILED"]
    return 0 if network.is_sound else 1


if __name__ == "__main__":
    sys.exit(main())
