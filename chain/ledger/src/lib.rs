//! The committed chain on disk: a journal that is the truth, a store of state and indexes that follows it.
//!
//! ```text
//!              append_body ──► journal (bodies)
//!  execute ──► overlay (a state version in memory, by block hash)
//!   commit ──► journal (certificate, result, receipts, changes)
//!                └──► published: tip, history, cache, tail ──► readers
//!                                   once synced:    └──► slices ──► store ──► checkpoint: durable, height noted
//! ```
//!
//! The modules in layers, the lowest first: each uses only those above it.
//!
//! | module | what |
//! | --- | --- |
//! | `locks.rs` | the order in which a thread may take the ledger's locks |
//! | `options.rs` | [`LedgerOptions`], what an operator chooses |
//! | `error.rs` | [`LedgerError`], [`StoreError`] |
//! | `workers.rs` | [`Workers`], the threads that hash large blocks |
//! | `data_directory.rs` | whose the data folder is |
//! | `consumers/` | the durable positions of the block stream's consumers |
//! | `store/` | the store's interface; sled and memory behind it |
//! | `index_runs/` | the indexes whose entries are written once, in immutable files |
//! | | |
//! | `journal_records.rs` | what the journal's records hold |
//! | `state_and_index_updates.rs` | what a commit writes into the store: state, indexes |
//! | `tip.rs` | [`Tip`], and how the next one follows from a commit |
//! | `tail.rs` | commits that the store lacks |
//! | `snapshot/` | [`Shelf`]: the whole state after a height, as files that prove themselves |
//! | `replay.rs` | the store brought to the journal's last commit, or made anew |
//! | | |
//! | `shared/` | what readers and writer share: the last states, the tail, caches; reading an entry at a height |
//! | `executor.rs` | [`BlockExecutor`]: the interface that validates and executes blocks |
//! | `write_behind.rs` | the tail into the store, checkpoints |
//! | `scrub.rs` | a walk over everything that is stored |
//! | `reader/` | [`Reader`] and [`StateAt`], for any thread |
//! | `writer/` | [`Ledger`], the one writer: opening, bodies, execution, commits |
//! | | |
//! | `snapshots_and_pruning/` | [`Upkeep`]: making bases, and pruning |
//! | `state_sync/` | a base from peers |
//! | `fixture.rs` | the next block without consensus, for tests and benches |
//! | `tools/` | what an operator does with a stopped node's ledger: verify, repair, archives, statistics |
//!
//! What a crash leaves: the journal up to its last sync, and a store that holds at least everything up to its
//! last checkpoint, and of what was written later any part. Replaying the changes of later commits, which are
//! absolute values, in order gives the state of the tip whatever else the store held. The root over it is then
//! compared with the certified one.

mod consumers;
mod data_directory;
mod error;
mod executor;
pub mod fixture;
mod index_runs;
mod journal_records;
mod locks;
mod options;
mod reader;
mod replay;
mod scrub;
mod shared;
mod snapshot;
mod snapshots_and_pruning;
mod state_and_index_updates;
mod state_sync;
mod store;
mod tail;
#[cfg(test)]
mod tests;
mod tip;
pub mod tools;
mod workers;
mod write_behind;
mod writer;

pub use consumers::{CONSUMER_NAME_BYTES_MAX, CONSUMERS_MAX, Consumer, StreamError};
pub use error::{LedgerError, StoreError};
pub use executor::{BlockExecutor, NativeExecutor, ParentState, WithExecutor};
#[cfg(feature = "mistakes")]
pub use index_runs::{fuzzing::decode_store_files, legacy::move_runs_to_table};
pub use options::{IndexLevel, LAG_BYTES_MAX, LAG_HEIGHTS_MAX, LedgerOptions, Probe, RETAIN_STATES_MAX};
pub use quorate_journal as journal;
pub use quorate_journal::Lack;
pub use quorate_types::genesis::{GenesisState, NATIVE_SYMBOL};
pub use quorate_types::receipt::accounts_of;
pub use reader::{
    AccountRecord, BlockWithChanges, CommittedBlock, Consumers, HISTORY_PAGE_MAX, Reader, Recorded, StateAt,
    StateProof, StoreUsage, TransactionRecord,
};
pub use scrub::ScrubStatus;
pub use shared::{LedgerMemory, VersionReader};
pub use snapshot::{BaseId, BaseStatus, Pace, Shelf, Task, Work};
pub use snapshots_and_pruning::{CONSUMER_LAG_BLOCKS_MAX, CONSUMER_LAG_BYTES_MAX, Upkeep, UpkeepOptions};
#[cfg(feature = "mistakes")]
pub use store::StoreBug;
pub use store::{
    Applied, Index, Manifest, MemoryStore, Run, RunDirectory, SledStore, Store, Table, TreeFile,
};
pub use tip::Tip;
pub use workers::Workers;
/// What [`ExecutedBlock`] was called.
pub use writer::ExecutedBlock as Executed;
pub use writer::{
    BODIES_MAX, BlockState, ExecutedBlock, JournalSync, Ledger, OVERLAYS_MAX, OpenReport, Opened,
};

pub mod transfer {
    //! A base from peers: for a node that is far behind, and for one whose own is damaged. Knows no network, and time is passed in.
    //!
    //! ```text
    //!  offers ─► choice ─► one source proves: ends of epochs, note, way to the trusted epoch, table ─► ranges from all ─► shelf
    //! ```
    //!
    //! | file | what |
    //! | --- | --- |
    //! | `messages.rs` | what is asked, and how a source answers |
    //! | `snapshot_selection.rs` | which of the bases that are offered |
    //! | `journal_end.rs` | the last block of a ledger that does not open |
    //! | `snapshot_verification.rs` | R57: from the genesis document to the table |
    //! | `chunk_writer.rs` | ranges into the file |
    //! | `chunk_scheduler.rs` | [`Transfer`]: who is asked for what |

    pub use crate::state_sync::*;
}
