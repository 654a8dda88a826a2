//! Tracks each peer's connections. A peer normally has one, but has more if two dials crossed, or
//! if it restarted before its dead connection was noticed.

use crate::key::NetworkKey;
use crate::send_queue::Queue;
use libp2p::swarm::ConnectionId;
use std::collections::BTreeMap;
use std::time::Instant;

/// One connection of a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Connection {
    pub(crate) id: ConnectionId,
    /// Whether the node with the smaller key dialled this connection, as it normally should.
    pub(crate) by_smaller: bool,
    /// The relay, unless the connection is direct.
    pub(crate) relay: Option<NetworkKey>,
    /// The start of the handshake.
    pub(crate) began: Instant,
}

impl Connection {
    /// Returns whether this new connection makes `older` dead or redundant. A node dials only while
    /// it has no connection, so an older one that it dialled is dead. If two dials crossed, both
    /// nodes keep the connection that the smaller key dialled.
    ///
    /// Any connection replaces a relayed one, because a faulty relay can hide that the peer has left it.
    const fn replaces(self, older: Self) -> bool {
        older.relay.is_some() || self.by_smaller || !older.by_smaller
    }
}

/// The period from a peer's first connection until it has none, or a new connection replaces them.
#[derive(Debug)]
pub(crate) struct Session {
    /// A number that distinguishes this session (a period of being connected) from the peer's earlier ones.
    pub(crate) id: u64,
    /// The session's open connections, up to the limit per peer.
    connections: Vec<Connection>,
    /// The peer's send queue. Dropping it ends the sending task.
    pub(crate) queue: Queue,
    /// Whether the peer has accepted our direct stream (the ordered stream of our messages), and the
    /// application has been notified.
    pub(crate) announced: bool,
}

impl Session {
    /// Returns the session's relay. A relayed session has only one connection.
    pub(crate) fn relay(&self) -> Option<NetworkKey> {
        self.connections.first()?.relay
    }
}

/// The effect of a new connection on a peer's session, which is its current period of being connected.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Arrival {
    /// The connection starts a new session (period of being connected) with the peer. The listed older
    /// connections, if any, must be closed.
    Session(Vec<ConnectionId>),
    /// The connection joins the peer's existing session (its current period of being connected).
    Another,
    /// The connection is relayed although a direct or a newer one exists, so it must be closed.
    Unwanted,
}

/// The current session of each connected peer.
#[derive(Debug, Default)]
pub(crate) struct Sessions {
    by_key: BTreeMap<NetworkKey, Session>,
    started: u64,
}

impl Sessions {
    pub(crate) fn contains(&self, key: NetworkKey) -> bool {
        self.by_key.contains_key(&key)
    }

    /// Returns whether a peer has a connection without a relay.
    pub(crate) fn is_direct(&self, key: NetworkKey) -> bool {
        self.by_key.get(&key).is_some_and(|session| session.relay().is_none())
    }

    /// Returns each peer whose connection is relayed, with that connection and its relay.
    pub(crate) fn relayed(&self) -> Vec<(NetworkKey, ConnectionId, NetworkKey)> {
        let first =
            self.by_key.iter().filter_map(|(key, session)| Some((*key, session.connections.first()?)));
        first.filter_map(|(key, connection)| Some((key, connection.id, connection.relay?))).collect()
    }

    pub(crate) fn get_mut(&mut self, key: NetworkKey) -> Option<&mut Session> {
        self.by_key.get_mut(&key)
    }

    /// Registers a new connection. If the result is [`Arrival::Session`], the caller must remove
    /// the old session and start a new one.
    pub(crate) fn arrive(&mut self, key: NetworkKey, new: Connection) -> Arrival {
        let Some(session) = self.by_key.get_mut(&key) else { return Arrival::Session(Vec::new()) };
        // A relay can hold back the end of a handshake until the peer has moved to another relay.
        let is_better = |other: &Connection| other.relay.is_none() || other.began > new.began;
        if new.relay.is_some() && session.connections.iter().any(is_better) {
            return Arrival::Unwanted;
        }
        if session.connections.iter().all(|older| new.replaces(*older)) {
            return Arrival::Session(session.connections.iter().map(|older| older.id).collect());
        }
        session.connections.push(new);
        Arrival::Another
    }

    /// Returns the id that the next session (period of being connected to a peer) will have.
    pub(crate) const fn next_id(&self) -> u64 {
        self.started + 1
    }

    pub(crate) fn start(&mut self, key: NetworkKey, connection: Connection, queue: Queue) {
        self.started += 1;
        let session = Session { id: self.started, connections: vec![connection], queue, announced: false };
        self.by_key.insert(key, session);
    }

    /// Removes a closed connection. Returns `true` if it was the last one of its session.
    pub(crate) fn leave(&mut self, key: NetworkKey, id: ConnectionId) -> bool {
        let Some(session) = self.by_key.get_mut(&key) else { return false };
        let before = session.connections.len();
        session.connections.retain(|connection| connection.id != id);
        before > 0 && session.connections.is_empty()
    }

