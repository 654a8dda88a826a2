//! Supplies a block's *outcome* (its result, receipts and state changes) in parts, to a peer that needs it to repair its journal
//! and cannot compute it (rule R70 in `docs/internals/protocol.md`).

use super::Reader;
use crate::locks::{Mutex, Rank};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{Bytes, encode};
use quorate_types::ids::Height;

/// Maximum number of an outcome's bytes in one response.
pub(crate) const PART_BYTES_MAX: usize = 4 * 1024 * 1024;

/// A part of the encoding of a block's result, receipts and state changes.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct OutcomePart {
    /// The BLAKE3 hash of the whole encoding.
    pub(crate) digest: [u8; 32],
    /// The length of the whole encoding, in bytes.
    pub(crate) total_bytes: u64,
    pub(crate) bytes: Bytes<PART_BYTES_MAX>,
}

#[cfg(test)]
impl OutcomePart {
    /// Returns the part of an encoding that starts at `offset`, or `None` at its end.
    pub(crate) fn of(whole: &[u8], offset: u64) -> Option<Self> {
        EncodedOutcome::new(whole.to_vec()).part(offset)
    }
}

/// The encoding of a block's outcome, with its hash.
struct EncodedOutcome {
    digest: [u8; 32],
    bytes: Vec<u8>,
}

impl EncodedOutcome {
    fn new(bytes: Vec<u8>) -> Self {
        Self { digest: blake3::hash(&bytes).into(), bytes }
    }

    /// Returns the part that starts at `offset`, or `None` at the end.
    fn part(&self, offset: u64) -> Option<OutcomePart> {
        let bytes = self.bytes.get(usize::try_from(offset).ok()?..)?.chunks(PART_BYTES_MAX).next()?;
        let bytes = Bytes::new(bytes.to_vec()).ok()?;
        Some(OutcomePart { digest: self.digest, total_bytes: self.bytes.len() as u64, bytes })
    }
}

/// The one outcome that a peer is downloading, so that it is not read again for each part.
pub(super) struct OutcomeUpload(Mutex<Option<(Height, EncodedOutcome)>>);

impl OutcomeUpload {
    pub(super) fn new() -> Self {
        Self(Mutex::new(Rank::Progress, None))
    }

    /// Returns a part of the outcome at `height`. `read` supplies its encoding, unless the previous call has kept it.
    fn part(
        &self,
        height: Height,
        offset: u64,
        read: impl FnOnce() -> Option<Vec<u8>>,
    ) -> Option<OutcomePart> {
        let kept = self.0.lock().take_if(|(kept, _)| *kept == height);
        let outcome = kept.map(|(_, outcome)| outcome).or_else(|| read().map(EncodedOutcome::new))?;
        let part = outcome.part(offset)?;
        // Most peers ask for the first part only to compare hashes.
        if offset > 0 && offset + (part.bytes.len() as u64) < part.total_bytes {
            *self.0.lock() = Some((height, outcome));
        }
        Some(part)
    }
}

impl Reader {
    /// Returns a part of a block's outcome for a peer that repairs its journal, or `None` if this ledger cannot read the block.
    #[must_use]
    pub fn outcome_part(&self, height: Height, offset: u64) -> Option<OutcomePart> {
        self.outcome_upload.part(height, offset, || {
            let block = self.block_with_changes(height).ok()??;
            Some(encode(&(&block.committed.result, &block.committed.receipts, &block.changes)))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn golden_outcome_part() {
        let part = OutcomePart::of(b"abc", 1).unwrap();
        let rest = [3, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, b'b', b'c'];
        assert_eq!(encode(&part), [&blake3::hash(b"abc").as_bytes()[..], &rest].concat());
        assert_eq!(OutcomePart::of(b"abc", 3), None);
    }

    #[test]
    fn an_outcome_is_kept_from_its_second_part_to_its_last() {
        let upload = OutcomeUpload::new();
        let is_read = |height, index: usize| {
            let mut is_read = false;
            let part = upload.part(Height(height), (index * PART_BYTES_MAX) as u64, || {
                is_read = true;
                Some(vec![height as u8; 3 * PART_BYTES_MAX + 1])
            });
            assert_eq!(part.unwrap().bytes[0], height as u8);
            is_read
        };
        assert!(is_read(1, 0) && is_read(1, 1));
        assert!(is_read(2, 0), "another block has its own outcome");
        assert!(!is_read(1, 2) && !is_read(1, 3));
        assert!(upload.0.lock().is_none());
    }
}
