//! Epoch changes, in which a replica moves from one validator set to the next (R45, R46). Rules such as R45 are in
//! `docs/internals/protocol.md`.

use super::Replica;
use super::effect::{Effect, OldEpoch, Peer};
use super::epoch_state::EpochState;
use super::view_state::ViewState;
use crate::message::{EpochContext, SealedBlock};
use crate::vote_log::{DurableState, Record};
use quorate_types::{Epoch, Height, PublicKey, ValidatorIndex, View};

/// Maximum number of peers in other epochs that the replica tracks to rate-limit its responses (R30).
pub(super) const PEERS_MAX: usize = 1024;

impl Replica {
    /// Starts the next epoch, once the commit certificate of the previous epoch's last block is
    /// durable. The view, view change requests, prepared certificate and timers are reset (R45).
    ///
    /// After a key rotation, the replica continues from the new key's vote log, `of_new_key`. A
    /// lost vote log of the old key no longer prevents it from voting (R47).
    pub(super) fn on_epoch_started(
        &mut self,
        context: EpochContext,
        me: Option<ValidatorIndex>,
        of_new_key: Option<DurableState>,
    ) {
        if context.epoch.0 != self.epoch.context.epoch.0 + 1 || context.start_block != self.epoch.tip.block {
            return;
        }
        let is_recorded = self.later_vote_log.as_ref().is_some_and(|durable| durable.epoch >= context.epoch);
        if of_new_key.is_some() {
            self.later_vote_log = None;
            self.has_lost_record &= has_bug!(self, LossFollowsNode);
        } else if !is_recorded {
            self.persist(Record::Epoch(context.epoch));
        }
        let now = self.now.time;
        let last = self.epoch.tip.clone();
        let me = me.filter(|_| !self.has_lost_record);
        let before =
            std::mem::replace(&mut self.epoch, EpochState::new(now, &self.settings, context, me, last));
        self.view = ViewState::new(View::ZERO, self.epoch.first_anchor(), self.now);
        let has_new_key = of_new_key.is_some();
        match of_new_key {
            Some(record) => self.resume_from(record, Vec::new()),
            None => self.resume_later_epoch(),
        }
        self.carry_over_bugs(before, has_new_key);
        // R47: responses from the previous epoch do not cover what this key signed in the new one
        // before a restart.
        self.begin_recall();
        self.send_status();
    }

    /// Starts from a vote log that is in a later epoch than the ledger, because the ledger was lost
    /// (R14, R46). In the epoch just before the log's, the replica continues from the votes that
    /// the log retains. In any earlier epoch, it signs nothing.
    pub(super) fn start_before_record(&mut self, mut durable: DurableState, bodies: Vec<SealedBlock>) {
        self.starts = self.starts.max(durable.starts.saturating_add(1));
        let epoch = self.epoch.context.epoch;
        match durable.previous.take().filter(|previous| previous.epoch == epoch) {
            // R47: a lost vote log disables the key, regardless of the epoch in which it was detected.
            Some(mut previous) => {
                previous.lost |= durable.lost;
                self.restore(*previous, bodies);
            }
            None => self.epoch.me = None,
        }
        self.later_vote_log = Some(Box::new(durable));
    }

    /// Restores the votes that the replica signed in this epoch before it lost its ledger, if there are any.
    fn resume_later_epoch(&mut self) {
        let Some(durable) = self.later_vote_log.take() else { return };
        let epoch = self.epoch.context.epoch;
        if durable.epoch > epoch {
            self.epoch.me = None;
            self.later_vote_log = Some(durable);
        } else if durable.epoch == epoch {
            self.restore(*durable, Vec::new());
        }
    }

    /// Handles a message from another epoch. A peer that is behind gets the commit certificate that
    /// ended its epoch, and a peer that is ahead is asked for blocks (R46). Each peer gets at most
    /// one response per `status_ms` (R30).
    pub(super) fn on_other_epoch(&mut self, peer: Peer, epoch: Epoch) {
        let now = self.now.time;
        let again_ms = self.settings.status_ms;
        let responses = &mut self.epoch.sent.other_epoch_responses;
        responses.retain(|_, at| *at + again_ms > now);
        if responses.contains_key(&peer) || responses.len() >= PEERS_MAX {
            return;
        }
        responses.insert(peer, now);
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
    /// committed block. `joined_in` is the epoch in which the key joined the validator set, or `None` if the ledger
    /// records none. The ledger may be one epoch ahead of the replica.
    ///
    /// Call this for each key at startup and on [`Effect::ReleaseOldEpoch`] (R46).
    #[must_use]
    pub fn is_retired(&self, key: PublicKey, joined_in: Option<Epoch>) -> bool {
        let was_validator =
            joined_in.is_some_and(|epoch| epoch <= self.epoch()) || has_bug!(self, ErasesUnseatedKey);
        let is_needed = self.is_opening() || self.epoch.context.set.index_of(key).is_some();
        was_validator && !is_needed && !has_bug!(self, KeepsOldKeys)
    }

    /// Releases the previous epoch's votes and retired consensus keys, once the first block of this epoch is
    /// committed (R46). That block's signers all hold the previous epoch's end durably (R45), so nobody needs
    /// another vote in that epoch.
    pub(super) fn release_old_epoch(&mut self) {
        // A vote log of a later epoch must keep its votes for this one, because the replica still uses them.
        if self.later_vote_log.is_none() {
            self.persist(Record::Released);
        }
        self.out.push(Effect::ReleaseOldEpoch(OldEpoch::Key));
    }

    /// Ends the epoch after committing a block that changed the validator set, and stops voting in it (R45).
    pub(super) fn end_epoch(&mut self, height: Height) {
        self.epoch.ended_at = Some(height);
        self.view.timer.stop();
        self.view.keep_only_asks();
    }
}
