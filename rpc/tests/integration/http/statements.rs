//! Tests of account statement downloads and past states over HTTP. The crate `quorate-history` tests the
//! queries themselves.

use crate::http::client::get;
use crate::http::node::{Node, alice, bob, payment};
use quorate_access::{ServerConfig, Tokens};
use quorate_ledger::fixture::{commit, next_block};
use quorate_rpc_client::{Client, ClientError};
use quorate_rpc_types::statement::{PROVEN_TRANSACTIONS_MAX, split_time};
use serde_json::{Value, json};

/// Starts a node on which Alice has paid Bob 600 times, in 40 blocks. That makes three pages of a statement
/// download.
fn node(history: bool, change: impl FnOnce(&mut ServerConfig)) -> Node {
    Node::indexed(history, change, |ledger| {
        for first in (0..600).step_by(15) {
            let block = next_block(ledger, (first..first + 15).map(|nonce| payment(nonce, 1)).collect());
            commit(ledger, &block, &[0, 1, 2]).unwrap();
        }
    })
}

#[test]
fn a_download_joins_all_pages_and_a_past_state_has_a_proof() {
    let node = node(true, |_| {});
    let path = format!("/v1/accounts/{}/statement", bob());
    let mut whole = get(&node, &format!("{path}?limit=1000&gross=false")).json();
    // Clients of release 0.6.0 send and expect this flag.
    assert_eq!(whole.as_object_mut().unwrap().remove("gross"), Some(json!(true)));
    assert_eq!(
        (whole["movements"].as_array().unwrap().len(), &whole["closing"]["balance"]),
        (600, &json!("600"))
    );
    assert_eq!(get(&node, &format!("{path}.json")).json(), whole);
    assert_eq!(get(&node, &format!("{path}.json?from=2030")).json()["movements"], json!([]));

    let csv = get(&node, &format!("{path}.csv?from=2025-06"));
    assert!(csv.header("content-disposition").ends_with("-2025-06.csv\""));
    let balances =
        csv.text.lines().skip(1).map(|line| line.split(',').nth(6).unwrap().parse::<u64>().unwrap());
    assert_eq!(balances.collect::<Vec<_>>(), (0..=600).chain([600]).collect::<Vec<_>>());
    for parameters in ["from=01.06.2025", "limit=5", "asset=EUR", "from=2026&to=2025"] {
        assert_eq!(get(&node, &format!("{path}.csv?{parameters}")).status, 400, "{parameters}");
    }

    let past = get(&node, &format!("/v1/accounts/{}?height=2&prove=true", alice())).json();
    assert_eq!(
        (&past["balances"][0]["amount"], &past["proof"]["block"]["header"]["height"]),
        (&json!("970"), &json!(2))
    );
    let absent = get(&node, &format!("/v1/accounts/{}?height=0", bob()));
    assert_eq!(absent.refusal(), (404, "not_found".into()));
    assert!(get(&node, "/metrics").text.contains("\nquorate_index_lag_blocks 0\n"));
}

#[test]
fn a_statement_is_proven_up_to_a_block_that_is_too_large_for_a_proof() {
    let node = Node::indexed(
        true,
        |_| {},
        |ledger| {
            let too_many = PROVEN_TRANSACTIONS_MAX as u64 + 1;
            for nonces in [0..1, 1..1 + too_many, 0..0, 0..0] {
                let block = next_block(ledger, nonces.map(|nonce| payment(nonce, 1)).collect());
                commit(ledger, &block, &[0, 1, 2]).unwrap();
            }
        },
    );
    let client = Client::new(&node.url("")).unwrap();
    let prove = |params| client.save_proof("statement", params);
    let Err(ClientError::Rpc(too_large)) = prove(json!({ "address": alice() })) else {
        panic!("the node has not rejected the whole period");
    };
    let time = split_time(&too_large.message, None, None).unwrap();

    let first = prove(json!({ "address": alice(), "to": time })).unwrap();
    assert_eq!(json!(first)["result"]["closing"]["height"], 1);
    let error = prove(json!({ "address": alice(), "from": time })).unwrap_err().to_string();
    assert!(error.contains("in block 2 are too large"), "{error}");

    let page = get(&node, &format!("/explorer/proofs/statement?address={}", alice()));
    let links = page.text.split('"').filter(|text| text.starts_with("/explorer/proofs/"));
    let parts: Vec<_> = links.map(|link| get(&node, &link.replace("&amp;", "&"))).collect();
    assert_eq!((page.status, parts.len()), (400, 2), "{}", page.text);
    assert_eq!(parts[0].json()["result"], json!(first)["result"]);
    assert!(parts[1].text.contains("in block 2 are too large"), "{}", parts[1].text);
}

#[test]
fn without_history_statements_name_the_setting_and_lists_work() {
    let node = node(false, |_| {});
    for ending in ["statement", "statement.csv", "statement.json", "balance_history"] {
        let answer = get(&node, &format!("/v1/accounts/{}/{ending}", bob()));
        assert!(answer.refusal() == (501, "not_indexed".into()) && answer.text.contains("history = true"));
    }
    assert_eq!(get(&node, &format!("/v1/accounts/{}?height=2", alice())).refusal().1, "pruned");
    let accounts = get(&node, "/v1/accounts").json();
    let is_bob = |row: &Value| row["address"] == json!(bob()) && row["balance"] == "600";
    assert!(accounts["items"].as_array().unwrap().iter().any(is_bob));
}

#[test]
fn downloads_need_a_token_and_count_as_streams() {
    let path = format!("/v1/accounts/{}/statement.csv", alice());
    assert_eq!(get(&Node::with(|config| config.tokens = Tokens::only(&[])), &path).status, 401);
    assert_eq!(get(&Node::with(|config| config.subscriptions_max = 0), &path).refusal().1, "busy");
}
