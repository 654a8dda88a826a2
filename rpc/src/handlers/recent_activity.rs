//! Keeps statistics of recent activity in memory: the signers of the last blocks, throughput and latency per
//! second, and the consensus views that the node has entered.

use super::blocks::find_block;
use super::{Api, now, stopped};
use crate::view::NodeStatus;
use quorate_ledger::CommittedBlock;
use quorate_rpc_types::At;
use quorate_rpc_types::node::EnteredView;
use quorate_types::{Epoch, Height, TimestampMs, ValidatorIndex};
use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The number of recent blocks whose signers are kept.
pub(crate) const BLOCKS_MAX: usize = 1_000;
/// The number of recent seconds for which throughput and latency are kept.
pub(crate) const SECONDS_MAX: usize = 60;
/// The number of recent consensus views that are kept.
pub(crate) const VIEWS_MAX: usize = 50;
/// The maximum number of blocks that are read before the task yields.
const BLOCKS_AT_ONCE: usize = 64;
/// The number of seconds over which the block rate is averaged.
const LATELY: usize = 5;

/// The proposer of a block, and the validators that signed its commit certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Signers {
    pub(crate) height: Height,
    pub(crate) epoch: Epoch,
    pub(crate) proposer: ValidatorIndex,
    /// The signers as a bitmap by validator index. A validator set has at most 128 members.
    pub(crate) seats: u128,
}

impl Signers {
    fn of(block: &CommittedBlock) -> Self {
        let header = &block.block.header;
        let bit = |index: ValidatorIndex| 1_u128.checked_shl(index.0.into()).unwrap_or(0);
        let seats = block.certificate.signatures.iter().fold(0, |seats, one| seats | bit(one.validator));
        Self { height: header.height, epoch: header.epoch, proposer: header.proposer, seats }
    }

    pub(crate) fn has(self, index: ValidatorIndex) -> bool {
        self.seats.checked_shr(index.0.into()).unwrap_or(0) & 1 == 1
    }
}

/// The commit statistics of one second.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Second {
    /// The second, as Unix time.
    at: u64,
    pub(crate) transactions: u64,
    blocks: u64,
    /// The sum over all blocks of the time from the block's timestamp to its commit on this node.
    latency_ms: u64,
}

impl Second {
    /// Returns the mean time from a block's timestamp to its commit on this node, or `None` if this second
    /// had no block.
    pub(crate) fn latency_ms(self) -> Option<u64> {
        self.latency_ms.checked_div(self.blocks)
    }
}

#[derive(Debug, Default)]
struct Past {
    /// The signers of recent blocks, newest last.
    blocks: VecDeque<Signers>,
    seconds: VecDeque<Second>,
    views: VecDeque<EnteredView>,
    /// One sample of time and height for each recent second with a commit. Blocks fetched while catching up
    /// count too.
    heights: VecDeque<(TimestampMs, Height)>,
}

/// The statistics of recent blocks, throughput and consensus views.
#[derive(Debug, Default)]
pub(crate) struct Recent(Mutex<Past>);

impl Recent {
    fn past(&self) -> MutexGuard<'_, Past> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the signers of up to `most` recent blocks of one epoch, newest first. Other epochs are
    /// excluded because their indices may refer to other validators.
    pub(crate) fn blocks(&self, epoch: Epoch, most: usize) -> Vec<Signers> {
        self.past().blocks.iter().rev().filter(|block| block.epoch == epoch).take(most).copied().collect()
    }

    /// The signers of the last blocks, whatever their epochs, newest first.
    pub(crate) fn all_blocks(&self) -> Vec<Signers> {
        self.past().blocks.iter().rev().copied().collect()
    }

    /// Returns the statistics of the recent complete seconds before `now`, oldest first.
    pub(crate) fn seconds(&self, now: TimestampMs) -> Vec<Second> {
        let past = self.past();
        let end = now.0 / 1_000;
        let second = |at| past.seconds.iter().find(|second| second.at == at).copied();
        let first = end.saturating_sub(SECONDS_MAX as u64);
        (first..end).map(|at| second(at).unwrap_or_default()).collect()
    }

    /// Returns the recent commit rate in blocks per second.
    pub(crate) fn blocks_per_s(&self, tip: Height, now: TimestampMs) -> u64 {
        let ago = |(at, height): &(TimestampMs, Height)| (now.0.saturating_sub(at.0), *height);
        let first = self.past().heights.iter().map(ago).find(|(ms, _)| *ms <= 1_000 * LATELY as u64);
        first.map_or(0, |(ms, height)| 1_000 * tip.0.saturating_sub(height.0) / ms.max(1_000))
    }

    fn note_height(&self, height: Height, now: TimestampMs) {
        let heights = &mut self.past().heights;
        if heights.back().is_none_or(|(at, _)| at.0 / 1_000 != now.0 / 1_000) {
            push(heights, (now, height), LATELY);
        }
    }

    /// Returns the consensus views that the node has recently entered, newest first.
    pub(crate) fn views(&self) -> Vec<EnteredView> {
        self.past().views.iter().rev().copied().collect()
    }

