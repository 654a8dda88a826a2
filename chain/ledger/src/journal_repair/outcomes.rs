//! Obtains a block's receipts and state changes from peers, if the state before the block is pruned (R70).
//!
//! The certified result proves the receipts. Only the earlier state could prove the changes, so f + 1 validators must send
//! the same bytes. One of them is honest, which also bounds the length of the download.

use crate::error::LedgerError;
use crate::locks::{Mutex, Rank};
use crate::reader::Reader;
use crate::snapshot::{Pace, rest};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::block::BlockResult;
use quorate_types::codec::{Bytes, decode, encode};
use quorate_types::execution::Executed;
use quorate_types::ids::{Height, ResultHash};
use quorate_types::receipt::receipts_root;
use std::collections::BTreeMap;

/// Maximum number of an outcome's bytes in one response.
const PART_BYTES_MAX: usize = 4 * 1024 * 1024;

/// A callback that asks the peer with an index for the outcome of the block at a height, from a byte offset on. It returns
/// `None` if the peer fails or is not a validator.
pub(super) type FetchOutcome<'a> = &'a mut dyn FnMut(usize, Height, u64) -> Option<OutcomePart>;

/// The outcome of a block's execution, which matches the certified result.
pub(super) struct Outcome {
    pub(super) executed: Executed,
    pub(super) result: BlockResult,
}

/// A part of the encoding of a block's result, receipts and state changes.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct OutcomePart {
    /// The BLAKE3 hash of the whole encoding.
    digest: [u8; 32],
    /// The length of the whole encoding, in bytes.
    total_bytes: u64,
    bytes: Bytes<PART_BYTES_MAX>,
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
pub(crate) struct OutcomeUpload(Mutex<Option<(Height, EncodedOutcome)>>);

impl OutcomeUpload {
    pub(crate) fn new() -> Self {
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

/// The validators that are asked for outcomes.
pub(super) struct Witnesses<'a> {
    pub(super) peers: usize,
    /// The number of validators among which one is honest.
    pub(super) enough: usize,
    pub(super) fetch: FetchOutcome<'a>,
}

impl Witnesses<'_> {
    /// Returns the outcome of a block whose result has the hash `certified`, or `None` if too few validators agree on one.
    pub(super) fn outcome(
        &mut self,
        height: Height,
        certified: ResultHash,
        pace: Pace<'_>,
    ) -> Result<Option<Outcome>, LedgerError> {
        let mut senders = BTreeMap::<_, Vec<_>>::new();
        for peer in 0..self.peers {
            rest(pace)?;
            let Some(first) = (self.fetch)(peer, height, 0) else { continue };
            let agreeing = senders.entry((first.digest, first.total_bytes)).or_default();
            agreeing.push((peer, first));
            if agreeing.len() < self.enough {
                continue;
            }
            for (sender, first) in agreeing {
                let whole = self.download(*sender, height, first, pace)?;
                if let Some(outcome) = whole.and_then(|whole| proven(&whole, certified)) {
                    return Ok(Some(outcome));
                }
            }
        }
        Ok(None)
    }

    /// Downloads the parts after the first, and returns the whole encoding if it has the announced hash.
    fn download(
        &mut self,
        peer: usize,
        height: Height,
        first: &OutcomePart,
        pace: Pace<'_>,
    ) -> Result<Option<Vec<u8>>, LedgerError> {
        let mut whole = first.bytes.to_vec();
        // Short parts cannot prolong the download.
        for _ in 1..first.total_bytes.div_ceil(PART_BYTES_MAX as u64) {
            rest(pace)?;
            let Some(part) = (self.fetch)(peer, height, whole.len() as u64) else { return Ok(None) };
            whole.extend_from_slice(&part.bytes);
        }
        Ok((blake3::hash(&whole) == first.digest).then_some(whole))
    }
}

/// Decodes an outcome, and checks its result and receipts against the certified result.
fn proven(whole: &[u8], certified: ResultHash) -> Option<Outcome> {
    let (result, receipts, changes): (BlockResult, Vec<_>, _) = decode(whole).ok()?;
    let is_proven = result.hash() == certified && result.receipts_root == receipts_root(&receipts);
    is_proven.then_some(Outcome { executed: Executed { changes, receipts }, result })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::ops::ControlFlow;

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

    #[test]
    fn a_long_outcome_arrives_in_bounded_parts_and_only_with_its_hash() {
        let whole = vec![7; PART_BYTES_MAX + 1];
        let first = OutcomePart::of(&whole, 0).unwrap();
        assert_eq!(first.bytes.len(), PART_BYTES_MAX);
        let other = vec![8; whole.len()];
        let fetch = &mut |peer: usize, _, offset| OutcomePart::of([&whole, &other][peer], offset);
        let mut witnesses = Witnesses { peers: 2, enough: 1, fetch };
        let mut download =
            |peer| witnesses.download(peer, Height(1), &first, &mut || ControlFlow::Continue(())).unwrap();
        assert!(download(0).is_some_and(|found| found == whole));
        assert!(download(1).is_none());
    }
}
