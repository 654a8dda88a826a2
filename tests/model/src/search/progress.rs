//! Checks that the honest replicas commit a new block once the faults end, whatever state the faults have left.
//!
//! From then on, messages between honest replicas arrive before any timer expires, and the replicas take every action
//! that the model permits. The Byzantine validator casts no vote and sends no Ask. It may still show any C to one
//! replica, and have any ViewChange included in a NewView. The views that were entered earlier make no progress, and
//! neither does the first view that all replicas change to, because its primary could be the Byzantine validator.

use super::state::{BYZANTINE, HONEST, State, new_views};
use crate::message::{Block, Epoch, Kind, Message, NewView, View, Vote};
use crate::network::{Bug, Network};
use crate::replica::{Action, Replica};
use std::collections::HashSet;

/// Maximum number of timeouts in one epoch before a view with an honest primary must start.
const TIMEOUTS_MAX: usize = 7;

/// The part of a state on which the outcome depends: each replica's epoch, view and P, and all certificates.
type Outlook = (Vec<(Epoch, Block, View, bool, Option<Vote>)>, Vec<Vote>);

/// The check of progress, which remembers the cases that it has passed.
#[derive(Default)]
pub(super) struct Progress {
    passed: HashSet<Outlook>,
}

impl Progress {
    /// Returns whether every honest replica commits a new block if the faults end in this state.
    pub(super) fn holds(&mut self, state: &State) -> bool {
        let logs = HONEST.map(|seat| state.log(seat));
        let mut logs: Vec<_> = logs
            .map(|log| (log.epoch, log.start, log.target(), log.view_change.is_some(), log.prepared))
            .collect();
        logs.sort_unstable();
        let outlook =
            (logs, state.certificates(Kind::Prepare).chain(state.certificates(Kind::Commit)).collect());
        if self.passed.contains(&outlook) {
            return true;
        }
        let members =
            HONEST.map(|seat| Member { replica: state.replica(seat), committed: None, ask: 0 }).collect();
        let mut network = state.network.clone();
        (network.byzantine, network.is_all_proposed) = (0, false);
        let calm = Calm { network, members };
        let mut shown =
            state.certificates(Kind::Commit).flat_map(|c| (0..HONEST.len()).map(move |member| (member, c)));
        let holds = calm.clone().recovers()
            && shown.all(|(member, certificate)| {
                let mut calm = calm.clone();
                calm.members[member].adopt(&calm.network, certificate);
                calm.recovers()
            });
        holds && self.passed.insert(outlook)
    }
}

/// An honest replica, with the volatile state that view synchronisation needs.
#[derive(Clone)]
struct Member {
    replica: Replica,
    /// The C of the replica's tip.
    committed: Option<Vote>,
    /// The view that the replica's latest Ask names.
    ask: View,
}

impl Member {
    /// Commits the blocks that a C proves, and returns whether there were any (R22).
    fn adopt(&mut self, network: &Network, certificate: Vote) -> bool {
        let actions = self.replica.catch_up(network, certificate.block, certificate);
        let is_adopted =
            !actions.is_empty() && actions.iter().all(|action| self.replica.step(network, action).is_ok());
        if is_adopted {
            self.committed = Some(certificate);
        }
        is_adopted
    }

    /// Takes an action and sends its message, and returns whether the model permitted it.
    fn act(&mut self, network: &mut Network, action: &Action) -> bool {
        let is_permitted = self.replica.step(network, action).is_ok();
        if let Some(message) = action.message().filter(|_| is_permitted) {
            network.send(self.replica.seat, message);
        }
        is_permitted
    }

    /// Returns the target of the replica's ViewChange, or 0 if it is not changing views.
    fn changing_to(&self) -> View {
        self.replica.log.view_change.map_or(0, |view_change| view_change.target)
    }
}

/// A network whose faults have ended.
#[derive(Clone)]
struct Calm {
    network: Network,
    members: Vec<Member>,
}

impl Calm {
    /// Runs the timers until a view with an honest primary can start, and checks every NewView for it.
    fn recovers(mut self) -> bool {
        self.spread_epoch_end();
        let mut first_common = None;
        for _ in 0..=TIMEOUTS_MAX {
            self.follow_asks();
            let log = &self.members[0].replica.log;
            let view = self.members[0].changing_to();
            let is_common = view > 0 && self.members.iter().all(|member| member.changing_to() == view);
            if is_common
                && view > *first_common.get_or_insert(view)
                && self.network.primary(log.epoch, view) != BYZANTINE
            {
                let new_views = new_views(&self.network, log, view);
                return !new_views.is_empty()
                    && new_views.into_iter().all(|new_view| self.clone().commits(new_view));
            }
            self.time_out();
        }
        false
    }

