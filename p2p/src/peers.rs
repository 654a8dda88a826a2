//! The allowlist and the send queues of the connected peers, shared by all tasks.

use crate::key::NetworkKey;
use crate::link::{Link, Meter};
use crate::peer_memory_limits::Budget;
use crate::send_queue::Queue;
use bytes::Bytes;
use libp2p::PeerId;
use parking_lot::RwLock;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Weak};

/// A peer on the allowlist, with its memory budgets.
#[derive(Clone, Debug)]
pub(crate) struct Member {
    pub(crate) key: NetworkKey,
    /// The memory budget for unprocessed messages from the peer.
    pub(crate) budget: Arc<Budget>,
    /// The memory budget for responses that the peer has not read yet.
    pub(crate) answers: Arc<Budget>,
}

#[derive(Debug, Default)]
struct Table {
    /// The peers on the allowlist.
    allowed: HashMap<PeerId, Member>,
    /// The temporarily banned peers, each with the reason. Only admitted peers can be banned, which
    /// bounds the map's size.
    refused: HashMap<PeerId, (NetworkKey, &'static str)>,
    /// The send queue of each connected peer.
    queues: BTreeMap<NetworkKey, Queue>,
    /// The relay of each connected peer that has no direct connection.
    relays: BTreeMap<NetworkKey, NetworkKey>,
    /// Whether this node neither relays connections (circuits) for its peers nor uses them as relays.
    refuses_circuits: bool,
    /// The byte counters and send window of each connection on which a peer acknowledges data.
    meters: BTreeMap<NetworkKey, Weak<Meter>>,
}

impl Table {
    fn admitted(&self, peer: &PeerId) -> Option<&Member> {
        self.allowed.get(peer).filter(|_| !self.refused.contains_key(peer))
    }
}

/// A shared handle to the allowlist, the bans and the send queues of the connected peers.
#[derive(Clone, Debug, Default)]
pub(crate) struct Peers(Arc<RwLock<Table>>);

impl Peers {
    /// Returns a peer's network key, or `None` if the peer is not on the allowlist or is banned.
    pub(crate) fn key(&self, peer: &PeerId) -> Option<NetworkKey> {
        self.0.read().admitted(peer).map(|member| member.key)
    }

    /// Returns a peer's key and memory budgets, or `None` if the peer is not on the allowlist or is banned.
    pub(crate) fn member(&self, peer: &PeerId) -> Option<Member> {
        self.0.read().admitted(peer).cloned()
    }

    /// Returns all peers on the allowlist.
    pub(crate) fn ids(&self) -> Vec<PeerId> {
        self.0.read().allowed.keys().copied().collect()
    }

    /// Returns the peers that are currently banned, each with the reason.
    pub(crate) fn refused(&self) -> BTreeMap<NetworkKey, &'static str> {
        self.0.read().refused.values().copied().collect()
    }

    /// Bans a peer, so that it is treated as not admitted until [`Peers::readmit`] is called.
    pub(crate) fn refuse(&self, peer: PeerId, why: &'static str) {
        let table = &mut *self.0.write();
        table.refused.extend(table.allowed.get(&peer).map(|member| (peer, (member.key, why))));
    }

    /// Lifts a peer's ban.
    pub(crate) fn readmit(&self, peer: &PeerId) {
        self.0.write().refused.remove(peer);
    }

    /// Returns whether the peer is connected and has a send queue.
    pub(crate) fn is_connected(&self, key: NetworkKey) -> bool {
        self.0.read().queues.contains_key(&key)
    }

    /// Queues a frame for a peer. Returns `false` if the peer is not connected or its queue is full.
    pub(crate) fn push(&self, key: NetworkKey, frame: Bytes) -> bool {
        self.0.read().queues.get(&key).is_some_and(|queue| queue.push(frame))
    }

