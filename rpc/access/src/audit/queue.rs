//! The events that wait for the audit log's thread, and the limit on entries about refused clients (*refusals*).
//! A *series* is the log's sequence of files for one kind of event. Each has its own queue, so that events which outsiders
//! can cause do not displace the others.

use super::event::Event;
use super::format::Series;
use std::collections::VecDeque;
use std::net::IpAddr;
use tokio::sync::oneshot;

/// The maximum size of the waiting events of one series.
const WAITING_BYTES_MAX: usize = 16 * 1024 * 1024;
/// The size after which no further event joins a write.
const BATCH_BYTES: usize = 256 * 1024;
/// The maximum number of refusals that get their own entry in one minute.
const REFUSALS_MAX: usize = 60;
/// The maximum number of refusals of one address that get their own entry in one minute.
const ADDRESS_REFUSALS_MAX: usize = 10;

/// An event that is waiting to be written.
#[derive(Debug)]
pub(super) struct Job {
    pub(super) event: Event,
    /// Receives a value once the entry is on disk, if somebody waits for that. It is dropped if the write fails.
    pub(super) written: Option<oneshot::Sender<()>>,
}

/// The waiting events of one series, oldest first.
#[derive(Debug, Default)]
pub(super) struct Queue {
    jobs: VecDeque<Job>,
    bytes: usize,
    /// The number of events that found the queue full, and whose actions happened nevertheless.
    lost: u64,
}

impl Queue {
    /// Adds an event, or drops it if the queue is full.
    pub(super) fn push(&mut self, event: Event, written: Option<oneshot::Sender<()>>) {
        if self.bytes + event.bytes() <= WAITING_BYTES_MAX {
            self.bytes += event.bytes();
            self.jobs.push_back(Job { event, written });
        } else if written.is_none() {
            self.lost += 1;
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.jobs.is_empty()
    }

    /// Removes the events for one write. If events were lost, the last one reports that.
    pub(super) fn take_batch(&mut self) -> Vec<Job> {
        let mut batch = Vec::new();
        let mut bytes = 0;
        while bytes < BATCH_BYTES
            && let Some(job) = self.jobs.pop_front()
        {
            bytes += job.event.bytes();
            batch.push(job);
        }
        self.bytes -= bytes;
        if self.lost > 0 {
            let event = Event::new("entries_lost").with("count", std::mem::take(&mut self.lost));
            batch.push(Job { event, written: None });
        }
        batch
    }

    /// Drops the events for which a request waits, so that the request fails. The others stay until the disk works.
    pub(super) fn fail_waiting(&mut self) {
        self.jobs.retain(|job| job.written.is_none());
        self.bytes = self.jobs.iter().map(|job| job.event.bytes()).sum();
    }
}

/// The state that the audit log's handles share with its thread.
#[derive(Debug, Default)]
pub(super) struct Queues {
    waiting: [Queue; Series::ALL.len()],
    /// The address of each refusal that has got an entry in this minute.
    refused: Vec<Option<IpAddr>>,
    /// The number of refusals in this minute that have got no entry.
    suppressed: u64,
    /// Whether the thread has work that it has not tried yet.
    pub(super) has_news: bool,
    /// Whether the log accepts no more events.
    pub(super) is_closed: bool,
    /// The first series whose last write has failed.
    pub(super) failing: Option<Series>,
    /// Whether a series will soon be unable to grow, for lack of disk space.
    pub(super) is_short_of_space: bool,
    /// Whether the thread has found damage that a power loss does not explain.
    pub(super) is_damaged: bool,
}

impl Queues {
    pub(super) const fn of(&mut self, series: Series) -> &mut Queue {
        &mut self.waiting[series as usize]
    }

    /// Returns whether a refusal may have its own entry. Otherwise it is counted for the minute's summary.
    pub(super) fn admit_refusal(&mut self, address: Option<IpAddr>) -> bool {
        let is_admitted = self.refused.len() < REFUSALS_MAX
            && self.refused.iter().filter(|earlier| **earlier == address).count() < ADDRESS_REFUSALS_MAX;
        if is_admitted {
            self.refused.push(address);
        } else {
            self.suppressed += 1;
        }
        is_admitted
    }

    /// Queues the summary of the refusals that have got no entry, and admits refusals again.
    pub(super) fn end_minute(&mut self) {
        self.refused.clear();
        if self.suppressed > 0 {
            let count = std::mem::take(&mut self.suppressed);
            self.of(Series::Refusals).push(Event::new("refusals_suppressed").with("count", count), None);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_queue_fails_those_who_wait_and_counts_the_other_events() {
        let mut queue = Queue::default();
        let event = Event::new("e");
        let room = WAITING_BYTES_MAX / event.bytes();
        (0..room + 3).for_each(|_| queue.push(event.clone(), None));
        let (written, mut result) = oneshot::channel();
        queue.push(event.clone(), Some(written));
        assert_eq!((queue.jobs.len(), result.try_recv()), (room, Err(oneshot::error::TryRecvError::Closed)));
        let batch = queue.take_batch();
        assert_eq!(batch.len(), BATCH_BYTES / event.bytes() + 1);
        assert_eq!(batch.last().unwrap().event.details, r#","count":3"#);
    }

    #[test]
    fn a_flood_of_refusals_gets_a_few_entries_and_a_summary() {
        let mut queues = Queues::default();
        let mut admitted = |host: u8| {
            (0..100).filter(|_| queues.admit_refusal(Some(IpAddr::from([10, 0, 0, host])))).count()
        };
        assert_eq!(admitted(0), ADDRESS_REFUSALS_MAX);
        assert_eq!((1..10).map(admitted).sum::<usize>(), REFUSALS_MAX - ADDRESS_REFUSALS_MAX);
        queues.end_minute();
        assert_eq!(queues.of(Series::Refusals).take_batch()[0].event.details, r#","count":940"#);
        assert!(queues.admit_refusal(None) && queues.of(Series::Events).is_empty());
    }
}
