//! The reported state of the journal's repair.

use quorate_types::Height;

/// The known damage in a ledger's journal, and the progress of its repair. The default value reports no damage.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct JournalDamage {
    /// Number of journal segments that wait for their repair. Some blocks in them cannot be read.
    pub segments: u64,
    /// The reason why the last attempt to repair a segment failed, if it did. It names no file.
    pub obstacle: Option<String>,
    /// The last committed block in the segments that were set aside at a start, until the ledger has it again.
    pub set_aside_up_to: Option<Height>,
}
