//! What the validators decide: parameters, rules, and their own seats.

use super::page::{PER_PAGE_MAX, first_page, from_one, on_page, per_page};
use super::read::{After, state_call};
use quorate_types::codec::Text;
use quorate_types::ids::ValidatorSetHash;
use quorate_types::parameters::Parameters;
use quorate_types::state::{StateError, StateKey, StateReader, StateValue};
use quorate_types::validator::{ADDRESS_BYTES_MAX, Validator};
use quorate_types::{Epoch, PublicKey, TimestampMs, ValidatorIndex};
use serde::{Deserialize, Serialize};

state_call! {
    /// The chain's parameters.
    ConsensusParams = "consensus_params" -> Parameters {}
    named |_this| "set of parameters".to_owned();
    read parameters
}

state_call! {
    /// The version of the chain's rules, by which the next block is made, and when the validators decided something last.
    Rules = "rules" -> RulesView {}
    named |_this| "set of rules".to_owned();
    read rules
}

state_call! {
    /// A member's seat among the validators: since when it has that, and its keys.
    SeatOf = "seat" -> SeatView {
        /// Its identity key.
        identity: PublicKey,
    }
    named |this| format!("seat of {}", this.identity);
    read seat
}

state_call! {
    /// The validators that certify the next height, a page of them.
    Validators = "validators" -> ValidatorsView {
        /// Which page, from 1.
        #[serde(default = "first_page", deserialize_with = "from_one")]
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        page: u32,
        /// How many on a page, at most 100.
        #[serde(default = "per_page")]
        per_page: u32,
    }
    named |_this| "set of validators".to_owned();
    read validators
}

impl Default for Validators {
    fn default() -> Self {
        Self::new(first_page(), PER_PAGE_MAX)
    }
}

/// Of `rules`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RulesView {
    /// The version, as the next block's header has it.
    pub version: u16,
    /// The time of the block with the validators' last decision; approvals from before count no more. 0: there was none.
    pub decided_ms: TimestampMs,
}

/// Of `validators`: the set of the next height.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ValidatorsView {
    /// Its epoch.
    pub epoch: Epoch,
    /// Its hash, which the result before it binds.
    pub set_hash: ValidatorSetHash,
    /// Signatures of a certificate.
    pub quorum: u32,
    /// Faulty validators that are survived.
    pub faulty_max: u32,
    /// How many seats there are.
    pub total: u32,
    /// The seats of this page, in order.
    pub validators: Vec<Seat>,
}

/// A seat and its index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Seat {
    /// Its index.
    pub index: ValidatorIndex,
    /// Who has it.
    #[serde(flatten)]
    pub validator: Validator,
}

/// Of `seat`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SeatView {
    /// Its index, and who has it.
    #[serde(flatten)]
    pub seat: Seat,
    /// Where its node listens for peers; `null`: where the genesis document says.
    pub address: Option<Text<ADDRESS_BYTES_MAX>>,
    /// When it got the seat: the time of that block. 0 is genesis.
    pub taken_ms: TimestampMs,
    /// When it got the keys that it has. 0 is genesis.
    pub changed_ms: TimestampMs,
}

fn parameters<S: StateReader>(
    _: &ConsensusParams,
    state: &S,
    _: After,
) -> Result<Option<Parameters>, StateError> {
    state.parameters().map(Some)
}

fn rules<S: StateReader>(_: &Rules, state: &S, _: After) -> Result<Option<RulesView>, StateError> {
    let rules = state.rules_entry()?;
    Ok(Some(RulesView { version: rules.version, decided_ms: rules.decided }))
}

fn validators<S: StateReader>(
    call: &Validators,
    state: &S,
    _: After,
) -> Result<Option<ValidatorsView>, StateError> {
    let Some(StateValue::Validators(epoch, set)) = state.get(&StateKey::Validators)? else {
        return Ok(None);
    };
    let seats = set.seats();
    let seats = seats.map(|(index, validator)| Seat { index, validator: validator.clone() });
    // A set has at most 128 seats.
    let count = |n: usize| u32::try_from(n).unwrap_or(u32::MAX);
    Ok(Some(ValidatorsView {
        epoch,
        set_hash: set.hash(),
        quorum: count(set.quorum().q()),
        faulty_max: count(set.quorum().f()),
        total: count(set.validators().len()),
        validators: on_page(seats, call.page, call.per_page),
    }))
}

fn seat<S: StateReader>(call: &SeatOf, state: &S, _: After) -> Result<Option<SeatView>, StateError> {
    let (_, set) = state.validators_entry()?;
    let Some((index, validator)) = set.seat_of(call.identity) else { return Ok(None) };
    let entry = state.seat_entry(call.identity)?;
    let (taken_ms, changed_ms) =
        entry.as_ref().map(|entry| (entry.taken_ms, entry.changed_ms)).unwrap_or_default();
    let seat = Seat { index, validator: validator.clone() };
    Ok(Some(SeatView { seat, address: entry.map(|entry| entry.address), taken_ms, changed_ms }))
}
