"""Assigns Rust tests to tiers. A test that nothing here matches runs in the quick tier.

The patterns are shell-style globs over test ids, which have the form `crate directory:target:test`. The file
`times.tsv` of a run lists the ids with their times.
"""

from collections.abc import Iterable
from enum import Enum, auto
from fnmatch import fnmatchcase

from rust_tests import RustTest

#: Tests that only the full tier runs, because they are slow or repeat a quicker test at a larger scale.
FULL_ONLY = [
    # Networks of nodes: repeated faults, sustained load and variants of procedures that the quick tier covers once.
    "tests/network:network:bases::a_store_in_which_sled_computes_for_ever_*",
    "tests/network:network:bases::damage_that_the_scrub_finds_*",
    "tests/network:network:bases::r47_*",
    "tests/network:network:bases::r56_*",
    "tests/network:network:bases::r57_*",
    "tests/network:network:contract_upgrade::a_chain_reaches_version_4_*",
    "tests/network:network:bench::*",
    "tests/network:network:command_checks::renew_*",
    "tests/network:network:contract_load::*",
    "tests/network:network:contract_setup::a_call_that_can_no_longer_run_*",
    "tests/network:network:contract_upgrade::*",
    "tests/network:network:disks::*",
    "tests/network:network:files::a_*",
    "tests/network:network:files::four_eyes_*",
    "tests/network:network:health_reports::*",
    "tests/network:network:payments::as_many_payments_*",
    "tests/network:network:private_data::failures::*",
    "tests/network:network:private_data::recovery::*",
    "tests/network:network:private_data::secrecy::check_4_*",
    "tests/network:network:recovery::a_port_that_is_taken_*",
    "tests/network:network:recovery::r54_*",
    "tests/network:network:seats::r46_keys_are_renewed_*",
    "tests/network:network:seats::r46b_*",
    "tests/network:network:service_lifecycle::an_upgrade_*",
    "tests/network:network:statements::a_statement_that_is_too_large_*",
    "tests/network:network:succession::r49_what_the_survivor_never_saw_*",
    # Storage faults at many positions.
    "chain/ledger:lib:tests::damage::runs_are_whole_after_every_crash_*",
    "tests:integration:bases::r56_r57_machines_come_back_*",
    "tests:integration:damage::crash_images_open_*",
    "tests:integration:damage::rot_in_any_file_*",
    # Long simulations.
    "tests:integration:byzantine::contradictions_are_named",
    "tests:integration:byzantine::each_kind_alone",
    "tests:integration:enumerate::a_share_of_all",
    "tests:integration:sim::six_to_ten_replicas_eight_heights_in_flight",
    "tests:integration:known::two_halves_for_an_hour",
    "tests:integration:mutations::the_model_exposes_*",
    "tests:integration:mutations::those_that_are_found_soon_are_found",
    "tests:integration:schedules::s15_picky_client::r4*",
    "tests:sim:shrink::tests::a_planted_mistake_needs_few_faults",
    # Many mutations of one input.
    "rpc/verifier:integration:lies::*",
    "rpc:integration:http::proofs::every_flipped_byte_*",
    "tests:integration:fuzz::files",
    # A cache that is filled to its limit.
    "node/engine:lib:mempool::transaction_cache::verified::tests::so_many_of_each_*",
]

#: Tests that start a network of real nodes. Fewer of them run at once, because they depend on time-outs.
CLUSTERS = ["tests/network:network:*", "tests:integration:service::*", "node*:cluster::*"]

#: Ignored tests that the `browser` step runs.
BROWSER = ["tests/network:network:explorer::*"]

#: A run fails if one of these patterns matches no test, because a renamed test would silently change its tier or lane.
PATTERNS = (*FULL_ONLY, *CLUSTERS, *BROWSER)

#: The Debian packages for the tests that are ignored because they need another program.
TEST_PACKAGES = ["age", "bubblewrap", "opensc", "openssl", "softhsm2"]


class Tier(Enum):
    """Where a test runs."""

    QUICK = auto()
    FULL = auto()
    #: The test belongs to another step, such as `browser`, or it is a command for manual use, such as a long campaign.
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
