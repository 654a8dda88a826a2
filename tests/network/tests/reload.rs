//! Changes of API tokens and admitted peers that take effect while the node runs.

use crate::devnet::Devnet;
use crate::health_reports::new_observer;
use crate::nodes::Node;
use crate::program::{DEADLINE, succeed, wait_until};
use crate::seats::path;
use quorate_rpc_client::{Access, Client};
use serde_json::Value;
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;

/// Returns whether the node on this port serves a client with this token.
pub(crate) fn is_served(port: u16, token: Option<&str>) -> bool {
    let access = Access { token: token.map(str::to_owned), ..Access::default() };
    match Client::with_access(&format!("http://127.0.0.1:{port}"), access).unwrap().status() {
        Ok(_) => true,
        Err(error) if error.reason().is_some() => false,
        Err(error) => panic!("{error}"),
    }
}

pub(crate) fn add_token(home: &Path, name: &str) -> String {
    succeed(&["token", "add", name, "--read", "--home", &path(home)]).trim().to_owned()
}

/// Sends a request, and returns the connection once the response has begun with the expected status.
fn open(port: u16, request: &str, token: &str, status: &str) -> BufReader<TcpStream> {
    let mut stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
    stream.set_read_timeout(Some(DEADLINE)).unwrap();
    write!(stream, "{request}\r\nhost: localhost\r\nauthorization: Bearer {token}\r\n\r\n").unwrap();
    let mut stream = BufReader::new(stream);
    let mut line = String::new();
    stream.read_line(&mut line).unwrap();
    assert!(line.contains(status), "{line}");
    stream
}

pub(crate) fn wait_for_log(home: &Path, words: &str) {
    wait_until(words, || fs::read_to_string(home.join("node.log")).unwrap().contains(words));
}

#[test]
fn tokens_are_added_and_revoked_and_a_broken_file_suspends_them() {
    let devnet = Devnet::start(1);
    let home = devnet.home(0);
    let port = devnet.base_port;
    let kept = add_token(&home, "kept");
    let revoked = add_token(&home, "revoked");
    wait_until("tokens are required", || !is_served(port, None) && is_served(port, Some(&revoked)));

    let upgrade = "GET /websocket HTTP/1.1\r\nconnection: upgrade\r\nupgrade: websocket\r\n\
                   sec-websocket-version: 13\r\nsec-websocket-key: AAAAAAAAAAAAAAAAAAAAAA==";
    let mut socket = open(port, upgrade, &revoked, "101");
    let events = open(port, "GET /v1/events HTTP/1.1\r\nconnection: close", &revoked, "200");
    succeed(&["token", "remove", "revoked", "--home", &path(&home)]);
    wait_until("the token is revoked", || !is_served(port, Some(&revoked)));
    let mut lines = events.lines();
    wait_until("the event stream ends", || lines.next().transpose().unwrap().is_none());
    let mut frames = Vec::new();
    socket.read_to_end(&mut frames).unwrap();
    assert!(String::from_utf8_lossy(&frames).contains("revoked"));

    let valid = fs::read_to_string(home.join("tokens.toml")).unwrap();
    fs::write(home.join("tokens.toml"), "[[token]]\nname = \"ke").unwrap();
    wait_until("the tokens are suspended", || !is_served(port, Some(&kept)));
    let refusal = Client::new(&format!("http://127.0.0.1:{port}")).unwrap().health().unwrap_err();
    assert!(refusal.to_string().contains("tokens.toml has become invalid"), "{refusal}");
    fs::write(home.join("tokens.toml"), valid).unwrap();
    wait_until("the token works again", || is_served(port, Some(&kept)));
}

#[test]
fn a_broken_token_file_degrades_the_health() {
    let devnet = Devnet::start(1);
    fs::write(devnet.home(0).join("tokens.toml"), "[[token").unwrap();
    wait_until("the health report names the file", || {
        let health = devnet.node(0).health().unwrap();
        health.status.name() == "degraded" && health.notes.iter().any(|note| note.contains("tokens.toml"))
    });
}

#[test]
fn a_token_shows_its_last_use_and_is_refused_once_it_has_expired() {
    let devnet = Devnet::start(1);
    let home = devnet.home(0);
    let port = devnet.base_port;
    add_token(&home, "unused");
    let token =
        succeed(&["token", "add", "app", "--read", "--expires", "4000-01-01", "--home", &path(&home)]);
    let token = token.trim();
    wait_until("tokens are required", || !is_served(port, None) && is_served(port, Some(token)));
    let listed = |index: usize| {
        let list = succeed(&["token", "list", "--json", "--home", &path(&home)]);
        serde_json::from_str::<Value>(&list).unwrap()["tokens"][index].take()
    };
    wait_until("the use is recorded", || listed(1)["last_used"].is_string());
    assert!(listed(0)["last_used"].is_null());

    let mut lines = open(port, "GET /v1/events HTTP/1.1\r\nconnection: close", token, "200").lines();
    let text = fs::read_to_string(home.join("tokens.toml")).unwrap();
    fs::write(home.join("tokens.toml"), text.replace("4000-01-01", "2000-01-01")).unwrap();
    wait_until("the token has expired", || !is_served(port, Some(token)));
    wait_until("the event stream ends", || lines.next().transpose().unwrap().is_none());
    let list = succeed(&["token", "list", "--home", &path(&home)]);
    assert!(list.contains("app  read  expired 2000-01-01T00:00:00Z  last used 2"), "{list}");
}

/// Checks that the observer on the ports of index 1 gets earlier and later blocks, forwards a payment, and does not vote.
fn check_observer_follows(devnet: &Devnet) {
    let mut chain = devnet.chain();
    let mut wallets = devnet.wallets();
    chain.nodes.push(devnet.node(1));
    chain.wait_for_agreement();
    let receiver = wallets[1].address();
    wallets[0].ask_nonce(&chain.nodes[1]);
    chain.transfer(1, &mut wallets[0], receiver, 1);
    chain.check_all_blocks();
    let status = chain.status(1);
    assert_eq!((status.validator, status.voting), (None, false));
}

#[test]
fn an_observer_is_admitted_and_removed_by_the_setting_and_by_a_file() {
    let devnet = Devnet::start(1);
    let home = devnet.home(0);
    let observer = devnet.beside("observer");
    let key = new_observer(&devnet, "observer");
    let p2p = devnet.spare_port(1);
    devnet.furnish(&observer, 1, "");
    devnet.pay();
    let _observer = Node::start(&observer);
    let wait_for_peers = |count| {
        wait_until(&format!("{count} peers"), || devnet.node(0).status().unwrap().peers == count);
    };

    let config = fs::read_to_string(home.join("config.toml")).unwrap();
    fs::write(home.join("config.toml"), format!("peers = ['{key}']\n{config}")).unwrap();
    wait_for_peers(1);
    check_observer_follows(&devnet);
    fs::write(home.join("config.toml"), "peers = ['").unwrap();
    wait_for_log(&home, "cannot reload the file");
    assert_eq!(devnet.node(0).status().unwrap().peers, 1);
    fs::write(home.join("config.toml"), config).unwrap();
    wait_for_peers(0);

    fs::create_dir_all(home.join("peers")).unwrap();
    fs::write(home.join("peers/auditor.peer"), format!("{key}@127.0.0.1:{p2p}\n")).unwrap();
    wait_for_peers(1);
    fs::remove_file(home.join("peers/auditor.peer")).unwrap();
    wait_for_peers(0);
}
