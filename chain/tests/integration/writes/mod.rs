//! Tests that blocks which change far more state than their own size can be committed, and read
//! back by every reader of the journal.

mod chain;
mod long;
