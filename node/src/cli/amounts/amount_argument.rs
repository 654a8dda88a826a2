//! An amount on the command line, such as `5.25 EUR` or `525`.

use crate::error::CliError;
use quorate_procedures::amounts::{Unit, Units};
use quorate_types::{AccountId, Amount, AssetId};
use std::str::FromStr;

/// An amount as the user gives it on the command line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum AmountArg {
    /// A number of the smallest units: `525`, `525 units`.
    Units(Amount),
    /// A decimal number with an optional asset symbol, such as `5.25 EUR` or `5.25`.
    Counted { number: String, symbol: Option<String> },
}

impl FromStr for AmountArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        let end = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
        let (number, symbol) = (&text[..end], text[end..].trim());
        let like = "expected an amount such as \"5.25 EUR\", with a decimal point and no thousands \
                    separators, or a whole number of the asset's smallest units";
        let is_number = number.split('.').count() <= 2 && number.split('.').all(|part| !part.is_empty());
        // A symbol may start with a digit, as 1INCH does. In `1 000 EUR`, the digits belong to the number.
        let first_word = symbol.split_whitespace().next().unwrap_or_default();
        let is_grouped =
            first_word.starts_with(|c: char| c.is_ascii_digit()) && !first_word.contains(char::is_alphabetic);
        if !is_number || is_grouped || symbol.starts_with([',', '\'', '_', '+', '-', '.']) {
            return Err(like.to_owned());
        }
        match (symbol, number.parse()) {
            ("" | "units", Ok(units)) => Ok(Self::Units(Amount(units))),
            ("units", Err(_)) => {
                Err("an asset's smallest unit cannot be divided. Write a whole number, as in \"525 units\""
                    .to_owned())
            }
            ("", Err(_)) => Ok(Self::Counted { number: number.to_owned(), symbol: None }),
            (symbol, _) => Ok(Self::Counted { number: number.to_owned(), symbol: Some(symbol.to_owned()) }),
        }
    }
}

impl AmountArg {
    /// Resolves the amount to an asset and a number of its smallest units. Without `asset`, the symbol
    /// selects one of the account's assets. Without a symbol either, the asset is the native one.
    pub(crate) fn find(
        &self,
        asset: Option<AssetId>,
        account: AccountId,
        units: &Units,
    ) -> Result<(AssetId, Amount), CliError> {
        let (number, symbol) = match self {
            Self::Units(amount) => return Ok((asset.unwrap_or(AssetId::NATIVE), *amount)),
            Self::Counted { number, symbol } => (number, symbol.as_deref()),
        };
        let asset = match (asset, symbol) {
            (Some(asset), _) => asset,
            (None, Some(symbol)) => units.held(account, symbol)?,
            (None, None) => AssetId::NATIVE,
        };
        let unit = units.unit(asset)?;
        let unit = unit.ok_or_else(|| {
            CliError::Usage(format!(
                "cannot convert the amount {number}, because the node knows no asset {asset}. Check the \
                 asset id"
            ))
        })?;
        unit.check(symbol)?;
        Ok((asset, unit.read(number)?))
    }

    /// Converts the amount to smallest units without asking a node. `unit` has the symbol and decimals of the
    /// native asset, or of an asset that is being created.
    pub(crate) fn of_new(&self, unit: &Unit) -> Result<Amount, CliError> {
        match self {
            Self::Units(amount) => Ok(*amount),
            Self::Counted { number, symbol } => {
                unit.check(symbol.as_deref())?;
                unit.read(number)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn an_amount_is_typed_with_its_unit_or_is_of_the_smallest() {
        let counted = |number: &str, symbol: Option<&str>| {
            Ok(AmountArg::Counted { number: number.to_owned(), symbol: symbol.map(str::to_owned) })
        };
        for (text, read) in [
            ("5", Ok(AmountArg::Units(Amount(5)))),
            ("525 units", Ok(AmountArg::Units(Amount(525)))),
            ("5.25", counted("5.25", None)),
            ("5.25 EUR", counted("5.25", Some("EUR"))),
            ("5EUR", counted("5", Some("EUR"))),
            ("5 €", counted("5", Some("€"))),
        ] {
            assert_eq!(text.parse::<AmountArg>(), read, "{text}");
        }
        for bad in [
            "",
            "EUR",
            "5,25",
            "5,25 EUR",
            "1,000",
            "1'000",
            "1_000",
            "1 000",
            "-5",
            "5.2.5",
            "5. EUR",
            "5.25 units",
        ] {
            assert!(bad.parse::<AmountArg>().is_err(), "{bad}");
        }
    }

    #[test]
    fn a_point_that_may_separate_thousands_is_rejected() {
        let read = |text: &str, decimals| {
            let unit = Unit { symbol: "EUR".to_owned(), decimals };
            text.parse::<AmountArg>()
                .unwrap()
                .of_new(&unit)
                .map(|amount| amount.0)
                .map_err(|error| error.to_string())
        };
        for (text, decimals) in
            [("1.000 EUR", 2), ("10.500", 2), ("1.234", 2), ("500.000", 0), ("1000.000", 1)]
        {
            assert!(read(text, decimals).unwrap_err().contains("ambiguous"), "{text}");
        }
        assert!(read("1.000", 2).unwrap_err().ends_with(r#"Write "1000 EUR", or "1.00 EUR""#));
        for (text, decimals, units) in
            [("0.500", 2, 50), ("1.5000", 2, 150), ("5.0", 0, 5), ("1.250", 3, 1250)]
        {
            assert_eq!(read(text, decimals), Ok(units), "{text}");
        }
    }

    #[test]
    fn a_new_asset_counts_its_supply_itself() {
        let euro = Unit { symbol: "EUR".to_owned(), decimals: 2 };
        let read = |text: &str| text.parse::<AmountArg>().unwrap().of_new(&euro).map(|amount| amount.0).ok();
        assert_eq!(
            [read("5.25"), read("5 EUR"), read("5"), read("5 USD"), read("5.255")],
            [Some(525), Some(500), Some(5), None, None]
        );
        let made = json!({ "type": "create_asset", "symbol": "EUR", "decimals": 2, "supply": "525", "supply_max": null });
        assert_eq!(Units::unknown().in_words(&made)["supply"], "5.25 EUR");
        let moved = json!([{ "asset": "ab".repeat(32), "amount": "525", "to": "x" }]);
        assert_eq!(Units::unknown().in_words(&moved)[0]["amount"], "525 units");
    }
}
