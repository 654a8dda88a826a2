//! The keeper, which is the private data vault's thread that owns the store and makes every access decision.
//!
//! [`Keeper::run`] repeats one round: it applies new blocks, runs the waiting jobs in one transaction, and
//! then replies. The other files add the jobs (requests of clients and peer vaults), and each of those except
//! the status reports first checks that the vault has caught up with the chain.

mod erasure;
mod follow;
mod reading;
mod reports;
mod restoring;
mod rounds;
mod schedule;
mod state;
mod storing;
mod upkeep;

pub(crate) use erasure::{Consent, ErasurePlan};
pub(crate) use reports::LocalStatus;
pub(crate) use restoring::{Source, Wanted};
pub(crate) use rounds::{Job, Message};
pub(crate) use schedule::TICKS_PER_SECOND;
pub(crate) use state::{Keeper, Signals};
pub(crate) use storing::WritePlan;
