//! The block history of a chain that has ended. Unlike an archive, it has receipts and supports lookups by
//! height or id.
//!
//! ```text
//! head    | magic (8) | version (2) | chain id (32) | last height (8) |
//! rows    | header (128) | offset (8) | length (8) |       one a block
//! records | block | result | receipts |                    one a block, and behind some of them
//! a run   | first bytes of an id (8) | height (8) | …      ascending: the blocks and transactions since the last run
//! ```
//!
//! The file has no certificates, and its last blocks may never have had one. Instead, the successor's genesis
//! document names the last block and its result, and each header commits to the previous block and its
//! result.
//!
//! | file | content |
//! | --- | --- |
//! | `format.rs` | the file format, and [`PastBlock`] |
//! | `write.rs` | writes a ledger's blocks as a history |
//! | `read.rs` | [`History`], which verifies everything that it reads against the last block |

mod format;
mod read;
mod write;

pub use format::{HistoryError, PastBlock};
pub use read::{History, LastBlock};
pub use write::write_history;
