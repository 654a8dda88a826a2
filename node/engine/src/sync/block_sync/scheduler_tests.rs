//! Tests of the scheduler with fast, slow and faulty peers in simulated time.

use super::peer_score::START_BYTES;
use super::scheduler::{
    AHEAD_MAX, ASKED_MAX, Answer, Fault, HANDED_BYTES_MAX, HEIGHTS_MAX, RangeRequest, STRIPES_MAX, Scheduler,
    WAITING_BYTES_MAX,
};
use quorate_p2p::NetworkKey;
use quorate_types::Height;
use std::time::{Duration, Instant};

/// The step by which the simulated clock advances.
const STEP: Duration = Duration::from_millis(10);

/// The behaviour of a simulated peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// Sends the requested blocks at this many bytes per second.
    Honest(usize),
    /// Claims to have every block, and sends nothing until the request times out after ten seconds.
    Silent,
    /// Claims to have every block, and sends a single one after this many milliseconds.
    Dripping(u64),
    /// Claims to have every block, and sends an empty response after this many milliseconds.
    Empty(u64),
    /// Claims to have every block, and sends blocks without a valid proof.
    Wrong,
}

const HOSTILE: [Kind; 7] = [
    Kind::Silent,
    Kind::Dripping(3_900),
    Kind::Dripping(9_000),
    Kind::Empty(0),
    Kind::Empty(1_900),
    Kind::Empty(3_900),
    Kind::Wrong,
];

/// A node, and peers with a chain of blocks of equal length.
struct World {
    plan: Scheduler<u64>,
    began: Instant,
    now: Instant,
    peers: Vec<(NetworkKey, Kind)>,
    chain: u64,
    block_bytes: usize,
    under_way: Vec<(Instant, Answer<u64>)>,
    /// The blocks that were passed to the core and are not committed yet.
    handed: Vec<u64>,
    tip: u64,
    asks: usize,
}

impl World {
    fn new(kinds: &[Kind], chain: u64, block_bytes: usize) -> Self {
        let now = Instant::now();
        let peers = (0..).zip(kinds).map(|(number, kind)| (NetworkKey([number; 32]), *kind)).collect();
        Self {
            plan: Scheduler::new(Height::ZERO, now),
            began: now,
            now,
            peers,
            chain,
            block_bytes,
            under_way: Vec::new(),
            handed: Vec::new(),
            tip: 0,
            asks: 0,
        }
    }

    /// Returns the simulated response to a request, with its arrival time.
    fn answer(&self, ask: RangeRequest) -> (Instant, Answer<u64>) {
        let (_, kind) = self.peers.iter().find(|(key, _)| *key == ask.peer).unwrap();
        let there = ask.from.0..=ask.to.0.min(self.chain);
        let fit = ask.bytes.div_ceil(self.block_bytes);
        let (blocks, took) = match *kind {
            Kind::Honest(rate) => {
                let blocks: Vec<_> = there.take(fit).collect();
                let took = (blocks.len() * self.block_bytes) as f64 / rate as f64;
                (Ok(blocks), Duration::from_millis(5) + Duration::from_secs_f64(took))
            }
            Kind::Silent => (Err(Fault::Silent), Duration::from_secs(10)),
            Kind::Dripping(ms) => (Ok(there.take(1).collect()), Duration::from_millis(ms)),
            Kind::Empty(ms) => (Ok(Vec::new()), Duration::from_millis(ms)),
            Kind::Wrong => (Err(Fault::Wrong), Duration::from_millis(5)),
        };
        let bytes = blocks.as_ref().map_or(0, Vec::len) * self.block_bytes;
        (self.now + took, Answer { ask, blocks, beyond: Vec::new(), bytes, later_epoch: false, took })
    }

    /// Advances the simulation by one step. The core commits blocks only if `works` is true.
    fn step(&mut self, works: bool) {
        let keys: Vec<_> = self.peers.iter().map(|(key, _)| *key).collect();
        self.plan.connected(&keys, self.now);
        if (self.now - self.began).as_millis().is_multiple_of(500) {
            for (key, kind) in &self.peers {
                let claimed_height = if matches!(kind, Kind::Honest(_)) { self.chain } else { u64::MAX };
                self.plan.note_claim(Some(*key), Height(claimed_height), self.now);
            }
        }
        while let Some(ask) = self.plan.next(self.now) {
            self.asks += 1;
            self.under_way.push(self.answer(ask));
        }
        self.handed.extend(self.plan.next_blocks(self.now));
        while works && !self.handed.is_empty() {
            for block in std::mem::take(&mut self.handed) {
                assert_eq!(block, self.tip + 1, "in order");
                self.tip = block;
            }
            self.plan.committed(Height(self.tip), self.now);
            self.handed.extend(self.plan.next_blocks(self.now));
        }
        self.now += STEP;
        let (come, rest) =
            std::mem::take(&mut self.under_way).into_iter().partition(|(at, _)| *at <= self.now);
        self.under_way = rest;
        let come: Vec<_> = come;
        come.into_iter().for_each(|(_, answer)| self.plan.answered(answer, self.now));
    }

