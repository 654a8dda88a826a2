//! Enforces the allowlist and temporary bans, and dials the admitted peers.

use crate::command::Command;
use crate::dial::resolve;
use crate::key::NetworkKey;
use crate::stats::count;
use crate::swarm::Task;
use libp2p::Multiaddr;
use libp2p::swarm::dial_opts::{DialOpts, PeerCondition};
use std::collections::HashMap;
use std::time::Instant;

impl Task {
    /// Applies the latest allowlist, and immediately disconnects the peers that are no longer on it.
    pub(crate) fn set_peers(&mut self) {
        let wanted = self.wanted.borrow_and_update().clone();
        let others: Vec<_> = wanted.into_iter().filter(|peer| peer.key != self.local).collect();
        let mut allowed = HashMap::new();
        for peer in &others {
            match peer.key.peer_id() {
                Ok(id) => drop(allowed.insert(id, peer.key)),
                Err(error) => {
                    tracing::warn!(
                        %error,
                        "ignoring a peer because its network key is not a valid Ed25519 public key. Check \
                         the configured peers"
                    );
                }
            }
        }
        let admitted: Vec<_> = allowed.keys().copied().collect();
        let gone = self.peers.allow(allowed);
        let list = &mut self.swarm.behaviour_mut().allowed;
        for peer in admitted.iter().filter(|peer| self.peers.key(peer).is_some()) {
            list.allow_peer(*peer);
        }
        for (peer, key) in gone {
            self.swarm.behaviour_mut().allowed.disallow_peer(peer);
            self.end_session(key);
        }
        self.dialer.set_peers(Instant::now(), &others);
        self.relaying.routes.set_peers(Instant::now(), &others);
        self.unreached.send_modify(|unreached| {
            unreached.retain(|key, _| others.iter().any(|peer| peer.key == *key && peer.dialable().is_some()))
        });
    }

    /// Disconnects a peer and bans it temporarily. A peer that is already banned is not banned
    /// again, because its offence predates that ban.
    pub(crate) fn refuse(&mut self, key: NetworkKey, why: &'static str) {
        let Ok(peer) = key.peer_id() else { return };
        if self.peers.key(&peer).is_none() {
            return;
        }
        let lasts = self.bans.refuse(Instant::now(), peer);
        self.peers.refuse(peer, why);
        self.swarm.behaviour_mut().allowed.disallow_peer(peer);
        self.end_session(key);
        count(&self.counters.bans);
        tracing::warn!(
            peer = %key,
            why,
            seconds = lasts.as_secs(),
            "temporarily banned a peer that violated the protocol. If this recurs, contact the peer's \
             operator"
        );
    }

    /// Readmits the peers whose bans have expired.
    pub(crate) fn readmit(&mut self) {
        for peer in self.bans.expire(Instant::now()) {
            self.peers.readmit(&peer);
            // The peer may have been removed from the allowlist during its ban.
            if self.peers.key(&peer).is_some() {
                self.swarm.behaviour_mut().allowed.allow_peer(peer);
            }
        }
    }

    /// Resolves the address of each peer whose next dial is due, and then dials it. A peer that is connected
    /// through a relay is still dialled, so that the direct connection returns.
    pub(crate) fn dial(&mut self) {
        for (key, address) in self.dialer.due(Instant::now(), |key| self.sessions.is_direct(key)) {
            if key.peer_id().is_ok_and(|peer| self.peers.key(&peer).is_none()) {
                // The peer is temporarily banned.
                self.dialer.lookup_finished(key);
                continue;
            }
            let commands = self.commands.clone();
            tokio::spawn(async move {
                let found = resolve(address.as_str()).await.map_err(|error| error.to_string());
                let _ = commands.send(Command::Dial { key, found }).await;
            });
        }
    }

    /// Returns whether a dial of a peer is in progress, either through a relay or directly.
    pub(crate) fn is_dialling(&self, key: NetworkKey, is_relayed: bool) -> bool {
        self.dials.values().any(|dial| *dial == (key, is_relayed))
    }

    /// Dials a peer, unless it has a direct connection or such a dial is in progress.
    pub(crate) fn start_dial(&mut self, key: NetworkKey, addresses: Vec<Multiaddr>, is_relayed: bool) {
        let is_needed = !self.sessions.is_direct(key) && !self.is_dialling(key, is_relayed);
        let Some(peer) = key.peer_id().ok().filter(|_| is_needed && !addresses.is_empty()) else { return };
        // Dial from a new port. From the listener's port, crossing dials may leave no connection at all.
        let dial = DialOpts::peer_id(peer).condition(PeerCondition::Always).addresses(addresses);
        let dial = dial.allocate_new_port().build();
        let id = dial.connection_id();
        match self.swarm.dial(dial) {
            Ok(()) => drop(self.dials.insert(id, (key, is_relayed))),
            Err(error) => tracing::debug!(%peer, %error, "did not start a connection attempt to a peer"),
        }
    }

    /// Records a failed direct dial of an unconnected peer, with its address and the reason.
    pub(crate) fn record_failed_dial(&mut self, key: NetworkKey, why: &str) {
        let Some(address) = self.dialer.address(key).filter(|_| !self.sessions.contains(key)) else { return };
        let why = format!("{address}: {why}");
        if self.unreached.borrow().get(&key) != Some(&why) {
            tracing::info!(
                peer = %key,
                dialled = why,
                "cannot connect to a peer, and will keep trying. If this persists, check that the peer is \
                 running, that its address is correct and that no firewall blocks it"
            );
            self.unreached.send_modify(|unreached| drop(unreached.insert(key, why)));
        }
    }

    /// Clears the record of a failed dial once the peer has been reached.
    pub(crate) fn reached(&mut self, key: NetworkKey) {
        self.unreached.send_if_modified(|unreached| unreached.remove(&key).is_some());
    }
}
