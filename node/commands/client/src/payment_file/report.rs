//! Describes a payment file and its outcomes as text, as JSON and as a result file.

use super::file::{Outcome, PaymentFile, Row};
use crate::amounts::Unit;
use crate::error::Error;
use crate::links::name;
use quorate_platform::files::{check_output_path, write_output};
use quorate_platform::output::table;
use quorate_rpc_client::types::movements::display_text;
use quorate_rpc_client::types::statement::Csv;
use quorate_types::{Amount, AssetId, Height, TransactionId};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::Path;

const RESULT_COLUMNS: [&str; 11] = [
    "row",
    "reference",
    "outcome",
    "to",
    "amount",
    "symbol",
    "memo",
    "transaction",
    "height",
    "details",
    "asset_id",
];

/// Checks whether a header is that of a result file.
pub(super) fn is_result_header(names: &[String]) -> bool {
    ["outcome", "transaction", "asset_id"].iter().all(|own| names.iter().any(|name| name == own))
}

fn is_result_file(text: &str) -> bool {
    text.lines().next().is_some_and(|header| header.split([',', ';']).eq(RESULT_COLUMNS))
}

/// The sums of one asset's rows. They saturate instead of overflowing.
pub(super) struct Total<'a> {
    pub(super) asset: AssetId,
    pub(super) unit: &'a Unit,
    rows: usize,
    pub(super) all: Amount,
    /// The sum of the rows that this run may pay.
    pub(super) due: Amount,
}

impl Outcome {
    const fn name(&self) -> &'static str {
        match self {
            Self::Unpaid => "unpaid",
            Self::Requested(_) | Self::Approved(_) => "requested",
            Self::Unknown => "unknown",
            Self::Paid { .. } => "paid",
            Self::Failed { .. } => "failed",
            Self::Cancelled => "cancelled",
            Self::Conflict => "conflict",
        }
    }

    fn details(&self) -> String {
        match self {
            Self::Unpaid | Self::Paid { is_earlier: false, .. } => String::new(),
            Self::Paid { .. } => "paid before this run".to_owned(),
            Self::Requested(id) => format!("waits in the payment request {id}"),
            Self::Approved(id) => format!("the approved payment request {id} can pay this row at any time"),
            Self::Unknown => {
                "may be paid. Repeat the command, and do not pay this row in another way".to_owned()
            }
            Self::Failed { cause, .. } => cause.clone(),
            Self::Cancelled => "the payer has cancelled this reference".to_owned(),
            Self::Conflict => "the reference belongs to a different payment".to_owned(),
        }
    }

    const fn transaction(&self) -> Option<TransactionId> {
        match self {
            Self::Paid { transaction, .. } => *transaction,
            Self::Failed { transaction, .. } => Some(*transaction),
            _ => None,
        }
    }

    const fn height(&self) -> Option<Height> {
        if let Self::Paid { height, .. } = self { Some(*height) } else { None }
    }
}

