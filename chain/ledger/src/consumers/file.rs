//! The stored positions of the block stream's consumers: two checksummed files that are overwritten in turn.
//!
//! A write never touches the file with the newest complete generation, so a crash leaves either the old positions or
//! the new ones. `docs/reference/formats.md` describes the bytes.

use super::positions::{CONSUMER_NAME_BYTES_MAX, CONSUMERS_MAX, Positions, is_valid_name};
use crate::error::LedgerError;
use crate::file_io::failed;
use quorate_journal::{Disk, ResourceShortage, read_exact_at, write_all_at};
use quorate_types::codec::{decode, encode};
use quorate_types::{ChainId, Height};
use std::io::{self, ErrorKind};
use std::path::PathBuf;
use std::sync::Arc;

const MAGIC: [u8; 8] = *b"QRTCONS1";
/// Length of a positions file with the maximum number of block stream consumers, all with the longest names.
/// Bytes beyond it are not read.
const FULL_FILE_BYTES: usize = 8 + 32 + 8 + 4 + CONSUMERS_MAX * (4 + CONSUMER_NAME_BYTES_MAX + 8) + 32;

pub(super) struct PositionFiles {
    disk: Arc<dyn Disk>,
    directory: PathBuf,
    chain: ChainId,
    /// The generation of the next write. Even generations go to file 0, and odd ones to file 1.
    next_generation: u64,
}

impl PositionFiles {
    /// Reads the newest valid file, and creates nothing. Damaged files are logged and ignored, so that they cannot keep
    /// a node from starting.
    pub(super) fn open(
        disk: Arc<dyn Disk>,
        directory: PathBuf,
        chain: ChainId,
    ) -> Result<(Self, Positions), LedgerError> {
        let mut files = Self { disk, directory, chain, next_generation: 0 };
        let valid = [files.read(0)?, files.read(1)?].into_iter().flatten();
        let Some((generation, positions)) = valid.max_by_key(|(generation, _)| *generation) else {
            return Ok((files, Positions::new()));
        };
        // A killed process may have written this file without syncing it, and the next write removes the other one.
        let path = files.path(generation);
        files.disk.open(&path).and_then(|file| file.sync_all()).map_err(failed(&path))?;
        files.disk.sync_dir(&files.directory).map_err(failed(&files.directory))?;
        files.next_generation = generation + 1;
        Ok((files, positions))
    }

    /// Writes the consumers' positions in the block stream durably, as the next generation of the file.
    pub(super) fn write(&mut self, positions: &Positions) -> Result<(), LedgerError> {
        let path = self.path(self.next_generation);
        let bytes = encode_file(self.chain, self.next_generation, positions);
        let write = || {
            self.disk.create_dir_all(&self.directory)?;
            let file = self.disk.create(&path, bytes.len() as u64)?;
            write_all_at(file.as_ref(), 0, &bytes).map_err(|(_, error)| error)?;
            file.sync_all()?;
            self.disk.sync_dir(&self.directory)
        };
        if let Err(error) = write() {
            // After a failed sync, the file can be read but may never reach the disk. The next opening would rely on it
            // and overwrite the only durable copy.
            let _ = self.disk.remove(&path);
            return Err(failed(&path)(error));
        }
        self.next_generation += 1;
        Ok(())
    }

    fn path(&self, generation: u64) -> PathBuf {
        self.directory.join(format!("{}.positions", generation % 2))
    }

    fn read(&self, slot: u64) -> Result<Option<(u64, Positions)>, LedgerError> {
        let path = self.path(slot);
        let read = || -> io::Result<Vec<u8>> {
            let file = self.disk.open(&path)?;
            let mut bytes = vec![0; file.len()?.min(FULL_FILE_BYTES as u64) as usize];
            read_exact_at(file.as_ref(), 0, &mut bytes)?;
            Ok(bytes)
        };
        let content = match read() {
            Ok(bytes) => decode_file(self.chain, &bytes).filter(|(generation, _)| generation % 2 == slot),
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            Err(error) if ResourceShortage::from_io_error(&error).is_some() => {
                return Err(failed(&path)(error));
            }
            Err(_) => None,
        };
        if content.is_none() {
            tracing::warn!(
                path = %path.display(),
                "ignoring a copy of the consumer positions that is incomplete, damaged or of another chain. If the \
                 other copy is also unusable, consumers must register again"
            );
        }
        Ok(content)
    }
}

fn encode_file(chain: ChainId, generation: u64, positions: &Positions) -> Vec<u8> {
    let mut bytes = encode(&(MAGIC, chain, generation, positions));
    let checksum = blake3::hash(&bytes);
    bytes.extend(checksum.as_bytes());
    bytes
}

fn decode_file(chain: ChainId, bytes: &[u8]) -> Option<(u64, Positions)> {
    let (content, checksum) = bytes.split_last_chunk::<32>()?;
    if blake3::hash(content) != *checksum {
        return None;
    }
    let (magic, file_chain, generation, positions): ([u8; 8], ChainId, u64, Positions) =
        decode(content).ok()?;
    let is_valid = magic == MAGIC
        && file_chain == chain
        // No ledger counts this far, and rejecting such a value keeps the counter from overflowing.
        && generation < u64::MAX / 2
        && positions.len() <= CONSUMERS_MAX
        && positions.iter().all(|(name, next)| is_valid_name(name) && *next > Height::ZERO);
    is_valid.then_some((generation, positions))
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_journal::MemDisk;

    const CHAIN: ChainId = ChainId([7; 32]);

    fn positions(entries: &[(&str, u64)]) -> Positions {
        entries.iter().map(|(name, next)| ((*name).to_owned(), Height(*next))).collect()
    }

    #[test]
    fn golden_bytes_of_the_positions_file() {
        let stored = positions(&[("b", 258), ("ab", 1)]);
        let fields = "0500000000000000 02000000 02000000 6162 0100000000000000 01000000 62 0201000000000000";
        let content =
            [b"QRTCONS1".as_slice(), &[7; 32], &hex::decode(fields.replace(' ', "")).unwrap()].concat();
        let bytes = [content.as_slice(), blake3::hash(&content).as_bytes()].concat();
        assert_eq!(encode_file(CHAIN, 5, &stored), bytes);
        assert_eq!(decode_file(CHAIN, &bytes), Some((5, stored)));
    }

    #[test]
    fn a_copy_whose_sync_failed_is_not_used_after_a_restart() {
        let disk = MemDisk::new(1);
        let open = || PositionFiles::open(Arc::new(disk.clone()), "/consumers".into(), CHAIN).unwrap();
        let (mut files, _) = open();
        files.write(&positions(&[("a", 1)])).unwrap();
        disk.fail_syncs_after(Some(0));
        files.write(&positions(&[("a", 2)])).unwrap_err();
        disk.fail_syncs_after(None);
        assert_eq!(open().1, positions(&[("a", 1)]));
    }

    #[test]
    fn a_file_with_a_valid_checksum_and_invalid_content_is_rejected() {
        let too_many = (0..=CONSUMERS_MAX).map(|number| (number.to_string(), Height(1))).collect();
        let invalid = [
            encode_file(ChainId([8; 32]), 0, &positions(&[("a", 1)])),
            encode_file(CHAIN, u64::MAX, &positions(&[("a", 1)])),
            encode_file(CHAIN, 0, &positions(&[("a b", 1)])),
            encode_file(CHAIN, 0, &positions(&[("a", 0)])),
            encode_file(CHAIN, 0, &too_many),
        ];
        for (case, bytes) in invalid.iter().enumerate() {
            assert_eq!(decode_file(CHAIN, bytes), None, "case {case}");
        }
    }
}
