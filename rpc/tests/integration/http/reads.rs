//! Tests of every read call, over both JSON-RPC and REST.

use crate::http::client::{call, get, post_json, reason, result};
use crate::http::node::{CHAIN, GENESIS, NAUGHTY, Node, alice, bob, healthy, payment, validators};
use quorate_rpc::NodeStatus;
use quorate_rpc_types::block::{BlockView, CommitView, TransactionAnswer};
use quorate_rpc_types::node::PeerView;
use quorate_rpc_types::node::Status;
use quorate_types::Epoch;
use serde_json::{Value, json};

/// Starts a node on which Alice pays Bob 5 in block 1, and tries to pay more than she has in block 2.
fn node_with_blocks() -> Node {
    let node = Node::start();
    for (nonce, amount) in [(0, 5), (1, 5000)] {
        let bytes = hex::encode(payment(nonce, amount).bytes());
        result(&node, "broadcast_tx_commit", &json!({ "tx": bytes }));
    }
    node
}

/// Removes `age_ms` from a response, because it differs between any two calls.
fn without_age(mut answer: Value) -> Value {
    if let Some(answer) = answer.as_object_mut() {
        answer.remove("age_ms");
    }
    answer
}

#[test]
fn every_read_by_name_by_position_and_by_rest() {
    let node = node_with_blocks();
    let id = payment(0, 5).id();
    let address = alice();
    let calls = [
        ("health", json!({}), json!([]), "/v1/health".to_owned()),
        ("status", json!({}), json!([]), "/v1/status".to_owned()),
        ("genesis", json!({}), json!([]), "/v1/genesis".to_owned()),
        ("validators", json!({}), json!([]), "/v1/validators".to_owned()),
        ("block", json!({ "height": 1 }), json!([1]), "/v1/blocks/1".to_owned()),
        ("block", json!({ "height": "latest" }), json!([]), "/v1/blocks/latest".to_owned()),
        ("commit", json!({ "height": 2 }), json!([2]), "/v1/commits/2".to_owned()),
        ("tx", json!({ "id": id }), json!([id]), format!("/v1/transactions/{id}")),
        ("account", json!({ "address": address }), json!([address]), format!("/v1/accounts/{address}")),
    ];
    for (method, named, positional, path) in calls {
        let by_name = without_age(result(&node, method, &named));
        assert_eq!(by_name, without_age(result(&node, method, &positional)), "{method}");
        let rest = get(&node, &path);
        assert_eq!((rest.status, rest.header("content-type")), (200, "application/json"), "{path}");
        assert_eq!(by_name, without_age(rest.json()), "{method}");
    }
    let bare = post_json(&node, r#"{"jsonrpc":"2.0","id":1,"method":"block"}"#).json();
    assert_eq!(bare["result"]["header"]["height"], 2, "no parameters at all: the latest");
}

#[test]
fn shapes_are_as_documented() {
    let node = node_with_blocks();
    let status = result(&node, "status", &json!({}));
    let expected = json!({ "chain_id": CHAIN, "height": 2, "epoch": 0, "view": 0, "primary": 0,
        "catching_up": false, "peers": 0, "voting": true, "validator": null, "halted": null });
    for (name, value) in expected.as_object().unwrap() {
        assert_eq!(&status[name], value, "{name}");
    }
    let block = result(&node, "block", &json!({ "height": 1 }));
    assert!(block.get("path").is_none(), "the block has a certificate of its own");
    assert_eq!(block["commit"]["block_hash"], block["hash"]);
    assert_eq!(block["commit"]["result_hash"], block["result"]["hash"]);
    assert_eq!(block["commit"]["signatures"][1]["validator"], 1);
    assert_eq!(block["commit"]["signatures"][1]["signature"].as_str().unwrap().len(), 128);
    let instruction =
        json!({ "type": "transfer", "to": bob(), "asset": "0".repeat(64), "amount": "5", "memo": "" });
    assert_eq!(block["transactions"][0]["instructions"], json!([instruction]));
    let failed = result(&node, "tx", &json!({ "id": payment(1, 5000).id() }));
    assert_eq!((&failed["height"], &failed["index"]), (&json!(2), &json!(0)));
    let receipt =
        json!({ "status": "failed", "error": "insufficient_balance", "instruction": 0, "events": [] });
    assert_eq!(failed["receipt"], receipt);
    let account = result(&node, "account", &json!({ "address": alice() }));
    assert_eq!(account["balances"], json!([{ "asset": "0".repeat(64), "amount": "995" }]));
    assert_eq!((&account["nonce"], &account["height"]), (&json!(2), &json!(2)));
    let seats = result(&node, "validators", &json!({}));
    assert_eq!((&seats["quorum"], &seats["validators"][0]["name"]), (&json!(3), &json!(NAUGHTY)));
    assert_eq!(get(&node, "/v1/genesis").text, GENESIS, "byte for byte");
}

#[test]
fn what_is_answered_proves_itself() {
    let node = node_with_blocks();
    let block: BlockView = serde_json::from_value(result(&node, "block", &json!([2]))).unwrap();
    let commit: CommitView = serde_json::from_value(result(&node, "commit", &json!([2]))).unwrap();
    assert_eq!((block.block.hash, &block.block.header), (commit.header.hash(), &commit.header));
    let proof = commit.into_certified();
    assert_eq!(proof.verify(Epoch(0), &validators(), CHAIN), Ok(()));
    let status: Status = serde_json::from_value(result(&node, "status", &json!([]))).unwrap();
    assert_eq!((status.block_hash, status.state_root), (block.block.hash, proof.result.state_root));
    let found: TransactionAnswer =
        serde_json::from_value(result(&node, "tx", &json!([payment(1, 5000).id()]))).unwrap();
    assert_eq!(found.transaction, block.transactions[0]);
}

#[test]
fn what_is_not_there_is_not_found() {
    let node = node_with_blocks();
    let nothing = "ee".repeat(32);
    for (method, params) in [
        ("block", json!([0])),
        ("block", json!([3])),
        ("commit", json!([u64::MAX])),
        ("tx", json!([nothing])),
        ("account", json!([nothing])),
    ] {
        let error = call(&node, method, &params)["error"].clone();
        assert_eq!((reason(&error).as_str(), &error["data"]["height"]), ("not_found", &json!(2)), "{method}");
    }
    for path in ["blocks/3", "commits/0", "transactions/", "accounts/"] {
        let path = if path.ends_with('/') { format!("/v1/{path}{nothing}") } else { format!("/v1/{path}") };
        assert_eq!(get(&node, &path).refusal(), (404, "not_found".into()), "{path}");
    }
    let empty = Node::start();
    assert_eq!(get(&empty, "/v1/blocks/latest").refusal(), (404, "not_found".into()));
    assert_eq!(get(&empty, "/v1/status").json()["block_hash"], json!(CHAIN));
}

#[test]
fn health_says_what_the_node_is_doing() {
    let node = Node::start();
    let health = get(&node, "/v1/health").json();
    assert_eq!((&health["status"], &health["reason"]), (&json!("ok"), &Value::Null));
    assert_eq!(
        (&health["present"], &health["quorum"], &health["absent"]),
        (&json!(4), &json!(3), &json!([]))
    );
    assert_eq!(get(&node, "/readyz").status, 200);
    let network = quorate_types::PublicKey([5; 32]);
    let peers = vec![PeerView { network, validator: None, said: None }; 3];
    node.status.send_replace(NodeStatus { catching_up: true, peers, ..healthy() });
    let health = get(&node, "/v1/health");
    assert_eq!((health.status, &health.json()["status"]), (200, &json!("catching_up")));
    assert_eq!(get(&node, "/v1/status").json()["peers"], 3);
    let halted = Some("the disk is full".to_owned());
    node.status.send_replace(NodeStatus { halted, ..healthy() });
    let health = get(&node, "/v1/health");
    assert!(health.json()["reason"].as_str().unwrap().contains("the disk is full"));
    let ready = get(&node, "/readyz");
    assert_eq!((ready.status, ready.text.as_str()), (503, "the node has halted: the disk is full\n"));
    assert_eq!((get(&node, "/livez").status, get(&node, "/readyz?min_pears=1").status), (200, 400));
    assert_eq!(result(&node, "health", &Value::Null)["status"], "halted");
}

#[test]
fn searches_go_from_page_to_page_and_from_place_to_place() {
    let first: Vec<_> = (0..120).map(|nonce| payment(nonce, 1)).collect();
    let node = Node::with_block(|_| {}, first);
    for nonce in 120..123 {
        result(&node, "broadcast_tx_commit", &json!([hex::encode(payment(nonce, 1).bytes())]));
    }
    let places = |found: &Value| {
        let one = |one: &Value| format!("{}.{}", one["height"], one["index"]);
        found["transactions"].as_array().unwrap().iter().map(one).collect::<Vec<_>>()
    };
    for query in [String::new(), format!("account = {}", bob()), "type = 'transferred'".to_owned()] {
        let search = |more: Value| {
            let mut params = json!({ "query": query });
            params.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
            result(&node, "tx_search", &params)
        };
        let all = search(json!({ "per_page": 1000 }));
        assert_eq!((places(&all).len(), &all["next"]), (100, &json!("1.23")), "at most so many: {query}");
        assert_eq!(places(&all)[..4], ["4.0", "3.0", "2.0", "1.119"]);
        let rest = search(json!({ "before": all["next"], "per_page": 100 }));
        assert_eq!((places(&rest).len(), &rest["next"]), (23, &Value::Null), "{query}");
        assert_eq!(places(&search(json!({ "page": 2, "per_page": 2 }))), ["2.0", "1.119"]);
    }
    let none = get(&node, "/v1/transactions?query=status%20%3D%20failed");
    assert_eq!((none.status, none.json()["transactions"].as_array().unwrap().len()), (200, 0));
    let blocks = get(&node, "/v1/block_search?query=type%3Dtransferred&per_page=2").json();
    assert_eq!((blocks["blocks"][1]["header"]["height"].clone(), &blocks["next"]), (json!(3), &json!("3.0")));
    let chain = get(&node, "/v1/blocks?min_height=2&max_height=3").json();
    assert_eq!((chain["blocks"].as_array().unwrap().len(), &chain["next"]), (2, &Value::Null));
}

#[test]
fn what_is_final_is_kept_by_whoever_has_it() {
    let node = node_with_blocks();
    let url = node.url("/v1/blocks/1");
    let first = get(&node, "/v1/blocks/1");
    let again = ureq::get(&url).header("if-none-match", first.header("etag")).call().unwrap();
    assert_eq!(again.status(), 304);
    assert_eq!(get(&node, "/v1/blocks/latest").header("etag"), "");
}

#[test]
fn a_read_waits_for_a_height_and_refuses_what_is_old() {
    let node = Node::with(|config| config.check_timeout = std::time::Duration::from_millis(200));
    result(&node, "broadcast_tx_commit", &json!([hex::encode(payment(0, 1).bytes())]));
    let ask = |more: &str| get(&node, &format!("/v1/accounts/{}?{more}", alice()));
    assert_eq!(ask("min_height=1").json()["height"], 1);
    assert_eq!(ask("min_height=2").refusal(), (412, "behind".into()));
    // The fixture's blocks are of last year.
    assert_eq!(ask("max_age_ms=1000").refusal(), (412, "stale".into()));
    assert_eq!(ask("height=0").json()["nonce"], 0);
    assert_eq!(ask("height=0&prove=true").refusal(), (409, "not_provable".into()));
}
