//! The parser for written amounts, such as `5.25 EUR` or `525 units`.
//!
//! The command line, the API, the explorer and the SDKs all read amounts here, so a text has one value everywhere. Two
//! forms are ambiguous and therefore rejected: a whole number without a unit, and a point that may separate thousands.
//!
//! ```
//! use quorate_rpc_types::amount::{Unit, read};
//!
//! let euro = Unit::new("EUR", 2);
//! assert_eq!(read("25.00 EUR", Some(&euro))?.0, 2500);
//! assert!(read("2500", Some(&euro)).is_err());
//! # Ok::<(), String>(())
//! ```

#[cfg(test)]
mod tests;

use quorate_types::Amount;
use quorate_types::genesis::NATIVE_SYMBOL;
use quorate_types::text::shown;
use std::str::FromStr;

/// The word that marks a number of an asset's smallest units.
const UNITS: &str = "units";

/// The error for a text that is not an amount.
const SYNTAX: &str = "expected an amount such as \"5.25 EUR\" or \"525 units\", with the digits 0 to 9, a point \
                      before any decimals, and no sign, exponent or thousands separators";

/// The symbol and decimals with which an asset's amounts are written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unit {
    /// The asset's symbol, such as `EUR`.
    pub symbol: String,
    /// The number of decimal places.
    pub decimals: u8,
}

impl Unit {
    /// Creates the unit of an asset with this symbol and number of decimal places.
    #[must_use]
    pub fn new(symbol: &str, decimals: u8) -> Self {
        Self { symbol: symbol.to_owned(), decimals }
    }

    /// Returns the unit of the native asset.
    #[must_use]
    pub fn native() -> Self {
        Self::new(NATIVE_SYMBOL, 0)
    }

    /// Formats an amount with its decimals and symbol, such as `5.25 EUR`.
    #[must_use]
    pub fn count(&self, amount: Amount) -> String {
        format!("{} {}", amount.with_decimals(self.decimals), crate::display_symbol(&self.symbol))
    }
}

/// Reads a written amount of an asset. It is never rounded. `unit` is `None` if the asset is unknown.
///
/// # Errors
/// Fails if the text is not an amount, and otherwise as [`WrittenAmount::read`] does.
pub fn read(text: &str, unit: Option<&Unit>) -> Result<Amount, String> {
    text.parse::<WrittenAmount>()?.read(unit)
}

/// A written amount whose syntax is valid. Its value depends on the asset.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrittenAmount {
    /// ASCII digits, with at most one point between them.
    number: String,
    /// A symbol, [`UNITS`] or nothing.
    suffix: String,
}

impl FromStr for WrittenAmount {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        let end = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
        let (number, rest) = text.split_at(end);
        let is_number = number.split('.').count() <= 2 && number.split('.').all(|part| !part.is_empty());
        let suffix = rest.trim_start();
        let word = suffix.split_whitespace().next().unwrap_or_default();
        // A symbol may start with a digit, as 1INCH does. In `1 000 EUR`, the digits belong to the number.
        let is_group = word.starts_with(|c: char| c.is_ascii_digit()) && !word.contains(char::is_alphabetic);
        if !is_number || is_group || suffix.starts_with([',', '\'', '_', '+', '-', '.']) {
            return Err(SYNTAX.to_owned());
        }
        if suffix == UNITS && number.contains('.') {
            return Err(
                "an asset's smallest unit cannot be divided. Write a whole number, as in \"525 units\""
                    .to_owned(),
            );
        }
        Ok(Self { number: number.to_owned(), suffix: suffix.to_owned() })
    }
}

impl WrittenAmount {
    /// Returns the asset symbol that follows the number, if there is one.
    #[must_use]
    pub fn symbol(&self) -> Option<&str> {
        Some(self.suffix.as_str()).filter(|suffix| !suffix.is_empty() && *suffix != UNITS)
    }

    /// Returns whether the amount has a decimal point, but no symbol.
    #[must_use]
    pub fn is_bare_decimal(&self) -> bool {
        self.suffix.is_empty() && self.number.contains('.')
    }

