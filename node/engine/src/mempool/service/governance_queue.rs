//! The governance proposals in the mempool, in the order of their arrival.
//!
//! One validator can sign any number of key rotations, and anyone can wrap a signed proposal in transactions of their own.
//! Each subject therefore has only a few places, and cannot keep other proposals waiting.

use quorate_mempool::Mempool;
use quorate_types::codec::encode;
use quorate_types::decision::Decision;
use quorate_types::{Transaction, TransactionId, ValidatorSet};

/// The maximum number of pending transactions with the same governance proposal that have their account's
/// next nonce. As many again may wait for earlier nonces.
pub(super) const COPIES_MAX: usize = 4;

/// The key by which copies of one governance proposal are grouped. Each group has [`COPIES_MAX`] slots in the
/// mempool.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Subject {
    /// A hash of the governance proposal without the validators' approvals. All key rotations of one
    /// validator have the same hash.
    digest: [u8; 32],
    /// Whether the transaction had its account's next nonce when it arrived.
    is_next: bool,
}

impl Subject {
    /// Returns the key that groups the copies of a transaction's governance proposal, or `None` for any other
    /// transaction.
    pub(super) fn of(transaction: &Transaction, is_next: bool, validators: &ValidatorSet) -> Option<Self> {
        let (decision, _) =
            transaction.body().instructions.iter().find_map(|step| step.instruction.decision())?;
        let bytes = match decision {
            Decision::Parameters(parameters, rules) => encode(&(0_u8, parameters, rules)),
            Decision::Admin(account) => encode(&(1_u8, account)),
            Decision::Seat(change) if change.is_renewal(validators) => encode(&(2_u8, change.leaves)),
            Decision::Seat(change) => encode(&(3_u8, change.leaves, change.card)),
            Decision::Contracts(settings) => encode(&(4_u8, settings)),
        };
        Some(Self { digest: blake3::hash(&bytes).into(), is_next })
    }
}

#[derive(Debug, Default)]
pub(super) struct GovernanceQueue(Vec<(TransactionId, Subject)>);

impl GovernanceQueue {
    /// Adds a transaction that the mempool has accepted, and forgets those that have left the mempool.
    pub(super) fn push(&mut self, id: TransactionId, subject: Subject, pool: &Mempool) {
        self.0.retain(|(other, _)| *other != id && pool.contains(*other));
        self.0.push((id, subject));
    }

    /// Returns the governance proposals that are still in the mempool, the oldest first.
    pub(super) fn waiting<'a>(&'a self, pool: &'a Mempool) -> impl Iterator<Item = &'a Transaction> {
        self.0.iter().filter_map(|(id, _)| pool.get(*id))
    }

    /// Returns the waiting transactions that carry the same governance proposal.
    pub(super) fn copies<'a>(
        &'a self,
        subject: Subject,
        pool: &'a Mempool,
    ) -> impl Iterator<Item = &'a Transaction> {
        self.0.iter().filter(move |(_, other)| *other == subject).filter_map(|(id, _)| pool.get(*id))
    }
}
