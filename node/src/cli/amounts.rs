//! Parses and formats amounts such as `5.25 EUR`.
//!
//! Each asset's symbol and decimals are requested from a node once, and are verified if the command verifies proofs.

use super::links::{name, unlinked_asset};
use super::node_address::NodeAddress;
use super::trust::Trust;
use crate::error::CliError;
use quorate_ledger::NATIVE_SYMBOL;
use quorate_rpc_client::types::contracts::{AnyAddress, EthereumAddress, EthereumAddressView};
use quorate_rpc_client::types::description::{AssetLabel, assets_of};
use quorate_rpc_client::types::lists::ListAssets;
use quorate_rpc_client::types::state::{Account, AccountView, Asset, AssetView, StateCall};
use quorate_rpc_client::{Client, VerifyingClient};
use quorate_types::contracts::asset_address;
use quorate_types::instruction::SYMBOL_BYTES_MAX;
use quorate_types::text::shown;
use quorate_types::{AccountId, Address, Amount, AssetId, ChainId, TransactionBody};
use serde_json::{Map, Value};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::str::FromStr;

/// What one asset is counted in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Unit {
    pub(crate) symbol: String,
    pub(crate) decimals: u8,
}

impl Unit {
    /// Of the asset that genesis hands out.
    pub(crate) fn native() -> Self {
        Self { symbol: NATIVE_SYMBOL.to_owned(), decimals: 0 }
    }

    /// An amount as people count it.
    pub(crate) fn count(&self, amount: Amount) -> String {
        format!("{} {}", amount.with_decimals(self.decimals), self.symbol)
    }

    fn read(&self, number: &str) -> Result<Amount, CliError> {
        self.check_unambiguous(number)?;
        Amount::from_decimal(number, self.decimals).ok_or_else(|| {
            let Self { symbol, decimals } = self;
            CliError::Usage(format!(
                "{number} {symbol} has too many decimals or is too large. {symbol} has {decimals} \
                 decimals, and an amount must be below 2^128 of its smallest units"
            ))
        })
    }

    /// Rejects a number such as `1.000`, whose point may separate thousands. If the asset has three decimals or more, the
    /// point is a decimal point, because that is how its amounts are displayed.
    fn check_unambiguous(&self, number: &str) -> Result<(), CliError> {
        let Self { symbol, decimals } = self;
        match number.split_once('.') {
            Some((whole, group))
                if group.len() == 3 && *decimals < 3 && !whole.trim_start_matches('0').is_empty() =>
            {
                let other = Amount::from_decimal(number, *decimals)
                    .map_or_else(String::new, |amount| format!(", or \"{}\"", self.count(amount)));
                Err(CliError::Usage(format!(
                    "{number} {symbol} is ambiguous: {symbol} has {decimals} decimals, so the point may separate thousands. \
                     Write \"{whole}{group} {symbol}\"{other}"
                )))
            }
            _ => Ok(()),
        }
    }
}

/// The fields of instructions, events and responses that hold an account's address.
const ADDRESS_FIELDS: [&str; 9] =
    ["account", "actor", "from", "holder", "issuer", "namespace", "owner", "sponsor", "to"];

/// Who says what assets are.
enum Source {
    /// Nobody is there to ask.
    Nobody,
    Believed(Client),
    Proven(Box<RefCell<VerifyingClient>>),
}

/// The units of assets.
pub(crate) struct Units {
    source: Source,
    known: RefCell<BTreeMap<AssetId, Option<AssetLabel>>>,
}

impl Units {
    /// Of whatever asset but the native one: only the number of its smallest units can be said.
    pub(crate) fn unknown() -> Self {
        Self { source: Source::Nobody, known: RefCell::default() }
    }

    /// As a node says, or proves where there is a genesis document to go by.
    pub(crate) fn of(node: &NodeAddress, trust: &Trust) -> Result<Self, CliError> {
        let source = match trust.client(node)? {
            Some(client) => Source::Proven(Box::new(RefCell::new(client))),
            None => Source::Believed(node.client()?),
        };
        Ok(Self { source, known: RefCell::default() })
    }

