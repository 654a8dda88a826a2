//! Tests of the offline verifier, and of the WebAssembly module that is built from it.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test program")]

mod artefact;
mod disclosures;
mod lies;
mod proofs;
