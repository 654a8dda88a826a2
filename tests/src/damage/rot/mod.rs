//! Corruption tests: one place in a node's data directory is damaged, and then the ledger is opened, read
//! completely and extended with more blocks.
//!
//! | File | Contents |
//! | --- | --- |
//! | `folder.rs` | a data directory in memory, from which damaged copies are made |
//! | `harm.rs` | the corruptions, each derived from its number |
//! | `probe.rs` | the verdict on a damaged copy, and the repair that it needs |

mod folder;
mod harm;
mod probe;

pub use folder::Folder;
pub use harm::Harm;
pub use probe::{Mend, Probe, Verdict};
