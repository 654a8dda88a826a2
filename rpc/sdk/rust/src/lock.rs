//! Locks the state that a client's calls share.

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Locks a mutex. No lock in this crate is held across an `await`.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
