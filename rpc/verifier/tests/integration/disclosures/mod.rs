//! Proofs of the public state of private data, disclosures of records, and their published test vectors.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test program")]

mod chain;
mod honest;
mod lies;
mod vectors;