impl PaymentFile {
    pub(super) fn totals(&self) -> Vec<Total<'_>> {
        let sum =
            |rows: &[&Row]| Amount(rows.iter().map(|row| row.payment.amount.0).fold(0, u128::saturating_add));
        let mut totals = Vec::new();
        for (asset, unit) in &self.units {
            let rows: Vec<_> = self.rows.iter().filter(|row| row.payment.asset == *asset).collect();
            let due: Vec<_> = rows.iter().copied().filter(|row| row.is_to_pay()).collect();
            totals.push(Total { asset: *asset, unit, rows: rows.len(), all: sum(&rows), due: sum(&due) });
        }
        totals
    }

    /// Returns the payer, the count and the totals, which the user should see before anything is signed.
    pub(crate) fn summary(&self) -> String {
        let mut lines = vec![("payer", name(self.payer)), ("payments", self.rows.len().to_string())];
        let totals = self.totals();
        let due = self.rows.iter().filter(|row| row.is_to_pay()).count();
        for total in &totals {
            let id = if total.asset == AssetId::NATIVE {
                String::new()
            } else {
                format!(" (asset {})", total.asset)
            };
            lines.push(("total", total.unit.count(total.all) + &id));
        }
        if self.due() < self.rows.len() {
            let sums = totals.iter().filter(|total| total.due > Amount(0));
            let sums: Vec<_> = sums.map(|total| format!(", {}", total.unit.count(total.due))).collect();
            lines.push(("so far", self.counts()));
            lines.push(("to pay", format!("{due} of the payments{}", sums.concat())));
        }
        if self.new_accounts > 0 {
            lines.push(("new accounts", self.new_accounts.to_string()));
        }
        match self.rows.iter().filter(|row| row.is_to_pay() && row.has_later_value_date).count() {
            0 => {}
            1 => lines.push(("value dates", "1 row has a later value date, and is paid now".to_owned())),
            rows => {
                lines.push(("value dates", format!("{rows} rows have a later value date, and are paid now")))
            }
        }
        lines.extend(self.sheet.clone().map(|name| ("sheet", name)));
        lines.extend(self.total_row.map(|number| ("total row", number.to_string())));
        if !self.ignored_columns.is_empty() {
            lines.push(("ignored columns", self.ignored_columns.join(", ")));
        }
        table(&lines).trim_end().to_owned()
    }

    /// Returns the number of rows with each outcome, such as `9 paid, 1 failed`.
    pub(crate) fn counts(&self) -> String {
        let mut counts = BTreeMap::new();
        for row in &self.rows {
            let is_earlier = matches!(row.outcome, Outcome::Paid { is_earlier: true, .. });
            *counts
                .entry(if is_earlier { "paid before this run" } else { row.outcome.name() })
                .or_insert(0) += 1;
        }
        counts.iter().map(|(outcome, count)| format!("{count} {outcome}")).collect::<Vec<_>>().join(", ")
    }

    /// Returns a line for each row whose transaction has failed, or whose reference is cancelled or has turned out to be taken.
    pub(crate) fn failures(&self) -> Vec<String> {
        let failed = self.rows.iter().filter(|row| {
            matches!(row.outcome, Outcome::Failed { .. } | Outcome::Cancelled | Outcome::Conflict)
        });
        failed.map(|row| format!("row {}: {}", row.number, row.outcome.details())).collect()
    }

    /// Returns the object that `quorate pay --json` prints. Amounts count smallest units.
    pub(crate) fn to_json(&self) -> Value {
        let total = |total: &Total| {
            json!({
                "asset": total.asset, "symbol": total.unit.symbol, "decimals": total.unit.decimals,
                "payments": total.rows, "amount": total.all,
            })
        };
        let row = |Row { number, payment, outcome, .. }: &Row| {
            json!({
                "row": number, "reference": payment.reference, "to": name(payment.to), "asset": payment.asset,
                "amount": payment.amount, "memo": String::from_utf8_lossy(&payment.memo), "outcome": outcome.name(),
                "transaction": outcome.transaction(), "height": outcome.height(), "details": outcome.details(),
            })
        };
        json!({
            "payer": name(self.payer),
            "problems": self.problems(),
            "ignored_columns": self.ignored_columns,
            "new_accounts": self.new_accounts,
            "totals": Vec::from_iter(self.totals().iter().map(total)),
            "rows": Vec::from_iter(self.rows.iter().map(row)),
        })
    }

    /// Checks that `path` is free or has an earlier result file. A payment file never counts as one.
    pub(crate) fn check_result_path(path: &Path) -> Result<(), Error> {
        Ok(check_output_path(path, is_result_file)?)
    }

    /// Atomically writes each row's outcome and transaction as CSV.
    pub(crate) fn write_result(&self, path: &Path) -> Result<(), Error> {
        self.write_rows(path, |row| &row.outcome)
    }

    /// Writes the result file with `unknown` for each row that is about to be sent, because a killed process could not correct it.
    pub(super) fn write_result_before_sending(&self, path: &Path) -> Result<(), Error> {
        self.write_rows(path, |row| if row.is_to_pay() { &Outcome::Unknown } else { &row.outcome })
    }

    fn write_rows(&self, path: &Path, outcome_of: fn(&Row) -> &Outcome) -> Result<(), Error> {
        let separator = self.dialect.separator();
        // The byte order mark makes spreadsheets read the file as UTF-8.
        let mut text = format!("\u{feff}{}\r\n", RESULT_COLUMNS.join(separator));
        for row in &self.rows {
            text += &self.result_cells(row, outcome_of(row)).join(separator);
            text += "\r\n";
        }
        Ok(write_output(path, text.as_bytes(), is_result_file)?)
    }

    fn result_cells(&self, row: &Row, outcome: &Outcome) -> [String; RESULT_COLUMNS.len()] {
        let payment = &row.payment;
        let unit = &self.units[&row.payment.asset];
        let text = |text: &[u8]| Csv::text_cell(&display_text(text));
        [
            row.number.to_string(),
            text(payment.reference.to_string().as_bytes()),
            outcome.name().to_owned(),
            name(payment.to),
            self.dialect.amount_cell(payment.amount, unit.decimals),
            text(unit.symbol.as_bytes()),
            text(&payment.memo),
            outcome.transaction().map(|id| Csv::id_cell(&id.to_string())).unwrap_or_default(),
            outcome.height().map(|height| height.to_string()).unwrap_or_default(),
            text(outcome.details().as_bytes()),
            Csv::id_cell(&payment.asset.to_string()),
        ]
    }
}
