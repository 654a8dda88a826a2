//! An honest replica with its driver, which does the I/O for the consensus core: the disk, the block
//! executor, and the queue of their undelivered responses.

use super::disk::{Committed, Disk};
use super::signing::{CHAIN, SET};
use crate::fuzz::script::Script;
use quorate_consensus::message::EpochContext;
use quorate_consensus::{
    CommittedTip, Config, Effect, Input, Now, Pending, PersistId, Replica, SealedBlock, Time,
};
use quorate_types::{BlockHash, CommitCertificate, Epoch, Height, ResultHash, TimestampMs, ValidatorIndex};
use std::collections::{BTreeSet, VecDeque};

/// Initial view timeout in milliseconds.
const TIMEOUT_BASE_MS: u64 = 300;
/// Maximum view timeout in milliseconds.
const TIMEOUT_MAX_MS: u64 = 10_000;
/// Retransmission interval in milliseconds.
const STATUS_MS: u64 = 100;
/// Maximum lead of a block's timestamp over the local clock, in milliseconds.
const MAX_AHEAD_MS: u64 = 2_000;
/// Wall clock time at the start of a run, in Unix milliseconds.
pub(super) const CLOCK_START_MS: u64 = 1_700_000_000_000;

/// A response of the node's driver (its disk, block executor and mempool) that waits to be delivered to the
/// consensus core.
#[derive(Debug)]
pub(super) enum Answer {
    Input(Box<Input>),
    /// This number of records of the replica's vote log has become durable.
    Synced(usize, PersistId),
    BodySynced(BlockHash),
    /// Reports the pending transactions as they are at the time of delivery.
    Pending,
    /// This number of committed blocks has become durable.
    ChainSynced(usize),
    /// The block that ended the epoch has become durable, so the given epoch starts.
    EpochStarts(EpochContext),
}

/// A message or block from another node.
#[derive(Clone, Debug)]
pub(super) enum Wire {
    /// A message, identified by its index in the run's history.
    Message(usize),
    Block(SealedBlock),
    Certified(SealedBlock, CommitCertificate),
}

#[derive(Debug)]
pub(super) struct Node {
    pub(super) seat: usize,
    config: Config,
    pub(super) replica: Replica,
    pub(super) disk: Disk,
    pub(super) answers: VecDeque<Answer>,
    pub(super) inbox: VecDeque<Wire>,
    /// Blocks whose resulting state is available: the tip and the executed blocks above it.
    pub(super) executed: BTreeSet<BlockHash>,
    pub(super) pending: Pending,
    /// Number of non-empty blocks that must be committed before no transactions are pending.
    pub(super) batches_waiting: u8,
    /// Whether the next block validation fails.
    pub(super) refuses: bool,
    skew_ms: i64,
}

/// Returns the context of epoch 0.
fn first_epoch() -> EpochContext {
    EpochContext {
        chain: CHAIN,
        epoch: Epoch::ZERO,
        set: SET.clone(),
        start_height: Height::ZERO,
        start_block: CHAIN.genesis_block(),
        start_result: ResultHash::default(),
    }
}

/// Returns the context of the epoch that the next block after `chain` belongs to.
fn epoch_after(chain: &[Committed]) -> EpochContext {
    let last = chain.iter().rfind(|c| c.ends_epoch);
    last.map_or_else(first_epoch, |last| EpochContext {
        epoch: last.block.header().epoch.next(),
        start_height: last.block.height(),
        start_block: last.block.hash(),
        start_result: last.result,
        ..first_epoch()
    })
}

impl Node {
    /// Starts a node with an empty disk, and returns it with its first effects.
    pub(super) fn new(seat: usize, window: u64, skew_ms: i64) -> (Self, Vec<Effect>) {
        let mut config = Config {
            context: first_epoch(),
            me: Some(ValidatorIndex(seat as u16)),
            window,
            timeout_base_ms: TIMEOUT_BASE_MS,
            timeout_max_ms: TIMEOUT_MAX_MS,
            status_ms: STATUS_MS,
            max_ahead_ms: MAX_AHEAD_MS,
            batch_wait_ms: 5,
            max_idle_ms: 0,
        };
        let mut disk = Disk::default();
        let (replica, effects) = boot(at(0, skew_ms), &mut config, &mut disk, &mut Script::new(&[]));
        let node = Self {
            seat,
            config,
            replica,
            disk,
            answers: VecDeque::new(),
            inbox: VecDeque::new(),
            executed: BTreeSet::from([CHAIN.genesis_block()]),
            pending: Pending::Nothing,
            batches_waiting: 0,
            refuses: false,
            skew_ms,
        };
        (node, effects)
    }

