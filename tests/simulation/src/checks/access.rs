//! Checks that a node which requires a token serves nobody without one, whatever has happened to its files.

use crate::Result;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now};
use crate::world::tokens;
use quorate_kernel::control::on_host;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::time::Duration;

/// The address of the API of a node that has lost its settings.
const DEFAULT_ADDRESS: &str = "127.0.0.1:26600";
/// One request for each part of the API that checks tokens. Its body is empty or a JSON-RPC call.
pub(crate) const PROBES: [(&str, &str); 5] = [
    ("/v1/status", ""),
    ("/", r#"{"jsonrpc":"2.0","id":1,"method":"status"}"#),
    ("/metrics", ""),
    ("/v1/events?query=height%3E0", ""),
    ("/explorer", ""),
];
const ETHEREUM_CALL: &str = r#"{"jsonrpc":"2.0","id":1,"method":"eth_blockNumber"}"#;
/// The time limit of a request that does not leave the host.
const TIMEOUT: Duration = Duration::from_millis(200);

/// Sends requests without a token, which the node must reject. The turn selects the path.
pub(crate) fn check(node: &Node, turn: usize) {
    if tokens::token().is_none() {
        return;
    }
    let asked = now();
    let (path, body) = PROBES[turn % PROBES.len()];
    let Ok(status) = connect_to_api(node).and_then(|stream| send(stream, path, "", body)) else { return };
    require_rejection(node, path, status, asked);
    if let Some(address) = node.setting("ethereum_listen").as_str()
        && let Ok(status) = connect(node, address).and_then(|stream| send(stream, "/", "", ETHEREUM_CALL))
    {
        require_rejection(node, "the Ethereum API", status, asked);
    }
    if let Ok(status) = status_of(node, "/livez")
        && status != 200
    {
        fail("closed-probe", format_args!("{} responds to /livez with status {status}", node.name));
    }
}

fn require_rejection(node: &Node, target: &str, status: u16, asked: Duration) {
    match status {
        401 => count(format_args!("access: rejected at {target}")),
        _ if node.has_suffered(&[Fault::TokensForgotten], asked) => count("access: forgotten"),
        ..=399 => fail("open-api", format_args!("{} serves {target} without a token", node.name)),
        _ => {}
    }
}

/// Fails if a node that has long been without its file of tokens still accepts the token.
pub(crate) fn check_suspension(node: &Node) {
    let Some(authorization) = tokens::authorization() else { return };
    let header = format!("Authorization: {authorization}\r\n");
    match connect_to_api(node).and_then(|stream| send(stream, "/v1/status", &header, "")) {
        Ok(..=399) => fail("open-api", format_args!("{} accepts a token that no file lists", node.name)),
        Ok(_) => count("access: suspended the tokens"),
        Err(_) => {}
    }
}

/// Sends a request without a token from the node's own host, and returns the HTTP status.
pub(crate) fn status_of(node: &Node, path: &str) -> Result<u16> {
    send(connect_to_api(node)?, path, "", "")
}

fn connect_to_api(node: &Node) -> Result<TcpStream> {
    connect(node, &node.url().replace("http://", "")).or_else(|_| connect(node, DEFAULT_ADDRESS))
}

/// Connects from the node's own host. An HTTP client would start threads, which the faults of that host would reach.
fn connect(node: &Node, address: &str) -> Result<TcpStream> {
    let address = address.parse()?;
    Ok(on_host(&node.name, || TcpStream::connect_timeout(&address, TIMEOUT))??)
}

/// Sends one request with further lines of headers, and returns the HTTP status.
fn send(mut stream: TcpStream, path: &str, headers: &str, body: &str) -> Result<u16> {
    stream.set_read_timeout(Some(TIMEOUT))?;
    let method = if body.is_empty() { "GET" } else { "POST" };
    let request = format!(
        "{method} {path} HTTP/1.1\r\nHost: {}\r\nConnection: close\r\n{headers}\
         Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
        stream.peer_addr()?,
        body.len()
    );
    stream.write_all(request.as_bytes())?;
    let mut line = String::new();
    BufReader::new(stream).read_line(&mut line)?;
    Ok(line.split(' ').nth(1).ok_or("there is no response")?.parse()?)
}
