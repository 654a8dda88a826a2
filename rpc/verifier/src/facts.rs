//! Puts a proven value into words, with addresses, amounts, memos and times as people write them. The result is a list of
//! *facts*, each a pair of a label and either a text or a further list.

use quorate_rpc_types::SavedProof;
use quorate_rpc_types::address::{ADDRESS_FIELDS, visible};
use quorate_rpc_types::block::{BlockCall, TransactionAnswer, Tx};
use quorate_rpc_types::description::{AssetLabel, amount_with_symbol};
use quorate_rpc_types::json::parse;
use quorate_rpc_types::movements::{Movement, display_text};
use quorate_types::codec::Text;
use quorate_types::genesis::NATIVE_SYMBOL;
use quorate_types::proof::LightClient;
use quorate_types::text::shown;
use quorate_types::{AccountId, Amount, AssetId, TimestampMs};
use serde_json::Value;

/// The maximum number of items of one list that are put into words, such as the transactions of a block.
const ITEMS_MAX: usize = 100;
/// The fields that hold an address or the name of a key, besides [`ADDRESS_FIELDS`].
const PARTY_FIELDS: [&str; 5] = ["address", "arbiter", "beneficiary", "payer", "signers"];
/// The fields that hold an amount.
const AMOUNT_FIELDS: [&str; 10] = [
    "after",
    "amount",
    "at_least",
    "balance",
    "before",
    "mint_limit",
    "remaining",
    "seized",
    "supply",
    "supply_max",
];
/// A field ending in `_ms` is a time if it has at least this value (the year 2001), and otherwise a duration.
const EARLIEST_TIME_MS: u64 = 1_000_000_000_000;

/// Returns the fields `facts`, `unknown_assets` and `failure` for the verified file and its proven value.
pub(crate) fn fields(saved: &SavedProof, value: &Value, mut assets: Assets) -> Vec<(&'static str, Value)> {
    let transaction = transaction(saved, value);
    let facts = match &transaction {
        Some(transaction) => transaction_facts(transaction, value, &mut assets),
        None => words("", value, &Value::Null, &mut assets),
    };
    let unknown = assets.unknown.iter().map(AssetId::to_string).collect();
    let mut fields = vec![("facts", facts), ("unknown_assets", unknown)];
    let error = transaction.and_then(|transaction| transaction.committed.receipt.error);
    fields.extend(error.map(|error| ("failure", error.to_string().into())));
    fields
}

/// The assets with a valid proof, and the ids of those that an amount names without one.
pub(crate) struct Assets {
    proven: Vec<AssetLabel>,
    unknown: Vec<AssetId>,
}

impl Assets {
    /// Verifies a JSON array of proof files, and ignores those that prove no asset.
    pub(crate) fn verify(files: &str, trusted: &LightClient) -> Self {
        let verify = |file: &Value| {
            let saved = SavedProof::from_json(file.as_str()?).ok().filter(|saved| saved.method == "asset")?;
            let asset = saved.verify(trusted.clone()).ok()?.value;
            let (symbol, decimals) = symbol_and_decimals(&asset)?;
            Some(AssetLabel { issuer: parsed(&asset["issuer"])?, symbol: Text::new(symbol).ok()?, decimals })
        };
        let files = parse(files).unwrap_or_default();
        Self {
            proven: files.as_array().into_iter().flatten().filter_map(verify).collect(),
            unknown: Vec::new(),
        }
    }

    /// Names an amount with its symbol and issuer, or else in smallest units.
    fn amount(&mut self, amount: Amount, asset: AssetId) -> String {
        if asset == AssetId::NATIVE {
            return format!("{amount} {NATIVE_SYMBOL}");
        }
        if let Some(label) = self.proven.iter().find(|label| label.id() == asset) {
            let amount = with_symbol(amount, &label.symbol, label.decimals);
            return format!("{amount} issued by {}", visible(label.issuer));
        }
        if !self.unknown.contains(&asset) {
            self.unknown.push(asset);
        }
        format!("{amount} smallest units of the asset {asset}")
    }
}

fn parsed<T: std::str::FromStr>(value: &Value) -> Option<T> {
    value.as_str()?.parse().ok()
}

/// Reads the symbol and the decimals of an asset, or of the instruction that creates one.
fn symbol_and_decimals(asset: &Value) -> Option<(&str, u8)> {
    Some((asset["symbol"].as_str()?, asset["decimals"].as_u64()?.try_into().ok()?))
}

/// Writes an amount with its symbol. It marks every symbol beyond ASCII, because the tables of look-alikes are too large for a page.
fn with_symbol(amount: Amount, symbol: &str, decimals: u8) -> String {
    let note = |symbol: &str| if symbol.is_ascii() { "" } else { " (not ASCII)" }.to_owned();
    amount_with_symbol(amount, decimals, symbol, note)
}

fn fact(label: &str, value: impl Into<Value>) -> Value {
    Value::Array(vec![label.into(), value.into()])
}

/// Returns the transaction that a verified file proves, if it proves one.
fn transaction(saved: &SavedProof, value: &Value) -> Option<TransactionAnswer> {
    let id = parsed(&value["id"]).filter(|_| saved.method == "tx")?;
    Tx { id, prove: true }.replay(&saved.proof().ok()?).ok()
}

