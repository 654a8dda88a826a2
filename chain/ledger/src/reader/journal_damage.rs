//! Reports the damage that has been found in the journal.
//!
//! Opening a ledger can take a damaged segment and all later ones out of the journal. They are then *set aside*, and the
//! tip is lower than before until their blocks are restored. The *scrub* is the background check of stored data.

use super::Reader;
use crate::shared::JournalDamage;

impl Reader {
    /// Returns how often a journal segment or an index file has been found damaged or missing since the ledger was
    /// opened, including those that have been repaired since. This call does no I/O.
    #[must_use]
    pub fn damaged_files_found(&self) -> u64 {
        self.shared.repair.lock().files_found
    }

    /// Returns the damage that opening, the scrub or a read has found in the journal. This call does no I/O.
    #[must_use]
    pub fn journal_damage(&self) -> JournalDamage {
        let reported = self.shared.repair.lock().clone();
        let segments = self.shared.journal.damaged_segments();
        let tip = self.tip().height;
        // The reason why a segment cannot be repaired counts only while that segment is still damaged.
        let obstacle = reported.obstacle.filter(|(segment, _)| segments.contains(segment));
        // The segments that were set aside show a height that the ledger once had. So do the state store and the vote log
        // (`stored_up_to`). Blocks are missing until the tip has reached both heights.
        let last = reported.set_aside_up_to.max(reported.stored_up_to);
        JournalDamage {
            segments: segments.len() as u64,
            obstacle: obstacle.map(|(_, reason)| reason),
            failed_attempts: if segments.is_empty() { 0 } else { reported.failed_attempts },
            set_aside_up_to: (last > tip).then_some(last),
            set_aside_bounds: (reported.set_aside_up_to > tip).then_some(reported.set_aside_bounds),
        }
    }
}
