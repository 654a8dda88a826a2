//! Drives the consensus core of `quorate-consensus` with real time, keys and peers.
//!
//! Frames pass through the message verifier into the driver, which owns the core. The driver sends the core's effects to the
//! executor, the vote log writer, block sync and the network. The rules of consensus are in the core, and none is here.

pub(crate) mod compact_proposals;
pub(crate) mod core_queue;
pub(crate) mod driver;
pub(crate) mod evidence_store;
pub(crate) mod message_verifier;
pub(crate) mod network_key_rotation;
pub(crate) mod vote_log_writer;
pub(crate) mod vote_tracker;
