//! Resources that a node can run out of and that may come back: disk space, file descriptors, memory and its remote signer.
//!
//! A store that failed to write accepts no more writes, and a journal that failed to sync does not know what is on disk. Both
//! work again after they are reopened. The node therefore pauses, reports the cause and keeps serving reads. It restarts when the
//! resource is available again.

use quorate_journal::{Disk, FsDisk};
use quorate_ledger::{LedgerError, ResourceShortage};
use quorate_signer::SignerError;
use std::io;
use std::path::PathBuf;
use std::time::Duration;

/// The minimum pause before a restart, because the resource may run out again immediately.
const RESTART_PAUSE: Duration = Duration::from_millis(if cfg!(test) { 1 } else { 3_000 });

/// The interval at which a paused node checks for free disk space.
const POLL_INTERVAL: Duration = Duration::from_millis(if cfg!(test) { 1 } else { 1_000 });

/// The free disk space that reopening the ledger needs in addition to the space for the failed write, in
/// bytes.
const OPENING_BYTES: u64 = 8 * 1024 * 1024;

/// A source of the amount of free disk space.
pub(crate) trait FreeSpace: Send + Sync + 'static {
    /// Returns the number of bytes that can still be written.
    ///
    /// # Errors
    /// Fails if the file system cannot be queried.
    fn free_bytes(&self) -> io::Result<u64>;
}

/// The file systems that hold a data directory. Its store and its journal may be on their own disks, and the fullest counts.
#[derive(Debug)]
pub(crate) struct DataDisks(pub(crate) PathBuf);

impl FreeSpace for DataDisks {
    fn free_bytes(&self) -> io::Result<u64> {
        let parts = ["state", "journal/chain"]
            .into_iter()
            .filter_map(|part| FsDisk.free_bytes(&self.0.join(part)).ok());
        Ok(parts.fold(FsDisk.free_bytes(&self.0)?, u64::min))
    }
}

/// A missing resource that keeps the node from continuing, although it may restart once the resource is back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Shortage {
    /// The missing system resource, or `None` if the remote signer is missing.
    resource: Option<ResourceShortage>,
    /// A human-readable description of the shortage.
    pub(crate) why: String,
    /// The free disk space that the failed write needs, or 0 if that is unknown.
    needed_bytes: u64,
    /// Whether the missing resource is available again.
    pub(crate) over: bool,
}

impl Shortage {
    /// Derives the shortage from an error in a part of the node. Returns `None` if waiting cannot resolve the
    /// error.
    pub(crate) fn of(part: &str, error: &LedgerError) -> Option<Self> {
        let resource = error.resource_shortage().filter(|resource| resource.is_temporary())?;
        let why = format!(
            "{part} failed: {error}. This node has paused voting and rejects transactions. Once the cause \
             is fixed, it restarts and goes on by itself"
        );
        Some(Self {
            resource: Some(resource),
            why,
            needed_bytes: error.needed_free_bytes().unwrap_or(0),
            over: false,
        })
    }

    /// Describes the loss of the remote signer. The node restarts and then waits for the signer.
    pub(crate) fn of_signer(error: &SignerError) -> Self {
        Self {
            resource: None,
            why: format!("{error}. This node restarts and waits until the signer is available"),
            needed_bytes: 0,
            over: false,
        }
    }

    /// Checks whether the resource may be available again, so that a restart is worth trying. Free space must exceed the
    /// reserve by an eighth, so that the node does not pause again at once.
    fn is_over(&self, source: &impl FreeSpace, reserve_bytes: u64) -> bool {
        let enough = self
            .needed_bytes
            .saturating_add(OPENING_BYTES)
            .max(reserve_bytes.saturating_add(reserve_bytes / 8));
        self.resource != Some(ResourceShortage::Space) || source.free_bytes().is_ok_and(|free| free >= enough)
    }

    /// Waits until the resource may be available again.
    pub(crate) async fn wait_until_over(&self, source: &impl FreeSpace, reserve_bytes: u64) {
        tokio::time::sleep(RESTART_PAUSE).await;
        while !self.is_over(source, reserve_bytes) {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_journal::{Journal, MemDisk, Options, Owner, VOTES_SEGMENT_BYTES};
    use std::io::ErrorKind;
    use std::path::Path;
    use std::sync::Arc;

    struct Free(Option<u64>);

    impl FreeSpace for Free {
        fn free_bytes(&self) -> io::Result<u64> {
            self.0.ok_or_else(|| ErrorKind::Other.into())
        }
    }

    #[test]
    fn a_node_waits_for_as_much_space_as_it_needs() {
        let disk = MemDisk::new(1);
        disk.set_capacity(4096);
        let journal =
            Journal::open(Arc::new(disk), Path::new("/votes"), Owner::Votes([7; 16]), Options::votes());
        let needs = [
            (LedgerError::Io { path: "data".into(), source: ErrorKind::StorageFull.into() }, OPENING_BYTES),
            (LedgerError::from(journal.map(drop).unwrap_err()), OPENING_BYTES + VOTES_SEGMENT_BYTES),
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
        assert!(DataDisks(std::env::temp_dir()).free_bytes().is_ok_and(|free| free > 0));
    }
}
