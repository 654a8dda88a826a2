//! The libp2p protocols that a node uses, and their limits.

#![expect(unreachable_code, reason = "libp2p's macro wraps the events of behaviours that have none")]

use crate::codec::BytesCodec;
use crate::error::Error;
use libp2p::allow_block_list::{self, AllowedPeers};
use libp2p::connection_limits::{self, ConnectionLimits};
use libp2p::gossipsub::{
    self, IdentTopic, MessageAuthenticity, MessageId, PeerScoreParams, PeerScoreThresholds, ValidationMode,
    WhitelistSubscriptionFilter,
};
use libp2p::identity::Keypair;
use libp2p::request_response::{self, ProtocolSupport};
use libp2p::swarm::NetworkBehaviour;
use libp2p::{StreamProtocol, identify, ping};
use std::collections::HashSet;
use std::time::Duration;

/// Maximum size of a gossip batch, in bytes.
pub const GOSSIP_BATCH_BYTES_MAX: usize = 64 * 1024;
/// Maximum time to wait for the response to a request.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

/// Maximum size of a gossipsub RPC, in bytes. The limit includes the RPC's overhead, so it is twice
/// the batch limit. Otherwise a full batch would never arrive.
const GOSSIP_RPC_BYTES_MAX: usize = 2 * GOSSIP_BATCH_BYTES_MAX;
/// Maximum number of gossip batches that are queued for one peer. With full batches, this is 4 MiB.
const GOSSIP_QUEUE_MAX: usize = 64;
/// The interval at which gossipsub advertises recent batches to peers that may lack them.
pub(crate) const GOSSIP_HEARTBEAT: Duration = Duration::from_millis(500);
/// Maximum number of ids of transaction batches that one gossip message advertises or requests. By default,
/// gossipsub would send up to 5,000 but accept only 480, and it permanently gives up on a peer after a few
/// rejected messages.
const GOSSIP_IDS_MAX: usize = 1_024;
/// Maximum size of a gossip message that advertises or requests batches, in bytes. It holds 34
/// bytes per id, plus the topic.
const GOSSIP_CONTROL_BYTES_MAX: usize = 64 * 1024;
/// The number of peers to which batches are advertised at each gossip heartbeat. gossipsub uses a quarter of
/// the peers instead if that is more.
const GOSSIP_LAZY_PEERS: usize = 6;
/// Maximum number of concurrent requests on one connection, in both directions together.
pub(crate) const REQUESTS_PER_CONNECTION_MAX: usize = 16;
/// Maximum number of connections that have not finished their handshake, in each direction.
pub(crate) const PENDING_CONNECTIONS_MAX: u32 = 64;
/// Maximum number of connections to one peer. More than one is needed, because a restarted peer
/// connects before its dead connection is noticed, and two dials may cross.
pub(crate) const CONNECTIONS_PER_PEER_MAX: u32 = 3;
/// Maximum total number of established connections.
pub(crate) const CONNECTIONS_MAX: u32 = 512;
/// The time that a peer may take to answer a ping. One failed ping is tolerated, so a dead peer is
/// disconnected after at most twice this time plus [`PING_EVERY`].
const PING_TIMEOUT: Duration = Duration::from_secs(5);
/// The interval between pings to a peer.
const PING_EVERY: Duration = Duration::from_secs(3);

const _: () = assert!(GOSSIP_RPC_BYTES_MAX >= 2 * GOSSIP_BATCH_BYTES_MAX);
const _: () = assert!(GOSSIP_IDS_MAX * 34 + 1_024 <= GOSSIP_CONTROL_BYTES_MAX);
const _: () = assert!(GOSSIP_CONTROL_BYTES_MAX <= GOSSIP_RPC_BYTES_MAX);
const _: () = assert!(PING_EVERY.as_secs() <= PING_TIMEOUT.as_secs());

/// The gossipsub behaviour. It ignores subscriptions to other topics, so that a peer cannot fill
/// the topic table.
type Gossip = gossipsub::Behaviour<gossipsub::IdentityTransform, WhitelistSubscriptionFilter>;

#[derive(NetworkBehaviour)]
pub(crate) struct Behaviour {
    pub(crate) allowed: allow_block_list::Behaviour<AllowedPeers>,
    limits: connection_limits::Behaviour,
    identify: identify::Behaviour,
    ping: ping::Behaviour,
    pub(crate) gossip: Gossip,
    pub(crate) requests: request_response::Behaviour<BytesCodec>,
    pub(crate) streams: libp2p_stream::Behaviour,
}

/// The libp2p protocol and topic names of one chain. They include the chain's identifier, so that different
/// chains never exchange messages.
#[derive(Clone, Debug)]
pub(crate) struct Names {
    pub(crate) topic: IdentTopic,
    pub(crate) direct: StreamProtocol,
    pub(crate) link: StreamProtocol,
    /// The protocol of a circuit's stream from its source to the relay. A circuit connects two peers through a third one.
    pub(crate) relay: StreamProtocol,
    /// The protocol of a circuit's stream from the relay to its target.
    pub(crate) circuit: StreamProtocol,
    requests: StreamProtocol,
    pub(crate) identify: String,
}

