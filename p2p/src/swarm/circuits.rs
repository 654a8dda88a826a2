//! Opens, accepts, relays and leaves *circuits*, which connect two peers that cannot dial each other through a third.

use super::Task;
use crate::key::NetworkKey;
use crate::relay::forwarding::forward;
use crate::relay::handshake::Request;
use crate::relay::routes::DIRECT_FIRST;
use crate::relay::state::CircuitRole;
use crate::relay::transport::through;
use libp2p::PeerId;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

impl Task {
    /// Grants a request for a circuit, or drops it. Both ends must be admitted, and a circuit never runs inside another.
    pub(super) fn on_circuit(&mut self, role: CircuitRole, request: Request) {
        let (Some(from), Some(far_end)) = (self.peers.key(&request.from), self.peers.key(&request.far_end))
        else {
            return;
        };
        if !self.peers.is_relaying() || !self.peers.is_direct(from) {
            return;
        }
        let now = Instant::now();
        match role {
            CircuitRole::Relay if self.peers.is_direct(far_end) => {
                let ends = [request.from, request.far_end];
                let protocol = self.names.circuit.clone();
                let forwarding = forward(request, self.control.clone(), protocol, Arc::clone(&self.counters));
                self.relaying.forwarded.start(now, ends, forwarding);
            }
            // A node accepts no circuit just after its start, because its direct connections are about to come up.
            CircuitRole::Target
                if !self.sessions.is_direct(far_end) && now >= self.relaying.started + DIRECT_FIRST =>
            {
                self.relaying.incoming_circuits.admit(request.from, request.stream);
            }
            CircuitRole::Relay | CircuitRole::Target => {}
        }
    }

    /// Leaves the circuits that fail, and tries a relay for one unconnected peer.
    pub(super) fn maintain_circuits(&mut self) {
        let now = Instant::now();
        self.counters.circuits.store(self.relaying.forwarded.sweep(now) as u64, Ordering::Relaxed);
        for (key, connection, relay) in self.sessions.relayed() {
            let is_failing = self.relaying.routes.should_leave(now, key, self.peers.link(key));
            if is_failing && self.relays().iter().any(|other| *other != relay) {
                tracing::info!(peer = %key, %relay, "leaving a relayed connection that is silent or slow, to try another relay");
                self.swarm.close_connection(connection);
                self.end_session(key);
            }
        }
        let is_admitted = |peer: PeerId| self.peers.key(&peer).is_some();
        let is_wanted = |key: NetworkKey| {
            !self.sessions.contains(key)
                && !self.is_dialling(key, true)
                && key.peer_id().is_ok_and(is_admitted)
        };
        let Some(key) = self.relaying.routes.due(now, is_wanted).filter(|_| self.peers.is_relaying()) else {
            return;
        };
        let relays = self.relays();
        if let Some(Ok(relay)) = self.relaying.routes.attempt(now, key, &relays).map(NetworkKey::peer_id) {
            self.start_dial(key, vec![through(relay)], true);
        }
    }

    /// Returns the peers that could relay, in ascending order.
    fn relays(&self) -> Vec<NetworkKey> {
        let mut relays = self.peers.connected();
        relays.retain(|key| {
            self.peers.is_direct(*key) && self.peers.link(*key).is_some_and(|link| !link.is_stalled)
        });
        relays
    }
}
