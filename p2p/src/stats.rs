//! Traffic counters, which count from the start of the network.

use std::sync::atomic::{AtomicU64, Ordering};

/// A snapshot of the network's traffic counters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Stats {
    /// The number of frames (messages) written to the ordered direct streams to peers.
    pub frames_sent: u64,
    /// The total size of the frames written to direct streams, in bytes.
    pub frame_bytes_sent: u64,
    /// The number of frames (messages) read from the peers' ordered direct streams.
    pub frames_received: u64,
    /// The total size of the frames read from direct streams, in bytes.
    pub frame_bytes_received: u64,
    /// The number of frames that were dropped instead of sent, because they were too large, or the
    /// peer's queue was full, or the peer was not connected.
    pub frames_dropped: u64,
    /// The number of gossip batches received, excluding duplicates.
    pub gossip_received: u64,
    /// The total size of the gossip batches received, excluding duplicates, in bytes.
    pub gossip_bytes_received: u64,
    /// The number of gossip batches that the application rejected, or that were too large.
    pub gossip_rejected: u64,
    /// The number of gossip batches and requests that were dropped because the application read events too
    /// slowly, or because their peer was over its memory budget.
    pub events_dropped: u64,
    /// The number of gossip batches that this node has published.
    pub gossip_published: u64,
    /// The total size of the published gossip batches, in bytes. Each peer is sent this amount.
    pub gossip_bytes_published: u64,
    /// The total size of the requests and responses sent, in bytes.
    pub request_bytes_sent: u64,
    /// The total size of the requests and responses received, in bytes.
    pub request_bytes_received: u64,
    /// The number of gossip messages that were not sent to a peer because it reads too slowly.
    pub gossip_dropped: u64,
    /// The number of gossip batches that could not be published.
    pub publish_failed: u64,
    /// The number of connections established, including those that the peer then rejected.
    pub connections: u64,
}

#[derive(Debug, Default)]
pub(crate) struct Counters {
    pub(crate) frames_sent: AtomicU64,
    pub(crate) frame_bytes_sent: AtomicU64,
    pub(crate) frames_received: AtomicU64,
    pub(crate) frame_bytes_received: AtomicU64,
    pub(crate) frames_dropped: AtomicU64,
    pub(crate) gossip_received: AtomicU64,
    pub(crate) gossip_bytes_received: AtomicU64,
    pub(crate) gossip_rejected: AtomicU64,
    pub(crate) events_dropped: AtomicU64,
    pub(crate) gossip_published: AtomicU64,
    pub(crate) gossip_bytes_published: AtomicU64,
    pub(crate) request_bytes_sent: AtomicU64,
    pub(crate) request_bytes_received: AtomicU64,
    pub(crate) gossip_dropped: AtomicU64,
    pub(crate) publish_failed: AtomicU64,
    pub(crate) connections: AtomicU64,
    pub(crate) bans: AtomicU64,
    /// The number of circuits that this node currently relays.
    pub(crate) circuits: AtomicU64,
    pub(crate) relayed_bytes: AtomicU64,
}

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
        }
    }
}
