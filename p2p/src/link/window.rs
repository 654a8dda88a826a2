//! Decides how many bytes may be in flight on one connection. It does no I/O, and the caller passes in the time.
//!
//! TCP fills every buffer on its path, and a vote would wait behind all of those bytes. This window keeps the path busy with
//! only a short queue. Like LEDBAT (RFC 6817), it measures the queue as the one-way delay above its minimum. Like FAST TCP, it
//! keeps a constant number of bytes in that queue, so connections that share a bottleneck get equal shares.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// The number of bytes that a connection aims to keep in the bottleneck's queue. This is also the
/// smallest send window.
const QUEUED_BYTES: u64 = 32 * 1024;
/// The send window of a new connection, in bytes.
const INITIAL_BYTES: u64 = 64 * 1024;
/// The smallest send window of a local connection (one with a very short round trip), whose delays come from
/// busy processors and not from queues.
const LOCAL_BYTES: u64 = 512 * 1024;
/// Maximum send window, in bytes. It fills 1 Gbit/s over a round trip of 250 ms.
const WINDOW_BYTES_MAX: u64 = 32 * 1024 * 1024;
/// The round trip time below which a connection counts as local.
const LOCAL_ROUND_TRIP: Duration = Duration::from_millis(1);
/// The variation of the delay that is not treated as a queue, in addition to an eighth of the round trip.
const JITTER: Duration = Duration::from_millis(5);
/// The minimum number of bytes that an acknowledgement must cover to be used for estimating the
/// link's capacity.
const SAMPLE_BYTES: u64 = 4 * 1024;
/// The interval at which the minimum delays are renewed, because routes change and clocks drift.
const PERIOD: Duration = Duration::from_secs(10);
/// The number of unacknowledged writes whose time is remembered.
const WRITES_MAX: usize = 4_096;
/// The interval within which consecutive writes are recorded as one.
const WRITE_SPAN: Duration = Duration::from_micros(250);

/// A receiver's report of the bytes that have arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Ack {
    /// The number of bytes received since the connection began.
    pub(super) position: u64,
    /// The arrival time of the last received byte, in microseconds on the receiver's clock.
    pub(super) arrived_us: u64,
    /// The time from the last byte's arrival until this acknowledgement was sent, in microseconds.
    pub(super) held_us: u64,
}

/// The smallest one-way delay and round trip that were measured within a period.
#[derive(Clone, Copy, Debug)]
struct Minimum {
    /// The smallest one-way delay in microseconds, which includes the unknown offset between the two clocks.
    one_way_us: i128,
    round_trip: Duration,
}

impl Minimum {
    fn least_with(self, other: Option<Self>) -> Self {
        let other = other.unwrap_or(self);
        Self {
            one_way_us: self.one_way_us.min(other.one_way_us),
            round_trip: self.round_trip.min(other.round_trip),
        }
    }
}

/// Returns the time until the current [`PERIOD`] ends, given the time since the start of any earlier one.
fn left_of_period(since_a_start: Duration) -> Duration {
    PERIOD - Duration::from_micros((since_a_start.as_micros() % PERIOD.as_micros()) as u64)
}

/// The send window of one connection. `written` and `acknowledged` count bytes since the connection began.
#[derive(Debug)]
pub(super) struct Window {
    began: Instant,
    pub(super) written: u64,
    pub(super) acknowledged: u64,
    /// The start position and time of each unacknowledged write.
    writes: VecDeque<(u64, Instant)>,
    /// The window's size, before [`Self::size`] applies the lower limit and any draining.
    bytes: u64,
    /// The base delays of the network path, as measured without queueing.
    base: Option<Minimum>,
    /// When the current period of measuring minimum delays ends, and the smallest delays in it.
    period: (Instant, Option<Minimum>),
    /// The time since which the send window is halved to drain the queue, so that the base delays can be
    /// measured again.
    draining: Option<Instant>,
    last_arrival_us: u64,
    /// Recently delivered bytes, and the seconds for which they occupied the bottleneck.
    served: (f64, f64),
    /// The smoothed time that bytes wait in queues on their way to the peer.
    pub(super) queue_delay: Duration,
    /// The smoothed round trip, including queues.
    pub(super) round_trip: Duration,
}

impl Window {
    /// Creates the send window of a new connection.
    ///
    /// Its measurement periods end at multiples of [`PERIOD`] in `unix_time`. All connections that
    /// share a bottleneck then drain together, because none of them could empty its queue alone.
    pub(super) fn new(now: Instant, unix_time: Duration) -> Self {
        Self {
            began: now,
            written: 0,
            acknowledged: 0,
            writes: VecDeque::new(),
            bytes: INITIAL_BYTES,
            base: None,
            period: (now + left_of_period(unix_time), None),
            draining: None,
            last_arrival_us: 0,
            served: (0.0, 0.0),
            queue_delay: Duration::ZERO,
            round_trip: Duration::ZERO,
        }
    }

    /// Returns the round trip time without queueing, or zero before the first measurement.
    pub(super) fn base_round_trip(&self) -> Duration {
        self.base.map_or(Duration::ZERO, |base| base.round_trip)
    }

