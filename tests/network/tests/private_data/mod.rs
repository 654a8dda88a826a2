//! The acceptance checks of private data that need real nodes. Each test is named after the numbers of its checks.
//!
//! `tests/run private-recovery` repeats check 7 with 100,000 records.

mod access;
mod consortium;
mod failures;
mod member;
mod recovery;
mod relay;
mod rogue;
mod scenario;
mod secrecy;
mod writers;
