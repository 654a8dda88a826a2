//! Seats that change (R45–R55). Changes are real transactions, which the real execution checks; the real core says which keys
//! are erased, and the real `roll_call` and `seal` decide what they decide in the commands. Operators and thieves are simulated.
//!
//! | file | what |
//! | --- | --- |
//! | `keys.rs` | what a node's driver does with its keys when an epoch begins |
//! | `waiting.rs` | changes that wait for a block |
//! | `operator.rs` | who wants a change, signs it and sends it until it is done |
//! | `links.rs` | what does not get through: held messages, firewalls, admission, old programs |
//! | `thief.rs` | break-ins and recoveries, disks that are found, old signatures that are sent again |
//! | `successor.rs` | where the chain would end if some sealed now |
//! | `story.rs` `verbs.rs` | runs that go step by step, and their steps |
//! | `years.rs` | the story that the seed makes up |
//! | `mobile.rs` | an intruder who moves on, against recoveries by the clock |
//! | `schedules.rs` | thirteen by name |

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

/// Whether a step went as it must.
type Step = Result<(), Violation>;

/// What the people around the nodes want and know.
#[derive(Default)]
pub(super) struct Members {
    /// How many changes the plan has.
    pub(super) changes: usize,
    /// Those that are still to be ordered.
    planned: VecDeque<SetChangePlan>,
    order: Option<operator::Order>,
    /// Who is to be switched off, and the first epoch without it.
    leaver: Option<(usize, Epoch)>,
    /// Keys that were made since genesis.
    keys_made: u16,
    /// Keys that count among the f of each epoch in which they have a seat: broken into, or back from a backup.
    spent: BTreeSet<u16>,
    /// Signatures that nobody wants to count any more.
    hoard: Vec<operator::Paper>,
    links: links::Links,
    verdicts: Rc<RefCell<waiting::Verdicts>>,
}

impl Members {
    pub(super) fn new(planned: &[SetChangePlan]) -> Self {
        Self { changes: planned.len(), planned: planned.iter().cloned().collect(), ..Self::default() }
    }

    /// Whether no change is left to be made.
    pub(super) fn are_content(&self) -> bool {
        self.planned.is_empty() && self.order.is_none()
    }

    /// For a process that starts.
    pub(super) fn waiting(&self) -> Waiting {
        Waiting::new(Rc::clone(&self.verdicts))
    }
}
