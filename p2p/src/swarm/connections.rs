//! Turns connections into sessions (periods of being connected to a peer), and ends those sessions.

use super::{OTHER_CHAIN_PERIOD, Task};
use crate::behaviour::Names;
use crate::direct_messages::Sender;
use crate::event::Event;
use crate::key::NetworkKey;
use crate::link::acknowledgements;
use crate::relay::transport::relay_of;
use crate::session::{Arrival, Connection};
use crate::stats::count;
use libp2p::PeerId;
use libp2p::core::ConnectedPoint;
use libp2p::swarm::ConnectionId;
use std::sync::Arc;
use std::time::{Duration, Instant};

impl Task {
    pub(super) fn on_connection(
        &mut self,
        peer: PeerId,
        id: ConnectionId,
        endpoint: &ConnectedPoint,
        handshake: Duration,
    ) {
        let now = Instant::now();
        count(&self.counters.connections);
        self.dials.remove(&id);
        if let ConnectedPoint::Listener { local_addr, .. } = endpoint {
            self.relaying.incoming_circuits.finished(local_addr);
        }
        let through = relay_of(endpoint.get_remote_address());
        let relay = through.and_then(|relay| self.peers.key(&relay));
        // The peer or its relay may have been removed or banned during the handshake.
        let Some(key) = self.peers.key(&peer).filter(|_| through.is_some() == relay.is_some()) else {
            self.swarm.close_connection(id);
            return;
        };
        // Whether the node with the smaller key has dialled. If two dials cross, both nodes keep that connection.
        let by_smaller = endpoint.is_dialer() == (self.local < key);
        let began = now.checked_sub(handshake).unwrap_or(now);
        let connection = Connection { id, by_smaller, relay, began };
        let replaced = match self.sessions.arrive(key, connection) {
            Arrival::Session(replaced) => replaced,
            Arrival::Another => return,
            Arrival::Unwanted => {
                self.swarm.close_connection(id);
                return;
            }
        };
        if !replaced.is_empty() {
            self.end_session(key);
        }
        for old in replaced {
            self.swarm.close_connection(old);
        }
        self.relaying.routes.connected(now, key, relay);
        let sender = Sender {
            peer,
            key,
            session: self.sessions.next_id(),
            control: self.control.clone(),
            protocol: self.names.direct.clone(),
            commands: self.commands.clone(),
            counters: Arc::clone(&self.counters),
        };
        let control = self.control.clone();
        let protocol = self.names.link.clone();
        let peers = self.peers.clone();
        let measured = Box::new(move |meter: &_| peers.measure(key, meter));
        let acknowledgements = acknowledgements::Receiver { peer, key, control, protocol, measured };
        self.sessions.start(key, connection, sender.start(acknowledgements));
    }

    /// Handles a peer's identify message, and disconnects the peer if it is on another chain.
    pub(super) fn on_chain(&mut self, peer: PeerId, connection: ConnectionId, identify: &str) {
        let other = (identify != self.names.identify).then(|| Names::chain_of(identify).to_owned());
        if let Some(chain) = &other {
            tracing::warn!(
                %peer,
                %chain,
                "disconnecting a peer that is on a different chain. Check that both nodes use the same \
                 genesis document"
            );
            self.swarm.close_connection(connection);
        }
        let Some(key) = self.peers.key(&peer) else { return };
        self.on_other_chains.send_modify(|on_other_chains| {
            on_other_chains.retain(|other, (_, at)| *other != key && at.elapsed() < OTHER_CHAIN_PERIOD);
            if let Some(chain) = other {
                on_other_chains.insert(key, (chain, Instant::now()));
            }
        });
    }

    /// Reports a peer as connected once it has accepted our direct stream, the ordered stream of our
    /// messages.
    pub(super) fn on_ready(&mut self, key: NetworkKey, id: u64) {
        let Some(session) = self.sessions.get_mut(key) else { return };
        if session.id != id || session.announced {
            return;
        }
        session.announced = true;
        self.peers.connect(key, session.queue.clone(), session.relay());
        match session.relay() {
            Some(relay) => tracing::info!(peer = %key, %relay, "connected to a peer through a relay"),
            None => self.dialer.succeeded(Instant::now(), key),
        }
        self.reached(key);
        self.announce(Event::Connected(key), key);
    }

    /// Ends a peer's session (its period of being connected), and drops the frames that are queued for it.
    pub(crate) fn end_session(&mut self, key: NetworkKey) {
        if let Ok(peer) = key.peer_id()
            // `|` and not `||`, because both records of the peer must be cleared.
            && self.penalties.disconnected(peer) | self.over_budget.remove(&peer)
        {
            self.swarm.behaviour_mut().gossip.remove_blacklisted_peer(&peer);
        }
        let Some(session) = self.sessions.remove(key) else { return };
        self.relaying.routes.disconnected(Instant::now(), key);
        if session.announced {
            self.peers.disconnect(key);
            self.announce(Event::Disconnected(key), key);
        }
    }

    fn announce(&mut self, event: Event, key: NetworkKey) {
        self.connected.send_replace(self.peers.connected());
        self.backlog.announce(event, key);
    }
}
