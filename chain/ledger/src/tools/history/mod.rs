//! The history of a chain that has ended: an archive that is read in place, by height or id, and has receipts.
//!
//! ```text
//! head    | magic (8) | version (2) | chain id (32) | last height (8) |
//! rows    | header (128) | offset (8) | length (8) |       one a block
//! records | block | result | receipts |                    one a block, and behind some of them
//! a run   | first bytes of an id (8) | height (8) | …      ascending: the blocks and transactions since the last run
//! ```
//!
//! It has no certificates, and its last blocks may never have had one. The successor's genesis document names the last block
//! and its result, and each header binds the block and the result before it.
//!
//! | file | what |
//! | --- | --- |
//! | `format.rs` | the bytes, and [`PastBlock`] |
//! | `write.rs` | a ledger into a history |
//! | `read.rs` | [`History`]: believes nothing that the last block does not bind |

mod format;
mod read;
mod write;

pub use format::{HistoryError, PastBlock};
pub use read::{History, LastBlock};
pub use write::write_history;
