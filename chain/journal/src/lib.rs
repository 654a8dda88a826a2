//! Append-only, checksummed, power-loss-safe record log.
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
//! - `lack`: [`Lack`], what the machine can lack, which is no damage
//! - `owner`: [`Owner`], whose a journal is
//! - `layout`: sizes in the files, and [`Position`]
//! - `error`: [`Error`]
//! - `disk`, `fs_disk`, `mem_disk`: the files behind a trait; the real ones, and ones that can lose power
//! - `format`: the bytes
//! - `compressed`: a compressed segment, read as if it were the original file
//! - `catalog`: which segments exist, their [`Size`] and their open files
//! - `reader`: [`Reader`] and [`Scan`], usable from any thread beside the writer
//! - `segments`: a segment's file, made or checked
//! - `recovery`: what opening does with what a crash left
//! - `pruner`: [`Pruner`], deletion of old segments
//! - `durability`: [`PendingSync`], a sync that any thread can run
//! - `writer`: [`Journal`], append and group commit, creation of segments
//! - `compressor`: [`Compressor`], which replaces closed segments with compressed copies
//! - `survey`: [`Survey`], a look through all files that changes nothing and goes past damage
//!
//! # What can be relied on
//! A record is durable when a [`Journal::sync`] called after its [`Journal::append`] returned `Ok` (R10, R11).
//! Storage is taken to write 512-byte sectors whole or not at all, in any order, until it is synced. Under that:
//!
//! - after a power loss every synced record is there, and of the unsynced ones a prefix. The rest of the unsynced
//!   tail is discarded and reported as a [`TornTail`].
//! - a record that can't be read though it was synced is [`Error::Corrupt`], with file and offset, never dropped.
//!   Two proofs of that are used: a later record that says it was appended after the unreadable one was synced
//!   (each record carries the highest sequence number known durable at its append); and damage that no lost
//!   sector explains, because none of the record's sectors reads as the zeros that were there before.
//! - files of another [`Owner`] are [`Error::Foreign`] before any payload of theirs is used: another chain's, another
//!   key's votes, votes where the chain should be. A segment's header is durable before its first record, and says
//!   it.
//! - compressing a segment changes no position and no record. After a power loss its file is either the original or the
//!   complete copy (R67, R68).
//! - what the one cannot tell from the other is the loss of the last synced batch as a whole, as by restoring an
//!   older copy of the file. Whoever needs to know keeps a witness elsewhere (R47).
//!
//! # Why the segments are preallocated with `fallocate`
//! 1,000-byte appends, each synced, on ext4, p50/p99 in µs: growing file 171/270, `fallocate` 113/189, file filled
//! with zeros 111/168. Filling costs 12 ms for 4 MiB and 35–190 ms for 64 MiB, `fallocate` under 0.2 ms.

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
mod pruner;
mod reader;
mod recovery;
mod resource_shortage;
mod segments;
#[cfg(test)]
mod tests;
mod writer;

pub use catalog::{SEGMENTS_OPEN_MAX, Size};
#[cfg(any(test, feature = "mistakes"))]
pub use compressor::CompressionBug;
pub use compressor::Compressor;
pub use disk::{Disk, DiskFile, DiskLock, read_exact_at, write_all_at};
pub use durability::PendingSync;
pub use error::{Corruption, Error};
pub use fs_disk::FsDisk;
pub use inspection::{Found, Survey};
pub use layout::{Position, RECORD_HEADER_BYTES, SEGMENT_HEADER_BYTES, VERSION};
pub use mem_disk::{MemDisk, PowerLoss};
pub use owner::Owner;
pub use pruner::Pruner;
pub use reader::{Entry, Reader, SCAN_WINDOW_BYTES, Scan};
pub use recovery::{Recovered, TornTail};
pub use resource_shortage::Lack;
pub use writer::{BODIES_SEGMENT_BYTES, Journal, Options, RECORD_BYTES_MAX, VOTES_SEGMENT_BYTES};
