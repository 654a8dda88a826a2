//! [`Workers`], the threads among which the independent parts of a block's work are divided.

use crate::error::LedgerError;
use quorate_types::parallel::Parallel;
use rayon::iter::{IntoParallelRefIterator, ParallelIterator};
use rayon::{ThreadPool, ThreadPoolBuilder};
use std::sync::Arc;

/// The number of entries or receipts from which hashing them on the workers saves more time than waking the workers costs.
pub(crate) const PARALLEL_FROM: usize = 256;

/// A pool of threads that compute hashes and subtrees. Results do not depend on their number (rule R63 in
/// `docs/internals/protocol.md`).
///
/// The default has no threads, and runs all jobs on the calling thread. Clones share the threads.
#[derive(Clone, Debug, Default)]
pub struct Workers(Option<Arc<ThreadPool>>);

impl Workers {
    /// Starts `count` threads, or none if `count` is below 2.
    ///
    /// # Errors
    /// Fails if the operating system cannot start a thread.
    pub fn start(count: usize) -> Result<Self, LedgerError> {
        if count < 2 {
            return Ok(Self::default());
        }
        let pool = ThreadPoolBuilder::new().num_threads(count).thread_name(|index| format!("block-{index}"));
        let failed = |error| LedgerError::Failed(format!("cannot start a worker thread: {error}"));
        Ok(Self(Some(Arc::new(pool.build().map_err(failed)?))))
    }

    /// Returns the number of jobs that can run at the same time.
    #[must_use]
    pub fn count(&self) -> usize {
        self.0.as_ref().map_or(1, |pool| pool.current_num_threads())
    }

    /// Returns these workers for a job with many items, and no threads for a job with few.
    pub(crate) fn for_items(&self, count: usize) -> Self {
        if count < PARALLEL_FROM { Self::default() } else { self.clone() }
    }

    /// Runs `job` on a worker while the calling thread runs `own`, and returns both results.
    pub(crate) fn join<A: Default + Send, B>(
        &self,
        job: impl FnOnce() -> A + Send,
        own: impl FnOnce() -> B,
    ) -> (A, B) {
        let Some(pool) = &self.0 else { return (job(), own()) };
        let mut result = A::default();
        let own = pool.in_place_scope(|scope| {
            scope.spawn(|_| result = job());
            own()
        });
        (result, own)
    }
}

impl Parallel for Workers {
    fn map<T: Sync, R: Send>(&self, items: &[T], job: impl Fn(&T) -> R + Sync + Send) -> Vec<R> {
        match &self.0 {
            Some(pool) if items.len() > 1 => pool.install(|| items.par_iter().map(job).collect()),
            _ => items.iter().map(job).collect(),
        }
    }
}
