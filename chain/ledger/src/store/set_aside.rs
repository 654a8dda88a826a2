//! Deletes the damaged state stores that were moved aside (`state.damaged-N`) when there are too many, or when the disk is short
//! of space.
//!
//! Such a copy must not keep a new store from being built, or the node from voting. The one with the highest block stays if it
//! may hold the last copy of the current state.

use super::SledStore;
use crate::data_directory::directory_bytes;
use crate::error::LedgerError;
use crate::file_io::failed;
use crate::journal_records::{decode_front, is_commit};
use quorate_journal::{self as journal, Disk};
use quorate_types::Height;
use std::path::Path;

/// Bytes that must stay free beside a complete store for the copies to be kept, which is twice the default of
/// `disk_reserve_bytes`.
const MARGIN_BYTES: u64 = 1024 * 1024 * 1024;

/// Maximum number of damaged state stores that are kept.
const COPIES_MAX: usize = 3;

/// Deletes the oldest copies of the store in `directory` until at most [`COPIES_MAX`] remain, and the store has room to reach their
/// size. The copy with the highest block stays if the store and the intact part of the journal cannot restore that block.
/// `first_block` is the first block that is not pruned. The caller must hold the journal's lock.
pub(crate) fn make_room_for_store(
    disk: &dyn Disk,
    directory: &Path,
    journal: &journal::Reader,
    first_block: Height,
) {
    let restorable = || restorable_height(directory, journal).max(first_block.previous());
    if let Err(error) = delete_copies(disk, directory, restorable) {
        tracing::warn!(%error, "cannot make room by deleting the damaged state stores that were moved aside");
    }
}

/// Returns the height that a replay would reach. It reads the records, because their damage may not be known yet.
fn restorable_height(directory: &Path, journal: &journal::Reader) -> Height {
    let applied = SledStore::read_checkpoint(directory);
    let intact =
        journal.scan(applied.map_or(journal.first(), |applied| applied.scan_from)).map_while(Result::ok);
    let commits = intact.filter(|entry| is_commit(entry.kind));
    let heights = commits.filter_map(|commit| decode_front(&commit.payload, commit.position).ok());
    heights.chain(applied.map(|applied| applied.state_height())).max().unwrap_or(Height::ZERO)
}

fn delete_copies(
    disk: &dyn Disk,
    directory: &Path,
    restorable: impl Fn() -> Height,
) -> Result<(), LedgerError> {
    let mut copies = Vec::new();
    for (_, path) in SledStore::copies_of(directory).map_err(failed(directory))? {
        if path.is_dir() && !path.is_symlink() {
            copies.push((directory_bytes(&path)?, path));
        }
    }
    let Some((largest, largest_path)) = copies.iter().max() else { return Ok(()) };
    // The largest copy is the estimate of a complete store's size, and the store needs room to grow to that. Copies lie inside
    // `directory` if that is a mount point or a symbolic link, and they do not count towards the store's present size.
    let inside: u64 =
        copies.iter().filter(|(_, path)| path.starts_with(directory)).map(|(bytes, _)| bytes).sum();
    let needed = largest.saturating_sub(directory_bytes(directory)?.saturating_sub(inside)) + MARGIN_BYTES;
    let mut free = disk.free_bytes(largest_path).map_err(failed(largest_path))?;
    let heights =
        copies.iter().filter_map(|(_, path)| Some((SledStore::read_checkpoint(path)?.height, path)));
    let most_advanced = heights.max_by_key(|(height, _)| *height);
    let mut kept = copies.len();
    for (bytes, copy) in &copies {
        if free >= needed && kept <= COPIES_MAX {
            break;
        }
        if most_advanced.is_some_and(|(height, path)| path == copy && height > restorable()) {
            tracing::warn!(
                path = %copy.display(),
                "this old state store is kept, because the journal cannot restore it. Delete it if other nodes have \
                 the chain"
            );
            continue;
        }
        std::fs::remove_dir_all(copy).map_err(failed(copy))?;
        tracing::warn!(path = %copy.display(), bytes, "deleted a damaged state store to make room");
        free += bytes;
        kept -= 1;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::journal_records::COMMIT;
    use crate::options::IndexLevel;
    use crate::store::{Manifest, Store, StoreCheckpoint};
    use quorate_journal::{Journal, MemDisk, Options, Owner, Position};
    use quorate_types::ChainId;
    use quorate_types::codec::encode;
    use std::sync::Arc;

    #[test]
    fn only_the_newest_copies_are_kept() {
        let data = tempfile::tempdir().unwrap();
        let directory = data.path().join("state");
        for _ in 0..COPIES_MAX + 2 {
            std::fs::create_dir(&directory).unwrap();
            SledStore::move_aside(&directory).unwrap();
            delete_copies(&MemDisk::new(0), &directory, || Height::ZERO).unwrap();
        }
        let numbers = SledStore::copies_of(&directory).unwrap().into_iter().map(|(number, _)| number);
        assert!(numbers.eq(3..=COPIES_MAX as u64 + 2));
    }

    #[test]
    fn copies_are_deleted_only_for_room_and_only_if_the_journal_can_replace_them() {
        let data = tempfile::tempdir().unwrap();
        let names = ["state.damaged-1", "state.damaged-2", "state.damaged-10", "state.damaged-2.mine"];
        let [current, others @ ..] = names.map(|name| data.path().join(name));
        let applied = StoreCheckpoint {
            height: Height(2),
            scan_from: Position::start_of(1),
            index: IndexLevel::Full,
            state_lag: 0,
        };
        SledStore::open(&current, 1 << 20).unwrap().checkpoint(applied, &Manifest::default()).unwrap();
        let bytes = 64 << 20;
        for copy in &others {
            std::fs::create_dir(copy).unwrap();
            std::fs::File::create(copy.join("db")).unwrap().set_len(bytes).unwrap();
        }
        let journal_disk = MemDisk::new(0);
        let directory = Path::new("/journal");
        let owner = Owner::Chain(ChainId([7; 32]));
        let options = Options { segment_bytes: 512 * 1024, record_bytes_max: 1024 };
        let (mut journal, _) =
            Journal::open(Arc::new(journal_disk.clone()), directory, owner, options).unwrap();
        let reader = journal.reader();
        let kept = |free: u64| {
            let disk = MemDisk::new(0);
            disk.set_capacity(free);
            make_room_for_store(&disk, &data.path().join("state"), &reader, Height(1));
            names.map(|name| data.path().join(name).exists())
        };
        let first = journal.append(COMMIT, &encode(&Height(1))).unwrap();
        assert_eq!(kept(MARGIN_BYTES + bytes), [true; 4]);
        assert_eq!(kept(MARGIN_BYTES), [true, false, true, true]);
        assert_eq!(kept(0), [true, false, false, true], "the journal is too short");

        journal.append(COMMIT, &encode(&Height(2))).unwrap();
        let segment = directory.join("0000000001.journal");
        let payload = first.offset + journal::RECORD_HEADER_BYTES;
        journal_disk.damage(&segment, payload, &[9]).unwrap();
        assert_eq!(kept(0), [true, false, false, true], "the journal is long enough, but damaged");
        journal_disk.damage(&segment, payload, &[1]).unwrap();
        assert_eq!(kept(0), [false, false, false, true]);
    }
}
