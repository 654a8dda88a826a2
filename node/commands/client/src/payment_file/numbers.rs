//! Reads amounts in the notation of any locale, and decides between a decimal point and a decimal comma.
//!
//! A number is rewritten to the plain form, which `quorate_rpc_types::amount` then converts.

use super::cells::{is_formula_error, is_scientific};
use super::currency_names::is_like_currency;
use super::text::excerpt;
use quorate_rpc_client::types::amount::{self, Unit};
use quorate_types::{AccountId, Amount};
use std::str::FromStr;

/// The signs that can separate groups of three digits.
const GROUPING: [char; 8] = ['.', ',', '\'', '’', ' ', '\u{a0}', '\u{202f}', '\u{2009}'];

/// The sign before the decimals of an amount.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DecimalMark {
    /// The mark in `1,250.50`.
    Point,
    /// The mark in `1.250,50`.
    Comma,
}

impl FromStr for DecimalMark {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "point" | "." => Ok(Self::Point),
            "comma" | "," => Ok(Self::Comma),
            _ => Err("expected point or comma"),
        }
    }
}

impl DecimalMark {
    const fn sign(self) -> char {
        match self {
            Self::Point => '.',
            Self::Comma => ',',
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Point => "point",
            Self::Comma => "comma",
        }
    }

    const fn other(self) -> Self {
        match self {
            Self::Point => Self::Comma,
            Self::Comma => Self::Point,
        }
    }
}

/// The cell of an amount.
pub(super) struct Number<'a> {
    digits: &'a str,
    /// The text before and after the digits, which must be empty or name the asset.
    pub(super) currencies: [&'a str; 2],
}

impl<'a> Number<'a> {
    pub(super) fn parse(cell: &'a str) -> Result<Self, String> {
        let fail = |cause: &str| Err(format!("the amount {} {cause}", excerpt(cell)));
        let is_digit = |c: char| c.is_ascii_digit();
        if cell.is_empty() {
            return Err("the amount is missing".to_owned());
        }
        if is_formula_error(cell) {
            return fail("is the error of a formula, or did not fit into its column");
        }
        if is_scientific(cell) {
            return fail("is in scientific notation, which drops digits. Format the column as a number");
        }
        let Some((first, last)) = cell.find(is_digit).zip(cell.rfind(is_digit)) else {
            return fail("is not a number");
        };
        let start = if matches!(&cell[..first], "." | ",") { 0 } else { first };
        let currencies = [cell[..start].trim_start_matches('+').trim(), cell[last + 1..].trim()];
        if currencies
            .iter()
            .any(|text| text.starts_with(['-', '−', '–', '(']) || text.ends_with(['-', '−', '–']))
        {
            return fail("has a minus sign or brackets. A payment must be a positive number");
        }
        let number = Self { digits: &cell[start..=last], currencies };
        if number.plain(DecimalMark::Point).or_else(|| number.plain(DecimalMark::Comma)).is_none() {
            return fail("is not a number such as 1250.50, 1,250.50 or 1.250,50");
        }
        Ok(number)
    }

    /// Distinguishes `5` and `5 EUR` from `E5` and `5 days`.
    pub(super) fn is_like_money(&self) -> bool {
        self.currencies.iter().all(|text| text.is_empty() || is_like_currency(text))
    }

    /// Returns the number with a point and without grouping, or `None` if it cannot have this decimal mark.
    fn plain(&self, mark: DecimalMark) -> Option<String> {
        let are_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
        let (whole, fraction) = self.digits.split_once(mark.sign()).unwrap_or((self.digits, ""));
        let grouping = whole.chars().find(|c| GROUPING.contains(c));
        let groups: Vec<_> = grouping.map_or_else(|| vec![whole], |c| whole.split(c).collect());
        let is_grouped_well = (1..=3).contains(&groups[0].len())
            && !whole.starts_with('0')
            && groups[1..].iter().all(|group| group.len() == 3);
        let whole = groups.concat();
        if !are_digits(&whole) || !are_digits(fraction) || (grouping.is_some() && !is_grouped_well) {
            return None;
        }
        // An empty part is padded to `0`, so `.5` becomes `0.5` and `5` becomes `5.0`.
        Some(format!("{whole:0>1}.{:0<1}", fraction.trim_end_matches('0')))
    }

