//! The states of the search, and the moves between them.
//!
//! `docs/internals/model.md` explains why the reductions in this file lose no behaviour.

use super::bounds::Bounds;
use crate::message::{Block, Epoch, Kind, Message, NewView, Seat, View, ViewChange, Vote};
use crate::network::{Bug, Network};
use crate::replica::{Action, Replica};
use crate::vote_log::VoteLog;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::Range;

/// The seat of the Byzantine validator in a search.
pub const BYZANTINE: Seat = 0;
/// The seats of the honest validators.
pub(super) const HONEST: Range<Seat> = 1..4;
/// The signers that stand for any quorum, once it no longer matters who has signed.
const EVERYBODY: u128 = 0b1111;

/// An action of a replica that has just restarted, and has then caught up to `tip`.
#[derive(Clone, Debug)]
pub(super) struct Move {
    pub(super) seat: Seat,
    pub(super) tip: Block,
    pub(super) action: Action,
}

/// The vote logs of the honest validators, and the messages that they have sent.
#[derive(Clone, Debug)]
pub(super) struct State {
    logs: [VoteLog; 3],
    pub(super) network: Network,
}

impl State {
    pub(super) fn new(network: Network) -> Self {
        Self { logs: Default::default(), network }
    }

    pub(super) fn log(&self, seat: Seat) -> &VoteLog {
        &self.logs[seat - HONEST.start]
    }

    /// Returns a validator's replica after a restart that has lost every block of its epoch.
    pub(super) fn replica(&self, seat: Seat) -> Replica {
        Replica::start(seat, self.log(seat).clone(), self.log(seat).start)
    }

    /// Returns the certificates of one kind in all epochs.
    pub(super) fn certificates(&self, kind: Kind) -> impl Iterator<Item = Vote> {
        (0..self.network.sizes.len() as Epoch)
            .flat_map(move |epoch| self.network.certificates(epoch, kind, 0))
    }

    /// Returns two commit certificates for conflicting blocks, if agreement is violated.
    pub(super) fn fork(&self) -> Option<[Vote; 2]> {
        let highest = self.certificates(Kind::Commit).max_by_key(|c| c.block.height)?;
        let other =
            self.certificates(Kind::Commit).find(|c| !self.network.extends(highest.block, c.block))?;
        Some([other, highest])
    }

    /// Returns every move within the bounds, with the state that it leads to.
    pub(super) fn successors(&self, bounds: &Bounds) -> Vec<(Move, Self)> {
        let mut successors = Vec::new();
        for seat in HONEST {
            let mut replica = self.replica(seat);
            let mut actions = self.view_changes(&replica, bounds);
            if self.network.bug == Some(Bug::LogNotDurable) {
                // With a durable log, a restart leaves the state as it is.
                actions.push(Action::Restart { tip: replica.tip });
            }
            actions.extend(replica.votes(&self.network).chain([Action::NextEpoch]));
            let VoteLog { epoch, start, .. } = replica.log;
            let is_committed = |block: &Block| *block > start && self.network.proof(epoch, *block).is_some();
            for tip in std::iter::once(start).chain(self.network.blocks().filter(is_committed)) {
                replica.tip = tip;
                // An action leads to the same state from every tip that permits it, so it is taken only once.
                for action in actions.extract_if(.., |action| replica.check(&self.network, action).is_ok()) {
                    let next = self.after(replica.clone(), &action);
                    successors.extend(next.map(|next| (Move { seat, tip, action }, next)));
                }
            }
        }
        successors
    }

    /// Returns the ViewChanges with the lowest claims for each later view, and one NewView for each possible anchor.
    fn view_changes(&self, replica: &Replica, bounds: &Bounds) -> Vec<Action> {
        let mut actions = Vec::new();
        let log = &replica.log;
        for view in bounds.views.iter().copied().filter(|view| *view > log.view && *view >= log.target()) {
            let logged = replica.view_change(view, None);
            let forgetful = logged.prepared.map(|_| ViewChange { prepared: None, ..logged });
            actions.extend(forgetful.into_iter().chain([logged]).map(Action::ViewChange));
            actions.extend(new_views(&self.network, log, view).into_iter().map(Action::Enter));
        }
        actions
    }

    fn after(&self, mut replica: Replica, action: &Action) -> Option<Self> {
        replica.step(&self.network, action).ok()?;
        let mut next = self.clone();
        if let Some(message) = action.message() {
            next.network.send(replica.seat, message);
        }
        let VoteLog { epoch, start, prepared, view_change, .. } = replica.log;
        // No condition reads the votes of a view that the replica has left.
        next.logs[replica.seat - HONEST.start] = match view_change {
            Some(_) => VoteLog { prepared, view_change, ..VoteLog::new(epoch, start) },
            None => replica.log,
        };
        next.forget_useless_messages();
        Some(next)
    }

    /// Forgets who has signed a certificate, and the messages on which no replica can act any more.
    fn forget_useless_messages(&mut self) {
        let mut sent = std::mem::take(&mut self.network.sent);
        sent.retain(|message, signers| match *message {
            Message::Vote(vote) if self.network.is_quorum(vote.epoch, *signers | self.network.byzantine) => {
                *signers = EVERYBODY;
                true
            }
            Message::Vote(vote) => HONEST.filter(|seat| *signers >> seat & 1 == 0).any(|seat| {
                let log = self.log(seat);
                (log.epoch, log.target()) <= (vote.epoch, vote.view)
            }),
            Message::ViewChange(ViewChange { epoch, target, .. }) => {
                self.logs.iter().any(|log| (log.epoch, log.target().max(log.view + 1)) <= (epoch, target))
            }
        });
        self.network.sent = sent;
    }

    /// Returns a hash that is the same for all states that differ only in the order of the honest validators.
    pub(super) fn fingerprint(&self) -> u64 {
        let mut validators = self.logs.each_ref().map(|log| {
            let mut hasher = DefaultHasher::new();
            log.hash(&mut hasher);
            hasher
        });
        let mut all = DefaultHasher::new();
        for (message, signers) in &self.network.sent {
            if *signers == EVERYBODY {
                message.hash(&mut all);
                continue;
            }
            for seat in HONEST.filter(|seat| signers >> seat & 1 == 1) {
                message.hash(&mut validators[seat - HONEST.start]);
            }
        }
        let mut validators = validators.map(|hasher| hasher.finish());
        validators.sort_unstable();
        validators.hash(&mut all);
        all.finish()
    }
}

/// Returns one NewView for each anchor on which a view can start.
///
/// The honest ViewChanges of a search report no C. To make up for that, a NewView may contain a second ViewChange of
/// the Byzantine validator, because up to two Cs determine the anchor (R19).
pub(super) fn new_views(network: &Network, log: &VoteLog, view: View) -> Vec<NewView> {
    let mut distinct: Vec<NewView> = Vec::new();
    let mut add = |new_view: NewView| {
        let anchor = new_view.anchor(log.start);
        if distinct.iter().all(|known| known.anchor(log.start) != anchor) {
            distinct.push(new_view);
        }
    };
    let plain = network.new_views(log.epoch, view, BYZANTINE);
    plain.iter().cloned().for_each(&mut add);
    for committed in network.certificates(log.epoch, Kind::Commit, 0).filter(|c| c.view < view) {
        let second =
            ViewChange { epoch: log.epoch, target: view, prepared: None, committed: Some(committed) };
        for new_view in plain.iter().filter(|new_view| new_view.committed() < Some(committed)) {
            let view_changes = [&new_view.view_changes[..], &[(BYZANTINE, second)]].concat();
            add(NewView { view, view_changes });
        }
    }
    distinct
}
