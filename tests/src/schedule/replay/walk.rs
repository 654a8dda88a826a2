//! Random runs of the model, with honest primaries, a Byzantine validator, restarts and an epoch change.

use super::Replay;
use crate::sim::Random;
use quorate_consensus::Message;
use quorate_model::{Action, Height, Kind, Refusal, Replica, View, Vote};
use std::collections::BTreeMap;

/// The share of steps that try to cause an action that the model forbids, in percent.
const FORBIDDEN_PERCENT: u64 = 10;
/// The share of steps in which the Byzantine validator builds a block if it is the primary, in percent.
const FORGE_PERCENT: u64 = 30;

impl Replay {
    /// Takes random steps, and returns the actions of the model that the real replicas have taken on request.
    ///
    /// Some steps deliver the inputs for an action that the model forbids, which the replica must then not take.
    ///
    /// # Errors
    /// Fails if a replica omits an action that the model permits, or takes one that it forbids.
    pub fn walk(&mut self, seed: u64, steps: usize) -> Result<Vec<Action>, String> {
        let mut random = Random::new(seed);
        let mut taken = Vec::new();
        for _ in 0..steps {
            let seat = pick(&mut random, self.stage.honest()).expect("there are honest validators");
            // A replica that has lost the ledger of a later epoch may not vote (R46), and has no counterpart.
            let Some(replica) = self.stage.monitor.counterpart(seat).cloned() else { continue };
            let log = &replica.log;
            if self.network().primary(log.epoch, log.view) == self.byzantine && random.chance(FORGE_PERCENT) {
                let parents = log.prepares.values().copied().filter(|block| *block > replica.tip);
                let parent = pick(&mut random, parents.chain([replica.tip.max(log.anchor.block)]).collect());
                self.forge_block(log.epoch, parent.unwrap_or_default());
            }
            let Some(action) = self.choose(&replica, &mut random) else { continue };
            self.prepare_for(seat, &action);
            let is_due = self.is_permitted(seat, &action);
            self.cause(seat, &action);
            if let Some(deviation) = self.stage.deviation() {
                return Err(deviation.to_owned());
            }
            if !is_due {
                // A restart drops the inputs, which could otherwise take the place of a later action's inputs.
                let tip = self.stage.monitor.counterpart(seat).map_or(replica.tip, |replica| replica.tip);
                self.cause(seat, &Action::Restart { tip });
            } else if self.has_taken(seat, &action) {
                taken.push(action);
            } else if self.is_permitted(seat, &action) {
                // The action must still be permitted, because the inputs may have let the replica commit the block.
                return Err(format!("validator {seat} stays idle, whereas the model's replica {action}"));
            }
        }
        self.stage.deviation().map_or(Ok(taken), |deviation| Err(deviation.to_owned()))
    }

    /// Draws the next action. Among the forbidden ones, each reason for a refusal is equally likely.
    fn choose(&mut self, replica: &Replica, random: &mut Random) -> Option<Action> {
        let wants_permitted = !random.chance(FORBIDDEN_PERCENT);
        let mut by_verdict = BTreeMap::<_, Vec<_>>::new();
        for action in self.choices(replica, random) {
            if self.is_permitted(replica.seat, &action) == wants_permitted {
                by_verdict.entry(self.check(replica, &action)).or_default().push(action);
            }
        }
        pick(random, by_verdict.into_values().collect()).and_then(|actions| pick(random, actions))
    }

    /// Checks an action against the model. A real primary takes its lease unprompted, so that is never the obstacle.
    fn check(&self, replica: &Replica, action: &Action) -> Result<(), Refusal> {
        let mut replica = replica.clone();
        replica.log.lease = Height::MAX;
        replica.check(self.network(), action)
    }

