//! The primary's duties: reserving heights in its vote log (leases), requesting batches of transactions, and proposing
//! blocks, including empty ones (R6, R10). Rules such as R6 are in `docs/internals/protocol.md`.

use super::blocks::RequestState;
use super::effect::Effect;
use super::pipelining::distant_wait_ms;
use super::retransmission::IDLE_STATUS_FACTOR;
use super::{Pending, Replica, prepare_and_commit::Parent};
use crate::message::{SealedBlock, Unsigned};
use crate::time::Time;
use crate::vote_log::{PersistId, Record};
use quorate_types::block::transactions_root;
use quorate_types::codec::List;
use quorate_types::{Block, BlockHash, Header, Height, Transaction, View};

/// The number of heights that the primary reserves at once in its vote log (a lease), so that the primary
/// need not write a vote log record for each proposal.
const LEASE_HEIGHTS: u64 = 64;

/// The primary's state in one view: which heights it has proposed, and which it may propose.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ProposerState {
    /// The highest height that a durable reservation in the vote log (a lease) permits the primary to propose
    /// (R10).
    pub(super) lease: Height,
    /// The highest height and the vote log record id of a reservation of heights to propose (a lease) that is
    /// not durable yet.
    pub(super) lease_asked: Option<(Height, PersistId)>,
    /// The highest height that was proposed, or may have been before a restart. No height up to it
    /// is proposed again (R10).
    pub(super) proposed_up_to: Height,
    /// The highest height that the vote log had reserved for proposals (leased) at startup, and that may
    /// therefore have been proposed before the restart.
    pub(super) inherited: Height,
    /// The parent block for which a batch of transactions has been requested from the driver.
    pub(super) batch_requested: Option<BlockHash>,
}

impl Replica {
    /// Returns the parent of the next proposal, or `None` if this replica may not propose now.
    fn next_parent(&self) -> Option<Parent> {
        if !self.is_primary() || !self.votes_now() || self.view.is_given_up {
            return None;
        }
        let parent = self.parent()?;
        let height = parent.height.next();
        let is_unused =
            height > self.view.proposing.proposed_up_to && !self.view.own_prepares.contains_key(&height);
        (self.within_window(height) && is_unused).then_some(parent)
    }

    /// Returns whether the next block has a height that this primary may have proposed before it
    /// restarted, and so cannot propose again (R58).
    fn is_barred(&self) -> bool {
        let inherited = self.view.proposing.inherited;
        inherited > self.epoch.tip.height && self.parent().is_some_and(|parent| parent.height < inherited)
    }

    /// Proposes the next block if it is allowed and due. With no block in flight, pending
    /// transactions are proposed immediately. Otherwise, the batch must be full or have waited long
    /// enough. Only a full block is exempt from the minimum block interval (R76).
    pub(super) fn propose(&mut self) {
        self.epoch.timers.next_block = None;
        if self.is_barred() {
            let idle_at = self.idle_block_at();
            let is_idle_due = idle_at.is_some_and(|at| at <= self.now.time);
            if self.pending != Pending::Nothing || self.is_opening() || is_idle_due {
                self.give_view_up();
            } else {
                self.epoch.timers.next_block = idle_at;
            }
            return;
        }
        let Some(parent) = self.next_parent() else { return };
        if self.view.proposing.batch_requested == Some(parent.block) {
            return;
        }
        let in_flight = parent.height > self.epoch.tip.height;
        // On top of an exhausted parent, the mempool has nothing left to propose.
        let may_have_more = self.exhausted_parent != Some(parent.block);
        let pending = if may_have_more { self.pending } else { Pending::Nothing };
        let due = match pending {
            Pending::Some { full, .. } if full || !in_flight => Some(self.now.time),
            Pending::Some { .. } => Some(self.epoch.proposed_at + self.batch_wait_ms()),
            Pending::Nothing if in_flight => None,
            Pending::Nothing => self.heartbeat_at(),
        };
        let Some(due) = due else { return };
        let due = if pending.is_full() { due } else { due.max(self.interval_ends_at()) };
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

    /// Returns whether the view must begin with an empty block. This applies in a long outage, in
    /// which every failed view leaves its block on each validator's disk (R43).
    fn is_probing(&self, parent: &Parent) -> bool {
        parent.height == self.epoch.tip.height
            && self.epoch.commit_view < Some(self.view.number)
            && self.epoch.blocks.is_crowded()
    }

    /// Returns how long a non-full batch of transactions waits behind an uncommitted block. Pacing never
    /// exceeds a quarter of the base timeout, because the other replicas' timers are running.
    fn batch_wait_ms(&self) -> u64 {
        let latency_ms = self.commit_ms();
        let paced = distant_wait_ms(latency_ms, self.round_trip_ms, self.settings.window)
            .unwrap_or_else(|| self.epoch.pipelining.wait_ms(latency_ms));
        self.settings.batch_wait_ms.max(paced.min(self.settings.timeout_base_ms / 4))
    }

    /// Returns the time at which an empty block is due, if any. There are three cases:
    ///
    /// - An epoch without a block gets one immediately (R46).
    /// - An idle chain gets one every `max_idle_ms`, if that is set.
    /// - A view without a certificate gets one, whose commit makes the validators withdraw their view change
    ///   requests (R26) and allows more than one block in flight (R7).
    fn heartbeat_at(&self) -> Option<Time> {
        let has_no_commit = self.view.number > View::ZERO && self.epoch.commit_view < Some(self.view.number);
        let first_of_view =
            has_no_commit.then(|| self.view.entered_at + IDLE_STATUS_FACTOR * self.settings.status_ms);
        let opening = self.is_opening().then_some(self.view.entered_at);
        [opening, first_of_view, self.idle_block_at()].into_iter().flatten().min()
    }

    /// Returns the time at which `max_idle_ms` calls for an empty block, if that is set.
    fn idle_block_at(&self) -> Option<Time> {
        let idle_since = self.epoch.tip_at.max(self.view.entered_at);
        (self.settings.max_idle_ms > 0).then(|| idle_since + self.settings.max_idle_ms)
    }

    /// Returns whether a durable reservation of heights to propose (a lease) covers this height. Writes a
    /// lease to the vote log before the view's first proposal, and renews it before it runs out (R10).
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
        let ProposerState { lease, lease_asked, proposed_up_to, inherited, .. } = self.view.proposing;
        if lease > proposed_up_to || lease_asked.is_some() {
            // Also forget any requested batch, because it depended on that lease.
            self.view.proposing = ProposerState { proposed_up_to, inherited, ..ProposerState::default() };
            let used = if has_bug!(self, GivesBackTooMuch) { self.epoch.tip.height } else { proposed_up_to };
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
            self.exhausted_parent = Some(parent);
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
                entry.valid = RequestState::Answer(true);
            }
            // The block holds all pending transactions. The driver will report any new ones.
            self.exhausted_parent = (!self.pending.is_full()).then(|| block.hash());
            self.broadcast(Unsigned::Proposal(self.epoch.context.epoch, self.view.number, block));
        }
    }

    /// Returns the protocol version that the state after `parent` requires for its child (R51).
    fn rules_after(&self, parent: &Parent) -> u16 {
        // `decisions` has the settings that governance proposals in uncommitted blocks will put into effect.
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
