//! A property test that a quorum can always restore the default parameters after any accepted change.

use super::*;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use quorate_types::decision::GovernanceProposal;
use quorate_types::parameters::LIMITS;
use quorate_types::rules::REFILL_SECONDS_MAX;
use quorate_types::validator::fixture::identity_key;

/// The longest wait for a quota, in seconds. The largest quota takes this long at the default rate.
const WAIT_SECONDS: u64 = 1_000_000;
const _: () = assert!(WAIT_SECONDS >= REFILL_SECONDS_MAX);

/// Generates parameters within their allowed ranges. Each keeps its default, takes an end of its
/// range, or has a random order of magnitude.
fn parameters() -> impl Strategy<Value = Parameters> {
    prop::collection::vec((0..6_u8, any::<u64>(), 0..64_u32), LIMITS.len()).prop_map(|choices| {
        let mut fields = serde_json::to_value(Parameters::default()).unwrap();
        for (limits, (kind, random, shift)) in LIMITS.iter().zip(choices) {
            fields[limits.name] = match kind {
                0 => limits.least.into(),
                1 => limits.greatest.into(),
                2 => (random >> shift).clamp(limits.least, limits.greatest).into(),
                _ => continue,
            };
        }
        serde_json::from_value(fields).unwrap()
    })
}

/// Moves each parameter that the `quorate` commands would reject back to its default, so that the others are
/// still tested.
fn accepted(wanted: Parameters, current: &Parameters) -> Parameters {
    let mut fields = serde_json::json!(wanted);
    let defaults = serde_json::json!(Parameters::default());
    loop {
        let parameters: Parameters = serde_json::from_value(fields.clone()).unwrap();
        let Err(error) = check_parameters(2, &parameters).and(parameters.check_change(current)) else {
            return parameters;
        };
        let is_default = fields[error.name] == defaults[error.name];
        let name = if is_default { "timeout_base_ms" } else { error.name };
        assert_ne!(fields[name], defaults[name], "{error}");
        fields[name] = defaults[name].clone();
    }
}

/// Spends the whole work quota (transaction allowance) of the test's sender and of its organisation under
/// these parameters.
fn exhaust_quotas(state: &mut Memory, parameters: &Parameters, now: u64) {
    let mut sender = account(state, TELLER);
    (sender.quota.spent, sender.quota.at) = (1_000 * parameters.account_work_max, TimestampMs(now));
    set_account(state, TELLER, sender);
    let mut bank = state.organisation_entry(organisation(20)).unwrap().unwrap();
    (bank.quota.spent, bank.quota.at) = (1_000 * parameters.organisation_work_max, TimestampMs(now));
    state.0.insert(StateKey::Organisation(organisation(20)), Some(StateValue::Organisation(bank)));
}

/// Commits a governance proposal that sets the chain parameters to `wanted`, in a block at `now`, under the
/// parameters that are in the state.
fn vote(state: &mut Memory, wanted: &Parameters, now: u64) {
    let current = state.parameters().unwrap();
    let decision = GovernanceProposal::Parameters(wanted, 2);
    assert_eq!(wanted.check_change(&current), Ok(()));
    let approve = |validator| {
        decision.approve(CHAIN, ValidatorIndex(validator), TimestampMs(now), &identity_key(validator))
    };
    let approvals = List::new((0..3).map(approve).collect()).unwrap();
    let change = Instruction::SetParameters { parameters: Box::new(wanted.clone()), rules: 2, approvals };
    let block = versioned(state, block_at(now, vec![signed(TELLER, nonce(state, TELLER), vec![change])]));
    assert_eq!(outcome(&execute_with(state, &current, &block)[0]), Ok(()));
    assert_eq!(state.parameters().unwrap(), *wanted);
}

proptest! {
    #![proptest_config(Config { cases: 256, rng_seed: RngSeed::Fixed(41), failure_persistence: None, ..Config::default() })]

    #[test]
    fn a_quorum_can_vote_the_defaults_back_in(votes in prop::collection::vec(parameters(), 1..4)) {
        let mut state = with_protocol_version(2, state());
        let mut now = 2_000;
        state.0.insert(StateKey::Parameters, Some(StateValue::Parameters(Parameters::default())));
        for wanted in votes.into_iter().chain([Parameters::default()]) {
            let current = state.parameters().unwrap();
            let next = accepted(wanted, &current);
            vote(&mut state, &next, now);
            // Consensus needs a time-out that covers a wide-area network, and a chain time near the real time.
            prop_assert!(next.timeout_max_ms >= 30_000 && next.max_ahead_ms <= 30_000 && next.status_ms >= 50);
            // In the worst case, the vote took the last of the old quotas, or the new ones were spent right after it.
            let spent_most = Parameters {
                account_work_max: current.account_work_max.max(next.account_work_max),
                organisation_work_max: current.organisation_work_max.max(next.organisation_work_max),
                ..next
            };
            exhaust_quotas(&mut state, &spent_most, now);
            now += 1_000 * WAIT_SECONDS;
        }
        prop_assert_eq!(state.parameters().unwrap(), Parameters::default());
    }
}
