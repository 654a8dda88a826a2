//! The primary's part: lease, batch, proposal, heartbeat (R6, R10).

use super::blocks::Asked;
use super::effect::Effect;
use super::pipelining::distant_wait_ms;
use super::retransmission::IDLE_STATUS_FACTOR;
use super::{Pending, Replica, prepare_and_commit::Parent};
use crate::message::{SealedBlock, Unsigned};
use crate::record::{PersistId, Record};
use crate::time::Time;
use quorate_types::block::transactions_root;
use quorate_types::codec::List;
use quorate_types::{Block, BlockHash, Header, Height, Transaction, View};

/// Heights that one lease covers; it costs one record in so many.
const LEASE_HEIGHTS: u64 = 64;

/// What the primary of a view has proposed, and may propose.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Proposing {
    /// Highest height that may be proposed by a durable lease (R10).
    pub(super) lease: Height,
    /// A lease on its way to the disk.
    pub(super) lease_asked: Option<(Height, PersistId)>,
    /// Nothing up to here is proposed again: it was, or after a restart may have been (R10).
    pub(super) proposed_up_to: Height,
    /// The lease that the last start has left.
    pub(super) inherited: Height,
    /// The block for whose child transactions were asked for.
    pub(super) batch_requested: Option<BlockHash>,
}

impl Replica {
    /// The parent of the block to be proposed next, if there is anything to propose and it may be.
    fn next_parent(&self) -> Option<Parent> {
        if !self.is_primary() || !self.votes_now() || self.view.is_given_up {
            return None;
        }
        let parent = self.parent()?;
        let height = parent.height.next();
        let free =
            height > self.view.proposing.proposed_up_to && !self.view.own_prepares.contains_key(&height);
        (self.within_window(height) && free).then_some(parent)
    }

    /// R58: whether somebody waits for a block that an earlier start may have proposed.
    fn is_barred(&self) -> bool {
        let (inherited, is_wanted) = (self.view.proposing.inherited, self.pending != Pending::Nothing);
        inherited > self.epoch.tip.height
            && (is_wanted || self.is_opening())
            && self.parent().is_some_and(|parent| parent.height < inherited)
    }

    /// Proposes the next block when it may and is due: with nothing in flight whatever waits, at once; else
    /// when a batch is full or has waited.
    pub(super) fn propose(&mut self) {
        self.epoch.timers.next_block = None;
        if self.is_barred() {
            return self.give_view_up();
        }
        let Some(parent) = self.next_parent() else { return };
        if self.view.proposing.batch_requested == Some(parent.block) {
            return;
        }
        let in_flight = parent.height > self.epoch.tip.height;
        let left = self.nothing_on != Some(parent.block);
        let pending = if left { self.pending } else { Pending::Nothing };
        let due = match pending {
            Pending::Some { full, .. } if full || !in_flight => Some(self.now.time),
            Pending::Some { .. } => Some(self.epoch.proposed_at + self.batch_wait_ms()),
            Pending::Nothing if in_flight => None,
            Pending::Nothing => self.heartbeat_at(),
        };
        let Some(due) = due else { return };
        if due > self.now.time {
            self.epoch.timers.next_block = Some(due);
            return;
        }
        let height = parent.height.next();
        if !self.leased(height) {
            return;
        }
        if pending == Pending::Nothing || self.is_probing(&parent) {
            self.propose_block(&parent, Vec::new());
        } else {
            self.view.proposing.batch_requested = Some(parent.block);
            self.out.push(Effect::RequestBatch { parent: parent.block, height });
        }
    }

    /// R43: in a long outage every failed view leaves a body on each disk, so a view begins with an empty block.
    fn is_probing(&self, parent: &Parent) -> bool {
        parent.height == self.epoch.tip.height
            && self.epoch.commit_view < Some(self.view.number)
            && self.epoch.blocks.is_crowded()
    }

    /// How long a batch that is not full waits behind a block in flight: never more than a quarter of the time-out, which a
    /// timer of the others runs for.
    fn batch_wait_ms(&self) -> u64 {
        let latency_ms = self.commit_ms();
        let paced = distant_wait_ms(latency_ms, self.round_trip_ms, self.settings.window)
            .unwrap_or_else(|| self.epoch.overlap.wait_ms(latency_ms));
        self.settings.batch_wait_ms.max(paced.min(self.settings.timeout_base_ms / 4))
    }

