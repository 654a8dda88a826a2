//! Tests the movements of contract calls.

use crate::native_api_v3::chain::{BURNER, Chain, call, id, pay, payments, wallet};
use quorate_rpc_types::movements::Movement;
use quorate_types::codec::{Bytes, decode, encode};
use quorate_types::{Address, Amount, AssetId};
use serde_json::{Value, json};

/// Returns the payer, payee and amount of each movement in the latest transaction.
fn latest(chain: &Chain) -> Value {
    let page = chain.ask("list_transactions", &json!({ "limit": 1, "asset": AssetId::NATIVE }));
    assert_eq!(page["items"][0]["height"], json!(chain.height()));
    let movements = page["items"][0]["movements"].as_array().unwrap();
    assert!(movements.iter().all(|one| one["contract"] == true));
    movements.iter().map(|one| json!([one["from"], one["to"], one["amount"]])).collect()
}

#[test]
fn a_counterparty_is_named_only_if_the_chain_records_it() {
    let (mut chain, payer) = Chain::with_payer();
    let sender = wallet().address().account();
    let contract = payer.account();
    let first = Address([1; 20]);
    let second = Address([2; 20]);
    let one = first.account();
    let two = second.account();
    assert_eq!(latest(&chain), json!([[sender, contract, "100"]]));

    chain.send(0, call(payer, 0, &payments(&[(first, 10), (second, 20)])));
    assert_eq!(latest(&chain), json!([[contract, null, "30"], [null, one, "10"], [null, two, "20"]]));

    chain.send(0, call(payer, 3, &payments(&[(first, 10)])));
    assert_eq!(latest(&chain), json!([[id(0), contract, "3"], [contract, null, "10"], [null, one, "10"]]));

    chain.commit(chain.ethereum(None, 6, &hex::decode(BURNER).unwrap()));
    let burned = latest(&chain);
    let burner = &burned[0][1];
    assert_eq!(burned, json!([[sender, burner, "6"], [burner, null, "6"]]));

    let holders = chain.ask("list_holders", &json!({ "id": AssetId::NATIVE }));
    let amount = |row: &Value| row["amount"].as_str().unwrap().parse::<u32>().unwrap();
    assert_eq!(holders["items"].as_array().unwrap().iter().map(amount).sum::<u32>(), 5_000 - 6);
    assert_eq!(chain.ask("asset", &json!({ "id": AssetId::NATIVE }))["supply"], "4994");
}

#[test]
fn queries_find_an_account_that_only_a_contract_paid() {
    let (mut chain, payer) = Chain::with_payer();
    let payee = Address([1; 20]);
    let paid = chain.send(0, call(payer, 0, &payments(&[(payee, 10)]))).transaction;
    chain.send(0, pay(id(1), 1));
    let conditions = ["", &format!("asset = {}", AssetId::NATIVE), "type = transferred"];
    for query in conditions.map(|condition| format!("{condition} AND account = {payee}")) {
        let found = chain.ask("tx_search", &json!({ "query": query }));
        assert_eq!(found["transactions"][0]["id"], json!(paid), "{query}");
        let polled = chain.ask("poll_events", &json!({ "query": query, "since": "0" }));
        assert_eq!(polled["notices"].as_array().unwrap().len(), 1, "{query}");
    }
    let received = chain.ask("list_transactions", &json!({ "receiver": payee }));
    assert_eq!(received["items"][0]["id"], json!(paid));
}

#[test]
fn the_stored_form_of_other_movements_is_unchanged() {
    let mut movement = Movement::default();
    (movement.to, movement.amount) = (Some(id(1)), Amount(5));
    let released =
        encode(&(movement.from, movement.to, movement.asset, movement.amount, Bytes::<1>::default()));
    assert_eq!((encode(&movement), decode(&released)), (released, Ok(movement.clone())));
    movement.contract = true;
    assert_eq!(decode(&encode(&movement)), Ok(movement));
}
