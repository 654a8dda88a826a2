//! Opens the state store for the tools that inspect it.

use super::CACHE_BYTES;
use crate::error::{LedgerError, StoreError};
use crate::store::{OpenError, SledStore};
use quorate_journal::ResourceShortage;
use std::path::Path;

/// Opens the store in `directory` for reading. The inner error is damage, which includes an unreadable sector.
///
/// # Errors
/// Fails if a lock or a resource shortage prevents the opening, which says nothing about the store.
pub(super) fn open_store(directory: &Path) -> Result<Result<SledStore, StoreError>, LedgerError> {
    match SledStore::open_unmigrated(directory, CACHE_BYTES) {
        Ok(store) => Ok(Ok(store)),
        Err(OpenError::Damaged(error)) => Ok(Err(error)),
        Err(OpenError::Refused(error))
            if ResourceShortage::from_io_error(&error) == Some(ResourceShortage::DiskFailure) =>
        {
            Ok(Err(StoreError::Failed(error.to_string())))
        }
        Err(refused) => Err(refused.into_error(directory)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_is_an_error_of_the_tool_and_not_damage() {
        let directory = tempfile::tempdir().unwrap();
        let _in_use = SledStore::open(directory.path(), 1 << 20).unwrap();
        assert!(matches!(open_store(directory.path()), Err(LedgerError::Locked(_))));
    }
}
