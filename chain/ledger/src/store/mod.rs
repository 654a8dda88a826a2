//! The state store, which holds the state and the indexes by key. All its content can be rebuilt from the
//! journal, starting from genesis or a state snapshot. A pruned ledger needs the snapshot.
//!
//! There are two implementations: sled on disk, and memory for the simulator. Every value has a checksum over
//! its table, key and bytes, which is verified on each read.

mod entries;
mod external_runs;
mod first_shortage;
mod injected_bugs;
mod manifest;
mod memory;
mod run_directory;
mod set_aside;
mod sled_store;
mod tree_file;

pub(super) use entries::{PAGE, entries, key_after};
pub(super) use external_runs::with_run_directory;
pub use injected_bugs::StoreBug;
pub use manifest::{Index, Manifest, Run};
pub use memory::MemoryStore;
#[cfg(test)]
pub(crate) use memory::{AFTER_RANGE, BEFORE_RANGE};
pub use run_directory::RunDirectory;
pub(super) use set_aside::make_room_for_store;
pub(super) use sled_store::OpenError;
pub use sled_store::SledStore;
#[cfg(debug_assertions)]
pub(super) use sled_store::decode_sled_files;
pub use tree_file::TreeFile;

use crate::error::{LedgerError, StoreError};
use crate::options::IndexLevel;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_journal::Position;
use quorate_types::ids::Height;
use quorate_types::state::tree::KeyHash;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The name of the file in the store's directory that has the position of the scrub, the background search for damage.
pub(crate) const SCRUB_POSITION: &str = "scrub";

/// Converts a key of the store's state table into a key hash.
pub(super) fn key_hash(key: &[u8]) -> Result<KeyHash, StoreError> {
    let hash = key
        .try_into()
        .map_err(|_| StoreError::Failed("the key of a state entry is not a 32-byte hash".into()));
    hash.map(KeyHash)
}

/// A table of the state store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Table {
    /// Key hash → state key and value.
    State,
    /// The account and asset of every existing balance, which lets a reader list an account's assets.
    Holdings,
    /// Maps a height (big-endian) to the block's location in the journal.
    Blocks,
    /// Maps an epoch (big-endian) to its first height and its validator set.
    Epochs,
    /// The pages of sorted index entries in a store from before release 0.5. Opening the ledger moves them to
    /// files.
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

/// A checkpoint of the store, which records up to which commit the store is durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct StoreCheckpoint {
    /// The last block whose index entries are in the store.
    pub height: Height,
    /// The journal position at which replay starts. It precedes all later commits and all bodies that were
    /// still uncommitted.
    pub scan_from: Position,
    /// The optional transaction indexes that the store contains.
    pub index: IndexLevel,
    /// The number of blocks up to `height` whose state changes the store may still lack. They lie after `scan_from` too. Only the
    /// checkpoint file has this field, in a place of its own.
    #[borsh(skip)]
    pub state_lag: u64,
}

impl StoreCheckpoint {
    /// Returns the last block whose state changes are all in the store.
    #[must_use]
    pub const fn state_height(&self) -> Height {
        Height(self.height.0.saturating_sub(self.state_lag))
    }
}

/// The size of the store's parts. It excludes replaced files that await removal and the saved Merkle tree.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StoreUsage {
    /// Bytes on disk of the database that holds the state.
    pub database_bytes: u64,
    /// Bytes on disk of the index files.
    pub index_bytes: u64,
    /// Bytes of the keys and values in the index files, without compression.
    pub index_live_bytes: u64,
    /// Number of index files. Each of them is open.
    pub index_files: u64,
    /// Bytes of memory that the open index files take.
    pub index_memory_bytes: u64,
    /// Number of index files that are known to be missing or damaged. The ledger rebuilds them in the background.
    pub damaged_index_files: u64,
}

/// A key and its value.
pub(super) type Pair = (Vec<u8>, Vec<u8>);

/// The key hash of a state entry with its new bytes, or with `None` if it is deleted.
pub(super) type StateChange<'a> = (KeyHash, Option<&'a [u8]>);

/// A key-value store with ordered tables. Each value's checksum is verified when it is read.
pub trait Store: Send + Sync {
    /// The value at a key.
    ///
    /// # Errors
    /// Fails if the store cannot be read or the value is damaged.
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError>;

    /// Sets or, with `None`, removes a value. Not durable before [`Store::checkpoint`].
    ///
    /// # Errors
    /// Returns the error of the state store.
    fn set(&self, table: Table, key: &[u8], value: Option<&[u8]>) -> Result<(), StoreError>;

