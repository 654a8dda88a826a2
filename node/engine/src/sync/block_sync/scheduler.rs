//! Assigns ranges of heights to peers and orders their responses. It does no I/O, and the caller passes in the time.
//!
//! ```text
//!   tip │ passed to the core │ waiting │ requested from A │ waiting │ requested from B │ next range │ …
//!       └──── at most AHEAD_MAX ───┘      each peer has one range at a time, and the best peer has the lowest
//! ```
//!
//! No claim of a peer is trusted, because blocks carry their own proofs. A peer that is silent, slow or wrong loses its range
//! within seconds, and is retried with a delay that grows from seconds to minutes.

use super::peer_score::{Peer, START_BYTES};
use crate::network::peer_status::reached;
use crate::network::wire_format::ANSWER_BLOCKS_MAX;
use quorate_p2p::NetworkKey;
use quorate_types::Height;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// The maximum number of peers with an open range request, not counting overdue ones.
pub(super) const ASKED_MAX: usize = 4;
/// The maximum number of blocks above the committed tip that are passed to the consensus core, which has
/// little room for more.
pub(super) const AHEAD_MAX: u64 = 8;
/// The maximum total size of the uncommitted blocks that are passed to the consensus core. A single block may
/// exceed it.
pub(super) const HANDED_BYTES_MAX: usize = 8 * 1024 * 1024;
/// The maximum distance above the tip up to which blocks are fetched.
pub(super) const HEIGHTS_MAX: u64 = 1_024;
/// The maximum total size of the blocks that are requested or wait for the consensus core. Beyond it, only
/// the block that the core needs next is fetched.
pub(super) const WAITING_BYTES_MAX: usize = 32 * 1024 * 1024;
/// The usual timeout of a range request. Requests are sized to take one or two seconds.
pub(super) const LATE_AFTER: Duration = Duration::from_secs(4);
/// The maximum timeout of a range request, which applies to large blocks on a slow link.
const LATE_AFTER_AT_MOST: Duration = Duration::from_secs(60);
/// How long the consensus core may commit none of the fetched blocks before they are passed to it again. The
/// time doubles with each repetition.
const AGAIN_AFTER: Duration = Duration::from_secs(10);
/// The number of missing blocks at which a node counts as behind immediately.
const BEHIND_FROM: u64 = 256;
/// How long a node may lack any block before it counts as behind.
const BEHIND_AFTER: Duration = Duration::from_secs(2);

/// The number of requests into which a block range for a distant peer is split at most.
pub(super) const STRIPES_MAX: usize = 8;
/// The size in bytes at which a block range for a distant peer is split into concurrent requests (stripes).
/// Yamux lets a new stream send 256 KiB and needs a round trip for each doubling, and a stripe can turn out
/// much larger than expected.
const STRIPE_BYTES: usize = 32 * 1024;

/// A range of heights that a peer is asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct RangeRequest {
    pub(super) peer: NetworkKey,
    pub(super) from: Height,
    /// The last height of the range, inclusive.
    pub(super) to: Height,
    /// The size in bytes after which the response should end.
    pub(super) bytes: usize,
    pub(super) stripes: Stripes,
}

/// The parts of a block range that are requested concurrently, or none if it is a single request. The blocks
/// between two stripes have been fetched already.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Stripes([Option<(Height, Height)>; STRIPES_MAX]);

impl Stripes {
    /// Splits ascending heights into at most `count` runs of similar length. Heights that do not fit are left out.
    fn of(heights: &[Height], count: usize) -> Self {
        let length = heights.len().div_ceil(count);
        let runs = heights.chunk_by(|one, next| one.next() == *next);
        let parts = runs.flat_map(|run| run.chunks(length)).take(count);
        let mut parts = parts.filter_map(|part| Some((*part.first()?, *part.last()?)));
        Self(std::array::from_fn(|_| parts.next()))
    }

    /// Returns the first and last height of each stripe, which is one of the concurrent requests for a block
    /// range.
    pub(super) fn ranges(self) -> impl Iterator<Item = (Height, Height)> {
        self.0.into_iter().flatten()
    }

    pub(super) const fn is_empty(self) -> bool {
        self.0[0].is_none()
    }
}

/// The reason why a range request returned no blocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    /// The peer is not at fault.
    None,
    /// The peer did not respond.
    Silent,
    /// The peer sent a response that no honest peer sends.
    Wrong,
}

