//! Replies and committed blocks, with proofs that anyone who knows the validator set can verify.

use crate::message::SealedBlock;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::certificate::CertificateError;
use quorate_types::crypto::{Domain, hash};
use quorate_types::instruction::Instruction;
use quorate_types::merkle::MerkleProof;
use quorate_types::{CertifiedHeader, ChainId, Epoch, Transaction, TransactionId, ValidatorSet};

/// An identifier that matches a submitted operation with its [`Reply`]. It is unique only until the host restarts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Ticket(pub u64);

/// Returns the hash of an operation's transaction id and reply, which is its leaf under the receipts root.
pub(super) fn receipt_hash(id: TransactionId, reply: &[u8]) -> [u8; 32] {
    hash(Domain::Receipt, &(id, reply))
}

/// Returns the bytes of the operation that a transaction carries.
fn operation(transaction: &Transaction) -> &[u8] {
    match transaction.body().instructions.first().map(|step| &step.instruction) {
        Some(Instruction::PutData { value, .. }) => value,
        _ => &[],
    }
}

/// A proof that a quorum of hosts executed an operation and produced a particular reply.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ReplyProof {
    /// The transaction that carries the operation, signed by the host to which it was submitted.
    pub transaction: Transaction,
    /// The header and execution result of the operation's block, with the commit certificate (`block.commit`) that
    /// proves both.
    pub block: CertifiedHeader,
    /// The Merkle proof that the reply is among the replies of the block.
    pub receipt: MerkleProof,
}

impl ReplyProof {
    /// Returns the bytes of the operation.
    #[must_use]
    pub fn operation(&self) -> &[u8] {
        operation(&self.transaction)
    }

    /// Verifies that the hosts in `set` executed [`Self::operation`] on the network `chain` and produced `reply`.
    ///
    /// # Errors
    /// Returns an error if the commit certificate is invalid, or if the proof is for a different operation or
    /// reply.
    pub fn verify(&self, reply: &[u8], set: &ValidatorSet, chain: ChainId) -> Result<(), CertificateError> {
        self.block.verify(Epoch::ZERO, set, chain)?;
        let receipt = receipt_hash(self.transaction.id(), reply);
        if self.receipt.verify(self.block.result.receipts_root, &receipt) {
            Ok(())
        } else {
            Err(CertificateError::Other("reply"))
        }
    }
}

/// The final reply to a submitted operation, with its proof.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reply {
    /// The ticket that [`Host::submit`](super::Host::submit) returned for the operation.
    pub ticket: Ticket,
    /// The bytes that [`Service::execute`](super::Service::execute) returned.
    pub bytes: Vec<u8>,
    /// The proof that a quorum of hosts produced this reply.
    pub proof: ReplyProof,
}

impl Reply {
    /// Verifies this reply against the validator set with [`ReplyProof::verify`].
    ///
    /// # Errors
    /// Returns an error if the commit certificate is invalid, or if the proof is for a different operation or
    /// reply.
    pub fn verify(&self, set: &ValidatorSet, chain: ChainId) -> Result<(), CertificateError> {
        self.proof.verify(&self.bytes, set, chain)
    }
}

/// A committed block with its proof.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Committed {
    /// The block, whose transactions carry the operations.
    pub block: SealedBlock,
    /// The block's header and execution result, with the commit certificate (`proof.commit`) that proves both.
    pub proof: CertifiedHeader,
}

impl Committed {
    /// Returns the block's operations, from all hosts, in execution order.
    pub fn operations(&self) -> impl Iterator<Item = &[u8]> {
        self.block.block().transactions.iter().map(operation)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn golden_receipt_hash() {
        let bytes = [&b"quorate/receipt/1\0"[..], &[5; 32], &3u32.to_le_bytes(), b"yes"].concat();
        assert_eq!(receipt_hash(TransactionId([5; 32]), b"yes"), *blake3::hash(&bytes).as_bytes());
    }
}
