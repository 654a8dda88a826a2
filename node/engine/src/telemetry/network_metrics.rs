//! The Prometheus metrics of the traffic with peers, which the network layer counts.

use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::counter::ConstCounter;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::registry::Unit;
use quorate_p2p::{Network, Stats};
use std::fmt;

/// The name, description, unit and value of a counter.
type NetworkCounter = (&'static str, &'static str, Option<Unit>, u64);

/// A collector for the values of the network layer at one moment.
#[derive(Debug, Default)]
pub(super) struct NetworkMetrics {
    stats: Stats,
    refusals: u64,
    most_waiting: usize,
    circuits: u64,
    relayed_bytes: u64,
}

impl NetworkMetrics {
    /// Reads the network's current values.
    pub(super) fn of(network: &Network) -> Self {
        Self {
            stats: network.stats(),
            refusals: network.bans(),
            most_waiting: network.most_waiting(),
            circuits: network.circuits(),
            relayed_bytes: network.relayed_bytes(),
        }
    }

    /// Returns the counters of direct messages and gossip batches.
    fn message_counters(&self) -> [NetworkCounter; 10] {
        let stats = &self.stats;
        [
            (
                "p2p_frames_sent",
                "Messages sent directly to peers, excluding gossip and requests.",
                None,
                stats.frames_sent,
            ),
            (
                "p2p_frames_sent",
                "Total size of the messages sent directly to peers.",
                Some(Unit::Bytes),
                stats.frame_bytes_sent,
            ),
            (
                "p2p_frames_received",
                "Messages received directly from peers, excluding gossip and requests.",
                None,
                stats.frames_received,
            ),
            (
                "p2p_frames_received",
                "Total size of the messages received directly from peers.",
                Some(Unit::Bytes),
                stats.frame_bytes_received,
            ),
            (
                "p2p_frames_dropped",
                "Outgoing direct messages dropped because they were too large, the peer's queue was full or \
                 the peer was not connected.",
                None,
                stats.frames_dropped,
            ),
            (
                "p2p_gossip_received",
                "Transaction batches received by gossip, excluding duplicates.",
                None,
                stats.gossip_received,
            ),
            (
                "p2p_gossip_received",
                "Total size of the transaction batches received by gossip, excluding duplicates.",
                Some(Unit::Bytes),
                stats.gossip_bytes_received,
            ),
            (
                "p2p_gossip_rejected",
                "Transaction batches received by gossip that were rejected as invalid or too large.",
                None,
                stats.gossip_rejected,
            ),
            (
                "p2p_gossip_published",
                "Transaction batches that this node has published by gossip.",
                None,
                stats.gossip_published,
            ),
            (
                "p2p_gossip_published",
                "Total size of the transaction batches published by gossip, counted once although each peer \
                 receives a copy.",
                Some(Unit::Bytes),
                stats.gossip_bytes_published,
            ),
        ]
    }

    /// Returns the counters of requests, losses and connections.
    fn other_counters(&self) -> [NetworkCounter; 8] {
        let stats = &self.stats;
        [
            (
                "p2p_requests_sent",
                "Total size of the requests and responses sent to peers.",
                Some(Unit::Bytes),
                stats.request_bytes_sent,
            ),
            (
                "p2p_requests_received",
                "Total size of the requests and responses received from peers.",
                Some(Unit::Bytes),
                stats.request_bytes_received,
            ),
            (
                "p2p_gossip_dropped",
                "Gossip messages that were not sent to a peer because that peer was reading too slowly.",
                None,
                stats.gossip_dropped,
            ),
            (
                "p2p_publish_failed",
                "Transaction batches that this node failed to publish by gossip.",
                None,
                stats.publish_failed,
            ),
            (
                "p2p_events_dropped",
                "Incoming gossip batches and peer requests dropped because this node did not process them \
                 fast enough.",
                None,
                stats.events_dropped,
            ),
            (
                "p2p_relayed",
                "Total size of the data that this node has relayed between other nodes.",
                Some(Unit::Bytes),
                self.relayed_bytes,
            ),
            ("p2p_connections", "Connections established with peers.", None, stats.connections),
            ("p2p_refusals", "Temporary bans of peers for protocol violations.", None, self.refusals),
        ]
    }

    fn encode_counters(&self, encoder: &mut DescriptorEncoder<'_>) -> Result<(), fmt::Error> {
        for (name, help, unit, value) in self.message_counters().into_iter().chain(self.other_counters()) {
            let metric = encoder.encode_descriptor(name, help, unit.as_ref(), MetricType::Counter)?;
            ConstCounter::new(value).encode(metric)?;
        }
        Ok(())
    }
}

impl Collector for NetworkMetrics {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> Result<(), fmt::Error> {
        self.encode_counters(&mut encoder)?;
        let help = "Connections between other nodes that this node currently relays.";
        let metric = encoder.encode_descriptor("p2p_circuits", help, None, MetricType::Gauge)?;
        ConstGauge::new(self.circuits as i64).encode(metric)?;
        let name = "p2p_waiting";
        let help = "Largest amount of received data from any single peer that is waiting to be processed.";
        let metric = encoder.encode_descriptor(name, help, Some(&Unit::Bytes), MetricType::Gauge)?;
        ConstGauge::new(self.most_waiting as i64).encode(metric)
    }
}