    /// The chain of the genesis document, if there is one to go by.
    pub(crate) fn proven_chain(&self) -> Option<ChainId> {
        match &self.source {
            Source::Proven(client) => Some(client.borrow().trusted().chain()),
            Source::Nobody | Source::Believed(_) => None,
        }
    }

    fn ask<C: StateCall + Clone>(&self, call: C) -> Result<Option<C::Value>, CliError> {
        match &self.source {
            Source::Nobody => Ok(None),
            Source::Believed(client) => match client.ask(&call) {
                Ok(answer) => Ok(Some(answer.value)),
                Err(error) if error.reason() == Some("not_found") => Ok(None),
                Err(error) => Err(error.into()),
            },
            Source::Proven(client) => Ok(client.borrow_mut().state(call).map_err(CliError::unproven)?.value),
        }
    }

    /// What an asset is counted in; `None`: there is no such asset, or nobody to ask.
    pub(crate) fn unit(&self, asset: AssetId) -> Result<Option<Unit>, CliError> {
        if asset == AssetId::NATIVE {
            return Ok(Some(Unit::native()));
        }
        Ok(self
            .label(asset)?
            .map(|label| Unit { symbol: label.symbol.to_string(), decimals: label.decimals }))
    }

    /// Returns the issuer, symbol and decimals of an issued asset, or `None` if there is no such asset.
    pub(crate) fn label(&self, asset: AssetId) -> Result<Option<AssetLabel>, CliError> {
        if asset == AssetId::NATIVE {
            return Ok(None);
        }
        if let Some(known) = self.known.borrow().get(&asset) {
            return Ok(known.clone());
        }
        let label = self.ask(Asset::new(asset))?.as_ref().and_then(AssetLabel::of);
        self.known.borrow_mut().insert(asset, label.clone());
        Ok(label)
    }

    /// Returns the labels of the existing issued assets that a transaction names.
    pub(crate) fn labels(&self, body: &TransactionBody) -> Result<Vec<AssetLabel>, CliError> {
        assets_of(body).into_iter().filter_map(|asset| self.label(asset).transpose()).collect()
    }

    /// Returns the words that follow a symbol, because different issuers can use the same one.
    fn issued_by(&self, asset: AssetId) -> String {
        self.label(asset)
            .ok()
            .flatten()
            .map_or_else(String::new, |label| format!(" issued by {}", label.issuer.bech32m()))
    }

    /// An amount in words. What cannot be looked up is counted in its smallest units, and said to be.
    pub(crate) fn words(&self, asset: AssetId, amount: Amount) -> String {
        match self.unit(asset) {
            Ok(Some(unit)) => unit.count(amount) + &self.issued_by(asset),
            _ => format!("{amount} units"),
        }
    }

    /// Formats an amount as [`Self::words`] does, and adds the smallest units that are signed and the asset's id.
    pub(crate) fn exactly(&self, asset: AssetId, amount: Amount) -> String {
        match self.unit(asset) {
            Ok(Some(unit)) if asset == AssetId::NATIVE => unit.count(amount),
            Ok(Some(unit)) if unit.decimals > 0 => {
                format!(
                    "{} ({amount} units of the asset {asset}){}",
                    unit.count(amount),
                    self.issued_by(asset)
                )
            }
            Ok(Some(unit)) => format!("{} (the asset {asset}){}", unit.count(amount), self.issued_by(asset)),
            _ => format!("{amount} units of the asset {asset}"),
        }
    }

