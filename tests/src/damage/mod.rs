//! Damage tests: power loss at any write and corruption in any file, applied to a ledger whose correct
//! contents are known. A *story* is a scripted sequence of ledger operations, and its *truth* is the expected
//! ledger contents at each height.
//!
//! ```text
//!  story ──► run on a ledger ──► power lost at a write ──► surviving data ──► opened ──► equals the truth
//!                  └──► a directory ──► one place damaged ──► opened and read ──► the truth, or an error
//! ```
//!
//! | File | Contents |
//! | --- | --- |
//! | `story.rs` | the operations: bodies, executions, commits, store writes, checkpoints, epoch changes |
//! | `writer.rs` | generates a story from a seed |
//! | `actors.rs` | accounts, assets and entries of a story |
//! | `truth.rs` | the expected contents at each height |
//! | `store.rs`, `note.rs` | a store that loses power together with a simulated disk |
//! | `image.rs` | crash images, each derived from its number |
//! | `rot/` | a data directory with one corruption |
//! | `small_disk.rs` | a real file system that can be filled |

mod actors;
mod image;
mod note;
mod rot;
mod small_disk;
mod store;
mod story;
mod truth;
mod writer;

pub use image::{Images, Tally};
pub use rot::{Folder, Harm, Mend, Probe, Verdict};
pub use small_disk::SmallDisk;
pub(crate) use store::FragileStore;
pub use story::{Failure, Plan, Step, Story, small_ledger};
pub use truth::{Trouble, Truth};
