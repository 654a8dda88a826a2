//! The position of the scrub's pass, and the file that keeps it across a restart.
//!
//! The file lies in the store's directory, so a rebuilt store is checked from the start. It is not synced, because
//! losing it only repeats work.

use super::Scrub;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::Height;
use quorate_types::codec::{decode, encode};
use std::fs::{self, File};
use std::io::Read;
use std::path::Path;

/// Maximum number of bytes that are read from the file. They hold over 100,000 damaged segments.
const FILE_BYTES: u64 = 1024 * 1024;

/// The next Merkle tree leaf or block that the scrub checks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) enum Place {
    #[default]
    Start,
    /// The first leaf at or above this key hash.
    Leaf([u8; 32]),
    Block(Height),
}

/// The point at which the scrub continues.
#[derive(Clone, Copy, Debug, Default, BorshSerialize, BorshDeserialize)]
pub(super) struct Position {
    pub(super) place: Place,
    /// The next journal segment, which is checked before the first block that is committed in it.
    pub(super) segment: u64,
}

/// Reads the position and the damaged segments. Returns `None` if the file is missing or damaged.
fn read(path: &Path) -> Option<(Position, Vec<u64>)> {
    let mut bytes = Vec::new();
    File::open(path).ok()?.take(FILE_BYTES).read_to_end(&mut bytes).ok()?;
    let (bytes, checksum) = bytes.split_last_chunk()?;
    decode(bytes).ok().filter(|_| crc32fast::hash(bytes).to_le_bytes() == *checksum)
}

impl Scrub {
    /// Writes the position and the journal's damaged segments to the file.
    pub(crate) fn save(&self) {
        let Some(path) = &self.file else { return };
        let mut bytes = encode(&(*self.position.lock(), self.shared.journal.damaged_segments()));
        bytes.extend(crc32fast::hash(&bytes).to_le_bytes());
        if let Err(error) = fs::write(path, bytes) {
            tracing::debug!(%error, "cannot save the position of the scrub");
        }
    }

    /// Checks the segments that were damaged before the restart, and moves to the saved position. Returns whether
    /// that position is within a pass.
    pub(crate) fn resume(&self) -> bool {
        let Some((position, damaged)) = self.file.as_deref().and_then(read) else { return false };
        for segment in damaged {
            // The journal records the damage that is still there.
            let _ = self.check_segment(segment);
        }
        *self.position.lock() = position;
        self.publish_progress(position.place);
        position.place != Place::Start
    }
}
