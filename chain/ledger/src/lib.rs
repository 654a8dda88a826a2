//! The committed chain on disk. The journal is the source of truth, and the store of state and indexes is
//! derived from it.
//!
//! ```text
//!              append_body ──► journal (bodies)
//!  execute ──► overlay (a state version in memory, by block hash)
//!   commit ──► journal (certificate, result, receipts, changes)
//!                └──► published: tip, history, leaves, tail ──► readers
//!                       once synced: leaves in passes, tail in slices ──► store ──► checkpoint: durable, height noted
//! ```
//!
//! The table lists the modules in layers, starting with the lowest. Each module uses only those that are listed before it.
//!
//! | module | content |
//! | --- | --- |
//! | `locks.rs` | the order in which a thread may take the ledger's locks |
//! | `options.rs` | [`LedgerOptions`], the operator's settings |
//! | `error.rs` | [`LedgerError`], [`StoreError`] |
//! | `workers.rs` | [`Workers`], the threads that hash large blocks |
//! | `background.rs` | the pace of compression and merges, and the staggering of their starts |
//! | `thread_limit.rs` | [`check_threads`], which detects a shortage of threads |
//! | `data_directory.rs` | the chain id and format version of a data directory |
//! | `consumers/` | the durable positions of the block stream's consumers |
//! | `sorted_runs/` | writing, searching and merging sorted files, for `index_runs/` and `quorate-history` |
//! | `store/` | the state store's interface, implemented with sled and in memory |
//! | `index_runs/` | the indexes whose entries are written once, in immutable files |
//! | | |
//! | `journal_records.rs` | the record types of the journal |
//! | `state_and_index_updates.rs` | the state and index entries that a commit writes into the store |
//! | `tip.rs` | [`Tip`], the last committed block |
//! | `leaves/` | the state entries in memory, by key hash |
//! | `unwritten_commits.rs` | commits whose index entries are not in the store yet |
//! | `snapshot/` | [`SnapshotCatalog`]: verifiable state snapshots |
//! | `stored_state.rs` | applies state changes directly to a store |
//! | `replay.rs` | updates or rebuilds the store from the journal |
//! | `fetched_blocks/` | adds blocks below the first one to the journal, when the ledger is opened |
//! | | |
//! | `shared/` | the state, its recent versions and the tail that readers and the writer share |
//! | `executor.rs` | [`BlockExecutor`]: the interface that validates and executes blocks |
//! | `write_behind.rs` | writes the tail and the state into the store, and takes checkpoints |
//! | `scrub.rs` | the background check of all stored data |
//! | `reader/` | [`Reader`] and [`StateAt`], for any thread |
//! | `writer/` | [`Ledger`], the single writer, which executes and commits blocks |
//! | | |
//! | `snapshots_and_pruning/` | [`Upkeep`]: creates state snapshots and prunes blocks |
//! | `journal_repair/` | [`JournalRepair`]: repairs the journal with blocks from peers. [`Backfill`] fetches earlier ones |
//! | `state_sync/` | downloads a state snapshot from peers |
//! | `fixture.rs` | commits blocks without consensus, for tests and benchmarks |
//! | `tools/` | offline operations such as verification, repair, archives and statistics |
//!
//! The *tip* is the last committed block, and the *tail* holds the commits whose index entries are not in the store yet.
//!
//! After a crash, the journal is intact up to its last sync. The store holds everything up to its last
//! checkpoint, and an arbitrary part of the later writes. State changes are absolute values, so replaying the
//! later commits in order gives the tip's state whichever of those writes survived. The resulting state root
//! is then compared with the certified one.

mod background;
mod consumers;
mod data_directory;
mod error;
mod executor;
mod fetched_blocks;
mod file_io;
pub mod fixture;
mod index_runs;
mod journal_records;
mod journal_repair;
mod leaves;
mod locks;
mod options;
mod reader;
mod replay;
mod scrub;
mod shared;
mod snapshot;
mod snapshots_and_pruning;
#[doc(hidden)]
pub mod sorted_runs;
mod state_and_index_updates;
pub mod state_sync;
mod store;
mod stored_state;
#[cfg(test)]
mod tests;
mod thread_limit;
mod tip;
pub mod tools;
mod unwritten_commits;
mod workers;
mod write_behind;
mod writer;

pub use consumers::{CONSUMER_NAME_BYTES_MAX, CONSUMERS_MAX, Consumer, StreamError};
pub use error::{LedgerError, StoreError};
pub use executor::{BlockExecutor, NativeExecutor, ParentState, WithExecutor};
#[cfg(debug_assertions)]
pub use index_runs::fuzzing::decode_store_files;
#[cfg(any(test, debug_assertions))]
pub use index_runs::legacy::move_runs_to_table;
pub use journal_repair::{Backfill, BackfillStep, JournalRepair, UnverifiedBlock};
pub use options::{IndexLevel, LAG_BYTES_MAX, LAG_HEIGHTS_MAX, LedgerOptions, Probe, RETAIN_STATES_MAX};
pub use quorate_journal as journal;
pub use quorate_journal::ResourceShortage;
pub use quorate_types::genesis::GenesisState;
pub use reader::{
    AccountRecord, BlockCache, BlockWithChanges, CommittedBlock, Consumers, HISTORY_PAGE_MAX, MerklePaths,
    OutcomePart, Reader, RecordingReader, StateAt, StateProof, TransactionRecord,
};
pub use scrub::ScrubStatus;
pub use shared::{JournalDamage, LedgerMemory, VersionReader};
pub use snapshot::{
    MISSING_BLOCKS_PREFIX, SnapshotCatalog, SnapshotId, SnapshotStatus, Task, TaskProgress, Throttle,
};
pub use snapshots_and_pruning::{CONSUMER_LAG_BLOCKS_MAX, CONSUMER_LAG_BYTES_MAX, Upkeep, UpkeepOptions};
pub use store::{
    Index, Manifest, MemoryStore, Run, RunDirectory, SledStore, Store, StoreBug, StoreCheckpoint, StoreUsage,
    Table, TreeFile,
};
pub use thread_limit::check_threads;
pub use tip::Tip;
pub use workers::Workers;
pub use writer::{
    BODIES_MAX, BlockState, ExecutedBlock, JournalSync, Ledger, OVERLAYS_MAX, OpenReport, Opened,
};