    /// Records a committed block. `seen` is the time of its commit on this node, or `None` for an old block
    /// that must not count towards throughput and latency.
    fn note_block(&self, block: &CommittedBlock, seen: Option<TimestampMs>) {
        let mut past = self.past();
        push(&mut past.blocks, Signers::of(block), BLOCKS_MAX);
        let Some(seen) = seen else { return };
        let header = &block.block.header;
        let at = seen.0 / 1_000;
        if past.seconds.back().is_none_or(|last| last.at < at) {
            push(&mut past.seconds, Second { at, ..Second::default() }, SECONDS_MAX + 1);
        }
        if let Some(second) = past.seconds.back_mut() {
            second.transactions += u64::from(header.transaction_count);
            second.blocks += 1;
            second.latency_ms += seen.0.saturating_sub(header.timestamp_ms.0);
        }
    }

    fn note_view(&self, node: &NodeStatus) {
        let mut past = self.past();
        if past.views.back().is_none_or(|last| (last.epoch, last.view) != (node.epoch, node.view)) {
            let NodeStatus { epoch, view, primary, .. } = *node;
            push(&mut past.views, EnteredView { since_ms: now(), epoch, view, primary }, VIEWS_MAX);
        }
    }
}

fn push<T>(all: &mut VecDeque<T>, one: T, most: usize) {
    if all.len() >= most {
        all.pop_front();
    }
    all.push_back(one);
}

/// Records commits and view changes in the statistics until the node stops.
pub(crate) async fn follow(api: Api) {
    let mut committed = api.view.committed.clone();
    let mut status = api.view.status.clone();
    let mut stopping = api.stopping.clone();
    let start = *committed.borrow_and_update();
    let mut seen = Height::ZERO;
    api.recent.note_view(&status.borrow_and_update());
    loop {
        let tip = *committed.borrow_and_update();
        api.recent.note_height(tip, now());
        // Skip blocks that newer ones would evict at once.
        seen = seen.max(Height(tip.0.saturating_sub(BLOCKS_MAX as u64)));
        if seen < tip {
            // Blocks from before the start and blocks fetched while catching up do not reflect the current
            // load.
            let at = (seen >= start && !status.borrow().catching_up).then(now);
            for _ in 0..BLOCKS_AT_ONCE {
                if seen >= tip {
                    break;
                }
                seen = seen.next();
                note(&api, seen, at).await;
            }
            tokio::task::yield_now().await;
            continue;
        }
        tokio::select! {
            () = stopped(&mut stopping) => return,
            changed = committed.changed() => if changed.is_err() { return },
            changed = status.changed() => match changed {
                Ok(()) => api.recent.note_view(&status.borrow_and_update()),
                Err(_) => return,
            },
        }
    }
}

async fn note(api: &Api, height: Height, at: Option<TimestampMs>) {
    let block = match api.view.reader.recent_block(height) {
        Some(block) => Ok(block),
        None => api.reads.run(move |reader| find_block(reader, At::Height(height))).await,
    };
    match block {
        Ok(block) => api.recent.note_block(&block, at),
        Err(error) => {
            tracing::debug!(%error, height = height.0, "cannot read a block for the signing statistics");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::View;

    #[test]
    fn only_the_last_ones_are_kept() {
        let recent = Recent::default();
        for view in 0..VIEWS_MAX as u64 + 5 {
            let node = NodeStatus { view: View(view), ..NodeStatus::default() };
            recent.note_view(&node);
            recent.note_view(&node);
        }
        for height in 0..BLOCKS_MAX as u64 + 5 {
            let epoch = Epoch(0);
            let proposer = ValidatorIndex(0);
            let signers = Signers { height: Height(height), epoch, proposer, seats: 1 };
            push(&mut recent.past().blocks, signers, BLOCKS_MAX);
        }
        let blocks = recent.blocks(Epoch(0), usize::MAX);
        assert_eq!((blocks.len(), blocks[0].height), (BLOCKS_MAX, Height(BLOCKS_MAX as u64 + 4)));
        let views = recent.views();
        assert_eq!((views.len(), views[0].view), (VIEWS_MAX, View(VIEWS_MAX as u64 + 4)));
    }

    #[test]
    fn a_second_without_blocks_has_no_latency() {
        let recent = Recent::default();
        let second = Second { at: 99, transactions: 8, blocks: 2, latency_ms: 10 };
        recent.past().seconds.push_back(second);
        let seconds = recent.seconds(TimestampMs(100_500));
        assert_eq!((seconds.len(), seconds[SECONDS_MAX - 1]), (SECONDS_MAX, second));
        assert_eq!((second.latency_ms(), seconds[0].latency_ms()), (Some(5), None));
    }

    #[test]
    fn the_last_seat_has_its_bit() {
        let signers =
            Signers { height: Height(1), epoch: Epoch(0), proposer: ValidatorIndex(0), seats: 1 << 127 | 1 };
        let signed = [0, 1, 127, 128, u16::MAX].map(|index| signers.has(ValidatorIndex(index)));
        assert_eq!(signed, [true, false, true, false, false]);
    }
}
