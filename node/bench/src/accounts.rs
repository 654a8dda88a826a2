//! The accounts that send the benchmark's transactions. Their keys are derived from the funding account's
//! key, so later runs reuse them.

use crate::error::BenchError;
use crate::setup::{check_running, with_retries};
use crate::target_network::{Network, Node};
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::state::{Account as AccountCall, AccountView};
use quorate_types::crypto::SecretKey;
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::{AccountId, AssetId, Nonce};
use serde::Deserialize;
use serde_json::json;
use std::sync::atomic::{AtomicBool, Ordering};

/// The number of accounts in one request, which is a node's default limit for a JSON-RPC batch.
const QUERY_BATCH: usize = 100;

/// An account that sends benchmark transactions.
#[derive(Debug)]
pub(crate) struct Account {
    /// The account's signing key.
    pub(crate) key: SecretKey,
    /// The key that signs in place of `key`, if the account is an Ethereum wallet.
    pub(crate) wallet: Option<Secp256k1Key>,
    /// The account's address.
    pub(crate) address: AccountId,
    /// The nonce of the account's next transaction.
    pub(crate) nonce: Nonce,
    /// The balance of the native asset when the account was last queried.
    pub(crate) balance: u128,
}

impl Account {
    fn derive(funder: &SecretKey, number: usize, is_wallet: bool) -> Self {
        let material = [&funder.seed()[..], &(number as u64).to_le_bytes()].concat();
        let key = SecretKey::from_seed(&blake3::derive_key("quorate bench 2026 sending account", &material));
        let secret = is_wallet.then(|| blake3::derive_key("quorate bench 2026 sending wallet", &*key.seed()));
        let wallet = secret.and_then(|secret| Secp256k1Key::from_bytes(&secret));
        let address = wallet.as_ref().map_or_else(|| key.public().into(), |key| key.address().account());
        Self { key, wallet, address, nonce: Nonce::ZERO, balance: 0 }
    }
}

/// All sending accounts. Account `a` uses the connection whose index is `a` modulo the number of connections.
#[derive(Debug)]
pub(crate) struct Accounts(pub(crate) Vec<Account>);

impl Accounts {
    /// Derives the keys of `count` accounts, on one thread per core. The first `wallets` are Ethereum wallets.
    ///
    /// # Errors
    /// Fails if the run is stopped.
    pub(crate) fn derive(
        funder: &SecretKey,
        count: usize,
        wallets: usize,
        stop: &AtomicBool,
    ) -> Result<Self, BenchError> {
        let each = count.div_ceil(std::thread::available_parallelism().map_or(1, usize::from)).max(1);
        let parts = on_threads((0..count).step_by(each), |first| {
            let numbers = (first..count).take(each).take_while(|_| !stop.load(Ordering::Relaxed));
            Ok(numbers.map(|number| Account::derive(funder, number, number < wallets)).collect::<Vec<_>>())
        })?;
        check_running(stop)?;
        Ok(Self(parts.into_iter().flatten().collect()))
    }

    /// Fetches every account's nonce and balance. The nodes share that work.
    ///
    /// # Errors
    /// Fails if a request to a node fails.
    pub(crate) fn refresh(&mut self, network: &Network, stop: &AtomicBool) -> Result<(), BenchError> {
        let each = self.0.len().div_ceil(network.nodes.len()).max(1);
        on_threads(self.0.chunks_mut(each).zip(&network.nodes), |(part, node)| {
            let mut kinds = part.chunk_by_mut(|one, next| one.wallet.is_some() == next.wallet.is_some());
            kinds.try_for_each(|accounts| refresh(accounts, node, stop))
        })
        .map(drop)
    }
}

