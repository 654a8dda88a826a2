"""Reads the command line of `tests/run`."""

import argparse
from collections.abc import Iterable
from dataclasses import dataclass

from steps import STEPS
from tiers import TEST_PACKAGES, Tier

#: Each tier includes the earlier ones.
TIERS = ("quick", "full", "all")
HEADINGS = {"quick": "the quick tier", "full": "the full tier adds", "all": "`all` adds"}
COVERAGE = {
    "quick": "This run covered the quick tier. `tests/run full` adds what CI runs.",
    "full": "This run covered the full tier. `tests/run all` adds the slow steps.",
    "all": "This run covered all steps.",
    "named": "This run covered only the named steps.",
}


@dataclass
class Selection:
    """The steps and tests that the command line selects."""

    #: The tier, or `named`. The directory of the run's logs has this name.
    name: str
    steps: list[str]
    #: Cargo's profile for the step `build`. A run has only one, so that it compiles each library once.
    profile: str
    test_tiers: set[Tier]
    #: Only Rust tests whose id contains one of these texts run. An empty list selects all.
    filters: list[str]
    #: The Debian packages that the step `tools` installs.
    packages: list[str]
    #: The sentence in the summary that states what the run covered.
    coverage: str
    #: Whether a skip that `skips.tsv` does not list is a failure.
    is_strict: bool
    resumes: bool


def parser() -> argparse.ArgumentParser:
    """Returns the parser of the command line, whose help lists all steps."""
    listing = []
    for tier, heading in HEADINGS.items():
        listing += [f"\n{heading}:"] + [f"  {name:<22}{step.summary}" for name, step in STEPS.items() if step.tier == tier]
    result = argparse.ArgumentParser(
        prog="tests/run",
        description="Without arguments, runs the quick tier, which installs nothing.\n"
        "The other tiers install the tools that they need, including system packages if you are root on Debian.",
        epilog="\n".join(listing),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = result.add_argument
    add("steps", nargs="*", metavar="quick | full | all | STEP", help="a tier, or single steps with their prerequisites")
    add("--except", action="append", default=[], dest="left_out", metavar="STEP", help="leave out a step, and those that need it")
    add("--filter", action="append", default=[], metavar="TEXT", help="run only Rust tests whose id contains TEXT (repeatable)")
    add("--strict", action="store_true", help="fail on a skip that tests/runner/skips.tsv does not list, as `all` always does")
    add("--resume", action="store_true", help="continue the last run of this tier or of named steps, without the steps and tests that have passed")
    return result


def with_prerequisites(steps: Iterable[str]) -> set[str]:
    """Returns the steps and everything that they need, directly or indirectly."""
    return {name for step in steps for name in (step, *with_prerequisites(STEPS[step].prerequisites()))}


def parse_arguments(arguments: list[str]) -> Selection:
    """Reads the command line. Exits with a usage message if it is invalid."""
    options = parser().parse_intermixed_args(arguments)
    named = set(options.steps) - set(TIERS)
    if unknown := (named | set(options.left_out)) - set(STEPS):
        parser().error(f"there is no step named {', '.join(sorted(unknown))}. --help lists the steps.")
    tier = max(set(options.steps) & set(TIERS), key=TIERS.index, default="named" if named else "quick")
    included = () if tier == "named" else TIERS[: TIERS.index(tier) + 1]
    steps_of_tier = {name for name, step in STEPS.items() if step.tier in included}
    if repeated := ", ".join(sorted(named & steps_of_tier)):
        parser().error(f"`{tier}` already includes {repeated}. Name either the tier or the step.")
    steps = with_prerequisites(named | steps_of_tier)
    if options.filter and not any(STEPS[step].tests for step in steps):
        parser().error("--filter selects Rust tests, so it needs the step `test` or a whole tier")

    coverage = "This run covered only the Rust tests that match the filter." if options.filter else COVERAGE[tier]
    test_tiers = {Tier.QUICK} if tier == "quick" else {Tier.QUICK, Tier.FULL}
    packages = {package for step in steps for package in STEPS[step].packages.split()}
    if "tools" in steps:
        packages.update(TEST_PACKAGES)
    if packages:
        steps.add("tools")
    if left_out := {step for step in steps if with_prerequisites([step]) & set(options.left_out)}:
        steps -= left_out
        coverage += f" It left out {', '.join(sorted(left_out))}."
    if not steps:
        parser().error("--except leaves no step to run")
    return Selection(
        name=tier,
        steps=[step for step in STEPS if step in steps],
        profile="dev" if all(STEPS[step].tier == "quick" for step in steps) else "optimised",
        test_tiers=test_tiers,
        filters=options.filter,
        packages=sorted(packages),
        coverage=coverage,
        is_strict=options.strict or tier == "all",
        resumes=options.resume,
    )
