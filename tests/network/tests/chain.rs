//! Queries several nodes of one chain, and compares and verifies their responses.

use crate::program::wait_until;
use crate::proof::{Answer, Verifier};
use crate::wallet::Wallet;
use quorate_genesis::Genesis;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::block::{CommittedView, Outcome};
use quorate_rpc_client::types::node::Status;
use quorate_rpc_client::types::state::Account;
use quorate_types::{AccountId, Height, Transaction};
use serde_json::{Value, json};
use std::time::{Duration, Instant};

/// Time limit for a response. It is longer than a node waits for a commit.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a transfer may take to be committed, all attempts together.
const COMMIT_DEADLINE: Duration = Duration::from_secs(60);

/// A chain's genesis document and a client for each of its nodes.
pub(crate) struct Chain {
    pub(crate) genesis: Genesis,
    pub(crate) nodes: Vec<Client>,
}

/// A client of the node at this port.
pub(crate) fn client(port: u16) -> Client {
    Client::with_timeout(&format!("http://127.0.0.1:{port}"), ANSWER_TIMEOUT).unwrap()
}

impl Chain {
    pub(crate) fn status(&self, node: usize) -> Status {
        self.nodes[node].status().unwrap()
    }

    /// Waits until every node answers, votes and is connected to all others.
    pub(crate) fn wait_until_voting(&self) {
        let all = self.nodes.len();
        for (index, node) in self.nodes.iter().enumerate() {
            wait_until(&format!("node {index} votes and has {} peers", all - 1), || {
                node.status().is_ok_and(|status| status.voting && status.peers + 1 >= all)
            });
        }
    }

    /// Waits until every node is at this height.
    pub(crate) fn wait_for_height(&self, height: Height) {
        for (index, node) in self.nodes.iter().enumerate() {
            wait_until(&format!("node {index} is at height {height}"), || {
                node.status().is_ok_and(|status| status.height >= height)
            });
        }
    }

    /// Waits until all nodes have the same tip, and returns a status with that tip.
    pub(crate) fn wait_for_agreement(&self) -> Status {
        let mut tips = Vec::new();
        wait_until("all nodes are at the same height", || {
            tips = self.nodes.iter().filter_map(|node| node.status().ok()).collect();
            tips.len() == self.nodes.len() && tips.iter().all(|tip| tip.height == tips[0].height)
        });
        for tip in &tips {
            assert_eq!(tip.chain_id, self.genesis.chain_id());
            let seen = (tip.block_hash, tip.result_hash, tip.state_root);
            assert_eq!(seen, (tips[0].block_hash, tips[0].result_hash, tips[0].state_root));
        }
        tips.swap_remove(0)
    }

    /// Verifies every block of every node offline and checks that all nodes agree. Returns the first node's
    /// blocks.
    pub(crate) fn check_all_blocks(&self) -> Vec<Answer> {
        let tip = self.wait_for_agreement();
        let mut chains = self.nodes.iter().map(|node| {
            let mut verifier = Verifier::new(&self.genesis);
            let heights = (1..=tip.height.0).map(|height| verifier.next(&block(node, height)));
            heights.collect::<Vec<_>>()
        });
        let first = chains.next().unwrap();
        for other in chains {
            for (one, other) in first.iter().zip(&other) {
                let what = |block: &Answer| {
                    (
                        block.hash,
                        block.result.hash,
                        block.result.content.state_root,
                        block.transactions.clone(),
                    )
                };
                assert_eq!(what(one), what(other), "height {}", one.header.height);
            }
            assert_eq!(first.len(), other.len());
        }
        assert_eq!(first.last().map(|block| block.hash).unwrap_or(tip.block_hash), tip.block_hash);
        first
    }

    /// Submits a transfer to a node and waits for its commit, resubmitting while the outcome is unknown.
    pub(crate) fn transfer(
        &self,
        node: usize,
        from: &mut Wallet,
        to: AccountId,
        amount: u128,
    ) -> CommittedView {
        let committed = self.commit(node, &from.transfer(to, amount));
        assert_eq!((committed.receipt.status, &committed.receipt.error), (Outcome::Success, &None));
        committed
    }

    /// Submits a transaction to a node until it is committed, whether it then succeeds or fails.
    pub(crate) fn commit(&self, node: usize, transaction: &Transaction) -> CommittedView {
        let deadline = Instant::now() + COMMIT_DEADLINE;
        let committed = loop {
            match self.nodes[node].broadcast_tx_commit(transaction) {
                Ok(committed) => break committed,
                Err(error) => assert!(
                    error.is_transient() && Instant::now() < deadline,
                    "node {node} does not commit a transaction: {error}"
                ),
            }
            std::thread::sleep(Duration::from_millis(20));
        };
        assert_eq!(committed.id, transaction.id());
        committed
    }

    /// Returns the native balances that the genesis document gives to the demo accounts.
    pub(crate) fn demo_supply(&self) -> u128 {
        let demo = self.genesis.accounts().iter().filter(|account| account.name.is_some());
        demo.map(|account| account.balance.0).sum()
    }

    /// Returns the sum of the accounts' balances on one node, all read at the same height.
    pub(crate) fn sum_of_balances(&self, node: usize, accounts: &[AccountId]) -> u128 {
        let mut sum = 0;
        wait_until("all accounts were read at one height", || {
            let read = accounts.iter().map(|account| self.nodes[node].ask(&Account::new(*account)).unwrap());
            let read: Vec<_> = read.collect();
            sum =
                read.iter().flat_map(|account| &account.value.balances).map(|balance| balance.amount.0).sum();
            read.iter().all(|account| account.height == read[0].height)
        });
        sum
    }
}

/// Returns a node's complete JSON response for the block at `height`.
pub(crate) fn block(node: &Client, height: u64) -> Value {
    node.call("block", &json!({ "height": height })).unwrap()
}
