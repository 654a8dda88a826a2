//! Pending validator set changes, which are kept next to a node's mempool. Each gets a block of its own, if
//! the chain's admission check accepts it.

use crate::sim::clients::CHAIN;
use quorate_chain::{Admission, earliest_block_time};
use quorate_consensus::SealedBlock;
use quorate_ledger::Ledger;
use quorate_types::{BlockHash, TimestampMs, Transaction, TransactionId};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// How long the result of the check whether a validator set change may enter a block is cached, in
/// milliseconds.
const SAME_FOR_MS: u64 = 4_000;

/// Validation results that all nodes of a run share. Validator set changes always have real signatures, whose
/// verification would otherwise dominate the run time.
#[derive(Default)]
pub(super) struct Verdicts {
    /// Whether a validator set change may enter a block, by transaction and time. The other inputs of that
    /// check do not change within an epoch.
    admitted: BTreeMap<(TransactionId, u64), bool>,
    valid: BTreeSet<BlockHash>,
}

/// The pending validator set changes of one running node.
pub(in super::super) struct Waiting {
    changes: Vec<Transaction>,
    /// A validator set change that a Byzantine primary proposes even if it is invalid.
    pub(super) forced: Option<Transaction>,
    /// Validator set changes whose omission no longer counts as censorship by the primary (R40).
    pub(in super::super) excused: BTreeSet<TransactionId>,
    verdicts: Rc<RefCell<Verdicts>>,
}

/// Returns whether a validator set change is meant to end the ledger's current epoch.
fn is_due(change: &Transaction, ledger: &Ledger) -> bool {
    change.body().nonce.0 == ledger.tip().epoch.0
}

impl Waiting {
    pub(super) const fn new(verdicts: Rc<RefCell<Verdicts>>) -> Self {
        Self { changes: Vec::new(), forced: None, excused: BTreeSet::new(), verdicts }
    }

    pub(in super::super) fn all(&self) -> &[Transaction] {
        &self.changes
    }

    /// Adds a pending validator set change. Returns false if it is already known or is for another epoch.
    pub(in super::super) fn insert(&mut self, ledger: &Ledger, change: &Transaction) -> bool {
        let is_new = is_due(change, ledger) && !self.changes.contains(change);
        self.changes.extend(is_new.then(|| change.clone()));
        is_new
    }

    pub(in super::super) fn excuse(&mut self, id: TransactionId) {
        self.excused.extend(self.changes.iter().map(Transaction::id).find(|other| *other == id));
    }

    pub(in super::super) fn committed(&mut self, ledger: &Ledger) {
        self.changes.retain(|change| is_due(change, ledger));
        self.forced.take_if(|change| !is_due(change, ledger));
    }

    /// Returns the pending validator set changes that a child of `parent` could include at the time `clock`.
    pub(in super::super) fn ready<'a>(
        &'a self,
        ledger: &'a Ledger,
        parent: BlockHash,
        clock: Option<TimestampMs>,
    ) -> impl Iterator<Item = &'a Transaction> {
        let is_admitted = move |change: &Transaction| {
            let at = clock?.max(ledger.state_after(parent)?.block().timestamp_ms.next());
            let state = ledger.reader_at(parent)?;
            // Like the node, an honest primary waits for the time of the approvals (R53).
            if earliest_block_time(change) > at {
                return Some(false);
            }
            let admit = || Admission::new(&state, ledger.parameters(), at).on(CHAIN).admit(change).is_ok();
            Some(
                *self
                    .verdicts
                    .borrow_mut()
                    .admitted
                    .entry((change.id(), at.0 / SAME_FOR_MS))
                    .or_insert_with(admit),
            )
        };
        self.forced.iter().chain(self.changes.iter().filter(move |change| is_admitted(change) == Some(true)))
    }

    /// Validates a block, caching the result for all nodes if it is a valid block with a validator set
    /// change.
    pub(in super::super) fn validate(
        &self,
        block: &SealedBlock,
        validate: impl FnOnce() -> Result<(), String>,
    ) -> Result<(), String> {
        let valid = &mut self.verdicts.borrow_mut().valid;
        if !valid.contains(&block.hash()) {
            validate()?;
            valid.extend(
                block.block().transactions.iter().any(Transaction::is_decision).then(|| block.hash()),
            );
        }
        Ok(())
    }
}
