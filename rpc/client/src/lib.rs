//! A blocking JSON-RPC client of a Quorate node.
//!
//! ```no_run
//! use quorate_rpc_client::Client;
//!
//! let node = Client::new("http://127.0.0.1:26600")?;
//! println!("height {}", node.status()?.height);
//! # Ok::<(), quorate_rpc_client::ClientError>(())
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `client.rs` | the calls; parameters and answers are in `quorate-rpc-types` |
//! | `verified.rs` | a client that believes only what is proven |
//! | `trust_file.rs` | what it has learnt of the validators, between runs |
//! | `link.rs` | ties an old block to the known end of its epoch |
//! | `saved.rs` | proofs to keep |
//! | `access.rs` | tokens and certificates |
//! | `bulk.rs` | calls for high rates |
//! | `events.rs` | what is committed, as it comes |
//! | `error.rs` | how calls fail |

mod access;
mod bulk;
mod client;
mod error;
mod events;
mod link;
mod resolver;
mod saved;
mod trust_file;
mod verified;

pub use access::Access;
pub use bulk::{BlockOutcomes, Many, Refused};
pub use client::{ANSWER_BYTES_MAX, Client, TIMEOUT};
pub use error::ClientError;
pub use events::Events;
pub use quorate_rpc_types as types;
pub use quorate_rpc_types::proven::{Verified, check_block, check_state};
pub use quorate_rpc_types::{RpcError, Saved, SavedFork, SavedProof, Unproven};
pub use trust_file::TrustFile;
pub use verified::VerifyingClient;
