//! A block archive, which is one stream of a chain's blocks and certificates. Anyone with the genesis
//! document can verify it.
//!
//! ```text
//! header | magic (8) | version (2) | zeros (6) | chain id (32) | first height (8) | checksum (16) |
//! record | length (4) | kind (1) | zeros (3) | checksum (16) | payload |
//! end    | a record with the number of blocks |
//! ```
//!
//! Integers are little-endian. A record's checksum also covers the archive's header and the record's number,
//! length and kind, so a record that is moved or taken from another archive is detected. An archive without
//! an end record is truncated, but all its complete records can be used.
//!
//! | file | content |
//! | --- | --- |
//! | `damaged_tail.rs` | the search for intact records after a damaged one |
//! | `format.rs` | the binary format, and [`ArchiveWriter`] |
//! | `reader.rs` | [`ArchiveReader`], which decodes untrusted archives |

pub(super) mod damaged_tail;
pub(super) mod format;
mod reader;

pub use format::{
    ARCHIVE_RECORD_BYTES_MAX, ARCHIVE_VERSION, ArchiveWriter, ArchivedBlock, MAGIC as ARCHIVE_MAGIC,
};
pub use reader::{ArchiveError, ArchiveFault, ArchiveReader};
