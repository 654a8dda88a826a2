//! The Prometheus metrics of damage in the ledger, and of the scrub, which is the background check that looks for damage.

use super::metric_set::metric_set;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::gauge::Gauge;
use quorate_ledger::Reader;
use std::sync::atomic::Ordering;

metric_set! {
    /// The metrics of the journal's repair and of the scrub. Each field's comment is the description of its metric.
    pub(crate) struct DamageMetrics {
        /// Journal segments and index files of blocks that were found damaged or missing, including repaired ones
        files_found: Counter as "ledger_damaged_files",
        /// Number of journal segments that await their repair from peers
        damaged_segments: Gauge as "journal_damaged_segments",
        /// 1 if the last attempt to repair a journal segment has failed
        repair_blocked: Gauge as "journal_repair_blocked",
        /// Number of blocks that the ledger has to regain because damage made it start from an earlier block
        set_aside_blocks: Gauge as "journal_set_aside_blocks",
        /// 1 if the ledger has stopped because of damage or a failure of the state store
        stopped: Gauge as "ledger_stopped",
        /// 1 while the index of lists and history is rebuilt after damage
        pub(crate) history_damaged: Gauge as "history_index_damaged",
        /// Share of the state that the current or last pass of the scrub has checked
        scrub_state_percent: Gauge as "scrub_state_percent",
        /// Height up to which the current or last pass of the scrub has checked the blocks
        scrub_height: Gauge as "scrub_height",
        /// Number of passes of the scrub that have ended since the node started
        scrub_passes: Gauge as "scrub_passes",
    }
}

impl DamageMetrics {
    /// Records the known damage and the scrub's progress. This does no I/O. The memory monitor sets `history_damaged`.
    pub(crate) fn set(&self, reader: &Reader) {
        let damage = reader.journal_damage();
        let scrub = reader.scrub();
        let set_aside = damage.set_aside_up_to.unwrap_or_default().0.saturating_sub(reader.tip().height.0);
        self.files_found.inner().fetch_max(reader.damaged_files_found(), Ordering::Relaxed);
        self.damaged_segments.set(damage.segments.cast_signed());
        self.repair_blocked.set(damage.obstacle.is_some().into());
        self.set_aside_blocks.set(set_aside.cast_signed());
        self.stopped.set(reader.failure().is_some().into());
        self.scrub_state_percent.set(scrub.state_percent.into());
        self.scrub_height.set(scrub.height.0.cast_signed());
        self.scrub_passes.set(scrub.rounds.cast_signed());
    }
}
