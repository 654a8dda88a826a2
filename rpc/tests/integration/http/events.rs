//! Tests of subscriptions over server-sent events and WebSocket.

use crate::http::client::{PATIENCE, get, reason, result};
use crate::http::node::{Conduct, Node, alice, bob, payment};
use quorate_rpc::SUBSCRIPTIONS_PER_CONNECTION_MAX;
use quorate_rpc_client::{Client, ClientError, Events};
use quorate_rpc_types::search::{Cursor, Notice};
use serde_json::{Value, json};
use std::net::TcpStream;
use std::time::Duration;
use tungstenite::stream::MaybeTlsStream;
use tungstenite::{Message, WebSocket};

pub(crate) fn pay(node: &Node, nonces: std::ops::Range<u64>) {
    for nonce in nonces {
        result(node, "broadcast_tx_commit", &json!({ "tx": hex::encode(payment(nonce, 1).bytes()) }));
    }
}

fn events(node: &Node, query: &str, since: &str) -> Events {
    Events::new(&Client::new(&node.url("")).unwrap(), query, Some(since.parse().unwrap())).unwrap()
}

fn cursors(events: Events, count: usize) -> Vec<String> {
    events.take(count).map(|notice| notice.unwrap().cursor().to_string()).collect()
}

#[test]
fn a_stream_has_everything_once_and_goes_on_after_a_cursor() {
    let first: Vec<_> = (0..3).map(|nonce| payment(nonce, 1)).collect();
    let node = Node::with_block(|_| {}, first);
    pay(&node, 3..5);
    assert_eq!(cursors(events(&node, "", "0"), 5), ["1.0", "1.1", "1.2", "2.0", "3.0"]);
    assert_eq!(cursors(events(&node, "", "1.1"), 3), ["1.2", "2.0", "3.0"]);
    assert_eq!(cursors(events(&node, "", "1"), 2), ["2.0", "3.0"]);
    assert_eq!(cursors(events(&node, "type = block", "1"), 2), ["2", "3"]);
    let account = format!("account = {} AND height > 1", bob().bech32m());
    assert_eq!(cursors(events(&node, &account, "0"), 2), ["2.0", "3.0"]);
    // Later commits are pushed, also to a subscriber whose cursor is ahead of the chain.
    let waiting = events(&node, "", "3");
    let ahead = events(&node, "", "4");
    let heard = std::thread::spawn(move || [cursors(waiting, 2), cursors(ahead, 1)]);
    pay(&node, 5..7);
    assert_eq!(heard.join().unwrap(), [vec!["4.0", "5.0"], vec!["5.0"]]);
    let mut wrong = events(&node, "colour = red", "0");
    assert!(matches!(wrong.next(), Some(Err(ClientError::Rpc(error))) if error.reason() == "bad_parameters"));
}

#[test]
fn there_are_so_many_streams_and_no_more() {
    let node = Node::with(|config| config.subscriptions_max = 1);
    pay(&node, 0..1);
    let mut first = events(&node, "", "0");
    first.next().unwrap().unwrap();
    assert_eq!(get(&node, "/v1/events").refusal(), (503, "busy".into()));
    drop(first);
    // The subscription's slot is free once the node has noticed the disconnect.
    assert_eq!(cursors(events(&node, "", "0"), 1), ["1.0"]);
}

pub(crate) struct Socket(pub(crate) WebSocket<MaybeTlsStream<TcpStream>>);

impl Socket {
    pub(crate) fn open(node: &Node) -> Self {
        let (socket, _) = tungstenite::connect(format!("ws://{}/websocket", node.address)).unwrap();
        if let MaybeTlsStream::Plain(stream) = socket.get_ref() {
            stream.set_read_timeout(Some(PATIENCE)).unwrap();
        }
        Self(socket)
    }

    fn send(&mut self, id: u64, method: &str, params: &Value) {
        let request = json!({ "jsonrpc": "2.0", "id": id, "method": method, "params": params });
        self.0.send(Message::text(request.to_string())).unwrap();
    }

    pub(crate) fn next(&mut self) -> Value {
        loop {
            match self.0.read().unwrap() {
                Message::Text(text) => return serde_json::from_str(&text).unwrap(),
                Message::Ping(_) | Message::Pong(_) => {}
                other => panic!("{other}"),
            }
        }
    }

