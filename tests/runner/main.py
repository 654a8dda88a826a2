"""Runs Quorate's tests and checks. `tests/run` is the entry point, and docs/internals/testing.md is the guide.

`steps.py` defines the commands. When the test build has ended, `rust_tests.py` finds the tests in its binaries, and
`tiers.py` selects those of the tier. `scheduler.py` runs each command and each test in its own process, `verdicts.py`
judges the results, and `report.py` prints them.
"""

from __future__ import annotations

import argparse
import os
import shutil
import signal
import sys
from dataclasses import dataclass, replace
from pathlib import Path

import tiers
from report import Report
from rust_tests import Build, RustTest, read_build
from scheduler import Finished, Job, Scheduler
from steps import ROOT, STEPS, TARGET, lanes
from tiers import Tier
from verdicts import Verdict, judge_check, judge_test

#: A single Rust test that takes longer than this is stopped and reported as failed.
TEST_DEADLINE_SECONDS = 900
#: The same for a test that compiles a program, and shares the cores with all other steps meanwhile.
COMPILING_TEST_DEADLINE_SECONDS = 2700


@dataclass
class Selection:
    """The steps and tests that the command line selects."""

    #: The name of the directory for this run's logs.
    name: str
    steps: list[str]
    test_tiers: set[Tier]
    #: Only Rust tests whose id contains one of these texts run. An empty list selects all.
    filters: list[str]
    #: The sentence in the summary that states what the run covered.
    coverage: str


