//! What has to be there before there is a chain: members' keys and cards, and the genesis document.
//!
//! | file | what |
//! | --- | --- |
//! | `key_file.rs` `key_kind.rs` | secret keys on disk: 0600, each kind for its one use |
//! | `hot_keys.rs` | the keys that a node uses, and those that take their place |
//! | `vote_record.rs` `record_id.rs` | the mark that a consensus key's votes are recorded in this folder (R47) |
//! | `member.rs` | a member's three keys, vote record and signed card, made together |
//! | `document.rs` | the genesis document: JSON, its checks, its hash (the chain id) |
//! | `state.rs` | the state that it stands for |
//! | `predecessor.rs` `inheritance.rs` | of a successor: what it says of the chain before it; that chain's last state |
//! | `names.rs` | names that people can tell apart |
//! | `unknown_fields.rs` | finds what a JSON text says beyond, or short of, what was understood of it |
//!
//! Without the feature `files` there is only the document: that also compiles for browsers.
//!
//! Every member makes its keys where they will be used and hands out its card only; whoever has all cards
//! merges them. Nobody holds another's keys.
//!
//! ```text
//!  member::create ──► keys/*.json  data/…/RECORD      (stay with the member)
//!        └──────────► card.json ──┐
//!                     card.json ──┼─► Genesis::merge ──► genesis.json ──► chain id, GenesisState
//!                     accounts  ──┘
//! ```

mod document;
#[cfg(feature = "files")]
mod erasure;
mod error;
#[cfg(feature = "files")]
mod files;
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
mod unknown_fields;
#[cfg(feature = "files")]
pub mod vote_record;

pub use document::{ACCOUNTS_MAX, DOCUMENT_BYTES_MAX, Genesis, GenesisAccount, VERSION, is_host_port};
#[cfg(feature = "files")]
pub use erasure::SecretFile;
pub use error::GenesisError;
#[cfg(feature = "files")]
pub use hot_keys::{HotKeys, OwnKeys};
#[cfg(feature = "files")]
pub use inheritance::Inheritance;
#[cfg(feature = "files")]
pub use key_error::KeyFileError;
#[cfg(feature = "files")]
pub use key_file::KeyFile;
#[cfg(feature = "files")]
pub use key_kind::KeyKind;
pub use predecessor::Predecessor;
pub use unknown_fields::unknown_field;