/// The result of a range request.
#[derive(Clone, Debug)]
pub(super) struct Answer<B> {
    pub(super) ask: RangeRequest,
    /// The verified blocks from the start of the range, at consecutive heights.
    pub(super) blocks: Result<Vec<B>, Fault>,
    /// Verified blocks of the range that follow a gap, because the response to an earlier one of the
    /// concurrent requests was cut short.
    pub(super) beyond: Vec<(Height, B)>,
    pub(super) bytes: usize,
    /// Whether the remaining blocks belong to a later epoch, whose validators this node does not know yet.
    pub(super) later_epoch: bool,
    pub(super) took: Duration,
}

struct PendingRequest {
    ask: RangeRequest,
    until: Instant,
    late: bool,
}

struct Waiting<B> {
    block: B,
    bytes: usize,
}

/// The block sync scheduler, which decides which heights to fetch from which peer. `B` is a block that is
/// cheap to clone.
pub(super) struct Scheduler<B> {
    peers: BTreeMap<NetworkKey, Peer>,
    asked: BTreeMap<NetworkKey, PendingRequest>,
    /// The height of the last committed block.
    tip: Height,
    /// The fetched blocks above the tip, including those already passed to the consensus core.
    waiting: BTreeMap<Height, Waiting<B>>,
    /// The last height whose block was passed to the consensus core.
    handed: Height,
    /// When the uncommitted blocks are next passed to the core again, and the current retry interval.
    again: (Instant, Duration),
    /// The recent size of a block, in bytes.
    block_bytes: usize,
    /// An estimate of the link's capacity in bytes per second, from the fastest recent responses.
    rate: f64,
    /// The number of consecutive requests that timed out.
    late: u32,
    /// The height after the last response, if that response ended at its size limit and more blocks probably
    /// follow.
    more: Height,
    /// The time since which other nodes have been ahead of this one.
    behind: Option<Instant>,
}

impl<B: Clone> Scheduler<B> {
    pub(super) fn new(tip: Height, now: Instant) -> Self {
        Self {
            peers: BTreeMap::new(),
            asked: BTreeMap::new(),
            tip,
            waiting: BTreeMap::new(),
            handed: tip,
            again: (now + AGAIN_AFTER, AGAIN_AFTER),
            block_bytes: START_BYTES / 8,
            rate: f64::INFINITY,
            late: 0,
            more: Height::ZERO,
            behind: None,
        }
    }

    /// Records which peers are connected. The record of a disconnected peer is kept, so that reconnecting
    /// does not clear its failures.
    pub(super) fn connected(&mut self, peers: &[NetworkKey], now: Instant) {
        self.peers.retain(|key, peer| {
            peer.connected = peers.binary_search(key).is_ok();
            peer.connected || peer.strikes(now) > 0
        });
        for key in peers {
            self.peers.entry(*key).or_insert_with(|| Peer::new(now));
        }
    }

    /// Records which peers are distant, which means that their round-trip time is long.
    pub(super) fn distant(&mut self, is_distant: impl Fn(NetworkKey) -> bool) {
        self.peers.iter_mut().for_each(|(key, peer)| peer.is_distant = is_distant(*key));
    }

    /// Records a claim that blocks exist up to `height`. `peer` is `None` if the source of the claim is
    /// unknown.
    pub(super) fn note_claim(&mut self, peer: Option<NetworkKey>, height: Height, now: Instant) {
        if let Some(key) = peer {
            // The peer may have only just connected.
            self.peers.entry(key).or_insert_with(|| Peer::new(now));
        }
        let these = self.peers.iter_mut().filter(|(key, _)| peer.is_none_or(|peer| peer == **key));
        these.for_each(|(_, peer)| peer.note_claim(height));
    }

    /// Records the start of a new epoch, in which blocks that could not be verified before may be requested
    /// again.
    pub(super) fn epoch_began(&mut self) {
        self.peers.values_mut().for_each(Peer::may_have_more);
    }

    /// Records the committed tip, and returns whether it has advanced.
    pub(super) fn committed(&mut self, tip: Height, now: Instant) -> bool {
        let is_new = tip > self.tip;
        if is_new {
            self.tip = tip;
            self.handed = self.handed.max(tip);
            self.waiting = self.waiting.split_off(&tip.next());
            self.again = (now + AGAIN_AFTER, AGAIN_AFTER);
        }
        is_new
    }

    /// Checks whether there may be blocks above the tip to fetch.
    pub(super) fn wants(&self) -> bool {
        self.highest() > self.tip
    }

    /// Returns the highest height that any peer claims. A false claim costs only a few small requests.
    fn highest(&self) -> Height {
        let claimed =
            self.peers.values().filter(|peer| peer.connected).filter_map(|peer| peer.claimed_height);
        claimed.max().unwrap_or_default().max(self.more)
    }

