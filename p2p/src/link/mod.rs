//! Measures each connection, and paces bulk data so that votes do not wait behind it.
//!
//! ```text
//!   votes, pings, short requests ─────────────────────┐
//!                                                     ├─► Yamux ─► count bytes ─► Noise ─► TCP
//!   gossip, long responses ──► wait for the window ───┘                  │
//!                                      ▲                                 ▼
//!                                      └───────── acknowledgements from the peer
//! ```
//!
//! If a peer sends no acknowledgements, its connection is neither measured nor paced.

pub(crate) mod acknowledgements;
pub(crate) mod transport;
mod window;

use parking_lot::Mutex;
use std::task::{Context, Poll, Waker};
use std::time::{Duration, Instant, UNIX_EPOCH};
use tokio::sync::Notify;
use window::{Ack, Window};

/// The number of received bytes after which a receiver acknowledges without waiting for its timer.
const ACK_BYTES: u64 = 8 * 1024;
/// The number of received bytes after which a local connection (one with a very short round trip) is
/// acknowledged. It is below the smallest send window, because the sender may not regard the connection as
/// local.
const LOCAL_ACK_BYTES: u64 = 28 * 1024;
/// The minimum number of bytes that a writer may write once the connection's send window has any room, which
/// avoids tiny frames.
const GRANT_BYTES: u64 = 4 * 1024;
/// The time for which gossip that is published but not yet written (*promised*) counts against the send window.
/// After it, that gossip is assumed to be dropped.
const PROMISE_LASTS: Duration = Duration::from_millis(100);
/// A connection counts as saturated for this long after a writer has waited for room in the send window.
/// Gossip advertises a batch for as long.
const SATURATED_FOR: Duration = Duration::from_millis(1_500);
/// A connection is stalled if no acknowledgement has arrived for this long, plus its round trip.
const STALLED_AFTER: Duration = Duration::from_millis(1_500);
/// The shortest interval over which throughput is measured.
const RATE_INTERVAL: Duration = Duration::from_millis(900);

/// The measurements of the connection to one peer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Link {
    /// The smoothed round trip, including the time in queues.
    pub round_trip: Duration,
    /// The shortest round trip of the last ten to twenty seconds.
    pub base_round_trip: Duration,
    /// The smoothed time that bytes wait in queues on their way to the peer.
    pub queue_delay: Duration,
    /// The bytes that are published or sent, and that the peer has not acknowledged.
    pub outstanding_bytes: u64,
    /// The number of outstanding bytes above which bulk data waits.
    pub window_bytes: u64,
    /// The bytes sent per second, over about a second.
    pub sent_per_second: u64,
    /// The bytes received per second, over about a second.
    pub received_per_second: u64,
    /// Whether bulk data has recently had to wait for room in the send window.
    pub is_saturated: bool,
    /// The time since the peer's last acknowledgement. A peer sends at least two per second.
    pub silent_for: Duration,
    /// Whether the peer has stopped acknowledging the bytes that it receives.
    pub is_stalled: bool,
}

/// The byte counters and send window of one connection, which its socket, its streams and its tasks share.
#[derive(Debug)]
pub(crate) struct Meter {
    state: Mutex<State>,
    /// Wakes the task that sends acknowledgements.
    ack_due: Notify,
}

/// The contents of a [`Meter`]. Byte offsets count from the start of the connection.
#[derive(Debug)]
struct State {
    began: Instant,
    window: Window,
    /// The time of the peer's last acknowledgement. A connection without acknowledgements is not paced.
    acknowledged_at: Option<Instant>,
    /// The connection's byte offset after all data in Yamux's buffers has been written.
    granted: u64,
    /// The connection's byte offset after all published gossip has been written, and the time of publication.
    promised: (u64, Instant),
    /// The tasks that wait for room in the connection's send window. There is at most one per stream.
    waiting: Vec<Waker>,
    waited_at: Option<Instant>,
    /// The number of bytes received on the connection, and the time at which the last one arrived.
    read: (u64, Instant),
    /// The number of received bytes that the last acknowledgement reported to the peer.
    reported: u64,
    /// When throughput was last measured, and the bytes that had been delivered and read by then.
    counted: (Instant, u64, u64),
    /// The bytes per second that were delivered to the peer and read from it, as last measured.
    rates: (u64, u64),
}

impl State {
    fn in_flight(&self) -> u64 {
        self.granted.max(self.window.written) - self.window.acknowledged
    }

    fn outstanding(&self, now: Instant) -> u64 {
        let is_promised = !self.waiting.is_empty() || now < self.promised.1 + PROMISE_LASTS;
        let promised = if is_promised { self.promised.0.saturating_sub(self.window.acknowledged) } else { 0 };
        self.in_flight().max(promised)
    }
}

