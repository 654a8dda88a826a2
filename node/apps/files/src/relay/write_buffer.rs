//! Bounds the memory of all uncommitted file writes in a relay (the process that serves a shared folder).

use crate::error::{FileError, Result};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

const GATHERED_BYTES_MAX: u64 = 512 * 1024 * 1024;

/// A reservation in the file relay's write buffer, which is released when it is dropped.
#[derive(Debug, Default)]
pub(super) struct Reservation {
    /// The bytes that all reservations hold together, of which `own` belong to this one.
    all: Arc<AtomicU64>,
    own: u64,
}

impl Reservation {
    /// Returns a new, empty reservation in the same buffer.
    pub(super) fn share(&self) -> Self {
        Self { all: Arc::clone(&self.all), own: 0 }
    }

    pub(super) fn resize(&mut self, bytes: u64) -> Result<()> {
        let resized = |all: u64| {
            Some(all - self.own + bytes).filter(|all| bytes <= self.own || *all <= GATHERED_BYTES_MAX)
        };
        let full =
            "the relay's 512 MiB buffer for uncommitted writes is full. Close some files and try again";
        self.all
            .try_update(Ordering::Relaxed, Ordering::Relaxed, resized)
            .map_err(|_| FileError::NoRoom(full))?;
        self.own = bytes;
        Ok(())
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        self.all.fetch_sub(self.own, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_shares_have_one_bound() {
        let mut one = Reservation::default();
        let mut other = one.share();
        one.resize(GATHERED_BYTES_MAX - 1).unwrap();
        assert!(matches!(other.resize(2), Err(FileError::NoRoom(_))));
        drop(one);
        assert_eq!(other.resize(GATHERED_BYTES_MAX), Ok(()));
    }
}
