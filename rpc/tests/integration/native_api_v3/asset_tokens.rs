//! Tests that contracts' transfers of ledger assets, made through their ERC-20 addresses, appear in filters,
//! lists and proven account statements.

use crate::native_api_v3::chain::{Chain, call, id};
use quorate_types::codec::{Bytes, Text};
use quorate_types::contracts::{LinkKind, asset_address};
use quorate_types::state::{AssetRules, asset_id};
use quorate_types::{Address, Amount, AssetId, Digest, Instruction, Word};
use serde_json::{Value, json};

/// The init code of a contract that reads triples of token, receiver and amount, and calls `transfer` for each.
const TOKEN_PAYER: &str = "60328060095f395ff3\
    63a9059cbb5f525f5b803611601057005b6040816020016020375f5f6044601c5f85355af1602b575f5ffd5b606001600856";
const FIRST: Address = Address([1; 20]);
const SECOND: Address = Address([2; 20]);

/// Creates a ledger asset, links it to its ERC-20 address, and gives 50 units of it to `holder`.
fn issue(chain: &mut Chain, symbol: &str, holder: Address) -> AssetId {
    let symbol = Text::new(symbol).unwrap();
    let asset = asset_id(id(0), &symbol);
    let rules = AssetRules { mint: true, burn: true, freeze: true };
    chain.send(
        0,
        Instruction::CreateAsset { symbol, decimals: 2, rules, supply_max: None, supply: Amount(50) },
    );
    chain.send(0, Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(asset.0) });
    let to = holder.account();
    chain.send(0, Instruction::Transfer { to, asset, amount: Amount(50), memo: Bytes::default() });
    asset
}

/// Lets a contract pay all its euros to [`FIRST`] and 7 bonds to [`SECOND`] in one call. Neither has an account before.
fn after_two_payments() -> (Chain, Address, [AssetId; 2]) {
    let (mut chain, _) = Chain::with_payer();
    let receipt = chain.commit(chain.ethereum(None, 0, &hex::decode(TOKEN_PAYER).unwrap()));
    let payer = receipt.events[0].new_contracts()[0];
    let euro = issue(&mut chain, "EUR", payer);
    let bond = issue(&mut chain, "BOND", payer);
    let payment = |asset, to, amount: u128| {
        [Word::from(asset_address(asset)).0, Word::from(to).0, Word::from(amount).0].concat()
    };
    chain.send(1, call(payer, 0, &[payment(euro, FIRST, 50), payment(bond, SECOND, 7)].concat()));
    (chain, payer, [euro, bond])
}

#[test]
fn a_filter_pairs_an_account_with_the_asset_that_it_moved() {
    let (chain, payer, [euro, bond]) = after_two_payments();
    for (query, count) in [
        (format!("account = {FIRST} AND asset = {euro}"), 1),
        (format!("account = {FIRST} AND asset = {bond}"), 0),
        (format!("account = {SECOND} AND asset = {bond} AND type = contract_ran"), 1),
        (format!("account = {payer} AND asset = {euro}"), 2),
        (format!("asset = {euro} AND type = address_linked"), 1),
    ] {
        let found = chain.ask("tx_search", &json!({ "query": query }));
        assert_eq!(found["transactions"].as_array().unwrap().len(), count, "{query}");
        let polled = chain.ask("poll_events", &json!({ "query": query, "since": "0" }));
        assert_eq!(polled["notices"].as_array().unwrap().len(), count, "{query}");
    }
}

fn columns(rows: &Value, names: &[&str]) -> Value {
    let row = |row: &Value| names.iter().map(|name| row[name].clone()).collect::<Value>();
    rows.as_array().unwrap().iter().map(row).collect()
}

#[test]
fn lists_and_proven_statements_include_a_holder_that_a_call_created() {
    let (chain, payer, [euro, bond]) = after_two_payments();
    let holders = chain.ask("list_holders", &json!({ "id": euro }));
    assert_eq!(columns(&holders["items"], &["address", "amount"]), json!([[FIRST.account(), "50"]]));
    let listed = chain.ask("list_transactions", &json!({ "receiver": SECOND, "asset": bond }));
    assert_eq!(columns(&listed["items"], &["height"]), json!([[chain.height()]]));
    let other = chain.ask("list_transactions", &json!({ "receiver": SECOND, "asset": euro }));
    assert_eq!(other["items"], json!([]));

    let lines = |holder: Address, asset| {
        let params = json!({ "address": holder.account(), "asset": asset, "allow_other_payments": true });
        let statement = chain.proven("statement", params);
        columns(&statement["movements"], &["credit", "counterparty", "balance"])
    };
    assert_eq!(lines(FIRST, euro), json!([[true, payer.account(), "50"]]));
    assert_eq!(lines(payer, bond), json!([[true, id(0), "50"], [false, SECOND.account(), "43"]]));
}
