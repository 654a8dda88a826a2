//! The channels and shared handles between the mempool and the node's other tasks.

use crate::mempool::probe_offers::PROBES_MAX;
use crate::messages::{Probe, Progress};
use crate::network::transaction_broadcast::Readers;
use crate::telemetry::metrics::Metrics;
use quorate_consensus::Input;
use std::sync::mpsc::{SyncSender, sync_channel};
use tokio::sync::{mpsc, watch};

/// The maximum number of batches from the intake thread that are queued for the mempool. The intake thread
/// then blocks.
pub(crate) const INSERTS_WAITING_MAX: usize = 4;

/// The mempool's sending ends of its channels, and the handles that it shares with other tasks.
pub(crate) struct Links {
    pub(crate) core: mpsc::UnboundedSender<Input>,
    pub(crate) progress: watch::Sender<Progress>,
    /// Offers and withdraws probes, the transactions by which the consensus core times how fast the primary proposes.
    pub(crate) probes: mpsc::Sender<Probe>,
    /// Holds one token for each batch of validated transactions that is queued for the mempool. Receiving one
    /// frees a slot.
    pub(crate) inserted: std::sync::mpsc::Receiver<()>,
    /// Tracks which peers run a release that can decode a transaction, such as a governance proposal.
    pub(crate) readers: Readers,
    pub(crate) metrics: Metrics,
}

/// The channel ends that other tasks hold to communicate with the mempool, whose own ends are in [`Links`].
pub(crate) struct MempoolHandles {
    pub(crate) progress: watch::Receiver<Progress>,
    pub(crate) probes: mpsc::Receiver<Probe>,
    pub(crate) inserting: SyncSender<()>,
}

impl Links {
    /// Creates the channels between the mempool and the other tasks, and returns both sets of ends.
    pub(crate) fn new(
        core: mpsc::UnboundedSender<Input>,
        readers: Readers,
        metrics: Metrics,
    ) -> (Self, MempoolHandles) {
        let (progress, sees_progress) = watch::channel(Progress::default());
        let (inserting, inserted) = sync_channel(INSERTS_WAITING_MAX);
        let (probes, sees_probes) = mpsc::channel(2 * PROBES_MAX);
        let ends = MempoolHandles { progress: sees_progress, probes: sees_probes, inserting };
        (Self { core, progress, probes, inserted, readers, metrics }, ends)
    }
}
