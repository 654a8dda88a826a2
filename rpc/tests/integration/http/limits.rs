//! Tests of the server's limits, with oversized, excessive and malformed requests.

use crate::http::client::{PATIENCE, call, get, post, post_json, raw, reason};
use crate::http::events::Socket;
use crate::http::node::{Node, payment};
use quorate_access::{Token, Tokens};
use quorate_rpc_client::{Access, Client};
use serde_json::{Value, json};
use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};
use tungstenite::Message;

/// A timeout that no test waits for.
const NEVER: Duration = Duration::from_hours(1);

fn refusal(answer: &crate::http::client::Answer) -> (u16, String) {
    assert_eq!(answer.json()["id"], Value::Null);
    answer.refusal()
}

#[test]
fn a_body_of_100_mb_is_refused_before_it_comes() {
    // The body is never sent, so a server that waited for it would not respond.
    let node = Node::with(|config| config.request_timeout = NEVER);
    for path in ["/", "/v1/transactions"] {
        let head = format!(
            "POST {path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 104857600\r\n\r\n"
        );
        let started = Instant::now();
        let answer = raw(&node, head.as_bytes());
        assert!(answer.starts_with("HTTP/1.1 413 "), "{answer}");
        assert!(
            answer.contains("\"body_too_large\"") && answer.contains("\"max_bytes\":1048576"),
            "{answer}"
        );
        println!("timing: an oversized request to {path} was rejected after {:?}", started.elapsed());
    }
    assert_eq!(get(&node, "/v1/health").status, 200);
}

#[test]
fn who_sends_100_mb_all_the_same_is_told_why_it_failed() {
    let node = Node::start();
    let mut stream = TcpStream::connect(node.address).unwrap();
    stream.set_read_timeout(Some(PATIENCE)).unwrap();
    let head = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 104857600\r\n\r\n";
    stream.write_all(head.as_bytes()).unwrap();
    let block = vec![b' '; 1 << 16];
    let sent = (0..1600).take_while(|_| stream.write_all(&block).is_ok()).count();
    assert!(sent < 1600, "the server took all of it");
    let mut answer = Vec::new();
    // The connection may end with a reset, after the answer.
    let _ = stream.read_to_end(&mut answer);
    let answer = String::from_utf8(answer).unwrap();
    assert!(answer.starts_with("HTTP/1.1 413 ") && answer.contains("body_too_large"), "{answer}");
}

#[test]
fn a_body_of_unknown_length_is_cut_off() {
    let node = Node::with(|config| config.body_bytes_max = 1000);
    for path in ["/", "/v1/transactions"] {
        let chunk = format!("{:x}\r\n{}\r\n", 2000, " ".repeat(2000));
        let request = format!(
            "POST {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\n\
             Transfer-Encoding: chunked\r\n\r\n{chunk}0\r\n\r\n"
        );
        let answer = raw(&node, request.as_bytes());
        assert!(answer.starts_with("HTTP/1.1 413 ") && answer.contains("body_too_large"), "{answer}");
    }
}