    /// Returns whether the model permits an action, and the code has no further reason to refuse or delay it.
    fn is_permitted(&self, seat: usize, action: &Action) -> bool {
        let (Some(replica), network) = (self.stage.monitor.counterpart(seat), self.network()) else {
            return false;
        };
        let anchor = replica.log.anchor.block;
        // The code does not vote while its tip conflicts with the anchor, and it catches up before it votes far ahead.
        let can_vote = |height| {
            height <= replica.tip.height + network.window
                && (replica.tip.height < anchor.height || network.extends(replica.tip, anchor))
        };
        let is_possible = match action {
            Action::Propose { parent } => {
                // The code proposes only on the end of its chain.
                can_vote(parent.height + 1)
                    && replica.log.prepares.keys().all(|height| *height <= parent.height)
            }
            Action::Prepare(vote) => {
                can_vote(vote.block.height) && (vote.block == anchor || self.is_valid(*vote))
            }
            Action::Commit { prepared, .. } => can_vote(prepared.block.height),
            _ => true,
        };
        is_possible && self.check(replica, action).is_ok()
    }

    /// Returns whether a block names the epoch and the primary of a vote's view (R6).
    fn is_valid(&self, vote: Vote) -> bool {
        let primary = self.network().primary(vote.epoch, vote.view);
        self.body(vote.block).is_some_and(|body| {
            (body.header().epoch.0, usize::from(body.header().proposer.0)) == (vote.epoch.into(), primary)
        })
    }

    /// Returns actions that a replica might take now, whether or not they are permitted.
    fn choices(&mut self, replica: &Replica, random: &mut Random) -> Vec<Action> {
        let network = self.network();
        let log = &replica.log;
        let mut choices: Vec<_> = replica.votes(network).collect();
        // Genesis has no body to vote on.
        choices.drain(..2);
        let last = log.prepares.values().copied().chain([replica.tip]).max().unwrap_or_default();
        choices.push(Action::Propose { parent: last });
        for certificate in network.votes(log.epoch, Kind::Commit, 0) {
            choices.extend(replica.catch_up(network, certificate.block, certificate).into_iter().take(1));
        }
        let others = self.stage.honest().into_iter().filter_map(|seat| self.stage.monitor.counterpart(seat));
        let latest =
            others.filter(|other| other.log.epoch == log.epoch).map(|other| other.log.target()).max();
        let latest = latest.unwrap_or_default();
        if random.chance(if latest > log.target() { 60 } else { 4 }) {
            choices.extend(self.view_change_for(replica, latest.max(log.target() + 1), random));
        }
        if random.chance(4) {
            choices.push(Action::Restart { tip: if random.chance(30) { log.start } else { replica.tip } });
        }
        let view = if random.chance(70) { latest } else { random.below(u64::from(latest) + 1) as View };
        choices.extend(self.new_view_for(replica, view, random));
        choices
    }

    /// Returns a ViewChange whose C is at least as high as any that the replica has received (R18).
    fn view_change_for(&self, replica: &Replica, target: View, random: &mut Random) -> Option<Action> {
        let epoch = replica.log.epoch;
        let shown = || {
            self.shown.iter().filter(|(seat, c)| (*seat, c.epoch) == (replica.seat, epoch)).map(|(_, c)| *c)
        };
        let rank = |c: Vote| (c.block.height, c.view);
        let existing = self.network().certificates(epoch, Kind::Commit, 0).map(Some).chain([None]);
        let committed = pick(random, existing.filter(|c| c.map(rank) >= shown().map(rank).max()).collect())?;
        shown().all(|c| c.view < target).then(|| Action::ViewChange(replica.view_change(target, committed)))
    }

    /// Returns a NewView that the view's primary has sent or could send. An honest primary sends only one, and only
    /// while it is changing to the view.
    fn new_view_for(&mut self, replica: &Replica, view: View, random: &mut Random) -> Option<Action> {
        let epoch = replica.log.epoch;
        if let Some(Message::NewView(sent)) = self.new_views.get(&(epoch, view)) {
            return Some(Action::Enter(self.stage.monitor.translation.new_view(sent)));
        }
        let primary = self.network().primary(epoch, view);
        let mut possible = self.network().new_views(epoch, view, self.byzantine);
        if primary != self.byzantine {
            let is_ready =
                primary == replica.seat && replica.log.view_change.is_some_and(|own| own.target == view);
            possible.retain(|new_view| {
                is_ready && new_view.view_changes.iter().any(|(seat, _)| *seat == primary)
            });
        }
        pick(random, possible).map(Action::Enter)
    }
}

fn pick<T>(random: &mut Random, mut items: Vec<T>) -> Option<T> {
    (!items.is_empty()).then(|| items.swap_remove(random.below(items.len() as u64) as usize))
}
