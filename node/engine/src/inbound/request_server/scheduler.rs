//! Schedules peers' requests. It bounds concurrency in total and per peer, prefers validators to observers, and limits
//! each peer's share of this node's time.

use parking_lot::Mutex;
use quorate_p2p::NetworkKey;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The concurrency and rate limits for one class of peer requests.
#[derive(Clone, Copy, Debug)]
pub(super) struct ClassLimits {
    /// The maximum number of responses that are built concurrently. Observers may use half of these slots.
    pub(super) at_once: usize,
    /// The maximum number of responses that are built concurrently for one peer.
    pub(super) of_peer: usize,
    /// The maximum number of one peer's requests that are queued or being served. Further ones are rejected.
    pub(super) waiting_of_peer: usize,
    /// The maximum average response rate per peer, in bytes per second.
    pub(super) bytes_per_second: u32,
    /// The minimum time from the start of a peer's response to the start of its next one, as a multiple of
    /// the time that the first took to build.
    pub(super) pause_factor: u32,
}

/// The minimum size that a response is charged as, because even an empty one has a cost.
const ANSWER_BYTES_MIN: usize = 64 * 1024;

/// The scheduler for one class of peer requests. Clones share its slots.
#[derive(Clone, Debug)]
pub(super) struct RequestScheduler {
    limits: ClassLimits,
    places: Arc<Semaphore>,
    of_observers: Arc<Semaphore>,
    /// The state of each peer. The map is small because only allowlisted peers can connect.
    peers: Arc<Mutex<BTreeMap<NetworkKey, PeerQueue>>>,
}

#[derive(Clone, Debug)]
struct PeerQueue {
    waiting: Arc<Semaphore>,
    places: Arc<Semaphore>,
    /// The earliest time at which the peer may get its next response.
    free: Arc<Mutex<Instant>>,
}

/// A request that has been admitted to the queue.
#[derive(Debug)]
pub(super) struct Waiting {
    scheduler: RequestScheduler,
    peer: PeerQueue,
    _place: OwnedSemaphorePermit,
}

/// The permission to serve one request of a peer. Its slots are released when it is dropped.
#[derive(Debug)]
pub(super) struct Permit {
    limits: ClassLimits,
    began: Instant,
    free: Arc<Mutex<Instant>>,
    _places: Vec<OwnedSemaphorePermit>,
}

impl RequestScheduler {
    pub(super) fn new(limits: ClassLimits) -> Self {
        let places = |count: usize| Arc::new(Semaphore::new(count));
        let all = places(limits.at_once);
        let of_observers = places(limits.at_once.div_ceil(2));
        Self { limits, places: all, of_observers, peers: Arc::default() }
    }

    /// Admits a peer's request to the queue. Returns `None` if the peer already has too many pending.
    pub(super) fn enter(&self, from: NetworkKey) -> Option<Waiting> {
        let mut peers = self.peers.lock();
        let peer = peers.entry(from).or_insert_with(|| PeerQueue {
            waiting: Arc::new(Semaphore::new(self.limits.waiting_of_peer)),
            places: Arc::new(Semaphore::new(self.limits.of_peer)),
            free: Arc::new(Mutex::new(Instant::now())),
        });
        let place = Arc::clone(&peer.waiting).try_acquire_owned().ok()?;
        Some(Waiting { scheduler: self.clone(), peer: peer.clone(), _place: place })
    }
}

impl Waiting {
    /// Waits until the request may be served.
    pub(super) async fn turn(&self, is_validator: bool) -> Option<Permit> {
        let place = |places: &Arc<Semaphore>| Arc::clone(places).acquire_owned();
        let mut places = vec![place(&self.peer.places).await.ok()?];
        let free = *self.peer.free.lock();
        if free > Instant::now() {
            tokio::time::sleep_until(free.into()).await;
        }
        if !is_validator {
            places.push(place(&self.scheduler.of_observers).await.ok()?);
        }
        places.push(place(&self.scheduler.places).await.ok()?);
        let limits = self.scheduler.limits;
        let free = Arc::clone(&self.peer.free);
        Some(Permit { limits, began: Instant::now(), free, _places: places })
    }
}

impl Permit {
    /// Ends the serving of a request, and charges the peer for a response of `bytes` bytes.
    pub(super) fn end(self, bytes: usize) {
        let pause = self.limits.pause(bytes, self.began.elapsed());
        let mut free = self.free.lock();
        *free = (*free).max(self.began) + pause;
    }
}

impl ClassLimits {
    /// Returns the minimum time from the start of one response to the start of the same peer's next one.
    fn pause(self, bytes: usize, took: Duration) -> Duration {
        let sent = bytes.max(ANSWER_BYTES_MIN) as f64 / f64::from(self.bytes_per_second);
        Duration::from_secs_f64(sent).max(took * self.pause_factor)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    const SHARE: ClassLimits = ClassLimits {
        at_once: 4,
        of_peer: 2,
        waiting_of_peer: 3,
        bytes_per_second: 1024 * 1024,
        pause_factor: 3,
    };
    const PEERS: [NetworkKey; 4] =
        [NetworkKey([1; 32]), NetworkKey([2; 32]), NetworkKey([3; 32]), NetworkKey([4; 32])];

    /// Returns the permission to serve the request, if it is granted without waiting.
    fn turn(waiting: &Waiting, is_validator: bool) -> Option<Permit> {
        waiting.turn(is_validator).now_or_never().flatten()
    }

    #[tokio::test]
    async fn nobody_takes_all_places_and_observers_no_more_than_half() {
        let scheduler = RequestScheduler::new(SHARE);
        let of = |peer: usize| scheduler.enter(PEERS[peer]);
        let observer: Vec<_> = std::iter::from_fn(|| of(0)).collect();
        assert_eq!(observer.len(), SHARE.waiting_of_peer, "more are refused");
        let others = [of(1).unwrap(), of(2).unwrap(), of(3).unwrap(), of(3).unwrap()];
        let mut has = vec![turn(&observer[0], false).unwrap(), turn(&observer[1], false).unwrap()];
        assert!(turn(&observer[2], false).is_none(), "it has two");
        assert!(turn(&others[0], false).is_none(), "observers have two");
        has.push(turn(&others[1], true).unwrap());
        has.push(turn(&others[2], true).unwrap());
        assert!(turn(&others[3], true).is_none(), "all have four");
        has.remove(0);
        assert!(turn(&others[3], true).is_some());
    }

    #[tokio::test]
    async fn who_had_much_or_made_much_work_waits() {
        let second = Duration::from_secs(1);
        let short = Duration::from_millis(1);
        assert_eq!(SHARE.pause(3 * 1024 * 1024, short), 3 * second);
        assert_eq!(SHARE.pause(1024, 2 * second), 6 * second);
        assert_eq!(SHARE.pause(0, short), second / 16, "nothing is for nothing");
        let scheduler = RequestScheduler::new(SHARE);
        let one = scheduler.enter(PEERS[0]).unwrap();
        let other = scheduler.enter(PEERS[1]).unwrap();
        turn(&one, true).unwrap().end(usize::MAX / 1024);
        assert!(turn(&one, true).is_none());
        assert!(turn(&other, true).is_some());
    }
}
