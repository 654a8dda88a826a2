//! Bytes that are written and not published. All buffers of a relay share one bound.

use crate::error::{FileError, Result};
use quorate_rpc_types::folder::FILE_BYTES_MAX;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// Bytes of all files that are being written, or stay on this machine.
pub(crate) const GATHERED_BYTES_MAX: u64 = 512 * 1024 * 1024;
/// What each counts beside its bytes, so that empty ones are bounded, too.
const EACH: u64 = 1024;

/// How much all buffers hold.
#[derive(Clone, Debug, Default)]
pub(super) struct Room(Arc<AtomicU64>);

impl Room {
    fn take(&self, bytes: u64) -> Result<()> {
        let more = |held| Some(held + bytes).filter(|held| *held <= GATHERED_BYTES_MAX);
        let taken = self.0.fetch_update(Ordering::Relaxed, Ordering::Relaxed, more);
        let full =
            "the relay's 512 MiB buffer for uncommitted writes is full. Close some files and try again";
        taken.map(drop).map_err(|_| FileError::NoRoom(full))
    }

    fn give_back(&self, bytes: u64) {
        self.0.fetch_sub(bytes, Ordering::Relaxed);
    }
}

#[derive(Debug)]
pub(super) struct Buffer {
    /// Shared with who publishes them.
    bytes: Arc<Vec<u8>>,
    room: Room,
}

impl Buffer {
    pub(super) fn new(room: &Room, bytes: Vec<u8>) -> Result<Self> {
        room.take(EACH + bytes.len() as u64)?;
        Ok(Self { bytes: Arc::new(bytes), room: room.clone() })
    }

    pub(super) const fn bytes(&self) -> &Arc<Vec<u8>> {
        &self.bytes
    }

    pub(super) fn len(&self) -> u64 {
        self.bytes.len() as u64
    }

    pub(super) fn set_len(&mut self, length: u64) -> Result<()> {
        if length > FILE_BYTES_MAX {
            return Err(FileError::TooBig);
        }
        let (more, less) = (length.saturating_sub(self.len()), self.len().saturating_sub(length));
        self.room.take(more)?;
        let bytes = Arc::make_mut(&mut self.bytes);
        bytes.resize(length as usize, 0);
        if less > 0 {
            bytes.shrink_to_fit();
            self.room.give_back(less);
        }
        Ok(())
    }

    pub(super) fn write(&mut self, offset: u64, data: &[u8]) -> Result<()> {
        let end = offset.saturating_add(data.len() as u64);
        self.set_len(end.max(self.len()))?;
        Arc::make_mut(&mut self.bytes)[offset as usize..end as usize].copy_from_slice(data);
        Ok(())
    }
}

impl Drop for Buffer {
    fn drop(&mut self) {
        self.room.give_back(EACH + self.len());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_has_a_longest_and_all_have_a_sum() {
        let room = Room::default();
        let mut one = Buffer::new(&room, Vec::new()).unwrap();
        assert_eq!(one.write(FILE_BYTES_MAX - 1, b"x"), Ok(()));
        assert_eq!(one.write(FILE_BYTES_MAX, b"x"), Err(FileError::TooBig));
        assert_eq!(one.write(u64::MAX, b"x"), Err(FileError::TooBig));
        room.take(GATHERED_BYTES_MAX - FILE_BYTES_MAX - 2 * EACH).unwrap();
        let mut other = Buffer::new(&room, Vec::new()).unwrap();
        assert!(matches!(other.write(0, b"x"), Err(FileError::NoRoom(_))));
        drop(one);
        assert_eq!(other.set_len(FILE_BYTES_MAX), Ok(()));
    }
}
