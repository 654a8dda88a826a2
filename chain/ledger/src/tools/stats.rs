//! Statistics on a ledger's content and its disk usage.

use super::error::ToolError;
use super::pages::Pages;
use super::store_opening::open_store;
use super::{Progress, Stage, open_scan, report_progress, store_directory};
use crate::data_directory::directory_bytes;
use crate::index_runs::walk;
use crate::journal_records::{self, CommitRecord, decode_front, length, read_body};
use crate::snapshot::SnapshotCatalog;
use crate::state_and_index_updates::next_epoch;
use crate::store::{SledStore, Store, Table, guarded};
use quorate_journal::{DamageScan, Entry, ScanItem, Size};
use quorate_types::block::Header;
use quorate_types::codec::decode;
use quorate_types::genesis::GenesisState;
use quorate_types::ids::{Epoch, Height, TimestampMs};
use quorate_types::receipt::ReceiptStatus;
use quorate_types::state::{StateKey, StateValue};
use std::collections::BTreeMap;
use std::path::Path;

/// Entries between two reports of progress.
const PROGRESS_ENTRIES: u64 = 4_096;

/// The number and size of the entries of one kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KindStats {
    /// Number of entries.
    pub entries: u64,
    /// Bytes of keys and values, without what the store adds.
    pub bytes: u64,
}

/// Statistics on a ledger's blocks, state and disk usage.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stats {
    /// The height of the last block.
    pub height: Height,
    /// The epoch of the next block.
    pub epoch: Epoch,
    /// Number of committed transactions in the blocks that are not pruned.
    pub transactions: u64,
    /// Number of failed transactions in the blocks that are not pruned.
    pub failed: u64,
    /// The timestamp of the first block that is not pruned, or `None` if there is none.
    pub first_ms: Option<TimestampMs>,
    /// The last block's timestamp, or `None` if there is no block.
    pub last_ms: Option<TimestampMs>,
    /// The height up to which the store's last checkpoint has the state.
    pub checkpoint: Option<Height>,
    /// Number of journal segment files.
    pub segments: usize,
    /// The size of the journal's files.
    pub journal: Size,
    /// Total size of the committed signed transactions in the journal, in bytes.
    pub transaction_bytes: u64,
    /// The part of `transaction_bytes` that lies in compressed segments.
    pub compressed_transaction_bytes: u64,
    /// Total size of the block bodies in the journal in bytes, including blocks that were never committed.
    pub body_bytes: u64,
    /// Total size of the commit records in the journal, in bytes. They hold certificates, results, receipts
    /// and changes.
    pub commit_bytes: u64,
    /// Bytes of the store's files.
    pub store_bytes: u64,
    /// Entries of the state by kind.
    pub state: BTreeMap<String, KindStats>,
    /// Entries of the indexes by name.
    pub indexes: BTreeMap<String, KindStats>,
    /// Number of places that could not be read. `verify` lists them.
    pub damaged: u64,
}

impl Stats {
    /// Returns the bytes of all keys and values in the state and the indexes, to compare with [`Self::store_bytes`].
    #[must_use]
    pub fn store_live_bytes(&self) -> u64 {
        self.state.values().chain(self.indexes.values()).map(|kind| kind.bytes).sum()
    }

    /// Returns the disk bytes of journal and store per committed transaction, or `None` if there is no
    /// transaction.
    #[must_use]
    pub const fn bytes_per_transaction(&self) -> Option<u64> {
        (self.journal.disk_bytes + self.store_bytes).checked_div(self.transactions)
    }

    /// Returns the bytes of block bodies and commit records per committed transaction, or `None` if there is
    /// no transaction.
    #[must_use]
    pub const fn journal_bytes_per_transaction(&self) -> Option<u64> {
        (self.body_bytes + self.commit_bytes).checked_div(self.transactions)
    }
}

/// Collects statistics on the ledger in a data directory. Damaged data is left out.
///
/// # Errors
/// Fails if the ledger cannot be opened for reading.
pub fn stats(data: &Path, genesis: &GenesisState, progress: &mut dyn Progress) -> Result<Stats, ToolError> {
    let mut scan = open_scan(data, genesis)?;
    let mut stats = Stats { segments: scan.segments(), journal: scan.reader().size(), ..Stats::default() };
    let catalog = SnapshotCatalog::open(data, genesis)?;
    (stats.height, stats.epoch) = (catalog.first().previous(), catalog.validators_at(catalog.first())?.0);
    journal(&mut stats, &mut scan, progress)?;
    let directory = store_directory(data);
    stats.store_bytes = directory_bytes(&directory)?;
    match SledStore::exists_in(&directory).then(|| open_store(&directory)).transpose()? {
        Some(Ok(store)) => tables(&mut stats, &store, progress)?,
        Some(Err(_)) => stats.damaged += 1,
        None => {}
    }
    Ok(stats)
}

