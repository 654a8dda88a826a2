//! Sorted runs, which are immutable files of entries in ascending order of key. The ledger's indexes and the
//! index of `quorate-history` both write, search and merge their files with this code. It is not a stable API.
//!
//! ```text
//!   entries ──Encoding──► pages ──NewFile──► disk ──Pages──► PageReader ──► cursors ──► Merged
//! ```
//!
//! Each index has its own released file layout. It adds a checksum to each page, and implements [`Pages`] to find
//! the page of a key. It also decides which runs to merge, and lists them in its manifest. All files are accessed
//! through a [`Disk`](quorate_journal::Disk), so tests can cut the power at any write.
//!
//! | file | content |
//! | --- | --- |
//! | `page.rs` | encoding and searching the entries of one page |
//! | `cursor.rs` | moving through one run in either direction |
//! | `merged.rs` | reading several runs as one |
//! | `files.rs` | writing a new file, finding deleted files, and removing the files that no manifest lists |

mod cursor;
mod files;
mod merged;
mod page;

pub use cursor::{Cursor, ForwardCursor, Pages, ReverseCursor};
pub use files::{Listing, NewFile, remove_unlisted};
pub use merged::Merged;
pub use page::{Encoding, PageReader};
