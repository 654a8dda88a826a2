//! [`Parallel`], through which a caller lets this crate use several threads.
//!
//! This crate starts no threads, because it also runs in browsers.

/// A way to run independent jobs.
pub trait Parallel {
    /// Calls `job` once for each item, in any order and on any threads, and returns the results in the order of the items.
    fn map<T: Sync, R: Send>(&self, items: &[T], job: impl Fn(&T) -> R + Sync + Send) -> Vec<R>;
}
