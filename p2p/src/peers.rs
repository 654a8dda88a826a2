//! The allow-list and the queues to those connected, shared by all tasks.

use crate::key::NetworkKey;
use crate::link::{Link, Meter};
use crate::peer_memory_limits::Budget;
use crate::send_queue::Queue;
use bytes::Bytes;
use libp2p::PeerId;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard, Weak};

/// A peer on the list.
#[derive(Clone, Debug)]
pub(crate) struct Member {
    pub(crate) key: NetworkKey,
    /// What came from it and waits here.
    pub(crate) budget: Arc<Budget>,
    /// Answers that wait for it.
    pub(crate) answers: Arc<Budget>,
}

#[derive(Debug, Default)]
struct Table {
    /// As many as were admitted.
    allowed: HashMap<PeerId, Member>,
    /// Those who are refused for a while, and why: as many as were admitted within that time.
    refused: HashMap<PeerId, (NetworkKey, &'static str)>,
    /// At most one of each that is allowed.
    queues: BTreeMap<NetworkKey, Queue>,
    /// The connections on which peers acknowledge data.
    meters: BTreeMap<NetworkKey, Weak<Meter>>,
}

impl Table {
    fn admitted(&self, peer: &PeerId) -> Option<&Member> {
        self.allowed.get(peer).filter(|_| !self.refused.contains_key(peer))
    }
}

/// Who is admitted, and who can be sent to.
#[derive(Clone, Debug, Default)]
pub(crate) struct Peers(Arc<RwLock<Table>>);

impl Peers {
    fn read(&self) -> RwLockReadGuard<'_, Table> {
        self.0.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn change<T>(&self, change: impl FnOnce(&mut Table) -> T) -> T {
        change(&mut self.0.write().unwrap_or_else(PoisonError::into_inner))
    }

    /// The key of a peer that is admitted.
    pub(crate) fn key(&self, peer: &PeerId) -> Option<NetworkKey> {
        self.read().admitted(peer).map(|member| member.key)
    }

    /// A peer that is admitted.
    pub(crate) fn member(&self, peer: &PeerId) -> Option<Member> {
        self.read().admitted(peer).cloned()
    }

    /// Returns all peers on the allow-list.
    pub(crate) fn ids(&self) -> Vec<PeerId> {
        self.read().allowed.keys().copied().collect()
    }

    /// Who is refused now, and why.
    pub(crate) fn refused(&self) -> BTreeMap<NetworkKey, &'static str> {
        self.read().refused.values().copied().collect()
    }

    /// Takes a peer for one that is not admitted until [`Peers::readmit`].
    pub(crate) fn refuse(&self, peer: PeerId, why: &'static str) {
        self.change(|table| {
            let member = table.allowed.get(&peer)?;
            table.refused.insert(peer, (member.key, why))
        });
    }

    /// Ends a refusal.
    pub(crate) fn readmit(&self, peer: &PeerId) {
        self.change(|table| table.refused.remove(peer));
    }

    /// Whether frames for this peer find a queue.
    pub(crate) fn is_connected(&self, key: NetworkKey) -> bool {
        self.read().queues.contains_key(&key)
    }

    /// Queues a frame; false if there is no queue or no room.
    pub(crate) fn push(&self, key: NetworkKey, frame: Bytes) -> bool {
        self.read().queues.get(&key).is_some_and(|queue| queue.push(frame))
    }

    /// Queues a frame for each that is connected; how many had no room.
    pub(crate) fn push_all(&self, frame: &Bytes) -> usize {
        self.read().queues.values().filter(|queue| !queue.push(frame.clone())).count()
    }

    /// Admits exactly these; those that no longer are.
    pub(crate) fn allow(&self, allowed: HashMap<PeerId, NetworkKey>) -> Vec<(PeerId, NetworkKey)> {
        self.change(|table| {
            let mut before = std::mem::take(&mut table.allowed);
            for (peer, key) in allowed {
                // Who stays keeps what it has waiting.
                let new = || Member { key, budget: Arc::default(), answers: Arc::default() };
                table.allowed.insert(peer, before.remove(&peer).unwrap_or_else(new));
            }
            before.into_iter().map(|(peer, member)| (peer, member.key)).collect()
        })
    }

    /// From now on frames for this peer go into this queue.
    pub(crate) fn connect(&self, key: NetworkKey, queue: Queue) {
        self.change(|table| table.queues.insert(key, queue));
    }

    /// Records the connection on which a peer acknowledges data.
    pub(crate) fn measure(&self, key: NetworkKey, meter: &Arc<Meter>) {
        self.change(|table| {
            table.meters.retain(|_, meter| meter.strong_count() > 0);
            table.meters.insert(key, Arc::downgrade(meter))
        });
    }

    /// Returns the measurements of a peer's connection.
    pub(crate) fn link(&self, key: NetworkKey) -> Option<Link> {
        self.read().meters.get(&key)?.upgrade()?.link()
    }

    /// Returns the measurements of all connections.
    pub(crate) fn links(&self) -> BTreeMap<NetworkKey, Link> {
        self.read().meters.iter().filter_map(|(key, meter)| Some((*key, meter.upgrade()?.link()?))).collect()
    }

    /// Counts a gossip batch against every connection's window.
    pub(crate) fn promise(&self, bytes: usize) {
        self.read().meters.values().filter_map(Weak::upgrade).for_each(|meter| meter.promise(bytes));
    }

    /// Drops a peer's queue and what waits in it.
    pub(crate) fn disconnect(&self, key: NetworkKey) {
        self.change(|table| table.queues.remove(&key));
    }

    /// Forgets all.
    pub(crate) fn clear(&self) {
        self.change(|table| *table = Table::default());
    }

    /// The most bytes that one of them has waiting here.
    pub(crate) fn most_waiting(&self) -> usize {
        self.read().allowed.values().map(|member| member.budget.waiting()).max().unwrap_or(0)
    }

    /// Bytes that wait for a peer, with what keeping them costs.
    pub(crate) fn waiting(&self, key: NetworkKey) -> Option<usize> {
        self.read().queues.get(&key).map(Queue::waiting)
    }

    /// Who is connected, ascending.
    pub(crate) fn connected(&self) -> Vec<NetworkKey> {
        self.read().queues.keys().copied().collect()
    }
}