    /// Rejects a supposed symbol that is really the rest of a number in another notation, as in `1’000` or `1.25E+03`.
    ///
    /// # Errors
    /// Fails with a description of the valid syntax.
    pub fn check_stray_symbol(&self) -> Result<(), String> {
        let mut before_letters = self.suffix.chars().take_while(|c| !c.is_alphabetic());
        let is_exponent = ["E+", "E-", "e+", "e-"].iter().any(|start| self.suffix.starts_with(start));
        let is_like_1inch = self.suffix.starts_with(|c: char| c.is_ascii_digit());
        if is_exponent || (!is_like_1inch && before_letters.any(char::is_numeric)) {
            return Err(SYNTAX.to_owned());
        }
        Ok(())
    }

    /// Converts the amount to smallest units. It is never rounded. `unit` is `None` if the asset is unknown.
    ///
    /// # Errors
    /// Fails if the amount has another asset's symbol, has too many decimals, is too large, needs the decimals of an
    /// unknown asset, or is ambiguous.
    pub fn read(&self, unit: Option<&Unit>) -> Result<Amount, String> {
        let number = &self.number;
        if self.suffix == UNITS {
            return self.smallest_units();
        }
        if self.suffix.is_empty() && !number.contains('.') {
            return self.read_whole_number(unit);
        }
        let unit = unit.ok_or_else(|| {
            format!("cannot convert the amount {number}, because the asset is unknown. Check the asset id")
        })?;
        if let Some(other) = self.symbol().filter(|symbol| *symbol != unit.symbol) {
            self.check_stray_symbol()?;
            return Err(format!(
                "the asset's symbol is {:?}, but the amount is given in {other:?}",
                unit.symbol
            ));
        }
        let units = self.decimal(unit)?;
        if self.may_separate_thousands(unit) {
            // The advice never spells out the larger value, which could be pasted by mistake.
            return Err(format!(
                "the amount {number} is ambiguous, because {} has {} decimals and the point may separate thousands. Write \
                 \"{}\" if that is the amount, and never use thousands separators",
                shown(&unit.symbol),
                unit.decimals,
                unit.count(units)
            ));
        }
        Ok(units)
    }

    fn smallest_units(&self) -> Result<Amount, String> {
        self.decimal(&Unit::new(UNITS, 0))
    }

    fn decimal(&self, unit: &Unit) -> Result<Amount, String> {
        let number = &self.number;
        let symbol = shown(&unit.symbol);
        let decimals = unit.decimals;
        Amount::from_decimal(number, decimals).ok_or_else(|| match number.split_once('.') {
            Some((_, fraction)) if fraction.trim_end_matches('0').len() > usize::from(decimals) => format!(
                "{number} {symbol} has too many decimals. {symbol} has {decimals} decimals, and an amount is never \
                 rounded and has no thousands separators"
            ),
            _ => format!("{number} {symbol} is too large. An amount must be below 2^128 smallest units"),
        })
    }

    /// Reads a number such as `2500`, unless it has different values as whole coins and as smallest units.
    fn read_whole_number(&self, unit: Option<&Unit>) -> Result<Amount, String> {
        let number = &self.number;
        let units = self.smallest_units()?;
        if units == Amount(0) || unit.is_some_and(|unit| unit.decimals == 0) {
            return Ok(units);
        }
        let advice = match unit {
            Some(unit) => format!(
                "Write \"{number} units\" if it counts smallest units, or \"{number} {0}\" if it counts whole {0}",
                shown(&unit.symbol)
            ),
            None => format!("The asset is unknown, so check its id, or write \"{number} units\""),
        };
        Err(format!("the amount {number} is ambiguous, because it has no unit. {advice}"))
    }

    /// Returns whether the number is like `1.250`. If the asset has three decimals or more, the point is a decimal point,
    /// because that is how its amounts are displayed.
    fn may_separate_thousands(&self, unit: &Unit) -> bool {
        self.number.split_once('.').is_some_and(|(whole, group)| {
            group.len() == 3 && unit.decimals < 3 && !whole.trim_start_matches('0').is_empty()
        })
    }
}
