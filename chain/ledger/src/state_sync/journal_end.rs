//! Finds the last committed block of a ledger that cannot be opened, so that its repair can tell which blocks
//! it might lose.

use crate::error::LedgerError;
use crate::journal_records;
use quorate_journal::{DamageScan, ScanItem};
use quorate_types::Header;

/// Reads the journal to its end and returns the header of its last committed block, if it has one.
///
/// # Errors
/// Fails if that block's body cannot be read.
pub fn last_committed(scan: &mut DamageScan) -> Result<Option<Header>, LedgerError> {
    let body = scan.filter_map(|found| match found {
        ScanItem::Record(entry) if journal_records::is_commit(entry.kind) => {
            journal_records::decode_commit(entry.kind, &entry.payload).ok().map(|found| found.commit.body)
        }
        _ => None,
    });
    let body = body.last();
    body.map(|position| Ok(journal_records::read_body(&scan.reader(), position)?.header)).transpose()
}
