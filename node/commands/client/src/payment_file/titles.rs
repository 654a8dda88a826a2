//! Compares the *titles* of a payment file, which are all free text around its table, with the payments.
//!
//! A title matters only if it names a currency, a scale such as `thousands`, an execution date or a reason not to pay.

use super::assets::{Currencies, Currency};
use super::currency_names::{currency_at, is_announced, is_labelled};
use super::dates::Day;
use super::execution_dates::{has_open_label, objection_to_any_date};
use super::file::{PaymentFile, Problem};
use super::header::column_letters;
use super::signals::Signal;
use super::text::excerpt;
use super::words::Words;
use crate::error::Error;
use std::collections::BTreeSet;

/// A text that can describe all payments of a file.
pub(super) struct Title {
    origin: Origin,
    text: String,
}

/// The origin of a [`Title`], with the number of its row.
#[derive(Clone, Copy)]
pub(super) enum Origin {
    SheetName,
    AboveHeader(usize),
    /// The header's cell in an ignored column, which can be a note beside the table.
    Header {
        row: usize,
        column: usize,
    },
    Total(usize),
}

impl PaymentFile {
    /// Adds a problem for each title that contradicts the payments.
    pub(super) fn check_titles(
        &mut self,
        titles: &[Title],
        currencies: &mut Currencies,
        today: Day,
    ) -> Result<(), Error> {
        let paid = self.currencies();
        let mut named = BTreeSet::new();
        let mut naming_title = None;
        let mut is_label_above = false;
        for title in titles {
            let words = Words::new(&title.text);
            // The date that belongs to a label such as `Execution date` can be in the same title or in the row below.
            let has_label = has_open_label(&words, today);
            let is_row = matches!(title.origin, Origin::AboveHeader(_));
            let may_have_execution_date = has_label || (is_row && is_label_above);
            is_label_above = is_row && has_label;
            let names = currency_names(&words, &paid, currencies)?;
            let is_unpaid = |name: &&&str| !paid.is_empty() && !paid.iter().any(|asset| asset.has_name(name));
            let signal = Signal::in_text(&words);
            // A column's name such as "Cancelled" marks only the rows that have an entry there.
            let is_column_name = matches!(title.origin, Origin::Header { .. });
            let cause = if signal == Some(Signal::Scale) {
                Some("gives a scale, but amounts count whole coins. Write them out in full".to_owned())
            } else if signal.is_some() && !is_column_name {
                Some("says that these are no payments to make. Check that this is the right file".to_owned())
            } else if let Some(name) = names.iter().find(is_unpaid) {
                Some(format!(
                    "names the currency {name}, but the file pays {}. Check the asset",
                    symbols(&paid)
                ))
            } else if may_have_execution_date {
                objection_to_any_date(&title.text, today).map(|cause| format!("says that {cause}"))
            } else {
                None
            };
            if let Some(cause) = cause {
                self.problems.push(title.problem(&cause));
            } else if !names.is_empty() {
                naming_title = Some(title);
                named.extend(names);
            }
        }
        let unnamed = paid.iter().find(|asset| !named.iter().any(|name| asset.has_name(name)));
        if let Some((title, asset)) = naming_title.zip(unnamed) {
            let cause =
                format!("names a currency, but the file also pays {}. Check the assets", asset.unit.symbol);
            self.problems.push(title.problem(&cause));
        }
        Ok(())
    }
}

impl Title {
    pub(super) fn new(origin: Origin, cells: &[String]) -> Self {
        let filled: Vec<_> =
            cells.iter().map(|cell| cell.trim_end_matches(':')).filter(|cell| !cell.is_empty()).collect();
        Self { origin, text: filled.join(": ") }
    }

    fn problem(&self, cause: &str) -> Problem {
        let message = |noun: &str, remedy: &str| {
            format!(
                "the {noun} {} {cause}. If the rows are to be paid now as they are, {remedy}",
                excerpt(&self.text)
            )
        };
        match self.origin {
            Origin::SheetName => Problem::of_file(message("sheet's name", "rename the sheet")),
            Origin::AboveHeader(row) => Problem::new(row, message("title", "change or delete the title")),
            Origin::Header { row, column } => Problem::new(
                row,
                message("header", &format!("pass --ignore-column {}", column_letters(column))),
            ),
            Origin::Total(row) => Problem::new(row, message("total", "delete the total")),
        }
    }
}

/// Returns the signs and symbols of the currencies and assets that a title names.
fn currency_names<'a>(
    words: &Words<'a>,
    paid: &[Currency],
    currencies: &mut Currencies,
) -> Result<Vec<&'a str>, Error> {
    let mut names = Vec::new();
    for index in words.indexes() {
        let word = words.written(index);
        let is_symbol = word.len() > 2 && word.bytes().all(|byte| byte.is_ascii_uppercase());
        let is_value = is_labelled(words, index) && words.gap(index).contains(':');
        if let Some(name) = currency_at(words, index) {
            names.push(name);
        } else if (is_value && (is_symbol || paid.iter().any(|asset| asset.has_name(word))))
            || (is_symbol && is_announced(words, index) && currencies.may_exist(word)?)
        {
            names.push(word);
        }
    }
    Ok(names)
}

fn symbols(assets: &[Currency]) -> String {
    assets.iter().map(|asset| asset.unit.symbol.as_str()).collect::<Vec<_>>().join(" and ")
}
