//! Reads an untrusted archive. Invalid content causes an error with its location, and a forged length
//! allocates no memory.

use super::format::{
    ARCHIVE_RECORD_BYTES_MAX, ARCHIVE_VERSION, ArchivedBlock, BLOCK, END, HEADER_BYTES, MAGIC,
    RECORD_HEADER_BYTES, header, record_checksum, record_key,
};
use quorate_types::codec::{DecodeError, decode};
use quorate_types::ids::{ChainId, Height};
use std::io::{self, Read};

/// The location and the cause of a failure to read or write an archive.
#[derive(Debug, thiserror::Error)]
#[error("archive record {record} at byte {offset}: {fault}")]
pub struct ArchiveError {
    /// The number of the affected record, counted from 0. It is also 0 for an error in the header.
    pub record: u64,
    /// Where the record begins in the stream.
    pub offset: u64,
    /// The cause of the failure.
    pub fault: ArchiveFault,
}

/// The cause of a failure to read or write an archive.
#[derive(Debug, thiserror::Error)]
pub enum ArchiveFault {
    /// Reading or writing the stream failed.
    #[error("{0}")]
    Io(#[from] io::Error),
    /// The input does not start with an archive's magic bytes.
    #[error("the input is not a Quorate block archive")]
    Magic,
    /// The archive has a format version that this release cannot read.
    #[error(
        "the archive has format {0}, but this release reads format {ARCHIVE_VERSION}. Use the release that \
         wrote it"
    )]
    Version(u16),
    /// The header is damaged.
    #[error("the archive's header is damaged")]
    Header,
    /// The archive is truncated.
    #[error(
        "the archive is truncated here, but all earlier blocks are intact. Complete it with `quorate ledger \
         export --resume`, then run the import again to continue"
    )]
    Cut,
    /// A record declares a length above the limit.
    #[error(
        "the record declares {0} bytes, but the limit is {ARCHIVE_RECORD_BYTES_MAX}. The archive is damaged \
         or forged"
    )]
    TooLong(u64),
    /// A record does not match its checksum.
    #[error("the checksum does not match, so the archive is damaged here. Copy or export it again")]
    Checksum,
    /// A record has an unknown kind.
    #[error("the record has the unknown kind {0}")]
    Kind(u8),
    /// A block that can't be decoded.
    #[error("{0}")]
    Content(DecodeError),
    /// A block does not have the next height in sequence.
    #[error("expected block {expected}, but found block {found}")]
    Height {
        /// The height that should come next.
        expected: Height,
        /// The height of the block that was found.
        found: Height,
    },
    /// The end record declares a different number of blocks than the archive contains.
    #[error("the archive's end record declares {declared} blocks, but the archive contains {found}")]
    Count {
        /// The number of blocks that the end record declares.
        declared: u64,
        /// The number of blocks in the archive.
        found: u64,
    },
    /// There is data after the end record.
    #[error("there is unexpected data after the end of the archive")]
    Trailing,
}

/// Reads an archive sequentially. It checks the checksums and the order of heights, but does not verify the
/// blocks.
#[derive(Debug)]
pub struct ArchiveReader<R> {
    source: R,
    chain: ChainId,
    first: Height,
    key: [u8; 32],
    number: u64,
    /// The byte offset just after the last complete block.
    offset: u64,
    ended: bool,
}

impl<R: Read> ArchiveReader<R> {
    /// Reads and checks the archive's header.
    ///
    /// # Errors
    /// Fails if the input is not an archive, or if its header is damaged or has an unsupported version.
    pub fn open(mut source: R) -> Result<Self, ArchiveError> {
        let fail = |fault| ArchiveError { record: 0, offset: 0, fault };
        let mut found = [0; HEADER_BYTES];
        let count = fill(&mut source, &mut found).map_err(|error| fail(error.into()))?;
        let magic = count.min(MAGIC.len());
        if found[..magic] != MAGIC[..magic] {
            return Err(fail(ArchiveFault::Magic));
        }
        if count < HEADER_BYTES {
            return Err(fail(ArchiveFault::Cut));
        }
        let version = u16::from_le_bytes([found[8], found[9]]);
        if version != ARCHIVE_VERSION {
            return Err(fail(ArchiveFault::Version(version)));
        }
        let chain = ChainId(std::array::from_fn(|at| found[16 + at]));
        let first = Height(u64::from_le_bytes(std::array::from_fn(|at| found[48 + at])));
        // Encoding the header again checks its checksum and padding. No block can have height 0 or
        // `u64::MAX`.
        if header(chain, first) != found || first == Height::ZERO || first.0 == u64::MAX {
            return Err(fail(ArchiveFault::Header));
        }
        let offset = HEADER_BYTES as u64;
        let key = record_key(&found);
        Ok(Self { source, chain, first, key, number: 0, offset, ended: false })
    }

