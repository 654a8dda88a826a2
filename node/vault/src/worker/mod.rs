//! The worker, which is the private data vault's thread that owns the store and makes every access decision.
//!
//! [`Worker::run`] repeats one round: it applies new blocks, runs the waiting jobs in one transaction, and
//! then replies. The other files add the jobs (requests of clients and peer vaults), and each of those except
//! the status reports first checks that the vault has caught up with the chain.

mod committed_blocks;
mod erasure;
mod main_loop;
mod maintenance;
mod reading;
mod reports;
mod restoring;
mod schedule;
mod state;
mod storing;

pub(crate) use erasure::{Consent, ErasurePlan};
pub(crate) use main_loop::{Job, Message};
pub(crate) use reports::LocalStatus;
pub(crate) use restoring::{MissingRecords, Source};
pub(crate) use schedule::TICKS_PER_SECOND;
pub(crate) use state::{Signals, Worker};
pub(crate) use storing::WritePlan;