    /// When an empty block is due: at once where an epoch has none (R46), if the chain asks for heartbeats, and once for a view
    /// that has no certificate yet, so that asks for other views are withdrawn (R26) and the window opens (R7).
    fn heartbeat_at(&self) -> Option<Time> {
        let untried = self.view.number > View::ZERO && self.epoch.commit_view < Some(self.view.number);
        let tail = untried.then(|| self.view.entered_at + IDLE_STATUS_FACTOR * self.settings.status_ms);
        let idle_since = self.epoch.tip_at.max(self.view.entered_at);
        let idle = (self.settings.max_idle_ms > 0).then(|| idle_since + self.settings.max_idle_ms);
        let opening = self.is_opening().then_some(self.view.entered_at);
        [opening, tail, idle].into_iter().flatten().min()
    }

    /// R10: before the first proposal in a view, and again ahead of need, a durable lease.
    fn leased(&mut self, height: Height) -> bool {
        if let Some((max, _)) = self.view.proposing.lease_asked.take_if(|(_, id)| *id <= self.persisted) {
            self.view.proposing.lease = max;
        }
        if self.view.proposing.lease_asked.is_none()
            && height.0 + LEASE_HEIGHTS / 4 > self.view.proposing.lease.0
        {
            let max = Height(height.0 + LEASE_HEIGHTS);
            let id = self.persist(Record::Lease(self.epoch.context.epoch, self.view.number, max));
            self.view.proposing.lease_asked = Some((max, id));
        }
        height <= self.view.proposing.lease
    }

    /// Records the highest height that this primary has actually proposed, in preparation for a planned shutdown.
    ///
    /// A primary reserves heights in advance with a [`Record::Lease`], and may not propose at those heights after a
    /// restart. Releasing the unused heights lets it continue in the same view. Handle the returned effects like
    /// those of [`Self::step`], and shut down once the record is durable (R10).
    pub fn give_lease_back(&mut self) -> Vec<Effect> {
        let Proposing { lease, lease_asked, proposed_up_to, inherited, .. } = self.view.proposing;
        if lease > proposed_up_to || lease_asked.is_some() {
            // A batch that is on its way was asked for under that lease.
            self.view.proposing = Proposing { proposed_up_to, inherited, ..Proposing::default() };
            let used = if mistaken!(self, GivesBackTooMuch) { self.epoch.tip.height } else { proposed_up_to };
            self.persist(Record::Lease(self.epoch.context.epoch, self.view.number, used));
        }
        std::mem::take(&mut self.out)
    }

    pub(super) fn on_batch(&mut self, parent: BlockHash, transactions: Vec<Transaction>) {
        if self.view.proposing.batch_requested != Some(parent) {
            return;
        }
        self.view.proposing.batch_requested = None;
        if transactions.is_empty() {
            self.nothing_on = Some(parent);
            return;
        }
        if let Some(parent) = self.next_parent().filter(|next| next.block == parent) {
            self.propose_block(&parent, transactions);
        }
    }

    fn propose_block(&mut self, parent: &Parent, transactions: Vec<Transaction>) {
        let Some(block) = self.make_block(parent, transactions) else { return };
        if self.epoch.blocks.insert(&block) {
            (self.view.proposing.proposed_up_to, self.epoch.proposed_at) = (block.height(), self.now.time);
            if let Some(entry) = self.epoch.blocks.get_mut(block.hash()) {
                // The driver has chosen the batch by the rules of R6, for this parent and this time.
                entry.valid = Asked::Answer(true);
            }
            // What was said to wait is in it now; whatever comes next is told.
            self.nothing_on = (!self.pending.is_full()).then(|| block.hash());
            self.broadcast(Unsigned::Proposal(self.epoch.context.epoch, self.view.number, block));
        }
    }

    /// R51: the rules that the state after a block lays down for its children.
    fn rules_after(&self, parent: &Parent) -> u16 {
        if let Some(decided) = self.decisions.get(&parent.block) {
            return decided.rules;
        }
        let above = self.epoch.blocks.get(parent.block).filter(|_| parent.height > self.epoch.tip.height);
        above.map_or(self.settings.rules, |entry| entry.block.header().version)
    }

    fn make_block(&self, parent: &Parent, transactions: Vec<Transaction>) -> Option<SealedBlock> {
        let header = Header {
            version: self.rules_after(parent),
            height: parent.height.next(),
            epoch: self.epoch.context.epoch,
            parent: parent.block,
            // R6: the primary uses max(own clock, parent time + 1 ms).
            timestamp_ms: self.now.clock.max(parent.timestamp_ms.next()),
            transactions_root: transactions_root(&transactions),
            transaction_count: u32::try_from(transactions.len()).ok()?,
            parent_result: parent.result,
            proposer: self.epoch.me?,
        };
        SealedBlock::new(Block { header, transactions: List::new(transactions).ok()? })
    }
}
