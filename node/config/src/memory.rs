//! The memory budget (`memory_bytes`), and the limits that are derived from it.

use crate::config_file::ConfigFile;
use crate::error::ConfigError;
use quorate_ledger::LedgerOptions;
use quorate_platform::memory::{FULL_BUDGET_BYTES, default_budget};
use std::path::Path;

const MIB: u64 = 1024 * 1024;
/// The smallest memory budget, in bytes. With it, the mempool and the buffer of unsaved commits still hold
/// the largest block that a chain can have.
const BUDGET_BYTES_MIN: u64 = 256 * MIB;

/// A node's memory budget and the limits of its parts, in bytes.
///
/// The limits add up to more than the budget, because the parts are rarely all full. While the node runs, it evicts state
/// entries to make room for the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemoryBudget {
    /// The resident memory that the node tries to stay within. If evicting state entries is not enough, the
    /// node logs a warning and keeps running.
    pub total_bytes: u64,
    /// The capacity of the state store's page cache. sled counts encoded bytes, and needs up to three times as much memory.
    pub store_cache_bytes: u64,
    /// The most memory that the state's entries may take.
    pub state_caches_bytes: u64,
    /// The memory limit for the index entries of committed blocks that are not in the store yet.
    pub tail_bytes: u64,
    /// The memory limit for the data that keeps the state at recent heights readable.
    pub recent_states_bytes: u64,
    /// The memory limit for this node's own block proposals that are already committed, which it keeps for
    /// slow validators.
    pub proposals_bytes: u64,
    /// The memory in which changes are sorted for a state snapshot.
    pub snapshot_sort_bytes: u64,
    /// The capacity of the mempool, counted in encoded bytes of transactions.
    pub mempool_bytes: u64,
    /// The memory limit for all peers' transactions that wait for verification. It is divided by the number
    /// of other validators, and each peer then gets between 16 and 32 MiB, so the total can exceed it.
    pub peer_queues_bytes: u64,
    /// The total size of the large request bodies that each API server handles at once. Decoded, they need about
    /// three times as much memory.
    pub request_bodies_bytes: u64,
    /// The memory limit for the index that serves the API's lists and queries of past state.
    pub history_index_bytes: u64,
    /// Whether the process may use transparent huge pages, which are faster but take about half as much memory again.
    pub huge_pages: bool,
}

impl MemoryBudget {
    /// Divides a memory budget of at least [`BUDGET_BYTES_MIN`]. The limits of all parts but the state follow `base`.
    /// `docs/operating/memory.md` shows the results for some budgets.
    fn divide(total: u64, base: u64, state_caches_bytes: u64, history: bool) -> Self {
        let ledger = LedgerOptions { cache_bytes: state_caches_bytes, ..LedgerOptions::default() };
        Self {
            total_bytes: total,
            store_cache_bytes: ledger.store_cache_bytes(),
            state_caches_bytes,
            tail_bytes: (base / 16).min(32 * MIB),
            recent_states_bytes: (base / 16).min(64 * MIB),
            proposals_bytes: (base / 16).min(64 * MIB),
            snapshot_sort_bytes: (base / 32).min(16 * MIB),
            mempool_bytes: (base - 192 * MIB).div_ceil(5).min(64 * MIB),
            peer_queues_bytes: base / 4,
            request_bodies_bytes: (base - 192 * MIB) / 16,
            history_index_bytes: if history { base / 8 } else { (base / 32).min(32 * MIB) },
            huge_pages: total >= FULL_BUDGET_BYTES,
        }
    }

    /// Returns the state's share of a budget. The Merkle tree needs up to an eighth of what a larger budget adds.
    fn state_share(total: u64) -> u64 {
        total.min(FULL_BUDGET_BYTES) / 2 - 64 * MIB + total.saturating_sub(FULL_BUDGET_BYTES) / 8 * 7
    }
}

impl ConfigFile {
    /// Returns whether the node indexes historical state and transactions.
    pub(crate) fn has_history(&self) -> bool {
        self.history.unwrap_or(self.ethereum_listen.is_some())
    }

    /// Returns these settings with `history` turned on if it is not set and the index in `home` has history. A node that has
    /// pruned cannot restore its history, so only an explicit `history = false` may delete it.
    pub(crate) fn with_existing_history(&self, home: &Path) -> Self {
        let kept = || quorate_history::has_history(&home.join("data/history")).then_some(true);
        Self { history: self.history.or_else(kept), ..self.clone() }
    }