#[test]
fn what_is_not_a_request_is_said_to_be_none() {
    let node = Node::start();
    let deep = "[".repeat(10_000);
    let deep_params = format!(
        r#"{{"jsonrpc":"2.0","id":1,"method":"block","params":{}1{}}}"#,
        "[".repeat(10_000),
        "]".repeat(10_000)
    );
    let cases = [
        ("", "parse_error"),
        ("garbage", "parse_error"),
        ("{\"jsonrpc\"", "parse_error"),
        (&*deep, "parse_error"),
        ("[]", "invalid_request"),
        ("7", "invalid_request"),
        (r#"{"method":"status"}"#, "invalid_request"),
        (r#"{"jsonrpc":"1.0","method":"status","id":null}"#, "invalid_request"),
    ];
    for (body, expected) in cases {
        let shown = &body[..body.len().min(60)];
        assert_eq!(refusal(&post_json(&node, body)), (400, expected.into()), "{shown}");
    }
    let error = post_json(&node, &deep_params).json()["error"].take();
    assert_eq!(reason(&error), "bad_parameters", "deep, but in its parameters only");
    let kept = post_json(&node, r#"{"jsonrpc":"2.0","method":7,"id":5}"#);
    assert_eq!((kept.status, &kept.json()["id"]), (400, &json!(5)), "its id comes back");
    let form = post(&node, "/", "application/x-www-form-urlencoded", b"{}");
    assert_eq!(refusal(&form), (415, "unsupported_media_type".into()));
    assert_eq!(refusal(&post(&node, "/", "application/json", b"\xff\xfe")), (400, "parse_error".into()));
}

#[test]
fn bad_parameters_and_unknown_methods() {
    let node = Node::start();
    let bad = [
        ("block", json!({ "height": -1 })),
        ("block", json!({ "height": "seven" })),
        ("block", json!({ "hight": 7 })),
        ("block", json!([1, 2])),
        ("block", json!("1")),
        ("tx", json!({})),
        ("tx", json!(["abc"])),
        ("account", json!(["AB".repeat(32)])),
        ("status", json!([1])),
        ("broadcast_tx_sync", json!([5])),
    ];
    for (method, params) in bad {
        let error = call(&node, method, &params)["error"].take();
        let code = (reason(&error), error["code"].as_i64().unwrap());
        assert_eq!(code, ("bad_parameters".into(), -32602), "{method} {params}");
    }
    let unknown = call(&node, "destroy", &json!([]))["error"].take();
    assert_eq!((reason(&unknown).as_str(), &unknown["code"]), ("unknown_method", &json!(-32601)));
    for path in ["/v1/blocks/-1", "/v1/blocks/x", "/v1/blocks/%ff", "/v1/transactions/abc", "/v1/accounts/0"]
    {
        assert_eq!(get(&node, path).refusal(), (400, "bad_parameters".into()), "{path}");
    }
    assert_eq!(get(&node, "/v1/nothing").refusal(), (404, "unknown_method".into()));
    let wrong = post(&node, "/v1/status", "application/json", b"{}");
    assert_eq!(wrong.refusal(), (405, "method_not_allowed".into()));
}

#[test]
fn batches_answer_each_call_and_have_a_limit() {
    let node = Node::start();
    let status = r#"{"jsonrpc":"2.0","id":1,"method":"status"}"#;
    let notification = r#"{"jsonrpc":"2.0","method":"status"}"#;
    let answer =
        post_json(&node, &format!(r#"[{status},{notification},3,{{"jsonrpc":"2.0","id":2,"method":"no"}}]"#));
    let answers = answer.json();
    assert_eq!((answer.status, answers.as_array().unwrap().len()), (200, 3));
    assert_eq!(answers[0]["result"]["height"], 0);
    assert_eq!(
        [reason(&answers[1]["error"]), reason(&answers[2]["error"])],
        ["invalid_request", "unknown_method"]
    );
    let silent = post_json(&node, &format!("[{notification}]"));
    assert_eq!((silent.status, silent.text.as_str()), (204, ""));
    assert_eq!(post_json(&node, notification).status, 204);
    assert_eq!(post_json(&node, &format!("[{}]", vec![status; 100].join(","))).status, 200);
    let large = post_json(&node, &format!("[{}]", vec![status; 101].join(",")));
    assert_eq!(refusal(&large), (413, "batch_too_large".into()));
    let huge = post_json(&node, &format!("[{}]", vec!["1"; 10_000].join(",")));
    assert_eq!(refusal(&huge), (413, "batch_too_large".into()));
}

#[test]
fn a_request_is_an_object_without_duplicate_fields() {
    let node = Node::start();
    let listed = post_json(&node, r#"[["2.0",1,"status",{}]]"#).json();
    assert_eq!(reason(&listed[0]["error"]), "invalid_request");
    let method = post_json(&node, r#"{"jsonrpc":"2.0","id":1,"method":"block","method":"status"}"#).json();
    assert_eq!(reason(&method["error"]), "invalid_request");
    let height = r#"{"jsonrpc":"2.0","id":1,"method":"block","params":{"height":0,"height":1}}"#;
    assert_eq!(reason(&post_json(&node, height).json()["error"]), "bad_parameters");
}

#[test]
fn answers_have_a_limit() {
    let node = Node::with(|config| config.response_bytes_max = 500);
    let status = r#"{"jsonrpc":"2.0","id":1,"method":"status"}"#;
    let error = call(&node, "validators", &json!([]))["error"].take();
    assert_eq!(reason(&error), "response_too_large");
    let health = status.replace("status", "health");
    assert_eq!(post_json(&node, &format!("[{health},{health}]")).status, 200);
    let batch = post_json(&node, &format!("[{}]", vec![health.as_str(); 20].join(",")));
    assert_eq!(refusal(&batch), (413, "response_too_large".into()));
}

#[test]
fn too_many_requests_at_once_are_told_to_come_back() {
    let node = Node::with(|config| config.requests_max = 0);
    let answer = get(&node, "/v1/status");
    assert_eq!((answer.refusal(), answer.header("retry-after")), ((503, "busy".into()), "1"));
}

/// A connection beyond `connections_max` is served once another one ends.
#[test]
fn a_connection_waits_for_its_place() {
    const ASK: &[u8] = b"GET /v1/health HTTP/1.1\r\nHost: localhost\r\n\r\n";
    let node = Node::with(|config| config.connections_max = 1);
    let connect = || {
        let stream = TcpStream::connect(node.address).unwrap();
        stream.set_read_timeout(Some(PATIENCE)).unwrap();
        stream
    };
    let answered = |stream: &mut TcpStream| {
        let mut answer = Vec::new();
        while !answer.ends_with(b"}") {
            let mut next = [0];
            stream.read_exact(&mut next).unwrap();
            answer.extend(next);
        }
        assert!(answer.starts_with(b"HTTP/1.1 200"), "{}", String::from_utf8_lossy(&answer));
    };
    let mut first = connect();
    let mut second = connect();
    first.write_all(ASK).unwrap();
    answered(&mut first);
    second.write_all(ASK).unwrap();
    // A second that is served would be so while the first is, again and again.
    for _ in 0..100 {
        first.write_all(ASK).unwrap();
        answered(&mut first);
    }
    second.set_nonblocking(true).unwrap();
    assert_eq!(second.read(&mut [0]).unwrap_err().kind(), std::io::ErrorKind::WouldBlock);
    second.set_nonblocking(false).unwrap();
    drop(first);
    answered(&mut second);
}

/// With `reads_max` set to 0, a ledger read never gets a permit, so its request times out.
#[test]
fn a_read_waits_for_its_turn() {
    let node = Node::with(|config| {
        config.reads_max = 0;
        config.request_timeout = Duration::from_millis(200);
    });
    assert_eq!(get(&node, "/v1/blocks/1").refusal(), (504, "timeout".into()));
    assert_eq!(get(&node, "/v1/health").status, 200, "needs no read");
}

#[test]
fn a_slow_request_runs_out_of_time() {
    let node = Node::with(|config| {
        config.head_timeout = Duration::from_millis(200);
        config.request_timeout = Duration::from_millis(200);
    });
    let answer = raw(&node, b"POST / HTTP/1.1\r\nHost: localhost\r\n");
    assert!(!answer.contains("200 OK"), "closed while its head was still to come");
    let head = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 100\r\n\r\n{";
    let answer = raw(&node, head.as_bytes());
    assert!(answer.starts_with("HTTP/1.1 504 ") && answer.contains("\"timeout\""), "{answer}");
}

/// Opens a connection, sends a request's head, and checks how the response begins.
fn begin_request(node: &Node, head: &str, expected: &str) -> TcpStream {
    let mut stream = TcpStream::connect(node.address).unwrap();
    stream.set_read_timeout(Some(PATIENCE)).unwrap();
    stream.write_all(head.as_bytes()).unwrap();
    let mut received = vec![0; expected.len()];
    stream.read_exact(&mut received).unwrap();
    assert_eq!(String::from_utf8_lossy(&received), expected);
    stream
}

#[test]
fn stopping_finishes_what_is_under_way_and_closes_the_port() {
    let mut node = Node::with(|config| {
        config.request_timeout = NEVER;
        config.stop_timeout = NEVER;
    });
    let mut idle = begin_request(&node, "GET /v1/health HTTP/1.1\r\nHost: localhost\r\n\r\n", "HTTP/1.1 200");
    let body = json!({ "jsonrpc": "2.0", "id": 1, "method": "status" }).to_string();
    let head = format!(
        "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\
         Expect: 100-continue\r\n\r\n",
        body.len()
    );
    // The server asks for the body only when its handler has started.
    let mut under_way = begin_request(&node, &head, "HTTP/1.1 100 Continue\r\n\r\n");

    let address = node.address;
    let started = Instant::now();
    std::thread::scope(|scope| {
        scope.spawn(move || {
            idle.read_to_end(&mut Vec::new()).expect("the server closes an idle connection");
            println!("timing: an idle connection was closed {:?} after the stop", started.elapsed());
            assert!(TcpStream::connect(address).is_err(), "the port is still open");
            under_way.write_all(body.as_bytes()).unwrap();
            let mut answer = String::new();
            under_way.read_to_string(&mut answer).unwrap();
            assert!(answer.starts_with("HTTP/1.1 200 ") && answer.contains("\"result\""), "{answer}");
        });
        node.stop();
    });
}

#[test]
fn a_name_that_is_not_the_nodes_is_refused() {
    let node = Node::with(|config| {
        config.hosts = vec!["node.bank.example".to_owned()];
        config.origins = vec!["https://wallet.example".to_owned()];
    });
    let ask = |host: &str, more: &str| {
        raw(
            &node,
            format!("GET /v1/health HTTP/1.1\r\nHost: {host}\r\n{more}Connection: close\r\n\r\n").as_bytes(),
        )
    };
    assert!(ask("node.bank.example", "").starts_with("HTTP/1.1 200"));
    assert!(ask("evil.example", "").contains("host_refused"));
    assert!(ask("localhost", "Origin: https://evil.example\r\n").contains("origin_refused"));
    let wallet = ask("localhost", "Origin: https://wallet.example\r\n");
    assert!(wallet.contains("access-control-allow-origin: https://wallet.example"), "{wallet}");
}

#[test]
fn an_address_may_ask_so_often() {
    let node = Node::with(|config| config.requests_per_second = 5);
    let answers: Vec<_> = (0..20).map(|_| get(&node, "/v1/health")).collect();
    let refused = answers.iter().find(|answer| answer.status == 429).expect("a refusal");
    assert_eq!((refused.refusal().1.as_str(), refused.header("retry-after")), ("rate_limited", "1"));
    assert_eq!(answers[0].status, 200);
}

fn batch_of(calls: usize) -> String {
    json!(vec![json!({ "jsonrpc": "2.0", "id": 1, "method": "health" }); calls]).to_string()
}

#[test]
fn batches_beyond_the_rate_limit_are_delayed_and_not_rejected() {
    let node = Node::with(|config| config.requests_per_second = 50);
    let started = Instant::now();
    for calls in [60, 15] {
        let answers = post_json(&node, &batch_of(calls)).json();
        assert_eq!(answers.as_array().unwrap().iter().filter(|one| one["result"].is_object()).count(), calls);
    }
    assert!(started.elapsed() >= Duration::from_millis(500), "25 calls exceed the burst");
}

#[test]
fn websockets_from_one_address_share_the_rate_limit() {
    let node = Node::with(|config| config.requests_per_second = 50);
    let mut first = Socket::open(&node);
    let mut second = Socket::open(&node);
    let started = Instant::now();
    first.0.send(Message::text(batch_of(50))).unwrap();
    for _ in 0..25 {
        assert!(second.ask("health", &json!({}))["result"].is_object());
    }
    assert_eq!(first.next().as_array().unwrap().len(), 50);
    assert!(started.elapsed() >= Duration::from_millis(500), "25 calls exceed the burst");
}

#[test]
fn who_has_a_token_may_do_what_it_is_for() {
    let tokens = [Token::new("reader", "r", true, false), Token::new("shop", "s", false, true)];
    let node = Node::with(|config| config.tokens = Tokens::new(&tokens));
    let status = |path: &str, token: Option<&str>| {
        let agent: ureq::Agent = ureq::Agent::config_builder().http_status_as_error(false).build().into();
        let ask = agent.get(node.url(path));
        let ask = match token {
            Some(token) => ask.header("authorization", format!("Bearer {token}")),
            None => ask,
        };
        ask.call().unwrap().status().as_u16()
    };
    assert_eq!(
        [None, Some("x"), Some("s"), Some("r")].map(|token| status("/v1/status", token)),
        [401, 401, 403, 200]
    );
    assert_eq!([None, Some("r")].map(|token| status("/explorer", token)), [401, 200]);
    assert_eq!(status("/livez", None), 200, "an orchestrator has none");
    // A browser asks for a password, and sends it whichever page has it send a request.
    let refused =
        ureq::get(node.url("/explorer")).config().http_status_as_error(false).build().call().unwrap();
    let ways: Vec<_> = refused.headers().get_all("www-authenticate").iter().collect();
    assert!(ways.len() == 2 && ways[0].to_str().unwrap().starts_with("Basic "), "{ways:?}");
    let with_password = |origin: String| {
        let ask = ureq::get(node.url("/explorer"))
            .header("authorization", "Basic YW5uOnI=")
            .header("origin", origin);
        ask.config().http_status_as_error(false).build().call().unwrap().status().as_u16()
    };
    assert_eq!([node.url(""), "http://localhost:1".to_owned()].map(with_password), [200, 403]);
    let client = |token: &str| {
        let access = Access { token: Some(token.to_owned()), ..Access::default() };
        Client::with_access(&node.url(""), access).unwrap()
    };
    assert_eq!(client("r").broadcast_tx_sync(&payment(0, 1)).unwrap_err().reason(), Some("forbidden"));
    client("s").broadcast_tx_commit(&payment(0, 1)).unwrap();
}

#[test]
fn deep_nesting_is_no_request() {
    let node = Node::start();
    let deep = "[".repeat(10_000) + &"]".repeat(10_000);
    // A batch of one that is no request.
    let answer = post_json(&node, &deep).json();
    assert!(["parse_error", "invalid_request"].contains(&reason(&answer[0]["error"]).as_str()), "{answer}");
    let params = format!(r#"{{"jsonrpc":"2.0","id":1,"method":"block","params":{deep}}}"#);
    assert_eq!(reason(&post_json(&node, &params).json()["error"]), "bad_parameters");
    assert_eq!(get(&node, "/v1/health").status, 200);
}

/// The responses to a client that does not read fill the socket buffers. The node then waits for that client
/// only for a limited time.
#[test]
fn who_does_not_read_is_dropped_and_keeps_nobody_waiting() {
    let node = Node::with(|config| {
        config.write_timeout = Duration::from_millis(300);
        config.connections_max = 2;
    });
    let genesis = "GET /explorer/style.css HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(4_000);
    let mut deaf = TcpStream::connect(node.address).unwrap();
    deaf.set_write_timeout(Some(PATIENCE)).unwrap();
    // Cut off while it still asks, or after.
    let _ = deaf.write_all(genesis.as_bytes());
    let closed = (0..PATIENCE.as_secs() * 10).any(|_| {
        std::thread::sleep(Duration::from_millis(100));
        assert_eq!(get(&node, "/v1/health").status, 200);
        deaf.write_all(b"x").is_err()
    });
    assert!(closed, "it still has its place");
}

#[test]
fn the_operator_has_a_door_of_his_own() {
    let tokens = Tokens::new(&[Token::new("operator", "o", true, true)]);
    let node = Node::for_operator(|config| config.tokens = tokens);
    let agent: ureq::Agent = ureq::Agent::config_builder().http_status_as_error(false).build().into();
    let get = |path: &str| {
        let mut answer = agent.get(node.url(path)).header("authorization", "Bearer o").call().unwrap();
        (answer.status().as_u16(), answer.body_mut().read_to_string().unwrap())
    };
    assert_eq!(get("/v1/dump_consensus_state"), (200, "everything".to_owned()));
    assert!(get("/v1/peers").1.contains("\"peers\":[]"));
    let log = agent.post(node.url("/v1/log")).header("authorization", "Bearer o").send("info,quorate=debug");
    assert_eq!(log.unwrap().status(), 200);
    assert_eq!(get("/v1/status").0, 404, "what clients ask is elsewhere");
    assert_eq!(agent.get(node.url("/v1/dump_consensus_state")).call().unwrap().status(), 401);
}

/// Several clients each request megabytes of responses and read none of them. Clients that do read are still
/// served.
#[test]
fn answers_that_nobody_reads_have_so_many_bytes() {
    let node = Node::start();
    let discover = r#"{"jsonrpc":"2.0","id":1,"method":"rpc.discover"}"#;
    let long = format!("[{}]", vec![discover; 25].join(","));
    let bytes = post_json(&node, &long).text.len();
    assert!(bytes > 4 << 20, "{bytes}");
    let request = format!(
        "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{long}",
        long.len()
    );
    let ask = |_| {
        let mut stream = TcpStream::connect(node.address).unwrap();
        stream.set_read_timeout(Some(PATIENCE)).unwrap();
        stream.write_all(request.as_bytes()).unwrap();
        // The answer has begun: its room is taken, or was refused.
        let mut status = [0; 12];
        stream.read_exact(&mut status).unwrap();
        (String::from_utf8(status.to_vec()).unwrap(), stream)
    };
    let deaf: Vec<_> = (0..24).map(ask).collect();
    let served = deaf.iter().filter(|(status, _)| status.ends_with("200")).count();
    // Half of the room is for one address.
    assert!(served >= 1 && served * bytes <= 32 << 20, "{served} of {bytes} bytes");
    assert!(deaf.iter().all(|(status, _)| status.ends_with("200") || status.ends_with("503")));
    assert_eq!(get(&node, "/v1/status").status, 200, "others notice nothing");
    drop(deaf);
    while post_json(&node, &long).status != 200 {}
}

#[test]
fn a_connection_that_asks_for_nothing_makes_room() {
    let node = Node::with(|config| config.connections_max = 3);
    let idle: Vec<_> = (0..3).map(|_| TcpStream::connect(node.address).unwrap()).collect();
    assert_eq!(get(&node, "/v1/health").status, 200);
    drop(idle);
}
