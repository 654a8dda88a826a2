//! The native transaction that wraps an Ethereum transaction (rules C7, C8 in `docs/internals/contracts.md`).

use super::stored_witness::StoredWitness;
use super::{Parts, Transaction, TransactionBody};
use crate::codec::{Bytes, DecodeError};
use crate::contracts::{EthereumTransaction, TRANSACTION_GAS_MAX};
use crate::ids::{Address, ChainId, Height, Nonce};
use crate::instruction::{Instruction, Step};
use std::sync::Arc;

impl Transaction {
    /// Wraps a raw Ethereum transaction that `sender` signed. Each Ethereum transaction has exactly one valid
    /// wrapper on a chain. [`EthereumTransaction::sender`] recovers the sender, and [`Self::verify_signatures`]
    /// verifies it.
    ///
    /// # Errors
    /// Fails if the bytes do not decode, or if the gas limit or the wrapper is too large.
    pub fn wrap_ethereum(chain: ChainId, sender: Address, raw: &[u8]) -> Result<Self, DecodeError> {
        let EthereumTransaction { nonce, gas, .. } = EthereumTransaction::decode(raw)?;
        let step = Instruction::Ethereum { gas, raw: Bytes::new(raw.to_vec())? };
        let body = TransactionBody::new(chain, sender.account(), Nonce(nonce), vec![step])?;
        Self::assemble(body, vec![StoredWitness::Ethereum])
    }

    /// Recovers the sender of a raw Ethereum transaction and wraps it. [`Self::verify_signatures`] then returns true
    /// without recovering the sender again. Returns `None` if the signature is invalid, or lacks a required chain id.
    ///
    /// # Errors
    /// Returns the same errors as [`Self::wrap_ethereum`].
    pub fn recover_ethereum(chain: ChainId, raw: &[u8]) -> Result<Option<Self>, DecodeError> {
        let Some(sender) = valid_sender(&EthereumTransaction::decode(raw)?) else { return Ok(None) };
        let mut wrapper = Self::wrap_ethereum(chain, sender, raw)?;
        if let Some(inner) = Arc::get_mut(&mut wrapper.0) {
            inner.is_recovered = true;
        }
        Ok(Some(wrapper))
    }

    /// Returns the raw Ethereum transaction that this transaction wraps, if any. Its Keccak-256 hash is the hash
    /// that Ethereum tools use.
    #[must_use]
    pub fn ethereum_raw(&self) -> Option<&[u8]> {
        only_step(self.body()).map(|(_, raw)| raw)
    }

    /// Returns the sum of the gas limits of the transaction's contract calls.
    #[must_use]
    pub fn gas_limit(&self) -> u64 {
        gas_limit(self.body())
    }
}

fn gas_limit(body: &TransactionBody) -> u64 {
    body.instructions.iter().filter_map(|step| step.instruction.gas_limit()).fold(0, u64::saturating_add)
}

/// Returns the gas limit and the raw Ethereum transaction, if the body's only instruction is an `ethereum`
/// one that acts for the sender.
fn only_step(body: &TransactionBody) -> Option<(u64, &[u8])> {
    match &*body.instructions {
        [Step { actor: None, instruction: Instruction::Ethereum { gas, raw } }] => Some((*gas, raw)),
        _ => None,
    }
}

/// Rejects a transaction that has an `ethereum` instruction or signature marker without being the plain
/// wrapper of one Ethereum transaction, or whose gas limits add up to too much (C27).
pub(super) fn check_form(Parts { body, witnesses }: &Parts) -> Result<(), DecodeError> {
    let gas = gas_limit(body);
    if gas > TRANSACTION_GAS_MAX {
        return Err(DecodeError(format!(
            "the gas limits of the transaction add up to {gas}, but the limit is {TRANSACTION_GAS_MAX}"
        )));
    }
    let has_step =
        body.instructions.iter().any(|step| matches!(step.instruction, Instruction::Ethereum { .. }));
    let is_wrapper = || {
        only_step(body).is_some()
            && **witnesses == [StoredWitness::Ethereum]
            && (body.valid_until, body.sponsor) == (Height::ZERO, None)
    };
    if (has_step || witnesses.contains(&StoredWitness::Ethereum)) && !is_wrapper() {
        return Err(DecodeError(
            "an Ethereum transaction must be the only step of its wrapper, without an actor, a sponsor, an expiry \
             or another signature"
                .into(),
        ));
    }
    Ok(())
}

/// Returns whether a native transaction matches the Ethereum transaction that it wraps, and its sender signed
/// that transaction.
pub(super) fn verify(body: &TransactionBody) -> bool {
    let Some((gas, raw)) = only_step(body) else { return false };
    EthereumTransaction::decode(raw).is_ok_and(|inner| {
        (inner.nonce, inner.gas) == (body.nonce.0, gas)
            && valid_sender(&inner).map(Address::account) == Some(body.account)
    })
}

fn valid_sender(transaction: &EthereumTransaction<'_>) -> Option<Address> {
    let sender = transaction.has_replay_protection_or_is_keyless().then(|| transaction.sender())?;
    sender.filter(|sender| !sender.is_reserved())
}
