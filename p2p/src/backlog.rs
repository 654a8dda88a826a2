//! Buffers events while the event channel is full, so that the swarm task never blocks on it.

use crate::event::Event;
use crate::key::NetworkKey;
use std::collections::VecDeque;

/// Maximum number of gossip batches and requests that are buffered while the event channel is full.
/// Further ones are dropped.
const EVENTS_MAX: usize = 64;
/// Maximum number of buffered connection events for one peer, which is enough for a disconnection
/// and a reconnection.
const PRESENCE_MAX: usize = 2;

/// A bounded queue of events for the application. It holds a limited number of gossip batches and
/// requests, and two connection events per peer.
#[derive(Debug, Default)]
pub(crate) struct Backlog(VecDeque<Event>);

impl Backlog {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn pop(&mut self) -> Option<Event> {
        self.0.pop_front()
    }

    /// Queues a `Connected` or `Disconnected` event for the peer `key`. These events are dropped
    /// only in pairs, so those that the application sees still alternate and end with the true
    /// state.
    pub(crate) fn announce(&mut self, event: Event, key: NetworkKey) {
        let of_peer = |event: &Event| event.presence() == Some(key);
        if self.0.iter().filter(|event| of_peer(event)).count() >= PRESENCE_MAX {
            self.0.retain(|event| !of_peer(event));
        }
        self.0.push_back(event);
    }

    /// Queues a gossip batch or a request. Drops it and returns `false` if the backlog is full.
    pub(crate) fn offer(&mut self, event: Event) -> bool {
        let room = self.0.len() < EVENTS_MAX;
        if room {
            self.0.push_back(event);
        }
        room
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use bytes::Bytes;

    const PEERS: [NetworkKey; 2] = [NetworkKey([1; 32]), NetworkKey([2; 32])];

    fn frame() -> Event {
        Event::Direct { from: PEERS[0], frame: Bytes::new() }
    }

    /// Checks that the application receives a peer's `Connected` and `Disconnected` events alternately, and
    /// that the last one matches the peer's actual state, however slowly it reads the queue. The queue never
    /// holds more than two such events per peer.
    #[test]
    fn comings_and_goings_alternate_and_end_with_the_truth() {
        for read_every in 1..=7 {
            for changes in 1..=20 {
                let mut backlog = Backlog::default();
                let mut told = [false; 2];
                let read = |backlog: &mut Backlog, told: &mut [bool; 2]| match backlog.pop().unwrap() {
                    Event::Connected(key) => assert!(!std::mem::replace(&mut told[index(key)], true)),
                    Event::Disconnected(key) => assert!(std::mem::replace(&mut told[index(key)], false)),
                    other => panic!("{other:?}"),
                };
                for change in 0..changes {
                    for key in PEERS {
                        let event =
                            if change % 2 == 0 { Event::Connected(key) } else { Event::Disconnected(key) };
                        backlog.announce(event, key);
                    }
                    assert!(backlog.0.len() <= PRESENCE_MAX * PEERS.len());
                    if change % read_every == 0 {
                        read(&mut backlog, &mut told);
                    }
                }
                while !backlog.is_empty() {
                    read(&mut backlog, &mut told);
                }
                assert_eq!(told, [changes % 2 == 1; 2], "{read_every} {changes}");
            }
        }
    }

    fn index(key: NetworkKey) -> usize {
        PEERS.iter().position(|peer| *peer == key).unwrap()
    }

    #[test]
    fn what_may_be_lost_is_bounded_and_comings_find_room() {
        let mut backlog = Backlog::default();
        assert_eq!((0..1_000).filter(|_| backlog.offer(frame())).count(), EVENTS_MAX);
        backlog.announce(Event::Connected(PEERS[0]), PEERS[0]);
        assert_eq!(backlog.0.len(), EVENTS_MAX + 1);
        assert!(!backlog.offer(frame()));
        let waiting: Vec<_> = std::iter::from_fn(|| backlog.pop()).collect();
        assert!(matches!(waiting.last(), Some(Event::Connected(_))));
    }
}
