//! Everything that must exist before a chain starts: the members' keys, their validator descriptors, and the
//! genesis document.
//!
//! | file | content |
//! | --- | --- |
//! | `key_file.rs` `key_kind.rs` | secret key files, each with mode 0600 and one purpose |
//! | `stored_key.rs` | key files that may only name a key in a PKCS#11 token or behind a command |
//! | `hot_key_files.rs` `hot_keys.rs` | a node's consensus and network keys, and their replacements |
//! | `vote_record.rs` `record_id.rs` | the marker that ties a consensus key to its vote log (double-sign protection) |
//! | `member.rs` | creates a member's three keys, vote log and signed validator descriptor |
//! | `document.rs` `account.rs` | the genesis document, its accounts, its validation and its hash (the chain id) |
//! | `state.rs` | the state at height 0 |
//! | `predecessor.rs` `inheritance.rs` | the previous chain and its last state, after disaster recovery or an import |
//! | `names.rs` | rejects names that look alike or have invisible characters |
//! | `unknown_fields.rs` | finds unknown and missing fields in a JSON text |
//!
//! Without the feature `files`, the crate has only the genesis document, and also compiles for browsers.
//!
//! Each member creates its keys on the machine that will use them, and shares only its validator descriptor
//! (`card.json`). Anyone who has all descriptors can merge them. No member holds another member's keys.
//!
//! ```text
//!  member::create ──► keys/*.json  data/…/RECORD      (stay with the member)
//!        └──────────► card.json ──┐
//!                     card.json ──┼─► Genesis::merge ──► genesis.json ──► chain id, GenesisState
//!                     accounts  ──┘
//! ```

mod account;
mod document;
#[cfg(feature = "files")]
mod erasure;
mod error;
#[cfg(feature = "files")]
mod files;
#[cfg(feature = "files")]
mod hot_key_files;
#[cfg(feature = "files")]
mod hot_keys;
#[cfg(feature = "files")]
mod inheritance;
#[cfg(feature = "files")]
mod key_error;
#[cfg(feature = "files")]
mod key_file;
#[cfg(feature = "files")]
mod key_kind;
#[cfg(feature = "files")]
pub mod member;
mod names;
mod predecessor;
#[cfg(feature = "files")]
mod record_id;
#[cfg(feature = "files")]
mod state;
#[cfg(feature = "files")]
mod stored_key;
mod unknown_fields;
#[cfg(feature = "files")]
pub mod vote_record;

pub use account::GenesisAccount;
pub use document::{ACCOUNTS_MAX, DOCUMENT_BYTES_MAX, Genesis, VERSION, evm_chain_id_for, is_host_port};
pub use error::GenesisError;
pub use predecessor::Predecessor;
#[cfg(feature = "files")]
pub use {
    erasure::SecretFile,
    hot_key_files::HotKeyFiles,
    hot_keys::{HotKeys, OwnKeys},
    inheritance::Inheritance,
    key_error::KeyFileError,
    key_file::KeyFile,
    key_kind::KeyKind,
    stored_key::{KeyReference, StoredKey, TokenKey},
};
