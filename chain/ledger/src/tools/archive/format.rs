//! The binary format of a block archive, and its writer.

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::block::{Block, BlockResult, Header};
use quorate_types::certificate::{CommitCertificate, PATH_HEADERS_MAX};
use quorate_types::codec::{List, encode};
use quorate_types::ids::{ChainId, Height};
use std::io::{self, Write};

/// The archive format version that this release writes and reads.
pub const ARCHIVE_VERSION: u16 = 1;
/// Maximum size of a record's payload, in bytes. It fits a full block with the longest header path and the
/// largest certificate.
pub const ARCHIVE_RECORD_BYTES_MAX: usize = 8 * 1024 * 1024;

/// The magic bytes at the start of an archive.
pub const MAGIC: &[u8; 8] = b"QUORARCH";
pub(crate) const CHECKSUM_BYTES: usize = 16;
/// Bytes of the header that its checksum covers.
pub(crate) const HEADER_CHECKED_BYTES: usize = 56;
pub(crate) const HEADER_BYTES: usize = HEADER_CHECKED_BYTES + CHECKSUM_BYTES;
/// Bytes before a record's payload.
pub(crate) const RECORD_HEADER_BYTES: usize = 8 + CHECKSUM_BYTES;
const KEY_CONTEXT: &str = "quorate archive record key 1";

/// Kind of a record with an [`ArchivedBlock`].
pub(crate) const BLOCK: u8 = 1;
/// Kind of the archive's last record, which holds the number of blocks.
pub(crate) const END: u8 = 2;

/// A block with its result and commit certificate. Receipts and state are omitted, because executing the
/// block reproduces them.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ArchivedBlock {
    /// The block.
    pub block: Block,
    /// The result of executing the block, including the state root.
    pub result: BlockResult,
    /// The commit certificate of this block, or of the last header in `path` if that is not empty.
    pub certificate: CommitCertificate,
    /// The headers that lead from this block to a certified descendant (rule R22 in `docs/internals/protocol.md`). It is
    /// usually empty.
    pub path: List<Header, 0, PATH_HEADERS_MAX>,
}

/// Encodes an archive's header: magic, version, zeros, chain id, first height and checksum.
pub(crate) fn header(chain: ChainId, first: Height) -> [u8; HEADER_BYTES] {
    let mut out = [0; HEADER_BYTES];
    out[..8].copy_from_slice(MAGIC);
    out[8..10].copy_from_slice(&ARCHIVE_VERSION.to_le_bytes());
    out[16..48].copy_from_slice(&chain.0);
    out[48..56].copy_from_slice(&first.0.to_le_bytes());
    let checksum = blake3::hash(&out[..HEADER_CHECKED_BYTES]);
    out[HEADER_CHECKED_BYTES..].copy_from_slice(&checksum.as_bytes()[..CHECKSUM_BYTES]);
    out
}

/// Key of the checksums of an archive's records.
pub(crate) fn record_key(header: &[u8; HEADER_BYTES]) -> [u8; 32] {
    blake3::derive_key(KEY_CONTEXT, header)
}

/// Checksum of record `number`; `start` is its length and kind.
pub(crate) fn record_checksum(
    key: &[u8; 32],
    number: u64,
    start: &[u8; 8],
    payload: &[u8],
) -> [u8; CHECKSUM_BYTES] {
    let mut hasher = blake3::Hasher::new_keyed(key);
    hasher.update(&number.to_le_bytes()).update(start).update(payload);
    let mut checksum = [0; CHECKSUM_BYTES];
    checksum.copy_from_slice(&hasher.finalize().as_bytes()[..CHECKSUM_BYTES]);
    checksum
}

/// Writes an archive from front to back.
#[derive(Debug)]
pub struct ArchiveWriter<W> {
    sink: W,
    key: [u8; 32],
    number: u64,
    bytes: u64,
}

/// Size of the archive's end record, in bytes.
pub(crate) const END_BYTES: u64 = (RECORD_HEADER_BYTES + 8) as u64;

impl<W: Write> ArchiveWriter<W> {
    /// Begins an archive whose first block has the height `first`.
    ///
    /// # Errors
    /// Returns the sink's error.
    pub fn begin(mut sink: W, chain: ChainId, first: Height) -> io::Result<Self> {
        let header = header(chain, first);
        sink.write_all(&header)?;
        Ok(Self { sink, key: record_key(&header), number: 0, bytes: HEADER_BYTES as u64 })
    }

    /// Resumes an archive that already has `number` blocks and `bytes` bytes. The sink must be positioned at
    /// that offset.
    pub(crate) fn resume(sink: W, key: [u8; 32], number: u64, bytes: u64) -> Self {
        Self { sink, key, number, bytes }
    }

    /// Appends a block. The caller must append blocks in order of height.
    ///
    /// # Errors
    /// Returns `InvalidInput` if the block exceeds [`ARCHIVE_RECORD_BYTES_MAX`], or the sink's error.
    pub fn block(&mut self, block: &ArchivedBlock) -> io::Result<()> {
        self.record(BLOCK, &encode(block))
    }

    /// Ends the archive and hands the sink back, flushed.
    ///
    /// # Errors
    /// Returns the sink's error.
    pub fn end(mut self) -> io::Result<W> {
        self.record(END, &self.number.to_le_bytes())?;
        self.sink.flush()?;
        Ok(self.sink)
    }

    /// Flushes the archive's output and passes it to `sync`. The output is then a valid prefix of an archive.
    pub(crate) fn flush_and_sync(
        &mut self,
        sync: &mut dyn FnMut(&mut W) -> io::Result<()>,
    ) -> io::Result<()> {
        self.sink.flush()?;
        sync(&mut self.sink)
    }

    /// Returns the archive's length so far in bytes, including the part that existed before a resumed export.
    #[must_use]
    pub const fn bytes(&self) -> u64 {
        self.bytes
    }

    fn record(&mut self, kind: u8, payload: &[u8]) -> io::Result<()> {
        if payload.len() > ARCHIVE_RECORD_BYTES_MAX {
            let what =
                format!("a block of {} bytes exceeds the size limit of an archive record", payload.len());
            return Err(io::Error::new(io::ErrorKind::InvalidInput, what));
        }
        let mut start = [0; 8];
        start[..4].copy_from_slice(&u32::try_from(payload.len()).unwrap_or(u32::MAX).to_le_bytes());
        start[4] = kind;
        self.sink.write_all(&start)?;
        self.sink.write_all(&record_checksum(&self.key, self.number, &start, payload))?;
        self.sink.write_all(payload)?;
        self.number += 1;
        self.bytes += (RECORD_HEADER_BYTES + payload.len()) as u64;
        Ok(())
    }
}
