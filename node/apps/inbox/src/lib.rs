//! Boards, which carry payment requests between their author and their approvers.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! ```text
//!  quorate inbox ──────────────────────────► DirectoryBoard (a shared drive)
//!  quorate inbox ─► RemoteBoard ─► routes ─┬─► DirectoryBoard
//!  the inbox page ───────────────► routes ─┴─► the node
//! ```
//!
//! A board is only a transport. Every reader verifies each copy of a request, and asks a node for its state.
//! `docs/building/approvals.md` describes how people use it.

mod board;
mod directory;
mod error;
mod limits;
mod page;
mod remote;
mod server;
#[cfg(test)]
mod tests;

pub use board::{BoardSection, Listed, PayerKeys, merge_copy};
pub use directory::DirectoryBoard;
pub use error::BoardError;
pub use limits::{BOARD_REQUESTS_MAX, FINISHED_LISTED_MAX, REQUEST_FILE};
pub use remote::RemoteBoard;
pub use server::{ServerSettings, routes};
