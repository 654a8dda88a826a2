//! Peer-to-peer networking on libp2p. It carries opaque bytes between the peers on an allowlist,
//! and does not interpret blocks or votes.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! ```text
//!  Network ──commands──► swarm task ──► gossip · requests · dialling · allow-list
//!     │                      │
//!     └──frames──► queue ──► sender task ═══ stream ═══► reader task ──► Event
//!                 (bytes bounded)      one stream a direction            (bounded channel)
//! ```
//!
//! | File | Contents |
//! | --- | --- |
//! | `network.rs` | The [`Network`] handle, [`start`] for TCP and [`start_on`] for other transports |
//! | `event.rs` | [`Event`], and the handles for responding to one |
//! | `swarm/` | The task that owns the libp2p swarm |
//! | `command.rs` | The commands for that task |
//! | `allowlist.rs` | Admitting and dialling peers |
//! | `peer_memory_limits.rs` | The memory budget for each peer's messages |
//! | `bans.rs` | Temporary bans |
//! | `backlog.rs` | Buffering events, so that the swarm task never blocks |
//! | `behaviour.rs` | The libp2p protocols and their limits |
//! | `direct_messages.rs` | Ordered streams of frames between two peers |
//! | `link/` | Measuring each connection, and pacing bulk data so that votes do not wait behind it |
//! | `send_queue.rs` | The queue of outgoing frames for each peer |
//! | `closing.rs` | Closing a dead or unused connection |
//! | `codec.rs` | The wire format of requests and responses |
//! | `session.rs` | Tracking a peer's connections, and choosing which to keep |
//! | `peers.rs` | The allowlist and the send queues, shared by all tasks |
//! | `setup.rs` | Building the swarm and its transport |
//! | `dial.rs` | The schedule for dialling peers |
//! | `relay/` | Circuits through a third peer, for peers that cannot dial each other |
//! | `probe.rs` | Checking that an address leads to a peer, without joining it |
//! | `gossip_scoring.rs` | Temporarily ignoring the gossip of misbehaving peers |
//! | `key.rs` | Network keys and peer ids |
//! | `stats.rs` | Traffic counters |
//!
//! Connections use TCP, Noise and Yamux. Only peers on the allowlist get past the handshake, and
//! only those on the same chain stay connected. Two peers without a direct connection connect through a
//! third one, which cannot read their traffic.
//!
//! Gossip carries transactions, which are signed, so gossip itself is anonymous. The application
//! validates each batch before it is forwarded. If too many of a peer's batches are rejected, its
//! gossip is ignored for a while.
//!
//! Direct streams preserve order, but can lose frames. Frames are dropped if their peer disconnects
//! or their stream breaks, and the application must retransmit them.
//!
//! Memory use is bounded. If the application stops reading events, Yamux back-pressure makes the
//! streams wait and gossip is ignored. The same happens to a single peer whose unprocessed messages
//! exceed its memory budget. The swarm task never blocks.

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
mod relay;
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
pub use network::{Config, Network, start, start_on};
pub use peer_memory_limits::{KEPT_OVERHEAD_BYTES, PEER_BYTES_MAX};
pub use probe::probe;
pub use send_queue::{DIRECT_QUEUE_BYTES_MAX, FRAME_BYTES_MAX};
pub use stats::Stats;

/// The libp2p traits and types that are needed to implement a transport for [`start_on`].
pub use libp2p::core::transport;
pub use libp2p::multiaddr;
