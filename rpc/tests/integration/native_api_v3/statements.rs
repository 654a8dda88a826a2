//! From protocol version 3, the proof of an account statement reveals every omitted debit or credit.

use crate::native_api_v3::chain::{Chain, call, id, pay, payments, time, verify};
use quorate_types::contracts::{CREATE2_FACTORY, LinkKind, account_address};
use quorate_types::{AccountId, Digest, Height, Instruction};
use serde_json::{Value, json};

/// Returns the request and the response of an account statement for the blocks from `first` on. It adds a
/// block, so that the period has ended.
fn statement(chain: &mut Chain, account: AccountId, first: Height) -> (Value, Value) {
    chain.send(3, pay(id(3), 1));
    let params =
        json!({ "address": account, "from": time(first), "to": time(chain.height()), "prove": true });
    let answer = chain.ask("statement", &params);
    (params, answer)
}

/// Removes from an account statement's proof the blocks whose bits are set in `subset`, and corrects the
/// running balances as a forger would.
fn omit(answer: &Value, subset: usize) -> Value {
    let mut answer = answer.clone();
    let mut bits = (0..).map(|bit| subset >> bit & 1 == 1);
    let blocks = answer["evidence"]["blocks"].as_array_mut().unwrap();
    blocks.retain(|_| bits.next() == Some(false));
    let kept: Vec<_> = blocks.iter().map(|one| one["block"]["header"]["height"].clone()).collect();
    let number = |text: &Value| text.as_str().unwrap().parse::<i64>().unwrap();
    let mut balance = number(&answer["opening"]["balance"]);
    let lines = answer["movements"].as_array_mut().unwrap();
    lines.retain(|line| kept.contains(&line["height"]));
    for line in lines {
        balance += number(&line["amount"]) * if line["credit"] == true { 1 } else { -1 };
        line["balance"] = json!(balance.to_string());
    }
    answer
}

fn assert_complete(params: &Value, answer: &Value, movements: usize) {
    let verified = verify("statement", params, answer).unwrap();
    let lines = verified["movements"].as_array().unwrap();
    let limits = verified["unproven"].as_array().unwrap();
    assert_eq!(lines.len(), movements);
    let has_calls = lines.iter().any(|line| line["contract"] == true);
    assert!(!has_calls || limits.len() == 1);
    assert!(limits.iter().all(|limit| limit.to_string().contains("paid the same total")), "{limits:?}");
    for subset in 1..1 << movements {
        let error = verify("statement", params, &omit(answer, subset)).unwrap_err();
        assert!(error.contains("omitted"), "{subset:b}: {error}");
    }
}

/// Credits account 0 with 7 units, which it then pays in another account's transaction.
fn receive_and_co_sign(chain: &mut Chain) {
    chain.send(1, pay(id(0), 7));
    chain.send_for(2, 0, pay(id(2), 7));
}

#[test]
fn an_omitted_co_signed_debit_is_detected_in_the_blocks_of_version_3() {
    let mut chain = Chain::old();
    chain.send(3, pay(id(3), 1));
    receive_and_co_sign(&mut chain);
    chain.upgrade();
    let first = chain.height().next();
    receive_and_co_sign(&mut chain);
    let (params, answer) = statement(&mut chain, id(0), first);
    assert_complete(&params, &answer, 2);

    let mut without_counter = omit(&answer, 0b11);
    let entries = without_counter["evidence"]["closing"]["entries"].as_array_mut().unwrap();
    entries.retain(|entry| !entry["key"].as_str().unwrap().starts_with("13"));
    assert!(verify("statement", &params, &without_counter).unwrap_err().contains("DebitsByOthers"));

    // One block of version 2 is enough to keep the limit.
    let (params, answer) = statement(&mut chain, id(0), first.previous());
    assert!(verify("statement", &params, &answer).unwrap()["unproven"].to_string().contains("co-signed"));
    let (params, answer) = statement(&mut chain, id(0), Height(2));
    assert!(
        verify("statement", &params, &omit(&answer, 0b0011)).unwrap()["unproven"]
            .to_string()
            .contains("co-signed")
    );
    assert!(
        verify("statement", &params, &omit(&answer, 0b1100))
            .unwrap_err()
            .contains("that debited the account")
    );
}

#[test]
fn a_co_signed_debit_of_another_asset_is_part_of_the_proof() {
    let (mut chain, _) = Chain::with_payer();
    let symbol = quorate_types::codec::Text::new("EUR").unwrap();
    let asset = quorate_types::state::asset_id(id(0), &symbol);
    let amount = quorate_types::Amount(5);
    let rules = quorate_types::state::AssetRules { mint: true, burn: true, freeze: true };
    chain.send(0, Instruction::CreateAsset { symbol, decimals: 0, rules, supply_max: None, supply: amount });
    let first = chain.height().next();
    chain.send_for(1, 0, Instruction::Burn { asset, amount });
    let (params, answer) = statement(&mut chain, id(0), first);
    assert_eq!(verify("statement", &params, &answer).unwrap()["movements"], json!([]));
    assert!(verify("statement", &params, &omit(&answer, 1)).is_err());
}

#[test]
fn the_statements_of_a_contract_and_of_its_payee_are_complete() {
    let (mut chain, payer) = Chain::with_payer();
    let created = chain.height();
    chain.send(0, Instruction::LinkAddress { kind: LinkKind::Account, id: Digest(id(1).0) });
    chain.send(0, call(payer, 0, &payments(&[(account_address(id(1)), 8)])));
    chain.send_for(0, 1, call(payer, 8, &[]));
    // The nonce of a contract changes although it sends no transaction.
    let (params, answer) = statement(&mut chain, payer.account(), created);
    assert_complete(&params, &answer, 3);
    let (params, answer) = statement(&mut chain, id(1), created);
    assert_complete(&params, &answer, 2);

    let csv = chain.page(&format!("/v1/accounts/{payer}/statement.csv"));
    let kinds: Vec<_> = csv.lines().skip(2).take(3).map(|row| row.split(',').nth(2).unwrap()).collect();
    assert_eq!(kinds, ["received", "sent", "received"]);

    chain.send(0, call(CREATE2_FACTORY, 0, &[0; 33]));
    let (params, answer) = statement(&mut chain, CREATE2_FACTORY.account(), created);
    assert_complete(&params, &answer, 0);
}
