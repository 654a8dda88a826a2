//! The groups and usage examples in `--help`, shell completions and man pages. The groups are in `groups.rs` and the examples in
//! `examples.txt`. Everything else is derived from the argument parser.

pub(super) mod completions;
pub(super) mod examples;
pub(super) mod groups;
pub(super) mod man;
