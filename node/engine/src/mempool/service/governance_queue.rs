//! The governance proposals in the mempool, in the order of their arrival.
//!
//! One validator can sign any number of key rotations, and anyone can wrap a signed proposal in transactions of their own.
//! The copies of one proposal therefore get only a few slots in the mempool, and cannot keep other proposals waiting.

use crate::messages::PendingProposal;
use quorate_mempool::Mempool;
use quorate_types::codec::encode;
use quorate_types::decision::GovernanceProposal;
use quorate_types::state::StateReader;
use quorate_types::{Transaction, TransactionId, ValidatorSet};
use std::collections::BTreeSet;
use std::time::Instant;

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
        // The leading number separates the kinds of proposal. `Seat` changes the validator set: `leaves` is the
        // validator that is removed or replaced, and `card` describes the one that joins.
        let bytes = match decision_of(transaction)? {
            GovernanceProposal::Parameters(parameters, rules) => encode(&(0_u8, parameters, rules)),
            GovernanceProposal::Admin(account) => encode(&(1_u8, account)),
            GovernanceProposal::Seat(change) if change.is_key_rotation(validators) => {
                encode(&(2_u8, change.leaves))
            }
            GovernanceProposal::Seat(change) => encode(&(3_u8, change.leaves, change.card)),
            GovernanceProposal::Contracts(settings) => encode(&(4_u8, settings)),
        };
        Some(Self { digest: blake3::hash(&bytes).into(), is_next })
    }
}

fn decision_of(transaction: &Transaction) -> Option<GovernanceProposal<'_>> {
    let mut steps = transaction.body().instructions.iter();
    steps.find_map(|step| step.instruction.decision()).map(|(decision, _)| decision)
}

/// Describes a pending governance proposal for the health report.
fn note(transaction: &Transaction, state: &impl StateReader) -> Option<String> {
    let mut advice = "";
    let purpose = match decision_of(transaction)? {
        GovernanceProposal::Parameters(_, version) if version > state.rules_entry().ok()?.version => {
            advice = " It needs a quorum of validators whose releases support it, and then stops all older \
                      nodes. `quorate validator status` shows the releases.";
            format!("upgrade to protocol version {version}")
        }
        GovernanceProposal::Parameters(..) => "change chain parameters".to_owned(),
        GovernanceProposal::Admin(account) => format!("make {} a chain admin", account.bech32m()),
        GovernanceProposal::Seat(_) => "change a validator or its keys".to_owned(),
        GovernanceProposal::Contracts(_) => "change the contract settings".to_owned(),
    };
    Some(format!(
        "A governance proposal to {purpose} is pending in transaction {}, and takes effect by itself if a \
         block includes it.{advice}",
        transaction.id()
    ))
}

#[derive(Debug)]
struct Entry {
    id: TransactionId,
    subject: Subject,
    arrived: Instant,
}

#[derive(Debug, Default)]
pub(super) struct GovernanceQueue(Vec<Entry>);

impl GovernanceQueue {
    /// Adds a transaction that the mempool has accepted, and forgets those that have left the mempool.
    pub(super) fn push(&mut self, id: TransactionId, subject: Subject, mempool: &Mempool) {
        self.0.retain(|other| other.id != id && mempool.contains(other.id));
        self.0.push(Entry { id, subject, arrived: Instant::now() });
    }

    /// Returns the governance proposals that are still in the mempool, the oldest first.
    pub(super) fn waiting<'a>(&'a self, mempool: &'a Mempool) -> impl Iterator<Item = &'a Transaction> {
        self.0.iter().filter_map(|entry| mempool.get(entry.id))
    }

    /// Describes the oldest copy of each governance proposal that is still in the mempool.
    pub(super) fn describe(&self, mempool: &Mempool, state: &impl StateReader) -> Vec<PendingProposal> {
        let mut described = BTreeSet::new();
        let describe = |entry: &Entry| {
            let transaction = mempool.get(entry.id).filter(|_| described.insert(entry.subject.digest))?;
            Some(PendingProposal { note: note(transaction, state)?, arrived: entry.arrived })
        };
        self.0.iter().filter_map(describe).collect()
    }

    /// Returns the waiting transactions that carry the same governance proposal.
    pub(super) fn copies<'a>(
        &'a self,
        subject: Subject,
        mempool: &'a Mempool,
    ) -> impl Iterator<Item = &'a Transaction> {
        self.0.iter().filter(move |entry| entry.subject == subject).filter_map(|entry| mempool.get(entry.id))
    }
}