    pub(super) fn is_local(&self) -> bool {
        self.base.is_some_and(|base| base.round_trip < LOCAL_ROUND_TRIP)
    }

    /// Returns the number of bytes that may be in flight.
    pub(super) fn size(&self) -> u64 {
        let least = if self.is_local() { LOCAL_BYTES } else { QUEUED_BYTES };
        least.max(if self.draining.is_some() { self.bytes / 2 } else { self.bytes })
    }

    pub(super) fn wrote(&mut self, bytes: usize, now: Instant) {
        if self.writes.back().is_none_or(|(_, at)| now > *at + WRITE_SPAN) {
            if self.writes.len() == WRITES_MAX {
                self.writes.pop_front();
            }
            self.writes.push_back((self.written, now));
        }
        self.written += bytes as u64;
    }

    /// Processes an acknowledgement. Returns `false` if it is inconsistent with the data that was sent.
    pub(super) fn acknowledge(&mut self, ack: Ack, now: Instant) -> bool {
        if !(self.acknowledged..=self.written).contains(&ack.position) {
            return false;
        }
        let was_used = 2 * (self.written - self.acknowledged) >= self.bytes;
        let bytes = ack.position - std::mem::replace(&mut self.acknowledged, ack.position);
        while self.writes.get(1).is_some_and(|(start, _)| *start < ack.position) {
            self.writes.pop_front();
        }
        let Some((_, sent)) =
            self.writes.front().copied().filter(|(start, _)| bytes > 0 && *start < ack.position)
        else {
            return true;
        };
        let sample = Minimum {
            one_way_us: i128::from(ack.arrived_us) - (sent - self.began).as_micros() as i128,
            round_trip: (now - sent).saturating_sub(Duration::from_micros(ack.held_us)),
        };
        let base = self.update_base_delays(sample, sent, now);
        let queued =
            Duration::from_micros(u64::try_from(sample.one_way_us - base.one_way_us).unwrap_or(u64::MAX));
        let queued = queued.min(sample.round_trip);
        // The delays are moving averages. A small sample, as on an idle connection, moves them faster.
        let weight = if bytes < SAMPLE_BYTES { 2 } else { 8 };
        self.queue_delay = (self.queue_delay * (weight - 1) + queued) / weight;
        self.round_trip =
            ((self.round_trip * (weight - 1) + sample.round_trip) / weight).max(base.round_trip);
        // Estimate for how long these bytes occupied the bottleneck: their time in its queue, but at most the time since
        // the previous bytes arrived.
        let since_last =
            ack.arrived_us.saturating_sub(std::mem::replace(&mut self.last_arrival_us, ack.arrived_us));
        if bytes >= SAMPLE_BYTES {
            // If the window was in use, the bottleneck also served other connections meanwhile. Tripling the delay allows
            // for that, so that the estimate is this connection's share of the capacity.
            let busy = if was_used { queued.saturating_mul(3) } else { queued };
            self.resize(bytes, busy.min(Duration::from_micros(since_last)), was_used);
        }
        true
    }

    /// Adds a sample to the minimum delays, and returns them.
    fn update_base_delays(&mut self, sample: Minimum, sent: Instant, now: Instant) -> Minimum {
        let recent = sample.least_with(self.period.1);
        let mut base = sample.least_with(self.base);
        self.period.1 = Some(recent);
        if now >= self.period.0 {
            // If the queue never emptied during the period, drain it before the base delays are renewed. Its delay would
            // otherwise count as part of the path, and the queue would grow without end.
            let is_standing = recent.one_way_us - base.one_way_us > JITTER.as_micros() as i128
                && self.written - self.acknowledged > QUEUED_BYTES;
            let since = if is_standing { Some(*self.draining.get_or_insert(now)) } else { self.draining };
            // Wait for a sample that was sent at least two thirds of a round trip after the draining began.
            if since.is_none_or(|since| sent >= since + self.round_trip * 2 / 3) {
                let ends_at = now + left_of_period(now - self.period.0);
                (base, self.period, self.draining) = (recent, (ends_at, None), None);
            }
        }
        self.base = Some(base);
        base
    }

