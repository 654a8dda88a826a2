//! The engine's Prometheus metrics: stage durations, batch sizes, queue lengths and traffic.
//!
//! `docs/reference/metrics.md` is generated from this file and from the API server's metrics.

use super::contract_metrics::{ContractMetrics, EngineFaults};
use super::damage_metrics::DamageMetrics;
use super::memory_metrics::MemoryMetrics;
use super::metric_set::metric_set;
use super::network_metrics;
use super::protocol_metrics::ProtocolMetrics;
use super::store_metrics::StoreMetrics;
use super::webhook_metrics::WebhookMetrics;
use prometheus_client::encoding::{EncodeLabelSet, EncodeLabelValue, text};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::metrics::histogram::{Histogram, exponential_buckets};
use prometheus_client::registry::Registry;
use quorate_ledger::Consumer;
use quorate_p2p::Network;
use quorate_types::{Height, Transaction};
use quorate_webhooks::Monitor;
use std::sync::Arc;
use std::time::Instant;

/// A stage in the processing of a transaction or a block, whose duration is measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelValue)]
pub(crate) enum Stage {
    /// Checking a batch of transactions against the state.
    Check,
    /// Verifying the signatures of a batch of transactions.
    Verify,
    /// Inserting a batch of transactions into the mempool.
    Insert,
    /// Choosing a block's transactions.
    Batch,
    /// Appending a block's body to the journal. For a small block, this includes the sync.
    Store,
    /// A sync of the journal.
    Sync,
    /// Validating a proposed block (R6).
    Validate,
    /// Executing a block and computing its state root.
    Execute,
    /// Writing a block's certificate, result and state changes to the journal, and publishing the block.
    Commit,
    /// Writing a group of records to the vote log and syncing it.
    Persist,
    /// Decoding and verifying a frame.
    Frame,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct StageLabel {
    stage: Stage,
}

/// The outcome of an incoming transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelValue)]
pub(crate) enum Outcome {
    /// The transaction was added to the mempool.
    Taken,
    /// The transaction was rejected by a check against the state or by the mempool.
    Refused,
    /// The transaction has an invalid signature.
    Forged,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct Incoming {
    outcome: Outcome,
}

/// The outcome of reconstructing a compact proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelValue)]
pub(crate) enum Reconstruction {
    /// All of the proposal's transactions were available locally.
    Filled,
    /// The missing transactions were fetched from peers.
    Fetched,
    /// The proposal was dropped, because no peer had the missing transactions or its sender had too many
    /// proposals pending.
    Dropped,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct Proposals {
    outcome: Reconstruction,
}

metric_set! {
    /// All metrics of the engine. A clone shares them. Each field's comment is the description of its metric.
    pub(crate) struct Metrics {
        /// Duration of each stage of transaction and block processing
        stages: Family<StageLabel, Histogram> as "stage" in Seconds = Family::new_with_constructor(seconds as fn() -> Histogram),
        /// Transactions received from clients and peers, by outcome (Taken into the mempool, Refused, or Forged if a
        /// signature is invalid)
        incoming: Family<Incoming, Counter> as "incoming_transactions",
        /// Transaction signatures that this node has verified
        pub(crate) verified: Counter as "signatures_verified",
        /// Transactions whose signature check was skipped because this node had verified them before
        pub(crate) known: Counter as "signatures_known",
        /// Transaction batches from peers that were dropped unread because the verification queue was full
        pub(crate) unseen: Counter as "gossip_batches_unseen",
        /// Compact block proposals received, by outcome (Filled from local transactions, Fetched in part from a peer, or
        /// Dropped)
        proposals: Family<Proposals, Counter> as "compact_proposals",
        /// Transactions that a compact block proposal referenced and this node did not have
        pub(crate) missing: Counter as "compact_proposals_missing_transactions",
        /// Number of transactions in each batch of signature verification
        pub(crate) verify_batch: Histogram as "verify_batch_transactions" = counts(),
        /// Number of transactions in each committed block
        block: Histogram as "block_transactions" = counts(),
        /// Transactions in the blocks that this node has committed
        pub(crate) committed: Counter as "committed_transactions",
        /// Total size of the signed transactions in the blocks that this node has committed
        committed_bytes: Counter as "committed_transaction_bytes",
        /// Proposed blocks that this node has rejected as invalid
        pub(crate) invalid_proposals: Counter as "invalid_proposals",
        /// Total size of the transactions in the mempool
        pub(crate) pool_bytes: Gauge as "mempool" in Bytes,
        /// Number of mempool transactions that cannot be executed until an earlier nonce arrives
        pub(crate) pool_gapped: Gauge as "mempool_gapped",
        /// Transactions evicted from the full mempool to make room for others
        pub(crate) pool_displaced: Counter as "mempool_displaced",
        /// Pending transactions that their senders replaced or cancelled in this mempool
        pub(crate) pool_replaced: Counter as "mempool_replaced",
        /// Free space on the disk of the data directory, rounded down to 64 MiB, or 0 if disk_reserve_bytes is 0
        pub(crate) disk_free: Gauge as "disk_free" in Bytes,
        /// Free disk space below which the node pauses voting and rejects transactions (disk_reserve_bytes)
        pub(crate) disk_reserve: Gauge as "disk_reserve" in Bytes,
        /// Committed blocks that a registered consumer of an embedded node has not acknowledged
        consumer_lag: Family<ConsumerLabel, Gauge> as "consumer_lag_blocks",
        /// Transactions that this node lacked, and fetched from a peer that had announced them
        pub(crate) pulled: Counter as "pulled_transactions",
        /// Clients' transactions that wait for room on the links to the validators
        pub(crate) held: Gauge as "held_submissions",
        /// Clients' transactions that were rejected as busy because the links had no room for them
        pub(crate) busy: Counter as "congestion_rejections",
        /// Clients' transactions that were rejected as pool_full because they would have waited too long
        pub(crate) overloaded: Counter as "overload_rejections",
    }
    unregistered {
        registry: Arc<Registry>,
        pub(crate) memory: MemoryMetrics,
        pub(crate) store: StoreMetrics,
        pub(crate) damage: DamageMetrics,
        pub(crate) contracts: ContractMetrics,
        pub(crate) protocol: ProtocolMetrics,
        /// The status of the webhook targets.
        pub(crate) webhooks: Monitor,
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct ConsumerLabel {
    consumer: String,
}

/// Creates a histogram for durations from 16 µs to 8 s.
fn seconds() -> Histogram {
    Histogram::new(exponential_buckets(16e-6, 2.0, 20))
}

/// Creates a histogram for counts from 1 to 32,768.
fn counts() -> Histogram {
    Histogram::new(exponential_buckets(1.0, 2.0, 16))
}

impl Metrics {
    /// Creates the metrics and registers them for [`Self::text`].
    pub(crate) fn new() -> Self {
        let metrics = Self::default();
        metrics.memory.start_at_zero();
        metrics.contracts.start_at_zero();
        let mut registry = Registry::with_prefix("quorate");
        metrics.register(&mut registry);
        metrics.store.register(&mut registry);
        metrics.damage.register(&mut registry);
        metrics.memory.register(&mut registry);
        metrics.protocol.register(&mut registry);
        metrics.contracts.register(&mut registry);
        registry.register_collector(Box::new(EngineFaults));
        registry.register_collector(Box::new(WebhookMetrics(metrics.webhooks.clone())));
        Self { registry: Arc::new(registry), ..metrics }
    }

    /// Records the duration of a stage that started at `began` and has just ended.
    pub(crate) fn stage(&self, stage: Stage, began: Instant) {
        self.stages.get_or_create(&StageLabel { stage }).observe(began.elapsed().as_secs_f64());
    }

    /// Counts incoming transactions with the given outcome.
    pub(crate) fn incoming(&self, outcome: Outcome, count: usize) {
        self.incoming.get_or_create(&Incoming { outcome }).inc_by(count as u64);
    }

    /// Counts a compact proposal with the given outcome.
    pub(crate) fn proposal(&self, outcome: Reconstruction) {
        self.proposals.get_or_create(&Proposals { outcome }).inc();
    }

    /// Records the number and size of the transactions in a committed block.
    pub(crate) fn block(&self, transactions: &[Transaction]) {
        self.block.observe(transactions.len() as f64);
        self.committed.inc_by(transactions.len() as u64);
        self.committed_bytes.inc_by(transactions.iter().map(|one| one.bytes().len() as u64).sum());
    }

    /// Records how far each registered reader of the block stream (consumer) is behind the tip.
    pub(crate) fn consumers(&self, consumers: &[Consumer], tip: Height) {
        self.consumer_lag.clear();
        for consumer in consumers.iter().filter(|consumer| !quorate_webhooks::is_webhook(consumer)) {
            let lag = i64::try_from(tip.next().0.saturating_sub(consumer.next.0)).unwrap_or(i64::MAX);
            self.consumer_lag.get_or_create(&ConsumerLabel { consumer: consumer.name.clone() }).set(lag);
        }
    }

    /// Renders the engine's and the network's metrics in the OpenMetrics text format.
    pub(crate) fn text(&self, network: Option<&Network>) -> String {
        let mut text = String::new();
        // Writing to a String cannot fail.
        let _ = text::encode_registry(&mut text, &self.registry);
        let _ = text::encode_registry(&mut text, &network_metrics::snapshot(network));
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Renders the rows of the table in `docs/reference/metrics.md`, with each metric's name, type, unit and
    /// description.
    fn table(text: &str) -> String {
        let of =
            |kind: &'static str| move |line: &str| line.strip_prefix(kind).map(|rest| rest.trim().to_owned());
        let mut rows = String::new();
        for help in text.lines().filter_map(of("# HELP ")) {
            let (name, help) = help.split_once(' ').unwrap();
            let second = |line: String| {
                line.split_once(' ').filter(|(of, _)| *of == name).map(|(_, what)| what.to_owned())
            };
            let kind = text.lines().filter_map(of("# TYPE ")).find_map(second).unwrap();
            let unit = text.lines().filter_map(of("# UNIT ")).find_map(second).unwrap_or_default();
            let name = if kind == "counter" { format!("{name}_total") } else { name.to_owned() };
            rows += &format!("| `{name}` | {kind} | {unit} | {} |\n", help.trim_end_matches('.'));
        }
        rows
    }

    #[test]
    fn the_table_in_the_documentation_is_that_of_the_program() {
        let metrics = Metrics::new();
        metrics.stage(Stage::Commit, Instant::now());
        metrics.incoming(Outcome::Taken, 3);
        metrics.proposal(Reconstruction::Filled);
        metrics.consumer_lag.get_or_create(&ConsumerLabel { consumer: "indexer".to_owned() }).set(0);
        let text =
            metrics.text(None) + &crate::vault::metrics::text(&quorate_vault::VaultMetrics::default(), 0);
        let sso = r#"{ "issuer": "https://login.example", "audience": "node", "rule": [{ "when": {} }] }"#;
        let sso =
            quorate_access::sso::Sso::new(&serde_json::from_str(sso).unwrap(), std::path::Path::to_path_buf);
        let text = text + &sso.unwrap().metrics();
        assert!(text.contains("quorate_incoming_transactions_total{outcome=\"Taken\"} 3"), "{text}");
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/reference/metrics.md");
        let document = std::fs::read_to_string(path).unwrap();
        let rows = table(&text);
        if std::env::var_os("QUORATE_WRITE_TABLES").is_some() {
            let head = document.split("| `quorate_stage").next().unwrap();
            std::fs::write(path, format!("{head}{rows}")).unwrap();
            return;
        }
        assert!(document.ends_with(&rows), "make it again with QUORATE_WRITE_TABLES=1");
    }
}
