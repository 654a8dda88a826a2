//! Verifies a node's responses against their proofs.
//!
//! The functions in this module derive the result from the proof, and not from the readable part of the response. If the
//! two differ, they reject the response. The text of a [`ProofError::Other`] names what the proof is really about, because
//! its message starts with "the proof is for".

use crate::block::{BlockAnswer, BlockCall};
use crate::error::{RpcError, Unproven};
use crate::state::{StateAnswer, StateCall};
use quorate_types::proof::{LightClient, Proof, ProofError};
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

/// Derives a state query's result from an already verified proof, and checks the query's `min_height`.
pub(crate) fn replay_state<C: StateCall>(call: &C, proof: &Proof) -> Result<Option<C::Value>, ProofError> {
    let value = call.replay(proof)?;
    check_min_height(call.options().min_height, proof)?;
    Ok(value)
}

/// Checks that a proof's block is not below a state query's `min_height`.
///
/// # Errors
/// Fails if the block is lower.
pub fn check_min_height(min_height: Option<Height>, proof: &Proof) -> Result<(), ProofError> {
    if min_height.is_some_and(|wanted| proof.block.header.height < wanted) {
        return Err(other("a height below the requested min_height"));
    }
    Ok(())
}

/// Returns the error for a response that has no proof.
pub(crate) fn nothing() -> ProofError {
    other("nothing, because the response contains no proof")
}

/// Returns the proven value if the response matches it, as `same` indicates, and an error otherwise.
pub(crate) fn agreed<T>(proven: T, same: bool) -> Result<T, Unproven> {
    if same { Ok(proven) } else { Err(differs().into()) }
}

/// Returns the error for a response whose readable part differs from its proof.
#[must_use]
pub fn differs() -> ProofError {
    other("different data than the response contains")
}

/// Verifies a node's response to a state query. The verified value is `None` if the item is proven not to exist.
///
/// Pass error responses too, because a `not_found` error can contain a proof of absence. The light client `trusted`
/// must already know the validator set of the response's epoch.
///
/// # Errors
/// Returns [`Unproven::Proof`] if the proof is missing, is invalid or does not match the response. Returns
/// [`Unproven::Rpc`] if the node returned an error without a proof.
pub fn check_state<C: StateCall>(
    call: &C,
    answer: Result<C::Answer, RpcError>,
    trusted: &LightClient,
) -> Result<Verified<Option<C::Value>>, Unproven> {
    let (claimed, proof) = match answer {
        Ok(StateAnswer { value, height, timestamp_ms, proof, .. }) => {
            (Some((value, height, timestamp_ms)), proof.ok_or_else(nothing)?)
        }
        Err(error) => (None, error.proof().ok_or(error)?),
    };
    proof.verify(trusted)?;
    let proven = Verified::new(replay_state(call, &proof)?, &proof);
    let same = match (&claimed, &proven.value) {
        (Some((claimed, height, time)), Some(value)) => {
            claimed == value && (*height, *time) == (proven.height, proven.timestamp_ms)
        }
        (None, None) => true,
        _ => false,
    };
    agreed(proven, same)
}

/// Verifies a node's response to a request for a block, a transaction or receipts.
///
/// The light client `trusted` must already know the validator set of the response's epoch. The absence of a block or
/// transaction cannot be proven.
///
/// # Errors
/// Returns [`Unproven::Proof`] if the proof is missing, is invalid or does not match the response.
pub fn check_block<C: BlockCall>(
    call: &C,
    answer: C::Answer,
    trusted: &LightClient,
) -> Result<Verified<C::Value>, Unproven> {
    let BlockAnswer { value: claimed, proof } = answer;
    let proof = proof.ok_or_else(nothing)?;
    proof.verify(trusted)?;
    let proven = Verified::new(call.replay(&proof)?, &proof);
    let same = proven.value == claimed;
    agreed(proven, same)
}
