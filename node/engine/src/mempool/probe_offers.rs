//! The transactions that the mempool has offered to the consensus core as probes, which time how fast the
//! primary proposes (R60).

use quorate_types::TransactionId;
use std::time::Instant;

/// The number of pending probe transactions, which time how fast the primary proposes, above which no more
/// are offered to the consensus core.
pub(super) const PROBES_MAX: usize = 128;

#[derive(Default)]
pub(super) struct Probes {
    pub(super) offered: Vec<TransactionId>,
    /// The time before which no further probe is offered.
    pub(super) paused_until: Option<Instant>,
}