    /// Returns the chain id that the archive's header states.
    #[must_use]
    pub const fn chain(&self) -> ChainId {
        self.chain
    }

    /// Height of the first block.
    #[must_use]
    pub const fn first(&self) -> Height {
        self.first
    }

    /// Blocks read so far.
    #[must_use]
    pub const fn blocks(&self) -> u64 {
        self.number
    }

    /// Bytes up to the end of the last whole block.
    #[must_use]
    pub const fn offset(&self) -> u64 {
        self.offset
    }

    pub(crate) const fn key(&self) -> &[u8; 32] {
        &self.key
    }

    /// Reads the next block, or returns `None` at the end of the archive.
    ///
    /// # Errors
    /// Returns the location and the cause of the failure. No further block can be read after an error.
    pub fn next_block(&mut self) -> Result<Option<ArchivedBlock>, ArchiveError> {
        if self.ended {
            return Ok(None);
        }
        self.record().map_err(|fault| {
            self.ended = true;
            ArchiveError { record: self.number, offset: self.offset, fault }
        })
    }

    fn record(&mut self) -> Result<Option<ArchivedBlock>, ArchiveFault> {
        let mut found = [0; RECORD_HEADER_BYTES];
        if fill(&mut self.source, &mut found)? < RECORD_HEADER_BYTES {
            return Err(ArchiveFault::Cut);
        }
        // The record's length (4 bytes), its kind and three zeros precede its checksum.
        let start: [u8; 8] = std::array::from_fn(|at| found[at]);
        let length = u32::from_le_bytes([start[0], start[1], start[2], start[3]]);
        if length as usize > ARCHIVE_RECORD_BYTES_MAX {
            return Err(ArchiveFault::TooLong(length.into()));
        }
        // The buffer grows with the bytes that arrive, so a forged length cannot allocate memory.
        let mut payload = Vec::new();
        self.source.by_ref().take(length.into()).read_to_end(&mut payload)?;
        if payload.len() < length as usize {
            return Err(ArchiveFault::Cut);
        }
        if record_checksum(&self.key, self.number, &start, &payload) != found[8..] {
            return Err(ArchiveFault::Checksum);
        }
        match (start[4], &start[5..]) {
            (BLOCK, [0, 0, 0]) => self.block(&payload).map(Some),
            (END, [0, 0, 0]) => self.end(&payload),
            (kind, _) => Err(ArchiveFault::Kind(kind)),
        }
    }

    fn block(&mut self, payload: &[u8]) -> Result<ArchivedBlock, ArchiveFault> {
        let archived: ArchivedBlock = decode(payload).map_err(ArchiveFault::Content)?;
        let expected = Height(self.first.0.saturating_add(self.number));
        let found = archived.block.header.height;
        if found != expected {
            return Err(ArchiveFault::Height { expected, found });
        }
        self.number += 1;
        self.offset += (RECORD_HEADER_BYTES + payload.len()) as u64;
        Ok(archived)
    }

    fn end(&mut self, payload: &[u8]) -> Result<Option<ArchivedBlock>, ArchiveFault> {
        let declared: u64 = decode(payload).map_err(ArchiveFault::Content)?;
        if declared != self.number {
            return Err(ArchiveFault::Count { declared, found: self.number });
        }
        if fill(&mut self.source, &mut [0])? > 0 {
            return Err(ArchiveFault::Trailing);
        }
        self.ended = true;
        Ok(None)
    }
}

/// Reads until `into` is full or the stream ends, and returns the number of bytes read.
fn fill(source: &mut impl Read, mut into: &mut [u8]) -> io::Result<usize> {
    io::copy(&mut source.by_ref().take(into.len() as u64), &mut into).map(|count| count as usize)
}
