//! Deletes the damaged state stores that were moved aside (`state.damaged-N`) when the disk is short of space.
//!
//! Such a copy must not keep a new store from being built, or the node from voting. It stays only if it may hold the
//! last copy of the current state.

use super::SledStore;
use crate::data_directory::directory_bytes;
use crate::error::LedgerError;
use crate::file_errors::failed;
use crate::journal_records::{front, is_commit};
use quorate_journal::{self as journal, Disk};
use quorate_types::Height;
use std::cell::LazyCell;
use std::path::{Path, PathBuf};

/// Bytes that must stay free beside a complete store for the copies to be kept, which is twice the default of
/// `disk_reserve_bytes`.
const MARGIN_BYTES: u64 = 1024 * 1024 * 1024;

/// Deletes copies of the store in `directory` until that store has room to reach their size. A copy stays if it is
/// ahead of what the store and the intact part of the journal can restore. `first_block` is the first one that is not
/// pruned. The caller must hold the journal's lock.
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
    let applied = SledStore::noted_in(directory);
    let intact =
        journal.scan(applied.map_or(journal.first(), |applied| applied.scan_from)).map_while(Result::ok);
    let commits = intact.filter(|entry| is_commit(entry.kind));
    let heights = commits.filter_map(|commit| front(&commit.payload, commit.position).ok());
    heights.chain(applied.map(|applied| applied.height)).max().unwrap_or(Height::ZERO)
}

fn delete_copies(
    disk: &dyn Disk,
    directory: &Path,
    restorable: impl FnOnce() -> Height,
) -> Result<(), LedgerError> {
    let Some(data) = directory.parent() else { return Ok(()) };
    let copies = copies_in(data)?;
    let Some(largest) = copies.iter().map(|(_, bytes)| *bytes).max() else { return Ok(()) };
    let needed = largest.saturating_sub(directory_bytes(directory)?) + MARGIN_BYTES;
    let mut free = disk.free_bytes(data).map_err(failed(data))?;
    let restorable = LazyCell::new(restorable);
    for (copy, bytes) in copies {
        if free >= needed {
            break;
        }
        if SledStore::noted_in(&copy).is_some_and(|applied| applied.height > *restorable) {
            tracing::warn!(
                path = %copy.display(),
                "disk space is low, but this old state store is kept, because the journal cannot restore it. \
                 Delete it if other nodes have the chain"
            );
            continue;
        }
        std::fs::remove_dir_all(&copy).map_err(failed(&copy))?;
        tracing::warn!(path = %copy.display(), bytes, "deleted a damaged state store, because disk space is low");
        free += bytes;
    }
    Ok(())
}

/// Returns the path and the size of each store that was moved aside in a data directory.
fn copies_in(data: &Path) -> Result<Vec<(PathBuf, u64)>, LedgerError> {
    let mut numbered = Vec::new();
    for entry in std::fs::read_dir(data).map_err(failed(data))? {
        let entry = entry.map_err(failed(data))?;
        let name = entry.file_name();
        let number = name.to_str().and_then(|name| name.strip_prefix("state.damaged-")?.parse::<u32>().ok());
        if number.is_some() && entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            numbered.push((number, entry.path()));
        }
    }
    numbered.sort_unstable();
    numbered.into_iter().map(|(_, path)| directory_bytes(&path).map(|bytes| (path, bytes))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::journal_records::COMMIT;
    use crate::options::IndexLevel;
    use crate::store::{Applied, Manifest, Store};
    use quorate_journal::{Journal, MemDisk, Options, Owner, Position};
    use quorate_types::ChainId;
    use quorate_types::codec::encode;
    use std::sync::Arc;

    #[test]
    fn copies_are_deleted_only_for_room_and_only_if_the_journal_can_replace_them() {
        let data = tempfile::tempdir().unwrap();
        let names = ["state.damaged-1", "state.damaged-2", "state.damaged-10", "state.damaged-2.mine"];
        let [current, others @ ..] = names.map(|name| data.path().join(name));
        let applied =
            Applied { height: Height(2), scan_from: Position::start_of(1), index: IndexLevel::Full };
        SledStore::open(&current, 1 << 20).unwrap().checkpoint(applied, &Manifest::default()).unwrap();
        let bytes = 64 << 20;
        for copy in &others {
            std::fs::create_dir(copy).unwrap();
            std::fs::File::create(copy.join("db")).unwrap().set_len(bytes).unwrap();
        }
        let (journal_disk, directory) = (MemDisk::new(0), Path::new("/journal"));
        let (owner, options) =
            (Owner::Chain(ChainId([7; 32])), Options { segment_bytes: 512 * 1024, record_bytes_max: 1024 });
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