/// Runs each job on a thread of its own, and returns the results in order.
fn on_threads<J: Send, T: Send>(
    jobs: impl Iterator<Item = J>,
    run: impl Fn(J) -> Result<T, BenchError> + Sync,
) -> Result<Vec<T>, BenchError> {
    let panicked = || BenchError::Invalid("a thread panicked while it prepared the sending accounts".into());
    std::thread::scope(|scope| {
        let threads: Vec<_> = jobs.map(|job| scope.spawn(|| run(job))).collect();
        threads.into_iter().map(|thread| thread.join().map_err(|_| panicked())?).collect()
    })
}

/// Fetches consecutive accounts of one kind. They are created in order, so none exists after a batch of missing ones.
fn refresh(accounts: &mut [Account], node: &Node, stop: &AtomicBool) -> Result<(), BenchError> {
    for batch in accounts.chunks_mut(QUERY_BATCH) {
        check_running(stop)?;
        let mut views = query_batch(batch, node).unwrap_or_default().into_iter();
        let mut does_any_exist = false;
        for account in batch {
            let view = views.next().filter(|view| view.address == account.address);
            match view.map_or_else(|| with_retries(stop, || node.client.account(account.address)), Ok) {
                Ok(view) => {
                    (account.nonce, account.balance) = (view.nonce, native_balance(&view));
                    does_any_exist = true;
                }
                Err(error) if error.reason() == Some("not_found") => {}
                Err(error) => return Err(error.into()),
            }
        }
        if !does_any_exist {
            break;
        }
    }
    Ok(())
}

/// Fetches accounts with one JSON-RPC batch. Returns `None` if any call fails, for which single calls give the reason.
fn query_batch(accounts: &[Account], node: &Node) -> Option<Vec<AccountView>> {
    #[derive(Deserialize)]
    struct Response {
        result: AccountView,
    }
    let call = |(id, account): (usize, &Account)| {
        let params = AccountCall::new(account.address);
        json!({ "jsonrpc": "2.0", "id": id, "method": AccountCall::METHOD, "params": params })
    };
    let request = serde_json::to_vec(&accounts.iter().enumerate().map(call).collect::<Vec<_>>()).ok()?;
    let (_, body) = node.client.post("/", "application/json", &request).ok()?;
    let responses: Vec<Response> = serde_json::from_slice(&body).ok()?;
    Some(responses.into_iter().map(|response| response.result).collect())
}

pub(crate) fn native_balance(account: &AccountView) -> u128 {
    let native = account.balances.iter().find(|balance| balance.asset == AssetId::NATIVE);
    native.map_or(0, |balance| balance.amount.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_rpc_client::Client;
    use quorate_scripted_node::{FIRST_NONCE, Script, ScriptedNode, payer};
    use std::collections::BTreeSet;

    #[test]
    fn existing_accounts_are_fetched_with_one_batch_and_no_single_call() {
        let scripted = ScriptedNode::start(Script::Honest);
        let node = Node { name: String::new(), client: Client::new(&scripted.url).unwrap(), process: None };
        // The scripted node has only this account.
        let address = payer().public().into();
        let mut accounts =
            [0, 1].map(|number| Account { address, ..Account::derive(&payer(), number, false) });
        refresh(&mut accounts, &node, &AtomicBool::new(false)).unwrap();
        assert_eq!(accounts.map(|account| account.nonce), [Nonce(FIRST_NONCE); 2]);
        assert_eq!(scripted.take_calls(), ["json_rpc_batch", "account", "account"]);
    }

    #[test]
    fn a_funder_always_has_the_same_senders_and_no_two_are_one() {
        let one = SecretKey::from_seed(&[1; 32]);
        let other = SecretKey::from_seed(&[2; 32]);
        let of = |funder, count| {
            let accounts = Accounts::derive(funder, count, 0, &AtomicBool::new(false)).unwrap();
            accounts.0.iter().map(|account| account.address).collect::<Vec<_>>()
        };
        assert_eq!(of(&one, 20), of(&one, 33)[..20]);
        assert_eq!(BTreeSet::from_iter([of(&one, 20), of(&other, 20)].concat()).len(), 40);
    }
}
