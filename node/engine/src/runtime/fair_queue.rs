//! A queue with one lane per peer, in which a peer that sends a lot delays only itself.
//!
//! It implements start-time fair queueing (Goyal, Vin and Cheng 1996, §2).

use quorate_p2p::NetworkKey;
use std::collections::{BTreeMap, VecDeque};

/// An item in the fair queue, with its size and cost.
#[derive(Debug)]
pub(crate) struct Load<T> {
    pub(crate) what: T,
    /// The item's memory use, in bytes.
    pub(crate) bytes: usize,
    /// The cost of processing the item, in any unit. Each peer gets an equal share of the total.
    pub(crate) work: u64,
}

#[derive(Debug)]
struct Lane<T> {
    waiting: VecDeque<Load<T>>,
    bytes: usize,
    /// The total processing cost of this peer's items that have been served. A peer gets no credit for time
    /// in which it was idle.
    served: u64,
}

impl<T> Default for Lane<T> {
    fn default() -> Self {
        Self { waiting: VecDeque::new(), bytes: 0, served: 0 }
    }
}

/// A fair queue with one lane per peer, in which each lane has the same byte limit.
#[derive(Debug)]
pub(crate) struct Lanes<T> {
    /// The lane of each peer. The map is small because only allowlisted peers can connect.
    lanes: BTreeMap<NetworkKey, Lane<T>>,
    bytes_max: usize,
    /// The queue's virtual time, which is the `served` value of the lane that was served last.
    now: u64,
    count: usize,
    work: u64,
}

impl<T> Lanes<T> {
    pub(crate) const fn new(bytes_max: usize) -> Self {
        Self { lanes: BTreeMap::new(), bytes_max, now: 0, count: 0, work: 0 }
    }

    /// Returns the number of items in all lanes.
    pub(crate) const fn len(&self) -> usize {
        self.count
    }

    /// Returns the total processing cost of all queued items.
    pub(crate) const fn work(&self) -> u64 {
        self.work
    }

    /// Returns the memory of everything that waits, in bytes.
    pub(crate) fn bytes(&self) -> usize {
        self.lanes.values().map(|lane| lane.bytes).sum()
    }

    /// Changes the size of each lane. A lane that holds more keeps its contents.
    pub(crate) const fn resize(&mut self, bytes_max: usize) {
        self.bytes_max = bytes_max;
    }

    /// Checks whether this peer's lane has room for `bytes` more bytes.
    pub(crate) fn has_room(&self, peer: NetworkKey, bytes: usize) -> bool {
        self.lanes.get(&peer).map_or(0, |lane| lane.bytes) + bytes <= self.bytes_max
    }

    /// Appends an item to a peer's lane, or returns the item if the lane is full.
    pub(crate) fn push(&mut self, peer: NetworkKey, load: Load<T>) -> Result<(), T> {
        if !self.has_room(peer, load.bytes) {
            return Err(load.what);
        }
        let lane = self.lanes.entry(peer).or_default();
        if lane.waiting.is_empty() {
            lane.served = lane.served.max(self.now);
        }
        lane.bytes += load.bytes;
        self.count += 1;
        self.work += load.work;
        lane.waiting.push_back(load);
        Ok(())
    }

    /// Removes the next item from the lane that has been served least.
    pub(crate) fn pop(&mut self) -> Option<(NetworkKey, T)> {
        let waiting = self.lanes.iter_mut().filter(|(_, lane)| !lane.waiting.is_empty());
        let (peer, lane) = waiting.min_by_key(|(_, lane)| lane.served)?;
        let Load { what, bytes, work } = lane.waiting.pop_front()?;
        self.now = lane.served;
        lane.served += work.max(1);
        lane.bytes -= bytes;
        self.count -= 1;
        self.work -= work;
        Some((*peer, what))
    }

    /// Empties a peer's lane (its own queue), and returns the removed items.
    pub(crate) fn clear(&mut self, peer: NetworkKey) -> impl Iterator<Item = T> + use<T> {
        let lane = self.lanes.get_mut(&peer).map(|lane| {
            lane.bytes = 0;
            std::mem::take(&mut lane.waiting)
        });
        let waiting = lane.unwrap_or_default();
        self.count -= waiting.len();
        self.work -= waiting.iter().map(|load| load.work).sum::<u64>();
        waiting.into_iter().map(|load| load.what)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PEERS: [NetworkKey; 3] = [NetworkKey([1; 32]), NetworkKey([2; 32]), NetworkKey([3; 32])];

    fn load(work: u64) -> Load<u64> {
        Load { what: work, bytes: 10, work }
    }

    /// Returns the order in which the three peers are served, as one letter per item.
    fn order(lanes: &mut Lanes<u64>) -> String {
        let served = std::iter::from_fn(|| lanes.pop());
        served.map(|(peer, _)| ['a', 'b', 'c'][PEERS.iter().position(|one| *one == peer).unwrap()]).collect()
    }

    #[test]
    fn whoever_brings_much_waits_for_itself() {
        let mut lanes = Lanes::new(1_000);
        for _ in 0..6 {
            lanes.push(PEERS[0], load(1)).unwrap();
        }
        lanes.push(PEERS[1], load(1)).unwrap();
        lanes.push(PEERS[2], load(1)).unwrap();
        assert_eq!((lanes.len(), lanes.work()), (8, 8));
        assert_eq!(order(&mut lanes), "abcaaaaa");
        // A peer that was idle is served next, but gets no extra share.
        for _ in 0..4 {
            lanes.push(PEERS[0], load(1)).unwrap();
            lanes.push(PEERS[2], load(1)).unwrap();
        }
        assert_eq!(order(&mut lanes), "cacacaca");
    }

    #[test]
    fn what_costs_much_counts_for_as_much() {
        let mut lanes = Lanes::new(1_000);
        for work in [5, 5] {
            lanes.push(PEERS[0], load(work)).unwrap();
        }
        for _ in 0..8 {
            lanes.push(PEERS[1], load(1)).unwrap();
        }
        assert_eq!(order(&mut lanes), "abbbbbabbb");
    }

    #[test]
    fn each_lane_takes_so_many_bytes_and_no_more() {
        let mut lanes = Lanes::new(30);
        for _ in 0..3 {
            lanes.push(PEERS[0], load(1)).unwrap();
        }
        assert_eq!(lanes.push(PEERS[0], load(7)), Err(7));
        assert!(
            !lanes.has_room(PEERS[0], 1) && lanes.has_room(PEERS[1], 30) && !lanes.has_room(PEERS[1], 31)
        );
        lanes.push(PEERS[1], load(1)).unwrap();
        assert_eq!(lanes.clear(PEERS[0]).count(), 3);
        assert_eq!((lanes.len(), lanes.work()), (1, 1));
        lanes.push(PEERS[0], load(1)).unwrap();
        assert_eq!(order(&mut lanes), "ab");
    }
}
