//! The calls of a node: what each takes, what it answers, and how the answer follows from its proof.
//!
//! | file | what |
//! | --- | --- |
//! | `call.rs` | [`Call`], and the parameters that many share |
//! | `state/` | reads of the state: each is one function, which the node runs on its state and the client on the proven entries |
//! | `block.rs` | reads of blocks, transactions and receipts, likewise |
//! | `folder/` | shared folders: their entries, and evidence of a file |
//! | `proven.rs` | answers that are believed only as far as their proofs go |
//! | `saved.rs` | a question, its answer and all that proves it, in a file |
//! | `fork.rs` | evidence of a fork, in a file |
//! | `known.rs` | what a light client has learnt, as it is kept |
//! | `epochs.rs` | the history of the seats |
//! | `json.rs` | JSON of strangers, bounded; types from it, with little code for each |
//! | `error.rs` | how a node refuses, and why an answer is not believed |
//! | `node.rs` | what a node says of itself, which nothing proves |
//! | `sync.rs` | which blocks it keeps, and how far it has caught up |
//! | `recovery.rs` | the ages of the validators' keys, and their recoveries |
//! | `submit.rs` | handing over transactions |
//! | `search.rs` | searches, and notices of what is committed |
//!
//! In JSON heights are numbers, amounts decimal strings, hashes and keys lower-case hex. A node and its client are built
//! from the same types, so they cannot disagree; fields that a newer node adds are skipped.

pub mod block;
pub mod call;
pub mod epochs;
mod error;
pub mod folder;
mod fork;
pub mod json;
mod known;
pub mod node;
pub mod proven;
pub mod recovery;
mod saved;
pub mod search;
pub mod state;
pub mod submit;
pub mod sync;

pub use call::{At, Call};
pub use error::{RpcError, Unproven};
pub use fork::{Saved, SavedFork, fork_in_words};
pub use json::{VALUES_MAX, fits};
pub use known::resume;
pub use saved::{SAVED_BYTES_MAX, SavedProof};
