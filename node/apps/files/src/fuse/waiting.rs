//! FUSE requests that may wait for the validators to commit a change. Each runs on its own thread, so that
//! reads go on, and can be answered early with an error.
//!
//! An early answer does not stop the work, so its change may still be committed.

use super::Mount;
use crate::threads::spawn_on_pool;
use fuser::{
    Errno, ReplyAttr, ReplyCreate, ReplyEmpty, ReplyEntry, ReplyOpen, ReplyWrite, Request, RequestId,
};
use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// The age from which a waiting request fails with a timeout if it blocks another program. The kernel locks a
/// directory while a change to its entries is pending.
const BLOCKING_TIMEOUT: Duration = Duration::from_secs(4);
/// The bits of SIGHUP, SIGINT, SIGQUIT, SIGKILL and SIGTERM in a signal mask.
const ENDING_SIGNALS: u64 = 1 | 1 << 1 | 1 << 2 | 1 << 8 | 1 << 14;

/// A reply that can carry an error.
pub(super) trait ErrorReply: Send + 'static {
    fn refuse(self, errno: Errno);
}

macro_rules! refuse {
    ($($reply:ty),*) => {
        $(impl ErrorReply for $reply {
            fn refuse(self, errno: Errno) {
                self.error(errno);
            }
        })*
    };
}
refuse!(ReplyAttr, ReplyCreate, ReplyEmpty, ReplyEntry, ReplyOpen, ReplyWrite);

/// A request that has not been answered yet.
pub(super) struct Waiter {
    began: Instant,
    process: u32,
    /// The inodes that the kernel keeps locked for this request.
    locked: Vec<u64>,
    blocks_others: AtomicBool,
    is_interrupted: AtomicBool,
    refuse: Box<dyn Fn(Errno) + Send + Sync>,
}

impl Waiter {
    pub(super) fn is_interrupted(&self) -> bool {
        self.is_interrupted.load(Ordering::Relaxed)
    }

    /// Checks whether the signal that interrupted the process is meant to end it. Other signals must not fail a write.
    fn is_being_terminated(&self) -> bool {
        let Ok(status) = std::fs::read_to_string(format!("/proc/{}/status", self.process)) else {
            return true;
        };
        let masks = status
            .lines()
            .filter_map(|line| line.strip_prefix("SigPnd:").or_else(|| line.strip_prefix("ShdPnd:")));
        masks
            .filter_map(|mask| u64::from_str_radix(mask.trim(), 16).ok())
            .any(|mask| mask & ENDING_SIGNALS != 0)
    }
}

#[derive(Default)]
pub(super) struct Waiting(Mutex<HashMap<RequestId, Arc<Waiter>>>);

impl Waiting {
    /// Marks a waiting request as interrupted by a signal. Returns false if no request with this id is
    /// waiting.
    pub(super) fn interrupt(&self, id: RequestId) -> bool {
        self.0
            .lock()
            .get(&id)
            .inspect(|waiter| waiter.is_interrupted.store(true, Ordering::Relaxed))
            .is_some()
    }

    /// Records that a process is about to use a directory, so that the requests which hold its lock are
    /// blocking it.
    pub(super) fn directory_needed(&self, directory: u64) {
        let all = self.0.lock();
        let blocking = all.values().filter(|waiter| waiter.locked.contains(&directory));
        blocking.for_each(|waiter| waiter.blocks_others.store(true, Ordering::Relaxed));
    }

    /// Fails the waiting requests whose process is being terminated, and those that have blocked a directory
    /// for too long.
    pub(super) fn fail_stuck(&self) {
        let all: Vec<_> = self.0.lock().values().cloned().collect();
        for waiter in all {
            let has_blocked_too_long =
                waiter.blocks_others.load(Ordering::Relaxed) && waiter.began.elapsed() >= BLOCKING_TIMEOUT;
            if has_blocked_too_long || (waiter.is_interrupted() && waiter.is_being_terminated()) {
                (waiter.refuse)(Errno::ETIMEDOUT);
            }
        }
    }
}

impl Mount {
    /// Runs `work` on another thread, and passes its result to `answer` unless the request was answered early
    /// with an error.
    pub(super) fn defer<R: ErrorReply, T>(
        self: &Arc<Self>,
        request: &Request,
        locked: &[u64],
        reply: R,
        work: impl FnOnce(&Self, &Waiter) -> Result<T, Errno> + Send + 'static,
        answer: impl FnOnce(&Self, R, T) + Send + 'static,
    ) {
        let mount = Arc::clone(self);
        let id = request.request_id();
        let reply = Arc::new(Mutex::new(Some(reply)));
        let early = Arc::clone(&reply);
        let waiter = Arc::new(Waiter {
            began: Instant::now(),
            process: request.pid(),
            locked: locked.to_vec(),
            blocks_others: false.into(),
            is_interrupted: false.into(),
            refuse: Box::new(move |errno| {
                early.lock().take().into_iter().for_each(|reply| reply.refuse(errno))
            }),
        });
        self.waiting.0.lock().insert(id, Arc::clone(&waiter));
        spawn_on_pool(move || {
            let outcome = work(&mount, &waiter);
            mount.waiting.0.lock().remove(&id);
            let reply = reply.lock().take();
            match (reply, outcome) {
                (Some(reply), Ok(value)) => answer(&mount, reply, value),
                (Some(reply), Err(errno)) => reply.refuse(errno),
                (None, _) => {}
            }
        });
    }
}
