//! The main loop of the vault's worker thread, which owns the vault's database, and the jobs that other tasks
//! give it.

use super::Worker;
use crate::error::{Result, VaultError};
use tokio::sync::{mpsc, oneshot};

/// Maximum number of jobs that share one transaction of the vault's database and its sync to disk.
const ROUND_JOBS_MAX: usize = 256;

/// A request to the worker, the thread that owns the vault's database.
pub(crate) enum Message {
    Job(Job),
    /// Applies new blocks, and does the periodic deletions and integrity checks that are due.
    Tick,
    Stop,
}

/// Sends a job's result, or the error with which its transaction failed.
type Reply = Box<dyn FnOnce(Option<&VaultError>) + Send>;
/// A closure that runs a job on the vault's database thread. It returns the job's reply, and any storage
/// error, which fails the whole database transaction.
type Work = Box<dyn FnOnce(&mut Worker) -> (Reply, Option<VaultError>) + Send>;

/// A function that runs on the worker's thread, which owns the vault's database.
pub(crate) struct Job {
    /// Whether the job's changes must be on disk before its result is sent.
    durable: bool,
    work: Work,
}

impl Job {
    /// Creates a job, and the receiver of its result.
    pub(crate) fn new<T: Send + 'static>(
        durable: bool,
        work: impl FnOnce(&mut Worker) -> Result<T> + Send + 'static,
    ) -> (Self, oneshot::Receiver<Result<T>>) {
        let (sender, receiver) = oneshot::channel();
        let work = move |worker: &mut Worker| {
            let result = work(worker);
            let failure =
                result.as_ref().err().filter(|error| matches!(error, VaultError::Storage(_))).cloned();
            let reply = move |failure: Option<&VaultError>| {
                drop(sender.send(failure.map_or(result, |failure| Err(failure.clone()))));
            };
            (Box::new(reply) as Reply, failure)
        };
        (Self { durable, work: Box::new(work) }, receiver)
    }
}

impl Worker {
    /// Runs the main loop of the vault's database thread (the worker) until it receives a stop message, or the
    /// receiver of `owner` is dropped. It blocks on the disk, so a node gives it a thread of its own.
    pub(crate) async fn run(mut self, mut messages: mpsc::Receiver<Message>, owner: &oneshot::Sender<()>) {
        let mut has_more = true;
        while !owner.is_closed() {
            let mut batch = Vec::new();
            if has_more {
                batch.extend(std::iter::from_fn(|| messages.try_recv().ok()).take(ROUND_JOBS_MAX));
            } else if messages.recv_many(&mut batch, ROUND_JOBS_MAX).await == 0 {
                return;
            }
            let mut jobs = Vec::new();
            let mut is_new_second = false;
            for message in batch {
                match message {
                    Message::Job(job) => jobs.push(job),
                    Message::Tick => is_new_second |= self.maintenance.tick(),
                    Message::Stop => return,
                }
            }
            has_more = self.round(jobs, is_new_second) && !messages.is_closed();
        }
    }

    /// Applies new blocks, runs the queued jobs, and does the periodic deletions and integrity checks that
    /// are due. Returns whether more work is waiting.
    fn round(&mut self, jobs: Vec<Job>, is_new_second: bool) -> bool {
        let failed_before = self.failure.clone();
        if is_new_second && self.failure.take().is_some() {
            self.failure = self.transact(true, Self::load).err();
        }
        let mut has_more = self.attempt(Self::follow);
        self.run_jobs(jobs);
        has_more |= self.attempt(|worker| worker.run_maintenance(is_new_second));
        if is_new_second {
            self.publish_metrics();
        }
        match &self.failure {
            Some(error) if failed_before.as_ref() != Some(error) => {
                tracing::error!(%error, "the vault serves nothing until its storage works again. The node keeps running");
            }
            None if failed_before.is_some() => tracing::info!("the vault's storage works again"),
            _ => {}
        }
        has_more && self.failure.is_none()
    }

    /// Runs one part of the vault's main loop unless the storage has already failed, and records the error if
    /// that part fails.
    fn attempt(&mut self, step: impl FnOnce(&mut Self) -> Result<bool>) -> bool {
        self.failure.is_none() && step(self).map_err(|error| self.failure = Some(error)).unwrap_or(false)
    }

    fn run_jobs(&mut self, jobs: Vec<Job>) {
        if jobs.is_empty() {
            return;
        }
        if self.failure.is_none() {
            self.failure = self.store.begin(jobs.iter().any(|job| job.durable)).err();
        }
        // After a failure, `ready` keeps every job from using the store.
        let was_working = self.failure.is_none();
        let mut replies = Vec::with_capacity(jobs.len());
        for job in jobs {
            let (reply, failure) = (job.work)(self);
            self.failure = self.failure.take().or(failure);
            replies.push(reply);
        }
        if was_working {
            self.failure = self.failure.take().or_else(|| self.store.commit().err());
        }
        let failure = self.failure.as_ref().filter(|_| was_working).inspect(|_| self.store.roll_back());
        replies.into_iter().for_each(|reply| reply(failure));
    }
}
