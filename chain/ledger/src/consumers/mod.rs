//! Named consumers of the block stream, such as indexers, and their durable positions.
//!
//! A consumer reads blocks with [`Reader::block_with_changes`](crate::Reader::block_with_changes) and
//! acknowledges them through [`Consumers`](crate::Consumers). [`Upkeep`](crate::Upkeep) saves the positions
//! and keeps the unacknowledged blocks of each consumer that is within the lag limits.
//!
//! | file | content |
//! | --- | --- |
//! | `error.rs` | [`StreamError`] |
//! | `positions.rs` | [`Consumer`], and the limits on number and names |
//! | `file.rs` | the two files that store the positions |
//! | `registry.rs` | the positions in memory, and when they are written |

mod error;
mod file;
mod positions;
mod registry;

pub use error::StreamError;
pub use positions::{CONSUMER_NAME_BYTES_MAX, CONSUMERS_MAX, Consumer};
pub(crate) use registry::{CloseOnDrop, Registry};

/// Name of the directory that holds the positions of the block stream's consumers.
pub(crate) const DIRECTORY: &str = "consumers";
