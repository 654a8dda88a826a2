//! Turns the state of an Ethereum chain, such as a Besu or GoQuorum network, into the first state of a Quorate chain
//! (rule V16 in `docs/internals/version-4.md`).
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! ```text
//!  genesis file or dump ─┐
//!  debug_accountRange ───┼─► work file ─► Ethereum's state root ─► survey ─► genesis.state
//!  traces of all blocks ─┘                                           ▲
//!                                                   the operator's choices
//! ```
//!
//! [`Source::read`] copies the state into an SQLite database and verifies it against the source block. [`Snapshot::survey`] finds
//! what does not fit or will behave differently, and [`Snapshot::write`] converts it. SQLite sorts on disk, so only the digests of
//! the new Merkle tree grow with the state.

mod choices;
mod conversion;
mod error;
mod kinds;
mod opcodes;
mod progress;
mod snapshot;
mod source;
mod state_root;
mod survey;
#[cfg(test)]
mod tests;
mod values;
mod work;

pub use choices::Choices;
pub use error::ImportError;
pub use snapshot::Snapshot;
pub use source::Source;
pub use survey::{Notice, Survey};
