"""Runs Quorate's tests and checks. `tests/run` is the entry point, and docs/internals/testing.md is the guide.

`steps.py` lists the steps, and `selection.py` chooses among them. When the test build has ended, `rust_tests.py` finds
the tests in its binaries, and `tiers.py` selects those of the tier. `scheduler.py` runs each command and each test in
its own process, `verdicts.py` judges the results, and `report.py` prints them.
"""

import fcntl
import os
import random
import shutil
import signal
import sys
import time
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

import tiers
from progress import Progress, checkout_state
from report import Report
from rust_tests import Build, RustTest, read_build
from scheduler import Finished, Job, Scheduler
from selection import Selection, parse_arguments
from step import ROOT, TARGET, lanes
from steps import STEPS
from tiers import Tier
from verdicts import Verdict, judge_check, judge_test


class Run:
    """One run of the selected steps."""

    def __init__(self, selection: Selection, logs: Path, progress: Progress) -> None:
        self.selection = selection
        self.progress = progress
        self.scheduler = Scheduler(lanes(available_cores()), logs)
        self.report = Report(selection.is_strict)
        #: The reason why the steps that need a step cannot run, by the name of that step.
        self.obstacles: dict[str, str] = {}

    def execute(self) -> None:
        """Runs the steps. Rust tests are added when the test build has ended."""
        jobs = [STEPS[name].job(name) for name in self.selection.steps if STEPS[name].command]
        profile = ["--profile", self.selection.profile]
        arguments = {"tools": self.selection.packages, "build": profile, "shared-builds": profile}
        self._add(replace(job, command=job.command + arguments.get(job.name, [])) for job in jobs)
        self.scheduler.run(self._on_finished, lambda: self.report.show_progress(self.scheduler))

    def _add(self, jobs: Iterable[Job]) -> None:
        # Builds and installations always run. They are quick if nothing has changed.
        always = {"tools", *(name for step in STEPS.values() for name in step.prerequisites())}
        self.scheduler.add(job for job in jobs if job.name in always or not self.progress.reuse(job.name))
        self._drop_obstructed_jobs()

    def _on_finished(self, finished: Finished) -> None:
        name = finished.job.name
        verdicts = judge_check(finished) if name in STEPS else judge_test(finished)
        self.report.add_job(finished, verdicts)
        if all(verdict.outcome == "passed" for verdict in verdicts):
            self.progress.record(name)
        if finished.status != 0 or finished.timed_out:
            self.obstacles[name] = f"the step {name} did not pass: {verdicts[0].reason}"
            self._drop_obstructed_jobs()
        if name == "build":
            self._add_tests(finished)

    def _drop_obstructed_jobs(self) -> None:
        # A step is listed after those that it needs, so one pass also finds the indirect ones.
        for job in list(self.scheduler.pending):
            # Without `tools`, a job finds out by itself whether its programs are there.
            if reasons := [self.obstacles[name] for name in job.after if name in self.obstacles and name != "tools"]:
                self.scheduler.pending.remove(job)
                self.obstacles[job.name] = reasons[0]
                self.report.add(job.step, Verdict(job.name, "skipped", reasons[0]))

    def _add_tests(self, finished: Finished) -> None:
        steps = [name for name in self.selection.steps if STEPS[name].tests]
        if "build" in self.obstacles:
            for name in steps:
                self.report.add(name, Verdict(name, "skipped", self.obstacles["build"]))
            return
        build = read_build(finished.output(), ROOT)
        # With this variable, the tests do not call cargo, whose lock another step may hold.
        os.environ["QUORATE_PROGRAM"] = build.artifacts["quorate"]
        jobs = [self._test_job(name, test) for name in steps for test in self._select_tests(name, build)]
        if steps and not jobs:
            reason = "no Rust test of this run matches. An id has the form DIRECTORY:PROGRAM:TEST, and #[ignore] can change the tier."
            self.report.add(steps[0], Verdict(steps[0], "failed", reason))
        self._add(jobs)

    def _select_tests(self, step: str, build: Build) -> list[RustTest]:
        for pattern in STEPS[step].tests + (tiers.PATTERNS if step == "test" else ()):
            if not any(tiers.matches(test, [pattern]) for test in build.tests):
                self.report.add(step, Verdict(pattern, "failed", "no test matches this pattern from tiers.py or a list of steps"))
        tests = [test for test in build.tests if tiers.matches(test, STEPS[step].tests)]
        tests = [test for test in tests if any(text in test.id for text in self.selection.filters or [""])]
        if step != "test":
            return tests
        for test in tests:
            if tiers.tier_of(test) is Tier.DISABLED:
                self.report.add(step, Verdict(test.id, "skipped", test.ignore_reason or ""))
        # The slow tests start first, so that no core is idle at the end.
        chosen = [test for test in tests if tiers.tier_of(test) in self.selection.test_tiers]
        return sorted(chosen, key=lambda test: tiers.tier_of(test) is Tier.QUICK)

    def _test_job(self, step: str, test: RustTest) -> Job:
        is_cluster, is_slow = tiers.matches(test, tiers.CLUSTERS), tiers.matches(test, tiers.FULL_ONLY)
        after = [*STEPS[step].prerequisites(), *(["tools"] if test.ignore_reason else [])]
        return Job(
            name=test.id if step == "test" else f"{step} {test.id}",
            step=step,
            command=test.command(),
            lanes=("clusters" if is_cluster else "tests",),
            deadline_seconds=STEPS[step].deadline_seconds,
            nice=5 if is_slow and not is_cluster else 0,
            after=tuple(after),
            environment={**test.environment(), **STEPS[step].variables()},
            directory=test.crate,
        )


