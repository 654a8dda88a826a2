//! Recognises a row that adds up the payments, and compares it with their sum.

use super::column_names::Role;
use super::file::{PaymentFile, Problem};
use super::header::Header;
use super::numbers::{Notation, Number};
use super::records::Record;
use super::text::{excerpt, is_listed, plain};
use super::words::Words;

/// The labels of a row that adds up the others.
const TOTALS: &str =
    "total totals totale subtotal grandtotal sum summe gesamt gesamtsumme gesamtbetrag zwischensumme somme";

fn has_label(record: &Record) -> bool {
    record.cells.iter().any(|cell| Words::new(cell).has_any(TOTALS))
}

/// Checks whether a row is more likely a total than an incomplete payment.
pub(super) fn is_like_total(header: &Header, record: &Record) -> bool {
    let is_empty = |role| header.cell(record, role).is_empty();
    match (is_empty(Role::Payee), is_empty(Role::Reference)) {
        (true, true) => !is_empty(Role::Amount),
        (true, false) => has_label(record),
        (false, true) => !header.has_payment(record) && has_label(record),
        (false, false) => false,
    }
}

/// Checks whether a row is certainly a total, because it has a label or nothing but an amount, and no part of a payment.
pub(super) fn is_total(header: &Header, record: &Record) -> bool {
    let is_bare = record.cells.iter().filter(|cell| !cell.is_empty()).count() == 1;
    let reference = header.cell(record, Role::Reference);
    let payee = header.cell(record, Role::Payee);
    let lacks_reference = reference.is_empty() || is_listed(TOTALS, &plain(reference));
    let lacks_payee = payee.is_empty() || Words::new(payee).has_any(TOTALS);
    let is_no_payment = lacks_payee && lacks_reference && is_like_total(header, record);
    record.damage.is_none() && is_no_payment && (is_bare || has_label(record))
}

impl PaymentFile {
    /// Adds a problem unless the total is the sum of the rows. Call this only if all of them could be read.
    pub(super) fn check_total(&mut self, row: usize, amount: &str, notation: Notation) {
        let message = match &self.totals()[..] {
            [sum] => {
                let total = Number::parse(amount).and_then(|number| notation.read(&number, sum.unit));
                if total == Ok(sum.all) {
                    self.total_row = Some(row);
                    return;
                }
                format!(
                    "the total is {}, but the rows add up to {}. Look for missing or changed rows, or delete the total",
                    excerpt(amount),
                    sum.unit.count(sum.all)
                )
            }
            _ => "this is one total for several assets. Delete the row".to_owned(),
        };
        self.problems.push(Problem::new(row, message));
    }
}