    /// Queues a frame for every connected peer, and returns the number of queues that were full.
    pub(crate) fn push_all(&self, frame: &Bytes) -> usize {
        self.0.read().queues.values().filter(|queue| !queue.push(frame.clone())).count()
    }

    /// Replaces the allowlist, and returns the peers that were removed from it.
    pub(crate) fn allow(&self, allowed: HashMap<PeerId, NetworkKey>) -> Vec<(PeerId, NetworkKey)> {
        let mut table = self.0.write();
        let mut before = std::mem::take(&mut table.allowed);
        for (peer, key) in allowed {
            // A peer that stays on the list keeps its budgets.
            let new = || Member { key, budget: Arc::default(), answers: Arc::default() };
            table.allowed.insert(peer, before.remove(&peer).unwrap_or_else(new));
        }
        before.into_iter().map(|(peer, member)| (peer, member.key)).collect()
    }

    /// Registers the send queue of a peer that has connected, and its relay if it has one.
    pub(crate) fn connect(&self, key: NetworkKey, queue: Queue, relay: Option<NetworkKey>) {
        let mut table = self.0.write();
        table.relays.extend(relay.map(|relay| (key, relay)));
        table.queues.insert(key, queue);
    }

    /// Returns whether the peer is connected without a relay.
    pub(crate) fn is_direct(&self, key: NetworkKey) -> bool {
        let table = self.0.read();
        table.queues.contains_key(&key) && !table.relays.contains_key(&key)
    }

    pub(crate) fn is_relaying(&self) -> bool {
        !self.0.read().refuses_circuits
    }

    pub(crate) fn set_relaying(&self, is_on: bool) {
        self.0.write().refuses_circuits = !is_on;
    }

    /// Returns the peers that are connected through a relay, each with that relay.
    pub(crate) fn relayed(&self) -> BTreeMap<NetworkKey, NetworkKey> {
        self.0.read().relays.clone()
    }

    /// Records the connection on which a peer acknowledges data.
    pub(crate) fn measure(&self, key: NetworkKey, meter: &Arc<Meter>) {
        let mut table = self.0.write();
        table.meters.retain(|_, meter| meter.strong_count() > 0);
        table.meters.insert(key, Arc::downgrade(meter));
    }

    /// Returns the measurements of a peer's connection.
    pub(crate) fn link(&self, key: NetworkKey) -> Option<Link> {
        self.0.read().meters.get(&key)?.upgrade()?.link()
    }

    /// Returns the measurements of all connections.
    pub(crate) fn links(&self) -> BTreeMap<NetworkKey, Link> {
        let table = self.0.read();
        table.meters.iter().filter_map(|(key, meter)| Some((*key, meter.upgrade()?.link()?))).collect()
    }

    /// Counts a gossip batch against every connection's send window.
    pub(crate) fn promise(&self, bytes: usize) {
        self.0.read().meters.values().filter_map(Weak::upgrade).for_each(|meter| meter.promise(bytes));
    }

    /// Drops a peer's send queue with all frames in it.
    pub(crate) fn disconnect(&self, key: NetworkKey) {
        let mut table = self.0.write();
        table.relays.remove(&key);
        table.queues.remove(&key);
    }

    /// Removes all peers and their send queues.
    pub(crate) fn clear(&self) {
        *self.0.write() = Table::default();
    }

    /// Returns the largest number of bytes that any one peer's unprocessed messages occupy.
    pub(crate) fn most_waiting(&self) -> usize {
        self.0.read().allowed.values().map(|member| member.budget.waiting()).max().unwrap_or(0)
    }

    /// Returns the bytes in a peer's send queue, including the overhead per frame.
    pub(crate) fn waiting(&self, key: NetworkKey) -> Option<usize> {
        self.0.read().queues.get(&key).map(Queue::waiting)
    }

    /// Returns the keys of the connected peers in ascending order.
    pub(crate) fn connected(&self) -> Vec<NetworkKey> {
        self.0.read().queues.keys().copied().collect()
    }
}
