//! Keeps statistics of recent activity in memory: the signers of the last blocks, throughput and latency per
//! second, and the consensus views that the node has entered.

use super::{Api, now, stopped};
use crate::view::NodeStatus;
use parking_lot::Mutex;
use quorate_ledger::CommittedBlock;
use quorate_rpc_types::At;
use quorate_rpc_types::node::EnteredView;
use quorate_types::{Epoch, Height, TimestampMs, ValidatorIndex};
use std::collections::VecDeque;

/// The number of recent blocks whose signers are kept.
pub(crate) const BLOCKS_MAX: usize = 1_000;
/// The number of recent seconds for which throughput and latency are kept.
pub(crate) const SECONDS_MAX: usize = 60;
/// The number of recent consensus views that are kept.
pub const VIEWS_MAX: usize = 50;
/// The maximum number of blocks that are read before the task yields.
const BLOCKS_AT_ONCE: usize = 64;
/// The number of seconds over which the block rate is averaged.
const RATE_SECONDS: usize = 5;

/// The proposer of a block, and the validators that signed its commit certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BlockSigners {
    pub(crate) height: Height,
    /// The block's epoch.
    pub epoch: Epoch,
    /// The validator that proposed the block.
    pub proposer: ValidatorIndex,
    /// The signers as a bitmap by validator index. A validator set has at most 128 members.
    pub(crate) signers: u128,
}

impl BlockSigners {
    fn of(block: &CommittedBlock) -> Self {
        let header = &block.block.header;
        let bit = |index: ValidatorIndex| 1_u128.checked_shl(index.0.into()).unwrap_or(0);
        let signers =
            block.certificate.signatures.iter().fold(0, |signers, one| signers | bit(one.validator));
        Self { height: header.height, epoch: header.epoch, proposer: header.proposer, signers }
    }

    /// Returns whether the validator signed the certificate.
    #[must_use]
    pub fn has(self, index: ValidatorIndex) -> bool {
        self.signers.checked_shr(index.0.into()).unwrap_or(0) & 1 == 1
    }
}

/// The commit statistics of one second.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SecondStats {
    /// The second, as Unix time.
    at: u64,
    /// The number of committed transactions.
    pub transactions: u64,
    blocks: u64,
    /// The sum over all blocks of the time from the block's timestamp to its commit on this node.
    latency_ms: u64,
}

impl SecondStats {
    /// Returns the mean time from a block's timestamp to its commit on this node, or `None` if this second
    /// had no block.
    #[must_use]
    pub fn latency_ms(self) -> Option<u64> {
        self.latency_ms.checked_div(self.blocks)
    }
}

#[derive(Debug, Default)]
struct Samples {
    /// The signers of recent blocks, newest last.
    blocks: VecDeque<BlockSigners>,
    seconds: VecDeque<SecondStats>,
    views: VecDeque<EnteredView>,
    /// One sample of time and height for each recent second with a commit. Blocks fetched while catching up
    /// count too.
    heights: VecDeque<(TimestampMs, Height)>,
}

/// The statistics of recent blocks, throughput and consensus views.
#[derive(Debug, Default)]
pub struct RecentActivity(Mutex<Samples>);

impl RecentActivity {
    /// Returns the signers of up to `most` recent blocks of one epoch, newest first. Other epochs are
    /// excluded because their indices may refer to other validators.
    #[must_use]
    pub fn blocks(&self, epoch: Epoch, most: usize) -> Vec<BlockSigners> {
        self.0.lock().blocks.iter().rev().filter(|block| block.epoch == epoch).take(most).copied().collect()
    }

    /// Returns the signers of the recent blocks of all epochs, newest first.
    #[must_use]
    pub fn all_blocks(&self) -> Vec<BlockSigners> {
        self.0.lock().blocks.iter().rev().copied().collect()
    }

    /// Returns the statistics of the recent complete seconds before `now`, oldest first.
    #[must_use]
    pub fn seconds(&self, now: TimestampMs) -> Vec<SecondStats> {
        let samples = self.0.lock();
        let end = now.0 / 1_000;
        let second = |at| samples.seconds.iter().find(|second| second.at == at).copied();
        let first = end.saturating_sub(SECONDS_MAX as u64);
        (first..end).map(|at| second(at).unwrap_or_default()).collect()
    }

