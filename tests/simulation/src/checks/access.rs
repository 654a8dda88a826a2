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
/// One path for each part of the API that checks tokens.
const PATHS: [&str; 4] = ["/v1/status", "/metrics", "/", "/v1/events?query=height%3E0"];
/// The time limit of a request that does not leave the host.
const TIMEOUT: Duration = Duration::from_millis(200);

/// Sends a request without a token, which the node must reject. The turn selects the path.
pub(crate) fn check(node: &Node, turn: usize) {
    if tokens::token().is_none() {
        return;
    }
    let asked = now();
    let path = PATHS[turn % PATHS.len()];
    match status_of(node, path) {
        Ok(401) => count("access: rejected"),
        Ok(_) if node.has_suffered(&[Fault::TokensForgotten], asked) => count("access: forgotten"),
        Ok(200) => fail("open-api", format_args!("{} serves {path} without a token", node.name)),
        _ => return,
    }
    if let Ok(status) = status_of(node, "/livez")
        && status != 200
    {
        fail("closed-probe", format_args!("{} responds to /livez with status {status}", node.name));
    }
}

/// Sends a request without a token from the node's own host, and returns the HTTP status.
pub(crate) fn status_of(node: &Node, path: &str) -> Result<u16> {
    // An HTTP client would start threads, which the faults of that host would reach.
    let connect = |address: &str| -> Result<_> {
        let address = address.parse()?;
        Ok(on_host(&node.name, || TcpStream::connect_timeout(&address, TIMEOUT))??)
    };
    let mut stream = connect(&node.url().replace("http://", "")).or_else(|_| connect(DEFAULT_ADDRESS))?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    let request =
        format!("GET {path} HTTP/1.1\r\nHost: {}\r\nConnection: close\r\n\r\n", stream.peer_addr()?);
    stream.write_all(request.as_bytes())?;
    let mut line = String::new();
    BufReader::new(stream).read_line(&mut line)?;
    Ok(line.split(' ').nth(1).ok_or("there is no response")?.parse()?)
}
