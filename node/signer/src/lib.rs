//! Stores a validator's consensus keys and signs with them, in the node's process or in a separate one.
//!
//! The vote log (double-sign protection) is always stored beside its key (R47), and a node starts from the log that its signer
//! returns. Both kinds of signer run the same code:
//!
//! ```text
//!   node ──► Signer ─┬───────────────────────────────────────────────────► LocalSigner ──► keys/, data/journal/votes…
//!                    └─► RemoteSigner ──socket or TLS──► SignerServer ──┘
//! ```

mod error;
mod remote_client;
mod remote_protocol;
mod remote_server;
mod signer_trait;
#[cfg(test)]
mod tests;
mod transport;
mod vote_log_store;
mod vote_signing;

pub use error::SignerError;
pub use remote_client::RemoteSigner;
pub use remote_protocol::PING_EVERY;
pub use remote_server::SignerServer;
pub use signer_trait::{HeldKeys, Signer, Voter};
pub use transport::{Certificates, SignerAddress};
pub use vote_log_store::VoteJournal;
pub use vote_signing::LocalSigner;
