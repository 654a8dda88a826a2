//! Methods that read the chain parameters, the protocol version and the validator set. In names, a *seat* is a validator,
//! and the *rules* are the protocol version.

use super::page::{PER_PAGE_MAX, first_page, from_one, on_page, per_page};
use super::read::state_call;
use quorate_types::codec::Text;
use quorate_types::ids::ValidatorSetHash;
use quorate_types::parameters::Parameters;
use quorate_types::state::{StateError, StateKey, StateReader, StateValue};
use quorate_types::validator::{ADDRESS_BYTES_MAX, Validator};
use quorate_types::{Epoch, PublicKey, TimestampMs, ValidatorIndex};
use serde::{Deserialize, Serialize};

state_call! {
    /// Returns the chain parameters.
    ConsensusParams = "consensus_params" -> Parameters {}
    named |_this| "record of the chain parameters".to_owned();
    read |_, state, _| state.parameters().map(Some)
}

state_call! {
    /// Returns the protocol version of the next block, and the time at which the last governance proposal took effect.
    Rules = "rules" -> RulesView {}
    named |_this| "record of the protocol version".to_owned();
    read |_, state, _| rules(state).map(Some)
}

state_call! {
    /// Looks up a current validator by its identity key, and returns its index, keys, address and joining time.
    SeatOf = "seat" -> SeatView {
        /// The validator's public identity key.
        identity: PublicKey,
    }
    named |this| format!("validator with the identity key {}", this.identity);
    read |call, state, _| seat(call, state)
}

state_call! {
    /// Returns a page of the validator set that signs the next block.
    Validators = "validators" -> ValidatorsView {
        /// The page number, counted from 1.
        #[serde(default = "first_page", deserialize_with = "from_one")]
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        page: u32,
        /// The number of validators per page, at most 100.
        #[serde(default = "per_page")]
        per_page: u32,
    }
    named |_this| "validator set".to_owned();
    read |call, state, _| validators(call, state)
}

impl Default for Validators {
    fn default() -> Self {
        Self::new(first_page(), PER_PAGE_MAX)
    }
}

/// The chain's protocol version, as returned by `rules`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RulesView {
    /// The protocol version that the next block uses.
    pub version: u16,
    /// The timestamp of the block in which the last governance proposal took effect, in Unix milliseconds, or 0 if
    /// there has been none. Approvals from before this time are no longer valid.
    pub decided_ms: TimestampMs,
}

/// A page of the validator set that signs the next block, as returned by `validators`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ValidatorsView {
    /// The epoch of the validator set.
    pub epoch: Epoch,
    /// The hash of the validator set, to which the previous block's execution result commits.
    pub set_hash: ValidatorSetHash,
    /// The number of signatures that a commit certificate needs.
    pub quorum: u32,
    /// The number of Byzantine validators that the set tolerates (f).
    pub faulty_max: u32,
    /// The total number of validators in the set.
    pub total: u32,
    /// The validators on this page, ordered by index.
    pub validators: Vec<Seat>,
}

/// A validator together with its index in the validator set.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Seat {
    /// The validator's index in the set. It is valid for one epoch only.
    pub index: ValidatorIndex,
    /// The validator's name and public keys.
    #[serde(flatten)]
    pub validator: Validator,
}

/// The details of one validator, as returned by `seat`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SeatView {
    /// The validator's index, name and public keys.
    #[serde(flatten)]
    pub seat: Seat,
    /// The address at which the validator accepts peer connections, or `null` if the address in the genesis document
    /// applies.
    pub address: Option<Text<ADDRESS_BYTES_MAX>>,
    /// The timestamp of the block in which the validator joined the set, in Unix milliseconds, or 0 if it is a genesis
    /// validator.
    pub taken_ms: TimestampMs,
    /// The timestamp of the block in which the validator's current keys took effect, in Unix milliseconds, or 0 if it
    /// has had them since genesis.
    pub changed_ms: TimestampMs,
}

fn rules(state: &impl StateReader) -> Result<RulesView, StateError> {
    let rules = state.rules_entry()?;
    Ok(RulesView { version: rules.version, decided_ms: rules.decided })
}

fn validators(call: &Validators, state: &impl StateReader) -> Result<Option<ValidatorsView>, StateError> {
    let Some(StateValue::Validators(epoch, set)) = state.get(&StateKey::Validators)? else {
        return Ok(None);
    };
    let seats = set.enumerate();
    let seats = seats.map(|(index, validator)| Seat { index, validator: validator.clone() });
    // A validator set has at most 128 members.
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

fn seat(call: &SeatOf, state: &impl StateReader) -> Result<Option<SeatView>, StateError> {
    let (_, set) = state.validators_entry()?;
    let Some((index, validator)) = set.find_by_identity(call.identity) else { return Ok(None) };
    let entry = state.validator_entry(call.identity)?;
    let (taken_ms, changed_ms) =
        entry.as_ref().map(|entry| (entry.taken_ms, entry.changed_ms)).unwrap_or_default();
    let seat = Seat { index, validator: validator.clone() };
    Ok(Some(SeatView { seat, address: entry.map(|entry| entry.address), taken_ms, changed_ms }))
}