    /// Returns the recent commit rate in blocks per second.
    pub(crate) fn blocks_per_s(&self, tip: Height, now: TimestampMs) -> u64 {
        let ago = |(at, height): &(TimestampMs, Height)| (now.0.saturating_sub(at.0), *height);
        let first = self.0.lock().heights.iter().map(ago).find(|(ms, _)| *ms <= 1_000 * RATE_SECONDS as u64);
        first.map_or(0, |(ms, height)| 1_000 * tip.0.saturating_sub(height.0) / ms.max(1_000))
    }

    fn note_height(&self, height: Height, now: TimestampMs) {
        let heights = &mut self.0.lock().heights;
        if heights.back().is_none_or(|(at, _)| at.0 / 1_000 != now.0 / 1_000) {
            push(heights, (now, height), RATE_SECONDS);
        }
    }

    /// Returns the consensus views that the node has recently entered, newest first.
    pub(crate) fn views(&self) -> Vec<EnteredView> {
        self.0.lock().views.iter().rev().copied().collect()
    }

    /// Records a committed block. `seen` is the time of its commit on this node, or `None` for an old block
    /// that must not count towards throughput and latency.
    fn note_block(&self, block: &CommittedBlock, seen: Option<TimestampMs>) {
        let mut samples = self.0.lock();
        push(&mut samples.blocks, BlockSigners::of(block), BLOCKS_MAX);
        let Some(seen) = seen else { return };
        let header = &block.block.header;
        let at = seen.0 / 1_000;
        if samples.seconds.back().is_none_or(|last| last.at < at) {
            push(&mut samples.seconds, SecondStats { at, ..SecondStats::default() }, SECONDS_MAX + 1);
        }
        if let Some(second) = samples.seconds.back_mut() {
            second.transactions += u64::from(header.transaction_count);
            second.blocks += 1;
            second.latency_ms += seen.0.saturating_sub(header.timestamp_ms.0);
        }
    }

    fn note_view(&self, node: &NodeStatus) {
        let mut samples = self.0.lock();
        if samples.views.back().is_none_or(|last| (last.epoch, last.view) != (node.epoch, node.view)) {
            let NodeStatus { epoch, view, primary, .. } = *node;
            push(&mut samples.views, EnteredView { since_ms: now(), epoch, view, primary }, VIEWS_MAX);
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
    match api.committed_block(At::Height(height)).await {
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
        let recent = RecentActivity::default();
        for view in 0..VIEWS_MAX as u64 + 5 {
            let node = NodeStatus { view: View(view), ..NodeStatus::default() };
            recent.note_view(&node);
            recent.note_view(&node);
        }
        for height in 0..BLOCKS_MAX as u64 + 5 {
            let epoch = Epoch(0);
            let proposer = ValidatorIndex(0);
            let signers = BlockSigners { height: Height(height), epoch, proposer, signers: 1 };
            push(&mut recent.0.lock().blocks, signers, BLOCKS_MAX);
        }
        let blocks = recent.blocks(Epoch(0), usize::MAX);
        assert_eq!((blocks.len(), blocks[0].height), (BLOCKS_MAX, Height(BLOCKS_MAX as u64 + 4)));
        let views = recent.views();
        assert_eq!((views.len(), views[0].view), (VIEWS_MAX, View(VIEWS_MAX as u64 + 4)));
    }

    #[test]
    fn a_second_without_blocks_has_no_latency() {
        let recent = RecentActivity::default();
        let second = SecondStats { at: 99, transactions: 8, blocks: 2, latency_ms: 10 };
        recent.0.lock().seconds.push_back(second);
        let seconds = recent.seconds(TimestampMs(100_500));
        assert_eq!((seconds.len(), seconds[SECONDS_MAX - 1]), (SECONDS_MAX, second));
        assert_eq!((second.latency_ms(), seconds[0].latency_ms()), (Some(5), None));
    }

    #[test]
    fn the_last_seat_has_its_bit() {
        let signers = BlockSigners {
            height: Height(1),
            epoch: Epoch(0),
            proposer: ValidatorIndex(0),
            signers: 1 << 127 | 1,
        };
        let signed = [0, 1, 127, 128, u16::MAX].map(|index| signers.has(ValidatorIndex(index)));
        assert_eq!(signed, [true, false, true, false, false]);
    }
}