/// Starts with a transaction's outcome and amounts, and continues with its instructions and events.
fn transaction_facts(answer: &TransactionAnswer, value: &Value, assets: &mut Assets) -> Value {
    let error = answer.committed.receipt.error;
    let result = error.map_or_else(|| "Success".to_owned(), |error| format!("Failed: {error}"));
    let mut facts = vec![fact("Result", result)];
    for (label, movements) in [("Moved", answer.movements()), ("Requested, and not moved", answer.unmoved())]
    {
        facts.extend(listed(&movements, |_, movement| fact(label, movement_facts(movement, assets))));
    }
    facts.push(fact("Time", answer.timestamp_ms.utc()));
    facts.push(fact("Transaction", words("", &value["transaction"], value, assets)));
    facts.push(fact("Events", words("", &value["receipt"]["events"], value, assets)));
    facts.into()
}

fn movement_facts(movement: &Movement, assets: &mut Assets) -> Value {
    let party = |account: Option<AccountId>, otherwise: &str| {
        account
            .map_or_else(|| if movement.remainder { "Contract call" } else { otherwise }.to_owned(), visible)
    };
    let mut facts = vec![
        fact("Amount", assets.amount(movement.amount, movement.asset)),
        fact("From", party(movement.from, "Minted")),
        fact("To", party(movement.to, "Burned")),
    ];
    facts.extend((!movement.memo.is_empty()).then(|| fact("Memo", display_text(&movement.memo))));
    facts.extend(movement.reference.as_ref().map(|reference| fact("Reference", shown(reference))));
    facts.into()
}

/// Describes the first items of a list by their positions, and counts the others.
fn listed<T>(items: &[T], mut describe: impl FnMut(usize, &T) -> Value) -> Vec<Value> {
    let mut facts: Vec<_> = (0..ITEMS_MAX).zip(items).map(|(at, item)| describe(at, item)).collect();
    if items.len() > ITEMS_MAX {
        facts.push(fact("Not shown", format!("{} more, which the raw result has", items.len() - ITEMS_MAX)));
    }
    facts
}

/// Puts the field `name` of `object` into words.
fn words(name: &str, value: &Value, object: &Value, assets: &mut Assets) -> Value {
    match value {
        Value::Object(fields) => {
            // The field `address` shows this form.
            let fields = fields.iter().filter(|(name, _)| *name != "bech32m");
            fields.map(|(name, field)| fact(&label(name), words(name, field, value, assets))).collect()
        }
        Value::Array(items) if !items.is_empty() => {
            // Errors and the explorer count instructions from 0.
            let first = usize::from(name != "instructions");
            listed(items, |at, item| fact(&(first + at).to_string(), words(name, item, object, assets)))
                .into()
        }
        Value::Null | Value::Array(_) => "none".into(),
        Value::Bool(is_true) => if *is_true { "yes" } else { "no" }.into(),
        Value::Number(number) => match number.as_u64().filter(|_| name.ends_with("_ms")) {
            Some(ms @ EARLIEST_TIME_MS..) => TimestampMs(ms).utc().into(),
            Some(ms) => format!("{ms} ms").into(),
            None => number.to_string().into(),
        },
        Value::String(text) => {
            known_text(name, value, object, assets).unwrap_or_else(|| shown(text).into()).into()
        }
    }
}

fn label(name: &str) -> String {
    let mut label = shown(name.strip_suffix("_ms").unwrap_or(name)).replace('_', " ");
    if let Some(initial) = label.get_mut(..1) {
        initial.make_ascii_uppercase();
    }
    label
}

/// Puts a text into words if its field holds an amount, an address or bytes.
fn known_text(name: &str, value: &Value, object: &Value, assets: &mut Assets) -> Option<String> {
    let has = |field| object.get(field).is_some();
    if AMOUNT_FIELDS.contains(&name) {
        let amount = Amount(parsed(value)?);
        return Some(match (parsed(&object["asset"]), symbol_and_decimals(object)) {
            (Some(asset), _) => assets.amount(amount, asset),
            (None, Some((symbol, decimals))) => with_symbol(amount, symbol, decimals),
            (None, None) => format!("{amount} smallest units"),
        });
    }
    if ADDRESS_FIELDS.contains(&name) || PARTY_FIELDS.contains(&name) || (name == "key" && has("weight")) {
        return parsed(value).map(visible);
    }
    let is_data = ["key", "value"].contains(&name) && (has("namespace") || has("owner"));
    let digits = value.as_str().filter(|_| name == "memo" || is_data)?;
    Some(display_text(&hex::decode(digits).ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn in_words(value: &Value) -> Value {
        words("", value, &Value::Null, &mut Assets { proven: Vec::new(), unknown: Vec::new() })
    }

    #[test]
    fn a_symbol_cannot_pass_for_digits_or_for_another() {
        for (symbol, expected) in [
            ("EUR", "0.5 EUR"),
            ("000 EUR", r#"0.5 "000 EUR""#),
            ("EUR ", r#"0.5 "EUR ""#),
            ("\u{415}UR", "0.5 \"\u{415}UR\" (not ASCII)"),
        ] {
            assert_eq!(with_symbol(Amount(5), symbol, 1), expected);
        }
    }

    #[test]
    fn a_long_list_ends_with_the_number_of_its_other_items() {
        let facts = in_words(&json!(vec![u64::MAX; ITEMS_MAX + 2]));
        assert_eq!(facts[ITEMS_MAX - 1], json!(["100", u64::MAX.to_string()]));
        assert_eq!(facts[ITEMS_MAX], json!(["Not shown", "2 more, which the raw result has"]));
    }
}
