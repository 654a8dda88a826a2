//! The state store's own files, such as the checkpoint file, and helpers for sled's directory.

use super::{DAMAGED, DAMAGED_BYTES_MAX};
pub(super) use crate::file_io::found;
use crate::file_io::replace;
use crate::store::{Manifest, StoreCheckpoint};
use borsh::BorshDeserialize;
use quorate_types::codec::{decode, encode};
use std::ffi::OsString;
use std::fs::{self, File, TryLockError};
use std::io::{self, Write};
use std::path::Path;
use std::time::Duration;

/// The name of the checkpoint file.
pub(super) const APPLIED: &str = "applied";

/// The way in which the state is stored. The first three are those of earlier releases (`old_state.rs`), and each adds a table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Layout {
    Rows,
    Paged,
    Logged,
    /// Only pages, which may leave out key hashes. The state may lag behind the indexes.
    #[default]
    Compact,
}

impl Layout {
    /// Returns the layout's marker in the checkpoint file. A release that lacks the layout cannot parse the file, so it
    /// rebuilds the store.
    const fn marker(self) -> &'static [u8] {
        match self {
            Self::Rows => b"",
            Self::Paged => b"paged",
            Self::Logged => b"logged",
            Self::Compact => b"compact",
        }
    }
}

/// The marker that ends the checkpoint file of a store whose index runs are files. Releases before 0.5 cannot
/// parse such a file, so they rebuild the store instead of searching it for runs that it no longer has.
const RUN_FILES: &[u8] = b"files";

/// The content of the checkpoint file.
#[derive(Clone, Debug, Default)]
pub(super) struct CheckpointFile {
    pub(super) checkpoint: Option<(StoreCheckpoint, Manifest)>,
    pub(super) layout: Layout,
    /// Whether the checkpoint's index runs (sorted sets of index entries) are files, and not rows of a sled
    /// table as before release 0.5.
    pub(super) has_run_files: bool,
}

/// Removes sled's unfinished snapshot files. With one in place, every `open` fails with `Corruption`
/// (sled#1527), and removing it loses no data.
pub(super) fn remove_unfinished_snapshots(sled: &Path) -> io::Result<()> {
    for entry in found(fs::read_dir(sled))?.into_iter().flatten() {
        let path = entry?.path();
        if path.extension().is_some_and(|extension| extension == "generating") {
            tracing::warn!(
                path = %path.display(),
                "removing an incomplete recovery file of the state store's database engine (sled)"
            );
            fs::remove_file(path)?;
        }
    }
    Ok(())
}

/// Fails with `WouldBlock` if another process has the database open, which sled reports only as a generic
/// error. It retries for a second, because a thread of a just closed store may still hold the lock.
pub(super) fn check_unlocked(sled: &Path) -> io::Result<()> {
    const TRIES: u32 = 100;
    let Some(file) = found(File::open(sled.join("db")))? else { return Ok(()) };
    for _ in 1..TRIES {
        match file.try_lock() {
            Err(TryLockError::WouldBlock) => std::thread::sleep(Duration::from_millis(10)),
            tried => return Ok(tried?),
        }
    }
    Ok(file.try_lock()?)
}

/// Syncs a directory and all files and directories below it.
pub(super) fn sync_directory(directory: &Path) -> io::Result<()> {
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        if path.is_dir() {
            sync_directory(&path)?;
        } else if let Some(file) = found(File::open(&path))? {
            // sled may remove a file of its own meanwhile.
            file.sync_all()?;
        }
    }
    File::open(directory)?.sync_all()
}

/// Returns the name of the snapshot that sled loads when it opens.
pub(super) fn snapshot_name(sled: &Path) -> io::Result<Option<OsString>> {
    let names = fs::read_dir(sled)?.map(|entry| Ok(entry?.file_name())).collect::<io::Result<Vec<_>>>()?;
    Ok(names.into_iter().filter(|name| name.as_encoded_bytes().starts_with(b"snap.")).max())
}

/// Durably marks the store as damaged, so that the next opening rebuilds it.
pub(super) fn write_damaged(directory: &Path, what: &str) -> io::Result<()> {
    if is_deleted(directory) {
        return Ok(());
    }
    let content: String = what.chars().take(DAMAGED_BYTES_MAX / 4).collect();
    replace(directory, DAMAGED, |mut file| file.write_all(content.as_bytes()))
}

/// Returns whether the store's directory is gone, so that the next opening rebuilds it without a mark. If its parent is gone
/// too, the data directory may have been moved, and the node must not start again with an empty one.
pub(super) fn is_deleted(directory: &Path) -> bool {
    directory.symlink_metadata().is_err_and(|error| error.kind() == io::ErrorKind::NotFound)
        && directory.parent().is_some_and(Path::is_dir)
}

/// Durably writes the checkpoint file. Does nothing if there is no checkpoint yet.
pub(super) fn write_checkpoint_file(directory: &Path, content: &CheckpointFile) -> io::Result<()> {
    let Some(checkpoint) = &content.checkpoint else { return Ok(()) };
    let run_files = if content.has_run_files { RUN_FILES } else { &[] };
    let state_lag =
        if content.layout == Layout::Compact { encode(&checkpoint.0.state_lag) } else { Vec::new() };
    let body = [&encode(checkpoint)[..], content.layout.marker(), &state_lag, run_files].concat();
    let bytes = [&body[..], blake3::hash(&body).as_bytes()].concat();
    replace(directory, APPLIED, |mut file| file.write_all(&bytes))
}

/// Reads the checkpoint file. An invalid file is treated as missing, which causes a rebuild of the store.
///
/// # Errors
/// Fails if the file exists but cannot be read.
pub(super) fn read_checkpoint_file(directory: &Path) -> io::Result<CheckpointFile> {
    let read = |bytes: Vec<u8>| {
        let (mut body, sum) = bytes.split_at_checked(bytes.len().checked_sub(blake3::OUT_LEN)?)?;
        if blake3::hash(body).as_bytes() != sum {
            return None;
        }
        let (mut applied, manifest) = <(StoreCheckpoint, Manifest)>::deserialize(&mut body).ok()?;
        let has_run_files = body.ends_with(RUN_FILES);
        let body = body.strip_suffix(RUN_FILES).unwrap_or(body);
        let layout = match body.strip_prefix(Layout::Compact.marker()) {
            Some(state_lag) => {
                applied.state_lag = decode(state_lag).ok()?;
                Layout::Compact
            }
            None => {
                [Layout::Rows, Layout::Paged, Layout::Logged].into_iter().find(|one| one.marker() == body)?
            }
        };
        Some(CheckpointFile { checkpoint: Some((applied, manifest)), layout, has_run_files })
    };
    Ok(found(fs::read(directory.join(APPLIED)))?.and_then(read).unwrap_or_default())
}
