//! Looks up the symbols and decimals of assets, and formats amounts with them.

use crate::error::Error;
use crate::session::Session;
use quorate_rpc_client::types::address::{ADDRESS_FIELDS, visible};
use quorate_rpc_client::types::amount::Unit;
use quorate_rpc_client::types::description::AssetLabel;
use quorate_rpc_client::types::state::{Asset, StateCall};
use quorate_types::{Amount, AssetId};
use serde_json::{Map, Value};
use std::cell::RefCell;
use std::collections::BTreeMap;

/// A cached lookup of assets' symbols and decimals.
pub struct Units {
    pub(super) session: Option<Session>,
    known: RefCell<BTreeMap<AssetId, Option<AssetLabel>>>,
}

impl Units {
    /// Creates a lookup without a node. Amounts of assets other than the native one can then be shown only in
    /// their smallest units.
    pub fn unknown() -> Self {
        Self { session: None, known: RefCell::default() }
    }

    /// Creates a lookup that queries a node, and verifies its responses if a genesis document is given.
    pub fn of(session: &Session) -> Result<Self, Error> {
        session.trusted()?;
        Ok(Self { session: Some(session.clone()), known: RefCell::default() })
    }

    /// Queries the state, or returns `None` if no node is available.
    pub fn ask<C: StateCall>(&self, call: C) -> Result<Option<C::Value>, Error> {
        self.session.as_ref().map_or(Ok(None), |session| session.find(call))
    }

    /// Returns an asset's symbol and decimals, or `None` if the asset does not exist or no node is available.
    pub fn unit(&self, asset: AssetId) -> Result<Option<Unit>, Error> {
        if asset == AssetId::NATIVE {
            return Ok(Some(Unit::native()));
        }
        Ok(self.label(asset)?.map(|label| Unit::new(&label.symbol, label.decimals)))
    }

    /// Returns the issuer, symbol and decimals of an issued asset, or `None` if there is no such asset.
    pub fn label(&self, asset: AssetId) -> Result<Option<AssetLabel>, Error> {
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

    /// Returns the words that name an asset's issuer after its symbol, because different issuers can use the
    /// same symbol.
    fn issued_by(&self, asset: AssetId) -> String {
        self.label(asset)
            .ok()
            .flatten()
            .map_or_else(String::new, |label| format!(" issued by {}", visible(label.issuer)))
    }

    /// Formats an amount for people, such as `5.25 EUR issued by …`. If the lookup fails, it is shown as a number of smallest
    /// units.
    pub fn words(&self, asset: AssetId, amount: Amount) -> String {
        match self.unit(asset) {
            Ok(Some(unit)) => unit.count(amount) + &self.issued_by(asset),
            _ => format!("{amount} units"),
        }
    }

    /// Formats an amount as [`Self::words`] does, and adds the smallest units that are signed and the asset's id.
    pub fn exactly(&self, asset: AssetId, amount: Amount) -> String {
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

    /// Returns a copy of the JSON in which the amounts of instructions and events are formatted with their
    /// decimals and symbols.
    pub fn in_words(&self, json: &Value) -> Value {
        match json {
            Value::Array(items) => items.iter().map(|item| self.in_words(item)).collect(),
            Value::Object(object) => {
                let read = |name: &str| object.get(name).and_then(Value::as_str);
                let asset = read("asset").and_then(|id| id.parse().ok());
                // An asset that is being created carries its own symbol and decimals.
                let new = object.get("decimals").and_then(Value::as_u64).and_then(|n| u8::try_from(n).ok());
                let new = new.zip(read("symbol")).map(|(decimals, symbol)| Unit::new(symbol, decimals));
                let format_field = |(name, value): (&String, &Value)| {
                    let amount = value.as_str().and_then(|text| text.parse().ok()).map(Amount);
                    let text = match (name.as_str(), amount, asset, &new) {
                        ("amount" | "at_least" | "before" | "after", Some(amount), Some(asset), _) => {
                            Some(self.words(asset, amount))
                        }
                        ("supply" | "supply_max", Some(amount), _, Some(unit)) => Some(unit.count(amount)),
                        _ if ADDRESS_FIELDS.contains(&name.as_str()) => {
                            value.as_str().and_then(|text| text.parse().ok()).map(visible)
                        }
                        _ => None,
                    };
                    (name.clone(), text.map_or_else(|| self.in_words(value), Value::String))
                };
                Value::Object(object.iter().map(format_field).collect::<Map<_, _>>())
            }
            other => other.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    impl Units {
        /// Adds an asset's issuer, symbol and decimals to the cache, so that no node is asked for them.
        pub(crate) fn learn(&self, label: AssetLabel) {
            self.known.borrow_mut().insert(label.id(), Some(label));
        }
    }

    #[test]
    fn without_a_node_only_a_new_asset_is_shown_with_its_symbol() {
        let made = json!({ "type": "create_asset", "symbol": "EUR", "decimals": 2, "supply": "525", "supply_max": null });
        assert_eq!(Units::unknown().in_words(&made)["supply"], "5.25 EUR");
        let moved = json!([{ "asset": "ab".repeat(32), "amount": "525", "to": "x" }]);
        assert_eq!(Units::unknown().in_words(&moved)[0]["amount"], "525 units");
    }
}
