//! A payment file in memory: its rows, their outcomes and its problems. A row's *reference* is its idempotency key. A *payment
//! request* has payments that wait for the approval of the payer's keys.

use super::assets::Currency;
use super::decoding::Encoding;
use super::numbers::DecimalMark;
use crate::amounts::{AssetArg, Unit};
use clap::Args;
use quorate_rpc_client::types::statement::Csv;
use quorate_sdk::requests::Payment;
use quorate_types::{AccountId, AssetId, Height, TransactionId};
use serde::Serialize;
use std::collections::BTreeMap;
use std::fmt;

/// The options that settle what a payment file leaves open.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct Options {
    /// The asset to pay, as its id or as its symbol if no other asset has it. The native asset is UNIT. Repeat the option if
    /// the rows name several [default: the assets that the file names].
    #[arg(long = "asset", value_name = "ASSET")]
    pub(super) assets: Vec<AssetArg>,
    /// A column that has no meaning for the payments, although it looks like addresses, amounts, assets, a status or an
    /// execution date. Give its name or its letter, such as Gross or D. Repeat the option for further columns.
    #[arg(long = "ignore-column", value_name = "COLUMN")]
    pub(super) ignored_columns: Vec<String>,
    /// The sign before the decimals, which decides amounts such as 1,250 [default: the one that other rows prove].
    #[arg(long, value_name = "point|comma")]
    pub(super) decimal_mark: Option<DecimalMark>,
    /// The encoding of a CSV file that is not UTF-8 and has no byte order mark, such as windows-1252, windows-1250 or macintosh.
    #[arg(long, value_name = "NAME")]
    pub(super) encoding: Option<Encoding>,
    /// Pay accounts that do not exist yet, which creates them on an open chain. Money sent to a wrong address is lost.
    #[arg(long)]
    pub(super) allow_new_accounts: bool,
    /// Also pay new accounts whose address has no checksum, so that a typing error cannot be detected.
    #[arg(long, requires = "allow_new_accounts")]
    pub(super) allow_no_checksum: bool,
}

/// The payments of a file, with what is known about each.
#[derive(Debug, Default)]
pub(crate) struct PaymentFile {
    pub(super) payer: AccountId,
    /// The rows that could be read.
    pub(super) rows: Vec<Row>,
    pub(super) units: BTreeMap<AssetId, Unit>,
    pub(super) problems: Vec<Problem>,
    /// The findings that do not stop the payments.
    pub(crate) warnings: Vec<String>,
    pub(super) ignored_columns: Vec<String>,
    /// The name of the sheet with the payments, in a workbook.
    pub(super) sheet: Option<String>,
    /// The number of the row that adds up the others.
    pub(super) total_row: Option<usize>,
    /// The number of accounts that the payments would create.
    pub(super) new_accounts: usize,
    /// The form of the result file, which follows that of the input.
    pub(super) dialect: Csv,
}

#[derive(Debug)]
pub(super) struct Row {
    /// The number that a spreadsheet shows for the row.
    pub(super) number: usize,
    pub(super) payment: Payment,
    pub(super) has_checksum: bool,
    /// The position of a column that is not a part of the payment, but marks the row as paid.
    pub(super) paid_mark: Option<usize>,
    /// Whether an ignored column gives the row a value date or a due date in the future.
    pub(super) has_later_value_date: bool,
    pub(super) outcome: Outcome,
}

/// The payment status of a row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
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
    pub(super) const fn is_paid(&self) -> bool {
        matches!(self.outcome, Outcome::Paid { .. })
    }

    /// Checks whether the row is still to be sent.
    pub(super) const fn is_due(&self) -> bool {
        matches!(self.outcome, Outcome::Unpaid | Outcome::Unknown)
    }

    /// Checks whether this run may pay the row, so that the user must confirm it.
    pub(super) const fn is_to_pay(&self) -> bool {
        self.is_due() || matches!(self.outcome, Outcome::Approved(_))
    }
}

/// A reason why no row of a file is paid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Problem {
    /// The number that a spreadsheet shows for the row, or `None` if the problem concerns the whole file.
    pub(crate) row: Option<usize>,
    /// The cause and the next step.
    pub(crate) message: String,
}

impl Problem {
    pub(super) fn new(row: usize, message: impl Into<String>) -> Self {
        Self { row: Some(row), message: message.into() }
    }

    pub(super) fn of_file(message: impl Into<String>) -> Self {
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
    /// Returns the assets that the rows pay.
    pub(super) fn currencies(&self) -> Vec<Currency> {
        self.units.iter().map(|(id, unit)| Currency { id: *id, unit: unit.clone() }).collect()
    }

    /// Returns the problems in the order of their rows. A file that has any cannot be paid.
    pub(crate) fn problems(&self) -> Vec<&Problem> {
        let mut problems: Vec<_> = self.problems.iter().collect();
        problems.sort_by_key(|problem| problem.row);
        problems
    }

    /// Returns the number of rows that are still to be sent.
    pub(crate) fn due(&self) -> usize {
        self.rows.iter().filter(|row| row.is_due()).count()
    }

    /// Returns the number of rows that are not known to be paid.
    pub(crate) fn not_paid(&self) -> usize {
        self.rows.iter().filter(|row| !row.is_paid()).count()
    }
}
