//! Dates each proposal by the time for which its transactions were selected.
//!
//! The consensus core requests a batch of transactions from the mempool, and gives the block the time at which that
//! batch arrives. A transaction can expire in between, so the core is told that it is still the time of the request.

use super::Core;
use crate::messages::{BatchRequest, Job};
use crate::network::link_limits::ValidatorLinks;
use crate::runtime::clock;
use quorate_consensus::Input;
use quorate_types::{BlockHash, Height, TimestampMs};

/// A batch is selected again if the clock has moved further than this since its request, in milliseconds. Backups would
/// reject or delay a block whose time is far from theirs.
const STALE_AFTER_MS: u64 = 10_000;

impl Core {
    pub(super) fn request_batch(&mut self, parent: BlockHash, height: Height) {
        let bytes = ValidatorLinks::of(&self.broadcaster.network, &self.validators).block_bytes();
        let request =
            BatchRequest { parent, height, proposer: self.replica.primary(), clock: clock::now(), bytes };
        self.batches.push_back(request);
        drop(self.executor.send(Job::Batch(request)));
    }

    /// Returns the clock reading for the consensus core's step that takes this input. Returns `None` if the
    /// input is a batch of transactions that was requested too long ago and must be dropped.
    pub(super) fn clock_for(&mut self, input: &Input) -> Option<TimestampMs> {
        let now = clock::now();
        let request = if matches!(input, Input::Batch { .. }) { self.batches.pop_front() } else { None };
        match request {
            None => Some(now),
            Some(request) if now.0.abs_diff(request.clock.0) <= STALE_AFTER_MS => Some(request.clock),
            Some(request) => {
                self.request_batch(request.parent, request.height);
                None
            }
        }
    }
}