impl Names {
    pub(crate) fn of(chain: &str) -> Result<Self, Error> {
        let protocol = |kind: &str| {
            StreamProtocol::try_from_owned(format!("/quorate/{chain}/{kind}/1")).map_err(Error::setup)
        };
        Ok(Self {
            topic: IdentTopic::new(format!("/quorate/{chain}/transactions/1")),
            direct: protocol("direct")?,
            link: protocol("link")?,
            relay: protocol("relay")?,
            circuit: protocol("circuit")?,
            requests: protocol("request")?,
            identify: format!("/quorate/{chain}/1"),
        })
    }

    /// Extracts the chain's name from a peer's libp2p identify string. Returns the whole string if
    /// it has another form.
    pub(crate) fn chain_of(identify: &str) -> &str {
        let chain = identify.strip_prefix("/quorate/").and_then(|rest| rest.strip_suffix("/1"));
        chain.unwrap_or(identify)
    }
}

impl Behaviour {
    pub(crate) fn new(key: &Keypair, names: &Names) -> Result<Self, Error> {
        let limits = ConnectionLimits::default()
            .with_max_pending_incoming(Some(PENDING_CONNECTIONS_MAX))
            .with_max_pending_outgoing(Some(PENDING_CONNECTIONS_MAX))
            .with_max_established_per_peer(Some(CONNECTIONS_PER_PEER_MAX))
            .with_max_established(Some(CONNECTIONS_MAX));
        let requests = request_response::Config::default()
            .with_request_timeout(REQUEST_TIMEOUT)
            .with_max_concurrent_streams(REQUESTS_PER_CONNECTION_MAX);
        let protocols = [(names.requests.clone(), ProtocolSupport::Full)];
        Ok(Self {
            allowed: allow_block_list::Behaviour::default(),
            limits: connection_limits::Behaviour::new(limits),
            // Disable the address cache, because only our dialler decides which peers and addresses to dial.
            identify: identify::Behaviour::new(
                identify::Config::new(names.identify.clone(), key.public()).with_cache_size(0),
            ),
            ping: ping::Behaviour::new(
                ping::Config::new().with_interval(PING_EVERY).with_timeout(PING_TIMEOUT),
            ),
            gossip: gossip(names)?,
            requests: request_response::Behaviour::with_codec(BytesCodec, protocols, requests),
            streams: libp2p_stream::Behaviour::new(),
        })
    }
}

/// Configures gossipsub to publish each batch to all peers directly, and to repair losses by lazy
/// gossip. In a fully connected network, each batch then crosses each link once.
fn gossip(names: &Names) -> Result<Gossip, Error> {
    let config = gossipsub::ConfigBuilder::default()
        .validation_mode(ValidationMode::Anonymous)
        .validate_messages()
        .message_id_fn(|message| MessageId::from(blake3::hash(&message.data).as_bytes().to_vec()))
        .flood_publish(true)
        .mesh_outbound_min(0)
        .mesh_n_low(0)
        .mesh_n(0)
        .mesh_n_high(0)
        .gossip_lazy(GOSSIP_LAZY_PEERS)
        .max_control_messages_sent(GOSSIP_IDS_MAX)
        .max_control_message_size(GOSSIP_CONTROL_BYTES_MAX)
        .heartbeat_initial_delay(GOSSIP_HEARTBEAT)
        .heartbeat_interval(GOSSIP_HEARTBEAT)
        .connection_handler_queue_len(GOSSIP_QUEUE_MAX)
        .max_transmit_size(GOSSIP_RPC_BYTES_MAX)
        .build()
        .map_err(Error::setup)?;
    let only = WhitelistSubscriptionFilter(HashSet::from([names.topic.hash()]));
    let author = MessageAuthenticity::Anonymous;
    let mut gossip = Gossip::new_with_subscription_filter(author, config, only).map_err(Error::setup)?;
    gossip.with_peer_score(no_scores(), PeerScoreThresholds::default()).map_err(Error::Setup)?;
    gossip.subscribe(&names.topic).map_err(Error::setup)?;
    Ok(gossip)
}

/// The score of a peer that still receives published batches, but with which no advertisements are exchanged. It lies between
/// gossipsub's default thresholds for the two.
pub(crate) const NO_LAZY_GOSSIP_SCORE: f64 = -20.0;

/// Returns scoring parameters under which a peer's behaviour never changes its score. Scoring must
/// still be enabled, because only then does gossipsub forget unanswered requests for batches.
fn no_scores() -> PeerScoreParams {
    PeerScoreParams {
        app_specific_weight: 1.0,
        ip_colocation_factor_weight: 0.0,
        behaviour_penalty_weight: 0.0,
        slow_peer_weight: 0.0,
        ..PeerScoreParams::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use libp2p::PeerId;

    /// Peer scoring must be enabled, or gossipsub would remember unanswered requests for batches for ever.
    #[test]
    fn peers_are_scored_and_all_alike() {
        let gossip = gossip(&Names::of("5eed").unwrap()).unwrap();
        assert_eq!(gossip.peer_score(&PeerId::random()), Some(0.0));
    }
}
