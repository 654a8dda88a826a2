//! A base: the whole state after one height, in a form that proves itself. Pruning, state transfer, repair and backups stand on it.
//!
//! ```text
//!  genesis ─► ends of epochs ─► validators ─► note: certified header ─► state root ─► table ─► ranges ─► entries
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `range.rs` | the entries of one subtree, and their digest |
//! | `table.rs` | where the ranges are, and the root that they hash to |
//! | `manifest_file.rs` | what names a base and what certifies it |
//! | `files.rs` | the folder: small files with checksums, large ones written in slices |
//! | `file.rs` | a base's file |
//! | `status.rs` | what others see |
//! | `catalog.rs` | [`Shelf`]: the bases that count, the ends of epochs, and the first block that is kept |

mod catalog;
mod file;
mod files;
mod manifest_file;
mod range;
mod status;
mod table;

pub use catalog::Shelf;
pub(crate) use catalog::{Base, Working};
pub(crate) use file::{BaseFile, file_bytes};
pub use files::Pace;
pub(crate) use files::{File, Kind, rest};
pub use manifest_file::BaseId;
pub(crate) use manifest_file::{EARLIER_MAX, End, Note, ends_digest};
pub(crate) use range::{Item, RANGE_BYTES_MAX, Row, digest};
pub use status::{BaseStatus, Task, Work};
pub(crate) use table::{HEAD_BYTES, RANGES_MAX, check_table, table_digest};