    /// Moves all replicas to the latest epoch whose beginning one of them knows (R45, R46).
    fn spread_epoch_end(&mut self) {
        for index in 0..self.members.len() {
            if self.members[index].act(&mut self.network, &Action::NextEpoch) {
                (self.members[index].committed, self.members[index].ask) = (None, 0);
            }
        }
        let start = self.members.iter().map(|member| member.replica.log.start).max().unwrap_or_default();
        let Some(member) = self.members.iter_mut().find(|member| member.replica.log.start != start) else {
            return;
        };
        let mut ends = self.network.certificates(member.replica.log.epoch, Kind::Commit, 0);
        let end = ends.find(|c| self.network.ends_epoch(c.block));
        drop(ends);
        if end.is_some_and(|end| member.adopt(&self.network, end)) {
            self.spread_epoch_end();
        }
    }

    /// Makes every replica change to the (f+1)-th highest of the latest asks (R26, R27).
    fn follow_asks(&mut self) {
        let mut asks: Vec<_> =
            self.members.iter().map(|member| member.ask.max(member.changing_to())).collect();
        asks.sort_unstable_by(|a, b| b.cmp(a));
        for member in &mut self.members {
            let target = asks[self.network.tolerated(member.replica.log.epoch)];
            let view_change = member.replica.view_change(target, member.committed);
            member.act(&mut self.network, &Action::ViewChange(view_change));
        }
    }

    /// Lets every running timer expire. During a view change, it runs only if a quorum has reached the target (R28).
    fn time_out(&mut self) {
        let before = self.members.clone();
        for member in &mut self.members {
            let target = member.replica.log.target();
            let has_reached = |other: &&Member| match self.network.bug {
                Some(Bug::TimerForExactView) => other.changing_to() == target,
                _ => other.ask.max(other.replica.log.target()) >= target,
            };
            let quorum = self.network.quorum(member.replica.log.epoch);
            if member.changing_to() == 0 || before.iter().filter(has_reached).count() >= quorum {
                // R18: a replica never asks for a view of which it holds a certificate.
                member.ask = member.committed.map_or(target, |c| c.view.max(target)) + 1;
            }
        }
    }

    /// Runs a view with an honest primary, and returns whether all replicas commit its block. If the view's anchor
    /// ends the epoch, the next epoch must commit a block instead.
    fn commits(mut self, new_view: NewView) -> bool {
        let epoch = self.members[0].replica.log.epoch;
        let view = new_view.view;
        let adopted = new_view.committed();
        for (seat, view_change) in &new_view.view_changes {
            self.network.send(*seat, Message::ViewChange(*view_change));
        }
        let enter = Action::Enter(new_view);
        if !self.members.iter_mut().all(|member| member.act(&mut self.network, &enter)) {
            return false;
        }
        let mut proposed = None;
        let mut is_busy = true;
        while std::mem::take(&mut is_busy) {
            for member in &mut self.members {
                for certificate in
                    adopted.into_iter().chain(self.network.certificates(epoch, Kind::Commit, view))
                {
                    is_busy |= member.adopt(&self.network, certificate);
                }
                proposed = proposed.or_else(|| propose(member, &mut self.network));
                for action in member.replica.votes(&self.network).collect::<Vec<_>>() {
                    is_busy |= member.act(&mut self.network, &action);
                }
            }
        }
        if self.members.iter().any(|member| member.replica.is_last(&self.network, member.replica.tip)) {
            return self.recovers();
        }
        self.members.iter().all(|member| Some(member.replica.tip) == proposed)
    }
}

/// Makes a replica propose a new block on the anchor, if the model permits it.
fn propose(member: &mut Member, network: &mut Network) -> Option<Block> {
    let parent = member.replica.log.anchor.block;
    let actions = [Action::Lease(parent.height + 1), Action::Propose { parent }];
    actions.iter().all(|action| member.act(network, action)).then(|| {
        let block = network.add_child(parent);
        network.send(member.replica.seat, Message::Vote(member.replica.log.vote(Kind::Proposal, block)));
        block
    })
}
