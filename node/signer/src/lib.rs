//! Stores a validator's consensus keys and signs with them, in the node's process or in a separate one.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! The vote log (double-sign protection) is always stored beside its key (R47), and a node starts from the log that its signer
//! returns. Only a remote signer can use a key in a token or behind a command, and only it distrusts its node:
//!
//! ```text
//!   node ──► Signer ─┬─► LocalSigner ────────────────────────────────────────────────► key file, vote log
//!                    └─► RemoteSigner ──socket or TLS──► SignerServer ──► GuardedSigner ──► VoteGuard ──► vote log
//!                                                                                └──► VotingKey ──► file, token or command
//! ```
//!
//! Rules such as R47 are in `docs/internals/protocol.md`.

mod error;
mod guarded_signer;
mod key_lifecycle;
mod key_place;
mod member_key;
mod node_ticket;
mod remote_client;
mod remote_protocol;
mod remote_server;
mod signer_trait;
#[cfg(test)]
mod tests;
mod transport;
mod vote_guard;
mod vote_log_store;
mod vote_signing;
mod voting_key;

pub use error::SignerError;
pub use key_lifecycle::{erase_hot_keys, finish_erasing, make_hot_keys, next_key_place};
pub use key_place::KeyPlace;
pub use member_key::MemberKey;
pub use node_ticket::NodeTicket;
pub use quorate_keys::SecretSource;
pub use remote_client::RemoteSigner;
pub use remote_protocol::PING_EVERY;
pub use remote_server::SignerServer;
pub use signer_trait::{HeldKeys, Signer, Voter};
pub use transport::{Certificates, SignerAddress};
pub use vote_log_store::VoteJournal;
pub use vote_signing::LocalSigner;
