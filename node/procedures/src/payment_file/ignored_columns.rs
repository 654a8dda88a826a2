//! Finds ignored columns that the file's author may have meant to be paid.
//!
//! No list of names covers every language and export format, so the content decides. A cell is doubtful if it could be an
//! address, an amount or an asset, and differs from its row's payment.

use super::assets::{Currency, is_like_currency, is_usual_currency};
use super::cells;
use super::file::{PaymentFile, Problem};
use super::header::{Role, column_letters};
use super::numbers::{Notation, Number};
use super::sheet::Sheet;
use super::text::{excerpt, plain};
use quorate_sdk::requests::Payment;
use std::collections::{BTreeMap, BTreeSet};

/// Parts of the names of columns that can have assets.
const ASSET_WORDS: &str = "currenc ccy wahrung waehrung whg devise monnaie moneda asset token coin symbol";
/// The last words of the names of columns whose numbers are not amounts.
const IDENTIFIER_WORDS: &str = "no nr n number nummer numero id code row zip plz postcode phone date datum year jahr month personalnummer personalnr";

/// An ignored column, with the conclusions from its name.
struct Column {
    names_assets: bool,
    names_identifiers: bool,
}

/// The result of comparing an ignored cell with its row's payment.
enum Finding {
    /// The cell repeats a part of the payment.
    Agrees,
    /// The cell could replace a part of the payment.
    Differs(Role),
    /// The cell has a form such as `JPY`. It counts as an asset unless its column has other text and no known currency, as names do.
    Code,
    Text,
}

impl Column {
    fn new(name: &str) -> Self {
        let last_word = name.rsplit(|sign: char| !sign.is_alphanumeric()).find(|word| !word.is_empty());
        let (last_word, whole) = (plain(last_word.unwrap_or_default()), plain(name));
        Self {
            names_assets: ASSET_WORDS.split(' ').any(|word| whole.contains(word)),
            names_identifiers: name == "#" || IDENTIFIER_WORDS.split(' ').any(|word| word == last_word),
        }
    }

    fn compare(&self, cell: &str, payment: &Payment, assets: &[Currency], notation: Notation) -> Finding {
        let Some(paid) = assets.iter().find(|asset| asset.id == payment.asset) else { return Finding::Text };
        if paid.has_name(cell) || cells::payee(cell).is_ok_and(|payee| payee.account == payment.to) {
            return Finding::Agrees;
        }
        if cells::is_like_address(cell) {
            return Finding::Differs(Role::Payee);
        }
        let number = Number::parse(cell).ok().filter(Number::is_like_money);
        match number {
            Some(_) if self.names_identifiers => Finding::Text,
            Some(number) => {
                let has_same_asset =
                    number.currencies.iter().all(|name| name.is_empty() || paid.has_name(name));
                let is_same = has_same_asset && notation.read(&number, &paid.unit) == Ok(payment.amount);
                if is_same { Finding::Agrees } else { Finding::Differs(Role::Amount) }
            }
            None if self.names_assets || assets.iter().any(|asset| asset.has_name(cell)) => {
                Finding::Differs(Role::Asset)
            }
            None if is_like_currency(cell) => Finding::Code,
            None => Finding::Text,
        }
    }
}

impl PaymentFile {
    /// Adds a problem for the first doubtful cell of each column that the user has not dismissed.
    pub(super) fn check_ignored_columns(&mut self, sheet: &Sheet, notation: Notation) {
        let header = &sheet.header;
        let columns = sheet.ignored_columns.iter().filter(|position| !header.is_dismissed(**position));
        let columns: Vec<_> =
            columns.map(|position| (*position, Column::new(header.record.cell(*position)))).collect();
        let assets: Vec<_> =
            self.units.iter().map(|(id, unit)| Currency { id: *id, unit: unit.clone() }).collect();
        let (mut doubts, mut codes, mut with_text) = (BTreeMap::new(), BTreeMap::new(), BTreeSet::new());
        let mut with_asset = BTreeSet::new();
        for record in sheet.records() {
            let Ok(row) = self.rows.binary_search_by_key(&record.number, |row| row.number) else { continue };
            for (position, column) in
                columns.iter().filter(|(position, _)| !record.cell(*position).is_empty())
            {
                let cell = record.cell(*position);
                if is_usual_currency(cell) || assets.iter().any(|asset| asset.has_name(cell)) {
                    with_asset.insert(*position);
                }
                let (found, role) = match column.compare(cell, &self.rows[row].payment, &assets, notation) {
                    Finding::Agrees => continue,
                    Finding::Differs(role) => (&mut doubts, role),
                    Finding::Code => (&mut codes, Role::Asset),
                    Finding::Text => {
                        with_text.extend(cell.contains(char::is_alphanumeric).then_some(*position));
                        continue;
                    }
                };
                let (column, name) = (*position, role.name());
                found.entry(column).or_insert_with(|| {
                    let message = format!(
                        "the column {} has {}, so it can also mean {name:?}. If it does, make it the only column with that \
                         name. Otherwise pass --ignore-column {}",
                        header.describe(column),
                        excerpt(cell),
                        column_letters(column),
                    );
                    Problem::new(record.number, message)
                });
            }
        }
        codes.retain(|position, _| with_asset.contains(position) || !with_text.contains(position));
        codes.extend(doubts);
        self.problems.extend(codes.into_values());
    }
}
