//! A base's table: a row for each range, ascending. Subtrees without entries have none.

use super::manifest_file::BaseId;
use super::range::{RANGE_BYTES_MAX, Row};
use quorate_types::StateRoot;
use quorate_types::codec::encode;
use quorate_types::state::tree::{Digest, EMPTY, Prefix, inner_digest};

/// Bytes of a base's file before its first range.
pub(crate) const HEAD_BYTES: u64 = 48;
/// Ranges of a base that a node takes from others: enough for a terabyte.
pub(crate) const RANGES_MAX: u32 = 1 << 21;

/// What names a table.
pub(crate) fn table_digest(rows: &[Row]) -> Digest {
    let mut hasher = blake3::Hasher::new();
    for row in rows {
        hasher.update(&encode(row));
    }
    hasher.finalize().into()
}

/// Whether these rows are the table of this base, and hash to its root. No certificate binds their lengths: only a range that
/// fits its digest shows that its length was right.
pub(crate) fn check_table(rows: &[Row], id: &BaseId, root: StateRoot) -> Result<(), String> {
    let end = rows.iter().try_fold(HEAD_BYTES, |at, row| {
        let fits = row.offset == at && (1..=RANGE_BYTES_MAX).contains(&(row.length as usize));
        fits.then_some(at + u64::from(row.length))
    });
    let is_named = rows.len() == id.ranges as usize && table_digest(rows) == id.table;
    if !is_named || end.is_none_or(|end| end - HEAD_BYTES != id.bytes) {
        return Err("the table of ranges does not match the state snapshot's id".into());
    }
    let mut left = rows;
    if subtree(&Prefix::ROOT, &mut left) != root.0 || !left.is_empty() {
        return Err("the state snapshot's table of ranges does not match the certified state root".into());
    }
    Ok(())
}

/// Takes the rows at or below `prefix`, which are next. One that is out of its place is never taken.
fn subtree(prefix: &Prefix, rows: &mut &[Row]) -> Digest {
    match rows.split_first() {
        Some((row, behind)) if row.prefix == *prefix => {
            *rows = behind;
            row.digest
        }
        Some((row, _)) if row.prefix.depth() > prefix.depth() && prefix.contains(&row.prefix.range().0) => {
            let child = |nibble| prefix.child(nibble as u8).map_or(EMPTY, |child| subtree(&child, rows));
            inner_digest(&std::array::from_fn(child))
        }
        _ => EMPTY,
    }
}
