//! The symbol and decimals of one asset, and the conversion of its amounts to and from text.

use crate::error::Error;
use quorate_ledger::NATIVE_SYMBOL;
use quorate_types::Amount;

/// The unit in which an asset is counted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unit {
    /// The asset's symbol, such as `EUR`.
    pub symbol: String,
    /// The number of decimal places of its amounts.
    pub decimals: u8,
}

impl Unit {
    /// Returns the unit of the native asset, which the genesis document distributes.
    pub fn native() -> Self {
        Self { symbol: NATIVE_SYMBOL.to_owned(), decimals: 0 }
    }

    /// Formats an amount for display in this unit.
    pub fn count(&self, amount: Amount) -> String {
        format!("{} {}", amount.with_decimals(self.decimals), self.symbol)
    }

    /// Converts a decimal number to smallest units.
    pub fn read(&self, number: &str) -> Result<Amount, Error> {
        self.check_unambiguous(number)?;
        Amount::from_decimal(number, self.decimals).ok_or_else(|| {
            let Self { symbol, decimals } = self;
            Error::Usage(format!(
                "{number} {symbol} has too many decimals or is too large. {symbol} has {decimals} \
                 decimals, and an amount must be below 2^128 of its smallest units"
            ))
        })
    }

    /// Rejects a number such as `1.000`, whose point may separate thousands. If the asset has three decimals or more, the
    /// point is a decimal point, because that is how its amounts are displayed.
    fn check_unambiguous(&self, number: &str) -> Result<(), Error> {
        let Self { symbol, decimals } = self;
        match number.split_once('.') {
            Some((whole, group))
                if group.len() == 3 && *decimals < 3 && !whole.trim_start_matches('0').is_empty() =>
            {
                let other = Amount::from_decimal(number, *decimals)
                    .map_or_else(String::new, |amount| format!(", or \"{}\"", self.count(amount)));
                Err(Error::Usage(format!(
                    "{number} {symbol} is ambiguous: {symbol} has {decimals} decimals, so the point may separate thousands. \
                     Write \"{whole}{group} {symbol}\"{other}"
                )))
            }
            _ => Ok(()),
        }
    }

    /// Fails if the user has given a symbol other than this asset's.
    pub fn check(&self, symbol: Option<&str>) -> Result<(), Error> {
        match symbol.filter(|symbol| *symbol != self.symbol) {
            Some(other) => Err(Error::Usage(format!(
                "the asset's symbol is {:?}, but the amount is given in {other:?}",
                self.symbol
            ))),
            None => Ok(()),
        }
    }
}
