//! The Prometheus metrics of damage in the ledger, and of the scrub that looks for it.

use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;
use quorate_ledger::Reader;
use std::sync::atomic::Ordering;

/// The metrics of the journal's repair and of the scrub. A clone shares them.
#[derive(Clone, Debug, Default)]
pub(crate) struct DamageMetrics {
    files_found: Counter,
    damaged_segments: Gauge,
    repair_blocked: Gauge,
    set_aside_blocks: Gauge,
    stopped: Gauge,
    /// Set by the task that measures the index of lists and history.
    pub(crate) history_damaged: Gauge,
    scrub_state_percent: Gauge,
    scrub_height: Gauge,
    scrub_passes: Gauge,
}

impl DamageMetrics {
    pub(super) fn register(&self, registry: &mut Registry) {
        let help = "Journal segments and index files of blocks that were found damaged or missing, including repaired ones";
        registry.register("ledger_damaged_files", help, self.files_found.clone());
        let help = "Number of journal segments that await their repair from peers";
        registry.register("journal_damaged_segments", help, self.damaged_segments.clone());
        let help = "1 if the last attempt to repair a journal segment has failed";
        registry.register("journal_repair_blocked", help, self.repair_blocked.clone());
        let help = "Number of blocks that the ledger has to regain because damage made it start from an earlier block";
        registry.register("journal_set_aside_blocks", help, self.set_aside_blocks.clone());
        let help = "1 if the ledger has stopped because of damage or a failure of the state store";
        registry.register("ledger_stopped", help, self.stopped.clone());
        let help = "1 while the index of lists and history is rebuilt after damage";
        registry.register("history_index_damaged", help, self.history_damaged.clone());
        let help = "Share of the state that the current or last pass of the scrub has checked";
        registry.register("scrub_state_percent", help, self.scrub_state_percent.clone());
        let help = "Height up to which the current or last pass of the scrub has checked the blocks";
        registry.register("scrub_height", help, self.scrub_height.clone());
        let help = "Number of passes of the scrub that have ended since the node started";
        registry.register("scrub_passes", help, self.scrub_passes.clone());
    }

    /// Records the known damage and the scrub's progress. This does no I/O.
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
