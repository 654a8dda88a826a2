//! The free disk space that merges of index files need. A merge writes a second copy of its inputs before
//! they are removed.

use crate::store::{Index, Run};
use std::collections::BTreeSet;

/// Free bytes that a large merge of index files leaves to the rest of the node, which is twice the default of
/// `disk_reserve_bytes`.
const MARGIN_BYTES: u64 = 1024 * 1024 * 1024;
/// A small merge of index files needs only this multiple of its size as spare disk space, so that it still
/// runs on a nearly full disk.
const MARGIN_FACTOR: u64 = 15;

/// The disk space that one merge of index files needs.
#[derive(Clone, Copy, Debug)]
pub(super) struct RequiredSpace {
    /// Size of the input files, which is an upper estimate of the output.
    bytes: u64,
    /// Bytes that must be free beside the output.
    margin: u64,
}

impl RequiredSpace {
    /// Returns the disk space needed to merge index files of this total size. An urgent merge needs no spare
    /// space beyond its output.
    pub(super) fn new(bytes: u64, is_urgent: bool) -> Self {
        let margin = if is_urgent { 0 } else { bytes.saturating_mul(MARGIN_FACTOR).min(MARGIN_BYTES) };
        Self { bytes, margin }
    }

    /// Returns the free bytes that the merge needs in order to start.
    pub(super) const fn to_start(self) -> u64 {
        self.bytes + self.margin
    }

    /// Returns the bytes that the merge will still write after `written` bytes.
    pub(super) const fn remaining(self, written: u64) -> u64 {
        self.bytes.saturating_sub(written)
    }

    /// Returns the free bytes that the merge needs in order to continue. The margin is smaller than at the start, so that an
    /// abandoned merge does not start again at once.
    pub(super) const fn to_continue(self, written: u64) -> u64 {
        self.remaining(written) + self.margin / 4 * 3
    }
}

/// The (index, merge level) pairs whose merge of index files waits for disk space. Each is logged once until
/// its merge has finished.
#[derive(Debug, Default)]
pub(super) struct PostponedMerges(BTreeSet<(Index, u8)>);

impl PostponedMerges {
    /// Records that the merge that starts with the index run `oldest` has to wait for disk space, and returns
    /// whether that was logged.
    pub(super) fn insert(&mut self, oldest: &Run, needed_bytes: u64, free_bytes: u64) -> bool {
        let is_new = self.0.insert((oldest.index, oldest.level));
        if is_new {
            tracing::warn!(
                index = oldest.index.name(),
                needed_bytes,
                free_bytes,
                "postponed a merge of index files, because the disk has too little free space. Lookups may \
                 become slower. Make space on that disk, and the merge starts by itself"
            );
        }
        is_new
    }

    /// Records that the merge that starts with the index run `oldest` has finished.
    pub(super) fn remove(&mut self, oldest: &Run) {
        self.0.remove(&(oldest.index, oldest.level));
    }
}
