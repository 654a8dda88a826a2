//! Opens many event streams to one node and commits transfers. Reports when the last subscriber received each
//! event, and the node's resource use.
//!
//! `measure subscribers --network .quorate/devnet --count 1000`

use quorate_genesis::{KeyFile, KeyKind};
use quorate_rpc_client::Client;
use quorate_types::codec::Bytes;
use quorate_types::instruction::Instruction;
use quorate_types::{Amount, AssetId, Transaction, TransactionBody};
use serde_json::Value;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::sync::mpsc;
use std::time::Instant;

#[derive(clap::Args)]
pub(crate) struct Arguments {
    /// Directory of a running devnet.
    #[arg(long)]
    network: PathBuf,
    /// Number of event streams to open.
    #[arg(long, default_value_t = 1_000)]
    count: usize,
    /// Number of transfers, which are sent one at a time.
    #[arg(long, default_value_t = 20)]
    transfers: usize,
}

/// Returns the memory use of a process in MiB.
fn memory(pid: u64) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
    let line = status.lines().find(|line| line.starts_with("VmRSS:")).unwrap();
    line.split_whitespace().nth(1).unwrap().parse::<u64>().unwrap() / 1024
}

pub(crate) fn run(args: &Arguments) {
    let manifest = std::fs::read_to_string(args.network.join("devnet.json")).unwrap();
    let manifest: Value = serde_json::from_str(&manifest).unwrap();
    let url = manifest["validators"][0]["rpc"].as_str().unwrap();
    let pid = manifest["validators"][0]["pid"].as_u64().unwrap();
    let node = Client::new(url).unwrap();
    let before = memory(pid);
    let host = url.trim_start_matches("http://").to_owned();
    let (heard, told) = mpsc::channel();
    for _ in 0..args.count {
        let heard = heard.clone();
        let host = host.clone();
        let thread = std::thread::Builder::new().stack_size(64 * 1024);
        let follow = move || {
            let mut stream = TcpStream::connect(&host).unwrap();
            write!(stream, "GET /v1/events HTTP/1.1\r\nHost: {host}\r\n\r\n").unwrap();
            for line in BufReader::with_capacity(2_048, stream).lines() {
                let Ok(line) = line else { return };
                // The first line shows that the stream is established.
                if (line.starts_with("event:") || line.starts_with(": quorate"))
                    && heard.send(Instant::now()).is_err()
                {
                    return;
                }
            }
        };
        thread.spawn(follow).unwrap();
    }
    let standing = told.iter().take(args.count).count();
    assert_eq!(standing, args.count);
    println!("{} streams; the node has {} MiB, {before} MiB before", args.count, memory(pid));
    let key =
        KeyFile::load(&args.network.join("accounts/demo-1.json"), KeyKind::Account).unwrap().into_secret();
    let chain = node.status().unwrap().chain_id;
    let account = key.public().into();
    let mut nonce = node.account(account).unwrap().nonce;
    let mut delays = Vec::new();
    for _ in 0..args.transfers {
        let transfer = Instruction::Transfer {
            to: account,
            asset: AssetId::NATIVE,
            amount: Amount(1),
            memo: Bytes::default(),
        };
        let body = TransactionBody::new(chain, account, nonce, vec![transfer]).unwrap();
        nonce = nonce.next();
        node.broadcast_tx_commit(&Transaction::sign(body, chain, &[&key]).unwrap()).unwrap();
        let committed = Instant::now();
        let last = (0..args.count).map(|_| told.recv().unwrap()).max().unwrap();
        delays.push(last.saturating_duration_since(committed));
    }
    delays.sort_unstable();
    println!(
        "the last subscriber hears of a commit {:.1} ms (median) to {:.1} ms after the sender; {} MiB",
        delays[delays.len() / 2].as_secs_f64() * 1e3,
        delays[delays.len() - 1].as_secs_f64() * 1e3,
        memory(pid)
    );
}