    /// Checks whether the node has been lacking blocks that an honest validator has, for more than a moment.
    pub(super) fn is_behind(&mut self, validators: &[NetworkKey], now: Instant) -> bool {
        let there = validators.iter().filter_map(|key| self.peers.get(key)).filter(|peer| peer.connected);
        let reached =
            reached(there.filter_map(|peer| peer.claimed_height), validators.len()).unwrap_or_default();
        if reached <= self.tip {
            self.behind = None;
            return false;
        }
        let since = *self.behind.get_or_insert(now);
        reached.0 - self.tip.0 >= BEHIND_FROM || now.duration_since(since) >= BEHIND_AFTER
    }

    /// Chooses the next peer and range to request, if any, and records the request as sent.
    pub(super) fn next(&mut self, now: Instant) -> Option<RangeRequest> {
        self.give_up(now);
        let in_time = self.asked.values().filter(|asked| !asked.late);
        let (count, bytes) = in_time.fold((0, 0), |(count, bytes), one| (count + 1, bytes + one.ask.bytes));
        let (from, last) = self.gap()?;
        let room = self.waiting.values().map(|one| one.bytes).sum::<usize>() + bytes < WAITING_BYTES_MAX;
        if count >= ASKED_MAX || !room && from > self.tip.next() {
            return None;
        }
        let free = || {
            let others = self.peers.iter().filter(|(key, _)| !self.asked.contains_key(key));
            others.filter(|(_, peer)| peer.connected && peer.may_have(from, now))
        };
        let best =
            free().filter(|(_, peer)| !peer.is_backing_off(now)).min_by_key(|(_, peer)| peer.rank(from, now));
        // If no request is open, a peer in backoff is better than none.
        let last_resort = || free().filter(|_| count == 0).min_by_key(|(_, peer)| peer.rank(from, now));
        let key = *best.or_else(last_resort)?.0;
        let peer = self.peers.get_mut(&key)?;
        let bytes = peer.ask(now);
        let heights = bytes / self.block_bytes.max(1);
        let wanted = bytes.div_ceil(STRIPE_BYTES).max(heights.div_ceil(ANSWER_BLOCKS_MAX));
        // A peer at the smallest request size has just failed or been slow, so it does not get concurrent requests.
        let (to, stripes) = if peer.is_distant && bytes > START_BYTES {
            let count = wanted.min(STRIPES_MAX);
            // The peer's last blocks are spread over all stripes too.
            let offered = peer
                .claimed_height
                .filter(|claimed_height| *claimed_height >= from)
                .map_or(u64::MAX, |claimed_height| claimed_height.0 - from.0 + 1);
            let heights = heights.clamp(1, count * ANSWER_BLOCKS_MAX) as u64;
            let stripes = Stripes::of(&self.missing(from, heights.min(offered), room), count);
            (stripes.ranges().last()?.1, stripes)
        } else {
            let more = heights.clamp(1, ANSWER_BLOCKS_MAX) as u64 - 1;
            (last.min(Height(from.0 + more)), Stripes::default())
        };
        let ask = RangeRequest { peer: key, from, to, bytes, stripes };
        let until = now + self.request_timeout(bytes);
        self.asked.insert(key, PendingRequest { ask, until, late: false });
        Some(ask)
    }

    /// Returns up to `count` missing heights, and stops at another peer's range. If `spans_gaps`, it passes
    /// over the blocks that are already fetched, because a request for each gap would cost a round trip.
    fn missing(&self, from: Height, count: u64, spans_gaps: bool) -> Vec<Height> {
        let end = (from.0 + count - 1).max(self.tip.0.saturating_add(HEIGHTS_MAX));
        let is_asked = |height: &Height| {
            self.asked.values().any(|asked| !asked.late && (asked.ask.from..=asked.ask.to).contains(height))
        };
        let is_here = |height: &Height| self.waiting.contains_key(height);
        let free = (from.0..=end)
            .map(Height)
            .take_while(|height| !is_asked(height) && (spans_gaps || !is_here(height)));
        free.filter(|height| !is_here(height)).take(count as usize).collect()
    }

    /// Returns the timeout for a request of `bytes` bytes. It is three times the expected transfer time, which allows
    /// for a block that is larger than requested. Its minimum grows with up to three consecutive timeouts, which allows
    /// for a slow local link.
    fn request_timeout(&self, bytes: usize) -> Duration {
        let usual = bytes.max(self.block_bytes) as f64 / self.rate;
        let slow = Duration::from_secs_f64(3.0 * usual).min(LATE_AFTER_AT_MOST);
        slow.max(LATE_AFTER * (1 + self.late.min(3)))
    }

    /// Releases the ranges of overdue requests, so that other peers can be asked. A late response is still
    /// accepted.
    fn give_up(&mut self, now: Instant) {
        for (key, asked) in self.asked.iter_mut().filter(|(_, asked)| !asked.late && asked.until <= now) {
            asked.late = true;
            self.late += 1;
            if let Some(peer) = self.peers.get_mut(key) {
                peer.strike(now, 1);
            }
        }
    }

