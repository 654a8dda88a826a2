//! State snapshots, which hold the whole state after one height in a form that can be verified from genesis.
//! Pruning, state transfer, repair and backups rely on them. Public names and files call a snapshot a base,
//! and its manifest (the small file that identifies the snapshot and marks it as complete) a note.
//!
//! In the diagram, each item proves the next. An epoch end is the certified last header of an epoch, which
//! commits to the next validator set. A range holds the state entries of one subtree of the Merkle tree, and
//! the table lists the ranges.
//!
//! ```text
//!  genesis ─► epoch ends ─► validators ─► certified header ─► state root ─► table ─► ranges ─► entries
//! ```
//!
//! | file | content |
//! | --- | --- |
//! | `range.rs` | the entries of one subtree, and their digest |
//! | `table.rs` | the locations of the ranges, and the root that they hash to |
//! | `manifest_file.rs` | a snapshot's identity and its certified headers |
//! | `files.rs` | the directory, where small files are checksummed and large ones synced every 2 MiB |
//! | `file.rs` | the file of one snapshot |
//! | `status.rs` | the status that is reported to operators |
//! | `catalog.rs` | [`SnapshotCatalog`]: the complete snapshots, the epoch ends, and the lowest unpruned height |

mod catalog;
mod file;
mod files;
mod manifest_file;
mod range;
mod status;
mod table;

pub use catalog::{MISSING_BLOCKS_PREFIX, SnapshotCatalog};
pub(crate) use catalog::{Snapshot, TaskGuard};
pub(crate) use file::{SnapshotFile, file_bytes};
pub use files::Throttle;
pub(crate) use files::{File, Kind, pause_or_cancel};
pub use manifest_file::SnapshotId;
pub(crate) use manifest_file::{EARLIER_MAX, EpochBoundary, SnapshotHeaders, ends_digest};
pub(crate) use range::{Item, RANGE_BYTES_MAX, Row, subtree_digest};
pub use status::{SnapshotStatus, Task, TaskProgress};
pub(crate) use table::{HEAD_BYTES, RANGES_MAX, check_table, table_digest};
