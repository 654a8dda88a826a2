//! Pays the rows of a CSV file exactly once.
//!
//! [`PaymentFile::read`] turns the bytes into text (`decoding`), into rows (`records`, `header`, `sheet`) and into payments
//! (`rows`, with `cells`, `numbers`, `assets` and `ignored_columns`). [`PaymentFile::check`] compares them with the chain
//! (`checks`, `payees`, `history`). Both collect [`Problem`]s instead of stopping at the first. A file without problems is then
//! paid (`paying`) or sent for approval (`requesting`), and `report` writes the outcomes.
//!
//! No local state is kept. Each row's reference is its idempotency key, so the chain knows which rows are paid.

mod assets;
mod cells;
mod checks;
mod decoding;
mod file;
mod header;
mod history;
mod ignored_columns;
mod numbers;
mod payees;
mod paying;
mod records;
mod report;
mod requesting;
mod rows;
mod sheet;
#[cfg(test)]
mod tests;
mod text;

pub use decoding::Encoding;
pub use file::{Options, PaymentFile, Problem};
pub use numbers::DecimalMark;
pub use requesting::Requests;
