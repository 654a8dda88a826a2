//! The channels and shared handles between the executor and the node's other tasks.

use crate::execution::probe_offers::PROBES_MAX;
use crate::mempool::transaction_cache::VerifiedTransactions;
use crate::messages::{Probe, Progress};
use crate::network::transaction_broadcast::Readers;
use crate::runtime::contract_time::ContractTime;
use crate::telemetry::metrics::Metrics;
use quorate_consensus::Input;
use quorate_types::Height;
use std::sync::mpsc::{SyncSender, sync_channel};
use tokio::sync::{mpsc, watch};

/// Insertions of ingest that wait for the executor; ingest then waits too.
pub(crate) const INSERTS_WAITING_MAX: usize = 4;

/// The executor's sending ends of its channels, and the handles that it shares with other tasks.
pub(crate) struct Links {
    pub(crate) core: mpsc::UnboundedSender<Input>,
    pub(crate) committed: watch::Sender<Height>,
    /// The height of the last block that survives a power loss, for block streams.
    pub(crate) durable: watch::Sender<Height>,
    pub(crate) progress: watch::Sender<Progress>,
    pub(crate) probes: mpsc::Sender<Probe>,
    /// For each batch of insertions that ingest has sent.
    pub(crate) inserted: std::sync::mpsc::Receiver<()>,
    /// Nothing in it is verified again.
    pub(crate) known: VerifiedTransactions,
    /// Tracks which peers run a release that can decode a transaction, such as a governance proposal.
    pub(crate) readers: Readers,
    pub(crate) contract_time: ContractTime,
    pub(crate) metrics: Metrics,
}

/// The other ends of [`Links`].
pub(crate) struct Ends {
    pub(crate) committed: watch::Receiver<Height>,
    pub(crate) durable: watch::Receiver<Height>,
    pub(crate) progress: watch::Receiver<Progress>,
    pub(crate) probes: mpsc::Receiver<Probe>,
    pub(crate) inserting: SyncSender<()>,
}

impl Links {
    /// New ones of a ledger at a height.
    pub(crate) fn new(
        core: mpsc::UnboundedSender<Input>,
        height: Height,
        known: VerifiedTransactions,
        readers: Readers,
        metrics: Metrics,
    ) -> (Self, Ends) {
        let (committed, sees_committed) = watch::channel(height);
        let (durable, sees_durable) = watch::channel(Height::ZERO);
        let (progress, sees_progress) = watch::channel(Progress::default());
        let (inserting, inserted) = sync_channel(INSERTS_WAITING_MAX);
        let (probes, sees_probes) = mpsc::channel(2 * PROBES_MAX);
        let ends = Ends {
            committed: sees_committed,
            durable: sees_durable,
            progress: sees_progress,
            probes: sees_probes,
            inserting,
        };
        let contract_time = ContractTime::default();
        (
            Self {
                core,
                committed,
                durable,
                progress,
                probes,
                inserted,
                known,
                readers,
                contract_time,
                metrics,
            },
            ends,
        )
    }
}
