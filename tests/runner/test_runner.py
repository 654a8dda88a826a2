"""Checks that the runner never reports a failed, hanging or skipped test as passed, and that it loses no test."""

from __future__ import annotations

import os
import select
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path

from main import parse_arguments
from rust_tests import RustTest
from scheduler import Finished, Job, Scheduler
from tiers import Tier, tier_of
from verdicts import Verdict, judge_check, judge_test

PASSED = "echo 'test result: ok. 1 passed; 0 failed'"


def shell(script: str, name: str = "job", deadline_seconds: float = 60, after: tuple[str, ...] = ()) -> Job:
    """Returns a job that runs a shell script."""
    return Job(name, "step", ["sh", "-c", script], "lane", deadline_seconds, after=after)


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


class Selecting(unittest.TestCase):
    def test_a_new_test_lands_in_a_tier_or_is_reported(self) -> None:
        for reason, tier in [(None, Tier.QUICK), ("needs root", Tier.FULL), ("flaky", Tier.DISABLED)]:
            self.assertIs(tier_of(RustTest("new:lib:test", "test", Path(), Path(), reason)), tier)

    def test_the_two_runs_of_ci_cover_the_full_tier_once(self) -> None:
        quick, rest, full = (parse_arguments(words) for words in ([], ["full", "--without-quick"], ["full"]))
        self.assertEqual({*quick.steps, *rest.steps}, set(full.steps))
        self.assertEqual(set(quick.steps) & set(rest.steps), {"build", "test"})
        self.assertEqual((quick.test_tiers, rest.test_tiers), ({Tier.QUICK}, {Tier.FULL}))
        self.assertEqual(full.test_tiers, {Tier.QUICK, Tier.FULL})

    def test_a_step_that_is_left_out_is_named_in_the_summary(self) -> None:
        selection = parse_arguments(["full", "--except", "release"])
        self.assertEqual(set(parse_arguments(["full"]).steps) - set(selection.steps), {"release"})
        self.assertIn("It left out release.", selection.coverage)
