//! Answers that are believed only as far as their proofs go.
//!
//! What is returned is made from the proof, not from the readable part of the answer; where the two differ, the node lies
//! and the answer is refused.

use crate::block::{BlockAnswer, BlockCall};
use crate::call::Provable;
use crate::error::{RpcError, Unproven};
use crate::state::{StateAnswer, StateCall};
use quorate_types::proof::{LightClient, Proof, ProofError};
use quorate_types::{Height, TimestampMs};

/// Something proven, and when it was so.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verified<T> {
    /// What.
    pub value: T,
    /// The height of the block that proves it.
    pub height: Height,
    /// That block's time: how recent this is, the caller's own clock says.
    pub timestamp_ms: TimestampMs,
}

impl<T> Verified<T> {
    pub(crate) fn new(value: T, proof: &Proof) -> Self {
        let header = &proof.block.header;
        Self { value, height: header.height, timestamp_ms: header.timestamp_ms }
    }
}

#[inline(never)]
fn other(what: &str) -> ProofError {
    ProofError::Other(what.to_owned())
}

/// What a proof that has been verified says to a read of the state.
pub(crate) fn replay_state<C: StateCall>(call: &C, proof: &Proof) -> Result<Option<C::Value>, ProofError> {
    let value = call.replay(proof)?;
    let height = proof.block.header.height;
    if call.options().min_height.is_some_and(|wanted| height < wanted) {
        return Err(other("an older height than was asked for"));
    }
    Ok(value)
}

/// What a proof says to a read of the state, whatever a node says beside it.
fn prove_state<C: StateCall>(
    call: &C,
    proof: &Proof,
    trusted: &LightClient,
) -> Result<Verified<Option<C::Value>>, ProofError> {
    proof.verify(trusted)?;
    Ok(Verified::new(replay_state(call, proof)?, proof))
}

/// What a proof says to a read of something final, whatever a node says beside it.
fn prove_block<C: BlockCall>(
    call: &C,
    proof: &Proof,
    trusted: &LightClient,
) -> Result<Verified<C::Value>, ProofError> {
    proof.verify(trusted)?;
    Ok(Verified::new(call.replay(proof)?, proof))
}

/// An answer without a proof.
pub(crate) fn nothing() -> ProofError {
    other("nothing: there is none")
}

/// An answer that is proven, if it says `same` as its proof.
pub(crate) fn agreed<T>(proven: T, same: bool) -> Result<T, Unproven> {
    if same { Ok(proven) } else { Err(other("something else than the node says").into()) }
}

/// What a node's answer to a read of the state proves; `None`: there is no such thing.
///
/// # Errors
/// [`Unproven::Proof`] when it proves nothing, or something else than the node says; else what the node said.
pub fn check_state<C: StateCall>(
    call: &C,
    answer: Result<C::Answer, RpcError>,
    trusted: &LightClient,
) -> Result<Verified<Option<C::Value>>, Unproven> {
    let (said, proof) = match answer {
        Ok(StateAnswer { value, height, timestamp_ms, proof, .. }) => {
            (Some((value, height, timestamp_ms)), proof.ok_or_else(nothing)?)
        }
        Err(error) => (None, error.proof().ok_or(error)?),
    };
    let proven = prove_state(call, &proof, trusted)?;
    let same = match (&said, &proven.value) {
        (Some((said, height, time)), Some(value)) => {
            said == value && (*height, *time) == (proven.height, proven.timestamp_ms)
        }
        (None, None) => true,
        _ => false,
    };
    agreed(proven, same)
}

/// What a node's answer to a read of a block, a transaction or receipts proves.
///
/// # Errors
/// As [`check_state`]; that there is no such thing cannot be proven.
pub fn check_block<C: BlockCall>(
    call: &C,
    answer: C::Answer,
    trusted: &LightClient,
) -> Result<Verified<C::Value>, Unproven> {
    let (said, proof) = BlockAnswer::split(answer);
    let proof = proof.ok_or_else(nothing)?;
    let proven = prove_block(call, &proof, trusted)?;
    let same = proven.value == said;
    agreed(proven, same)
}
