"""Defines what a step is, and the lanes that limit how many jobs run at once. `steps.py` lists the steps."""

import os
import re
import shlex
from dataclasses import dataclass, field
from pathlib import Path
from typing import Literal

from scheduler import Job

ROOT = Path(__file__).resolve().parents[2]
TARGET = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")

BROWSER = "chromium chromium-driver fonts-dejavu-core"
SDK_PACKAGES = f"{BROWSER} curl g++ jq make opensc openssl softhsm2 xxd"

#: The commit of the release from which a network can upgrade node by node.
PREVIOUS_RELEASE = "a008312d"

#: The placeholders in a step's command and environment, each with its value and the step that builds it.
ARTIFACTS = {
    "optimised": (TARGET / "optimised/quorate", "optimised"),
    "examples": (TARGET / "optimised/examples", "build"),
    "sim": (TARGET / "optimised/sim", "build"),
    "simulate": (TARGET / "optimised/simulate", "build"),
    "release": (TARGET / "release/quorate", "release"),
    "previous": (TARGET / "releases/previous/quorate", "build-previous"),
    "wycheproof": (TARGET / "checkouts/wycheproof", "get-wycheproof"),
    "execution-apis": (TARGET / "checkouts/execution-apis", "get-execution-apis"),
}


def lanes(cores: int) -> dict[str, int]:
    """Returns how many jobs of each lane run at once. A lane that is not listed takes one job at a time."""
    return {
        # Scripts wait for much of their time.
        "scripts": max(2, cores // 2),
        # More busy networks at once would make their timeouts expire, so the heaviest scripts count here too.
        "clusters": max(2, cores // 2),
        # The extra jobs keep the cores busy while other tests wait for a timeout or a disk.
        "tests": cores + 2,
    }


@dataclass(frozen=True)
class Step:
    """A named part of a run. It is either a command or a set of Rust tests."""

    #: The smallest tier that includes the step.
    tier: Literal["quick", "full", "all"]
    summary: str
    command: str = ""
    #: Patterns of the Rust tests that the step consists of, which may include ignored tests.
    tests: tuple[str, ...] = ()
    #: The job takes a place in each of these lanes. Steps that share a directory or a server share a lane.
    lanes: tuple[str, ...] = ("scripts",)
    #: The steps that must pass first, besides those that build the placeholders. They are added to the run.
    needs: tuple[str, ...] = ()
    #: The Debian packages that the step `tools` installs for this one, separated by spaces.
    packages: str = ""
    #: Work that only needs CPU time gets a higher value, so that it does not delay tests with timeouts.
    nice: int = 0
    deadline_seconds: int = 1800
    environment: dict[str, str] = field(default_factory=dict)

    def prerequisites(self) -> tuple[str, ...]:
        """Returns the steps that must pass before this one starts."""
        text = " ".join([self.command, *self.environment.values()])
        builders = [builder for name, (_, builder) in ARTIFACTS.items() if f"{{{name}}}" in text]
        return (*self.needs, *builders, *(["build"] if self.tests else []))

    def variables(self) -> dict[str, str]:
        """Returns the step's environment variables, with paths in place of the placeholders."""
        return {name: _fill(value) for name, value in self.environment.items()}

    def job(self, name: str) -> Job:
        """Returns the job that runs the step's command."""
        return Job(
            name=name,
            step=name,
            command=[_fill(word) for word in shlex.split(self.command)],
            lanes=self.lanes,
            deadline_seconds=self.deadline_seconds,
            nice=self.nice,
            after=(*self.prerequisites(), *(["tools"] if self.packages else [])),
            environment=self.variables(),
            has_ports="scripts" in self.lanes,
        )


def _fill(text: str) -> str:
    return re.sub(r"\{(.+?)\}", lambda placeholder: str(ARTIFACTS[placeholder[1]][0]), text)
