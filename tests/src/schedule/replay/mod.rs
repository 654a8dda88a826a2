//! Makes real replicas take the actions of the model (`docs/internals/model.md`).
//!
//! For each action, the replica receives the messages that justify it. It must then sign the same message, commit the
//! same block or start from the same anchor as the model. The stage's monitor checks everything else that it does.
//!
//! | File | Contents |
//! | --- | --- |
//! | `mod.rs` | the replay of a counterexample, and the comparison of each action's outcome |
//! | `inputs.rs` | the messages that cause each action |
//! | `walk.rs` | random runs of the model |

mod inputs;
mod walk;

use super::setup::Setup;
use super::stage::Stage;
use quorate_consensus::Message;
use quorate_model::search::Counterexample;
use quorate_model::{self as model, Action, Block, Kind, Network, Vote};
use quorate_types::Height;
use std::collections::BTreeMap;

/// A stage of four validators, one of them Byzantine, whose script is a run of the model.
pub struct Replay {
    /// The real replicas.
    pub stage: Stage,
    /// Whether a restart also loses the vote log, which is an injected bug.
    pub loses_vote_logs: bool,
    byzantine: usize,
    /// The number of Asks that were delivered.
    asks: u64,
    /// The commit certificates that each replica has received.
    shown: Vec<(usize, Vote)>,
    /// The NewViews that honest primaries have sent, by epoch and view.
    new_views: BTreeMap<(model::Epoch, model::View), Message>,
}

impl Replay {
    /// Starts the honest validators of `setup`, with the given window and Byzantine validator.
    #[must_use]
    pub fn new(setup: Setup, window: u64, byzantine: usize) -> Self {
        let mut stage = Stage::new(Setup { window, ..setup.byzantine(byzantine) });
        stage.monitor.translation.network.byzantine = 1 << byzantine;
        Self {
            stage,
            loses_vote_logs: false,
            byzantine,
            asks: 0,
            shown: Vec::new(),
            new_views: BTreeMap::new(),
        }
    }

    /// Replays a counterexample that stays in epoch 0, and in views whose primary is the Byzantine validator.
    ///
    /// # Errors
    /// Returns the first action that its replica does not take.
    ///
    /// # Panics
    /// Panics if the stage already has blocks.
    pub fn follow(&mut self, run: &Counterexample) -> Result<(), Action> {
        for block in run.network.blocks() {
            if let Some(parent) = run.network.parent(block) {
                assert_eq!(self.forge_block(0, parent), block, "both sides number the blocks alike");
            }
        }
        for (seat, action) in &run.steps {
            self.prepare_for(*seat, action);
            self.cause(*seat, action);
            if !self.has_taken(*seat, action) {
                return Err(action.clone());
            }
        }
        Ok(())
    }

    fn network(&self) -> &Network {
        &self.stage.monitor.translation.network
    }

    /// Returns whether a real replica shows the outcome of an action.
    fn has_taken(&mut self, seat: usize, action: &Action) -> bool {
        let real = self.stage.replica(seat);
        let epoch = real.epoch().0 as model::Epoch;
        let view = real.view().0 as model::View;
        let anchor = real.anchor();
        let is_tip_or_below = |block: Block| {
            real.tip().height >= Height(block.height.into())
                && self.stage.committed(seat, block.height.into())
                    == self.stage.monitor.translation.hash(block)
        };
        match action {
            Action::Propose { parent } => {
                let mut proposals = self.network().votes(epoch, Kind::Proposal, view);
                proposals.any(|vote| vote.view == view && self.network().parent(vote.block) == Some(*parent))
            }
            Action::Finalize { block, .. } => is_tip_or_below(*block),
            Action::Enter(new_view) => {
                let anchor = self.stage.monitor.translation.anchor(anchor);
                // Only the start of the epoch has no certificate, and the monitor compares that block.
                view == new_view.view && anchor == new_view.anchor(anchor.block)
            }
            // A real replica takes its lease and begins an epoch unprompted, and the monitor checks a restart.
            Action::Lease(_) | Action::NextEpoch | Action::Restart { .. } => true,
            Action::Prepare(_) | Action::Commit { .. } | Action::ViewChange(_) => {
                action.message().is_some_and(|message| self.network().has_sent(seat, message))
            }
        }
    }
}
