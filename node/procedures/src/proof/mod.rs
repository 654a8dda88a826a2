//! Saves proofs to files, verifies such files offline, and explains what they prove.

pub mod explanation;
pub mod saving;
pub mod verifier;
