//! Obtains a block's receipts and state changes from peers, if the state before the block cannot be restored (rule R70 in
//! `docs/internals/protocol.md`).
//!
//! The certified result proves the receipts. Only the earlier state could prove the changes, so f + 1 validators must send
//! the same bytes. One of them is honest, which also bounds the length of the download.

use crate::error::LedgerError;
use crate::reader::outcome_upload::{OutcomePart, PART_BYTES_MAX};
use crate::snapshot::{Throttle, pause_or_cancel};
use quorate_types::block::BlockResult;
use quorate_types::codec::decode;
use quorate_types::execution::Executed;
use quorate_types::ids::{Height, ResultHash};
use quorate_types::receipt::receipts_root;
use std::collections::BTreeMap;

/// A callback that asks the peer with an index for the outcome of the block at a height, from a byte offset on. It returns
/// `None` if the peer fails or is not a validator.
pub(super) type FetchOutcome<'a> = &'a mut dyn FnMut(usize, Height, u64) -> Option<OutcomePart>;

/// The outcome of a block's execution, which matches the certified result.
pub(super) struct Outcome {
    pub(super) executed: Executed,
    pub(super) result: BlockResult,
}

/// The validators that are asked for outcomes.
pub(super) struct OutcomeSources<'a> {
    /// The peers in the order in which they are asked. One that fails goes last, so that each block does not wait for it again.
    pub(super) order: Vec<usize>,
    /// The number of validators among which one is honest.
    pub(super) agreeing_min: usize,
    fetch: FetchOutcome<'a>,
}

impl<'a> OutcomeSources<'a> {
    pub(super) fn new(peers: usize, agreeing_min: usize, fetch: FetchOutcome<'a>) -> Self {
        Self { order: (0..peers).collect(), agreeing_min, fetch }
    }

    /// Returns the outcome of a block whose result has the hash `certified`, or `None` if too few validators agree on one.
    pub(super) fn outcome(
        &mut self,
        height: Height,
        certified: ResultHash,
        pace: Throttle<'_>,
    ) -> Result<Option<Outcome>, LedgerError> {
        let mut senders = BTreeMap::<_, Vec<_>>::new();
        for peer in self.order.clone() {
            pause_or_cancel(pace)?;
            let Some(first) = (self.fetch)(peer, height, 0) else {
                self.order.sort_by_key(|other| *other == peer);
                continue;
            };
            let agreeing = senders.entry((first.digest, first.total_bytes)).or_default();
            agreeing.push((peer, first));
            if agreeing.len() < self.agreeing_min {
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
        pace: Throttle<'_>,
    ) -> Result<Option<Vec<u8>>, LedgerError> {
        let mut whole = first.bytes.to_vec();
        // Short parts cannot prolong the download.
        for _ in 1..first.total_bytes.div_ceil(PART_BYTES_MAX as u64) {
            pause_or_cancel(pace)?;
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
    fn a_long_outcome_arrives_in_bounded_parts_and_only_with_its_hash() {
        let whole = vec![7; PART_BYTES_MAX + 1];
        let first = OutcomePart::of(&whole, 0).unwrap();
        assert_eq!(first.bytes.len(), PART_BYTES_MAX);
        let other = vec![8; whole.len()];
        let fetch = &mut |peer: usize, _, offset| OutcomePart::of([&whole, &other][peer], offset);
        let mut outcome_sources = OutcomeSources::new(2, 1, fetch);
        let mut download = |peer| {
            outcome_sources.download(peer, Height(1), &first, &mut || ControlFlow::Continue(())).unwrap()
        };
        assert!(download(0).is_some_and(|found| found == whole));
        assert!(download(1).is_none());
    }
}