    /// Reads until the server closes the connection, and returns the close code.
    pub(crate) fn closed(&mut self) -> Option<u16> {
        loop {
            match self.0.read().unwrap() {
                Message::Close(frame) => return frame.map(|frame| frame.code.into()),
                Message::Ping(_) | Message::Pong(_) => {}
                other => panic!("{other}"),
            }
        }
    }

    pub(crate) fn ask(&mut self, method: &str, params: &Value) -> Value {
        self.send(7, method, params);
        let answer = self.next();
        assert_eq!(answer["id"], 7, "{answer}");
        answer
    }
}

#[test]
fn a_websocket_takes_calls_and_subscriptions() {
    let node = Node::start();
    pay(&node, 0..2);
    let mut socket = Socket::open(&node);
    assert_eq!(socket.ask("status", &json!({}))["result"]["height"], 2);
    let batch = r#"[{"jsonrpc":"2.0","id":1,"method":"health"},{"jsonrpc":"2.0","id":2,"method":"no"}]"#;
    socket.0.send(Message::text(batch)).unwrap();
    assert_eq!(socket.next().as_array().unwrap().len(), 2);
    let asked = json!({ "query": format!("account = {}", alice()), "since": "1" });
    let subscribed = socket.ask("subscribe", &asked);
    assert_eq!(subscribed["result"], json!({ "subscription": 1, "since": "1" }));
    let notice = socket.next();
    assert_eq!((&notice["method"], &notice["params"]["subscription"]), (&json!("subscription"), &json!(1)));
    let notice: Notice = serde_json::from_value(notice["params"]["result"].clone()).unwrap();
    assert_eq!(notice.cursor(), "2.0".parse::<Cursor>().unwrap());
    pay(&node, 2..3);
    assert_eq!(socket.next()["params"]["result"]["cursor"], "3.0");
    assert_eq!(socket.ask("unsubscribe", &json!([1]))["result"]["ended"], 1);
    pay(&node, 3..4);
    assert_eq!(reason(&socket.ask("unsubscribe", &json!([1]))["error"]), "bad_parameters", "nothing between");
    for _ in 0..SUBSCRIPTIONS_PER_CONNECTION_MAX {
        assert!(socket.ask("subscribe", &json!({}))["result"]["subscription"].is_u64());
    }
    assert_eq!(reason(&socket.ask("subscribe", &json!({}))["error"]), "too_many_subscriptions");
    let ended = socket.ask("unsubscribe_all", &json!({}));
    assert_eq!(ended["result"]["ended"], SUBSCRIPTIONS_PER_CONNECTION_MAX);
}

#[test]
fn a_websocket_has_so_many_calls_under_way_and_the_next_waits() {
    const CALLS_MAX: u64 = 16;
    let node = Node::with(|config| config.commit_timeout = Duration::from_millis(500));
    node.conduct(Conduct::Hold);
    let mut socket = Socket::open(&node);
    for nonce in 0..CALLS_MAX {
        // The fixture accepts only the next nonce, so all requests submit the same transaction.
        let tx = hex::encode(payment(0, 1).bytes());
        socket.send(nonce, "broadcast_tx_commit", &json!([tx]));
    }
    socket.send(99, "status", &json!({}));
    assert_ne!(socket.next()["id"], 99, "it waits until one of the others is answered");
    let others = (0..CALLS_MAX).map(|_| socket.next()["id"].clone()).collect::<Vec<_>>();
    assert!(others.contains(&json!(99)));
}

#[test]
fn a_message_of_a_websocket_has_the_length_of_a_body_at_most() {
    const LONGEST: usize = 1_000;
    let node = Node::with(|config| config.body_bytes_max = LONGEST);
    let request = r#"{"jsonrpc":"2.0","id":7,"method":"status"}"#;
    let padded = |length: usize| Message::text(request.to_owned() + &" ".repeat(length - request.len()));
    let mut socket = Socket::open(&node);
    socket.0.send(padded(LONGEST)).unwrap();
    assert_eq!(socket.next()["result"]["height"], 0);
    let _ = socket.0.send(padded(LONGEST + 1));
    assert!(!matches!(socket.0.read(), Ok(Message::Text(_))), "the connection ends");
}