fn journal(stats: &mut Stats, scan: &mut DamageScan, progress: &mut dyn Progress) -> Result<(), ToolError> {
    let reader = scan.reader();
    // The transaction bytes of each body that no commit has named yet.
    let mut uncommitted = BTreeMap::new();
    let mut first_and_last_body = None;
    while let Some(found) = scan.next() {
        report_progress(progress, Stage::Journal, scan.done(), scan.bytes())?;
        let entry = match found {
            ScanItem::Record(entry) => entry,
            ScanItem::Damaged(_) => {
                stats.damaged += 1;
                continue;
            }
            ScanItem::Torn(_) => continue,
        };
        let bytes = entry.payload.len() as u64;
        match entry.kind {
            journal_records::BODY => {
                stats.body_bytes += bytes;
                uncommitted.insert(entry.position, transaction_bytes(&entry));
            }
            journal_records::CHANGES => stats.commit_bytes += bytes,
            kind => match journal_records::decode_commit(kind, &entry.payload) {
                // This block is pruned, but its segment still exists.
                Ok(found) if journal_records::is_commit(kind) && found.commit.height <= stats.height => {}
                Ok(found) if journal_records::is_commit(kind) => {
                    stats.commit_bytes += bytes;
                    let body = found.commit.body;
                    first_and_last_body = Some((first_and_last_body.map_or(body, |(first, _)| first), body));
                    count(stats, &found.commit);
                    let signed = uncommitted.remove(&body).flatten().unwrap_or(0);
                    stats.transaction_bytes += signed;
                    stats.compressed_transaction_bytes += if reader.is_compressed(body) { signed } else { 0 };
                }
                _ => stats.damaged += 1,
            },
        }
    }
    if let Some((first, last)) = first_and_last_body {
        let time = |place| read_body(&reader, place).ok().map(|block| block.header.timestamp_ms);
        (stats.first_ms, stats.last_ms) = (time(first), time(last));
    }
    Ok(())
}

/// Returns the size of a body without its header and its length prefixes.
fn transaction_bytes(body: &Entry) -> Option<u64> {
    let header: Header = decode_front(&body.payload, body.position).ok()?;
    let prefixes = (1 + u64::from(header.transaction_count)) * size_of::<u32>() as u64;
    (body.payload.len() as u64).checked_sub(length(&header) + prefixes)
}

fn count(stats: &mut Stats, commit: &CommitRecord) {
    let failed = commit.receipts.iter().filter(|receipt| receipt.status != ReceiptStatus::Success);
    stats.height = commit.height;
    stats.transactions += commit.receipts.len() as u64;
    stats.failed += failed.count() as u64;
    stats.epoch = next_epoch(&commit.changes).map_or(stats.epoch, |(epoch, _)| epoch);
}

fn tables(stats: &mut Stats, store: &dyn Store, progress: &mut dyn Progress) -> Result<(), ToolError> {
    stats.checkpoint = store.applied().map(|applied| applied.state_height());
    let mut done = 0;
    for table in Table::ALL.into_iter().filter(|table| *table != Table::Runs) {
        for pair in Pages::new(store, table) {
            done += 1;
            if done % PROGRESS_ENTRIES == 0 {
                report_progress(progress, Stage::Store, done, 0)?;
            }
            let Ok((key, value)) = pair else {
                stats.damaged += 1;
                continue;
            };
            let sum = if table != Table::State {
                stats.indexes.entry(table.name().to_owned()).or_default()
            } else if let Ok((key, _)) = decode::<(StateKey, StateValue)>(&value) {
                stats.state.entry(kind(&key)).or_default()
            } else {
                stats.damaged += 1;
                continue;
            };
            sum.entries += 1;
            sum.bytes += (key.len() + value.len()) as u64;
        }
    }
    for run in store.manifest().stored() {
        report_progress(progress, Stage::Store, done, 0)?;
        if guarded(|| walk(store, run, &mut |_, _| Ok(()))).is_err() {
            stats.damaged += 1;
            continue;
        }
        let sum = stats.indexes.entry(run.index.name().to_owned()).or_default();
        sum.entries += run.entries;
        sum.bytes += run.live_bytes();
        done += run.entries;
    }
    report_progress(progress, Stage::Store, done, done)
}

/// Returns the name of a state key's kind, which is its variant's name in lower case.
fn kind(key: &StateKey) -> String {
    let name = format!("{key:?}");
    name.chars().take_while(char::is_ascii_alphanumeric).collect::<String>().to_ascii_lowercase()
}
