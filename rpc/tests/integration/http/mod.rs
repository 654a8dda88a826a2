//! Tests of the API server over real sockets, on a real ledger with blocks.
//!
//! | File | Contents |
//! | --- | --- |
//! | `node.rs` | a single-threaded node that checks, executes, commits and signs for a whole quorum |
//! | `history.rs` | chains with validator set changes |
//! | `ticking_searches.rs` | an explorer whose searches stop at a known transaction |
//! | `client.rs` | helpers that send requests |
//! | `reads.rs`, `proofs.rs`, `light.rs`, `seats.rs`, `events.rs`, `submissions.rs`, `limits.rs`, `manners.rs`, `explorer.rs`, `tls.rs`, `revocation.rs`, `token_rights.rs`, `documents.rs` | the tests |

mod bulk;
mod client;
mod documents;
mod events;
mod explorer;
mod history;
mod identity_provider;
mod light;
mod limits;
mod manners;
mod node;
mod proofs;
mod reads;
mod revocation;
mod seats;
mod sso;
mod statements;
mod submissions;
mod ticking_searches;
mod tls;
mod token_rights;
