//! Clients that send transfers until the nodes are killed.

use crate::chain::Chain;
use crate::wallet::Wallet;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::block::{CommittedView, Outcome};
use quorate_types::AccountId;
use quorate_types::crypto::SecretKey;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use crate::program::wait_until;

/// Number of accounts that send concurrently.
const SENDERS: usize = 4;
/// Initial balance of each sending account.
const FUNDS: u128 = 100_000;

/// The accounts that generate the load.
pub(crate) struct Load {
    senders: Vec<Wallet>,
}

impl Load {
    /// Creates the sending accounts, and funds them from the demo accounts.
    pub(crate) fn fund(chain: &Chain, demo: &mut [Wallet]) -> Self {
        let sender = |_| Wallet::new(SecretKey::generate(), chain.genesis.chain_id());
        let senders: Vec<Wallet> = (0..SENDERS).map(sender).collect();
        for (number, sender) in senders.iter().enumerate() {
            let from = number % demo.len();
            chain.transfer(number % chain.nodes.len(), &mut demo[from], sender.address(), FUNDS);
        }
        // The first node to be asked for a sender's account must know it.
        chain.wait_for_agreement();
        Self { senders }
    }

    pub(crate) fn addresses(&self) -> Vec<AccountId> {
        self.senders.iter().map(Wallet::address).collect()
    }

    /// Runs `work` while every account pays without a pause, through each node in turn. Nodes may restart meanwhile. `work` gets
    /// a function that waits for so many more payments. Returns the latencies of all payments, in ascending order.
    pub(crate) fn during(&mut self, chain: &Chain, work: impl FnOnce(&dyn Fn(usize))) -> Vec<Duration> {
        let latencies = Mutex::new(Vec::new());
        let is_over = AtomicBool::new(false);
        let count = || latencies.lock().unwrap().len();
        let to = self.senders[0].address();
        std::thread::scope(|scope| {
            for (number, wallet) in self.senders.iter_mut().enumerate() {
                let latencies = &latencies;
                let is_over = &is_over;
                scope.spawn(move || {
                    for turn in (number..).take_while(|_| !is_over.load(Ordering::Acquire)) {
                        let began = Instant::now();
                        chain.transfer(turn % chain.nodes.len(), wallet, to, 1);
                        latencies.lock().unwrap().push(began.elapsed());
                    }
                });
            }
            let wait_for_payments = |more: usize| {
                let enough = count() + more;
                wait_until("more payments are committed", || count() >= enough);
            };
            let worked = catch_unwind(AssertUnwindSafe(|| work(&wait_for_payments)));
            is_over.store(true, Ordering::Release);
            worked.unwrap_or_else(|panic| resume_unwind(panic));
        });
        let mut latencies = latencies.into_inner().unwrap();
        latencies.sort_unstable();
        latencies
    }

    /// Sends transfers from all accounts, one at a time from each, until enough are acknowledged. Then calls
    /// `kill` while they continue. Returns all acknowledged transfers.
    pub(crate) fn run(
        &mut self,
        chain: &Chain,
        acknowledged: usize,
        kill: impl FnOnce(),
    ) -> Vec<CommittedView> {
        let done = Mutex::new(Vec::new());
        let killing = AtomicBool::new(false);
        let count = || done.lock().unwrap().len();
        let addresses = self.addresses();
        std::thread::scope(|scope| {
            for (number, wallet) in self.senders.iter_mut().enumerate() {
                let to = addresses[(number + 1) % addresses.len()];
                let node = chain.nodes[number % chain.nodes.len()].clone();
                let done = &done;
                let killing = &killing;
                scope.spawn(move || send(wallet, to, &node, done, killing));
            }
            let waited = catch_unwind(AssertUnwindSafe(|| {
                wait_until("enough transfers are acknowledged", || count() >= acknowledged);
            }));
            // The senders stop only when the nodes do, so the nodes are killed after a failure too.
            killing.store(true, Ordering::Release);
            kill();
            waited.unwrap_or_else(|panic| resume_unwind(panic));
        });
        done.into_inner().unwrap()
    }
}

fn send(
    wallet: &mut Wallet,
    to: AccountId,
    node: &Client,
    done: &Mutex<Vec<CommittedView>>,
    killing: &AtomicBool,
) {
    wallet.ask_nonce(node);
    loop {
        let transaction = wallet.transfer(to, 1);
        match node.broadcast_tx_commit(&transaction) {
            Ok(committed) => {
                assert_eq!(committed.receipt.status, Outcome::Success);
                done.lock().unwrap().push(committed);
            }
            Err(error) if killing.load(Ordering::Acquire) => {
                println!("a sender stops: {error}");
                return;
            }
            Err(error) => panic!("a transfer was not committed: {error}"),
        }
    }
}
