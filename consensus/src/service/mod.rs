//! Replication of your own deterministic state machine, behind a simple interface.
//!
//! Implement [`Service`], whose operations and replies are byte strings, and run it in a [`Host`] on each of n
//! machines. All correct hosts execute the same operations in the same order, as long as at most f = ⌊(n−1)/3⌋
//! machines are Byzantine. The interface follows the library in the PBFT paper (section 6.2).
//!
//! ```text
//!   submit(operation) ─►┌───────────────────────────┐─► Output::Reply: a reply and its proof
//!   receive(from, bytes)│           Host            │─► Output::Broadcast, Output::Send: messages
//!   tick at deadline()  │ Replica, Service, mempool │─► Output::Committed, Output::Alarm
//!                       └───────────┬───────────────┘
//!                                   ▼
//!                                Storage
//! ```
//!
//! # Running a host
//!
//! A host has no clock, socket or disk of its own. Your program supplies the time, the network and an
//! implementation of [`Storage`].
//!
//! 1. Call [`storage::initialise`] once, when you create a machine's key. This creates the vote log, without
//!    which a host does not start.
//! 2. Start the host with [`Host::start`], and submit operations with [`Host::submit`].
//! 3. Pass each incoming message to [`Host::receive`], together with its authenticated sender. If nothing arrives
//!    before [`Host::deadline`], call [`Host::tick`].
//! 4. After each call, take [`Host::outputs`], send the messages and handle the replies. A message has at most
//!    [`MESSAGE_BYTES_MAX`] bytes, and the data that it depends on is already durable. The network may lose,
//!    duplicate and reorder messages, because the hosts retransmit.
//! 5. Stop the host if `receive` or `tick` returns an error for which [`Error::is_peer_fault`] is `false`.
//!
//! # Example
//!
//! Four hosts in one process replicate a counter, and one of them returns a reply with a proof.
//!
//! ```
//! use quorate_types::validator::fixture::{consensus_key, validator_set};
//! use quorate_types::{ChainId, ValidatorIndex};
//! use quorate_consensus::service::{Host, Memory, Output, Service, Settings, storage};
//! use quorate_consensus::{Now, Time};
//!
//! /// A counter. Each operation is one byte, which is added to the total.
//! #[derive(Clone, Default)]
//! struct Sum(u64);
//!
//! impl Service for Sum {
//!     fn validate(&self, operation: &[u8]) -> bool {
//!         operation.len() == 1
//!     }
//!     fn execute(&mut self, operation: &[u8]) -> Vec<u8> {
//!         self.0 += operation.iter().map(|byte| u64::from(*byte)).sum::<u64>();
//!         self.0.to_le_bytes().to_vec()
//!     }
//!     fn digest(&self) -> [u8; 32] {
//!         *blake3::hash(&self.0.to_le_bytes()).as_bytes()
//!     }
//! }
//!
//! # fn main() -> Result<(), quorate_consensus::service::Error> {
//! let settings = Settings::new(ChainId([7; 32]), validator_set(4));
//! let mut hosts = Vec::new();
//! for seat in 0..4 {
//!     let mut disk = Memory::default();
//!     storage::initialise(&mut disk, settings.chain, &consensus_key(seat))?;
//!     hosts.push(Host::start(Now::default(), settings.clone(), consensus_key(seat), disk, Sum::default())?);
//! }
//! let mut sums = Vec::new();
//! for ms in 0..100 {
//!     let now = Now { time: Time(ms), clock: quorate_types::TimestampMs(ms) };
//!     if ms == 10 {
//!         hosts[3].submit(now, &[42])?;
//!     }
//!     for from in 0..4u16 {
//!         for output in hosts[usize::from(from)].outputs() {
//!             let (to, bytes) = match output {
//!                 Output::Broadcast(bytes) => (None, bytes),
//!                 Output::Send(ValidatorIndex(to), bytes) => (Some(to), bytes),
//!                 Output::Reply(reply) => {
//!                     assert!(reply.verify(&settings.set, settings.chain).is_ok());
//!                     sums.push(reply.bytes);
//!                     continue;
//!                 }
//!                 Output::Committed(_) | Output::Alarm(_) => continue,
//!             };
//!             for other in (0..4).filter(|other| *other != from && to.is_none_or(|to| to == *other)) {
//!                 hosts[usize::from(other)].receive(now, ValidatorIndex(from), &bytes)?;
//!             }
//!         }
//!     }
//! }
//! assert_eq!(sums, [42u64.to_le_bytes()]);
//! # Ok(())
//! # }
//! ```
//!
//! `examples/kv.rs` replicates a key-value store on a simulated network whose primary fails.
//! `tests/tests/integration/service.rs` in the repository runs hosts over TCP.
//!
//! # Guarantees
//!
//! - An operation that has received a [`Reply`] is executed exactly once, at the same position, by every correct
//!   host. Anyone who knows the validator set can check the reply with [`Reply::verify`].
//! - If a host stops before it replies, the operation may still be executed, at most once.
//! - Operations submitted to one host execute in the order of submission, unless the host restarted while earlier
//!   operations were still pending.
//!
//! [`Host::service`] returns the host's own committed state, which may be out of date. To read the latest state,
//! submit the read as an operation.
//!
//! # Authentication
//!
//! The host wraps each operation in a transaction, numbers it with a nonce and signs it with its consensus key.
//! Each block's execution result commits to [`Service::digest`], the nonces and all replies.
//!
//! The library therefore authenticates hosts, but not their clients. If you do not trust the hosts, include the
//! author's signature in each operation and check it in [`Service::validate`].
//!
//! # Limits
//!
//! - The validator set is fixed, so a host stays in epoch 0 and rejects messages from other epochs. A machine that
//!   loses its disk needs a new key, and therefore a new network (R47).
//! - There is no state sync. A host executes all committed operations again when it starts, and a lagging host
//!   executes everything that it missed.
//!
//! A complete Quorate node supports both validator set changes and state sync. Rules such as R47 are in
//! `docs/internals/protocol.md`.

