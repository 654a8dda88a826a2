//! The first error in which the operating system refused a resource, such as disk space. It is no sign of damage.

use quorate_journal::ResourceShortage;
use std::io;
use std::sync::{Arc, OnceLock};

/// The first resource shortage, such as a full disk, that a store has met. Clones share it.
#[derive(Clone, Debug, Default)]
pub(super) struct FirstShortage(Arc<OnceLock<io::Error>>);

impl FirstShortage {
    /// Keeps `error` if it is a resource shortage and none has been recorded yet.
    pub(super) fn remember(&self, error: io::Error) {
        if ResourceShortage::from_io_error(&error).is_some() {
            let _ = self.0.set(error);
        }
    }

    /// Returns a copy of the recorded error.
    pub(super) fn get(&self) -> Option<io::Error> {
        let error = self.0.get()?;
        let copy = || io::Error::new(error.kind(), error.to_string());
        Some(error.raw_os_error().map_or_else(copy, io::Error::from_raw_os_error))
    }
}
