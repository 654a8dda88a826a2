//! Downloads a state snapshot from peers, for a node that is far behind or whose own snapshot is damaged. The
//! module does no network I/O, and the caller passes in the time.
//!
//! This module is public as `transfer`, which is its released name.

mod chunk_scheduler;
mod chunk_writer;
mod journal_end;
mod messages;
mod snapshot_selection;
mod snapshot_verification;

pub use chunk_scheduler::Transfer;
pub(crate) use chunk_writer::ChunkWriter;
pub use journal_end::last_committed;
pub use messages::{Ask, Offer};
pub use snapshot_selection::{Choice, FAR_HEIGHTS, Need, choose};
pub(crate) use snapshot_verification::SnapshotVerifier;
