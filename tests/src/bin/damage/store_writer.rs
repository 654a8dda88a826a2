//! The processes that the tests of power loss run on a simulated host, and kill at a chosen disk operation.

use quorate_journal::Position;
use quorate_ledger::{IndexLevel, Manifest, SledStore, Store, StoreBug, StoreCheckpoint, Table};
use quorate_tests::damage::{Failure, small_ledger};
use quorate_types::Height;
use std::path::PathBuf;

/// Size of the store's page cache. It is smaller than the data, so that some pages are read again.
const CACHE_BYTES: u64 = 1024 * 1024;
/// Number of rounds of writing every key between two checkpoints (durable points) of the store. The values of
/// a checkpoint are overwritten several times before the next.
const ROUNDS: u64 = 4;

#[derive(clap::Args)]
pub(crate) struct Writing {
    directory: PathBuf,
    /// Number of keys that each round sets.
    keys: u64,
    /// Most bytes of a value after its first eight, which hold the round.
    bytes: u64,
    /// Inject the bug `BlobNotSynced`.
    #[arg(long)]
    blob_not_synced: bool,
}

#[derive(clap::Args)]
pub(crate) struct Migration {
    directory: PathBuf,
    /// Inject the bug `OldRunsDroppedBeforeSync`.
    #[arg(long)]
    old_runs_dropped_before_sync: bool,
}

/// Sets every key once in each round, in another order than in the previous round, until the process is
/// killed. Prints the round after each checkpoint.
pub(crate) fn write(arguments: &Writing) -> Result<bool, Failure> {
    let Writing { keys, bytes, .. } = *arguments;
    StoreBug::inject(arguments.blob_not_synced.then_some(StoreBug::BlobNotSynced));
    let store = SledStore::open(&arguments.directory, CACHE_BYTES)?;
    let newest = store.range(Table::State, &[], &[u8::MAX; 32], 1)?;
    let newest = newest.first().and_then(|(_, value)| value.first_chunk().copied());
    for round in newest.map_or(0, u64::from_le_bytes) + 1.. {
        for place in 0..keys {
            let number = (place * 7_919 + round * 104_729) % keys;
            let mut value = round.to_le_bytes().to_vec();
            value.resize(8 + (number * 7_919 % bytes) as usize, number as u8);
            store.set(Table::State, blake3::hash(&number.to_le_bytes()).as_bytes(), Some(&value))?;
        }
        if round % ROUNDS == 0 {
            let applied = StoreCheckpoint {
                height: Height(round),
                scan_from: Position::default(),
                index: IndexLevel::None,
                state_lag: 0,
            };
            store.checkpoint(applied, &Manifest::default())?;
            println!("{round}");
        }
    }
    Ok(true)
}

/// Opens the [`small_ledger`] in a data directory, which migrates an old store.
pub(crate) fn migrate(arguments: &Migration) -> Result<bool, Failure> {
    StoreBug::inject(arguments.old_runs_dropped_before_sync.then_some(StoreBug::OldRunsDroppedBeforeSync));
    let (story, options) = small_ledger()?;
    options.open(&arguments.directory, &story.genesis)?;
    Ok(true)
}
