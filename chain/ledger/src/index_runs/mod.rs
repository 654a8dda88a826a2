//! The indexes whose entries are written once, stored as sorted runs in immutable files.
//!
//! ```text
//!   batch of heights 201–230 ──push──► level 0   [201–230]
//!                                      level 0   [161–200]      eight of a level are merged
//!                                      level 1   [121–160]      into one of the next
//!   lookup: the newest first           level 2   [  1–120]
//! ```
//!
//! A run holds the entries that the blocks of consecutive heights have added to one index. Its file is a
//! B-tree of checksummed pages, of which only the root stays in memory. The store's
//! [`Manifest`](crate::store::Manifest) lists the runs, so a lost page or file is an error, and a key that is
//! not found never existed or belongs to a pruned block. The read that meets such an error marks the run as
//! damaged, and that run alone is then rebuilt.
//!
//! | file | content |
//! | --- | --- |
//! | `page.rs` | the header and the checksum of a page |
//! | `file.rs` | the B-tree of one run file, which the cursors of `sorted_runs/` read |
//! | `set.rs` | [`RunSet`]: the runs that a reader searches |
//! | `build.rs` | writing one run file |
//! | `merge.rs` | merging runs in slices, without the entries of pruned blocks |
//! | `rebuild.rs` | [`Rebuild`]: sorting the entries of a damaged run into a new file |
//! | `space.rs` | the free disk space that merges need |
//! | `writer.rs` | [`Writer`]: runs of batches, merges, checkpoints and the removal of replaced files |
//! | `legacy.rs` | runs that releases before 0.5 kept in a table of the store, and their migration |

mod build;
mod file;
#[cfg(test)]
mod file_tests;
#[cfg(debug_assertions)]
pub(super) mod fuzzing;
pub(super) mod legacy;
mod merge;
mod page;
mod rebuild;
mod set;
mod space;
#[cfg(test)]
mod tests;
mod writer;

pub(super) use file::RunError;
pub(super) use legacy::walk;
pub(super) use rebuild::Rebuild;
pub(super) use set::RunSet;
pub(super) use writer::Writer;

/// Number of index runs (sorted index files) of one merge level that are merged into one run of the next.
const MERGED_RUNS: usize = 8;
/// Maximum number of runs (sorted files) in one merge level of an index, which also bounds the open files. If
/// a level exceeds it, its merge is finished at once. The level grows further only while the disk has no room
/// for the merge's output.
const RUNS_A_LEVEL_MAX: usize = 16;
