//! The method that reports the measurements of a node's connections to its peers.

use crate::call::call;
use crate::node::Trust;
use quorate_types::{PublicKey, ValidatorIndex};
use serde::{Deserialize, Serialize};

call! {
    /// Lists the round trip, queue and throughput of the connection to each peer.
    Links = "links" -> LinksView {}
}

/// The measurements of a node's connections, as returned by `links`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct LinksView {
    /// The measured connections.
    pub links: Vec<LinkView>,
    /// How many more validators or relays may fail before the chain stops, given which validators reach each other. It is
    /// `null` if this node sees no mutually connected quorum.
    #[serde(default)]
    pub tolerated_failures: Option<u32>,
    /// Always `node`, because this response has no proof and you must trust the node.
    pub trust: Trust,
}

/// Returns a sentence that states [`LinksView::tolerated_failures`].
#[must_use]
pub fn describe_tolerance(failures: u32) -> String {
    match failures {
        0 => "The network tolerates no further failure.".to_owned(),
        1 => "The network tolerates 1 more failure.".to_owned(),
        more => format!("The network tolerates {more} more failures."),
    }
}

/// The measurements of the connection to one peer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct LinkView {
    /// The peer's public network key.
    pub network: PublicKey,
    /// The peer's index in the validator set, or `null` if it is not a validator.
    pub validator: Option<ValidatorIndex>,
    /// The smoothed round trip in microseconds, including the time in queues.
    pub round_trip_us: u64,
    /// The shortest round trip of the last ten to twenty seconds, in microseconds.
    pub base_round_trip_us: u64,
    /// The time that bytes wait in queues on their way to the peer, in microseconds.
    pub queue_us: u64,
    /// The bytes that are on their way to the peer, or wait to be sent.
    pub outstanding_bytes: u64,
    /// The bytes sent to the peer per second.
    pub sent_bytes_per_second: u64,
    /// The bytes received from the peer per second.
    pub received_bytes_per_second: u64,
    /// Whether transactions or blocks for the peer have recently had to wait because the link was at
    /// capacity.
    pub saturated: bool,
    /// Whether the peer has stopped acknowledging data, although the connection is still open.
    pub stalled: bool,
    /// The network key of the peer that relays the connection, or `null` if the connection is direct.
    #[serde(default)]
    pub relay: Option<PublicKey>,
}

impl LinkView {
    /// The headings of the values that [`Self::cells`] returns.
    pub const HEADINGS: [&str; 6] = ["Round trip", "Queue", "In flight", "Sent", "Received", "State"];

    /// Creates the view of a peer connection whose measurements are all zero.
    #[must_use]
    pub fn new(network: PublicKey, validator: Option<ValidatorIndex>) -> Self {
        Self { network, validator, ..Self::default() }
    }

    /// Returns the measurements as text, with their units.
    #[must_use]
    pub fn cells(&self) -> [String; 6] {
        let time = |us: u64| format!("{}.{} ms", us / 1_000, us % 1_000 / 100);
        let rate = |bytes: u64| format!("{}.{:02} Mbit/s", bytes / 125_000, bytes % 125_000 / 1_250);
        let state = match (self.stalled, self.saturated) {
            (true, _) => "stalled",
            (false, true) => "saturated",
            (false, false) if self.relay.is_some() => "relayed",
            (false, false) => "ok",
        };
        [
            time(self.round_trip_us),
            time(self.queue_us),
            format!("{} KiB", self.outstanding_bytes / 1_024),
            rate(self.sent_bytes_per_second),
            rate(self.received_bytes_per_second),
            state.to_owned(),
        ]
    }
}