    /// Runs until the node has the whole chain, and returns the simulated time in seconds.
    fn catches_up(&mut self) -> u64 {
        self.began = self.now;
        while self.tip < self.chain {
            assert!(self.now - self.began < Duration::from_secs(3_600), "at {} after an hour", self.tip);
            self.step(true);
        }
        (self.now - self.began).as_secs()
    }
}

/// An honest peer that sends one megabyte per second.
const FAST: Kind = Kind::Honest(1_000_000);

#[test]
fn it_catches_up_whatever_f_peers_do() {
    let alone = World::new(&[FAST; 4], 30_000, 1_000).catches_up();
    assert!(alone <= 15, "{alone} s for 30 MB");
    for one in HOSTILE {
        for other in HOSTILE {
            // Those that do harm are asked first.
            let kinds = [one, other, FAST, FAST, FAST, FAST];
            let took = World::new(&kinds, 30_000, 1_000).catches_up();
            assert!(took <= 2 * alone, "{one:?} and {other:?}: {took} s, not {alone} s");
        }
    }
}

/// The honest peer is the only peer.
#[test]
fn it_catches_up_from_one_honest_peer() {
    for hostile in HOSTILE {
        let took = World::new(&[hostile, hostile, FAST], 3_000, 1_000).catches_up();
        assert!(took <= 60, "{hostile:?}: {took} s for 3 MB");
    }
}

/// All peers together deliver one megabit per second.
#[test]
fn it_catches_up_over_a_slow_link() {
    for block_bytes in [300, 10_000, 200_000] {
        let chain = 12_000_000 / block_bytes;
        let took = World::new(&[Kind::Honest(31_000); 4], chain as u64, block_bytes).catches_up();
        assert!(took <= 200, "blocks of {block_bytes} bytes: {took} s for 12 MB");
    }
}

#[test]
fn so_many_are_asked_at_once_for_different_heights() {
    let mut world = World::new(&[Kind::Silent; ASKED_MAX + 2], 9_000, 1_000);
    world.step(true);
    let mut ranges: Vec<_> = world.under_way.iter().map(|(_, answer)| answer.ask).collect();
    assert_eq!(ranges.len(), ASKED_MAX);
    ranges.sort_unstable_by_key(|ask| ask.from);
    assert_eq!(ranges[0].from, Height(1));
    assert!(ranges.windows(2).all(|two| two[0].to.next() == two[1].from), "{ranges:?}");
    assert!(ranges.iter().all(|ask| ask.bytes == START_BYTES));
}

/// While the core commits nothing, as with a full disk, fetching is bounded and the same blocks are not
/// passed to it endlessly.
#[test]
fn a_core_that_stands_still_is_handed_no_more_than_it_has_room_for() {
    for (block_bytes, heights) in [(100, HEIGHTS_MAX), (1_000_000, WAITING_BYTES_MAX as u64 / 1_000_000)] {
        let mut world = World::new(&[FAST; 4], 100_000, block_bytes);
        (0..2_000).for_each(|_| world.step(false));
        while world.now - world.began < Duration::from_secs(36_000) {
            world.now += Duration::from_secs(1);
            world.step(false);
        }
        let fetched = world.plan.fetched() as u64;
        // An answer that has begun is taken in.
        assert!(
            (heights..heights + 64 * ASKED_MAX as u64).contains(&fetched),
            "{fetched} blocks of {block_bytes}"
        );
        let times = world.handed.iter().filter(|block| **block == 1).count();
        assert!((2..=12).contains(&times), "{times} times in ten hours");
        let once = AHEAD_MAX.min((HANDED_BYTES_MAX / block_bytes) as u64);
        assert_eq!(world.handed.iter().max(), Some(&once));
        let asks = world.asks;
        (0..1_000).for_each(|_| world.step(false));
        assert_eq!(world.asks, asks, "nothing more is fetched");
        world.handed = (1..=once).collect();
        world.chain = 2_000;
        world.catches_up();
    }
}

