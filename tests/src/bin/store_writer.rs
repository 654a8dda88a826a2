//! Writes into a ledger's store until it is killed, and prints what it believes to be durable.
//!
//! `store_writer DIRECTORY KEYS BYTES`. A round sets every key once, in another order than the last; its number is the value's
//! first eight bytes, and up to `BYTES` follow. After some rounds comes a checkpoint, then the number is printed. Without keys the store
//! is only opened.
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

/// Memory for the store's pages: fewer than there are, so that some are read again.
const CACHE_BYTES: u64 = 1024 * 1024;
/// Rounds between two checkpoints: what the last one stands on is replaced several times meanwhile.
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
