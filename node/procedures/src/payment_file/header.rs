//! Finds the header row of a payment file, and the meaning of its columns.

use super::file::Problem;
use super::records::{COLUMNS_MAX, Record};
use super::table::Table;
use super::text::{excerpt, is_listed, plain};
use quorate_types::AccountId;
use std::cmp::Reverse;

/// The number of rows with content in which the header is searched, and in which a column must have an address.
const SEARCHED_ROWS: usize = 50;
/// The last words of the names of columns whose numbers are not amounts.
const IDENTIFIER_WORDS: &str = "no nr n number nummer numero id code row zip plz postcode phone date dt datum year jahr month personalnummer personalnr";

/// The meaning of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Payee,
    Amount,
    Reference,
    Asset,
    Memo,
}

/// The names of each role's column, in the form that [`plain`] returns.
const NAMES: [(Role, &str); 5] = [
    (
        Role::Payee,
        "to address account payee recipient receiver beneficiary wallet toaddress toaccount payeeaddress payeeaccount \
         recipientaddress recipientaccount beneficiaryaddress beneficiaryaccount walletaddress an adresse konto empfanger \
         empfaenger empfangeradresse empfangerkonto zahlungsempfanger begunstigter compte beneficiaire destinataire",
    ),
    (Role::Amount, "amount value sum betrag summe wert montant somme"),
    (
        Role::Reference,
        "reference ref paymentreference paymentid idempotencykey endtoendid invoice invoiceno invoicenumber referenz \
         zahlungsreferenz referenznummer rechnung rechnungsnr rechnungsnummer beleg belegnr belegnummer facture",
    ),
    (
        Role::Asset,
        "asset currency currencycode curr ccy symbol token wahrung waehrung wahrungscode whg devise monnaie",
    ),
    (Role::Memo, "memo description purpose message verwendungszweck zweck beschreibung libelle motif objet"),
];

impl Role {
    /// Returns the usual name of the role's column.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Payee => "to",
            Self::Amount => "amount",
            Self::Reference => "reference",
            Self::Asset => "asset",
            Self::Memo => "memo",
        }
    }

    fn named(name: &str) -> Option<Self> {
        let name = plain(name);
        NAMES.iter().find(|(_, names)| is_listed(names, &name)).map(|(role, _)| *role)
    }

    fn of(name: &str) -> Option<Self> {
        Self::named(name).or_else(|| currency_in(name).map(|_| Self::Amount))
    }
}

/// Returns the currency in the name of an amount column, such as `Amount (EUR)` or `Betrag in €`.
fn currency_in(name: &str) -> Option<&str> {
    let (first, rest) = name.split_once([' ', '\u{a0}', '\n', '_', '(', '[', '/'])?;
    let rest = rest.trim_matches(|sign: char| sign.is_whitespace() || "()[]/:*".contains(sign));
    let currency =
        ["in ", "IN ", "In ", "en "].iter().find_map(|word| rest.strip_prefix(word)).unwrap_or(rest);
    (Role::named(first) == Some(Role::Amount) && !currency.is_empty() && !names_identifiers(name))
        .then_some(currency)
}

/// Checks whether a column's name is one such as `Employee No.` or `Value date`.
pub(super) fn names_identifiers(name: &str) -> bool {
    let last_word = name.rsplit(|sign: char| !sign.is_alphanumeric()).find(|word| !word.is_empty());
    name == "#" || is_listed(IDENTIFIER_WORDS, &plain(last_word.unwrap_or_default()))
}

/// Returns the first row with the most known names, and their number, if there are at least two.
pub(super) fn find_header(records: impl Iterator<Item = Record>) -> Option<(usize, Record)> {
    let known_names = |record: &Record| {
        let roles: Vec<_> = record.cells.iter().filter_map(|name| Role::of(name)).collect();
        NAMES.iter().filter(|(role, _)| roles.contains(role)).count()
    };
    let counted = records.take(SEARCHED_ROWS).map(|record| (known_names(&record), record));
    counted.filter(|(count, _)| *count >= 2).min_by_key(|(count, _)| Reverse(*count))
}

/// Returns the letters with which a spreadsheet labels a column.
pub(super) fn column_letters(column: usize) -> String {
    let before = (column / 26).checked_sub(1).map(column_letters).unwrap_or_default();
    format!("{before}{}", char::from(b'A' + (column % 26) as u8))
}

/// The header row, and the position of each role's column.
pub(super) struct Header {
    pub(super) record: Record,
    columns: Vec<(Role, usize)>,
    /// The columns that the user has named with `--ignore-column`.
    dismissed: Vec<usize>,
}

