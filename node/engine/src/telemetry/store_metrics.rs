//! The Prometheus metrics of the state store's size.

use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::{Registry, Unit};
use quorate_ledger::StoreUsage;

/// The gauges of the state store. A clone shares them.
#[derive(Clone, Debug, Default)]
pub(crate) struct StoreMetrics {
    database: Gauge,
    index: Gauge,
    index_live: Gauge,
    index_files: Gauge,
    damaged_index_files: Gauge,
}

impl StoreMetrics {
    pub(super) fn register(&self, registry: &mut Registry) {
        let database = "Size on disk of the database that holds the state";
        registry.register_with_unit("store_database", database, Unit::Bytes, self.database.clone());
        let index = "Size on disk of the index files of blocks and transactions";
        registry.register_with_unit("store_index", index, Unit::Bytes, self.index.clone());
        let live = "Uncompressed size of the keys and values in the index files of blocks and transactions";
        registry.register_with_unit("store_index_live", live, Unit::Bytes, self.index_live.clone());
        let files = "Number of open index files of blocks and transactions";
        registry.register("store_index_files", files, self.index_files.clone());
        let damaged =
            "Number of missing or damaged index files of blocks and transactions that await their rebuild";
        registry.register("store_damaged_index_files", damaged, self.damaged_index_files.clone());
    }

    /// Records the current size of the store's parts.
    pub(crate) fn set(&self, usage: StoreUsage) {
        self.database.set(usage.database_bytes.cast_signed());
        self.index.set(usage.index_bytes.cast_signed());
        self.index_live.set(usage.index_live_bytes.cast_signed());
        self.index_files.set(usage.index_files.cast_signed());
        self.damaged_index_files.set(usage.damaged_index_files.cast_signed());
    }
}
