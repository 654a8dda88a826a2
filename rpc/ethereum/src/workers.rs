//! A few low-priority threads for expensive requests, so that clients cannot take the CPU from consensus.

use crate::error::{Error, Result};
use crate::metrics::PoolMetrics;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// Maximum number of jobs that wait for a thread of one pool.
const QUEUED_JOBS_MAX: usize = 256;

type Job = Box<dyn FnOnce() + Send>;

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
            ));
        }
        Ok(())
    }
}

/// A pool of threads with a bounded queue. The threads end when it is dropped.
#[derive(Debug)]
pub(crate) struct Workers {
    queue: SyncSender<Job>,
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
        let (queue, jobs) = sync_channel(QUEUED_JOBS_MAX);
        let jobs = Arc::new(Mutex::new(jobs));
        for _ in 0..threads {
            let jobs = Arc::clone(&jobs);
            std::thread::Builder::new().name(name.to_owned()).spawn(move || work(&jobs))?;
        }
        Ok(Self { queue, time_limit, metrics })
    }

    /// Queues a job and waits for its result. The job is skipped if this future is dropped before it starts.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        job: impl FnOnce(Deadline) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        let (sender, result) = oneshot::channel();
        let (deadline, metrics) = (Deadline::after(self.time_limit), self.metrics.clone());
        let job = move || {
            let began = Instant::now();
            let run = AssertUnwindSafe(|| deadline.check().and_then(|()| job(deadline)));
            let result = (!sender.is_closed()).then(|| catch_unwind(run));
            metrics.busy_seconds.inc_by(began.elapsed().as_secs_f64());
            metrics.jobs.dec();
            if let Some(result) = result {
                let result = result.unwrap_or_else(|_| Err(Error::internal("a job panicked")));
                metrics.refused.inc_by((result.is_err() && deadline.has_passed()).into());
                let _ = sender.send(result);
            }
        };
        self.metrics.jobs.inc();
        if self.queue.try_send(Box::new(job)).is_err() {
            self.metrics.jobs.dec();
            self.metrics.refused.inc();
            return Err(Error::limit(
                "too many calls or log queries are waiting on this node. Retry shortly",
            ));
        }
        result.await.map_err(|_| Error::stopping())?
    }
}

fn work(jobs: &Mutex<Receiver<Job>>) {
    // Only Linux has a priority for each thread. The lowest priority would be harmful, because these threads briefly
    // hold locks of the ledger that the executor needs.
    #[cfg(target_os = "linux")]
    let _ = rustix::process::nice(10);
    loop {
        let Ok(job) = jobs.lock().unwrap_or_else(PoisonError::into_inner).recv() else { return };
        job();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::metrics::Metrics;
    use futures::FutureExt;

    fn workers(time_limit: Duration) -> Workers {
        Workers::start("test", 1, time_limit, Metrics::default().pool("test")).unwrap()
    }

    #[tokio::test]
    async fn jobs_beyond_the_queue_are_rejected_and_the_queued_ones_run() {
        let workers = workers(Duration::from_secs(3_600));
        let ((started, has_started), (release, released)) = (oneshot::channel(), sync_channel::<()>(0));
        let mut first =
            Box::pin(workers.run(move |_| Ok(started.send(()).is_ok() && released.recv().is_err())));
        assert!((&mut first).now_or_never().is_none());
        has_started.await.unwrap();
        let mut queued: Vec<_> = (0..QUEUED_JOBS_MAX).map(|_| Box::pin(workers.run(|_| Ok(7)))).collect();
        assert!(queued.iter_mut().all(|job| job.now_or_never().is_none()));
        assert!(workers.run(|_| Ok(7)).await.unwrap_err().message.starts_with("too many calls"));
        drop(release);
        for job in queued {
            assert_eq!(job.await, Ok(7));
        }
        assert_eq!((workers.metrics.jobs.get(), workers.metrics.refused.get()), (0, 1));
    }

    #[tokio::test]
    async fn a_job_does_not_start_after_its_deadline() {
        let error = workers(Duration::ZERO).run(|_| Ok(())).await.unwrap_err();
        assert!(error.message.starts_with("execution aborted (timeout)"));
    }
}
