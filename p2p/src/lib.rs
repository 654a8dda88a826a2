//! libp2p: moves bytes between the members of an allow-list and knows no blocks.
//!
//! ```text
//!  Network ──commands──► swarm task ──► gossip · requests · dialling · allow-list
//!     │                      │
//!     └──frames──► queue ──► sender task ═══ stream ═══► reader task ──► Event
//!                 (bytes bounded)      one stream a direction            (bounded channel)
//! ```
//!
//! | file | what |
//! | --- | --- |
//! | `network.rs` | [`Network`], the handle; [`start`], over TCP, and [`start_on`], over anything |
//! | `event.rs` | [`Event`] and what it is answered with |
//! | `swarm/` | the task that owns the swarm |
//! | `command.rs` | what it is asked to do |
//! | `allowlist.rs` | who is let in |
//! | `peer_memory_limits.rs` | what one peer may have waiting here, in bytes |
//! | `bans.rs` | who is refused for a while |
//! | `backlog.rs` | events that wait for room, so that this task does not |
//! | `behaviour.rs` | which libp2p protocols, with which limits |
//! | `direct_messages.rs` | ordered streams of frames between two peers |
//! | `link/` | measuring each connection, and pacing bulk data so that votes do not wait behind it |
//! | `send_queue.rs` | frames that wait for a peer |
//! | `closing.rs` | a dead connection does not take a quarter of an hour to close |
//! | `codec.rs` | requests and responses on the wire |
//! | `session.rs` | which connections a peer has, which of two is kept |
//! | `peers.rs` | the allow-list and the queues, shared by all tasks |
//! | `setup.rs` | the swarm of a key, over a transport with limits |
//! | `dial.rs` | who dials whom, and when |
//! | `probe.rs` | checking that an address leads to a peer, without joining it |
//! | `gossip_scoring.rs` | who is not heard in gossip for a while |
//! | `key.rs` | network keys and peer ids |
//! | `stats.rs` | counters |
//!
//! TCP, Noise, Yamux. Only peers on the allow-list get past the handshake, and only those of the same chain
//! stay. Gossip carries transactions, which authenticate themselves; it is anonymous and validated before it
//! is passed on; whoever sends too much that is rejected is not heard for a while. Direct streams keep order;
//! what waits for a peer when it goes is dropped, as is what a broken stream had taken, and whoever sent it
//! sends it again. Whoever stops reading the events makes the streams wait (Yamux back-pressure) and gossip be
//! ignored: memory never grows. So does a peer with too much waiting anywhere in the node, for itself alone. The
//! swarm task waits for nobody.

mod allowlist;
mod backlog;
mod bans;
mod behaviour;
mod closing;
mod codec;
mod command;
mod dial;
mod direct_messages;
mod error;
mod event;
mod gossip_scoring;
mod key;
mod link;
mod network;
mod peer_memory_limits;
mod peers;
mod probe;
mod send_queue;
mod session;
mod setup;
mod stats;
mod swarm;
#[cfg(test)]
mod tests;

pub use behaviour::{GOSSIP_BATCH_BYTES_MAX, REQUEST_TIMEOUT};
pub use codec::{REQUEST_BYTES_MAX, RESPONSE_BYTES_MAX};
pub use dial::OTHER_KEY;
pub use error::Error;
pub use event::{Event, GossipVerdict, Responder};
pub use key::{NetworkKey, PeerAddress};
pub use link::Link;
pub use network::{Config, Network, start, start_on, start_on_each};
pub use peer_memory_limits::{KEPT_OVERHEAD_BYTES, PEER_BYTES_MAX};
pub use probe::probe;
pub use send_queue::{DIRECT_QUEUE_BYTES_MAX, FRAME_BYTES_MAX};
pub use stats::Stats;

/// What a transport for [`start_on`] is made of.
pub use libp2p::core::transport;
pub use libp2p::multiaddr;
