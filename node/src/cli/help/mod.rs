//! Usage examples in `--help`, shell completions and man pages. The examples come from `examples.txt`, and
//! everything else is derived from the argument parser.

pub(super) mod completions;
pub(super) mod examples;
pub(super) mod man;
