//! Pays the rows of a CSV file or a workbook exactly once.
//!
//! [`PaymentFile::read`] turns the bytes into rows (`table`, from `decoding` and `records` or from `workbook`), finds their columns
//! (`header`, `sheet`) and reads the payments (`rows`, with `cells`, `numbers` and `assets`). The rest of the file must not
//! contradict them (`titles`, `ignored_columns`, `marks`, `totals`). Its text is split into `words`, and searched for `signals`,
//! `currency_names` and `execution_dates` (with `dates`). [`PaymentFile::check`] compares the payments with the chain (`checks`,
//! `payees`, `history`). Both collect [`Problem`]s instead of stopping at the first. A file without problems is then paid (`paying`)
//! or sent for approval (`requesting`), and `report` writes the outcomes.
//!
//! No local state is kept. Each row's reference is its idempotency key, so the chain knows which rows are paid.

mod assets;
mod cells;
mod checks;
mod column_names;
mod currency_names;
mod dates;
mod decoding;
mod execution_dates;
mod file;
mod header;
mod history;
mod ignored_columns;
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

pub use decoding::Encoding;
pub use file::{Options, PaymentFile, Problem};
pub use numbers::DecimalMark;
pub use requesting::Requests;
