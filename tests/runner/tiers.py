"""Assigns Rust tests to tiers. A test that nothing here matches runs in the quick tier.

The patterns are shell-style globs over test ids, which have the form `crate directory:target:test`. The file
`times.tsv` of a run lists the ids with their times.
"""

from __future__ import annotations

from collections.abc import Iterable
from enum import Enum, auto
from fnmatch import fnmatchcase

from rust_tests import RustTest

#: Tests that only the full tier runs, because they are slow or repeat a quicker test at a larger scale.
FULL_ONLY: list[str] = [
]

#: Tests that start a network of real nodes. Fewer of them run at once, because they depend on time-outs.
CLUSTERS = ["tests:network:*", "tests:service:*", "node*:cluster::*"]

#: Tests that the `release` step repeats against the release binary.
RELEASE_SMOKE = [
    "tests:network:agreement::four_validators_agree_and_prove_their_blocks",
    "tests:network:crashes::a_killed_primary_is_replaced_and_catches_up",
    "tests:network:tools::a_stopped_node_is_verified_exported_imported_and_repaired",
]

#: Ignored tests that the `browser` step runs.
BROWSER = ["tests:network:explorer::*"]


class Tier(Enum):
    """Where a test runs."""

    QUICK = auto()
    FULL = auto()
    #: The test is run by the `browser` step, or it is a command for manual use, such as a long campaign.
    ELSEWHERE = auto()
    #: The test is ignored for another reason. Every run reports it as skipped.
    DISABLED = auto()


def matches(test: RustTest, patterns: Iterable[str]) -> bool:
    """Checks whether any of the patterns matches the test's id."""
    return any(fnmatchcase(test.id, pattern) for pattern in patterns)


def tier_of(test: RustTest) -> Tier:
    """Returns the tier of a test, from the patterns above and the reason in its `#[ignore]` attribute."""
    if test.ignore_reason is None:
        return Tier.FULL if matches(test, FULL_ONLY) else Tier.QUICK
    if test.ignore_reason.startswith("manual: ") or matches(test, BROWSER):
        return Tier.ELSEWHERE
    return Tier.FULL if test.ignore_reason.startswith("needs ") else Tier.DISABLED
