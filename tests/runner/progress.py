"""Records which jobs have passed, so that `--resume` can continue an interrupted or failed run."""

import hashlib
import shutil
import subprocess
from pathlib import Path


def checkout_state() -> str:
    """Returns the commit, and a digest of the uncommitted changes if there are any."""
    if not shutil.which("git"):
        return "an unknown commit"

    def git(*arguments: str) -> str:
        return subprocess.run(["git", *arguments], capture_output=True, errors="replace", check=False).stdout

    commit = git("rev-parse", "--short", "HEAD").strip() or "an unknown commit"
    changes = git("diff", "HEAD")
    if untracked := git("ls-files", "-z", "--others", "--exclude-standard").split("\0")[:-1]:
        changes += f"{untracked} {git('hash-object', '--', *untracked)}"
    return f"{commit} (uncommitted changes {hashlib.sha256(changes.encode()).hexdigest()[:7]})" if changes else commit


class Progress:
    """A file with one line for each job that has passed, which names the job and the state of the checkout."""

    def __init__(self, path: Path, state: str) -> None:
        self.path, self.state = path, state
        lines = path.read_text().splitlines() if path.exists() else []
        #: The jobs that passed before this run, each with the state of the checkout at that time.
        self.earlier = dict(line.split("\t", 1) for line in lines if "\t" in line)
        self.reused: list[str] = []

    def record(self, name: str) -> None:
        """Records that a job has passed."""
        with self.path.open("a") as file:
            file.write(f"{name}\t{self.state}\n")

    def reuse(self, name: str) -> bool:
        """Checks whether a job passed before this run, and if so counts it for `note`."""
        if name in self.earlier:
            self.reused.append(name)
        return name in self.earlier

    def note(self) -> str:
        """Returns a sentence for the summary about the results that were taken from earlier runs."""
        if not self.reused:
            return ""
        text = f" It took {len(self.reused)} of its results from earlier runs"
        if others := sorted({self.earlier[name] for name in self.reused} - {self.state}):
            return f"{text}.\nWARNING: some of those results are from {', '.join(others)}, but this run is of {self.state}."
        return f"{text} of the same checkout."
