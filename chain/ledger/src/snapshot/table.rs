//! A state snapshot's table, which has one row per range (a chunk of entries), in ascending order of Merkle
//! tree prefix. Empty subtrees have no row.

use super::manifest_file::SnapshotId;
use super::range::{RANGE_BYTES_MAX, Row};
use quorate_types::StateRoot;
use quorate_types::codec::encode;
use quorate_types::state::tree::{Digest, EMPTY, Prefix, inner_digest};

/// Size of the header before the first chunk of entries in a state snapshot file, in bytes.
pub(crate) const HEAD_BYTES: u64 = 48;
/// Maximum number of ranges (chunks) in a state snapshot that a node accepts from peers. It is enough for a
/// terabyte of state.
pub(crate) const RANGES_MAX: u32 = 1 << 21;

/// Returns the hash of a state snapshot's table of ranges (chunks), which is part of the snapshot's id.
pub(crate) fn table_digest(rows: &[Row]) -> Digest {
    let mut hasher = blake3::Hasher::new();
    for row in rows {
        hasher.update(&encode(row));
    }
    hasher.finalize().into()
}

/// Checks that the rows of a state snapshot's table, one per range (chunk), match the snapshot's id and hash
/// to the state root. No certificate covers the lengths in the rows, so a length is confirmed only when its
/// range matches its digest.
pub(crate) fn check_table(rows: &[Row], id: &SnapshotId, root: StateRoot) -> Result<(), String> {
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

/// Consumes the leading rows of a snapshot's table that lie at or under the Merkle tree prefix `prefix`, and
/// returns the digest of that subtree. A row that is out of order is never consumed.
fn subtree(prefix: &Prefix, rows: &mut &[Row]) -> Digest {
    match rows.split_first() {
        Some((row, later)) if row.prefix == *prefix => {
            *rows = later;
            row.digest
        }
        Some((row, _)) if row.prefix.depth() > prefix.depth() && prefix.contains(&row.prefix.range().0) => {
            let child = |nibble| prefix.child(nibble as u8).map_or(EMPTY, |child| subtree(&child, rows));
            inner_digest(&std::array::from_fn(child))
        }
        _ => EMPTY,
    }
}
