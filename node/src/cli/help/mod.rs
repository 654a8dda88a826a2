//! Usage examples in `--help`, shell completions and man pages. All are derived from the argument parser.

pub(super) mod completions;
pub(super) mod examples;
pub(super) mod man;
