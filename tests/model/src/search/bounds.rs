//! The bounds of the searches, and the situations that each search must reach.

use super::state::{BYZANTINE, State};
use crate::message::{Block, Epoch, Height, Kind, View, Vote};
use crate::network::{Bug, Network};
use std::collections::BTreeMap;

/// The limits within which a search explores every behaviour. The number of restarts is unlimited.
#[derive(Clone, Copy, Debug)]
pub struct Bounds {
    /// The name under which the search is reported.
    pub name: &'static str,
    /// The views that follow view 0, in each epoch.
    pub views: &'static [View],
    /// The window, W.
    pub window: Height,
    /// The blocks that primaries can propose, parents first. Each name is the parent's name plus one letter, and a
    /// capital letter ends the epoch.
    pub blocks: &'static [&'static str],
    /// The situations that the search must reach, which show that the bounds are not too tight.
    pub goals: &'static [Goal],
}

/// The searches that take seconds, and run as tests.
pub const QUICK: &[Bounds] = &[
    Bounds {
        name: "views",
        views: &[1, 2],
        window: 1,
        blocks: &["a", "b"],
        goals: &[Goal::PreparedSurvives, Goal::PreparedDropped],
    },
    Bounds {
        name: "window",
        views: &[1],
        window: 2,
        blocks: &["a", "aa", "ab", "aaa"],
        goals: &[Goal::WindowFull, Goal::AncestorCommitted, Goal::PreparedDropped],
    },
    Bounds {
        name: "epochs",
        views: &[1],
        window: 2,
        blocks: &["A", "b", "Aa", "Ab"],
        goals: &[Goal::ViewChangesInBothEpochs, Goal::PreparedDropped],
    },
];

/// The searches that take minutes.
pub const LARGE: &[Bounds] = &[
    Bounds {
        name: "four-views",
        views: &[1, 2, 3],
        window: 1,
        blocks: &["a", "b"],
        goals: &[Goal::PreparedSurvives, Goal::PreparedDropped],
    },
    Bounds {
        name: "two-branches",
        views: &[1, 2],
        window: 2,
        blocks: &["a", "b", "aa", "ba"],
        goals: &[Goal::AncestorCommitted, Goal::PreparedDropped],
    },
    Bounds {
        name: "full-window-forks",
        views: &[1],
        window: 2,
        blocks: &["a", "aa", "ab", "aaa", "aba"],
        goals: &[Goal::WindowFull, Goal::AncestorCommitted, Goal::PreparedDropped],
    },
    Bounds {
        name: "epoch-ends-in-window",
        views: &[1],
        window: 2,
        blocks: &["a", "aA", "ab", "aAa"],
        goals: &[Goal::ViewChangesInBothEpochs, Goal::PreparedDropped],
    },
];

impl Bounds {
    /// Returns a network of four validators that has the blocks of these bounds and no messages.
    pub(super) fn network(&self, bug: Option<Bug>) -> Network {
        let mut network = Network::new(self.window);
        (network.byzantine, network.is_all_proposed, network.bug) = (1 << BYZANTINE, true, bug);
        network.sizes.push(4);
        let mut blocks = BTreeMap::<&str, Block>::from([("", network.add_block(0))]);
        for name in self.blocks {
            let block = network.add_child(blocks[&name[..name.len() - 1]]);
            if name.ends_with(char::is_uppercase) {
                network.set_ends_epoch(block);
                network.sizes.push(4);
            }
            blocks.insert(name, block);
        }
        network
    }
}

/// A situation in which the protocol's rules interact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goal {
    /// A block has a P in one view, and its only C in a later view.
    PreparedSurvives,
    /// A block has a P, and a conflicting block has a C.
    PreparedDropped,
    /// A block that lies W heights above the highest C has a P.
    WindowFull,
    /// A block has a C in a view in which it has no P, because it is an ancestor of the anchor (R16).
    AncestorCommitted,
    /// Two epochs each have their first C after a view change.
    ViewChangesInBothEpochs,
}

impl Goal {
    pub(super) fn is_reached(self, state: &State) -> bool {
        let network = &state.network;
        let prepared = || state.certificates(Kind::Prepare);
        let committed = || state.certificates(Kind::Commit);
        let first_view = |epoch: Epoch| network.certificates(epoch, Kind::Commit, 0).next().map(|c| c.view);
        match self {
            Self::PreparedSurvives => prepared()
                .any(|p| committed().find(|c| c.block == p.block).is_some_and(|first| first.view > p.view)),
            Self::PreparedDropped => {
                prepared().any(|p| committed().any(|c| !network.are_compatible(p.block, c.block)))
            }
            Self::WindowFull => committed()
                .map(|c| c.block.height)
                .max()
                .is_some_and(|height| prepared().any(|p| p.block.height == height + network.window)),
            Self::AncestorCommitted => {
                committed().any(|c| !network.is_certified(Vote { kind: Kind::Prepare, ..c }))
            }
            Self::ViewChangesInBothEpochs => first_view(0) > Some(0) && first_view(1) > Some(0),
        }
    }
}
