//! A vault's files: an SQLite database, and a file with one encryption key per record (`docs/adr/0035`).
//!
//! A database can leave copies of deleted rows in its log and in unused parts of pages. The contents are therefore
//! encrypted, and erasing a record overwrites its key in place. A key is created only when its record is stored, so no
//! earlier copy of the file contains it. `pairing.rs` keeps the two files in step, and refuses files that are not.

mod consents;
mod contents;
mod database;
mod keys;
mod log;
mod pairing;
mod progress;
mod records;
mod totals;

pub(crate) use contents::charged_bytes;
pub(crate) use database::Store;
pub(crate) use records::{Erasure, Record};
