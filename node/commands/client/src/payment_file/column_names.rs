//! Recognises the names of a payment file's columns, and the row that has them.

use super::records::Record;
use super::text::{is_listed, plain};
use super::words::Words;
use std::cmp::Reverse;

/// The number of non-empty rows that are searched for the header, and then for an address that identifies the payees' column.
pub(super) const SEARCHED_ROWS: usize = 50;
/// The words that end the name of a column whose numbers are not amounts, as in `Employee No.`. Spaces separate them.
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

/// The names of each role's column in several languages. Spaces separate them, and each is in lower case without accents, spaces
/// or punctuation, as [`plain`] returns it.
pub(super) const NAMES: [(Role, &str); 5] = [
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
        "asset currency currencycode curr ccy symbol token wahrung waehrung wahrungscode whg devise monnaie moneda coin",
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

    /// Returns all names of the role's column, as a list for [`is_listed`].
    pub(super) fn names(self) -> &'static str {
        NAMES.iter().find(|(role, _)| *role == self).map_or("", |(_, names)| names)
    }

    fn named(name: &str) -> Option<Self> {
        let name = plain(name);
        NAMES.iter().find(|(_, names)| is_listed(names, &name)).map(|(role, _)| *role)
    }

    pub(super) fn of(name: &str) -> Option<Self> {
        Self::named(name).or_else(|| currency_in(name).map(|_| Self::Amount))
    }
}

/// Returns the currency in the name of an amount column, such as `Amount (EUR)` or `Betrag in €`.
pub(super) fn currency_in(name: &str) -> Option<&str> {
    let (first, rest) = name.split_once([' ', '\u{a0}', '\n', '_', '(', '[', '/'])?;
    let rest = rest.trim_matches(|c: char| c.is_whitespace() || "()[]/:*".contains(c));
    let currency =
        ["in ", "IN ", "In ", "en "].iter().find_map(|word| rest.strip_prefix(word)).unwrap_or(rest);
    (Role::named(first) == Some(Role::Amount) && !currency.is_empty() && !names_identifiers(name))
        .then_some(currency)
}

/// Checks whether a column's name is one such as `Pay Ccy` or `Zahlungswährung`.
pub(super) fn names_assets(name: &str) -> bool {
    let names = Role::Asset.names();
    let whole = plain(name);
    // Only long names count inside a compound word, because a short one such as "curr" is also a part of unrelated words.
    Words::new(name).has_any(names) || names.split(' ').any(|part| part.len() > 4 && whole.contains(part))
}

/// Checks whether a column's name is one such as `Employee No.` or `Value date`.
pub(super) fn names_identifiers(name: &str) -> bool {
    let last_word = name.rsplit(|c: char| !c.is_alphanumeric()).find(|word| !word.is_empty());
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
