"""Finds the Rust tests in the binaries that cargo has built. No crate or test binary is listed by hand."""

import json
import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class RustTest:
    """One test function in one test binary."""

    #: The crate's directory, the target and the test, as in `tests/network:network:crashes::a_killed_primary_is_replaced`.
    id: str
    name: str
    binary: Path
    crate: Path
    #: The text of `#[ignore = "..."]`, or `None` if the test is not ignored.
    ignore_reason: str | None

    def command(self) -> list[str]:
        """Returns the command that runs this test alone."""
        # With one test thread, libtest would print the test's name in front of its first line of output.
        return [str(self.binary), "--exact", self.name, "--include-ignored", "--nocapture", "--test-threads=2"]

    def environment(self) -> dict[str, str]:
        """Returns the variables that `cargo test` sets and that the code under test reads."""
        return {"CARGO": shutil.which("cargo") or "cargo", "CARGO_MANIFEST_DIR": str(self.crate)}


@dataclass
class Build:
    """The artifacts of the test build."""

    tests: list[RustTest]
    #: The paths of binaries, by the name of their target.
    artifacts: dict[str, str]


def read_build(cargo_output: str, root: Path) -> Build:
    """Reads the JSON messages of `cargo build --all-targets`, and asks each test binary for its tests."""
    build = Build([], {})
    for line in cargo_output.splitlines():
        if not line.startswith('{"reason":"compiler-artifact"'):
            continue
        message = json.loads(line)
        target = message["target"]
        if message["profile"]["test"]:
            crate = Path(message["manifest_path"]).parent.resolve()
            name = target["name"] if target["kind"][0] in ("test", "bin", "example") else "lib"
            build.tests += _list_tests(Path(message["executable"]), crate, f"{crate.relative_to(root)}:{name}")
        elif target["kind"] == ["bin"]:
            build.artifacts[target["name"]] = message["executable"]
    build.tests.sort(key=lambda test: test.id)
    return build


def _list_tests(binary: Path, crate: Path, prefix: str) -> list[RustTest]:
    def run(*arguments: str) -> str:
        return subprocess.run([binary, *arguments], check=True, stdout=subprocess.PIPE, text=True, timeout=60).stdout

    def names(*arguments: str) -> list[str]:
        return re.findall(r"^(.+): test$", run("--list", *arguments), re.MULTILINE)

    reasons = dict.fromkeys(names("--ignored"), "ignored without a reason")
    if reasons:
        # Selecting ignored tests without `--ignored` runs nothing, but prints their reasons.
        pattern = r"^test (\S+)(?: - should panic)? \.\.\. ignored, (.+)$"
        reasons.update(re.findall(pattern, run("--exact", *reasons), re.MULTILINE))
    return [RustTest(f"{prefix}:{name}", name, binary, crate, reasons.get(name)) for name in names()]
