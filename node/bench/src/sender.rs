//! One sending connection (a *lane*). It submits all due transactions in one request, and retries temporary rejections.
//!
//! Only one request is in flight at a time. Transactions that become due meanwhile wait for the next request,
//! and that wait counts as latency. If a node does not respond, the lane sends its open (submitted but not
//! yet committed or rejected) transactions to the next node.
//!
//! A *place* is a position in the lane's part of the schedule. It usually carries the signed transaction with the same index.
//!
//! With `--in-flight`, each lane has a sliding window that starts at its oldest open transaction.
//!
//! With `--no-retry`, a rejected transaction takes the lane's next place in the schedule and counts as a new one.
//! Dropping it would leave a gap in its account's nonces.

use crate::rejections::Verdict;
use crate::schedule::Schedule;
use crate::target_network::Node;
use crate::tracker::Tally;
use crate::workload::LaneWork;
use quorate_rpc_client::types::submit::MANY_MAX;
use quorate_rpc_client::{ClientError, Many};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// The maximum size of a submit request in bytes, which is below the node's limit.
const REQUEST_BYTES_MAX: usize = 900 * 1024;
/// The maximum sleep of a sender, which bounds the time until it notices the stop signal.
const SLEEP_MAX: Duration = Duration::from_millis(50);
/// The pause after a node has failed to respond.
const PAUSE: Duration = Duration::from_millis(200);
/// The time between two checks of whether a connection that has reached its `--in-flight` limit may send
/// again.
const WINDOW_PAUSE: Duration = Duration::from_millis(2);

/// A sliding window that limits how many transactions one sending connection has submitted without a final
/// outcome.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Window {
    /// The maximum number of transactions from the oldest one without a final outcome to the newest submitted
    /// one.
    pub(crate) size: usize,
    /// The time after which a sending connection gives up if its window of uncommitted transactions stays
    /// full.
    pub(crate) stall_timeout: Duration,
}

/// One sending connection of the benchmark, with its transactions and schedule.
pub(crate) struct Lane<'a> {
    /// The index of this sending connection (lane).
    pub(crate) number: usize,
    /// The signed transactions that this connection sends.
    pub(crate) work: &'a LaneWork,
    /// The schedule, which gives the time at which each transaction is due.
    pub(crate) schedule: Schedule,
    /// All nodes. The connection's index selects the node to which it sends first.
    pub(crate) nodes: &'a [Node],
    /// The state of each transaction of the run.
    pub(crate) tally: &'a Tally,
    /// When the run starts.
    pub(crate) start: Instant,
    /// The deadline at which the connection stops, even if it has unsent transactions.
    pub(crate) end: Instant,
    /// The limit on transactions that are submitted but not yet committed or rejected, if there is one.
    pub(crate) window: Option<Window>,
    /// Whether a temporary rejection counts as final.
    pub(crate) no_retry: bool,
    /// Set to stop this sending connection immediately.
    pub(crate) stop: &'a AtomicBool,
}

/// The progress of one sending connection.
#[derive(Default)]
struct Progress {
    /// The position in this connection's sequence of the next transaction that has never been submitted.
    next: usize,
    /// The position of the connection's oldest transaction without a final outcome. It is tracked only with
    /// `--in-flight`.
    oldest: usize,
    /// The time since which the connection has been at its `--in-flight` limit of uncommitted transactions.
    full_since: Option<Instant>,
    /// The transactions to retry, as the retry time and the position in the connection's sequence.
    again: BTreeSet<(Instant, usize)>,
    /// The reason for each transaction's last rejection, by transaction number.
    reasons: BTreeMap<usize, String>,
    /// The number of times that the connection has switched to another node.
    failovers: usize,
    /// For each place so far, the position of the signed transaction that it carries.
    carried: Vec<usize>,
    /// The signed transactions that were rejected with `--no-retry`, and have no new place yet.
    spare: BTreeSet<usize>,
    /// The number of signed transactions that have had a place.
    used: usize,
}