impl Header {
    /// Finds the header and its columns. `dismissed` has the values of `--ignore-column`.
    pub(super) fn find(table: &Table, dismissed: &[String]) -> Result<Self, Vec<Problem>> {
        let Some((_, record)) = find_header(table.records()) else {
            return Err(vec![Problem::of_file(
                "the file has no header. Put a row with the names of the columns above the payments, such as: \
                 to,amount,reference,memo",
            )]);
        };
        let mut header = Self { record, columns: Vec::new(), dismissed: Vec::new() };
        dismissed.iter().try_for_each(|name| header.dismiss(name)).map_err(|problem| vec![problem])?;
        let problems: Vec<_> =
            NAMES.iter().filter_map(|(role, _)| header.assign(*role, table).err()).collect();
        if problems.is_empty() { Ok(header) } else { Err(problems) }
    }

    /// Dismisses the columns with a name, or else the column with these letters.
    fn dismiss(&mut self, name: &str) -> Result<(), Problem> {
        let has_name = |column: &usize| self.record.cell(*column).to_lowercase() == name.to_lowercase();
        let mut found: Vec<_> = (0..self.record.cells.len()).filter(has_name).collect();
        if found.is_empty() {
            let mut columns = 0..self.record.width.min(COLUMNS_MAX);
            found.extend(columns.find(|column| column_letters(*column) == name));
        }
        if found.is_empty() {
            let message = format!("the header has no column {}. Check --ignore-column", excerpt(name));
            return Err(Problem::new(self.record.number, message));
        }
        self.dismissed.extend(found);
        Ok(())
    }

    pub(super) fn is_dismissed(&self, column: usize) -> bool {
        self.dismissed.contains(&column)
    }

    fn assign(&mut self, role: Role, table: &Table) -> Result<(), Problem> {
        let has_role =
            |column: &usize| Role::of(self.record.cell(*column)) == Some(role) && !self.is_dismissed(*column);
        let mut candidates: Vec<_> = (0..self.record.cells.len()).filter(has_role).collect();
        if role == Role::Payee && candidates.len() > 1 {
            // "Payee" can be the person's name, and "Address" the street.
            let with_addresses = self.columns_with_addresses(table, &candidates);
            if !with_addresses.is_empty() {
                candidates = with_addresses;
            }
        }
        let (row, name) = (self.record.number, role.name());
        match candidates[..] {
            [column] => self.columns.push((role, column)),
            [] if matches!(role, Role::Asset | Role::Memo) => {}
            [] if role == Role::Reference => {
                let advice =
                    "Add it, and give each payment a text that you never use again, such as 2027-01-E0042";
                return Err(Problem::new(row, format!("the header has no column \"reference\". {advice}")));
            }
            [] => {
                return Err(Problem::new(
                    row,
                    format!("the header has no column {name:?}. Add or rename one"),
                ));
            }
            [first, second, ..] => {
                let [first, second] = [first, second].map(|column| self.describe(column));
                let message = format!(
                    "the columns {first} and {second} can both mean {name:?}. Name the wrong one with --ignore-column"
                );
                return Err(Problem::new(row, message));
            }
        }
        Ok(())
    }

    fn columns_with_addresses(&self, table: &Table, candidates: &[usize]) -> Vec<usize> {
        let below = table.records().skip_while(|record| record.number <= self.record.number);
        let rows: Vec<_> = below.take(SEARCHED_ROWS).collect();
        let has_address =
            |column: &usize| rows.iter().any(|row| row.cell(*column).parse::<AccountId>().is_ok());
        candidates.iter().copied().filter(has_address).collect()
    }

    /// Returns a column's letters, followed by its name if it has one.
    pub(super) fn describe(&self, column: usize) -> String {
        match self.record.cell(column) {
            "" => column_letters(column),
            name => format!("{} {}", column_letters(column), excerpt(name)),
        }
    }

    pub(super) fn column(&self, role: Role) -> Option<usize> {
        self.columns.iter().find(|(own, _)| *own == role).map(|(_, column)| *column)
    }

    /// Returns each role that the file has, with its column.
    pub(super) fn columns(&self) -> &[(Role, usize)] {
        &self.columns
    }

    pub(super) fn is_used(&self, column: usize) -> bool {
        self.columns.iter().any(|(_, used)| *used == column)
    }

    /// Returns a row's cell for a role, which is empty if the file has no such column.
    pub(super) fn cell<'a>(&self, record: &'a Record, role: Role) -> &'a str {
        self.column(role).map_or("", |column| record.cell(column))
    }

    /// Returns the currency in the name of the amount column.
    pub(super) fn currency(&self) -> Option<&str> {
        currency_in(self.cell(&self.record, Role::Amount))
    }
}
