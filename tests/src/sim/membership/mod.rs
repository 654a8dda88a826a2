//! Simulates validator set changes (R45–R55). The changes are real transactions that the real execution
//! checks. The real core decides which keys are erased, and the real `readiness` and `disaster_recovery` modules make
//! the same decisions as in the commands. Operators and attackers are simulated.
//!
//! | File | Contents |
//! | --- | --- |
//! | `keys.rs` | how a node's driver handles its keys when an epoch begins |
//! | `waiting.rs` | changes that wait for a block |
//! | `operator.rs` | the operator who signs a change and submits it until it is committed |
//! | `links.rs` | blocked messages: scripted drops, firewalls, peer admission, old releases |
//! | `thief.rs` | break-ins and recoveries, stolen disks, replayed signatures |
//! | `successor.rs` | where the chain would end if disaster recovery began now |
//! | `story.rs` `verbs.rs` | scripted scenarios ("stories") and their steps |
//! | `years.rs` | the scenario that is generated from the seed |
//! | `mobile.rs` | a mobile attacker against scheduled recovery |
//! | `schedules.rs` | thirteen named scenarios |

mod keys;
mod links;
mod mobile;
mod operator;
mod schedules;
mod story;
mod successor;
mod thief;
mod verbs;
mod waiting;
mod years;

pub(super) use story::STORIES;
pub use story::Story;
pub(super) use waiting::Waiting;

use super::checker::Violation;
use super::roster::SetChangePlan;
use quorate_types::Epoch;
use std::cell::RefCell;
use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;

/// The result of one step of a scripted scenario of validator set changes.
type Step = Result<(), Violation>;

/// The state of the simulated operators and attackers: planned changes, compromised keys and collected
/// signatures.
#[derive(Default)]
pub(super) struct Members {
    /// Number of validator set changes in the plan.
    pub(super) changes: usize,
    /// The planned validator set changes that the simulated operator has not yet started.
    planned: VecDeque<SetChangePlan>,
    order: Option<operator::Order>,
    /// The removed node that is to be switched off, and the first epoch without it.
    leaver: Option<(usize, Epoch)>,
    /// Number of keys that were created since genesis.
    keys_made: u16,
    /// Keys that were stolen or restored from a backup. They count as faulty in every epoch in which they are
    /// a validator's.
    spent: BTreeSet<u16>,
    /// Signed validator set changes that are no longer wanted, which an attacker may replay.
    hoard: Vec<operator::Paper>,
    links: links::Links,
    verdicts: Rc<RefCell<waiting::Verdicts>>,
}

impl Members {
    pub(super) fn new(planned: &[SetChangePlan]) -> Self {
        Self { changes: planned.len(), planned: planned.iter().cloned().collect(), ..Self::default() }
    }

    /// Returns whether all planned validator set changes are complete.
    pub(super) fn are_content(&self) -> bool {
        self.planned.is_empty() && self.order.is_none()
    }

    /// Returns an empty queue of pending validator set changes for a node that starts.
    pub(super) fn waiting(&self) -> Waiting {
        Waiting::new(Rc::clone(&self.verdicts))
    }
}
