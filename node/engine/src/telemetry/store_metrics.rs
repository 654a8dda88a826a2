//! The Prometheus metrics of the state store's size.

use super::metric_set::metric_set;
use prometheus_client::metrics::gauge::Gauge;
use quorate_ledger::StoreUsage;

metric_set! {
    /// The gauges of the state store. Each field's comment is the description of its metric.
    pub(crate) struct StoreMetrics {
        /// Size on disk of the database that holds the state
        database: Gauge as "store_database" in Bytes,
        /// Size on disk of the index files of blocks and transactions
        index: Gauge as "store_index" in Bytes,
        /// Uncompressed size of the keys and values in the index files of blocks and transactions
        index_live: Gauge as "store_index_live" in Bytes,
        /// Number of open index files of blocks and transactions
        index_files: Gauge as "store_index_files",
        /// Number of missing or damaged index files of blocks and transactions that await their rebuild
        damaged_index_files: Gauge as "store_damaged_index_files",
    }
}

impl StoreMetrics {
    /// Records the current size of the store's parts.
    pub(crate) fn set(&self, usage: StoreUsage) {
        self.database.set(usage.database_bytes.cast_signed());
        self.index.set(usage.index_bytes.cast_signed());
        self.index_live.set(usage.index_live_bytes.cast_signed());
        self.index_files.set(usage.index_files.cast_signed());
        self.damaged_index_files.set(usage.damaged_index_files.cast_signed());
    }
}
