//! The memory budget (`memory_bytes`), and the limits that are derived from it.

use crate::config_file::ConfigFile;
use crate::error::ConfigError;
use std::path::Path;

const MIB: u64 = 1024 * 1024;
/// The default memory budget of a node, in bytes.
const DEFAULT_BYTES: u64 = 1_536 * MIB;
/// The smallest memory budget, in bytes. With it, the mempool and the buffer of unsaved commits still hold
/// the largest block that a chain can have.
const BUDGET_BYTES_MIN: u64 = 256 * MIB;

/// A node's memory budget and the limits of its parts, in bytes.
///
/// The limits add up to more than the budget, because the parts are rarely all full. While the node runs, it shrinks the state
/// caches to make room for the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemoryBudget {
    /// The resident memory that the node tries to stay within. If shrinking the caches is not enough, the
    /// node logs a warning and keeps running.
    pub total_bytes: u64,
    /// The capacity of the state store's page cache. sled counts encoded bytes, and needs up to three times as much memory.
    pub store_cache_bytes: u64,
    /// The largest size of the caches of state values and Merkle tree leaves together.
    pub state_caches_bytes: u64,
    /// The memory limit for committed blocks whose changes are not written to the state store yet.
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
    /// Divides a memory budget of at least [`BUDGET_BYTES_MIN`] among the node's caches and queues.
    /// `docs/operating/memory.md` shows the results for some budgets.
    fn divide(total: u64, history: bool) -> Self {
        Self {
            total_bytes: total,
            store_cache_bytes: total / 16 * 3 - 32 * MIB,
            state_caches_bytes: total / 4,
            tail_bytes: (total / 16).min(32 * MIB),
            recent_states_bytes: (total / 16).min(64 * MIB),
            proposals_bytes: (total / 16).min(64 * MIB),
            snapshot_sort_bytes: (total / 32).min(16 * MIB),
            mempool_bytes: (total - 192 * MIB).div_ceil(5).min(64 * MIB),
            peer_queues_bytes: total / 4,
            request_bodies_bytes: (total - 192 * MIB) / 16,
            history_index_bytes: if history { total / 8 } else { (total / 32).min(32 * MIB) },
            huge_pages: total >= DEFAULT_BYTES,
        }
    }

    /// Returns the smallest memory budget that gives the state store's page cache half of `cache_bytes`.
    const fn needed_for(cache_bytes: u64) -> u64 {
        (cache_bytes / 2 + 32 * MIB).div_ceil(3).saturating_mul(16)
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
    /// Fails if `memory_bytes` is below the minimum, or too small for `cache_bytes`.
    pub fn memory(&self) -> Result<MemoryBudget, ConfigError> {
        let needed = self.cache_bytes.map_or(0, MemoryBudget::needed_for);
        let total = self.memory_bytes.unwrap_or(needed.max(DEFAULT_BYTES));
        if total < BUDGET_BYTES_MIN {
            return Err(ConfigError::Invalid(format!(
                "memory_bytes = {total} is too small for a node. The value is in bytes. Set it to at least \
                 {BUDGET_BYTES_MIN} ({} MiB)",
                BUDGET_BYTES_MIN / MIB
            )));
        }
        let budget = MemoryBudget::divide(total, self.has_history());
        match self.cache_bytes {
            None => Ok(budget),
            Some(cache) if total < needed => Err(ConfigError::Invalid(format!(
                "cache_bytes = {cache} does not fit into memory_bytes = {total}. Remove cache_bytes, so that the \
                 caches follow the budget, or set memory_bytes to at least {needed}"
            ))),
            Some(cache) => {
                Ok(MemoryBudget { store_cache_bytes: cache / 2, state_caches_bytes: cache / 2, ..budget })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_ledger::{LedgerOptions, UpkeepOptions};
    use quorate_types::block::BLOCK_BYTES_MAX;

    fn settings(memory_bytes: Option<u64>, cache_bytes: Option<u64>) -> ConfigFile {
        ConfigFile { memory_bytes, cache_bytes, ..ConfigFile::default() }
    }

    #[test]
    fn the_default_budget_keeps_the_defaults_of_the_libraries() {
        let derived = ConfigFile::default().ledger().unwrap();
        let default = LedgerOptions::default();
        assert_eq!((derived.cache_bytes, derived.lag_bytes), (default.cache_bytes, default.lag_bytes));
        let upkeep = ConfigFile::default().retention().unwrap().upkeep;
        assert_eq!(upkeep.sort_bytes, UpkeepOptions::default().sort_bytes);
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
    fn cache_bytes_alone_sets_the_caches_and_raises_the_budget_if_necessary() {
        for (cache, total) in [(0, 1_536), (128, 1_536), (512, 1_536), (8_000, 21_504)] {
            let budget = settings(None, Some(cache * MIB)).memory().unwrap();
            assert_eq!(budget.total_bytes, total * MIB);
            assert_eq!(budget.store_cache_bytes + budget.state_caches_bytes, cache * MIB);
        }
        assert!(settings(None, Some(u64::MAX)).memory().is_ok());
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

    #[test]
    fn cache_bytes_must_fit_into_an_explicit_budget() {
        assert!(settings(Some(512 * MIB), Some(128 * MIB)).memory().is_ok());
        let error = settings(Some(512 * MIB), Some(512 * MIB)).memory().unwrap_err().to_string();
        assert!(error.contains("Remove cache_bytes") && error.contains("1610612736"), "{error}");
    }
}
