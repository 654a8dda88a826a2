//! Transactions, settings, addresses, code and slots can be read and proven.

use crate::native_api_v3::chain::{
    CHAIN, Chain, PAYER, call, id, pay, payments, verify, verify_saved, wallet,
};
use quorate_rpc_types::fetched_response::to_saved;
use quorate_types::codec::{Text, encode};
use quorate_types::contracts::{LinkKind, account_address, asset_address};
use quorate_types::state::{AssetRules, StateKey, StateValue, asset_id};
use quorate_types::transaction::KeyWitness;
use quorate_types::{Address, Amount, Digest, Instruction, Transaction, Word};
use serde_json::{Value, json};

#[test]
fn a_reverted_ethereum_transaction_is_found_and_proven_by_its_hash() {
    let (mut chain, payer) = Chain::with_payer();
    let sent = chain.ethereum(Some(payer), 0, b"no");
    let hash = Word::keccak(sent.ethereum_raw().unwrap());
    chain.commit(sent.clone());
    let proven = chain.proven("tx", json!({ "id": hash }));
    assert_eq!(proven, chain.ask("tx", &json!({ "id": sent.id() })));
    assert_eq!(proven, chain.page(&format!("/v1/transactions/{hash}")).parse::<Value>().unwrap());
    assert_eq!(proven["transaction"]["ethereum_hash"], json!(hash));
    assert_eq!(proven["receipt"]["error"], "reverted");
    assert_eq!(proven["receipt"]["events"][0]["revert_data"], hex::encode("no"));

    let params = json!({ "id": hash, "prove": true });
    let answer = chain.ask("tx", &params);
    assert!(verify("tx", &json!({ "id": Word::ZERO }), &answer).unwrap_err().contains("the request was for"));
    for path in ["/transaction/ethereum_hash", "/receipt/events/0/revert_data"] {
        let mut altered = answer.clone();
        *altered.pointer_mut(path).unwrap() = json!("00");
        assert!(verify("tx", &params, &altered).is_err(), "{path}");
    }
    assert_eq!(chain.refusal("tx", &json!({ "id": "0x12" })), "bad_parameters");
}

#[test]
fn only_transactions_of_version_3_have_new_fields() {
    let (mut chain, _) = Chain::with_payer();
    let old = chain.send(0, pay(id(1), 1)).transaction;
    let old = chain.proven("tx", json!({ "id": old }));
    let fields: Vec<_> = old["transaction"].as_object().unwrap().keys().collect();
    assert_eq!(fields, ["id", "account", "nonce", "valid_until", "sponsor", "instructions", "signers"]);

    let body = chain.body(wallet().address().account(), pay(id(1), 1));
    let message =
        quorate_types::crypto::signed_bytes(quorate_types::crypto::Domain::Transaction, CHAIN, &body);
    let signed = Transaction::with_witnesses(body, vec![KeyWitness::sign_secp256k1(&wallet(), &message)]);
    let new = chain.commit(signed.unwrap()).transaction;
    assert_eq!(chain.proven("tx", json!({ "id": new }))["transaction"]["signer_kinds"], json!(["secp256k1"]));
}

#[test]
fn settings_code_and_slots_are_proven_even_if_they_are_absent() {
    let mut old = Chain::old();
    old.send(0, pay(id(1), 1));
    assert_eq!(old.proven("contract_settings", json!({}))["mode"], "off");

    let (mut chain, payer) = Chain::with_payer();
    chain.send(0, call(payer, 0, &payments(&[(Address([1; 20]), 1)])));
    let settings = chain.ask("contract_settings", &json!({ "prove": true }));
    let expected = json!({ "mode": "open", "evm_chain_id": 1_337, "number_offset": 0 });
    assert_eq!(verify_saved(&to_saved(&settings).unwrap()), Ok(expected));

    let entry = |key: String| chain.proven("query_state", json!({ "key": key }))["value"].clone();
    let code = hex::decode(&PAYER[18..]).unwrap();
    let address = hex::encode(payer.0);
    let hash = hex::encode(Word::keccak(&code).0);
    assert_eq!(entry(format!("40{address}")), format!("40{hash}"));
    assert_eq!(entry(format!("41{hash}")), format!("41{}", hex::encode(encode(&code))));
    let slot = |number| entry(hex::encode(encode(&StateKey::Slot(payer, Word::from(number)))));
    assert_eq!(slot(0), hex::encode(encode(&StateValue::Slot(Word::from(64), id(0)))));
    assert_eq!((slot(1), entry(format!("40{}", "01".repeat(20)))), (Value::Null, Value::Null));
}

