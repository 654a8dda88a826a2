//! Traffic counters, which count from the start of the network.

use std::sync::atomic::{AtomicU64, Ordering};

/// The network's traffic counters. With the default `T`, it is a snapshot of their values.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Stats<T = u64> {
    /// The number of frames (messages) written to the ordered direct streams to peers.
    pub frames_sent: T,
    /// The total size of the frames written to direct streams, in bytes.
    pub frame_bytes_sent: T,
    /// The number of frames (messages) read from the peers' ordered direct streams.
    pub frames_received: T,
    /// The total size of the frames read from direct streams, in bytes.
    pub frame_bytes_received: T,
    /// The number of frames that were dropped instead of sent, because they were too large, or the
    /// peer's queue was full, or the peer was not connected.
    pub frames_dropped: T,
    /// The number of gossip batches received, excluding duplicates.
    pub gossip_received: T,
    /// The total size of the gossip batches received, excluding duplicates, in bytes.
    pub gossip_bytes_received: T,
    /// The number of gossip batches that the application rejected, or that were too large.
    pub gossip_rejected: T,
    /// The number of gossip batches and requests that were dropped because the application read events too
    /// slowly, or because their peer was over its memory budget.
    pub events_dropped: T,
    /// The number of gossip batches that this node has published.
    pub gossip_published: T,
    /// The total size of the published gossip batches, in bytes. Each peer is sent this amount.
    pub gossip_bytes_published: T,
    /// The total size of the requests and responses sent, in bytes.
    pub request_bytes_sent: T,
    /// The total size of the requests and responses received, in bytes.
    pub request_bytes_received: T,
    /// The number of gossip messages that were not sent to a peer because it reads too slowly.
    pub gossip_dropped: T,
    /// The number of gossip batches that could not be published.
    pub publish_failed: T,
    /// The number of connections established, including those that the peer then rejected.
    pub connections: T,
    /// The number of temporary bans of peers.
    pub bans: T,
    /// The number of connections between other peers that this node currently relays.
    pub circuits: T,
    /// The total size of the data relayed between other peers, in bytes.
    pub relayed_bytes: T,
}

/// The live counters, which all tasks of a network share.
pub(crate) type Counters = Stats<AtomicU64>;

/// Increments a counter by one.
pub(crate) fn count(counter: &AtomicU64) {
    add(counter, 1);
}

pub(crate) fn add(counter: &AtomicU64, by: usize) {
    counter.fetch_add(by as u64, Ordering::Relaxed);
}

impl Counters {
    pub(crate) fn read(&self) -> Stats {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        Stats {
            frames_sent: read(&self.frames_sent),
            frame_bytes_sent: read(&self.frame_bytes_sent),
            frames_received: read(&self.frames_received),
            frame_bytes_received: read(&self.frame_bytes_received),
            frames_dropped: read(&self.frames_dropped),
            gossip_received: read(&self.gossip_received),
            gossip_bytes_received: read(&self.gossip_bytes_received),
            gossip_rejected: read(&self.gossip_rejected),
            events_dropped: read(&self.events_dropped),
            gossip_published: read(&self.gossip_published),
            gossip_bytes_published: read(&self.gossip_bytes_published),
            request_bytes_sent: read(&self.request_bytes_sent),
            request_bytes_received: read(&self.request_bytes_received),
            gossip_dropped: read(&self.gossip_dropped),
            publish_failed: read(&self.publish_failed),
            connections: read(&self.connections),
            bans: read(&self.bans),
            circuits: read(&self.circuits),
            relayed_bytes: read(&self.relayed_bytes),
        }
    }
}