    pub(super) fn now(&self, time_ms: u64) -> Now {
        at(time_ms, self.skew_ms)
    }

    /// Crashes the node and restarts it from the data that survived on its disk.
    pub(super) fn restart(&mut self, time_ms: u64, script: &mut Script<'_>) -> Vec<Effect> {
        let now = self.now(time_ms);
        let (replica, effects) = boot(now, &mut self.config, &mut self.disk, script);
        self.replica = replica;
        self.answers.clear();
        self.inbox.clear();
        self.executed = BTreeSet::from([self.replica.tip().block]);
        (self.pending, self.refuses) = (Pending::Nothing, false);
        effects
    }

    /// Returns the context of the node's current epoch.
    pub(super) const fn context(&self) -> &EpochContext {
        &self.config.context
    }

    /// Returns the context of the epoch that follows from the node's committed chain.
    pub(super) fn next_context(&self) -> EpochContext {
        epoch_after(self.disk.chain())
    }

    /// Syncs the block that ended the previous epoch, and returns the input that starts the next epoch.
    pub(super) fn start_epoch(&mut self, context: EpochContext) -> Input {
        self.disk.sync_chain(self.disk.chain().len());
        self.config.context = context.clone();
        Input::EpochStarted { context, me: self.config.me }
    }

    /// Reduces the number of pending transactions after a non-empty block was committed.
    pub(super) fn batch_committed(&mut self) {
        self.batches_waiting = self.batches_waiting.saturating_sub(1);
        if self.batches_waiting == 0 {
            self.pending = Pending::Nothing;
        }
    }

    /// Discards the executions of blocks that do not descend from the newly committed tip.
    pub(super) fn drop_other_executions(&mut self, tip: &SealedBlock) {
        let builds_on_tip = |hash: &BlockHash| {
            let mut next = *hash;
            while next != tip.hash() {
                let Some(block) = self.disk.body(next).filter(|b| b.height() > tip.height()) else {
                    return false;
                };
                next = block.header().parent;
            }
            true
        };
        self.executed = self.executed.iter().filter(|hash| builds_on_tip(hash)).copied().collect();
    }
}

fn at(time_ms: u64, skew_ms: i64) -> Now {
    let clock = (CLOCK_START_MS + time_ms).saturating_add_signed(skew_ms);
    Now { time: Time(time_ms), clock: TimestampMs(clock) }
}

/// Starts a replica from its disk.
fn boot(now: Now, config: &mut Config, disk: &mut Disk, script: &mut Script<'_>) -> (Replica, Vec<Effect>) {
    let make_short = script.byte() & 1 == 1;
    let durable = disk.restart(|most| script.below(most + 1), make_short);
    let ancestors = disk.chain().iter().map(|c| (c.block.height(), c.block.hash(), c.result));
    let tip = disk.chain().last().map_or_else(genesis, |last| CommittedTip {
        height: last.block.height(),
        block: last.block.hash(),
        result: last.result,
        timestamp_ms: last.block.header().timestamp_ms,
        certificate: Some(last.certificate.clone()),
    });
    config.context = epoch_after(disk.chain());
    let bodies = disk.bodies().filter(|body| body.height() > tip.height).cloned().collect();
    Replica::start(now, config.clone(), durable, tip, ancestors.collect::<Vec<_>>(), bodies)
}

fn genesis() -> CommittedTip {
    CommittedTip {
        height: Height::ZERO,
        block: CHAIN.genesis_block(),
        result: ResultHash::default(),
        timestamp_ms: TimestampMs(0),
        certificate: None,
    }
}