    /// JSON with its amounts in words: those of instructions and events.
    pub(crate) fn in_words(&self, json: &Value) -> Value {
        match json {
            Value::Array(items) => items.iter().map(|item| self.in_words(item)).collect(),
            Value::Object(object) => {
                let read = |name: &str| object.get(name).and_then(Value::as_str);
                let asset = read("asset").and_then(|id| id.parse().ok());
                // One that is just made says by itself what it is.
                let new = object.get("decimals").and_then(Value::as_u64).and_then(|n| u8::try_from(n).ok());
                let new = new
                    .zip(read("symbol"))
                    .map(|(decimals, symbol)| Unit { symbol: symbol.to_owned(), decimals });
                let word = |(name, value): (&String, &Value)| {
                    let amount = value.as_str().and_then(|text| text.parse().ok()).map(Amount);
                    let word = match (name.as_str(), amount, asset, &new) {
                        ("amount" | "at_least" | "before" | "after", Some(amount), Some(asset), _) => {
                            Some(self.words(asset, amount))
                        }
                        ("supply" | "supply_max", Some(amount), _, Some(unit)) => Some(unit.count(amount)),
                        _ if ADDRESS_FIELDS.contains(&name.as_str()) => {
                            value.as_str().and_then(|text| text.parse().ok()).map(AccountId::bech32m)
                        }
                        _ => None,
                    };
                    (name.clone(), word.map_or_else(|| self.in_words(value), Value::String))
                };
                Value::Object(object.iter().map(word).collect::<Map<_, _>>())
            }
            other => other.clone(),
        }
    }

    /// The asset of this symbol that an account holds.
    fn held(&self, account: AccountId, symbol: &str) -> Result<AssetId, CliError> {
        let account: Option<AccountView> = self.ask(Account::new(account))?;
        let (balances, all) =
            account.map_or_else(Default::default, |account| (account.balances, account.holdings));
        if balances.len() < all as usize {
            return Err(CliError::Usage(format!(
                "the account holds {all} assets, too many to look up {symbol:?} by its symbol. Name the \
                 asset with --asset ID"
            )));
        }
        let mut found = Vec::new();
        for asset in balances.iter().map(|balance| balance.asset).chain([AssetId::NATIVE]) {
            if !found.contains(&asset) && self.unit(asset)?.is_some_and(|unit| unit.symbol == symbol) {
                found.push(asset);
            }
        }
        match found[..] {
            [asset] => Ok(asset),
            [] => Err(CliError::Usage(format!(
                "the account holds no asset with the symbol {symbol:?}. Check the symbol, or name the \
                 asset with --asset ID"
            ))),
            _ => {
                let ids: Vec<_> =
                    found.iter().map(|asset| format!("{asset}{}", self.issued_by(*asset))).collect();
                Err(CliError::Usage(format!(
                    "the account holds several assets with the symbol {symbol:?}. Choose one with --asset {}",
                    ids.join(" or ")
                )))
            }
        }
    }
}

/// An asset as it is typed.
#[derive(Clone, Debug)]
pub(crate) enum AssetArg {
    Id(AssetId),
    Symbol(String),
    /// The ERC-20 address of a linked asset.
    Token(Address),
}

/// Returns the asset in a node's response about an address. It needs no proof, because the address is derived from the id.
fn linked_asset(address: Address, found: Option<EthereumAddressView>) -> Result<AssetId, CliError> {
    let asset = found.and_then(|found| found.asset).filter(|asset| asset_address(*asset) == address);
    asset.ok_or_else(|| CliError::Usage(format!("{}. Until then, give its id", unlinked_asset(address))))
}

impl FromStr for AssetArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.len() <= SYMBOL_BYTES_MAX {
            return Ok(Self::Symbol(text.to_owned()));
        }
        if text.starts_with("0x") && text.len() == 42 {
            return match text.parse::<Address>() {
                Ok(address) if address.is_asset() => Ok(Self::Token(address)),
                Ok(_) => Err("not the address of a native asset, which starts with 0xffffffff".to_owned()),
                Err(error) => Err(format!("invalid Ethereum address: {error}")),
            };
        }
        text.parse()
            .map(Self::Id)
            .map_err(|error| format!("too long for a symbol, and not an asset id: {error}"))
    }
}

