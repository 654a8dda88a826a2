//! Tests that a subscriber receives every event exactly once, even if its node is killed.

use crate::devnet::Devnet;
use crate::program::{command, succeed, wait_until};
use quorate_rpc_client::Events;
use quorate_rpc_client::types::search::{Cursor, Notice};
use quorate_types::{Height, TransactionId};
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// Default number of transactions. `QUORATE_EVENTS` overrides it.
const EVENTS: u64 = 4_000;
/// Transactions per second.
const RATE: u64 = 1_000;
/// Index of the node that the subscriber follows and the test kills.
const FOLLOWED: usize = 1;
/// Number of events after which the subscriber reconnects from its last cursor (its position in the event
/// stream).
const ANEW_EVERY: usize = 700;

/// Subscribes to one node until the run has ended and its last event has arrived. Returns the received
/// events.
fn follow(url: &str, end: &AtomicBool, last: impl Fn() -> Cursor) -> Vec<(Cursor, TransactionId)> {
    let client = quorate_rpc_client::Client::new(url).unwrap();
    let mut heard: Vec<(Cursor, TransactionId)> = Vec::new();
    loop {
        let since = heard.last().map_or(Cursor { height: Height::ZERO, index: None }, |(cursor, _)| *cursor);
        for notice in Events::new(&client, "", Some(since)).unwrap().take(ANEW_EVERY) {
            let Notice::Transaction { cursor, transaction } = notice.unwrap() else { panic!("a block") };
            heard.push((cursor, transaction.committed.id));
            if end.load(Ordering::Relaxed) && last() == cursor {
                return heard;
            }
        }
    }
}

#[test]
fn a_subscriber_hears_everything_once_while_its_node_is_killed_again_and_again() {
    let events = std::env::var("QUORATE_EVENTS").map_or(EVENTS, |count| count.parse().unwrap());
    let mut devnet = Devnet::start(4);
    let manifest = devnet.manifest();
    let (url, other) = (manifest.validators[FOLLOWED].rpc.clone(), devnet.chain().nodes[0].clone());
    let load = ["bench", "--network", devnet.dir().to_str().unwrap(), "--accounts", "200", "--clients", "4"]
        .map(str::to_owned);
    let (rate, duration) = (RATE.to_string(), (events / RATE).to_string());
    let mut load = command()
        .args(&load)
        .args(["--rate", &rate, "--duration", &duration, "--json"])
        .stdout(Stdio::null())
        .spawn()
        .unwrap();
    let end = Arc::new(AtomicBool::new(false));
    let follower = {
        let (end, other) = (Arc::clone(&end), other.clone());
        let last = move || {
            let tip = other.block(None).unwrap();
            let count = tip.block.header.transaction_count;
            // If the last block is ever an empty heartbeat block, this test must be changed.
            Cursor { height: tip.block.header.height, index: Some(count - 1) }
        };
        std::thread::spawn(move || follow(&url, &end, last))
    };
    let (mut kills, mut again) = (0, Instant::now() + Duration::from_secs(2));
    while load.try_wait().unwrap().is_none() {
        if Instant::now() >= again {
            devnet.kill(FOLLOWED);
            std::thread::sleep(Duration::from_millis(300));
            succeed(&["devnet", "--dir", devnet.dir().to_str().unwrap(), "--restart", &FOLLOWED.to_string()]);
            kills += 1;
            // Vary the interval, so that kills hit different phases of the node's work.
            again = Instant::now() + Duration::from_millis(1_500 + 777 * (kills % 5));
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    assert!(kills > 0);
    // The load has ended and all nodes are level. One more event tells the subscriber to stop.
    let mut wallet = devnet.wallets().remove(1);
    wait_until("the chain is at rest", || {
        other.status().is_ok_and(|status| status.mempool_transactions == 0)
    });
    wallet.ask_nonce(&other);
    end.store(true, Ordering::Relaxed);
    let receiver = manifest.accounts[0].address;
    other.broadcast_tx_commit(&wallet.transfer(receiver, 1)).unwrap();
    let heard = follower.join().unwrap();

    let mut chain = Vec::new();
    let mut height = Height(1);
    loop {
        let blocks = other.outcomes(height, Duration::ZERO).unwrap();
        let Some(last) = blocks.last() else { break };
        height = last.height.next();
        for block in blocks {
            let ids = (0..).zip(&block.transactions);
            chain.extend(
                ids.map(|(index, (id, _))| (Cursor { height: block.height, index: Some(index) }, *id)),
            );
        }
    }
    println!("{} transactions, {kills} kills", chain.len());
    assert!(chain.len() as u64 > events / 2, "{}", chain.len());
    assert_eq!(heard.len(), chain.len());
    assert!(heard == chain, "the first difference: {:?}", heard.iter().zip(&chain).find(|(a, b)| a != b));
    devnet.stop();
}
