//! A node that has required credentials stays closed when their files or settings are missing.

use crate::devnet::Devnet;
use crate::nodes::Node;
use crate::program::{program, succeed, wait_for, wait_until};
use crate::reload::{add_token, is_served};
use crate::seats::path;
use quorate_rpc_client::Client;
use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

/// Returns the whole response to a request with a token.
fn response(port: u16, request: &str, token: &str) -> String {
    let mut stream = wait_for("the port is open", || TcpStream::connect(("127.0.0.1", port)).ok());
    let headers = format!("host: localhost\r\nconnection: close\r\nauthorization: Bearer {token}");
    write!(stream, "{request} HTTP/1.1\r\n{headers}\r\n\r\n").unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    response
}

/// Starts a node, and waits until it reports a quorum.
fn start(home: &Path, port: u16, options: &str) -> Node {
    let options = options.split_whitespace().map(str::to_owned).collect();
    let node = Node::start_with(program(), home, options);
    wait_until("the node is ready", || response(port, "GET /readyz?quorum=true", "none").contains("200 OK"));
    node
}

#[test]
fn a_node_without_its_tokens_stays_closed_until_its_operator_opens_it() {
    let mut devnet = Devnet::start(1);
    let home = devnet.home(0);
    let port = devnet.base_port;
    let ethereum = devnet.spare_port(0);
    let record = home.join("data/requires-tokens");
    fs::write(home.join("tokens.toml"), "token = []").unwrap();
    wait_until("the node records the requirement", || record.exists());
    devnet.stop();
    fs::remove_file(home.join("tokens.toml")).unwrap();

    let mut node = start(&home, port, &format!("--rpc-open --ethereum-listen 127.0.0.1:{ethereum}"));
    let refusal = Client::new(&format!("http://127.0.0.1:{port}")).unwrap().status().unwrap_err();
    assert!(refusal.to_string().contains("restore tokens.toml"), "{refusal}");
    assert!(response(ethereum, "POST /", "none").contains("the API is closed"));
    let token = add_token(&home, "new");
    wait_until("a new token works", || is_served(port, Some(&token)));
    assert!(!response(port, "GET /v1/status", "none").contains("the API is closed"));
    node.stop();

    fs::remove_file(home.join("tokens.toml")).unwrap();
    fs::remove_file(record).unwrap();
    let _node = start(&home, port, "");
    assert!(is_served(port, None));
}

#[test]
fn a_token_that_closes_the_api_is_recorded_before_the_first_start() {
    let home = tempfile::tempdir().unwrap();
    let home = home.path();
    let data = home.join("data");
    succeed(&["token", "add", "vault", "--private", "read", "--collection", "all", "--home", &path(home)]);
    assert!(!data.exists(), "a private token leaves the API open");
    add_token(home, "app");
    assert!(data.join("requires-tokens").exists());
    assert_eq!(data.metadata().unwrap().mode() & 0o777, 0o700);
}

#[test]
fn a_restored_node_that_required_certificates_serves_no_token_without_them() {
    let mut devnet = Devnet::start(1);
    let home = devnet.home(0);
    let port = devnet.base_port;
    let admin = devnet.spare_port(0);
    devnet.stop();
    let record = home.join("data/requires-client-certificates");
    let backup = path(devnet.beside("backup"));
    fs::write(&record, "").unwrap();
    succeed(&["backup", "create", "--home", &path(&home), "--to", &backup]);
    fs::remove_file(record).unwrap();
    for part in ["data/state", "data/journal/chain"] {
        fs::remove_dir_all(home.join(part)).unwrap();
    }
    succeed(&["backup", "restore", "--home", &path(&home), "--from", &backup]);

    let token = add_token(&home, "app");
    let _node = start(&home, port, &format!("--admin-listen 127.0.0.1:{admin}"));
    assert!(response(port, "GET /v1/status", &token).contains("`tls_client_ca` is no longer set"));
    let operator = fs::read_to_string(home.join("admin.token")).unwrap();
    assert!(response(admin, "GET /v1/peers", operator.trim()).contains("`tls_client_ca` is no longer set"));
}
