"""Prints failures as they happen, the progress, and the summary with the time of each step."""

import time
from collections import Counter, defaultdict
from pathlib import Path

from scheduler import Finished, Scheduler
from verdicts import Verdict, reject_unlisted_skip

PROGRESS_EVERY_SECONDS = 60
FAILURE_LINES_MAX = 200
SLOWEST_SHOWN = 5


class Report:
    """The verdicts and times of a run, by step."""

    def __init__(self, is_strict: bool) -> None:
        self.is_strict = is_strict
        self.started = time.monotonic()
        self.last_progress = self.started
        self.verdicts: dict[str, list[Verdict]] = defaultdict(list)
        self.finished: list[Finished] = []

    def add(self, step: str, verdict: Verdict) -> Verdict:
        """Records a verdict, and returns it. In a strict run, a skip that is not listed becomes a failure."""
        self.verdicts[step].append(reject_unlisted_skip(verdict) if self.is_strict else verdict)
        return self.verdicts[step][-1]

    def add_job(self, finished: Finished, verdicts: list[Verdict]) -> None:
        """Records a job's verdicts. Prints the end of its log if it failed."""
        self.finished.append(finished)
        verdicts = [self.add(finished.job.step, verdict) for verdict in verdicts]
        first = next((verdict for verdict in verdicts if verdict.outcome == "failed"), verdicts[0])
        if first.outcome == "failed":
            lines = [line for line in finished.output().splitlines() if not line.startswith('{"reason":')]
            self._print(f"FAILED {first.name}: {first.reason}. The whole log is in {finished.log}.")
            print("\n".join(f"    {line}" for line in lines[-FAILURE_LINES_MAX:]))
        elif finished.job.name == finished.job.step:
            self._print(f"{first.name} {first.outcome} after {finished.wall_seconds:.0f} s")

    def show_progress(self, scheduler: Scheduler) -> None:
        """Prints the running jobs, at most once a minute."""
        now = time.monotonic()
        if now - self.last_progress >= PROGRESS_EVERY_SECONDS:
            self.last_progress = now
            running = ", ".join(f"{one.job.name} ({now - one.started:.0f} s)" for one in scheduler.running)
            self._print(f"{len(self.finished)} done, {len(scheduler.pending)} waiting, running: {running}")

    def write_times(self, path: Path) -> None:
        """Writes the start, wall time and CPU time of every job as a table, the slowest first."""
        rows = ["start_s\twall_s\tcpu_s\tname"]
        for one in self._slowest_first():
            start = one.started - self.started
            rows.append(f"{start:.1f}\t{one.wall_seconds:.2f}\t{one.cpu_seconds:.2f}\t{one.job.name}")
        path.write_text("\n".join(rows) + "\n")

    def summarize(self, note: str) -> bool:
        """Prints the summary, which ends with the note and the totals. Returns whether nothing failed."""
        print(f"\n== summary: {time.monotonic() - self.started:.0f} s in all, with steps running side by side")
        print(f"{'step':<22}{'result':<9}{'wall':>7}{'CPU':>8}")
        for step, verdicts in self.verdicts.items():
            print(self._step_line(step, verdicts))
        tests = [one for one in self._slowest_first() if one.job.name != one.job.step]
        for one in tests[:SLOWEST_SHOWN]:
            print(f"slow: {one.job.name}: {one.wall_seconds:.0f} s, {one.cpu_seconds:.0f} s of CPU")
        everything = [verdict for verdicts in self.verdicts.values() for verdict in verdicts]
        for outcome, label in (("skipped", "skipped"), ("failed", "FAILED")):
            for verdict in everything:
                if verdict.outcome == outcome:
                    print(f"{label}: {verdict.name}: {verdict.reason}")
        counts = Counter(verdict.outcome for verdict in everything)
        print(note)
        print(f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped")
        return counts["failed"] == 0

    def _step_line(self, step: str, verdicts: list[Verdict]) -> str:
        jobs = [one for one in self.finished if one.job.step == step]
        start = min((one.started for one in jobs), default=0)
        end = max((one.started + one.wall_seconds for one in jobs), default=0)
        cpu = sum(one.cpu_seconds for one in jobs)
        counts = Counter(verdict.outcome for verdict in verdicts)
        result = "FAILED" if counts["failed"] else "passed" if counts["passed"] else "skipped"
        details = ", ".join(f"{outcome}: {count}" for outcome, count in counts.items()) if len(verdicts) > 1 else ""
        return f"{step:<22}{result:<9}{end - start:>5.0f} s{cpu:>6.0f} s  {details}".rstrip()

    def _slowest_first(self) -> list[Finished]:
        return sorted(self.finished, key=lambda one: -one.wall_seconds)

    def _print(self, text: str) -> None:
        minutes, seconds = divmod(int(time.monotonic() - self.started), 60)
        print(f"[{minutes:2}:{seconds:02}] {text}", flush=True)
