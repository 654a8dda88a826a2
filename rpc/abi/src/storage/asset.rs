//! The storage layout of every native asset that is linked to an ERC-20 address. The EVM engine derives these slots from
//! the ledger (rule C21 in `docs/internals/contracts.md`).

use quorate_types::Address;
use quorate_types::contracts::AssetSlot;
use serde_json::Value;

/// The types in the form of solc, with two encodings that only Quorate has. `quorate_by_holder` is a table whose slots are
/// its own plus an address, and `quorate_symbol` is a text with its length in the last byte.
const TYPES: &str = r#"{
"t_address":{"encoding":"inplace","label":"address","numberOfBytes":"20"},
"t_uint8":{"encoding":"inplace","label":"uint8","numberOfBytes":"1"},
"t_uint256":{"encoding":"inplace","label":"uint256","numberOfBytes":"32"},
"symbol":{"encoding":"quorate_symbol","label":"string"},
"balances":{"encoding":"quorate_by_holder","value":"t_uint256"},
"statuses":{"encoding":"quorate_by_holder","value":"t_uint8"},
"spenders":{"encoding":"mapping","key":"t_address","value":"t_uint256"},
"owners":{"encoding":"mapping","key":"t_address","value":"spenders"}}"#;

/// Returns the variables and the types, in the form that solc writes.
pub(super) fn layout() -> (Vec<Value>, Value) {
    let balances = AssetSlot::Balance(Address::default()).word();
    let variables = [
        ("balanceOf", balances, "balances"),
        ("balances", balances, "balances"),
        ("allowance", quorate_types::Word::ZERO, "owners"),
        ("status", AssetSlot::Status(Address::default()).word(), "statuses"),
        ("totalSupply", AssetSlot::Supply.word(), "t_uint256"),
        ("symbol", AssetSlot::Symbol.word(), "symbol"),
        ("decimals", AssetSlot::Decimals.word(), "t_uint8"),
    ];
    let json = |text: &str| serde_json::from_str::<Value>(text).unwrap_or_default();
    let variables = variables.iter().map(|(label, slot, kind)| {
        json(&format!(r#"{{"label":"{label}","slot":"{slot}","offset":0,"type":"{kind}"}}"#))
    });
    (variables.collect(), json(TYPES))
}
