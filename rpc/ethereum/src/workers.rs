//! A few threads for expensive requests, which limits the CPU time that clients can take from consensus. On
//! Linux, the threads also have a low priority.

use crate::error::{Error, Result};
use crate::metrics::PoolMetrics;
use parking_lot::{Condvar, Mutex};
use quorate_rpc::ApiError;
use quorate_types::Rejection;
use std::collections::VecDeque;
use std::net::IpAddr;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// Maximum number of jobs that wait for a thread of one pool. One client can have half of them.
const QUEUED_JOBS_MAX: usize = 256;

type Job = Box<dyn FnOnce() + Send>;

/// Returns the number of threads in a pool.
pub(crate) fn thread_count() -> usize {
    std::thread::available_parallelism().map_or(0, |cores| cores.get() / 2).clamp(2, 8)
}

/// The time at which a job must stop. Jobs check it themselves, because a thread cannot be interrupted.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Deadline(Instant);

impl Deadline {
    pub(crate) fn after(time: Duration) -> Self {
        Self(Instant::now() + time)
    }

    pub(crate) fn has_passed(self) -> bool {
        Instant::now() >= self.0
    }

    pub(crate) fn check(self) -> Result<()> {
        if self.has_passed() {
            return Err(Error::limit(
                "execution aborted (timeout): the request is too expensive, or the node is busy. Retry later",
            )
            .or_native(ApiError::Timeout));
        }
        Ok(())
    }
}

/// The waiting jobs. Clients take turns, so that a job does not wait behind all queued jobs of another
/// client. It can still time out while running jobs occupy the threads.
#[derive(Default)]
struct Waiting {
    clients: VecDeque<(IpAddr, VecDeque<Job>)>,
    is_closed: bool,
}

impl Waiting {
    /// Queues a client's job. Returns `false` if the queue or the client's share of it is full.
    fn push(&mut self, client: IpAddr, job: Job) -> bool {
        if self.clients.iter().map(|(_, jobs)| jobs.len()).sum::<usize>() >= QUEUED_JOBS_MAX {
            return false;
        }
        match self.clients.iter_mut().find(|(known, _)| *known == client) {
            Some((_, jobs)) if jobs.len() >= QUEUED_JOBS_MAX / 2 => return false,
            Some((_, jobs)) => jobs.push_back(job),
            None => self.clients.push_back((client, VecDeque::from([job]))),
        }
        true
    }

    fn pop(&mut self) -> Option<Job> {
        let (client, mut jobs) = self.clients.pop_front()?;
        let job = jobs.pop_front();
        self.clients.extend((!jobs.is_empty()).then_some((client, jobs)));
        job
    }
}

#[derive(Default)]
struct Queue {
    waiting: Mutex<Waiting>,
    changed: Condvar,
}

impl Queue {
    /// Waits for the next job. Returns `None` once the queue is closed and empty.
    fn next(&self) -> Option<Job> {
        let is_idle = |waiting: &mut Waiting| waiting.clients.is_empty() && !waiting.is_closed;
        let mut waiting = self.waiting.lock();
        self.changed.wait_while(&mut waiting, is_idle);
        waiting.pop()
    }
}

/// A pool of threads with a bounded queue. The threads end when it is dropped.
#[derive(derive_more::Debug)]
pub(crate) struct Workers {
    #[debug(skip)]
    queue: Arc<Queue>,
    time_limit: Duration,
    metrics: PoolMetrics,
}

impl Workers {
    /// Starts the threads. The time limit of a job includes its time in the queue.
    pub(crate) fn start(
        name: &str,
        threads: usize,
        time_limit: Duration,
        metrics: PoolMetrics,
    ) -> std::io::Result<Self> {
        let workers = Self { queue: Arc::default(), time_limit, metrics };
        for _ in 0..threads {
            let queue = Arc::clone(&workers.queue);
            std::thread::Builder::new().name(name.to_owned()).spawn(move || work(&queue))?;
        }
        Ok(workers)
    }

    /// Queues a job and waits for its result. The job is skipped if this future is dropped before it starts.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        client: IpAddr,
        job: impl FnOnce(Deadline) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        let (sender, result) = oneshot::channel();
        let deadline = Deadline::after(self.time_limit);
        let metrics = self.metrics.clone();
        let job = move || {
            let started = Instant::now();
            let run = AssertUnwindSafe(|| deadline.check().and_then(|()| job(deadline)));
            let result = (!sender.is_closed()).then(|| catch_unwind(run));
            metrics.busy_seconds.inc_by(started.elapsed().as_secs_f64());
            metrics.jobs.dec();
            if let Some(result) = result {
                let result = result.unwrap_or_else(|_| Err(Error::internal("a job panicked")));
                metrics.refused.inc_by((result.is_err() && deadline.has_passed()).into());
                let _ = sender.send(result);
            }
        };
        self.metrics.jobs.inc();
        if !self.queue.waiting.lock().push(client, Box::new(job)) {
            self.metrics.jobs.dec();
            self.metrics.refused.inc();
            return Err(Error::limit(
                "too many calls, traces or log queries are waiting on this node. Retry shortly",
            )
            .or_native(Rejection::Busy.into()));
        }
        self.queue.changed.notify_one();
        result.await.map_err(|_| Error::stopping())?
    }
}

impl Drop for Workers {
    fn drop(&mut self) {
        self.queue.waiting.lock().is_closed = true;
        self.queue.changed.notify_all();
    }
}

fn work(queue: &Queue) {
    // Only Linux has a priority for each thread. The lowest priority would be harmful, because these threads briefly
    // hold locks of the ledger that the executor needs.
    #[cfg(target_os = "linux")]
    let _ = rustix::process::nice(10);
    while let Some(job) = queue.next() {
        job();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::metrics::Metrics;

    #[test]
    fn a_client_gets_half_of_the_queue_and_clients_take_turns() {
        let mut waiting = Waiting::default();
        let (ran, order) = std::sync::mpsc::channel();
        let mut fill = |client: u8| {
            let job =
                |ran: std::sync::mpsc::Sender<u8>| -> Job { Box::new(move || ran.send(client).unwrap()) };
            (0..QUEUED_JOBS_MAX).filter(|_| waiting.push([10, 0, 0, client].into(), job(ran.clone()))).count()
        };
        assert_eq!([fill(1), fill(2), fill(3)], [QUEUED_JOBS_MAX / 2, QUEUED_JOBS_MAX / 2, 0]);
        std::iter::from_fn(|| waiting.pop()).for_each(|job| job());
        assert_eq!(order.try_iter().collect::<Vec<_>>(), [1, 2].repeat(QUEUED_JOBS_MAX / 2));
    }

    #[tokio::test]
    async fn a_job_does_not_start_after_its_deadline() {
        let workers = Workers::start("test", 1, Duration::ZERO, Metrics::default().pool("test")).unwrap();
        let error = workers.run([10, 0, 0, 1].into(), |_| Ok(())).await.unwrap_err();
        assert!(error.message.starts_with("execution aborted (timeout)"));
        assert_eq!((workers.metrics.jobs.get(), workers.metrics.refused.get()), (0, 1));
    }
}
