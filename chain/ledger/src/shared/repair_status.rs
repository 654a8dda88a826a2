//! The reported state of the journal's repair, and the logging of newly found damage.
//!
//! If the state cannot be restored past a damaged segment, opening the ledger takes that segment and all later ones out of
//! the journal. Those segments are *set aside*. Their files stay on disk, and may hold committed blocks above the new tip.

use super::Shared;
use crate::snapshot::EpochBoundary;
use quorate_types::{Height, TimestampMs};
use std::sync::Arc;

/// The known damage in a ledger's journal, and the progress of its repair. The default value reports no damage.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct JournalDamage {
    /// Number of journal segments that wait for their repair. Some blocks in them cannot be read.
    pub segments: u64,
    /// The reason why the last attempt to repair a segment failed, until a later one makes progress. It names no file.
    pub obstacle: Option<String>,
    /// Number of failed repair attempts since the ledger was opened, or 0 while no segment is damaged. An attempt that
    /// lacked disk space, memory or file descriptors does not count.
    pub failed_attempts: u64,
    /// The last block that the ledger is known to have had before damage made it open at a lower height, until the
    /// ledger has that block again.
    pub set_aside_up_to: Option<Height>,
    /// Upper bounds for the height and the time of the committed blocks above the tip that are still on disk, in
    /// segments that were set aside. Both are the largest possible values until those segments have been read.
    pub set_aside_bounds: Option<(Height, TimestampMs)>,
}

/// The findings of opening and of the repair, from which a reader derives the current [`JournalDamage`].
#[derive(Clone, Debug, Default)]
pub(crate) struct RepairStatus {
    /// A segment whose last repair has failed, and the reason.
    pub(crate) obstacle: Option<(u64, String)>,
    /// The damaged segments that have been logged and counted, in ascending order.
    logged: Vec<u64>,
    /// See [`Reader::damaged_files_found`](crate::Reader::damaged_files_found).
    pub(crate) files_found: u64,
    /// See [`JournalDamage::failed_attempts`].
    pub(crate) failed_attempts: u64,
    /// The height of the state store's last checkpoint before the ledger was opened, or of the next block if the vote log
    /// names a block body that the journal has lost.
    pub(crate) stored_up_to: Height,
    /// The last committed block that the segments which were set aside are known to hold.
    pub(crate) set_aside_up_to: Height,
    /// Upper bounds for the height and the time of the committed blocks in the segments that were set aside.
    pub(crate) set_aside_bounds: (Height, TimestampMs),
    /// The end of the previous epoch, which is written again if the journal loses it.
    pub(crate) epoch_end: Option<Arc<EpochBoundary>>,
}

impl Shared {
    /// Logs and counts each journal segment that has been found damaged since the last call.
    pub(crate) fn log_journal_damage(&self) {
        let mut status = self.repair.lock();
        let mut found = self.journal.damaged_segments();
        let logged = std::mem::replace(&mut status.logged, found.clone());
        found.retain(|segment| logged.binary_search(segment).is_err());
        status.files_found += found.len() as u64;
        drop(status);
        for segment in found {
            tracing::warn!(segment, "a journal segment is damaged or missing. Check the disk");
        }
    }

    /// Marks the journal segments and index files that were deleted as damaged, and logs new damage in the journal.
    pub(crate) fn look_for_deleted_files(&self) {
        self.runs().mark_missing_files();
        self.journal.mark_missing_files();
        self.log_journal_damage();
    }
}
