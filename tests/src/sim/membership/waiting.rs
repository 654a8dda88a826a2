//! Changes of seats that wait beside a node's pool. Each is alone in its block, if the chain's own admission lets it in.

use crate::sim::clients::CHAIN;
use quorate_consensus::SealedBlock;
use quorate_ledger::Ledger;
use quorate_types::execution::{Admission, earliest_block_time};
use quorate_types::{BlockHash, TimestampMs, Transaction, TransactionId};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// For how long an admission is taken to stay as it is, milliseconds.
const SAME_FOR_MS: u64 = 4_000;

/// What one node has found out for all of a run: a change's signatures are always real, and would take most of its time.
#[derive(Default)]
pub(super) struct Verdicts {
    /// By transaction and time. Within an epoch nothing else that it depends on changes.
    admitted: BTreeMap<(TransactionId, u64), bool>,
    valid: BTreeSet<BlockHash>,
}

/// Those of one process.
pub(in super::super) struct Waiting {
    changes: Vec<Transaction>,
    /// What a liar proposes, valid or not.
    pub(super) forced: Option<Transaction>,
    /// R40.
    pub(in super::super) excused: BTreeSet<TransactionId>,
    verdicts: Rc<RefCell<Verdicts>>,
}

/// Whether it is meant to end the ledger's epoch.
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

    /// False if it is known, or for another epoch.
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

    /// Those that a child of `parent` could hold, if it were made at this time.
    pub(in super::super) fn ready<'a>(
        &'a self,
        ledger: &'a Ledger,
        parent: BlockHash,
        clock: Option<TimestampMs>,
    ) -> impl Iterator<Item = &'a Transaction> {
        let is_admitted = move |change: &Transaction| {
            let (at, state) = (clock?.max(ledger.timestamp_at(parent)?.next()), ledger.reader_at(parent)?);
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

    /// A block with a change is found valid once for all.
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