    /// Returns the memory budget and the limits of its parts.
    ///
    /// # Errors
    /// Fails if `memory_bytes` is below the minimum.
    pub fn memory(&self) -> Result<MemoryBudget, ConfigError> {
        let total = self.memory_bytes.unwrap_or_else(|| {
            // A larger `cache_bytes` than the state gets by default raises the budget.
            let default = default_budget().max(BUDGET_BYTES_MIN);
            default.saturating_add(
                self.cache_bytes.unwrap_or(0).saturating_sub(MemoryBudget::state_share(default)),
            )
        });
        if total < BUDGET_BYTES_MIN {
            return Err(ConfigError::Invalid(format!(
                "memory_bytes = {total} is too small for a node. The value is in bytes. Set it to at least \
                 {BUDGET_BYTES_MIN} ({} MiB)",
                BUDGET_BYTES_MIN / MIB
            )));
        }
        // Only the state's part grows with the machine.
        let base = self.memory_bytes.unwrap_or_else(|| total.min(FULL_BUDGET_BYTES));
        let state =
            self.cache_bytes.map_or_else(|| MemoryBudget::state_share(total), |bytes| bytes.min(total));
        Ok(MemoryBudget::divide(total, base, state, self.has_history()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_ledger::UpkeepOptions;
    use quorate_types::block::BLOCK_BYTES_MAX;

    fn settings(memory_bytes: Option<u64>, cache_bytes: Option<u64>) -> ConfigFile {
        ConfigFile { memory_bytes, cache_bytes, ..ConfigFile::default() }
    }

    #[test]
    fn a_full_budget_keeps_the_defaults_of_the_libraries() {
        let full = settings(Some(FULL_BUDGET_BYTES), None);
        assert_eq!(full.ledger().unwrap().lag_bytes, LedgerOptions::default().lag_bytes);
        assert_eq!(full.retention().unwrap().upkeep.sort_bytes, UpkeepOptions::default().sort_bytes);
    }

    #[test]
    fn only_the_state_grows_with_the_machine() {
        assert_eq!(
            [256, 768, 1_536, 12_288].map(|mib| MemoryBudget::state_share(mib * MIB) / MIB),
            [64, 320, 704, 10_112]
        );
        let default = ConfigFile::default().memory().unwrap();
        assert_eq!(default.total_bytes, default_budget().max(BUDGET_BYTES_MIN));
        assert!(default.peer_queues_bytes <= FULL_BUDGET_BYTES / 4);
    }

    #[test]
    fn the_smallest_budget_holds_several_of_the_largest_blocks() {
        let smallest = settings(Some(BUDGET_BYTES_MIN), None).memory().unwrap();
        assert!(smallest.mempool_bytes.min(smallest.tail_bytes) >= 4 * BLOCK_BYTES_MAX as u64);
        assert!(!smallest.huge_pages);
        for refused in [0, 512, BUDGET_BYTES_MIN - 1] {
            let error = settings(Some(refused), None).memory().unwrap_err().to_string();
            assert!(error.contains("at least 268435456 (256 MiB)"), "{error}");
        }
        assert!(settings(Some(u64::MAX), None).ledger().is_ok());
    }

    #[test]
    fn cache_bytes_limits_the_state_and_raises_only_a_default_budget() {
        let default = default_budget().max(BUDGET_BYTES_MIN);
        let share = MemoryBudget::state_share(default);
        for (cache, total) in [(0, default), (share, default), (share + 9, default + 9)] {
            let budget = settings(None, Some(cache)).memory().unwrap();
            assert_eq!((budget.state_caches_bytes, budget.total_bytes), (cache, total));
        }
        assert!(settings(None, Some(u64::MAX)).memory().is_ok());
        let both = settings(Some(512 * MIB), Some(800 * MIB)).memory().unwrap();
        assert_eq!([both.state_caches_bytes, both.total_bytes], [512 * MIB; 2]);
    }

    #[test]
    fn a_size_with_a_unit_gets_a_hint() {
        let home = tempfile::tempdir().unwrap();
        for (line, has_hint) in
            [("memory_bytes = 4GiB", true), ("cache_bytes = \"4GiB\"", true), ("workers = \"x\"", false)]
        {
            std::fs::write(home.path().join("config.toml"), line).unwrap();
            let error = ConfigFile::load(home.path()).unwrap_err().to_string();
            assert_eq!(error.contains("such as 4294967296"), has_hint, "{error}");
        }
    }
}
