//! Reports the damage that has been found in the journal.

use super::Reader;
use crate::shared::JournalDamage;

impl Reader {
    /// Returns the damage that opening, the scrub or a read has found in the journal. This call does no I/O.
    #[must_use]
    pub fn journal_damage(&self) -> JournalDamage {
        let reported = self.shared.repair.lock().clone();
        let segments = self.shared.journal.damaged_segments().len() as u64;
        JournalDamage {
            segments,
            obstacle: reported.obstacle.filter(|_| segments > 0),
            set_aside_up_to: reported.set_aside_up_to.filter(|last| *last > self.tip().height),
        }
    }
}
