//! The vault, which stores one organisation's private records and exchanges them with the other members' vaults.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! The chain holds only a commitment to each record. A vault follows the committed blocks of its node, so it never delays
//! a block. It stores and signs for new records, fetches the ones that it lacks, and deletes erased and expired ones.
//!
//! ```text
//!  clients ──► Vault ──┐                       ┌──► Host: the node's state and blocks
//!                      ├── jobs ──► worker ────┤
//!  members ──► answer ─┘   (bounded)  thread   └──► store: SQLite and a file of record keys
//!     ▲
//!     └── Transport ◄── writes, erasures, repair and status polls
//! ```
//!
//! One thread, the *worker*, owns the store and makes every access decision. It applies new blocks before
//! each batch of jobs, and replies only after the batch is committed, so concurrent writes share one sync.
//! Everything that waits for another vault runs in asynchronous tasks.
//!
//! [`RunningVault::start`] starts a vault on TCP, and [`Vault`] is the handle for clients. [`RunningVault::start_on`] takes
//! any [`Host`] and [`Transport`], so that tests can simulate the chain and the network.

// The vault implements the rules P15 to P25 of `docs/internals/private-data.md`.

mod checked;
mod directory;
mod error;
mod host;
mod ledger_host;
mod metrics;
mod network;
mod peer_requests;
pub mod protocol;
mod relay;
mod repair;
mod running;
mod settings;
mod shared;
mod status;
mod store;
mod transport;
mod vault;
mod worker;
mod write;

pub use error::VaultError;
pub use host::{Change, CollectionScan, Host, Position, Transfer};
pub use ledger_host::LedgerHost;
pub use metrics::VaultMetrics;
pub use relay::VaultRelay;
pub use running::RunningVault;
pub use settings::Settings;
pub use transport::{Peer, Transport, Unreachable};
pub use vault::Vault;
