"""Checks that the runner never reports a failed, hanging or skipped test as passed, and that it loses no test."""

import contextlib
import io
import os
import select
import tempfile
import unittest
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from unittest import mock

from main import Run
from progress import Progress
from rust_tests import RustTest
from scheduler import Finished, Job, Scheduler
from selection import parse_arguments
from step import Step
from steps import STEPS
from tiers import Tier, tier_of
from verdicts import Verdict, judge_check, judge_test

PASSED = "echo 'test result: ok. 1 passed; 0 failed'"


def shell(script: str, name: str = "job", deadline_seconds: float = 60, after: tuple[str, ...] = ()) -> Job:
    """Returns a job that runs a shell script."""
    return Job(name, "step", ["sh", "-c", script], ("lane",), deadline_seconds, after=after)


def panic(message: str) -> str:
    """Returns a script that prints a Rust panic."""
    return f"echo \"thread 't' (7) panicked at a.rs:1:1:\"; echo '{message}'"


def run(jobs: list[Job], judge: Callable[[Finished], list[Verdict]], at_once: int = 2) -> list[Verdict]:
    """Runs jobs, and returns their verdicts in the order in which they ended."""
    verdicts: list[Verdict] = []
    with tempfile.TemporaryDirectory() as logs:
        scheduler = Scheduler({"lane": at_once}, Path(logs))
        scheduler.add(jobs)
        scheduler.run(lambda finished: verdicts.extend(judge(finished)), lambda: None)
    return verdicts


class Verdicts(unittest.TestCase):
    def test_a_rust_test_passes_only_if_it_ran_to_its_end(self) -> None:
        for script, expected in [
            (PASSED, "passed"),
            ("echo 'test result: ok. 0 passed; 0 failed'", "failed"),
            ("exit 0", "failed"),
            ("kill -9 $$", "failed"),
            (f"{panic('assertion failed')}; exit 101", "failed"),
            (f"{panic('skipped: no root')}; exit 101", "skipped"),
            (f"{panic('skipped: no root')}; {panic('assertion failed')}; exit 101", "failed"),
            (f"echo 'skipped: one part'; {panic('assertion failed')}; exit 101", "failed"),
            (f"echo 'skipped: no root'; {PASSED}", "skipped"),
        ]:
            with self.subTest(script):
                self.assertEqual([verdict.outcome for verdict in run([shell(script)], judge_test)], [expected])

    def test_a_check_reports_what_it_skips_with_the_reason(self) -> None:
        whole = run([shell("echo 'skipped: no Docker'; exit 77")], judge_check)
        self.assertEqual(whole, [Verdict("job", "skipped", "no Docker")])
        part = run([shell("echo 'NFS is skipped: no kernel'")], judge_check)
        self.assertEqual(part, [Verdict("job", "passed"), Verdict("job: NFS", "skipped", "no kernel")])

    def test_the_skips_that_unittest_and_node_only_count_are_reported(self) -> None:
        for line, skips in [("OK (skipped=2)", 1), ("ℹ skipped 1", 1), ("ℹ skipped 0", 0), ("OK", 0)]:
            verdicts = run([shell(f"echo '{line}'")], judge_check)
            self.assertEqual(sum(verdict.outcome == "skipped" for verdict in verdicts), skips, line)

    def test_a_check_fails_on_an_error_or_a_compiler_warning(self) -> None:
        for script in ["echo 'skipped: a part'; exit 1", "echo 'warning: `a` (lib) generated 1 warning'"]:
            with self.subTest(script):
                self.assertEqual(run([shell(script)], judge_check)[0].outcome, "failed")