impl Meter {
    fn new() -> Self {
        let now = Instant::now();
        let state = State {
            began: now,
            window: Window::new(now, UNIX_EPOCH.elapsed().unwrap_or_default()),
            acknowledged_at: None,
            granted: 0,
            promised: (0, now),
            waiting: Vec::new(),
            waited_at: None,
            read: (0, now),
            reported: 0,
            counted: (now, 0, 0),
            rates: (0, 0),
        };
        Self { state: Mutex::new(state), ack_due: Notify::new() }
    }

    /// Returns the connection's measurements, unless the peer sends no acknowledgements.
    pub(crate) fn link(&self) -> Option<Link> {
        let state = self.state.lock();
        let now = Instant::now();
        let window = &state.window;
        let acknowledged_at = state.acknowledged_at?;
        let is_stalled = now > acknowledged_at + STALLED_AFTER + window.round_trip;
        let (sent_per_second, received_per_second) = if is_stalled { (0, 0) } else { state.rates };
        Some(Link {
            round_trip: window.round_trip,
            base_round_trip: window.base_round_trip(),
            queue_delay: window.queue_delay,
            outstanding_bytes: state.outstanding(now),
            window_bytes: window.size(),
            sent_per_second,
            received_per_second,
            is_saturated: !state.waiting.is_empty()
                || state.waited_at.is_some_and(|at| now < at + SATURATED_FOR),
            silent_for: now.saturating_duration_since(acknowledged_at),
            is_stalled,
        })
    }

    /// Counts gossip that has been published and will be written soon against the connection's send window.
    pub(crate) fn promise(&self, bytes: usize) {
        let mut state = self.state.lock();
        let now = Instant::now();
        state.promised = (state.window.acknowledged + state.outstanding(now) + bytes as u64, now);
    }

    /// Returns how many of `wanted` bytes of bulk data may be written now.
    fn poll_room(&self, cx: &Context<'_>, wanted: usize) -> Poll<usize> {
        let mut state = self.state.lock();
        let room = state.window.size().saturating_sub(state.in_flight());
        if state.acknowledged_at.is_none() {
            Poll::Ready(wanted)
        } else if room > 0 {
            Poll::Ready(wanted.min(usize::try_from(room.max(GRANT_BYTES)).unwrap_or(usize::MAX)))
        } else {
            if !state.waiting.iter().any(|waker| waker.will_wake(cx.waker())) {
                state.waiting.push(cx.waker().clone());
            }
            state.waited_at = Some(Instant::now());
            Poll::Pending
        }
    }

    /// Counts against the send window the bulk data that a stream has passed to Yamux.
    fn granted(&self, bytes: usize) {
        let mut state = self.state.lock();
        state.granted = state.granted.max(state.window.written) + bytes as u64;
    }

    fn wrote(&self, bytes: usize) {
        self.state.lock().window.wrote(bytes, Instant::now());
    }

    fn read(&self, bytes: usize) {
        let mut state = self.state.lock();
        state.read = (state.read.0 + bytes as u64, Instant::now());
        if state.read.0 - state.reported >= if state.window.is_local() { LOCAL_ACK_BYTES } else { ACK_BYTES }
        {
            self.ack_due.notify_one();
        }
    }

    /// Returns the next acknowledgement of received bytes for the peer.
    fn report(&self) -> Ack {
        let mut state = self.state.lock();
        let (position, at) = state.read;
        state.reported = position;
        Ack {
            position,
            arrived_us: (at - state.began).as_micros() as u64,
            held_us: at.elapsed().as_micros() as u64,
        }
    }

    /// Processes the peer's acknowledgement. Returns `false` if it is inconsistent with the data
    /// that was sent.
    fn acknowledge(&self, ack: Ack) -> bool {
        let mut state = self.state.lock();
        let now = Instant::now();
        if !state.window.acknowledge(ack, now) {
            return false;
        }
        state.acknowledged_at = Some(now);
        let (since, delivered, read) = state.counted;
        if now >= since + RATE_INTERVAL {
            let rate = |bytes: u64| (bytes as f64 / (now - since).as_secs_f64()) as u64;
            state.rates = (rate(ack.position - delivered), rate(state.read.0 - read));
            state.counted = (now, ack.position, state.read.0);
        }
        state.waiting.drain(..).for_each(Waker::wake);
        true
    }

    /// Stops making writers wait for the send window, because the peer will acknowledge no more data.
    fn release(&self) {
        let mut state = self.state.lock();
        state.acknowledged_at = None;
        state.waiting.drain(..).for_each(Waker::wake);
    }
}
