//! A node's index for lists, searches, statements and historical state.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! The index is derived from the ledger and lies beside it in `data/history/`. It takes no part in consensus. If it is
//! missing or damaged, it is rebuilt from the stored blocks and a verified initial state.
//!
//! ```text
//!  ledger's journal ─► follower ─► indexer ─► store (memtable, sorted runs) ─► query ─► API
//! ```
//!
//! The lists of assets, holders, organisations, accounts, data entries and collections are always indexed, and so are the
//! parties of contract calls, which the ledger's own index of accounts can lack. With
//! [`Options::history`], the index also has every version of the state and its Merkle tree, and a summary and search
//! terms for each transaction. The terms include the addresses and first topics of logs.
//!
//! | File | Content |
//! | --- | --- |
//! | `follower.rs` | [`Follower`], the threads that open, rebuild and update the index |
//! | `old_index.rs` | the previous index, from which a pruned node takes its oldest state for a rebuild |
//! | `damaged_index.rs` | a previous index that could not supply that state, and is kept for a repair |
//! | `indexer.rs`, `past_tree.rs`, `terms.rs` | the entries that a block causes |
//! | `logs.rs` | the logs of a transaction, including those derived from native transfers |
//! | `legacy_form.rs` | a native transaction as a legacy Ethereum transaction, whose hash is a search term |
//! | `keys.rs` | the tables and their keys |
//! | `memory.rs` | the shares of the memory limit |
//! | `store/` | the ordered key-value store |
//! | `query/` | [`Query`], with one function for each API method |

mod damaged_index;
mod error;
mod follower;
mod indexer;
mod keys;
mod legacy_form;
pub mod logs;
mod memory;
mod old_index;
mod past_tree;
mod query;
mod rows;
mod store;
mod terms;

pub use damaged_index::{DAMAGED_DIRECTORY, distrust_damaged};
pub use error::HistoryError;
pub use follower::Follower;
pub use legacy_form::LegacyForm;
pub use old_index::{has_history, set_aside};
pub use query::{LogBlocks, PastState, Query};

use quorate_ledger::GenesisState;
use quorate_types::Height;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::Thread;
use std::time::Duration;
use store::Store;
use tokio::sync::watch;

/// Queries do not wait for an index that is more than this many blocks behind.
const WAIT_BLOCKS: u64 = 1_000;
/// The interval at which a waiting query wakes the indexing thread, whose block may not have been durable the
/// last time.
const WAKE_EVERY: Duration = Duration::from_millis(2);

/// The settings of an index.
pub struct Options {
    /// Whether to index past states and transactions, as well as the lists of current assets, accounts and
    /// other entries.
    pub history: bool,
    /// Whether an index without `history` deletes the history that its directory has. Otherwise that is set aside and kept.
    pub deletes_history: bool,
    /// The free disk space that the index leaves to the ledger, in bytes.
    pub reserve_bytes: u64,
    /// The memory limit of the index, in bytes. The default is 128 MiB.
    ///
    /// The index can exceed it by the entries of one block. It also always keeps about 0.02 % of its size on disk in
    /// memory, and with history 8 bytes for each state entry. With history, indexing is much slower below 128 bytes for
    /// each state entry that changes regularly.
    pub memory_bytes: usize,
    /// The pause between two passes of the background check that reads all of the index's files. The first pass begins
    /// at the start. The default is zero, which turns the check off.
    pub scrub_interval: Duration,
    /// The number of blocks after which the index is saved, in addition to once a minute and whenever its memory is
    /// full. It does not apply while the index is further behind the ledger. The default is zero, which adds nothing.
    pub save_blocks: u32,
    directory: PathBuf,
    genesis: Box<dyn Fn() -> Result<GenesisState, String> + Send + Sync>,
}

impl Options {
    /// Creates the settings for an index of the lists of current state entries, without history, in
    /// `directory`, whose parent must exist. `genesis` loads the state at height 0, and is called only when
    /// the index is built.
    pub fn new(
        directory: PathBuf,
        genesis: impl Fn() -> Result<GenesisState, String> + Send + Sync + 'static,
    ) -> Self {
        Self {
            history: false,
            deletes_history: false,
            reserve_bytes: 0,
            memory_bytes: 128 * 1024 * 1024,
            scrub_interval: Duration::ZERO,
            save_blocks: 0,
            directory,
            genesis: Box::new(genesis),
        }
    }
}

/// A store and the last height whose entries it has.
#[derive(Clone, Debug)]
struct Indexed {
    store: Arc<Store>,
    height: Height,
    /// The height above which the contract calls of all blocks are indexed.
    calls_floor: Height,
}

/// The flags that the threads of an index share with its handles.
#[derive(Debug, Default)]
struct Flags {
    is_stopping: AtomicBool,
    /// Whether a file was found missing or damaged, and the index has not caught up since.
    is_damaged: AtomicBool,
    /// Whether a previous index is kept for a repair (see `damaged_index.rs`).
    keeps_damaged: AtomicBool,
}

/// A handle to a running index. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct History {
    indexed: watch::Receiver<Option<Indexed>>,
    with_history: bool,
    flags: Arc<Flags>,
    thread: Thread,
}

impl History {
    /// Returns whether past states and transactions are indexed, as well as the lists of current state
    /// entries.
    #[must_use]
    pub const fn has_history(&self) -> bool {
        self.with_history
    }

    /// Returns the last indexed height, or `None` while the index is being opened, imports its initial state
    /// or waits to be rebuilt.
    #[must_use]
    pub fn height(&self) -> Option<Height> {
        self.indexed.borrow().as_ref().map(|indexed| indexed.height)
    }

    /// Returns whether a file of the index was found missing or damaged, and the index has not caught up since.
    #[must_use]
    pub fn is_damaged(&self) -> bool {
        self.flags.is_damaged.load(Ordering::Relaxed)
    }

    /// Returns the height at which the history starts, if the earlier part is only in an index that a rebuild could not use.
    #[must_use]
    pub fn missing_before(&self) -> Option<Height> {
        let coverage = self.indexed.borrow().as_ref()?.store.coverage();
        (coverage.history && self.flags.keeps_damaged.load(Ordering::Relaxed)).then_some(coverage.floor)
    }

    /// Returns the size of the index on disk, in bytes.
    #[must_use]
    pub fn disk_bytes(&self) -> u64 {
        self.indexed.borrow().as_ref().map_or(0, |indexed| indexed.store.disk_bytes())
    }

    /// Returns an estimate of the memory that the index uses, in bytes.
    #[must_use]
    pub fn memory_bytes(&self) -> usize {
        self.indexed.borrow().as_ref().map_or(0, |indexed| indexed.store.memory_bytes())
    }

    /// Waits up to `timeout` for the index to reach `height`. Returns at once if the index is far behind.
    pub async fn wait_for(&self, height: Height, timeout: Duration) {
        let deadline = tokio::time::Instant::now() + timeout;
        let is_over = |indexed: &Option<Indexed>| {
            indexed
                .as_ref()
                .is_some_and(|at| !(1..=WAIT_BLOCKS).contains(&height.0.saturating_sub(at.height.0)))
        };
        let mut indexed = self.indexed.clone();
        while !is_over(&indexed.borrow()) && tokio::time::Instant::now() < deadline {
            self.thread.unpark();
            if tokio::time::timeout(WAKE_EVERY, indexed.wait_for(is_over)).await.is_ok() {
                return;
            }
        }
    }
}
