"""Decides from a job's exit status and output whether it passed, failed or was skipped."""

import re
import signal
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Literal

from scheduler import Finished

#: The exit status with which a script reports that it cannot run here.
SKIPPED_STATUS = 77
#: Each row has patterns for the name and the reason of a skip that a strict run accepts, and an explanation.
ACCEPTED_SKIPS = Path(__file__).with_name("skips.tsv")


@dataclass(frozen=True)
class Verdict:
    """The outcome of one test or check, with the reason if it did not pass."""

    name: str
    outcome: Literal["passed", "failed", "skipped"]
    reason: str = ""


def judge_test(finished: Finished) -> list[Verdict]:
    """Judges a single Rust test. A panic whose message starts with `skipped: ` means that the test cannot run here."""
    name = finished.job.name
    output = finished.output()
    panics = re.findall(r"panicked at .*:\n(.*)", output)
    if finished.status != 0 or finished.timed_out:
        if not finished.timed_out and panics and all(message.startswith("skipped: ") for message in panics):
            return [Verdict(name, "skipped", panics[0].removeprefix("skipped: "))]
        return [_failure(finished)]
    # A test that prints a reason and returns early has not passed either.
    if reason := _skip_reason(output):
        return [Verdict(name, "skipped", reason)]
    if "test result: ok. 1 passed" not in output:
        return [Verdict(name, "failed", "the test binary did not run the test to its end")]
    return [Verdict(name, "passed")]


def judge_check(finished: Finished) -> list[Verdict]:
    """Judges a script or a cargo command. Tests that it runs through cargo, and parts that it skips, count singly."""
    name = finished.job.name
    output = finished.output()
    if finished.status == SKIPPED_STATUS and not finished.timed_out:
        return [Verdict(name, "skipped", _skip_reason(output) or "no reason given")]
    if finished.status != 0 or finished.timed_out:
        return [_failure(finished)]
    # `cargo build` cannot deny warnings without different flags, which would compile everything again.
    if re.search(r"^warning: `.*` \(.*\) generated \d+ warning", output, re.MULTILINE):
        return [Verdict(name, "failed", "the compiler printed warnings")]
    tests = re.findall(r"^test result: ok\. (\d+) passed", output, re.MULTILINE)
    passed = [Verdict(name, "passed")] * max(1, sum(map(int, tests)))
    parts = re.findall(r"^(\S+) is skipped: (.*)", output, re.MULTILINE)
    # Python's unittest and Node.js only count their skipped tests.
    counts = re.findall(r"^(?:OK \(.*skipped=|[ℹ#] skipped )([1-9]\d*)", output, re.MULTILINE)
    parts += [("tests", f"the test framework skipped {count}") for count in counts]
    return passed + [Verdict(f"{name}: {part}", "skipped", reason) for part, reason in parts]


def reject_unlisted_skip(verdict: Verdict) -> Verdict:
    """Turns a skip into a failure unless `skips.tsv` lists it with its reason."""
    if verdict.outcome != "skipped":
        return verdict
    for row in ACCEPTED_SKIPS.read_text(encoding="utf-8").splitlines()[1:]:
        name, reason, _ = row.split("\t")
        if fnmatchcase(verdict.name, name) and fnmatchcase(verdict.reason, reason):
            return verdict
    return Verdict(verdict.name, "failed", f"skipped, which tests/runner/skips.tsv does not allow: {verdict.reason}")


def _skip_reason(output: str) -> str | None:
    found = re.search(r"^skipped: (.+)", output, re.MULTILINE)
    return found[1] if found else None


def _failure(finished: Finished) -> Verdict:
    if finished.timed_out:
        return Verdict(finished.job.name, "failed", f"did not end within {finished.job.deadline_seconds:g} s")
    if finished.status < 0:
        return Verdict(finished.job.name, "failed", f"ended by signal {-finished.status} ({signal.strsignal(-finished.status)})")
    return Verdict(finished.job.name, "failed", f"exit status {finished.status}")