    /// Handles a connection that has just answered a ping. If it is the one to keep, returns the
    /// peer's other connections, which must be closed.
    ///
    /// Gossip and requests would use all connections, but only one is measured and paced.
    pub(crate) fn superfluous(&self, key: NetworkKey, alive: ConnectionId) -> Vec<ConnectionId> {
        let connections = self.by_key.get(&key).map_or(&[][..], |session| &session.connections);
        let is_kept = connections.iter().any(|connection| connection.id == alive && connection.by_smaller);
        connections
            .iter()
            .filter(|connection| is_kept && !connection.by_smaller)
            .map(|connection| connection.id)
            .collect()
    }

    pub(crate) fn remove(&mut self, key: NetworkKey) -> Option<Session> {
        self.by_key.remove(&key)
    }

    /// Returns all peers that have a session, which means at least one open connection.
    pub(crate) fn peers(&self) -> Vec<NetworkKey> {
        self.by_key.keys().copied().collect()
    }

    pub(crate) fn clear(&mut self) {
        self.by_key.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PEER: NetworkKey = NetworkKey([1; 32]);

    fn connection(id: usize, by_smaller: bool) -> Connection {
        Connection { id: ConnectionId::new_unchecked(id), by_smaller, relay: None, began: Instant::now() }
    }

    /// Registers a connection, and starts a session if one is needed, as the swarm task does.
    fn arrive(sessions: &mut Sessions, new: Connection) -> Arrival {
        let arrival = sessions.arrive(PEER, new);
        if matches!(arrival, Arrival::Session(_)) {
            sessions.start(PEER, new, Queue::detached());
        }
        arrival
    }

    #[test]
    fn of_two_crossed_connections_one_is_closed_once_the_other_has_answered() {
        let mut sessions = Sessions::default();
        let kept = connection(1, true);
        let other = connection(2, false);
        arrive(&mut sessions, kept);
        assert_eq!(arrive(&mut sessions, other), Arrival::Another);
        assert_eq!(
            [kept.id, other.id].map(|alive| sessions.superfluous(PEER, alive)),
            [vec![other.id], vec![]]
        );
    }

    #[test]
    fn a_restarted_peer_replaces_its_dead_connection() {
        for by_smaller in [false, true] {
            let mut sessions = Sessions::default();
            let old = connection(1, by_smaller);
            let new = connection(2, by_smaller);
            assert_eq!(arrive(&mut sessions, old), Arrival::Session(vec![]));
            assert_eq!(arrive(&mut sessions, new), Arrival::Session(vec![old.id]));
            assert!(!sessions.leave(PEER, old.id), "the closing of the old one is not the end");
            assert!(sessions.leave(PEER, new.id));
        }
    }

    #[test]
    fn a_circuit_replaces_only_a_circuit_and_any_direct_connection_replaces_it() {
        let circuit =
            |id, by_smaller| Connection { relay: Some(NetworkKey([2; 32])), ..connection(id, by_smaller) };
        let mut sessions = Sessions::default();
        let first = circuit(1, true);
        let second = circuit(2, false);
        arrive(&mut sessions, first);
        assert_eq!(arrive(&mut sessions, second), Arrival::Session(vec![first.id]));
        assert!(!sessions.is_direct(PEER));
        assert_eq!(arrive(&mut sessions, connection(3, false)), Arrival::Session(vec![second.id]));
        assert_eq!(arrive(&mut sessions, circuit(4, true)), Arrival::Unwanted);
        assert!(sessions.is_direct(PEER) && sessions.relayed().is_empty());
    }

    #[test]
    fn a_circuit_whose_handshake_was_held_back_does_not_replace_a_newer_one() {
        let held = Connection { relay: Some(NetworkKey([2; 32])), ..connection(1, true) };
        let relay = NetworkKey([3; 32]);
        let began = held.began + std::time::Duration::from_millis(100);
        let newer = Connection { relay: Some(relay), began, ..connection(2, true) };
        for order in [[held, newer], [newer, held]] {
            let mut sessions = Sessions::default();
            for circuit in order {
                arrive(&mut sessions, circuit);
            }
            assert_eq!(sessions.relayed(), [(PEER, newer.id, relay)]);
        }
    }

    #[test]
    fn of_crossing_dials_both_sides_keep_the_same() {
        let small = connection(1, true);
        let large = connection(2, false);
        let mut first = Sessions::default();
        arrive(&mut first, large);
        assert_eq!(arrive(&mut first, small), Arrival::Session(vec![large.id]));
        let mut second = Sessions::default();
        arrive(&mut second, small);
        assert_eq!(arrive(&mut second, large), Arrival::Another);
        // The other side closes it.
        assert!(!second.leave(PEER, large.id));
        assert!(second.leave(PEER, small.id));
    }
}
