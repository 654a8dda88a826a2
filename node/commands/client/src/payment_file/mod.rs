//! Pays the rows of a CSV file or a workbook exactly once.
//!
//! 1. [`PaymentFile::read`] turns the bytes into a `table` of `records`, with `decoding` and `csv` or with `workbook`.
//! 2. It finds the columns (`header`, `sheet`), and reads the payments (`rows`, with `cells`, `numbers` and `assets`).
//! 3. The rest of the file must not contradict the payments (`titles`, `ignored_columns`, `marks`, `totals`, `invalid_bytes`). Its
//!    text is split into `words`, and searched for `signals`, `currency_names` and `execution_dates` (with `dates`).
//! 4. [`PaymentFile::check`] compares the payments with the chain (`checks`, `payees`, `history`).
//! 5. Reading and checking collect [`file::Problem`]s. A file without any is paid (`paying`) or sent for approval (`requesting`), and
//!    `report` writes the outcomes.
//!
//! No local state is kept. Each row has a *reference*, which is its idempotency key, so the chain knows which rows are paid.

mod assets;
mod cells;
mod checks;
mod column_names;
mod csv;
mod currency_names;
mod dates;
mod decoding;
mod execution_dates;
mod file;
mod header;
mod history;
mod ignored_columns;
mod invalid_bytes;
mod marks;
mod numbers;
mod payees;
mod paying;
mod records;
mod report;
mod requesting;
mod rows;
mod sheet;
mod signals;
mod table;
#[cfg(test)]
mod tests;
mod text;
mod titles;
mod totals;
mod words;
mod workbook;

pub(crate) use file::{Options, PaymentFile};
pub(crate) use requesting::Requests;
