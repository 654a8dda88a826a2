//! Resources that a node can run out of and that may come back: disk space, file descriptors, memory and its remote signer.
//!
//! A store that failed to write accepts no more writes, and a journal that failed to sync does not know what is on disk. Both
//! work again after they are reopened. The node therefore pauses, reports the cause and keeps serving reads. It restarts when the
//! resource is available again.

use quorate_journal::{BODIES_SEGMENT_BYTES, VOTES_SEGMENT_BYTES};
use quorate_journal::{Disk, FsDisk};
use quorate_ledger::{Lack, LedgerError};
use quorate_signer::SignerError;
use std::io;
use std::path::PathBuf;
use std::time::Duration;

/// Shortest time before a node begins anew: what was missing may be missing again at once.
const REST: Duration = Duration::from_millis(if cfg!(test) { 1 } else { 3_000 });

/// How often it is looked whether there is space.
const LOOK_EVERY: Duration = Duration::from_millis(if cfg!(test) { 1 } else { 1_000 });

/// Free bytes that opening takes at least, where nothing is reserved.
const OPENING_BYTES: u64 = 8 * 1024 * 1024;

/// Tells the free bytes of a disk.
pub(crate) trait FreeSpace: Send + Sync + 'static {
    /// Bytes that can still be written.
    ///
    /// # Errors
    /// Those of the file system.
    fn free_bytes(&self) -> io::Result<u64>;
}

/// The disk of a folder.
#[derive(Debug)]
pub(crate) struct FolderDisk(pub(crate) PathBuf);

impl FreeSpace for FolderDisk {
    fn free_bytes(&self) -> io::Result<u64> {
        FsDisk.free_bytes(&self.0)
    }
}

/// What a node lacks so that it can't go on, but may be able to begin anew.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Shortage {
    /// `None`: its signer.
    lack: Option<Lack>,
    /// For people.
    pub(crate) why: String,
    /// Free space that it takes to begin anew.
    bytes: u64,
    /// Whether there is what was missing.
    pub(crate) over: bool,
}

impl Shortage {
    /// What a part of the node lacks, by its error; `None` if waiting does not help.
    pub(crate) fn of(part: &str, error: &LedgerError) -> Option<Self> {
        let lack = error.lack().filter(|lack| lack.passes())?;
        let why = format!(
            "{part} failed: {error}. This node has paused voting and rejects transactions. Once the cause \
             is fixed, it restarts and goes on by itself"
        );
        let needed = error.needed_free_bytes().unwrap_or_else(|| segment_bytes(error));
        Some(Self { lack: Some(lack), why, bytes: needed.saturating_add(OPENING_BYTES), over: false })
    }

    /// The node waits for its signer once it has begun anew.
    pub(crate) fn of_signer(error: &SignerError) -> Self {
        Self {
            lack: None,
            why: format!("{error}. This node restarts and waits until the signer is available"),
            bytes: 0,
            over: false,
        }
    }

    /// Whether it is worth a try.
    fn is_over(&self, source: &impl FreeSpace, reserve_bytes: u64) -> bool {
        let enough = self.bytes.max(reserve_bytes.saturating_add(reserve_bytes / 8));
        self.lack != Some(Lack::Space) || source.free_bytes().is_ok_and(|free| free >= enough)
    }

    /// Waits until it is.
    pub(crate) async fn pass(&self, source: &impl FreeSpace, reserve_bytes: u64) {
        tokio::time::sleep(REST).await;
        while !self.is_over(source, reserve_bytes) {
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }

    /// The same, once it has passed.
    pub(crate) fn passed(self) -> Self {
        Self { over: true, ..self }
    }
}

/// Of the segment that could not be made, if it is that: a journal reserves all of it.
fn segment_bytes(error: &LedgerError) -> u64 {
    match error {
        LedgerError::Journal(quorate_journal::Error::Io { operation: "create", path, .. }) => {
            let folder = path.parent().and_then(|folder| folder.file_name()?.to_str());
            let of_votes = folder.is_some_and(|name| name.starts_with("votes"));
            if of_votes { VOTES_SEGMENT_BYTES } else { BODIES_SEGMENT_BYTES }
        }
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::ErrorKind;

    struct Free(Option<u64>);

    impl FreeSpace for Free {
        fn free_bytes(&self) -> io::Result<u64> {
            self.0.ok_or_else(|| ErrorKind::Other.into())
        }
    }

    #[test]
    fn a_node_waits_for_as_much_space_as_it_needs() {
        let full = |operation, folder: &str| {
            let path = PathBuf::from(folder).join("0000000002.journal");
            LedgerError::Journal(quorate_journal::Error::Io {
                operation,
                path,
                source: ErrorKind::StorageFull.into(),
            })
        };
        let needs = [
            (full("write", "journal/chain"), OPENING_BYTES),
            (full("create", "journal/chain"), OPENING_BYTES + BODIES_SEGMENT_BYTES),
            (full("create", "journal/votes"), OPENING_BYTES + VOTES_SEGMENT_BYTES),
        ];
        for (error, bytes) in needs {
            let shortage = Shortage::of("the ledger", &error).unwrap();
            assert!(shortage.why.contains("make space"), "{}", shortage.why);
            let is_over = |free, reserve| shortage.is_over(&Free(free), reserve);
            assert!(is_over(Some(bytes), 0) && !is_over(Some(bytes - 1), 0) && !is_over(None, 0));
            assert!(is_over(Some(9 * bytes), 8 * bytes) && !is_over(Some(9 * bytes - 1), 8 * bytes));
        }
    }

    #[test]
    fn waiting_is_for_what_comes_back() {
        let refused = |kind: ErrorKind| LedgerError::Io { path: "data".into(), source: kind.into() };
        assert!(Shortage::of("the ledger", &refused(ErrorKind::PermissionDenied)).is_none());
        assert!(Shortage::of("the ledger", &LedgerError::Failed("damaged".into())).is_none());
        let memory = Shortage::of("the ledger", &refused(ErrorKind::OutOfMemory)).unwrap();
        assert!(memory.is_over(&Free(Some(0)), 1), "a new process has all of it");
    }

    #[test]
    fn the_disk_of_a_folder_has_some_space() {
        assert!(FolderDisk(std::env::temp_dir()).free_bytes().is_ok_and(|free| free > 0));
    }
}
