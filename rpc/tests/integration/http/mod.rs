//! Tests of the API server over real sockets, on a real ledger with blocks.
//!
//! | File | Contents |
//! | --- | --- |
//! | `node.rs` | a single-threaded node that checks, executes, commits and signs for a whole quorum |
//! | `history.rs` | chains with validator set changes |
//! | `client.rs` | helpers that send requests |
//! | `reads.rs`, `proofs.rs`, `light.rs`, `seats.rs`, `events.rs`, `submissions.rs`, `limits.rs`, `manners.rs`, `explorer.rs`, `tls.rs`, `documents.rs` | the tests |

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