#[test]
fn an_address_leads_to_its_owner_once_it_is_linked() {
    let (mut chain, payer) = Chain::with_payer();
    let look_up = |chain: &Chain, address: Value| {
        let answer = chain.ask("ethereum_address", &json!({ "address": address, "prove": true }));
        let view = verify_saved(&to_saved(&answer).unwrap()).unwrap();
        json!([
            view["ethereum_address"],
            view["account"],
            view["asset"],
            view["linked"],
            view["code_hash"].is_string()
        ])
    };
    let reserved = account_address(id(1));
    let symbol = Text::new("EUR").unwrap();
    assert_eq!(look_up(&chain, json!(id(1).bech32m())), json!([reserved, id(1), null, false, false]));
    assert_eq!(look_up(&chain, json!(reserved)), json!([reserved, null, null, false, false]));
    assert_eq!(
        look_up(&chain, json!(payer.checksummed())),
        json!([payer, payer.account(), null, true, true])
    );

    let asset = asset_id(id(0), &symbol);
    let rules = AssetRules { mint: true, burn: true, freeze: true };
    chain.send(
        0,
        Instruction::CreateAsset { symbol, decimals: 2, rules, supply_max: None, supply: Amount(1) },
    );
    let token = asset_address(asset);
    assert_eq!(look_up(&chain, json!(asset)), json!([token, null, asset, false, false]));
    assert_eq!(look_up(&chain, json!(token)), json!([token, null, null, false, false]));
    chain.send(0, Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(asset.0) });
    chain.send(0, Instruction::LinkAddress { kind: LinkKind::Account, id: Digest(id(1).0) });
    for address in [json!(id(1)), json!(reserved)] {
        assert_eq!(look_up(&chain, address), json!([reserved, id(1), null, true, false]));
    }
    for address in [json!(asset), json!(token)] {
        assert_eq!(look_up(&chain, address), json!([token, null, asset, true, true]));
    }
    assert_eq!(chain.refusal("ethereum_address", &json!({ "address": "0x12" })), "bad_parameters");
}

#[test]
fn pages_with_large_logs_end_early_and_continue() {
    let (mut chain, _) = Chain::with_payer();
    let since = chain.height();
    // This init code logs 300,000 bytes of memory five times.
    let init = hex::decode("620493e05fa0".repeat(5)).unwrap();
    (0..4).for_each(|_| drop(chain.commit(chain.ethereum(None, 0, &init))));
    let query = format!("height > {since}");
    let first = chain.ask("tx_search", &json!({ "query": query }));
    let rest = chain.ask("tx_search", &json!({ "query": query, "before": first["next"] }));
    assert_eq!([first, rest].map(|page| page["transactions"].as_array().unwrap().len()), [3, 1]);
    let first = chain.ask("poll_events", &json!({ "query": query, "since": "0" }));
    let rest = chain.ask("poll_events", &json!({ "query": query, "since": first["cursor"] }));
    let counts = [first, rest].map(|page| page["notices"].as_array().unwrap().len());
    assert!(counts[0] <= 3 && counts[1] > 0, "{counts:?}");
}

#[test]
fn a_page_with_many_empty_logs_ends_inside_its_block() {
    let (mut chain, _) = Chain::with_payer();
    let since = chain.height();
    // This init code emits 20,000 empty logs in a loop.
    let init = hex::decode("614e205b5f5fa06001900380600357").unwrap();
    let receipt =
        chain.commit_all((0..3).map(|earlier| chain.later_ethereum(earlier, None, 0, &init)).collect());
    assert_eq!(receipt.events[0].logs().len(), 20_000);
    let first = chain.ask("poll_events", &json!({ "query": "", "since": since.to_string() }));
    let rest = chain.ask("poll_events", &json!({ "query": "", "since": first["cursor"] }));
    assert_eq!([first, rest].map(|page| page["notices"].as_array().unwrap().len()), [2, 1]);
}
