//! From one validator set to the next (R45, R46).

use super::Replica;
use super::effect::{Effect, OldEpoch, Peer};
use super::epoch_state::EpochState;
use super::view_state::ViewState;
use crate::message::{EpochContext, SealedBlock};
use crate::record::{DurableState, Record};
use quorate_types::{Epoch, Height, PublicKey, ValidatorIndex, View};

/// Peers whose messages of another epoch are remembered as answered (R30).
pub(super) const PEERS_MAX: usize = 1024;

impl Replica {
    /// R45: the C of the last block of the epoch is durable; view, asks, P and timers start anew. With another key the replica
    /// goes on by that one's record, and a loss that the last one had is none of it (R47).
    pub(super) fn on_epoch_started(
        &mut self,
        context: EpochContext,
        me: Option<ValidatorIndex>,
        of_new_key: Option<DurableState>,
    ) {
        if context.epoch.0 != self.epoch.context.epoch.0 + 1 || context.start_block != self.epoch.tip.block {
            return;
        }
        let is_recorded = self.later.as_ref().is_some_and(|durable| durable.epoch >= context.epoch);
        if of_new_key.is_some() {
            self.later = None;
            self.has_lost_record &= mistaken!(self, LossFollowsNode);
        } else if !is_recorded {
            self.persist(Record::Epoch(context.epoch));
        }
        let (now, last) = (self.now.time, self.epoch.tip.clone());
        let me = me.filter(|_| !self.has_lost_record);
        let before =
            std::mem::replace(&mut self.epoch, EpochState::new(now, &self.settings, context, me, last));
        self.view = ViewState::new(View::ZERO, self.epoch.first_anchor(), now, self.pending.is_full());
        let has_new_key = of_new_key.is_some();
        match of_new_key {
            Some(record) => self.take_up(record, Vec::new()),
            None => self.resume_later_epoch(),
        }
        self.go_on_mistaken(before, has_new_key);
        // R47: an answer in one epoch says nothing of what was signed in the next, perhaps before a restart.
        self.begin_recall();
        self.send_status();
    }

    /// R14, R46: the record is ahead of the ledger, whose chain was lost. In the epoch before its own it goes on
    /// by what it kept of that; in any other nothing is signed.
    pub(super) fn start_before_record(&mut self, mut durable: DurableState, bodies: Vec<SealedBlock>) {
        self.starts = self.starts.max(durable.starts.saturating_add(1));
        let epoch = self.epoch.context.epoch;
        match durable.previous.take().filter(|previous| previous.epoch == epoch) {
            // R47: a loss is one of the key, whichever epoch it was found in.
            Some(mut previous) => {
                previous.lost |= durable.lost;
                self.restore(*previous, bodies);
            }
            None => self.epoch.me = None,
        }
        self.later = Some(Box::new(durable));
    }

    /// What was signed in this epoch before its chain was lost.
    fn resume_later_epoch(&mut self) {
        let Some(durable) = self.later.take() else { return };
        let epoch = self.epoch.context.epoch;
        if durable.epoch > epoch {
            self.epoch.me = None;
            self.later = Some(durable);
        } else if durable.epoch == epoch {
            self.restore(*durable, Vec::new());
        }
    }

    /// R46: whoever is behind is shown the C that ended its epoch; whoever is ahead is asked for blocks. One
    /// answer a peer every `status_ms` (R30).
    pub(super) fn on_other_epoch(&mut self, peer: Peer, epoch: Epoch) {
        let (now, again_ms) = (self.now.time, self.settings.status_ms);
        self.epoch.sent.peers_helped.retain(|_, at| *at + again_ms > now);
        if self.epoch.sent.peers_helped.contains_key(&peer) || self.epoch.sent.peers_helped.len() >= PEERS_MAX
        {
            return;
        }
        self.epoch.sent.peers_helped.insert(peer, now);
        if epoch < self.epoch.context.epoch {
            self.out.push(Effect::ShowEpochEnd { peer, epoch });
        } else if epoch > self.epoch.context.epoch {
            self.out.push(Effect::SyncWithPeer { peer });
        }
    }

    /// Checks whether the current epoch is a later one than the first and has no committed block yet.
    ///
    /// The primary then proposes a block immediately, even if it is empty (R46).
    #[must_use]
    pub fn is_opening(&self) -> bool {
        let context = &self.epoch.context;
        context.epoch > Epoch::ZERO && self.epoch.tip.height == context.start_height
    }

    /// Checks whether the driver should erase one of its consensus keys.
    ///
    /// A key is retired if it has been in a validator set, is not in the current one, and the current epoch has a
    /// committed block. `seated_in` is the epoch in which the key joined the validator set, or `None` if the ledger
    /// records none. The ledger may be one epoch ahead of the replica.
    ///
    /// Call this for each key at startup and on [`Effect::ReleaseOldEpoch`] (R46).
    #[must_use]
    pub fn is_retired(&self, key: PublicKey, seated_in: Option<Epoch>) -> bool {
        let had_seat =
            seated_in.is_some_and(|epoch| epoch <= self.epoch()) || mistaken!(self, ErasesUnseatedKey);
        let is_needed = self.is_opening() || self.epoch.context.set.index_of(key).is_some();
        had_seat && !is_needed && !mistaken!(self, KeepsOldKeys)
    }

    /// R46: whoever signed the first C of this epoch holds the end of the one before durably (R45). Nobody needs a vote there
    /// any more, so the keys that have no seat now may go, and what was signed there with those that have one.
    pub(super) fn release_old_epoch(&mut self) {
        // While the record is of a later epoch, what it keeps of this one is still voted by.
        if self.later.is_none() {
            self.persist(Record::Released);
        }
        self.out.push(Effect::ReleaseOldEpoch(OldEpoch::Key));
    }

    /// R45: the block at the tip changed the set.
    pub(super) fn end_epoch(&mut self, height: Height) {
        self.epoch.ended_at = Some(height);
        self.view.timer.stop();
        self.view.keep_only_asks();
    }
}