mod effects;
mod error;
mod execution;
mod host;
mod operation;
mod peers;
mod pool;
mod reply;
mod settings;
mod start;
pub mod storage;
#[cfg(test)]
mod tests;
mod wire;

pub use error::Error;
pub use host::{Alarm, Host, Output};
pub use operation::OPERATION_BYTES_MAX;
pub use reply::{Committed, Reply, ReplyProof, Ticket};
pub use settings::Settings;
pub use storage::{Memory, Storage};

/// The maximum number of uncommitted operations from one host. Beyond it, [`Host::submit`]
/// returns [`Error::Full`].
pub const WAITING_MAX: usize = 512;
/// The maximum size of a message between hosts, in bytes.
pub const MESSAGE_BYTES_MAX: usize = 1024 * 1024;

/// A deterministic state machine that a [`Host`] replicates.
///
/// The host executes blocks before they are final, so it keeps one clone of the service for each uncommitted block.
/// That is at most [`Settings::window`] clones, plus a few after failed views. If the state is large, make cloning
/// cheap with `Arc` or persistent data structures.
pub trait Service: Clone {
    /// Decides whether an operation may be included in a block, for example by checking its format and its author's
    /// signature.
    ///
    /// Hosts call this at different times and in different states, and must all reach the same decision. So the
    /// result may depend only on the operation and on parts of `self` that never change. Put checks of the current
    /// state in [`Self::execute`], and report their failure in the reply.
    fn validate(&self, operation: &[u8]) -> bool;

    /// Applies a valid operation to the state, and returns the reply.
    ///
    /// The same state and operation must produce the same new state and reply on every machine. Do not use clocks,
    /// randomness or the iteration order of hash maps. This function must not panic.
    fn execute(&mut self, operation: &[u8]) -> Vec<u8>;

    /// Returns a collision-resistant hash of the whole state. The host calls this after each block.
    fn digest(&self) -> [u8; 32];
}
