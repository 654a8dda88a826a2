//! Tests of the chain's rules for private data, P1 to P14, written from `docs/internals/private-data.md`.

mod chain;
mod collections;
mod contents;
mod costs;
mod descriptors;
mod encoding;
mod records;
mod steps;