    /// Returns the lowest range of heights that are neither fetched nor requested.
    fn gap(&self) -> Option<(Height, Height)> {
        let end = self.highest().min(Height(self.tip.0.saturating_add(HEIGHTS_MAX)));
        let ranges =
            || self.asked.values().filter(|asked| !asked.late).map(|asked| (asked.ask.from, asked.ask.to));
        let mut from = self.tip.next();
        while from <= end {
            if let Some((_, to)) = ranges().find(|(first, last)| (*first..=*last).contains(&from)) {
                from = to.next();
            } else if let Some(last) = self.here_up_to(from) {
                from = last.next();
            } else {
                let asked = ranges().map(|(first, _)| first).filter(|first| *first > from);
                let waiting = self.waiting.range(from..).next().map(|(height, _)| *height);
                // The range may end above the highest claim, because a peer may have committed more blocks since.
                let next = asked.chain(waiting).min().unwrap_or(Height(u64::MAX));
                return Some((from, next.previous()));
            }
        }
        None
    }

    /// Returns the last height of the unbroken run of fetched blocks that starts at `from`.
    fn here_up_to(&self, from: Height) -> Option<Height> {
        let heights = self.waiting.range(from..).map(|(height, _)| *height).zip(from.0..);
        heights.take_while(|(height, next)| height.0 == *next).last().map(|(height, _)| height)
    }

    /// Processes the result of a range request.
    pub(super) fn answered(&mut self, answer: Answer<B>, now: Instant) {
        let Answer { ask, blocks, beyond, bytes, later_epoch, took } = answer;
        let late = self.asked.remove(&ask.peer).is_some_and(|asked| asked.late);
        let Some(peer) = self.peers.get_mut(&ask.peer) else { return };
        let blocks = match blocks {
            Ok(blocks) => blocks,
            Err(Fault::None) => return peer.lacks(Height::ZERO, now),
            // The peer already got a strike when the request timed out.
            Err(Fault::Silent) if late => return,
            Err(Fault::Silent) => return peer.strike(now, 1),
            // An invalid response counts as four failures.
            Err(Fault::Wrong) => return peer.strike(now, 4),
        };
        let count = blocks.len();
        let next = Height(ask.from.0.saturating_add(count as u64));
        let filled = next > ask.to || bytes >= ask.bytes;
        peer.answered(now, bytes, took, filled, late);
        if filled {
            self.more = next;
        } else {
            self.more = if later_epoch { next } else { Height::ZERO };
            peer.lacks(next, now);
        }
        if count == 0 {
            if !later_epoch && peer.claimed_height >= Some(next) {
                // The peer does not have the blocks that it claimed.
                peer.claimed_height = None;
                peer.strike(now, 1);
            }
            return;
        }
        self.late = 0;
        self.block_bytes = bytes / (count + beyond.len());
        // A slow peer cannot push the estimate below what the fastest peer delivers.
        if filled {
            let rate = bytes as f64 / took.as_secs_f64().max(0.001);
            self.rate = if self.rate.is_finite() { rate.max(self.rate * 0.9) } else { rate };
        }
        let first = (ask.from.0..=ask.to.0).map(Height).zip(blocks);
        for (height, block) in first.chain(beyond).filter(|(height, _)| *height > self.tip) {
            self.waiting.entry(height).or_insert(Waiting { block, bytes: self.block_bytes });
        }
    }

    /// Returns the number of fetched blocks above the tip.
    #[cfg(test)]
    pub(super) fn fetched(&self) -> usize {
        self.waiting.len()
    }

    /// Returns the next blocks that the consensus core has room for, in order. Blocks that the core has not
    /// committed for a long time are returned again, as clones that take no extra memory.
    pub(super) fn next_blocks(&mut self, now: Instant) -> Vec<B> {
        let (at, after) = self.again;
        if self.handed == self.tip {
            self.again = (now + AGAIN_AFTER, AGAIN_AFTER);
        } else if at <= now {
            self.handed = self.tip;
            self.again = (now + 2 * after, 2 * after);
        }
        let had = self.waiting.range(..=self.handed);
        let mut bytes: usize = had.map(|(_, one)| one.bytes).sum();
        let mut handed = Vec::new();
        while let Some(one) = self.waiting.get(&self.handed.next())
            && self.handed.0 < self.tip.0 + AHEAD_MAX
            && (bytes == 0 || bytes + one.bytes <= HANDED_BYTES_MAX)
        {
            bytes += one.bytes;
            self.handed = self.handed.next();
            handed.push(one.block.clone());
        }
        handed
    }
}
