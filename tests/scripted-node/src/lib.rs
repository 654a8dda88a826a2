//! A mock node with real proofs, against which the command line, the relay and the SDK are tested alike.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! It serves one account, and commits each transaction at once in a block of its own. `tests/run client-bugs` checks
//! that the tests which use it detect a bug in the clients' shared logic.

#![allow(clippy::unwrap_used, clippy::panic, reason = "only tests use this crate")]

mod api;
mod chain;

pub use api::Script;
pub use chain::{FIRST_NONCE, genesis, payer};

use api::Api;
use quorate_types::Transaction;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};

/// A mock node on a loopback port. It runs until the process ends.
pub struct ScriptedNode {
    /// The URL of the node's API.
    pub url: String,
    api: Arc<Mutex<Api>>,
}

impl ScriptedNode {
    /// Starts a node of the chain of [`genesis`].
    #[must_use]
    pub fn start(script: Script) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let api = Arc::new(Mutex::new(Api::new(script)));
        let shared = Arc::clone(&api);
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let api = Arc::clone(&shared);
                std::thread::spawn(move || serve(stream, &api));
            }
        });
        Self { url, api }
    }

    /// Returns the committed transactions that clients have submitted.
    #[must_use]
    pub fn payments(&self) -> Vec<Transaction> {
        self.api.lock().unwrap().payments.clone()
    }

    /// Returns the nonces of [`Self::payments`], counted from [`FIRST_NONCE`].
    #[must_use]
    pub fn paid_nonces(&self) -> Vec<u64> {
        self.payments().iter().map(|payment| payment.body().nonce.0 - FIRST_NONCE).collect()
    }

    /// Returns the methods that were called since the last use of this function.
    #[must_use]
    pub fn take_calls(&self) -> Vec<String> {
        std::mem::take(&mut self.api.lock().unwrap().calls)
    }
}

/// Answers the POST requests on one connection, until it closes.
fn serve(mut stream: TcpStream, api: &Mutex<Api>) -> Option<()> {
    let mut reader = BufReader::new(stream.try_clone().ok()?);
    loop {
        let lines = reader.by_ref().lines().map_while(Result::ok);
        let head: Vec<_> =
            lines.take_while(|line| !line.is_empty()).map(|line| line.to_lowercase()).collect();
        let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok())?;
        let mut request = vec![0; length];
        reader.read_exact(&mut request).ok()?;
        let mut api = api.lock().unwrap();
        let body =
            if head[0].contains("/batch") { api.batch(&request) } else { api.call(&request) }.to_string();
        let response = format!("HTTP/1.1 200 OK\r\ncontent-length: {}\r\n\r\n{body}", body.len());
        stream.write_all(response.as_bytes()).ok()?;
    }
}
