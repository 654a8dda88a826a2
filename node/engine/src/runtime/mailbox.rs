//! A queue of jobs for a thread, with a shortcut for small jobs.
//!
//! Waking a thread costs about as much as a small job. If the thread is idle, a sender can therefore do such a job itself.
//! Each sender's jobs are done in the order in which it sent them, and never two jobs at once.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, SendError, Sender, channel};
use std::sync::{Arc, Mutex, Weak};
use tokio::sync::oneshot;

/// The state that a mailbox's jobs work on.
pub(crate) trait Recipient<J>: Send {
    /// Returns whether the job is small enough to be done by its sender.
    fn is_small(&self, job: &J) -> bool;

    /// Does a job on the sender's thread. It may return another job for the recipient's own thread.
    fn work_for_sender(&mut self, job: J) -> Option<J>;
}

/// The sending end of a thread's job queue. The senders must bound the number of their jobs.
#[derive(derive_more::Debug)]
pub(crate) struct Mailbox<J> {
    #[debug(skip)]
    jobs: Sender<J>,
    /// The jobs that were sent and are not finished.
    unfinished: Arc<AtomicUsize>,
    #[debug(skip)]
    recipient: Option<Weak<Mutex<dyn Recipient<J>>>>,
}

impl<J> Clone for Mailbox<J> {
    fn clone(&self) -> Self {
        Self {
            jobs: self.jobs.clone(),
            unfinished: self.unfinished.clone(),
            recipient: self.recipient.clone(),
        }
    }
}

impl<J> Mailbox<J> {
    /// Creates a mailbox without a recipient, which queues every job.
    pub(crate) fn channel() -> (Self, Receiver<J>) {
        let (jobs, queue) = channel();
        (Self { jobs, unfinished: Arc::default(), recipient: None }, queue)
    }

    /// Lets senders do small jobs on this recipient. Its thread must call the returned function after each queued job.
    pub(crate) fn attach<R>(&mut self, recipient: &Arc<Mutex<R>>) -> impl Fn() + use<J, R>
    where
        R: Recipient<J> + 'static,
    {
        self.recipient = Some(Arc::<Mutex<R>>::downgrade(recipient));
        let unfinished = Arc::clone(&self.unfinished);
        move || {
            unfinished.fetch_sub(1, Ordering::SeqCst);
        }
    }

    /// Queues a job. It fails if the recipient's thread has ended.
    pub(crate) fn send(&self, job: J) -> Result<(), SendError<()>> {
        self.unfinished.fetch_add(1, Ordering::SeqCst);
        self.jobs.send(job).map_err(|_| SendError(()))
    }

    /// Queues a job that sends a response, and returns the receiver of that response. It fails if the recipient's thread has ended.
    pub(crate) fn ask<T>(&self, job: impl FnOnce(oneshot::Sender<T>) -> J) -> oneshot::Receiver<T> {
        let (answer, answered) = oneshot::channel();
        let _ = self.send(job(answer));
        answered
    }

    /// Does a small job at once if the recipient is idle, and otherwise queues the job. Do not call it from an asynchronous
    /// task, because a job may wait for the disk.
    pub(crate) fn send_or_do(&self, job: J) {
        let is_idle = self.unfinished.load(Ordering::SeqCst) == 0;
        let recipient = self.recipient.as_ref().filter(|_| is_idle).and_then(Weak::upgrade);
        let left = match recipient.as_ref().and_then(|recipient| recipient.try_lock().ok()) {
            Some(mut recipient) if recipient.is_small(&job) => recipient.work_for_sender(job),
            _ => Some(job),
        };
        if let Some(job) = left {
            // Without the recipient's thread, the node is stopping.
            let _ = self.send(job);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Recipient<u32> for Vec<u32> {
        fn is_small(&self, job: &u32) -> bool {
            *job < 100
        }

        fn work_for_sender(&mut self, job: u32) -> Option<u32> {
            self.push(job);
            None
        }
    }

    #[test]
    fn a_small_job_overtakes_neither_a_queued_job_nor_a_running_one() {
        let (mut mailbox, queue) = Mailbox::channel();
        let done = Arc::new(Mutex::new(Vec::new()));
        let finished = mailbox.attach(&done);
        [1, 100, 2].into_iter().for_each(|job| mailbox.send_or_do(job));
        assert_eq!(queue.try_iter().inspect(|_| finished()).collect::<Vec<_>>(), [100, 2]);
        mailbox.send_or_do(3);
        let running = done.lock().unwrap();
        mailbox.send_or_do(4);
        assert_eq!((&running[..], queue.try_recv()), (&[1, 3][..], Ok(4)));
    }
}
