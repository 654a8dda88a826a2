//! An empty crate that gives all builds in the workspace the same Cargo features.
//!
//! Cargo enables only the features that the selected packages ask for. `cargo build`, `cargo test -p NAME` and
//! `cargo build --workspace` would therefore each compile their own copy of most libraries. This crate depends on the
//! node's libraries with every feature that any package uses. It is a default member of the workspace, and a
//! development dependency of all other members. The step `shared-builds` of `tests/run` checks its list.
//!
//! Programs that depend on Quorate's crates do not get these features, and neither does `cargo build -p quorate`.