impl AssetArg {
    /// Returns the asset's id. A symbol must belong to exactly one asset, because any issuer can reuse it.
    pub(crate) fn find(&self, client: &Client) -> Result<AssetId, CliError> {
        let symbol = match self {
            Self::Id(id) => return Ok(*id),
            Self::Token(address) => {
                let found = client.ask(&EthereumAddress::new(AnyAddress::Ethereum(*address)))?;
                return linked_asset(*address, Some(found.value));
            }
            Self::Symbol(symbol) => symbol,
        };
        let mut call = ListAssets::default();
        call.symbol = Some(symbol.clone());
        call.limit = Some(10);
        let page = client.ask(&call)?;
        let choice = |asset: &AssetView| {
            let issuer = asset.issuer.map_or_else(|| "the genesis document".to_owned(), AccountId::bech32m);
            format!("  {}  {} issued by {issuer}", asset.id, shown(&asset.symbol))
        };
        match &page.items[..] {
            [asset] if page.next.is_none() => Ok(asset.id),
            [] => Err(CliError::Usage(format!(
                "no asset has the symbol {symbol:?}. List the assets with: quorate query assets"
            ))),
            assets => Err(CliError::Usage(format!(
                "several assets have the symbol {symbol:?}. Give the id of one instead:\n{}{}",
                assets.iter().map(choice).collect::<Vec<_>>().join("\n"),
                if page.next.is_some() { "\nList the others with: quorate query assets" } else { "" }
            ))),
        }
    }

    /// Returns the id of an asset for a step that only its issuer can send, such as `link`. A symbol selects one of the
    /// sender's own assets.
    pub(crate) fn of_issuer(
        &self,
        sender: AccountId,
        verb: &str,
        units: &Units,
    ) -> Result<AssetId, CliError> {
        let symbol = match self {
            Self::Id(id) => return Ok(*id),
            Self::Token(address) => {
                return linked_asset(
                    *address,
                    units.ask(EthereumAddress::new(AnyAddress::Ethereum(*address)))?,
                );
            }
            Self::Symbol(symbol) => symbol,
        };
        let id = quorate_types::codec::Text::new(symbol.as_str())
            .map(|symbol| quorate_types::state::asset_id(sender, &symbol))
            .map_err(|error| CliError::Usage(format!("invalid asset symbol: {error}")))?;
        units.label(id)?.map(|_| id).ok_or_else(|| {
            CliError::Usage(format!(
                "only an asset's issuer can {verb} it, and {} has issued no asset with the symbol {symbol:?}. Check the \
                 symbol and --key",
                name(sender)
            ))
        })
    }

    /// Checks that the asset which a node has chosen for a symbol has that symbol.
    pub(crate) fn check_symbol(&self, proven: &str) -> Result<(), CliError> {
        match self {
            Self::Symbol(symbol) if symbol.to_lowercase() != proven.to_lowercase() => {
                Err(CliError::Usage(format!(
                    "the node returned the asset {proven:?} for the symbol {symbol:?}. Give the asset's id instead"
                )))
            }
            _ => Ok(()),
        }
    }
}

/// An amount as it is typed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum AmountArg {
    /// So many of the smallest units: `525`, `525 units`.
    Units(Amount),
    /// As people count: `5.25 EUR`, `5.25`.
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
    /// Of which asset, and how many of its smallest units. Without `asset` it is the one that the account holds by this symbol;
    /// without that, the native one.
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

    /// Of an asset that says itself what it is.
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

impl Unit {
    /// Whether it is called what somebody calls it.
    fn check(&self, symbol: Option<&str>) -> Result<(), CliError> {
        match symbol.filter(|symbol| *symbol != self.symbol) {
            Some(other) => Err(CliError::Usage(format!(
                "the asset's symbol is {:?}, but the amount is given in {other:?}",
                self.symbol
            ))),
            None => Ok(()),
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
