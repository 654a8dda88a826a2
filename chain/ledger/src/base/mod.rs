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
//! | `note.rs` | what names a base and what certifies it |
//! | `files.rs` | the folder: small files with checksums, large ones written in slices |
//! | `file.rs` | a base's file |
//! | `status.rs` | what others see |
//! | `shelf.rs` | [`Shelf`]: the bases that count, the ends of epochs, and the first block that is kept |

mod file;
mod files;
mod note;
mod range;
mod shelf;
mod status;
mod table;

pub(crate) use file::{BaseFile, file_bytes};
pub use files::Pace;
pub(crate) use files::{File, Kind, rest};
pub use note::BaseId;
pub(crate) use note::{EARLIER_MAX, End, Note, ends_digest};
pub(crate) use range::{Item, RANGE_BYTES_MAX, Row, digest};
pub use shelf::Shelf;
pub(crate) use shelf::{Base, Working};
pub use status::{BaseStatus, Task, Work};
pub(crate) use table::{HEAD_BYTES, RANGES_MAX, check_table, table_digest};
