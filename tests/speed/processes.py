"""Starts and stops the programs under test, and reads their use of CPU time, memory and disk from Linux."""

from __future__ import annotations

import argparse
import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Self

PASSWORD = "open sesame"
MIB = 2**20
#: A program that ignores SIGTERM for this long is killed.
STOP_SECONDS = 120


class Failed(Exception):
    """A measurement that could not be taken, or whose result would be wrong."""


class Sandbox:
    """A temporary directory with the processes that use it. The directory is kept only after a failure."""

    def __init__(self) -> None:
        self.directory = Path(tempfile.mkdtemp(prefix="quorate-speed-"))
        self.started: list[subprocess.Popen[bytes]] = []

    def __enter__(self) -> Self:
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        for process in reversed(self.started):
            stop(process)
        if failure in (None, KeyboardInterrupt):
            shutil.rmtree(self.directory)
        else:
            print(f"the logs and data are in {self.directory}. Delete it when you have read them", file=sys.stderr)

    def spawn(self, name: str, command: Sequence[object]) -> subprocess.Popen[bytes]:
        """Starts a program, which writes to NAME.out and NAME.log and inherits no settings from the environment."""
        environment = {key: value for key, value in os.environ.items() if not key.startswith(("QUORATE_", "ETCD", "CMT"))}
        with (self.directory / f"{name}.out").open("wb") as output, (self.directory / f"{name}.log").open("wb") as log:
            process = subprocess.Popen(list(map(str, command)), stdin=subprocess.DEVNULL, stdout=output, stderr=log, env=environment)
        self.started.append(process)
        return process

    def password_file(self) -> Path:
        """Returns a file with `PASSWORD`, for the relay of a shared folder."""
        path = self.directory / "password"
        path.touch(0o600)
        path.write_text(PASSWORD)
        return path

    def read(self, name: str) -> str:
        """Returns the content of a file in the directory."""
        return (self.directory / name).read_text(errors="replace")

    def wait_for_text(self, process: subprocess.Popen[bytes], name: str, text: str, seconds: float = 120) -> None:
        """Waits until a process has written the text to the named file."""

        def is_written() -> bool:
            has_ended = process.poll() is not None
            if text in self.read(name):
                return True
            if has_ended:
                raise Failed(f"{Path(name).stem} has ended: {cause(self.read(Path(name).stem + '.log'))}")
            return False

        until(f"{text!r} appears in {name}", is_written, seconds)


def cause(output: str) -> str:
    """Returns the last error message in the output of a program that has failed, or else its last five lines."""
    lines = output.strip().splitlines()
    start = max((index for index, line in enumerate(lines) if line.startswith("error:")), default=-5)
    return "\n".join(lines[start:])


def stop(process: subprocess.Popen[bytes]) -> None:
    """Stops a process, and waits for it."""
    process.terminate()
    try:
        process.wait(STOP_SECONDS)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()


def output_of(*command: object) -> str:
    """Runs a program to its end, and returns its standard output."""
    words = list(map(str, command))
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Failed(f"{' '.join(words)} has failed: {cause(done.stdout + done.stderr)}")
    return done.stdout.strip()


def require_free_ports(ports: Iterable[int]) -> None:
    """Fails if a loopback port is in use, so that no load is sent to a program that this script has not started."""
    for port in ports:
        with socket.socket() as probe:
            probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                probe.bind(("127.0.0.1", port))
            except OSError as error:
                raise Failed(f"port {port} is not free ({error}). Choose other ports with --port") from error


def until[T](what: str, attempt: Callable[[], T | None], seconds: float = 60) -> T:
    """Repeats an attempt until its result is true, and returns that result. Network errors count as a false result."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        with suppress(OSError, http.client.HTTPException):
            if found := attempt():
                return found
        time.sleep(0.05)
    raise Failed(f"waited {seconds:.0f} s in vain until {what}")


class Http:
    """A persistent HTTP connection to a loopback port."""

    def __init__(self, port: int, headers: dict[str, str] | None = None) -> None:
        self.headers = headers or {}
        self.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=120)

    def send(self, method: str, path: str, body: bytes | None = None) -> tuple[int, bytes]:
        """Returns the status and the body of the response."""
        try:
            self.connection.request(method, path, body, self.headers)
            response = self.connection.getresponse()
            return response.status, response.read()
        except (OSError, http.client.HTTPException):
            self.connection.close()
            raise

    def json(self, path: str, body: bytes | None = None) -> Any:
        """Sends GET, or POST if there is a body, and returns the decoded response."""
        return json.loads(self.send("POST" if body else "GET", path, body)[1])


@contextmanager
def confined(cores: Iterable[int]) -> Iterator[None]:
    """Confines this thread to the cores for a while. Programs that it starts meanwhile stay confined to them."""
    before = os.sched_getaffinity(0)
    os.sched_setaffinity(0, cores)
    try:
        yield
    finally:
        os.sched_setaffinity(0, before)


def cpu_seconds(pid: int) -> float:
    """Returns the CPU time of a process, including that of its threads that have ended."""
    user, system = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def thread_seconds(pid: int) -> dict[tuple[str, str], float]:
    """Returns the CPU time of each thread of a process, by the thread's name and id."""
    threads = {}
    for task in Path(f"/proc/{pid}/task").iterdir():
        with suppress(FileNotFoundError, ProcessLookupError):
            threads[(task / "comm").read_text().strip(), task.name] = int((task / "schedstat").read_text().split()[0]) / 1e9
    return threads


def memory_bytes(pid: int, field: str) -> int:
    """Returns a size from /proc/PID/status, such as the resident memory `VmRSS` or its highest value `VmHWM`."""
    lines = Path(f"/proc/{pid}/status").read_text().splitlines()
    # A process that is exiting has no memory figures.
    return 1024 * next((int(line.split()[1]) for line in lines if line.startswith(f"{field}:")), 0)


def disk_bytes(directory: Path) -> int:
    """Returns the disk space that is allocated to the files below a directory, which may change meanwhile."""
    total = 0
    for parent, _, names in os.walk(directory):
        for name in names:
            with suppress(FileNotFoundError):
                total += 512 * os.stat(os.path.join(parent, name)).st_blocks
    return total


def machine() -> str:
    """Describes the processor."""
    lines = Path("/proc/cpuinfo").read_text().splitlines()
    model = next((line.split(":", 1)[1].strip() for line in lines if line.startswith("model name")), os.uname().machine)
    return f"{len(os.sched_getaffinity(0))} cores, {model}"


def program(text: str) -> Path:
    """Converts a command-line argument to the absolute path of a program."""
    found = shutil.which(text if os.sep in text or not Path(text).is_file() else f"./{text}")
    if not found:
        raise argparse.ArgumentTypeError(f"{text!r} does not exist or is not executable. Give the path of a program, or a name in PATH")
    return Path(found).resolve()


def run_script(main: Callable[[], None]) -> None:
    """Runs a script so that SIGTERM stops its processes too, and reports a failure without a traceback."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(130)
    except (Failed, OSError, http.client.HTTPException) as error:
        sys.exit(f"FAILED: {error}")