class Scheduling(unittest.TestCase):
    def test_a_hanging_job_is_stopped_and_named(self) -> None:
        verdicts = run([shell(f"{PASSED}; sleep 600", "hangs", deadline_seconds=0.1)], judge_test)
        self.assertEqual(verdicts, [Verdict("hangs", "failed", "did not end within 0.1 s")])

    def test_processes_that_a_job_leaves_behind_are_ended(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            os.mkfifo(f"{directory}/pipe")
            reader = os.open(f"{directory}/pipe", os.O_RDONLY | os.O_NONBLOCK)
            self.addCleanup(os.close, reader)
            run([shell(f"exec 3>'{directory}/pipe'; sleep 600 &")], judge_check)
            # The pipe reaches its end only when the sleeping process is gone.
            select.select([reader], [], [], 10)
            self.assertEqual(os.read(reader, 1), b"")

    def test_jobs_wait_for_their_lane_and_their_prerequisites(self) -> None:
        slow = shell("sleep 0.1", "first")
        for jobs, at_once in [([slow, shell("true", "second")], 1), ([shell("true", "second", after=("first",)), slow], 2)]:
            self.assertEqual([verdict.name for verdict in run(jobs, judge_check, at_once)], ["first", "second"])

    def test_scripts_that_overlap_get_different_ports(self) -> None:
        jobs = [replace(shell("echo skipped: $QUORATE_TEST_PORT; exit 77", name), has_ports=True) for name in "ab"]
        first, second = (int(verdict.reason) for verdict in run(jobs, judge_check))
        self.assertGreaterEqual(abs(first - second), 500)


class WholeRuns(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.logs = Path(directory.name)

    def execute(self, steps: dict[str, Step], *options: str, state: str = "one") -> tuple[bool, str]:
        """Runs steps that replace the real ones of those names. Returns the result and the output."""
        with mock.patch.dict(STEPS, steps), contextlib.redirect_stdout(io.StringIO()) as output:
            selection = parse_arguments([*steps, *options])
            whole = Run(selection, self.logs, Progress(self.logs / "passed.tsv", state))
            whole.execute()
            return whole.report.summarize(whole.progress.note()), output.getvalue()

    @staticmethod
    def step(script: str, *needs: str) -> Step:
        """Returns a step that runs a shell script."""
        return Step("full", "", f'sh -c "{script}"', lanes=(), needs=needs)

    def test_a_strict_run_accepts_only_listed_skips(self) -> None:
        for name, script, is_listed in [
            ("browser", "echo skipped: no Chromium; exit 77", False),
            ("files", "echo NFS is skipped: no kernel", False),
            ("get-wycheproof", "echo skipped: cannot reach GitHub; exit 77", True),
            ("get-wycheproof", "echo skipped: another reason; exit 77", False),
        ]:
            with self.subTest(script):
                self.assertTrue(self.execute({name: self.step(script)})[0])
                self.assertEqual(self.execute({name: self.step(script)}, "--strict")[0], is_listed)

    def test_a_step_does_not_start_if_a_step_that_it_needs_has_not_passed(self) -> None:
        steps = {"a": self.step("false"), "b": self.step("true", "a"), "c": self.step("true", "b")}
        passed, output = self.execute(steps)
        self.assertFalse(passed)
        self.assertIn("0 passed, 1 failed, 2 skipped", output)

    def test_a_resumed_run_repeats_only_what_has_not_passed(self) -> None:
        self.assertFalse(self.execute({"a": self.step("true"), "b": self.step("false")})[0])
        self.assertFalse(self.execute({"a": self.step("false"), "b": self.step("false")})[0])
        passed, output = self.execute({"a": self.step("false"), "b": self.step("true")}, state="two")
        self.assertTrue(passed)
        self.assertIn("\nWARNING: some of those results are from one, but this run is of two.", output)

    def test_an_interrupted_scheduler_lists_the_jobs_that_it_stopped(self) -> None:
        scheduler = Scheduler({}, self.logs)
        scheduler.add([shell("sleep 600", "hanging")])
        scheduler.run(lambda _: self.fail("the job has ended by itself"), scheduler.interrupt)
        self.assertEqual([(one.job.name, one.log.exists()) for one in scheduler.stopped], [("hanging", True)])


class Selecting(unittest.TestCase):
    def test_a_new_test_lands_in_a_tier_or_is_reported(self) -> None:
        for reason, tier in [(None, Tier.QUICK), ("needs root", Tier.FULL), ("flaky", Tier.DISABLED)]:
            self.assertIs(tier_of(RustTest("new:lib:test", "test", Path(), Path(), reason)), tier)

    def test_each_tier_includes_the_earlier_ones_and_the_last_has_every_step(self) -> None:
        quick, full, everything = (parse_arguments(words) for words in ([], ["full"], ["all"]))
        self.assertTrue(set(quick.steps) < set(full.steps) < set(everything.steps))
        self.assertEqual(everything.steps, list(STEPS))
        self.assertEqual((quick.test_tiers, full.test_tiers), ({Tier.QUICK}, {Tier.QUICK, Tier.FULL}))
        self.assertEqual(quick.packages, [])
        self.assertTrue(everything.is_strict)

    def test_a_tier_is_not_narrowed_by_naming_one_of_its_steps(self) -> None:
        with self.assertRaises(SystemExit), contextlib.redirect_stderr(io.StringIO()) as output:
            parse_arguments(["full", "test"])
        self.assertIn("already includes test", output.getvalue())
        self.assertIn("deny", parse_arguments(["full", "deny"]).steps)

    def test_a_named_step_brings_its_builds_and_packages(self) -> None:
        selection = parse_arguments(["books"])
        self.assertEqual(selection.steps, ["optimised", "tools", "books"])
        self.assertIn("postgresql", selection.packages)

    def test_only_quick_steps_use_the_debug_build(self) -> None:
        for words, profile in [([], "dev"), (["test"], "dev"), (["sim"], "optimised"), (["full"], "optimised")]:
            self.assertEqual(parse_arguments(words).profile, profile, words)

    def test_a_step_that_is_left_out_is_named_in_the_summary(self) -> None:
        selection = parse_arguments(["books", "fmt", "--except", "optimised"])
        self.assertEqual(selection.steps, ["fmt", "tools"])
        self.assertIn("It left out books, optimised.", selection.coverage)
