//! State and indexes by key. Everything in a store can be made again from the journal.
//!
//! Two stores: sled in a folder, and memory for the simulator. Every value carries a checksum over its table,
//! key and bytes, checked when it is read.

mod beside_journal;
mod entries;
mod injected_bugs;
mod manifest;
mod memory;
mod refusal;
mod run_directory;
mod sled_store;
mod tree_file;

pub(super) use beside_journal::with_run_directory;
pub(super) use entries::{Entries, PAGE, behind};
#[cfg(feature = "mistakes")]
pub use injected_bugs::StoreBug;
#[cfg(not(feature = "mistakes"))]
pub(super) use injected_bugs::StoreBug;
pub use manifest::{Index, Manifest, Run};
pub use memory::MemoryStore;
pub use run_directory::RunDirectory;
pub use sled_store::SledStore;
pub(super) use sled_store::Unopened;
#[cfg(feature = "mistakes")]
pub(super) use sled_store::decode_sled_files;
pub use tree_file::TreeFile;

use crate::error::{LedgerError, StoreError};
use crate::options::IndexLevel;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_journal::Position;
use quorate_types::ids::Height;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// What an entry belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Table {
    /// Key hash → state key and value.
    State,
    /// Account and asset of every balance there is.
    Holdings,
    /// Height (big endian) → where the block is in the journal.
    Blocks,
    /// Epoch (big endian) → its first height and its validators.
    Epochs,
    /// The pages of the index runs in a store from before release 0.5. Opening the ledger moves them to files.
    Runs,
}

impl Table {
    pub(super) const ALL: [Self; 5] = [Self::State, Self::Holdings, Self::Blocks, Self::Epochs, Self::Runs];

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::State => "state",
            Self::Holdings => "holdings",
            Self::Blocks => "blocks",
            Self::Epochs => "epochs",
            Self::Runs => "runs",
        }
    }
}

/// Up to where the journal's commits are durably in the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Applied {
    /// The last block whose changes are in the store.
    pub height: Height,
    /// Where to read the journal from: everything later, and every body that was not committed yet.
    pub scan_from: Position,
    /// What is indexed.
    pub index: IndexLevel,
}

/// A key and its value.
pub(super) type Pair = (Vec<u8>, Vec<u8>);

/// Ordered tables of bytes. Values are checked as they are read.
pub trait Store: Send + Sync {
    /// The value at a key.
    ///
    /// # Errors
    /// When the store fails or the value is damaged.
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError>;

    /// Sets or, with `None`, removes a value. Not durable before [`Store::checkpoint`].
    ///
    /// # Errors
    /// When the store fails.
    fn set(&self, table: Table, key: &[u8], value: Option<&[u8]>) -> Result<(), StoreError>;

    /// Adds entries to [`Table::State`] that ascend and lie above all that it has; a store may know a quicker way for that.
    ///
    /// # Errors
    /// When the store fails.
    fn fill(&self, entries: Vec<Pair>) -> Result<(), StoreError> {
        entries.iter().try_for_each(|(key, value)| self.set(Table::State, key, Some(value)))
    }

    /// The pairs from `first` to `last`, both included, ascending, at most `max`.
    ///
    /// # Errors
    /// When the store fails or a value is damaged.
    fn range(&self, table: Table, first: &[u8], last: &[u8], max: usize) -> Result<Vec<Pair>, StoreError>;

    /// The last pairs from `first` to `last`, both included, descending, at most `max`.
    ///
    /// # Errors
    /// When the store fails or a value is damaged.
    fn last(&self, table: Table, first: &[u8], last: &[u8], max: usize) -> Result<Vec<Pair>, StoreError>;

    /// Makes everything so far durable, then `applied` itself and which runs there are.
    ///
    /// # Errors
    /// When anything could not be synced: the caller must not rely on the store after a crash.
    fn checkpoint(&self, applied: Applied, manifest: &Manifest) -> Result<(), StoreError>;

    /// The last checkpoint; `None` in a new store, or where it can't be believed.
    fn applied(&self) -> Option<Applied>;

    /// The runs that there were at the last checkpoint.
    fn manifest(&self) -> Manifest;

    /// Keeps a tree, durably, in the place of the one before.
    ///
    /// # Errors
    /// When it could not be written.
    fn save_tree(&self, tree: &TreeFile) -> Result<(), StoreError>;

    /// The tree that was kept last; `None` if there is none that can be believed.
    fn saved_tree(&self) -> Option<TreeFile>;

    /// Notes, durably, that the store is damaged and must be made again.
    ///
    /// # Errors
    /// When it could not be written.
    fn mark_damaged(&self, what: &str) -> Result<(), StoreError>;

    /// What was noted as damaged.
    fn damaged(&self) -> Option<String>;

    /// Removes everything, what [`Store::damaged`] and [`Store::saved_tree`] tell as well.
    ///
    /// # Errors
    /// When the store fails.
    fn clear(&self) -> Result<(), StoreError>;

    /// What the system refused, if that is why this store fails: nothing is damaged then, but the store must be opened
    /// anew.
    fn refused(&self) -> Option<LedgerError> {
        None
    }

    /// Returns the directory for the files of the index runs. With `None`, the ledger keeps them in the directory `runs`
    /// inside the journal's directory.
    fn run_directory(&self) -> Option<RunDirectory> {
        None
    }

    /// Returns the approximate size of the tables on disk, without blocking. The default is 0.
    fn database_bytes(&self) -> u64 {
        0
    }
}

/// Runs what may panic inside of sled, which it does on some damage.
pub(super) fn guarded<T, E: From<StoreError>>(run: impl FnOnce() -> Result<T, E>) -> Result<T, E> {
    let panicked = |_| Err(StoreError::Failed("the database engine (sled) panicked".into()).into());
    catch_unwind(AssertUnwindSafe(run)).unwrap_or_else(panicked)
}

/// What is behind an error: what the system refused the store, if it did.
pub(super) fn cause(store: &dyn Store, error: LedgerError) -> LedgerError {
    let of_store = error.is_of_store() || matches!(error, LedgerError::Failed(_));
    of_store.then(|| store.refused()).flatten().unwrap_or(error)
}

const CHECKSUM_BYTES: usize = 8;

fn checksum(table: Table, key: &[u8], value: &[u8]) -> [u8; CHECKSUM_BYTES] {
    let mut hasher = blake3::Hasher::new();
    hasher.update(table.name().as_bytes()).update(&[0]).update(&(key.len() as u64).to_le_bytes());
    hasher.update(key).update(value);
    let mut sum = [0; CHECKSUM_BYTES];
    sum.copy_from_slice(&hasher.finalize().as_bytes()[..CHECKSUM_BYTES]);
    sum
}

/// A value as it is stored: its bytes, then their checksum.
fn seal(table: Table, key: &[u8], value: &[u8]) -> Vec<u8> {
    [value, &checksum(table, key, value)].concat()
}

fn open(table: Table, key: &[u8], sealed: &[u8]) -> Result<Vec<u8>, StoreError> {
    let damaged = || StoreError::Damaged { table: table.name(), key: hex::encode(key) };
    let at = sealed.len().checked_sub(CHECKSUM_BYTES).ok_or_else(damaged)?;
    let (value, sum) = sealed.split_at(at);
    if checksum(table, key, value) == sum { Ok(value.to_vec()) } else { Err(damaged()) }
}