    /// Returns the decimal mark if only one fits the number.
    fn evidence(&self) -> Option<DecimalMark> {
        [DecimalMark::Point, DecimalMark::Comma].into_iter().find(|mark| self.plain(mark.other()).is_none())
    }
}

/// The way in which a file writes its amounts.
#[derive(Clone, Copy)]
pub(super) struct Notation {
    pub(super) mark: Option<DecimalMark>,
    /// Whether the user has named the mark.
    is_given: bool,
    /// Whether an unambiguous amount groups its digits with the other mark.
    has_grouping: bool,
}

impl Notation {
    /// The notation of a workbook's numbers.
    pub(super) const EXACT: Self =
        Self { mark: Some(DecimalMark::Point), is_given: true, has_grouping: false };

    /// Takes the mark that the user has given, or else that of most of the unambiguous amounts.
    pub(super) fn of<'a>(cells: impl Iterator<Item = &'a str>, given: Option<DecimalMark>) -> Self {
        let numbers = cells.filter_map(|cell| Number::parse(cell).ok());
        let evidence: Vec<_> =
            numbers.filter_map(|number| Some((number.evidence()?, number.digits))).collect();
        let commas = evidence.iter().filter(|(mark, _)| *mark == DecimalMark::Comma).count();
        let usual = if 2 * commas > evidence.len() { DecimalMark::Comma } else { DecimalMark::Point };
        let has_grouping =
            evidence.iter().any(|(mark, digits)| *mark == usual && digits.contains(usual.other().sign()));
        let mark = given.or_else(|| (!evidence.is_empty()).then_some(usual));
        Self { mark, is_given: given.is_some(), has_grouping }
    }

    /// Checks whether no digit can be missing at a number's end, because it has all its decimals or its currency follows.
    pub(super) fn is_complete(self, number: &Number, unit: &Unit) -> bool {
        let fraction = self.mark.and_then(|mark| number.digits.split_once(mark.sign()));
        let has_all_decimals = fraction.is_some_and(|(_, digits)| digits.len() >= usize::from(unit.decimals));
        has_all_decimals || !number.currencies[1].is_empty()
    }

    /// Converts a number to the smallest units of an asset. It is never rounded.
    pub(super) fn read(self, number: &Number, unit: &Unit) -> Result<Amount, String> {
        let mark = self.mark.unwrap_or(DecimalMark::Point);
        let digits = excerpt(number.digits);
        let Some(plain) = number.plain(mark) else {
            let source = if self.is_given { "--decimal-mark names" } else { "other rows have" };
            return Err(format!(
                "the amount {digits} does not fit the decimal {} that {source}",
                mark.name()
            ));
        };
        // A number such as 1.250 can mean 1.25 or 1250, even in a file with amounts such as 12.50. So its mark counts as a decimal
        // mark only if the asset has three decimals, and as a separator only if another amount groups its digits in that way.
        let is_settled = if number.digits.contains(mark.sign()) {
            self.mark.is_some() && unit.decimals >= 3
        } else {
            self.has_grouping
        };
        if !self.is_given && !is_settled && number.plain(mark.other()).is_some_and(|other| other != plain) {
            return Err(format!(
                "the amount {digits} is ambiguous, because its mark can start decimals or separate thousands. Remove the \
                 thousands separators, or pass --decimal-mark point or --decimal-mark comma"
            ));
        }
        match amount::read(&plain, Some(unit))? {
            Amount(0) => Err("the amount is zero. Delete the row".to_owned()),
            units => Ok(units),
        }
    }
}

/// Checks whether a row has both an address and an amount. A title above the table may have only the payer's address.
pub(super) fn is_payment(payee: &str, amount: &str) -> bool {
    payee.parse::<AccountId>().is_ok() && Number::parse(amount).is_ok_and(|number| number.is_like_money())
}