impl Lane<'_> {
    /// Sends until every transaction is accepted or permanently rejected, or the deadline has passed. Returns
    /// the reason for each rejection, by transaction number.
    pub(crate) fn run(&self) -> BTreeMap<usize, String> {
        let mut progress = Progress::default();
        let all = self.schedule.of_lane(self.number);
        while progress.next < all || !progress.again.is_empty() {
            let now = Instant::now();
            self.slide_window(&mut progress, now);
            if self.stop.load(Ordering::Relaxed) || now >= self.end || self.is_stuck(&progress, now) {
                break;
            }
            let places = self.due(&mut progress, now);
            if places.is_empty() {
                std::thread::sleep(self.idle_time(&progress, now));
            } else {
                self.send(&mut progress, &places);
            }
        }
        // For a transaction that still waits for a retry, the last response counts.
        for (_, place) in std::mem::take(&mut progress.again) {
            self.tally.refuse(self.schedule.number(self.number, place));
        }
        progress.reasons
    }

    /// Moves the sliding window of in-flight transactions past the transactions that are committed or
    /// rejected.
    fn slide_window(&self, progress: &mut Progress, now: Instant) {
        if self.window.is_none() {
            return;
        }
        let is_open = |place: &usize| self.tally.is_open(self.schedule.number(self.number, *place));
        progress.oldest = (progress.oldest..progress.next).find(is_open).unwrap_or(progress.next);
        progress.full_since = self.is_full(progress).then(|| progress.full_since.unwrap_or(now));
    }

    fn is_full(&self, progress: &Progress) -> bool {
        self.window.is_some_and(|window| progress.next - progress.oldest >= window.size)
    }

    fn is_stuck(&self, progress: &Progress, now: Instant) -> bool {
        let full = self.window.zip(progress.full_since);
        full.is_some_and(|(window, since)| now.saturating_duration_since(since) >= window.stall_timeout)
    }

    fn node(&self, progress: &Progress) -> Option<&Node> {
        self.nodes.get((self.number + progress.failovers) % self.nodes.len().max(1))
    }

    fn due_at(&self, place: usize) -> Instant {
        self.start + self.schedule.due(self.schedule.number(self.number, place))
    }

    /// Returns the time to sleep before checking for due transactions and the stop signal again.
    fn idle_time(&self, progress: &Progress, now: Instant) -> Duration {
        if self.is_full(progress) {
            return WINDOW_PAUSE;
        }
        let all = self.schedule.of_lane(self.number);
        let fresh = (progress.next < all).then(|| self.due_at(progress.next));
        let again = progress.again.first().map(|(when, _)| *when);
        let next = fresh.into_iter().chain(again).min().unwrap_or(self.end);
        next.saturating_duration_since(now).min(SLEEP_MAX)
    }

    /// Returns the positions of the due transactions that fit into one request, with retries first.
    fn due(&self, progress: &mut Progress, now: Instant) -> Vec<usize> {
        let mut places = Vec::new();
        let mut bytes = 0;
        let all = self.schedule.of_lane(self.number);
        loop {
            let again = progress.again.first().copied().filter(|(when, _)| *when <= now);
            let fresh = progress.next < all && !self.is_full(progress) && self.due_at(progress.next) <= now;
            let (place, signed) = match again {
                Some((_, place)) => (place, progress.carried[place]),
                None if fresh => (progress.next, progress.spare.first().copied().unwrap_or(progress.used)),
                None => return places,
            };
            bytes += self.work.encoded_range(signed..signed + 1).len();
            if places.len() == MANY_MAX || (bytes > REQUEST_BYTES_MAX && !places.is_empty()) {
                return places;
            }
            match again {
                Some(entry) => drop(progress.again.remove(&entry)),
                None => self.fill_next_place(progress, signed),
            }
            places.push(place);
        }
    }

    fn fill_next_place(&self, progress: &mut Progress, signed: usize) {
        if progress.spare.pop_first().is_none() {
            progress.used += 1;
        }
        let [transaction, place] = [signed, progress.next].map(|at| self.schedule.number(self.number, at));
        self.tally.reschedule(transaction, place);
        progress.carried.push(signed);
        progress.next += 1;
    }

    fn send(&self, progress: &mut Progress, places: &[usize]) {
        let Some(node) = self.node(progress) else { return };
        let mut list = (places.len() as u32).to_le_bytes().to_vec();
        for place in places {
            let signed = progress.carried[*place];
            list.extend(self.work.encoded_range(signed..signed + 1));
            self.tally.send(self.schedule.number(self.number, *place));
        }
        match node.client.broadcast_many(&list) {
            Ok(answer) => self.handle_response(progress, places, &answer),
            Err(error) => self.handle_failure(progress, places, &error),
        }
    }

    fn handle_response(&self, progress: &mut Progress, places: &[usize], answer: &Many) {
        let now = Instant::now();
        for refused in &answer.refused {
            let Some(place) = places.get(refused.index).copied() else { continue };
            let number = self.schedule.number(self.number, place);
            match Verdict::of(&refused.error) {
                Verdict::Taken => continue,
                Verdict::Again(_) if self.no_retry => {
                    progress.spare.insert(progress.carried[place]);
                    self.tally.refuse(number);
                }
                Verdict::Again(pause) => drop(progress.again.insert((now + pause, place))),
                Verdict::Final => self.tally.refuse(number),
            }
            progress.reasons.insert(number, refused.error.reason().to_owned());
        }
    }

    /// Handles a request that failed as a whole. A busy node is retried later. After any other failure, the
    /// connection resends all its uncommitted transactions to the next node, because the failed node may have
    /// lost them.
    fn handle_failure(&self, progress: &mut Progress, places: &[usize], error: &ClientError) {
        let again = Instant::now() + PAUSE;
        let reason = error.reason().unwrap_or("unreachable").to_owned();
        let busy = reason == "busy";
        let open = |place: &usize| self.tally.is_open(self.schedule.number(self.number, *place));
        let places: Vec<_> = if busy { places.to_vec() } else { (0..progress.next).filter(open).collect() };
        let resent: BTreeSet<_> = places.iter().copied().collect();
        progress.again.retain(|(_, waiting)| !resent.contains(waiting));
        for place in places {
            progress.again.insert((again, place));
            progress.reasons.insert(self.schedule.number(self.number, place), reason.clone());
        }
        if !busy {
            progress.failovers += 1;
            self.tally.fail_over();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const COUNT: u32 = 200;
    /// Ninety transactions of this size, with their length prefixes, fill a request exactly.
    const BYTES: usize = REQUEST_BYTES_MAX / 90 - 4;

    /// Calls `test` with a sending connection (lane) whose transactions become due within one second from its
    /// start.
    fn with_lane(test: impl FnOnce(&Lane<'_>)) {
        let mut work = LaneWork::default();
        (0..COUNT).for_each(|_| work.push(&[0; BYTES]));
        let start = Instant::now() + Duration::from_secs(10);
        test(&Lane {
            number: 0,
            work: &work,
            schedule: Schedule::new(COUNT, Duration::from_secs(1), 1),
            nodes: &[],
            tally: &Tally::new(COUNT as usize),
            start,
            end: start + Duration::from_secs(2),
            window: None,
            no_retry: false,
            stop: &AtomicBool::new(false),
        });
    }

    #[test]
    fn a_window_moves_with_its_oldest_transaction_and_ends_a_lane_that_is_stuck() {
        with_lane(|lane| {
            let stall_timeout = Duration::from_secs(5);
            let lane = Lane { window: Some(Window { size: 3, stall_timeout }), ..*lane };
            let mut progress = Progress::default();
            let mut step = |now| {
                lane.slide_window(&mut progress, now);
                let places = lane.due(&mut progress, now);
                places.iter().for_each(|place| lane.tally.send(*place));
                (places, lane.is_stuck(&progress, now))
            };
            assert_eq!(step(lane.end), (vec![0, 1, 2], false));
            lane.tally.commit(1, true);
            assert_eq!(step(lane.end), (vec![], false));
            lane.tally.refuse(0);
            assert_eq!(step(lane.end + stall_timeout), (vec![3, 4], false));
            assert_eq!(step(lane.end + stall_timeout), (vec![], false));
            assert_eq!(step(lane.end + 2 * stall_timeout), (vec![], true));
        });
    }

    #[test]
    fn without_retries_a_rejected_transaction_takes_the_next_place_and_counts_again() {
        with_lane(|lane| {
            let lane = Lane { no_retry: true, ..*lane };
            let mut progress = Progress::default();
            let first = lane.due(&mut progress, lane.due_at(2));
            first.iter().for_each(|place| lane.tally.send(*place));
            let error = serde_json::json!({ "code": 1007, "message": "", "data": { "reason": "busy", "retry_after": 1 } });
            let answer = serde_json::json!({ "taken": 2, "refused": [{ "index": 1, "error": error }] });
            lane.handle_response(&mut progress, &first, &serde_json::from_value(answer).unwrap());

            assert_eq!(lane.due(&mut progress, lane.due_at(4)), [3, 4]);
            assert_eq!(progress.carried, [0, 1, 2, 1, 3]);
            assert_eq!([0, 1, 2, 3].map(|signed| lane.tally.scheduled_as(signed)), [0, 3, 2, 4]);
            assert_eq!(lane.tally.close(&progress.reasons).rejected["busy"], 1);
        });
    }

    #[test]
    fn due_transactions_are_split_into_requests_of_bounded_size() {
        with_lane(|lane| {
            let mut progress = Progress::default();
            let requests = [(); 4].map(|()| lane.due(&mut progress, lane.end));
            assert_eq!(requests.each_ref().map(Vec::len), [90, 90, 20, 0]);
            assert_eq!(requests.concat(), Vec::from_iter(0..COUNT as usize));
            assert_eq!(lane.work.encoded_range(0..90).len(), REQUEST_BYTES_MAX);
        });
    }

    #[test]
    fn an_idle_lane_wakes_in_time_to_see_the_stop_signal() {
        with_lane(|lane| {
            let idle_time = |before_start| lane.idle_time(&Progress::default(), lane.start - before_start);
            assert_eq!(idle_time(SLEEP_MAX / 2), SLEEP_MAX / 2);
            assert_eq!(idle_time(Duration::from_secs(5)), SLEEP_MAX);
        });
    }
}
