//! Writes to a ledger's store until it is killed, and prints which writes were acknowledged as durable.
//!
//! `store_writer DIRECTORY KEYS BYTES` writes in rounds. Each round sets every key once, in a different order
//! from the previous round. A value is the round number in eight bytes, followed by up to `BYTES` bytes.
//! After a few rounds, the program makes a checkpoint and prints the round number. If `KEYS` is 0, it only
//! opens the store.
//!
//! `store_writer DIRECTORY` opens the [`small_ledger`] in that directory, which migrates an old store, and exits.
//! `QUORATE_STORE_BUG` names a bug to inject.

use quorate_journal::Position;
use quorate_ledger::{Applied, IndexLevel, Manifest, SledStore, Store, StoreBug, Table};
use quorate_tests::damage::small_ledger;
use quorate_types::Height;
use std::error::Error;
use std::io::Write;
use std::path::Path;

/// Size of the store's page cache. It is smaller than the data, so that some pages are read again.
const CACHE_BYTES: u64 = 1024 * 1024;
/// Number of rounds of writing every key between two checkpoints (durable points) of the store. The values of
/// a checkpoint are overwritten several times before the next.
const ROUNDS: u64 = 4;

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let bugs = [StoreBug::BlobNotSynced, StoreBug::OldRunsDroppedBeforeSync];
    let named = std::env::var("QUORATE_STORE_BUG").unwrap_or_default();
    StoreBug::inject(bugs.into_iter().find(|bug| format!("{bug:?}") == named));
    if let [directory] = arguments.as_slice() {
        let (story, options) = small_ledger().map_err(|error| error.to_string())?;
        options.open(Path::new(directory), &story.genesis)?;
        return Ok(());
    }
    let [directory, keys, bytes] = arguments.as_slice() else {
        return Err("usage: store_writer DIRECTORY [KEYS BYTES]".into());
    };
    let (keys, bytes): (u64, u64) = (keys.parse()?, bytes.parse()?);
    let store = SledStore::open(&Path::new(directory).join("state"), CACHE_BYTES)?;
    if keys == 0 {
        return Ok(());
    }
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
            let applied =
                Applied { height: Height(round), scan_from: Position::default(), index: IndexLevel::None };
            store.checkpoint(applied, &Manifest::default())?;
            let mut out = std::io::stdout().lock();
            writeln!(out, "{round}")?;
            out.flush()?;
        }
    }
    Ok(())
}
