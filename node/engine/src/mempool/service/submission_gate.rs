//! Rejects most client submissions while the node is above its memory budget.
//!
//! A little still passes for each organisation, because a node can stay above its budget when it is idle, and so
//! can all validators at once. The chain must then remain usable. Only accepted transactions are counted, so
//! nobody can use up an allowance with forged or repeated ones. Peers' transactions are limited before they
//! are verified (`transaction_cache/gossip_allowance.rs`).

use super::MempoolService;
use super::block_space::claim;
use crate::mempool::limits::LONG_ABOVE;
use hashbrown::HashMap;
use quorate_rpc::Rejection;
use quorate_types::transaction::TRANSACTION_BYTES_MAX;
use quorate_types::{OrganisationId, Transaction};
use tokio::sync::watch;

/// The bytes of an organisation's short transactions that pass between two measurements of the memory, and as
/// many of its long ones.
const ALLOWANCE_BYTES: usize = 64 * 1024;
const _: () = assert!(ALLOWANCE_BYTES >= TRANSACTION_BYTES_MAX);

pub(super) struct SubmissionGate {
    /// Whether the node is above its memory budget. Every value that is sent renews the allowances.
    above_budget: watch::Sender<bool>,
    measurements: watch::Receiver<bool>,
    /// The bytes that have passed since the last measurement, by organisation and by whether they were long.
    passed: HashMap<(Option<OrganisationId>, bool), usize>,
    rejected: u64,
}

impl SubmissionGate {
    pub(super) fn new() -> Self {
        let (above_budget, measurements) = watch::channel(false);
        Self { above_budget, measurements, passed: HashMap::new(), rejected: 0 }
    }

    /// Returns whether submissions are limited, and renews the allowances after a measurement.
    fn is_limiting(&mut self) -> bool {
        let is_above_budget = self.measurements.borrow_and_update();
        if is_above_budget.has_changed() {
            self.passed.clear();
        }
        *is_above_budget
    }

    fn reject(&mut self) -> Rejection {
        self.rejected += 1;
        // Logged only at powers of two, so that a flood does not fill the log.
        if self.rejected.is_power_of_two() {
            tracing::warn!(
                rejected = self.rejected,
                "this node is above its memory budget, so it rejects most submissions as busy. Clients can \
                 safely resubmit them. Raise `memory_bytes` if this is frequent"
            );
        }
        Rejection::Busy
    }
}

impl MempoolService {
    /// Returns the channel to which each measurement of the memory reports whether the node is above its budget.
    pub(crate) fn above_budget(&self) -> watch::Sender<bool> {
        self.gate.above_budget.clone()
    }

    /// Inserts a client's transaction, unless the node is short of memory and its organisation's allowance is
    /// used up. An admin's freeze and a governance proposal need no allowance.
    pub(super) fn insert_submitted(&mut self, transaction: Transaction) -> Result<(), Rejection> {
        if !self.gate.is_limiting() || transaction.is_decision() || self.pool.contains(transaction.id()) {
            return self.insert_one(transaction);
        }
        let (claim, bytes) = (claim(&self.tip, &transaction)?, transaction.bytes().len());
        if claim.is_freeze() {
            return self.insert_one(transaction);
        }
        let allowance = (claim.organisation(), bytes > LONG_ABOVE);
        let passed = self.gate.passed.get(&allowance).copied().unwrap_or(0) + bytes;
        if passed > ALLOWANCE_BYTES {
            return Err(self.gate.reject());
        }
        self.insert_one(transaction)?;
        self.gate.passed.insert(allowance, passed);
        Ok(())
    }
}