    /// Changes many entries of [`Table::State`], whose keys must ascend. That can be much faster than [`Store::set`].
    ///
    /// # Errors
    /// Returns the error of the state store.
    fn change_state(&self, changes: &[StateChange<'_>]) -> Result<(), StoreError> {
        changes.iter().try_for_each(|(key, value)| self.set(Table::State, &key.0, *value))
    }

    /// Returns at most `max` entries with keys from `first` to `last`, both included, in ascending order.
    ///
    /// # Errors
    /// Fails if the store cannot be read or a value is damaged.
    fn range(&self, table: Table, first: &[u8], last: &[u8], max: usize) -> Result<Vec<Pair>, StoreError>;

    /// Makes all writes so far durable, and then durably records the checkpoint `applied` and the manifest,
    /// which lists the index files.
    ///
    /// # Errors
    /// Fails if anything could not be synced. The caller must then not rely on the store after a crash.
    fn checkpoint(&self, applied: StoreCheckpoint, manifest: &Manifest) -> Result<(), StoreError>;

    /// Returns the last checkpoint, or `None` if the store is new or its checkpoint record is invalid.
    fn applied(&self) -> Option<StoreCheckpoint>;

    /// Returns the list of index files as of the last checkpoint.
    fn manifest(&self) -> Manifest;

    /// Durably saves the Merkle tree, replacing the previous one.
    ///
    /// # Errors
    /// Fails if it could not be written.
    fn save_tree(&self, tree: &TreeFile) -> Result<(), StoreError>;

    /// Returns the last saved Merkle tree, or `None` if it is missing or invalid.
    fn saved_tree(&self) -> Option<TreeFile>;

    /// Durably marks the store as damaged, so that it is rebuilt. A store that has met a resource shortage
    /// (see `refused`) is not marked.
    ///
    /// # Errors
    /// Fails if it could not be written.
    fn mark_damaged(&self, what: &str) -> Result<(), StoreError>;

    /// Returns the description of the damage, if the store is marked as damaged.
    fn damaged(&self) -> Option<String>;

    /// Removes all content, including the damage mark ([`Store::damaged`]) and the saved tree
    /// ([`Store::saved_tree`]).
    ///
    /// # Errors
    /// Returns the error of the state store.
    fn clear(&self) -> Result<(), StoreError>;

    /// Returns the resource shortage that makes this store fail, if there is one. The data is then intact,
    /// but the store must be reopened.
    fn refused(&self) -> Option<LedgerError> {
        None
    }

    /// Returns the directory for the index files. With `None`, the ledger keeps them in the directory `runs`
    /// inside the journal's directory.
    fn run_directory(&self) -> Option<RunDirectory> {
        None
    }

    /// Returns the approximate size of the tables on disk, without blocking. The default is 0.
    fn database_bytes(&self) -> u64 {
        0
    }
}

/// Runs a call into sled and converts a panic into an error, because sled panics on some kinds of damage.
pub(super) fn guarded<T, E: From<StoreError>>(run: impl FnOnce() -> Result<T, E>) -> Result<T, E> {
    let panicked = |_| Err(StoreError::Failed("the database engine (sled) panicked".into()).into());
    catch_unwind(AssertUnwindSafe(run)).unwrap_or_else(panicked)
}

/// Drops a value that holds a sled database, which can panic even while it closes if it is damaged.
pub(super) fn drop_guarded<T>(database: T) -> Result<(), StoreError> {
    guarded(|| {
        drop(database);
        Ok(())
    })
}

/// Returns the root cause of an error. If a store error was caused by a resource shortage, the result is that
/// shortage.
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

/// Returns a value in its stored form, with its checksum appended.
fn seal(table: Table, key: &[u8], value: &[u8]) -> Vec<u8> {
    [value, &checksum(table, key, value)].concat()
}

fn open(table: Table, key: &[u8], sealed: &[u8]) -> Result<Vec<u8>, StoreError> {
    checked(table, key, sealed).map(<[u8]>::to_vec)
}

/// Verifies the checksum of a value in its stored form, and returns the value.
fn checked<'a>(table: Table, key: &[u8], sealed: &'a [u8]) -> Result<&'a [u8], StoreError> {
    let damaged = || StoreError::Damaged { table: table.name(), key: hex::encode(key) };
    let at = sealed.len().checked_sub(CHECKSUM_BYTES).ok_or_else(damaged)?;
    let (value, sum) = sealed.split_at(at);
    if checksum(table, key, value) == sum { Ok(value) } else { Err(damaged()) }
}