def parse_arguments(arguments: list[str]) -> Selection:
    """Reads the command line. Exits with a usage message if it is invalid."""
    headings = {"quick": "the quick tier", "full": "the full tier adds", "named": "only when named"}
    listing = []
    for tier, heading in headings.items():
        listing += [f"\n{heading}:"] + [f"  {name:<22}{s.summary}" for name, s in STEPS.items() if s.tier == tier]
    parser = argparse.ArgumentParser(
        prog="tests/run",
        description="Without arguments, runs the quick tier, which installs nothing.\n"
        "`full` runs both tiers. As root on Debian, it installs the tools that they need.",
        epilog="\n".join(listing),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("steps", nargs="*", metavar="full | STEP", help="the full tier, or single steps")
    parser.add_argument("--without-quick", action="store_true", help="with `full`: leave out the quick tier")
    parser.add_argument(
        "--except", action="append", default=[], dest="left_out", metavar="STEP", help="leave out a step"
    )
    parser.add_argument(
        "--filter", action="append", default=[], metavar="TEXT", help="run only Rust tests whose id contains TEXT"
    )
    options = parser.parse_intermixed_args(arguments)
    named = set(options.steps) - {"full"}
    if unknown := (named | set(options.left_out)) - set(STEPS):
        parser.error(f"there is no step named {', '.join(sorted(unknown))}. --help lists the steps.")
    if options.without_quick and "full" not in options.steps:
        parser.error("--without-quick needs `full`")

    if options.filter and named and "test" not in named and "full" not in options.steps:
        parser.error("--filter selects Rust tests, so it needs the step `test` or a whole tier")

    if options.without_quick:
        name, chosen, coverage = "full", {"full"}, "This run covered the full tier without the quick tier."
    elif "full" in options.steps:
        name, chosen, coverage = "full", {"quick", "full"}, "This run covered the quick and the full tier."
    elif named:
        name, chosen, coverage = "named", set(), "This run covered only the named steps."
    else:
        name, chosen, coverage = "quick", {"quick"}, "This run covered the quick tier. `tests/run full` adds the rest."
    if options.filter:
        coverage = "This run covered only the Rust tests that match the filter."
    steps = named | {step for step in STEPS if STEPS[step].tier in chosen} | ({"test"} if chosen else set())
    if left_out := steps & set(options.left_out):
        steps -= left_out
        coverage += f" It left out {', '.join(sorted(left_out))}."
    if any(STEPS[step].needs_build for step in steps):
        steps.add("build")
    test_tiers = {Tier.QUICK, Tier.FULL} if "test" in named else {Tier[tier.upper()] for tier in chosen}
    return Selection(name, [step for step in STEPS if step in steps], test_tiers, options.filter, coverage)


class Run:
    """One run of the selected steps."""

    def __init__(self, selection: Selection, logs: Path) -> None:
        self.selection = selection
        self.scheduler = Scheduler(lanes(available_cores()), logs)
        self.report = Report()
        self.build = Build([], {})

    def execute(self) -> None:
        """Runs the steps. Those that need the test build are added when it has ended."""
        steps = self.selection.steps
        self.scheduler.add(STEPS[name].job(name, {}) for name in steps if not STEPS[name].needs_build)
        self.scheduler.run(self._on_finished, lambda: self.report.show_progress(self.scheduler))

    def _on_finished(self, finished: Finished) -> None:
        name = finished.job.name
        self.report.add_job(finished, judge_check(finished) if name in STEPS else judge_test(finished))
        succeeded = finished.status == 0 and not finished.timed_out
        if name == "build":
            dependants = [step for step in self.selection.steps if STEPS[step].needs_build]
            if succeeded:
                self._add_after_build(dependants, read_build(finished.output(), ROOT))
            else:
                for step in dependants:
                    self.report.add(step, Verdict(step, "skipped", "the build failed"))
        elif name == "release" and succeeded:
            self._add_release_smoke_tests()

    def _add_after_build(self, steps: list[str], build: Build) -> None:
        self.build = build
        # With these variables, the tests do not call cargo, whose lock another step may hold.
        os.environ["QUORATE_PROGRAM"] = build.artifacts["quorate"]
        os.environ["QUORATE_TEST_SHIM"] = build.artifacts["quorate_shim"]
        self.scheduler.add(STEPS[step].job(step, build.artifacts) for step in steps if step != "test")
        if "test" in steps:
            self._add_tests()

    def _add_tests(self) -> None:
        filters = self.selection.filters or [""]
        jobs = []
        for test in self.build.tests:
            if not any(text in test.id for text in filters):
                continue
            tier = tiers.tier_of(test)
            if tier in self.selection.test_tiers:
                jobs.append(test_job(test))
            elif tier is Tier.DISABLED:
                self.report.add("test", Verdict(test.id, "skipped", test.ignore_reason or ""))
        if not jobs:
            self.report.add("test", Verdict("test", "failed", "no Rust test was selected"))
        self.scheduler.add(jobs)

    def _add_release_smoke_tests(self) -> None:
        for pattern in tiers.RELEASE_SMOKE:
            jobs = [test_job(test) for test in self.build.tests if tiers.matches(test, [pattern])]
            if not jobs:
                self.report.add("release", Verdict(pattern, "failed", "RELEASE_SMOKE names a test that does not exist"))
            for job in jobs:
                environment = {**job.environment, "QUORATE_PROGRAM": str(TARGET / "release" / "quorate")}
                self.scheduler.add([replace(job, name=f"release {job.name}", step="release", environment=environment)])


def test_job(test: RustTest) -> Job:
    """Returns the job that runs one Rust test."""
    compiles = tiers.matches(test, tiers.COMPILING)
    return Job(
        name=test.id,
        step="test",
        command=test.command(),
        lane="clusters" if tiers.matches(test, tiers.CLUSTERS) else "tests",
        deadline_seconds=COMPILING_TEST_DEADLINE_SECONDS if compiles else TEST_DEADLINE_SECONDS,
        after=("tools",) if test.ignore_reason else (),
        environment=test.environment(),
        directory=test.crate,
    )


def available_cores() -> int:
    """Returns the number of cores that this process may use."""
    if sys.platform == "linux":
        return len(os.sched_getaffinity(0))
    return os.cpu_count() or 1


def main() -> int:
    """Runs the selection on the command line, and returns the exit status."""
    selection = parse_arguments(sys.argv[1:])
    os.chdir(ROOT)
    os.environ.update(CARGO_TERM_COLOR="never", RUST_BACKTRACE="1")
    # Every run tries the same cases. A plain `cargo test` draws new ones.
    os.environ.setdefault("PROPTEST_RNG_SEED", "1")
    # Incremental compilation makes a first build much slower, and it saves little time beside that of the tests.
    os.environ.setdefault("CARGO_INCREMENTAL", "0")
    logs = TARGET / "test-logs" / selection.name
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir(parents=True)
    print(f"Steps: {' '.join(selection.steps)}\nLogs and times.tsv: {logs}", flush=True)

    run = Run(selection, logs)
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: run.scheduler.interrupt())
    run.execute()
    run.report.write_times(logs / "times.tsv")
    if run.scheduler.interrupted:
        print("The run was interrupted.")
        return 130
    return 0 if run.report.summarize(selection.coverage) else 1


if __name__ == "__main__":
    sys.exit(main())