    /// Moves the send window towards the size that the link's capacity needs. It grows only while it is used,
    /// by a factor of eight per round trip.
    fn resize(&mut self, bytes: u64, busy: Duration, was_used: bool) {
        // Older samples fade out over about one window. Bytes per busy second then estimate the capacity, and the
        // window needs that capacity times the path's round trip.
        let kept = 1.0 - (bytes as f64 / (self.bytes + INITIAL_BYTES) as f64).min(1.0);
        self.served = (self.served.0 * kept + bytes as f64, self.served.1 * kept + busy.as_secs_f64());
        let base = self.base_round_trip();
        // Acknowledgements may wait in a queue of the opposite direction, which this window cannot shorten.
        let path = self.round_trip.saturating_sub(self.queue_delay).max(base) + base / 8 + JITTER;
        let needed = (self.served.0 / self.served.1.max(1e-9) * path.as_secs_f64()) as u64;
        let grown = self.bytes + if was_used { 7 * bytes } else { 0 };
        self.bytes = needed.saturating_add(QUEUED_BYTES).min(grown).min(WINDOW_BYTES_MAX);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CHUNK: u64 = 8 * 1024;

    /// Simulated acknowledgements in transit, with their arrival times.
    type Returning = VecDeque<(Instant, Ack)>;

    /// A simulated bottleneck, shared by connections that always have data to send.
    struct Path {
        now: Instant,
        bytes_per_second: f64,
        free_at: Instant,
        /// Each connection's window, one-way delay and acknowledgements in transit.
        connections: Vec<(Window, Duration, Returning)>,
    }

    impl Path {
        fn new(megabits: f64, delays_ms: &[u64]) -> Self {
            let now = Instant::now();
            let connection =
                |ms: &u64| (Window::new(now, Duration::ZERO), Duration::from_millis(*ms), VecDeque::new());
            Self {
                now,
                bytes_per_second: megabits * 125e3,
                free_at: now,
                connections: delays_ms.iter().map(connection).collect(),
            }
        }

        /// Returns each connection's share of the capacity, and the mean length of the queue.
        fn run(&mut self, seconds: u32) -> (Vec<f64>, Duration) {
            let before: Vec<_> = self.connections.iter().map(|one| one.0.acknowledged).collect();
            let mut queue = Duration::ZERO;
            for _ in 0..seconds * 1_000 {
                self.now += Duration::from_millis(1);
                queue += self.free_at.saturating_duration_since(self.now);
                for (window, delay, acks) in &mut self.connections {
                    while let Some((_, ack)) = acks.pop_front_if(|(at, _)| *at <= self.now) {
                        assert!(window.acknowledge(ack, self.now));
                    }
                    while window.written - window.acknowledged < window.size() {
                        window.wrote(CHUNK as usize, self.now);
                        self.free_at = self.free_at.max(self.now)
                            + Duration::from_secs_f64(CHUNK as f64 / self.bytes_per_second);
                        let arrived_us =
                            (self.free_at + *delay - window.began).as_micros() as u64 + 987_654_321;
                        acks.push_back((
                            self.free_at + 2 * *delay,
                            Ack { position: window.written, arrived_us, held_us: 0 },
                        ));
                    }
                }
            }
            let capacity = self.bytes_per_second * f64::from(seconds);
            let shares = self
                .connections
                .iter()
                .zip(before)
                .map(|(one, before)| (one.0.acknowledged - before) as f64 / capacity);
            (shares.collect(), queue / (seconds * 1_000))
        }
    }

    #[test]
    fn a_connection_fills_its_path_with_a_queue_that_stays_short() {
        for (megabits, delay_ms) in [(2.0, 25), (20.0, 25), (20.0, 150), (100.0, 75), (500.0, 150)] {
            let mut path = Path::new(megabits, &[delay_ms]);
            path.run(3);
            let (shares, queue) = path.run(120);
            let allowed = 15.0 + delay_ms as f64 / 3.0 + 550.0 / megabits;
            assert!(
                shares[0] > 0.88 && (queue.as_millis() as f64) < allowed,
                "{megabits} {delay_ms}: {shares:?} {queue:?}"
            );
        }
    }

    #[test]
    fn connections_share_a_bottleneck_and_its_queue_does_not_creep() {
        let mut path = Path::new(20.0, &[75, 75, 75]);
        path.run(120);
        let (shares, queue) = path.run(60);
        assert!(
            shares.iter().all(|share| *share > 0.25) && queue < Duration::from_millis(140),
            "{shares:?} {queue:?}"
        );
    }

    #[test]
    fn the_window_follows_a_longer_route_and_a_slower_link() {
        let mut path = Path::new(50.0, &[10]);
        path.run(7);
        path.connections[0].1 = Duration::from_millis(150);
        path.run(25);
        assert!(path.run(10).0[0] > 0.85);
        path.bytes_per_second /= 10.0;
        path.run(15);
        let (shares, queue) = path.run(20);
        assert!(shares[0] > 0.85 && queue < Duration::from_millis(200), "{shares:?} {queue:?}");
    }

    #[test]
    fn no_acknowledgement_breaks_the_bounds() {
        let now = Instant::now();
        let mut window = Window::new(now, Duration::ZERO);
        for round in 0..10_000_u64 {
            let now = now + Duration::from_millis(round);
            window.wrote(1 << 24, now);
            let extreme = |bit: u64| if round >> bit & 1 == 1 { u64::MAX } else { 0 };
            let ack = Ack { position: window.written, arrived_us: extreme(0), held_us: extreme(1) };
            assert!(!window.acknowledge(Ack { position: window.written + 1, ..ack }, now));
            assert!(window.acknowledge(ack, now) && !window.acknowledge(Ack { position: 1, ..ack }, now));
            assert!((QUEUED_BYTES..=WINDOW_BYTES_MAX).contains(&window.size()));
        }
        (0..2 * WRITES_MAX as u64).for_each(|ms| window.wrote(1, now + Duration::from_millis(20_000 + ms)));
        assert_eq!(window.writes.len(), WRITES_MAX);
    }
}
