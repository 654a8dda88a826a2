//! Settings for storage, pruning, state snapshots and state transfer.

use crate::config_file::ConfigFile;
use crate::error::ConfigError;
use quorate_input::duration;
use quorate_ledger::{LedgerOptions, RETAIN_STATES_MAX, UpkeepOptions};
use std::time::Duration;

/// The default maximum snapshot upload rate per peer, in bytes per second.
pub const TRANSFER_BYTES_PER_SECOND: u32 = 32 * 1024 * 1024;
/// The default free disk space below which the node pauses, in bytes. It covers a few journal segments and a
/// checkpoint.
pub(crate) const DISK_RESERVE_BYTES: u64 = 512 * 1024 * 1024;
/// The lowest permitted snapshot upload rate, in bytes per second. At a lower rate, requests would time out
/// before they are served.
const TRANSFER_BYTES_PER_SECOND_MIN: u32 = 512 * 1024;
/// The size of a file system page in bytes. The repair of a segment without a header relies on whole pages.
const PAGE_BYTES: u64 = 4096;

/// The settings for state snapshots, pruning and state transfer.
#[derive(Clone, Copy, Debug)]
pub struct Retention {
    /// The settings for snapshots and pruning.
    pub upkeep: UpkeepOptions,
    /// Whether the node may continue from a peer's state snapshot without the blocks before it.
    pub state_transfer: bool,
    /// Whether the operator has set `state_transfer = true`. That permits the deletion of blocks that the
    /// retention settings would keep, if the node cannot catch up in any other way, or has not caught up
    /// since it started with an empty ledger.
    pub may_discard_retained: bool,
    /// Whether the signatures of transactions in fetched blocks are verified.
    pub verify_all: bool,
    /// The maximum snapshot upload rate per peer, in bytes per second.
    pub transfer_bytes_per_second: u32,
    /// Whether the journal stores long values once and compresses its closed segments.
    pub compact_journal: bool,
    /// The number of blocks after which the state store and the history index are saved, if the operator has set it.
    pub checkpoint_blocks: Option<u32>,
}

/// The default of `retain_states` on a node with the Ethereum API. Ethereum tools read the state at a block number that
/// was the latest a moment ago, while the chain can commit hundreds of blocks per second.
const ETHEREUM_STATES: u32 = 1_024;

impl ConfigFile {
    /// Returns the options for opening the ledger.
    ///
    /// # Errors
    /// Fails if a value is invalid, or if two settings contradict each other.
    pub fn ledger(&self) -> Result<LedgerOptions, ConfigError> {
        let mut options = LedgerOptions::default();
        if let Some(states) = self.retain_states.or(self.ethereum_listen.map(|_| ETHEREUM_STATES)) {
            if !(2..=RETAIN_STATES_MAX).contains(&states) {
                let range = format!(
                    "retain_states = {states} is out of range. Set it to a value from 2 to \
                     {RETAIN_STATES_MAX}"
                );
                return Err(ConfigError::Invalid(range));
            }
            options.retain_states = states;
        }
        if let Some(index) = &self.index {
            options.index = index.parse().map_err(ConfigError::Invalid)?;
        }
        if let Some(bytes) = self.journal_segment_bytes {
            let default = options.segments.segment_bytes;
            if !(PAGE_BYTES..=default).contains(&bytes) || !bytes.is_multiple_of(PAGE_BYTES) {
                return Err(ConfigError::Invalid(format!(
                    "journal_segment_bytes = {bytes} is not valid. Set it to a multiple of {PAGE_BYTES}, from \
                     {PAGE_BYTES} to {default}"
                )));
            }
            options.segments.segment_bytes = bytes;
        }
        match self.checkpoint_blocks {
            Some(0) => return Err(ConfigError::Invalid("checkpoint_blocks must be at least 1".to_owned())),
            // A checkpoint covers only the blocks that have reached the store.
            Some(blocks) => options.lag_heights = options.lag_heights.min(blocks),
            None => {}
        }
        let memory = self.memory()?;
        options.cache_bytes = memory.state_caches_bytes;
        options.lag_bytes = memory.tail_bytes;
        options.scrub_interval = self.scrub_interval_s.map_or(options.scrub_interval, Duration::from_secs);
        Ok(options)
    }

