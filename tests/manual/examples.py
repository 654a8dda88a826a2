"""Runs the console examples of the README and the tutorials, and compares their output with the pages.

Each page runs from top to bottom in one Bash shell and an empty directory. docs/internals/testing.md describes the
format of the examples. A devnet uses ports from QUORATE_TEST_PORT, so it does not meet a contributor's own devnet.
"""

import argparse
import contextlib
import os
import re
import select
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from transcript import Example, parse

ROOT = Path(__file__).resolve().parents[2]
BASE_PORT = int(os.environ.get("QUORATE_TEST_PORT", "11000"))
#: These commands keep running, so they are started in the background and their output is read up to `ready`.
DEVNET_COMMANDS = (
    "quorate devnet",
    "quorate devnet --private",
    "quorate devnet --validators 1",
    "cargo run -- devnet",
)
COMMAND_SECONDS = 90
STOP_SECONDS = 30
POLL_SECONDS = 0.2


class ExampleError(Exception):
    """A command failed, did not end, or printed something other than the page shows."""

    def __init__(self, example: Example, problem: str, output: str) -> None:
        expected = "".join(f"{line}\n" for line in example.expected)
        super().__init__(f"{example.line}: {problem}\n$ {example.command}\n-- expected\n{expected}-- printed\n{output}")


class Terminal:
    """The shell of one page, and the devnet that the page starts."""

    def __init__(self, program: Path, scratch: Path) -> None:
        self.directory = scratch / "work"
        self.output = scratch / "output"
        self.devnet_output = scratch / "devnet-output"
        self.devnet: subprocess.Popen[bytes] | None = None
        self.directory.mkdir()
        (scratch / "bin").mkdir()
        (scratch / "bin/quorate").symlink_to(program)
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("QUORATE_")}
        self.environment.update(
            PATH=f"{scratch / 'bin'}{os.pathsep}{os.environ['PATH']}",
            QUORATE_RPC=f"http://127.0.0.1:{BASE_PORT}",
            no_proxy="127.0.0.1",
        )
        # The shell has its own process group, so that `close` can end a command that hangs.
        self.shell = subprocess.Popen(
            ["bash"],
            cwd=self.directory,
            env=self.environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            bufsize=0,
            start_new_session=True,
        )

    def check(self, example: Example) -> None:
        """Runs an example. Raises ExampleError unless it succeeds with the expected output."""
        status, output = self._start_devnet(example) if example.command in DEVNET_COMMANDS else self._run(example)
        if status != 0 or not example.matches(output):
            raise ExampleError(example, f"exit status {status}" if status else "the output differs", output)

    def _run(self, example: Example) -> tuple[int, str]:
        assert self.shell.stdin and self.shell.stdout
        redirections = f"</dev/null >{shlex.quote(str(self.output))} 2>&1"
        self.shell.stdin.write(f"eval {shlex.quote(example.command)} {redirections}; echo $?\n".encode())
        has_ended = select.select([self.shell.stdout], [], [], COMMAND_SECONDS)[0]
        status = self.shell.stdout.readline() if has_ended else b""
        output = self.output.read_text(errors="replace")
        if not status:
            problem = "the shell has exited" if has_ended else f"the command did not end within {COMMAND_SECONDS} s"
            raise ExampleError(example, problem, output)
        return int(status), output

    def _start_devnet(self, example: Example) -> tuple[int, str]:
        self._stop_devnet()
        options = example.command.partition("devnet")[2].split()
        with self.devnet_output.open("wb") as file:
            self.devnet = subprocess.Popen(
                ["quorate", "devnet", "--base-port", str(BASE_PORT), *options],
                cwd=self.directory,
                env=self.environment,
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=subprocess.STDOUT,
            )
        deadline = time.monotonic() + COMMAND_SECONDS
        while True:
            time.sleep(POLL_SECONDS)
            output = self.devnet_output.read_text(errors="replace")
            if ready := re.search(r"^ready.*\n", output, re.MULTILINE):
                return 0, output[: ready.end()]
            if self.devnet.poll() is not None or time.monotonic() >= deadline:
                raise ExampleError(example, "the devnet did not become ready", output)

    def _stop_devnet(self) -> None:
        if self.devnet is None:
            return
        self.devnet.terminate()
        try:
            self.devnet.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            # The validators stop by themselves when the devnet's process has ended.
            self.devnet.kill()
            self.devnet.wait()

    def close(self) -> None:
        """Ends the shell, its commands and the devnet."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.shell.pid, signal.SIGKILL)
        self.shell.communicate()
        self._stop_devnet()


def check_page(program: Path, page: Path, examples: list[Example]) -> bool:
    """Runs the examples of one page, prints the result and returns whether they passed."""
    began = time.monotonic()
    try:
        with tempfile.TemporaryDirectory() as scratch, contextlib.closing(Terminal(program, Path(scratch))) as terminal:
            for example in examples:
                terminal.check(example)
    except ExampleError as error:
        print(f"FAILED at {page}:{error}", flush=True)
        return False
    print(f"{page}: {len(examples)} commands passed in {time.monotonic() - began:.0f} s", flush=True)
    return True


def main() -> int:
    """Checks the pages on the command line, or else the README and all tutorials. Returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path, help="the quorate binary")
    parser.add_argument("pages", type=Path, nargs="*", help="Markdown files [default: the README and the tutorials]")
    options = parser.parse_args()
    if not shutil.which("curl"):
        print("skipped: the tutorials need curl (Debian: apt-get install curl)")
        return 77
    # Exiting by an exception stops the devnet and removes its directory.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit(130))
    tutorials = sorted(ROOT.glob("docs/getting-started/*.md"))
    tutorials += [ROOT / f"docs/building/{name}.md" for name in ("payment-files", "statements", "private-invoice", "bond-register")]
    pages = options.pages or [ROOT / "README.md", *tutorials]
    examples = {page: parse(page.read_text(encoding="utf-8")) for page in pages}
    results = [check_page(options.program.resolve(), page, found) for page, found in examples.items() if found]
    if not results:
        print("none of the pages has a console example")
    return 0 if results and all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
