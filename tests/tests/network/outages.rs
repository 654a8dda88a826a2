//! Measures how soon all four validators vote again after they are killed under load, while they make state snapshots
//! and prune. `QUORATE_OUTAGES` sets the number of outages, and `QUORATE_OUTAGE_RATE` the transfers per second.

use crate::chain::Chain;
use crate::devnet::Devnet;
use crate::nodes::Node;
use crate::program::{command, wait_until};
use quorate_rpc_client::types::node::Status;
use quorate_rpc_client::types::sync::SyncOf;
use std::process::{Child, Stdio};
use std::time::{Duration, Instant};

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |text| text.parse().unwrap())
}

/// A running `quorate bench` process, which is killed on drop.
struct Bench(Child);

impl Drop for Bench {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// Runs a load for `lasts`, and returns the load process and each node's latest status. A tip's hash covers
/// everything that was acknowledged before it.
fn load(devnet: &Devnet, chain: &Chain, rate: u64, lasts: Duration) -> (Bench, Vec<Status>) {
    let (mut bench, from) = (command(), chain.wait_for_agreement().height.0);
    bench.arg("bench").arg("--network").arg(devnet.dir()).args([
        "--rate",
        &rate.to_string(),
        "--accounts",
        &(rate / 10).to_string(),
    ]);
    let bench = Bench(bench.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap());
    wait_until("the load has begun", || chain.status(0).height.0 > from + 20);
    std::thread::sleep(lasts);
    (bench, (0..4).map(|node| chain.status(node)).collect())
}

#[test]
#[ignore = "manual: it measures a published figure"]
fn all_are_killed_while_they_make_bases() {
    let (mut devnet, rate) = (Devnet::start(4), setting("QUORATE_OUTAGE_RATE", 50));
    devnet.configure(&format!("retain_blocks = 100\nbase_distance_bytes = {}\n", 200 * rate));
    let start = |index| Node::start(&devnet.home(index));
    let (chain, mut nodes): (_, Vec<Node>) = (devnet.chain(), (0..4).map(start).collect());
    chain.wait_until_voting();
    for round in 0..setting("QUORATE_OUTAGES", 1) {
        let (bench, told) = load(&devnet, &chain, rate, Duration::from_millis(2_000 + 137 * (round % 20)));
        nodes.iter_mut().for_each(Node::kill);
        drop(bench);
        nodes.iter_mut().for_each(Node::wait);
        let began = Instant::now();
        nodes.iter_mut().for_each(Node::start_again);
        chain.wait_until_voting();
        let up = began.elapsed();
        // The bench is funded by the first account.
        let mut wallet = devnet.wallets().remove(1);
        wallet.ask_nonce(&chain.nodes[0]);
        let to = wallet.address();
        let (height, paid) = (chain.transfer(0, &mut wallet, to, 1).height, began.elapsed());
        chain.wait_for_height(height);
        for (tip, node) in told.iter().flat_map(|tip| chain.nodes.iter().map(move |node| (tip, node))) {
            assert_eq!(
                node.block(Some(tip.height)).unwrap().block.hash,
                tip.block_hash,
                "an acknowledged block is lost"
            );
        }
        let first = chain.nodes[0].ask(&SyncOf {}).unwrap().first_block;
        println!(
            "round {round}: all vote after {up:.2?}, a payment after {paid:.2?}; blocks {first} to {height}"
        );
    }
}
