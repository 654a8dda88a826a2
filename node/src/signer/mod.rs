//! Where a validator's hot keys are. The vote record is where its key is (R47), so whoever signs keeps the record, and the node
//! starts from that: in the node's own process, or by the same code in `quorate signer`.
//!
//! ```text
//!   node ──► Signer ─┬────────────────────────────────────────► Keeper ──► keys/, data/journal/votes…
//!                    └─► Remote ──socket or TLS──► server ──┘
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `custody.rs` | what a node asks of whoever has its keys |
//! | `keeper.rs` `journal.rs` | the keys of a folder; the vote record of one of them |
//! | `remote.rs` `server.rs` | the node's end and the signer's: one node at a time |
//! | `wire.rs` `link.rs` | what they say; over which connection |

mod custody;
pub(crate) mod journal;
mod keeper;
mod link;
mod remote;
mod server;
#[cfg(test)]
mod tests;
mod wire;

pub(crate) use custody::{Held, Signer, Voter};
pub(crate) use keeper::Keeper;
pub(crate) use link::Link;
pub(crate) use remote::Remote;
pub(crate) use server::Server;
pub(crate) use wire::PING_EVERY;
