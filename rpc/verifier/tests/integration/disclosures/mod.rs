//! Proofs of the public state of private data, disclosures of records, and their published test vectors.

mod chain;
mod honest;
mod lies;
mod vectors;
