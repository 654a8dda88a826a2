//! `prepare_tx` builds the operations of protocol version 4, and their state can be proven.

use crate::native_api_v3::chain::{CHAIN, Chain, id, key, verify, verify_saved};
use quorate_rpc_types::fetched_response::to_saved;
use quorate_rpc_types::operations::REASON_BYTES_MAX;
use quorate_rpc_types::system_state::HOLDS_MAX;
use quorate_types::codec::{Text, decode};
use quorate_types::contracts::{ESCROW, asset_address};
use quorate_types::receipt::ReceiptStatus;
use quorate_types::state::asset_id;
use quorate_types::{AccountId, AssetId, Transaction, Word};
use serde_json::{Value, json};

fn bond() -> AssetId {
    asset_id(id(0), &Text::new("BOND").unwrap())
}

/// Prepares and commits steps of account 0, and returns the response of `prepare_tx` as text.
fn send(chain: &mut Chain, steps: &[Value]) -> String {
    let nonce = chain.ask("account", &json!({ "address": id(0) }))["nonce"].take();
    let prepared =
        chain.ask("prepare_tx", &json!({ "account": id(0), "nonce": nonce, "instructions": steps }));
    let body = decode(&hex::decode(prepared["body"].as_str().unwrap()).unwrap()).unwrap();
    assert_eq!(
        chain.commit(Transaction::sign(body, CHAIN, &[&key(0)]).unwrap()).status,
        ReceiptStatus::Success
    );
    prepared.to_string()
}

fn assert_refused(chain: &Chain, step: &Value, words: &str) {
    let params = json!({ "account": id(0), "nonce": 0, "instructions": [step] });
    let error = chain.client.call::<Value>("prepare_tx", &params).unwrap_err();
    assert!(error.reason() == Some("bad_parameters") && error.to_string().contains(words), "{error}");
}

/// Starts a chain on which account 0 controls [`bond`], and account 1 is linked.
fn with_bond() -> Chain {
    let (mut chain, _) = Chain::with_payer();
    chain.upgrade_to(4);
    let rules = json!({ "freeze": true });
    let steps = [
        json!({ "type": "create_asset", "symbol": "BOND", "decimals": 2, "rules": rules, "supply": "99 BOND" }),
        json!({ "type": "link_address", "kind": "asset", "id": bond() }),
        json!({ "type": "link_address", "kind": "account", "id": id(1) }),
        json!({ "type": "control_asset", "asset": bond(), "powers": ["force"] }),
    ];
    send(&mut chain, &steps);
    chain
}

/// Returns the step for a hold whose arbiter adds an entry of its own to a proof.
fn hold(arbiter: u8) -> Value {
    json!({
        "type": "create_hold", "asset": bond(), "amount": "1.25 BOND", "beneficiary": id(1),
        "deadline_ms": "2999-01-01", "arbiter": AccountId([arbiter; 32])
    })
}

#[test]
fn a_call_of_a_system_address_is_refused_before_version_4() {
    let (chain, _) = Chain::with_payer();
    let raw = json!({ "type": "call_contract", "address": ESCROW, "value": "5", "gas": 90_000 });
    for step in [raw, json!({ "type": "dismiss_account", "account": id(1) })] {
        assert_refused(&chain, &step, "needs protocol version 4");
    }
    assert_eq!(chain.proven("registry_settings", json!({}))["installed"], false);
}

#[test]
fn each_fetched_response_is_a_proof_of_its_values() {
    let mut chain = with_bond();
    let described = send(&mut chain, &[hold(1)]);
    let hold = chain.ask("holds", &json!({ "address": id(1) }))["holds"][0]["id"].take();
    assert!(
        described.contains("holds 1.25 BOND") && described.contains(hold.as_str().unwrap()),
        "{described}"
    );
    for (method, mut params, field, expected) in [
        ("registry_settings", json!({}), "installed", json!(true)),
        ("membership", json!({ "address": id(0) }), "consented", json!(false)),
        ("asset_controls", json!({ "id": bond() }), "powers", json!(["force"])),
        ("asset_controls", json!({ "id": bond(), "holder": id(1) }), "holder_approved", json!(true)),
        ("hold", json!({ "id": hold }), "remaining", json!("125")),
        ("holds", json!({ "address": id(0), "offset": 1 }), "total", json!(1)),
    ] {
        params["prove"] = json!(true);
        let mut answer = chain.ask(method, &params);
        let saved = to_saved(&answer).unwrap();
        assert_eq!((&*saved.method, &verify_saved(&saved).unwrap()[field]), (method, &expected));
        answer[field] = Value::Null;
        assert!(verify(method, &params, &answer).is_err(), "{method}");
    }
    assert_eq!(chain.proven("hold", json!({ "id": Word::ZERO })), Value::Null);
    assert_eq!(chain.proven("asset_controls", json!({ "id": AssetId::NATIVE })), Value::Null);
}

#[test]
fn a_full_page_of_holds_is_proven() {
    let mut chain = with_bond();
    let holds: Vec<_> = (1..=HOLDS_MAX as u8 + 1).map(hold).collect();
    for steps in holds.chunks(17) {
        send(&mut chain, steps);
    }
    for (offset, length) in [(0, HOLDS_MAX), (HOLDS_MAX, 1), (u64::MAX, 0)] {
        let page = chain.proven("holds", json!({ "address": id(1), "offset": offset }));
        assert_eq!(page["total"], HOLDS_MAX + 1);
        assert_eq!(page["holds"].as_array().unwrap().len() as u64, length);
    }
}

#[test]
fn the_longest_reason_is_committed_and_a_longer_one_is_refused() {
    let mut chain = with_bond();
    let force = |reason: &str| {
        json!({
            "type": "force_transfer", "asset": bond(), "holder": id(0), "to": id(1), "amount": "1 BOND", "reason": reason
        })
    };
    let longest = "é".repeat(REASON_BYTES_MAX / 2);
    assert!(send(&mut chain, &[force(&longest)]).contains(&longest));
    assert_refused(&chain, &force(&format!("{longest}.")), "invalid force_transfer step");
    assert_refused(&chain, &force(""), "must have 1 to 256");
}

#[test]
fn a_failed_estimate_is_explained() {
    assert_refused(&with_bond(), &json!({ "type": "pay_hold", "hold": Word::ZERO }), "there is no such hold");
}

#[test]
fn a_call_of_an_asset_is_estimated_only_after_its_link() {
    let mut chain = with_bond();
    let note = asset_id(id(0), &Text::new("NOTE").unwrap());
    let rules = json!({ "freeze": true });
    send(
        &mut chain,
        &[
            json!({ "type": "create_asset", "symbol": "NOTE", "decimals": 0, "rules": rules, "supply": "9 NOTE" }),
        ],
    );
    let pause = json!({ "type": "pause_asset", "asset": note, "paused": true });
    assert_refused(&chain, &pause, "is not linked to an asset");

    let link = json!({ "type": "link_address", "kind": "asset", "id": note });
    let too_late = json!({ "account": id(0), "nonce": 0, "instructions": [pause, link] });
    let error = chain.client.call::<Value>("prepare_tx", &too_late).unwrap_err();
    assert!(error.to_string().contains("is not linked to an asset"), "{error}");

    // The node prepares every call that has a gas limit.
    send(&mut chain, &[json!({ "type": "call_contract", "address": asset_address(note), "gas": 90_000 })]);
    send(&mut chain, &[link, json!({ "type": "control_asset", "asset": note, "powers": ["pause"] }), pause]);
    assert_eq!(chain.proven("asset_controls", json!({ "id": note }))["paused"], true);
}
