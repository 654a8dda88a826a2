//! Enumerates the actions that a replica might take. [`Replica::check`] decides which of them are permitted.

use crate::message::{Block, Epoch, Kind, Message, NewView, Seat, View, ViewChange, Vote};
use crate::network::Network;
use crate::replica::{Action, Replica};

impl Replica {
    /// Returns a Prepare and a Commit for each block, in the replica's view.
    pub fn votes(&self, network: &Network) -> impl Iterator<Item = Action> {
        network.blocks().flat_map(|block| {
            // R16: the anchor's P justifies the Commits for its ancestors.
            let anchor = self.log.anchor.block;
            let prepared =
                self.log.vote(Kind::Prepare, if block.height < anchor.height { anchor } else { block });
            let commit = Action::Commit { vote: self.log.vote(Kind::Commit, block), prepared };
            [Action::Prepare(self.log.vote(Kind::Prepare, block)), commit]
        })
    }

    /// Returns the actions that commit the blocks above the tip up to `block`, which `certificate` proves.
    #[must_use]
    pub fn catch_up(&self, network: &Network, block: Block, certificate: Vote) -> Vec<Action> {
        let path = network.ancestry(block).take_while(|block| block.height > self.tip.height);
        let mut actions: Vec<_> = path.map(|block| Action::Finalize { block, certificate }).collect();
        actions.reverse();
        actions
    }

    /// Returns the ViewChange that reports the P in the vote log and the given C.
    #[must_use]
    pub const fn view_change(&self, target: View, committed: Option<Vote>) -> ViewChange {
        ViewChange { epoch: self.log.epoch, target, prepared: self.log.prepared, committed }
    }
}

impl Network {
    /// Returns the NewViews that can be built from the ViewChanges of the honest validators, and any ViewChange of the
    /// validator `byzantine`. It supports networks of up to 8 validators.
    #[must_use]
    pub fn new_views(&self, epoch: Epoch, view: View, byzantine: Seat) -> Vec<NewView> {
        let mut honest = Vec::new();
        for (message, signers) in &self.sent {
            if let Message::ViewChange(view_change) = message
                && (view_change.epoch, view_change.target) == (epoch, view)
            {
                let seats = (0..8).filter(|seat| *seat != byzantine && signers >> seat & 1 == 1);
                honest.extend(seats.map(|seat| (seat, *view_change)));
            }
        }
        let mut new_views = Vec::new();
        for subset in 0..1_u32 << honest.len() {
            let chosen = honest.iter().enumerate().filter(|(index, _)| subset >> index & 1 == 1);
            let chosen = chosen.map(|(_, signed)| *signed);
            let others = match self.quorum(epoch).checked_sub(subset.count_ones() as usize) {
                Some(0) => vec![None],
                Some(1) => self.provable(epoch, view).map(|lie| Some((byzantine, lie))).collect(),
                _ => continue,
            };
            for other in others {
                let mut view_changes: Vec<_> = chosen.clone().chain(other).collect();
                view_changes.sort_unstable();
                new_views.push(NewView { view, view_changes });
            }
        }
        new_views
    }

    /// Returns every ViewChange for a view whose certificates exist.
    fn provable(&self, epoch: Epoch, target: View) -> impl Iterator<Item = ViewChange> {
        let claims = move |kind| {
            let below = self.certificates(epoch, kind, 0).filter(move |claim| claim.view < target);
            std::iter::once(None).chain(below.map(Some))
        };
        claims(Kind::Prepare).flat_map(move |prepared| {
            claims(Kind::Commit).map(move |committed| ViewChange { epoch, target, prepared, committed })
        })
    }
}
