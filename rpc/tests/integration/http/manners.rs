//! Tests that HTTP, JSON-RPC and WebSocket behave as clients, browsers and proxies expect.

use crate::http::client::{get, post_json, raw, reason};
use crate::http::events::{Socket, pay};
use crate::http::node::{Node, payment};
use quorate_access::{Token, Tokens};
use serde_json::{Value, json};
use std::time::Duration;
use tungstenite::{Error, Message};

#[test]
fn a_request_is_answered_whatever_its_id_and_one_without_is_done() {
    let node = Node::start();
    for id in ["7", "0", "-1", "1.5", "1e2", "18446744073709551616", "\"a\\u00e9\"", "null"] {
        let answer = post_json(&node, &format!(r#"{{"jsonrpc":"2.0","id":{id},"method":"status"}}"#));
        assert!(
            answer.status == 200 && answer.text.contains(&format!("\"id\":{id},\"result\"")),
            "{}",
            answer.text
        );
    }
    for id in ["{}", "[1]", "true"] {
        let answer = post_json(&node, &format!(r#"{{"jsonrpc":"2.0","id":{id},"method":"status"}}"#));
        assert_eq!((answer.status, &answer.json()["id"]), (400, &Value::Null), "{id}");
    }
    let tx = hex::encode(payment(0, 5).bytes());
    let sent =
        post_json(&node, &format!(r#"{{"jsonrpc":"2.0","method":"broadcast_tx_commit","params":["{tx}"]}}"#));
    assert_eq!((sent.status, sent.text.as_str()), (204, ""));
    assert_eq!(get(&node, "/v1/status").json()["height"], 1, "it is committed");
    let error = post_json(&node, r#"{"jsonrpc":"2.0","id":1,"method":"subscribe"}"#).json()["error"].take();
    assert!(reason(&error) == "unknown_method" && error["message"].as_str().unwrap().contains("/websocket"));
}

#[test]
fn a_batch_may_subscribe_and_the_answer_comes_first() {
    let node = Node::start();
    pay(&node, 0..3);
    let mut socket = Socket::open(&node);
    let batch = json!([
        { "jsonrpc": "2.0", "id": 1, "method": "subscribe", "params": { "since": 0 } },
        { "jsonrpc": "2.0", "id": 2, "method": "status" },
        { "jsonrpc": "2.0", "method": "unsubscribe", "params": [9] },
    ]);
    socket.0.send(Message::text(batch.to_string())).unwrap();
    let answers = socket.next();
    assert_eq!(
        (&answers[0]["result"], answers.as_array().unwrap().len()),
        (&json!({ "subscription": 1, "since": "0" }), 2)
    );
    let heard: Vec<_> = (0..3).map(|_| socket.next()["params"]["result"]["cursor"].clone()).collect();
    assert_eq!(heard, ["1.0", "2.0", "3.0"]);
    let ahead = socket.ask("subscribe", &json!({ "since": "9" }));
    assert_eq!(ahead["result"]["beyond_tip"], 3, "it waits, and says so");
    assert_eq!(reason(&socket.ask("subscribe", &json!({ "since": 1.5 }))["error"]), "bad_parameters");
}

#[test]
fn a_websocket_ends_as_the_standard_wants_it() {
    let node = Node::with(|config| config.body_bytes_max = 1_000);
    let mut socket = Socket::open(&node);
    socket.0.close(None).unwrap();
    assert_eq!(socket.closed(), None, "the server agrees");
    assert!(matches!(socket.0.read(), Err(Error::ConnectionClosed)));
    let mut socket = Socket::open(&node);
    socket.0.send(Message::text(" ".repeat(1_001))).unwrap();
    assert_eq!(socket.closed(), Some(1009), "with the reason");
}

#[test]
fn a_server_without_credentials_serves_a_proxy_only_if_it_is_open_to_proxies() {
    let closed = Node::start();
    let open = Node::with(|config| config.is_open_to_proxies = true);
    for header in ["x-forwarded-for: 192.0.2.1", "x-forwarded-proto: https", "forwarded: for=192.0.2.1"] {
        let ask = |node: &Node, path: &str| {
            let request =
                format!("GET {path} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n{header}\r\n\r\n");
            raw(node, request.as_bytes())
        };
        let refusal = ask(&closed, "/v1/status");
        assert!(refusal.starts_with("HTTP/1.1 401") && refusal.contains("rpc_open"), "{refusal}");
        assert!(ask(&closed, "/livez").starts_with("HTTP/1.1 200"));
        assert!(ask(&open, "/v1/status").starts_with("HTTP/1.1 200"));
    }
}

#[test]
fn refusals_say_what_http_wants_beside_them() {
    let token = Tokens::new(&[Token::new("teller", "secret", true, true)]);
    let node = Node::with(|config| config.tokens = token);
    for answer in
        [get(&node, "/v1/status"), post_json(&node, r#"{"jsonrpc":"2.0","id":1,"method":"status"}"#)]
    {
        assert!(
            answer.status == 401 && answer.header("www-authenticate").starts_with("Basic"),
            "{}",
            answer.text
        );
    }
    let node = Node::with(|config| config.requests_per_second = 1);
    get(&node, "/v1/status");
    for answer in [get(&node, "/v1/status"), post_json(&node, "{}")] {
        assert_eq!((answer.status, answer.header("retry-after")), (429, "1"));
    }
}

#[test]
fn a_request_has_one_host() {
    let node = Node::start();
    let ask = |head: &str| {
        raw(&node, format!("GET /v1/status HTTP/{head}\r\nConnection: close\r\n\r\n").as_bytes())
    };
    assert!(ask("1.1\r\nHost: localhost").starts_with("HTTP/1.1 200 "));
    assert!(ask("1.0").starts_with("HTTP/1.0 200 "), "there was no such header then");
    for head in ["1.1", "1.1\r\nHost: localhost\r\nHost: localhost"] {
        assert!(ask(head).starts_with("HTTP/1.1 400 "), "{head}");
    }
}

#[test]
fn probes_are_answered_whoever_asks_and_whatever_the_load() {
    let node = Node::with(|config| {
        (config.requests_per_second, config.requests_max) = (1, 0);
        config.tokens = Tokens::only(&[]);
    });
    for path in ["/livez", "/readyz", "/livez", "/readyz"] {
        let head = format!("GET {path} HTTP/1.1\r\nHost: rebound.example\r\nConnection: close\r\n\r\n");
        assert!(raw(&node, head.as_bytes()).starts_with("HTTP/1.1 200 "), "{path}");
    }
    assert_eq!(get(&node, "/v1/status").status, 401, "without any token nobody is served");
    node.status
        .send_modify(|status| status.validators[1..3].iter_mut().for_each(|heard| heard.present = false));
    assert_eq!(get(&node, "/readyz").status, 503, "it has no block, so it may have lost its ledger");
}

#[test]
fn a_node_without_blocks_is_not_ready_while_one_peer_has_some() {
    let node = Node::start();
    assert_eq!(get(&node, "/readyz").status, 200);
    let said = quorate_rpc_types::node::PeerSaid {
        at_ms: quorate_types::TimestampMs(1),
        height: quorate_types::Height(44),
        version: "1".to_owned(),
        round_trip_us: 900,
        clock_ahead_ms: 0,
    };
    let peer = quorate_rpc_types::node::PeerView {
        network: quorate_types::PublicKey([1; 32]),
        validator: None,
        said: Some(said),
    };
    node.status.send_modify(|status| status.peers.push(peer));
    assert_eq!(get(&node, "/readyz").status, 503);
}

#[test]
fn a_node_with_blocks_is_ready_without_a_quorum_unless_the_probe_asks_for_one() {
    let node = Node::with_block(|_| {}, vec![payment(0, 1)]);
    node.status
        .send_modify(|status| status.validators[1..3].iter_mut().for_each(|heard| heard.present = false));
    assert_eq!(get(&node, "/readyz").status, 200, "it can still be read from");
    let alone = get(&node, "/readyz?quorum=true");
    assert_eq!((alone.status, alone.header("retry-after")), (503, "1"));
    assert!(alone.text.contains("a quorum needs 3"), "{}", alone.text);
}

#[test]
fn only_what_a_hash_names_is_kept_for_ever_and_by_everybody_only_where_all_may_read() {
    let keeps = |node: &Node, path: &str| get(node, path).header("cache-control").to_owned();
    let open = Node::start();
    pay(&open, 0..1);
    let hash = get(&open, "/v1/blocks/1").json()["hash"].as_str().unwrap().to_owned();
    let by_hash = format!("/v1/blocks/by_hash/{hash}");
    assert_eq!(keeps(&open, &by_hash), "public, max-age=31536000, immutable");
    for path in ["/v1/blocks/1", "/v1/genesis", "/v1/blocks/1/header"] {
        let answer = get(&open, path);
        assert_eq!(
            answer.header("cache-control"),
            "private, no-cache",
            "{path}: a new chain has the same address"
        );
        assert!(!answer.header("etag").is_empty(), "{path}");
    }
    assert_eq!(keeps(&open, "/v1/status"), "no-cache");
    let token = Tokens::new(&[Token::new("teller", "secret", true, true)]);
    let closed = Node::with_block(|config| config.tokens = token, vec![payment(0, 1)]);
    let id = payment(0, 1).id();
    let answer = ureq::get(closed.url(&format!("/v1/transactions/{id}")))
        .header("authorization", "Bearer secret")
        .call();
    let answer = answer.unwrap();
    assert_eq!(answer.headers()["cache-control"], "private, max-age=31536000, immutable");
}

#[test]
fn a_stream_passes_proxies_and_other_sites_may_come_back_to_it() {
    let node = Node::with(|config| config.origins = vec!["https://wallet.example".to_owned()]);
    let events = ureq::get(node.url("/v1/events")).call().unwrap();
    assert_eq!(events.headers()["x-accel-buffering"], "no");
    let asked = "OPTIONS /v1/events HTTP/1.1\r\nHost: localhost\r\nOrigin: https://wallet.example\r\n\
                 Access-Control-Request-Method: GET\r\nAccess-Control-Request-Headers: last-event-id\r\nConnection: close\r\n\r\n";
    let answer = raw(&node, asked.as_bytes()).to_lowercase();
    assert!(answer.contains("access-control-allow-headers") && answer.contains("last-event-id"), "{answer}");
}

#[test]
fn an_idle_connection_outlives_that_of_a_balancer() {
    assert!(
        quorate_access::ServerConfig::new(([127, 0, 0, 1], 0).into()).head_timeout > Duration::from_secs(600)
    );
}

#[test]
fn pages_are_counted_from_one() {
    let node = Node::start();
    for path in ["transactions", "block_search", "mempool", "validators"] {
        let answer = get(&node, &format!("/v1/{path}?page=0"));
        assert!(
            answer.refusal() == (400, "bad_parameters".into()) && answer.text.contains("from 1"),
            "{path}"
        );
        assert_eq!(get(&node, &format!("/v1/{path}?page=1")).status, 200, "{path}");
    }
}

/// Checks the rule of OpenRPC's schema that the document is most likely to break, which is that objects have
/// no unknown members.
#[test]
fn the_document_of_the_methods_is_one_of_openrpc() {
    let node = Node::start();
    let document =
        post_json(&node, r#"{"jsonrpc":"2.0","id":1,"method":"rpc.discover"}"#).json()["result"].take();
    let only = |object: &Value, allowed: &[&str]| {
        let object = object.as_object().unwrap();
        assert!(object.keys().all(|name| allowed.contains(&name.as_str())), "{:?}", object.keys());
    };
    only(&document, &["openrpc", "info", "methods", "components"]);
    only(&document["info"]["license"], &["name", "url"]);
    for method in document["methods"].as_array().unwrap() {
        only(method, &["name", "summary", "paramStructure", "params", "result"]);
        only(&method["result"], &["name", "schema"]);
        method["params"]
            .as_array()
            .unwrap()
            .iter()
            .for_each(|param| only(param, &["name", "required", "schema"]));
    }
}
