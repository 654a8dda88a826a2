//! Append-only, checksummed, power-loss-safe record log.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! A journal is a directory of preallocated segments `NNNNNNNNNN.journal` and a `lock` file. It stores opaque
//! records (`kind`, payload) in order and knows nothing of what they mean.
//!
//! ```text
//! segment   | header, one sector | record | record | ... | zeros up to the preallocated size |
//! record    | header, 48 bytes | payload | zeros up to a multiple of 8 |
//! ```
//!
//! The modules, each of which uses only those above it:
//!
//! - `resource_shortage`: [`ResourceShortage`], a missing resource such as disk space, which is not damage
//! - `owner`: [`Owner`], the chain or vote log that a journal belongs to
//! - `layout`: sizes in the files, and [`Position`]
//! - `error`: [`Error`]
//! - `disk`, `fs_disk`, `mem_disk`: the file system trait, its real implementation, and a simulated one
//! - `format`: the binary format
//! - `compressed`: a compressed segment, read as if it were the original file
//! - `catalog`: which segments exist, their [`Size`] and their open files
//! - `reader`: [`Reader`] and [`Scan`], usable from any thread beside the writer
//! - `partial_read`: reading a part of a record
//! - `segments`: creation and validation of segment files
//! - `salvage`: the intact records of a damaged segment file
//! - `recovery`: crash recovery when a journal is opened
//! - `pruner`: [`Pruner`], deletion of old segments
//! - `restore`: writing the files of an open journal again after they were lost
//! - `durability`: [`PendingSync`], a sync that any thread can run
//! - `writer`: [`Journal`], append and group commit, creation of segments
//! - `verification`: [`Verification`], a check of an open journal in small steps
//! - `compressor`: [`Compressor`], which replaces closed segments with compressed copies
//! - `repair`: [`Repairer`], which replaces a damaged segment with a repaired copy
//! - `set_aside`: [`SetAsideSegment`], a segment that was taken out of the journal
//! - `inspection`: [`DamageScan`], a read-only scan of all files that continues past damage
//!
//! Rule numbers such as R47 refer to `docs/internals/protocol.md`.
//!
//! # Guarantees
//! A record is durable once a [`Journal::sync`] that was called after its [`Journal::append`] has returned
//! `Ok` (R10, R11). The journal assumes that storage writes 512-byte sectors atomically, but in any order
//! until a sync. Under that assumption:
//!
//! - After a power loss, every synced record is present, followed by a prefix of the unsynced ones. The rest
//!   of the unsynced tail is discarded and reported as a [`TornTail`].
//! - A record that cannot be read is never dropped if there is evidence that it was synced. It is reported as
//!   [`Error::Corrupt`], with file and offset. Two kinds of evidence show that a record was synced. One is a
//!   later record, because each record carries the highest sequence number that was known to be durable at
//!   its append. The other is damage that no lost sector explains, because none of the record's sectors reads
//!   as the zeros that were there before.
//! - Files of another [`Owner`] cause [`Error::Foreign`] before any of their payloads is used. This covers
//!   another chain's blocks, another key's votes, and votes in place of blocks. The owner is in the segment's
//!   header, which is durable before the first record is written.
//! - Compressing a segment changes no position and no record. After a power loss, its file is either the
//!   original or the complete copy (R67, R68).
//! - Repairing a segment changes the position, kind and payload of no intact record. After a power loss, its file
//!   is either the damaged one or the complete copy (R70).
//! - A sync succeeds only if the last segment's file still has its name afterwards. A chain's journal puts a deleted
//!   one back, with its directory.
//! - A record never verifies in another segment. A scan also detects a record at a wrong offset of its own segment, but
//!   [`Reader::read`] cannot, so its caller must check that the payload is the expected one.
//! - The journal cannot detect the loss of the whole last synced batch, as when an older copy of the file is
//!   restored. A sector of that batch that reads as zeros looks like a torn tail, and the records from there
//!   on are discarded. A caller that must detect such losses needs evidence from elsewhere (R47).
//!
//! # Why the segments are preallocated with `fallocate`
//! On ext4, a synced append of 1,000 bytes takes 171/270 µs (p50/p99) in a growing file, 113/189 µs after
//! `fallocate`, and 111/168 µs in a file filled with zeros. Filling a file takes 12 ms for 4 MiB and 35–190
//! ms for 64 MiB, whereas `fallocate` takes under 0.2 ms.

mod catalog;
mod compressed;
mod compressor;
mod disk;
mod durability;
mod error;
mod format;
mod fs_disk;
mod inspection;
mod layout;
mod mem_disk;
mod owner;
mod partial_read;
mod pruner;
mod reader;
mod recovery;
mod repair;
mod resource_shortage;
mod restore;
mod salvage;
mod segments;
mod set_aside;
#[cfg(test)]
mod tests;
mod verification;
mod writer;

pub use catalog::{SEGMENTS_OPEN_MAX, Size};
#[cfg(any(test, debug_assertions))]
pub use compressor::CompressionBug;
pub use compressor::Compressor;
pub use disk::{Disk, DiskFile, DiskLock, read_exact_at, write_all_at};
pub use durability::PendingSync;
pub use error::{Corruption, Error};
pub use fs_disk::FsDisk;
pub use inspection::{DamageScan, ScanItem};
pub use layout::{Position, RECORD_HEADER_BYTES, SEGMENT_HEADER_BYTES, VERSION, segment_number};
pub use mem_disk::{MemDisk, PowerLoss};
pub use owner::Owner;
pub use pruner::Pruner;
pub use reader::{Entry, Reader, SCAN_WINDOW_BYTES, Scan};
pub use recovery::{Recovered, TornTail};
pub use repair::{Repairer, SegmentRepair};
pub use resource_shortage::ResourceShortage;
pub use set_aside::SetAsideSegment;
pub use verification::Verification;
pub use writer::{BODIES_SEGMENT_BYTES, Journal, Options, RECORD_BYTES_MAX, VOTES_SEGMENT_BYTES};