def available_cores() -> int:
    """Returns the number of cores that this process may use."""
    if sys.platform == "linux":
        return len(os.sched_getaffinity(0))
    return os.cpu_count() or 1


def lock(file: Path) -> None:
    """Locks a file until this process ends. Exits if another run has locked it."""
    file.parent.mkdir(parents=True, exist_ok=True)
    try:
        fcntl.flock(os.open(file, os.O_CREAT | os.O_WRONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        sys.exit(f"cannot start: another run is writing its logs to {file.with_suffix('')}. Wait until it has ended.")


def random_seed(file: Path) -> str:
    """Draws a seed for the property tests, unless the file has one. A resumed run must repeat the cases that failed."""
    if not file.exists() or not file.read_text().isdigit():
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(str(random.getrandbits(63)))
    return file.read_text()


def main() -> int:
    """Runs the selection on the command line, and returns the exit status."""
    selection = parse_arguments(sys.argv[1:])
    os.chdir(ROOT)
    os.environ.update(CARGO_TERM_COLOR="never", RUST_BACKTRACE="1")
    logs = TARGET / "test-logs" / selection.name
    lock(logs.with_suffix(".lock"))
    if logs.exists() and not selection.resumes:
        # A forgotten --resume must not destroy the results of hours.
        shutil.rmtree(logs.with_suffix(".previous"), ignore_errors=True)
        logs.rename(logs.with_suffix(".previous"))
    elif selection.resumes and not logs.exists():
        sys.exit(f"cannot resume: {logs} has no earlier run. Repeat the command without --resume.")
    seed = os.environ.setdefault("PROPTEST_RNG_SEED", random_seed(logs / "seed") if selection.name == "all" else "1")
    progress = Progress(logs / "passed.tsv", f"{checkout_state()} with the seed {seed}")
    if selection.resumes:
        logs /= time.strftime("resumed-%Y%m%d-%H%M%S")
    logs.mkdir(parents=True, exist_ok=True)
    print(f"Steps: {' '.join(selection.steps)}\nLogs and times.tsv: {logs}", flush=True)
    print(f"Property tests: PROPTEST_RNG_SEED={seed}", flush=True)

    run = Run(selection, logs, progress)
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: run.scheduler.interrupt())
    run.execute()
    run.report.write_times(logs / "times.tsv")
    if run.scheduler.interrupted:
        for one in run.scheduler.stopped:
            print(f"stopped after {one.wall_seconds:.0f} s: {one.job.name}. Its log is in {one.log}.")
        print("The run was interrupted. To continue it, repeat the command with --resume.")
        return 130
    return 0 if run.report.summarize(selection.coverage + progress.note()) else 1


if __name__ == "__main__":
    sys.exit(main())
