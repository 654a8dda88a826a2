//! Derives the result of a request from a proof whose block the caller has verified.
//!
//! The result never comes from the readable part of a node's response. If the two differ, the response is rejected.

use crate::block::BlockCall;
use crate::state::{StateAnswer, StateCall};
use quorate_types::proof::{Proof, ProofError};
use quorate_types::{Height, TimestampMs};

/// A verified value, with the block that proves it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verified<T> {
    /// The value that was derived from the proof.
    pub value: T,
    /// The height of the block that proves the value.
    pub height: Height,
    /// The timestamp of the block that proves the value, in Unix milliseconds. Compare it with your own clock to check
    /// that the value is recent.
    pub timestamp_ms: TimestampMs,
}

impl<T> Verified<T> {
    /// Pairs a value with the height and time of the block of its proof, which the caller has verified.
    pub fn new(value: T, proof: &Proof) -> Self {
        let header = &proof.block.header;
        Self { value, height: header.height, timestamp_ms: header.timestamp_ms }
    }
}

#[inline(never)]
pub(crate) fn other(what: &str) -> ProofError {
    ProofError::Other(what.to_owned())
}

/// Derives a state query's result from a verified proof. The result is `None` if the item is proven not to exist.
///
/// # Errors
/// Fails if the proof is for another query, or if its block is below the query's `min_height`.
pub fn replay_state<C: StateCall>(call: &C, proof: &Proof) -> Result<Option<C::Value>, ProofError> {
    let value = call.replay(proof)?;
    if call.options().min_height.is_some_and(|wanted| proof.block.header.height < wanted) {
        return Err(other("a height below the requested min_height"));
    }
    Ok(value)
}

/// Returns the error for a response that has no proof.
pub(crate) fn nothing() -> ProofError {
    other("nothing, because the response contains no proof")
}

/// Returns the proven value if the response matches it, as `same` indicates, and an error otherwise.
pub(crate) fn agreed<T>(proven: T, same: bool) -> Result<T, ProofError> {
    if same { Ok(proven) } else { Err(differs()) }
}

/// Returns the error for a response whose readable part differs from its proof.
#[must_use]
pub fn differs() -> ProofError {
    other("different data than the response contains")
}

/// Compares a node's response to a state query with its verified proof. `claimed` is `None` if the node has reported that the
/// item does not exist.
///
/// # Errors
/// Fails in the cases of [`replay_state`], and if the response differs from the proof.
pub fn check_state<C: StateCall>(
    call: &C,
    claimed: Option<StateAnswer<C::Value>>,
    proof: &Proof,
) -> Result<Verified<Option<C::Value>>, ProofError> {
    let proven = Verified::new(replay_state(call, proof)?, proof);
    let same = match claimed {
        Some(StateAnswer { value, height, timestamp_ms, .. }) => {
            proven == Verified { value: Some(value), height, timestamp_ms }
        }
        None => proven.value.is_none(),
    };
    agreed(proven, same)
}

/// Compares the block, header, transaction or receipts that a node has returned with their verified proof.
///
/// # Errors
/// Fails if the proof is for another request, or if `claimed` differs from it.
pub fn check_block<C: BlockCall>(
    call: &C,
    claimed: C::Value,
    proof: &Proof,
) -> Result<Verified<C::Value>, ProofError> {
    let same = call.replay(proof)? == claimed;
    agreed(Verified::new(claimed, proof), same)
}
