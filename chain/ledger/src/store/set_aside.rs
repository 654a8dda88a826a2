//! Deletes the damaged state stores that were moved aside (`state.damaged-N`) when the disk is short of space.
//!
//! Such a copy is kept only for inspection. It must not keep a new store from being built, or the node from voting.

use super::SledStore;
use crate::data_directory::directory_bytes;
use crate::error::LedgerError;
use quorate_journal::{Disk, Position};
use std::path::{Path, PathBuf};

/// Bytes that must stay free beside a complete store for the copies to be kept, which is twice the default of
/// `disk_reserve_bytes`.
const MARGIN_BYTES: u64 = 1024 * 1024 * 1024;

/// Deletes copies of the store in `directory` until that store has room to reach their size. A copy that is ahead
/// of the journal stays, because the journal cannot replace it. The caller must hold the journal's lock.
pub(crate) fn make_room_for_store(disk: &dyn Disk, directory: &Path, journal_end: Position) {
    if let Err(error) = delete_copies(disk, directory, journal_end) {
        tracing::warn!(%error, "cannot make room by deleting the damaged state stores that were moved aside");
    }
}

fn delete_copies(disk: &dyn Disk, directory: &Path, journal_end: Position) -> Result<(), LedgerError> {
    let Some(data) = directory.parent() else { return Ok(()) };
    let copies = copies_in(data)?;
    let Some(largest) = copies.iter().map(|(_, bytes)| *bytes).max() else { return Ok(()) };
    let needed = largest.saturating_sub(directory_bytes(directory)?) + MARGIN_BYTES;
    let mut free = disk.free_bytes(data).map_err(failed(data))?;
    for (copy, bytes) in copies {
        if free >= needed {
            break;
        }
        if SledStore::noted_in(&copy).is_some_and(|applied| applied.scan_from > journal_end) {
            tracing::warn!(
                path = %copy.display(),
                "disk space is low, but this old state store is kept, because it is ahead of the journal. Delete \
                 it if other nodes have the chain"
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

fn failed(path: &Path) -> impl FnOnce(std::io::Error) -> LedgerError {
    move |source| LedgerError::Io { path: path.to_path_buf(), source }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::options::IndexLevel;
    use crate::store::{Applied, Manifest, Store};
    use quorate_journal::MemDisk;
    use quorate_types::Height;

    #[test]
    fn copies_are_deleted_only_for_room_and_only_if_the_journal_can_replace_them() {
        let data = tempfile::tempdir().unwrap();
        let names = ["state.damaged-1", "state.damaged-2", "state.damaged-10", "state.damaged-2.mine"];
        let [ahead, others @ ..] = names.map(|name| data.path().join(name));
        let applied =
            Applied { height: Height(9), scan_from: Position::start_of(2), index: IndexLevel::Full };
        SledStore::open(&ahead, 1 << 20).unwrap().checkpoint(applied, &Manifest::default()).unwrap();
        let bytes = 64 << 20;
        for copy in &others {
            std::fs::create_dir(copy).unwrap();
            std::fs::File::create(copy.join("db")).unwrap().set_len(bytes).unwrap();
        }
        let kept = |free: u64, journal_segment: u64| {
            let disk = MemDisk::new(0);
            disk.set_capacity(free);
            make_room_for_store(&disk, &data.path().join("state"), Position::start_of(journal_segment));
            names.map(|name| data.path().join(name).exists())
        };
        assert_eq!(kept(MARGIN_BYTES + bytes, 1), [true; 4]);
        assert_eq!(kept(MARGIN_BYTES, 1), [true, false, true, true]);
        assert_eq!(kept(0, 1), [true, false, false, true]);
        assert_eq!(kept(0, 2), [false, false, false, true]);
    }
}
