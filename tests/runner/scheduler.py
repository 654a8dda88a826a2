"""Runs commands side by side, each with a log file, a deadline and its own process group."""

import contextlib
import os
import signal
import subprocess
import time
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path

import ports

POLL_SECONDS = 0.01
#: Time between SIGTERM and SIGKILL. Scripts use it to remove their mounts, namespaces and containers.
GRACE_SECONDS = 60


@dataclass
class Job:
    """One command. Its name is unique within a run."""

    name: str
    step: str
    command: list[str]
    #: Each lane limits how many of its jobs run at once. A job starts when all its lanes have room.
    lanes: tuple[str, ...]
    deadline_seconds: float
    nice: int = 0
    #: Names of jobs that must end first. Names that are not part of the run are ignored.
    after: tuple[str, ...] = ()
    environment: Mapping[str, str] = field(default_factory=dict)
    directory: Path | None = None
    #: Whether the job gets a range of free ports, whose first is in `QUORATE_TEST_PORT`.
    has_ports: bool = False


@dataclass
class Finished:
    """The exit status, output and cost of a job. The CPU time includes the child processes that the job waited for."""

    job: Job
    status: int
    timed_out: bool
    log: Path
    started: float
    wall_seconds: float
    cpu_seconds: float

    def output(self) -> str:
        """Returns the job's standard output and standard error."""
        return self.log.read_text(errors="replace")


class Running:
    """A job that has been started."""

    def __init__(self, job: Job, log: Path) -> None:
        self.job = job
        self.log = log
        self.started = time.monotonic()
        self.stopped_at: float | None = None
        environment = {**os.environ, **job.environment}
        self.reservation = None
        if job.has_ports:
            first_port, self.reservation = ports.reserve()
            environment["QUORATE_TEST_PORT"] = str(first_port)
        with log.open("wb") as output:
            self.process = subprocess.Popen(
                job.command,
                cwd=job.directory,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=subprocess.STDOUT,
                preexec_fn=self._prepare_child,  # noqa: PLW1509 (the runner has only one thread)
            )

    def _prepare_child(self) -> None:
        # This is not a new session, because Linux's autogroup scheduling ignores nice values between sessions.
        os.setpgrp()
        os.nice(self.job.nice)

    def send(self, number: signal.Signals) -> None:
        """Sends a signal to the job's process group, if any of its processes is left."""
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.killpg(self.process.pid, number)

    def stop(self) -> None:
        """Asks the job to end. `poll` kills it if it has not ended after the grace period."""
        if self.stopped_at is None:
            self.stopped_at = time.monotonic()
            self.send(signal.SIGTERM)

    def poll(self) -> Finished | None:
        """Enforces the deadline, and returns the result once the job has ended."""
        now = time.monotonic()
        pid, status, usage = os.wait4(self.process.pid, os.WNOHANG)
        if pid == 0:
            if now - self.started > self.job.deadline_seconds:
                self.stop()
            if self.stopped_at is not None and now - self.stopped_at > GRACE_SECONDS:
                self.send(signal.SIGKILL)
            return None
        self.process.returncode = os.waitstatus_to_exitcode(status)
        self.send(signal.SIGKILL)  # Ends the processes that the job left behind.
        if self.reservation:
            self.reservation.close()
        return Finished(
            job=self.job,
            status=self.process.returncode,
            timed_out=self.stopped_at is not None,
            log=self.log,
            started=self.started,
            wall_seconds=now - self.started,
            cpu_seconds=usage.ru_utime + usage.ru_stime,
        )


class Scheduler:
    """Starts jobs in the order in which they were added, as soon as their lanes have room."""

    def __init__(self, lanes: Mapping[str, int], logs: Path) -> None:
        self.lanes = lanes
        self.logs = logs
        self.pending: list[Job] = []
        self.running: list[Running] = []
        #: The jobs that were still running when the run was interrupted.
        self.stopped: list[Finished] = []
        self.started_count = 0
        self.interrupted = False

    def add(self, jobs: Iterable[Job]) -> None:
        """Adds jobs. The callback of `run` may call this too."""
        self.pending.extend(jobs)

    def interrupt(self) -> None:
        """Makes `run` stop all jobs and return. A second call kills them at once. A signal handler may call this."""
        if self.interrupted:
            for running in self.running:
                running.send(signal.SIGKILL)
        self.interrupted = True

    def run(self, on_finished: Callable[[Finished], None], on_tick: Callable[[], None]) -> None:
        """Runs until no job is left. No job outlives this call, even if a callback raises an exception."""
        try:
            self._start_ready_jobs()
            while self.running and not self.interrupted:
                time.sleep(POLL_SECONDS)
                ended = self._collect()
                for finished in ended:
                    on_finished(finished)
                if ended:
                    self._start_ready_jobs()
                on_tick()
            if self.pending and not self.interrupted:
                raise RuntimeError(f"these jobs wait for each other: {[job.name for job in self.pending]}")
        finally:
            for running in self.running:
                running.stop()
            while self.running:
                time.sleep(POLL_SECONDS)
                self.stopped += self._collect()

    def _collect(self) -> list[Finished]:
        polled = [(running, running.poll()) for running in self.running]
        self.running = [running for running, finished in polled if finished is None]
        return [finished for _, finished in polled if finished is not None]

    def _start_ready_jobs(self) -> None:
        unfinished = {job.name for job in self.pending} | {running.job.name for running in self.running}
        busy = Counter(lane for running in self.running for lane in running.job.lanes)
        waiting = []
        for job in self.pending:
            if all(busy[lane] < self.lanes.get(lane, 1) for lane in job.lanes) and unfinished.isdisjoint(job.after):
                self.started_count += 1
                self.running.append(Running(job, self.logs / f"{self.started_count}-{job.step}.log"))
                busy.update(job.lanes)
            else:
                waiting.append(job)
        self.pending = waiting
