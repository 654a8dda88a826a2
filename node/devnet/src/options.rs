//! The options of a devnet.

use std::path::PathBuf;

/// The options of `quorate devnet`.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Options {
    /// The directory for keys, ledgers and logs.
    pub dir: PathBuf,
    /// The number of validators. The default is 4, or the number that the directory has.
    pub validators: Option<u16>,
    /// The first port. The default is 26600, or the port that the directory was created with.
    pub base_port: Option<u16>,
    /// Whether to delete an earlier devnet in the directory.
    pub fresh: bool,
    /// The one-way delay in milliseconds, for all validators or for each. A link has the larger delay of its two ends.
    pub delay_ms: Vec<u32>,
    /// The bandwidth in each direction, for all validators or for each. A validator's links share it.
    pub megabits_per_second: Vec<f64>,
}
