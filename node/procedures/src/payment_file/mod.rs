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

pub use decoding::Encoding;
pub use numbers::DecimalMark;
pub use requesting::Requests;

use crate::amounts::{AssetArg, Unit};
use quorate_rpc_client::types::statement::Csv;
use quorate_sdk::requests::Payment;
use quorate_types::{AccountId, AssetId, Height, TransactionId};
use serde::Serialize;
use std::collections::BTreeMap;
use std::fmt;

/// The user's answers to the questions that a payment file can leave open.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Options {
    /// The only assets that the file may pay. If there is exactly one, the rows need not name it.
    pub assets: Vec<AssetArg>,
    /// The names or letters of columns that have no meaning for the payments, whatever they contain.
    pub ignored_columns: Vec<String>,
    /// The encoding of a file without a byte order mark.
    pub encoding: Option<Encoding>,
    /// The decimal mark of the amounts.
    pub decimal_mark: Option<DecimalMark>,
    /// Whether a payment may create its payee's account.
    pub allow_new_accounts: bool,
    /// Whether the address of a new account may lack a checksum.
    pub allow_no_checksum: bool,
}

/// The payments of a file, with what is known about each.
#[derive(Debug)]
pub struct PaymentFile {
    payer: AccountId,
    /// The rows that could be read.
    rows: Vec<Row>,
    units: BTreeMap<AssetId, Unit>,
    problems: Vec<Problem>,
    warnings: Vec<String>,
    ignored_columns: Vec<String>,
    /// The number of accounts that the payments would create.
    new_accounts: usize,
    /// The form of the result file, which follows that of the input.
    dialect: Csv,
}

#[derive(Debug)]
struct Row {
    /// The number that a spreadsheet shows for the row.
    number: usize,
    payment: Payment,
    has_checksum: bool,
    outcome: Outcome,
}

/// What has become of a row.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Outcome {
    Unpaid,
    /// The row is part of the open payment request with this short id.
    Requested(String),
    /// The row is part of the payment request with this short id, which has its approvals and which this run submits.
    Approved(String),
    /// A transaction may have been sent, and may still be committed.
    Unknown,
    Paid {
        height: Height,
        /// It is `None` if the node no longer has the block.
        transaction: Option<TransactionId>,
        /// Whether the row had been paid before this run.
        is_earlier: bool,
    },
    Failed {
        transaction: TransactionId,
        cause: String,
    },
    /// The payer has cancelled the reference, so it can never be paid.
    Cancelled,
    /// The reference belongs to a different payment.
    Conflict,
}

impl Row {
    const fn is_paid(&self) -> bool {
        matches!(self.outcome, Outcome::Paid { .. })
    }

    /// Checks whether the row is still to be sent.
    const fn is_due(&self) -> bool {
        matches!(self.outcome, Outcome::Unpaid | Outcome::Unknown)
    }

    /// Checks whether this run may pay the row, so that the user must confirm it.
    const fn is_to_pay(&self) -> bool {
        self.is_due() || matches!(self.outcome, Outcome::Approved(_))
    }
}

/// A reason why no row of a file is paid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Problem {
    /// The number that a spreadsheet shows for the row, or `None` if the problem concerns the whole file.
    pub row: Option<usize>,
    /// The cause and the next step.
    pub message: String,
}

impl Problem {
    fn new(row: usize, message: impl Into<String>) -> Self {
        Self { row: Some(row), message: message.into() }
    }

    fn of_file(message: impl Into<String>) -> Self {
        Self { row: None, message: message.into() }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.row {
            Some(row) => write!(f, "row {row}: {}", self.message),
            None => f.write_str(&self.message),
        }
    }
}

impl PaymentFile {
    /// Returns the problems in the order of their rows. A file that has any cannot be paid.
    pub fn problems(&self) -> Vec<&Problem> {
        let mut problems: Vec<_> = self.problems.iter().collect();
        problems.sort_by_key(|problem| problem.row);
        problems
    }

    /// Returns the findings that do not stop the payments.
    pub fn warnings(&self) -> &[String] {
        &self.warnings
    }

    /// Returns the number of rows that are still to be sent.
    pub fn due(&self) -> usize {
        self.rows.iter().filter(|row| row.is_due()).count()
    }

    /// Returns the number of rows that are not known to be paid.
    pub fn not_paid(&self) -> usize {
        self.rows.iter().filter(|row| !row.is_paid()).count()
    }
}
