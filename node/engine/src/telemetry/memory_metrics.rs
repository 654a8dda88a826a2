//! The Prometheus metrics of the memory budget.

use super::metric_set::metric_set;
use prometheus_client::encoding::{EncodeLabelSet, EncodeLabelValue};
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use quorate_mempool::Limits;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// Rounds a size in bytes down to a multiple of 64 MiB, which is 16 times the largest private record. The difference
/// between two exact readings would reveal a record's size.
pub(crate) const fn coarse(bytes: u64) -> u64 {
    bytes - bytes % (64 * 1024 * 1024)
}

/// A part of the node's memory. `docs/operating/memory.md` describes each one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelValue)]
pub(crate) enum Part {
    Program,
    StateCaches,
    /// The state store's page cache. sled does not report its use, so this part has only a limit.
    StoreCache,
    MerkleTree,
    /// The committed blocks whose changes are not written to the state store yet.
    Tail,
    RecentStates,
    RecentBlocks,
    Proposals,
    Mempool,
    VerifiedTransactions,
    PeerQueues,
    HistoryIndex,
    /// The resident memory that no other part accounts for.
    Other,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, EncodeLabelSet)]
struct PartLabel {
    part: Part,
}

metric_set! {
    /// The gauges of the memory budget. Each field's comment is the description of its metric.
    pub(crate) struct MemoryMetrics {
        /// Resident memory that the node stays within (memory_bytes)
        budget: Gauge as "memory_budget" in Bytes,
        /// Resident memory of the node, which is an estimate if the node is embedded or does not run on Linux. A node
        /// with a vault rounds it down to a multiple of 64 MiB
        resident: Gauge as "memory_resident" in Bytes,
        /// Estimated memory in use, by part (Other is the rest of the resident memory, including the state store's page
        /// cache)
        used: Family<PartLabel, Gauge> as "memory_used" in Bytes,
        /// Current memory limit of each part whose limit follows from the budget
        limits: Family<PartLabel, Gauge> as "memory_limit" in Bytes,
        /// Total size of the transactions that the mempool can hold
        mempool_bytes: Gauge as "mempool_capacity" in Bytes,
        /// Number of transactions that the mempool can hold
        mempool_transactions: Gauge as "mempool_capacity_transactions",
    }
    unregistered {
        /// Whether the process handles private records.
        has_vault: Arc<AtomicBool>,
    }
}

fn set(gauge: &Gauge, value: u64) {
    gauge.set(i64::try_from(value).unwrap_or(i64::MAX));
}

impl MemoryMetrics {
    /// Gives each family a sample. Without one, it would be missing from `/metrics` until the first measurement.
    pub(super) fn start_at_zero(&self) {
        self.set_use(0, &[]);
        self.set_limit(Part::StateCaches, 0);
    }

    /// Records the budget, and the capacity of the mempool that follows from it.
    pub(crate) fn set_budget(&self, bytes: u64, mempool: &Limits) {
        set(&self.budget, bytes);
        set(&self.mempool_bytes, mempool.bytes_max as u64);
        set(&self.mempool_transactions, mempool.transactions_max as u64);
    }

    /// Records the current memory limit of a part of the node, in bytes.
    pub(crate) fn set_limit(&self, part: Part, bytes: u64) {
        set(&self.limits.get_or_create(&PartLabel { part }), bytes);
    }

    /// Rounds the resident memory from now on, because it grows with the private records in use. No part other
    /// than [`Part::Other`] contains them.
    pub(crate) fn hide_private_records(&self) {
        self.has_vault.store(true, Ordering::Relaxed);
    }

    /// Records the resident memory and the use of the given parts. The rest counts as [`Part::Other`].
    pub(crate) fn set_use(&self, resident: u64, parts: &[(Part, u64)]) {
        let resident = if self.has_vault.load(Ordering::Relaxed) { coarse(resident) } else { resident };
        let other = resident.saturating_sub(parts.iter().map(|(_, bytes)| bytes).sum());
        set(&self.resident, resident);
        for (part, bytes) in parts.iter().copied().chain([(Part::Other, other)]) {
            set(&self.used.get_or_create(&PartLabel { part }), bytes);
        }
    }
}

#[test]
fn the_memory_of_a_node_with_a_vault_does_not_show_the_size_of_a_record() {
    let metrics = MemoryMetrics::default();
    let shown = |resident: u64| {
        metrics.set_use(resident, &[(Part::Mempool, 1_000)]);
        (metrics.resident.get(), metrics.used.get_or_create_owned(&PartLabel { part: Part::Other }).get())
    };
    assert_eq!(shown(5_000), (5_000, 4_000));
    metrics.hide_private_records();
    assert_eq!([shown(65 << 20), shown(69 << 20)], [(64 << 20, (64 << 20) - 1_000); 2]);
}
