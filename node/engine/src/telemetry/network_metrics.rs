//! The Prometheus metrics of the traffic with peers, which the network layer counts.

use prometheus_client::metrics::counter::ConstCounter;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::registry::{Registry, Unit};
use quorate_p2p::Network;

/// Returns a registry with the network's current values. Without a network, they are all 0.
#[rustfmt::skip]
pub(super) fn snapshot(network: Option<&Network>) -> Registry {
    let stats = network.map(Network::stats).unwrap_or_default();
    // The name, unit, value and description of each counter.
    let counters = [
        ("p2p_frames_sent", None, stats.frames_sent,
            "Messages sent directly to peers, excluding gossip and requests"),
        ("p2p_frames_sent", Some(Unit::Bytes), stats.frame_bytes_sent,
            "Total size of the messages sent directly to peers"),
        ("p2p_frames_received", None, stats.frames_received,
            "Messages received directly from peers, excluding gossip and requests"),
        ("p2p_frames_received", Some(Unit::Bytes), stats.frame_bytes_received,
            "Total size of the messages received directly from peers"),
        ("p2p_frames_dropped", None, stats.frames_dropped,
            "Outgoing direct messages dropped because they were too large, the peer's queue was full or the peer was \
             not connected"),
        ("p2p_gossip_received", None, stats.gossip_received,
            "Transaction batches received by gossip, excluding duplicates"),
        ("p2p_gossip_received", Some(Unit::Bytes), stats.gossip_bytes_received,
            "Total size of the transaction batches received by gossip, excluding duplicates"),
        ("p2p_gossip_rejected", None, stats.gossip_rejected,
            "Transaction batches received by gossip that were rejected as invalid or too large"),
        ("p2p_gossip_published", None, stats.gossip_published,
            "Transaction batches that this node has published by gossip"),
        ("p2p_gossip_published", Some(Unit::Bytes), stats.gossip_bytes_published,
            "Total size of the transaction batches published by gossip, counted once although each peer receives a copy"),
        ("p2p_requests_sent", Some(Unit::Bytes), stats.request_bytes_sent,
            "Total size of the requests and responses sent to peers"),
        ("p2p_requests_received", Some(Unit::Bytes), stats.request_bytes_received,
            "Total size of the requests and responses received from peers"),
        ("p2p_gossip_dropped", None, stats.gossip_dropped,
            "Gossip messages that were not sent to a peer because that peer was reading too slowly"),
        ("p2p_publish_failed", None, stats.publish_failed,
            "Transaction batches that this node failed to publish by gossip"),
        ("p2p_events_dropped", None, stats.events_dropped,
            "Incoming gossip batches and peer requests dropped because this node did not process them fast enough"),
        ("p2p_relayed", Some(Unit::Bytes), stats.relayed_bytes,
            "Total size of the data that this node has relayed between other nodes"),
        ("p2p_connections", None, stats.connections,
            "Connections established with peers"),
        ("p2p_refusals", None, stats.bans,
            "Temporary bans of peers for protocol violations"),
    ];
    let mut registry = Registry::with_prefix("quorate");
    for (name, unit, value, help) in counters {
        match unit {
            Some(unit) => registry.register_with_unit(name, help, unit, ConstCounter::new(value)),
            None => registry.register(name, help, ConstCounter::new(value)),
        }
    }
    let circuits = ConstGauge::new(stats.circuits as i64);
    registry.register("p2p_circuits", "Connections between other nodes that this node currently relays", circuits);
    let waiting = ConstGauge::new(network.map_or(0, Network::most_waiting) as i64);
    let help = "Largest amount of received data from any single peer that is waiting to be processed";
    registry.register_with_unit("p2p_waiting", help, Unit::Bytes, waiting);
    registry
}
