//! The server over real sockets, on a real ledger with blocks in it.
//!
//! | file | what |
//! | --- | --- |
//! | `node.rs` | a node of one thread: it checks, executes and commits, and signs as a quorum |
//! | `history.rs` | chains whose seats have changed |
//! | `client.rs` | requests |
//! | `reads.rs`, `proofs.rs`, `light.rs`, `seats.rs`, `events.rs`, `submissions.rs`, `limits.rs`, `manners.rs`, `explorer.rs`, `tls.rs`, `documents.rs` | the tests |

// Functions beside the tests may fail like them.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic)]

mod bulk;
mod client;
mod documents;
mod events;
mod explorer;
mod history;
mod light;
mod limits;
mod manners;
mod node;
mod proofs;
mod reads;
mod seats;
mod statements;
mod submissions;
mod tls;