#[test]
fn blocks_that_are_larger_than_all_that_may_be_ahead_come_one_by_one() {
    let mut world = World::new(&[FAST], 3, HANDED_BYTES_MAX + 1);
    world.step(false);
    while world.handed.is_empty() {
        world.step(false);
    }
    (0..2_000).for_each(|_| world.step(false));
    world.handed.dedup();
    assert_eq!(world.handed, [1]);
    world.catches_up();
}

/// The validators of a later epoch are unknown until that epoch has begun.
#[test]
fn what_is_of_a_later_epoch_is_asked_for_when_that_has_begun() {
    let now = Instant::now();
    let peer = NetworkKey([1; 32]);
    let mut plan = Scheduler::new(Height::ZERO, now);
    plan.connected(&[peer], now);
    plan.note_claim(Some(peer), Height(5), now);
    let ask = plan.next(now).unwrap();
    let blocks = Ok(vec![1, 2]);
    let took = Duration::from_millis(5);
    plan.answered(Answer { ask, blocks, beyond: Vec::new(), bytes: 200, later_epoch: true, took }, now);
    assert_eq!(plan.next_blocks(now), [1, 2]);
    plan.committed(Height(2), now);
    assert_eq!(plan.next(now), None);
    plan.epoch_began();
    assert_eq!(plan.next(now).unwrap().from, Height(3));
}

#[test]
fn a_distant_peer_is_asked_in_stripes_and_no_block_behind_a_gap_is_fetched_twice() {
    let now = Instant::now();
    let peer = NetworkKey([1; 32]);
    let mut plan = Scheduler::<u64>::new(Height::ZERO, now);
    plan.note_claim(Some(peer), Height(500), now);
    plan.distant(|_| true);
    let ask = plan.next(now).unwrap();
    assert_eq!((ask.stripes.ranges().count(), ask.from, ask.to), (STRIPES_MAX, Height(1), Height(64)));
    let stripe = |from: u64, count: u64, bytes| Answer {
        ask: RangeRequest { from: Height(from), to: Height(from + 7), bytes: 9_000, ..ask },
        blocks: Ok((from..from + count).collect()),
        beyond: Vec::new(),
        bytes,
        later_epoch: false,
        took: Duration::from_millis(10),
    };
    let wrong = Answer { blocks: Err(Fault::Wrong), ..stripe(9, 0, 0) };
    assert_eq!(super::requests::join(ask, vec![stripe(1, 8, 800), wrong]).blocks, Err(Fault::Wrong));
    plan.answered(
        super::requests::join(ask, vec![stripe(1, 8, 800), stripe(9, 3, 9_000), stripe(17, 8, 800)]),
        now,
    );
    let next = plan.next(now).unwrap();
    assert_eq!((plan.fetched(), next.stripes.ranges().next()), (19, Some((Height(12), Height(16)))));
    assert_eq!(
        next.stripes.ranges().nth(1).map(|(from, _)| from),
        Some(Height(25)),
        "one request covers several gaps"
    );
}

/// Returns the number of round trips in which one distant peer delivers 100 blocks of 300 KB. It cuts each of
/// the concurrent responses (stripes) short as a node does, and needs 1.2 s for the first answer because its
/// connection is new.
fn round_trips_for_large_blocks() -> usize {
    const BLOCK_BYTES: usize = 300_000;
    let now = Instant::now();
    let tip = Height(100);
    let mut plan = Scheduler::<u64>::new(Height::ZERO, now);
    plan.note_claim(Some(NetworkKey([1; 32])), tip, now);
    plan.distant(|_| true);
    let mut round_trips = 0;
    while plan.fetched() < 100 {
        let ask = plan.next(now).expect("the peer is not paused");
        let took = Duration::from_millis(if round_trips == 0 { 1_200 } else { 300 });
        let stripe = |(from, to): (Height, Height)| {
            let ask = RangeRequest { from, to, bytes: ask.bytes.min(1 << 20), ..ask };
            let blocks: Vec<_> = (from.0..=to.min(tip).0).take(ask.bytes.div_ceil(BLOCK_BYTES)).collect();
            let bytes = blocks.len() * BLOCK_BYTES;
            let blocks = Ok(blocks);
            Answer { ask, blocks, beyond: Vec::new(), bytes, later_epoch: false, took }
        };
        plan.answered(super::requests::join(ask, ask.stripes.ranges().map(stripe).collect()), now);
        round_trips += 1;
    }
    round_trips
}

#[test]
fn large_blocks_from_a_distant_peer_take_few_round_trips() {
    // Eight responses of the largest size would hold them.
    let round_trips = round_trips_for_large_blocks();
    assert!(round_trips <= 12, "{round_trips}");
}
