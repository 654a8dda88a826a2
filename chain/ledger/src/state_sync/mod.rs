//! Downloads a state snapshot from peers, for a node that is far behind or whose own snapshot is damaged.
//! The module does no network I/O, and the caller passes in the time.
//!
//! ```text
//!  offers ─► choice ─► proof from one peer ─────────────────────► ranges from all peers ─► catalog
//!                      (epoch ends, manifest, headers from the trusted epoch, table)
//! ```
//!
//! | file | content |
//! | --- | --- |
//! | `messages.rs` | the requests, and how a peer answers them |
//! | `snapshot_selection.rs` | chooses among the snapshots that peers offer |
//! | `journal_end.rs` | finds the last block of a ledger that cannot be opened |
//! | `snapshot_verification.rs` | verifies a snapshot's table, starting from the genesis document (rule R57 in `docs/internals/protocol.md`) |
//! | `chunk_writer.rs` | writes the received ranges into the snapshot file |
//! | `chunk_scheduler.rs` | [`Transfer`]: assigns requests to peers |

mod chunk_scheduler;
mod chunk_writer;
mod journal_end;
mod messages;
mod snapshot_selection;
mod snapshot_verification;

pub use chunk_scheduler::Transfer;
pub(crate) use chunk_writer::ChunkWriter;
pub use journal_end::last_committed;
pub use messages::{Offer, SnapshotRequest};
pub use snapshot_selection::{Choice, FAR_HEIGHTS, SyncReason, choose};
pub(crate) use snapshot_verification::SnapshotVerifier;