    /// Returns the settings for snapshots, pruning and state transfer.
    ///
    /// # Errors
    /// Fails if a value is invalid, or if two settings contradict each other.
    pub fn retention(&self) -> Result<Retention, ConfigError> {
        let usage = |text: &str| Err(ConfigError::Invalid(text.to_owned()));
        let time = |text: &str| {
            duration::parse(text).map_err(|error| {
                ConfigError::Invalid(format!("retain_time = {text:?} is not a valid duration: {error}"))
            })
        };
        let mut upkeep = UpkeepOptions::default();
        upkeep.sort_bytes = self.memory()?.snapshot_sort_bytes as usize;
        upkeep.retain_blocks = self.retain_blocks;
        upkeep.retain_time = self.retain_time.as_deref().map(time).transpose()?;
        upkeep.reserve_bytes = self.disk_reserve_bytes.unwrap_or(DISK_RESERVE_BYTES);
        upkeep.distance_bytes = self.base_distance_bytes.unwrap_or(upkeep.distance_bytes);
        // In other programs 0 means "keep all". An operator who assumed that here would lose blocks for good.
        if upkeep.retain_blocks == Some(0) || upkeep.retain_time == Some(Duration::ZERO) {
            return usage(
                "retain_blocks and retain_time cannot be 0. To keep all blocks, remove both settings. To \
                 keep as few as possible, set retain_blocks = 1",
            );
        }
        let verify_all = self.verify_all.unwrap_or(false);
        let state_transfer = self.state_transfer.unwrap_or(!upkeep.is_archive() && !verify_all);
        if verify_all && state_transfer {
            return usage(
                "verify_all and state_transfer cannot both be true, because state sync skips the blocks \
                 that verify_all must verify. Turn one of them off",
            );
        }
        let transfer_bytes_per_second = self.transfer_bytes_per_second.unwrap_or(TRANSFER_BYTES_PER_SECOND);
        if transfer_bytes_per_second < TRANSFER_BYTES_PER_SECOND_MIN {
            return usage(&format!(
                "transfer_bytes_per_second must be at least {TRANSFER_BYTES_PER_SECOND_MIN}"
            ));
        }
        let may_discard_retained = self.state_transfer == Some(true);
        Ok(Retention {
            upkeep,
            state_transfer,
            may_discard_retained,
            verify_all,
            transfer_bytes_per_second,
            compact_journal: self.compact_journal.unwrap_or(true),
            checkpoint_blocks: self.checkpoint_blocks,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn retention(text: &str) -> Result<Retention, String> {
        toml::from_str::<ConfigFile>(text).unwrap().retention().map_err(|error| error.to_string())
    }

    #[test]
    fn the_journal_is_compact_unless_the_operator_turns_that_off() {
        assert!(retention("").unwrap().compact_journal);
        assert!(!retention("compact_journal = false").unwrap().compact_journal);
    }

    #[test]
    fn segments_and_checkpoints_can_be_small_without_limiting_a_block() {
        let ledger = |text: &str| toml::from_str::<ConfigFile>(text).unwrap().ledger();
        let small = ledger("journal_segment_bytes = 4096\ncheckpoint_blocks = 8").unwrap();
        assert_eq!((small.segments.segment_bytes, small.lag_heights), (4096, 8));
        assert_eq!(small.segments.record_bytes_max, LedgerOptions::default().segments.record_bytes_max);
        assert_eq!(retention("checkpoint_blocks = 8").unwrap().checkpoint_blocks, Some(8));
        for (text, says) in [
            ("journal_segment_bytes = 0", "from 4096 to 67108864"),
            ("journal_segment_bytes = 5000", "a multiple of 4096"),
            ("journal_segment_bytes = 67112960", "from 4096 to 67108864"),
            ("checkpoint_blocks = 0", "at least 1"),
        ] {
            assert!(ledger(text).unwrap_err().to_string().contains(says), "{text}");
        }
    }

    #[test]
    fn only_a_node_that_is_told_so_gives_up_blocks() {
        let leaps = |text| retention(text).unwrap().state_transfer;
        assert!(retention("").unwrap().upkeep.is_archive() && !leaps(""));
        assert!(leaps("retain_blocks = 1") && leaps("state_transfer = true"));
        assert!(!leaps("retain_blocks = 1\nverify_all = true"));
        assert_eq!(
            retention("retain_time = '2d'").unwrap().upkeep.retain_time,
            Some(Duration::from_hours(48))
        );
        for (text, says) in [
            ("retain_blocks = 0", "cannot be 0"),
            ("retain_time = '0s'", "cannot be 0"),
            ("retain_time = '90'", "90d"),
            ("verify_all = true\nstate_transfer = true", "cannot both be true"),
            ("transfer_bytes_per_second = 0", "at least"),
        ] {
            assert!(retention(text).unwrap_err().contains(says), "{text}");
        }
    }
}
