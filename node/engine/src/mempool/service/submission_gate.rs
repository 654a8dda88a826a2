//! Rejects most client submissions while the node is above its memory budget.
//!
//! A little still passes for each organisation, because a node can stay above its budget when it is idle, and so
//! can all validators at once. The chain must then remain usable. Only accepted transactions are counted, so
//! nobody can use up an allowance with forged or repeated ones. Peers' transactions are limited before they
//! are verified (`transaction_cache/gossip_allowance.rs`).

use crate::mempool::limits::LONG_ABOVE;
use hashbrown::{HashMap, HashSet};
use quorate_types::transaction::TRANSACTION_BYTES_MAX;
use quorate_types::{AccountId, OrganisationId, Rejection, Transaction};
use tokio::sync::watch;

/// The bytes that an organisation may submit between two measurements of the memory. Its short and its long
/// transactions each have this allowance. The first short transaction of each payer may exceed it by the same amount,
/// so that a flood from a few accounts does not shut out the others.
const ALLOWANCE_BYTES: usize = 64 * 1024;
const _: () = assert!(ALLOWANCE_BYTES >= TRANSACTION_BYTES_MAX);

/// The part of an allowance that a transaction takes if it is accepted.
pub(super) struct Charge {
    /// The organisation, and whether the transaction is long.
    allowance: (Option<OrganisationId>, bool),
    payer: AccountId,
    bytes: usize,
}

pub(super) struct SubmissionGate {
    /// Whether the node is above its memory budget. Every value that is sent renews the allowances.
    pub(super) above_budget: watch::Sender<bool>,
    measurements: watch::Receiver<bool>,
    /// The bytes that have passed since the last measurement, by organisation and by whether they were long.
    passed: HashMap<(Option<OrganisationId>, bool), usize>,
    /// The payers of the transactions that have passed since the last measurement.
    payers: HashSet<AccountId>,
    rejected: u64,
}

impl SubmissionGate {
    pub(super) fn new() -> Self {
        let (above_budget, measurements) = watch::channel(false);
        Self { above_budget, measurements, passed: HashMap::new(), payers: HashSet::new(), rejected: 0 }
    }

    /// Returns whether submissions are limited, and renews the allowances after a measurement.
    pub(super) fn is_limiting(&mut self) -> bool {
        let is_above_budget = self.measurements.borrow_and_update();
        if is_above_budget.has_changed() {
            self.passed.clear();
            self.payers.clear();
        }
        *is_above_budget
    }

    /// Rejects a transaction if the allowance of its payer's organisation has no room for it.
    pub(super) fn check(
        &mut self,
        organisation: Option<OrganisationId>,
        transaction: &Transaction,
    ) -> Result<Charge, Rejection> {
        let body = transaction.body();
        let bytes = transaction.bytes().len();
        let payer = body.sponsor.unwrap_or(body.account);
        let is_long = bytes > LONG_ABOVE;
        let reserve = if is_long || self.payers.contains(&payer) { 0 } else { ALLOWANCE_BYTES };
        let allowance = (organisation, is_long);
        if self.passed.get(&allowance).copied().unwrap_or(0) + bytes <= ALLOWANCE_BYTES + reserve {
            return Ok(Charge { allowance, payer, bytes });
        }
        self.rejected += 1;
        // Logged only at powers of 16, so that a flood does not fill the log.
        if self.rejected == 16_u64.pow(self.rejected.ilog(16)) {
            tracing::warn!(
                rejected = self.rejected,
                "this node is above its memory budget, so it rejects most submissions as busy. Clients can \
                 safely resubmit them. Raise `memory_bytes` if this is frequent"
            );
        }
        Err(Rejection::Busy)
    }

    /// Charges an accepted transaction to its organisation's allowance.
    pub(super) fn charge(&mut self, Charge { allowance, payer, bytes }: Charge) {
        *self.passed.entry(allowance).or_default() += bytes;
        self.payers.insert(payer);
    }
}
