//! The accounts that send the benchmark's transactions. Their keys are derived from the funding account's
//! key, so later runs reuse them.

use crate::error::BenchError;
use crate::target_network::{Network, Node};
use quorate_platform::output::Output;
use quorate_rpc_client::types::state::AccountView;
use quorate_rpc_client::{Client, ClientError};
use quorate_types::codec::Bytes;
use quorate_types::crypto::SecretKey;
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::instruction::{INSTRUCTIONS_MAX, Instruction};
use quorate_types::{AccountId, Amount, AssetId, Height, Nonce, Transaction, TransactionId};
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// The maximum amount with which a sending account is funded, in units of the native asset. Each account pays
/// one unit per transfer and receives as much.
const FUNDS: u128 = 1_000;
/// The balance below which a sending account receives new funds before a run, unless there are very many
/// accounts.
const FUNDS_LOW: u128 = 20;
/// The minimum total balance of all sending accounts if there are very many. It is several times the capacity
/// of a mempool.
const FUNDS_LOW_TOTAL: u128 = 400_000;
/// The number of funding transactions that are pending at a time, because a mempool limits those of one account.
const FUNDING_BATCH: usize = 128;
/// The time without progress after which funding the sending accounts fails.
const PATIENCE: Duration = Duration::from_secs(20);
/// The number of accounts that are prepared for a run between two checks of the stop signal.
const LOOK_EVERY: usize = 64;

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
}

/// All sending accounts. Account `a` uses the connection (lane) `a % lanes`.
#[derive(Debug)]
pub(crate) struct Accounts(pub(crate) Vec<Account>);

impl Accounts {
    /// Derives the sending accounts' keys, queries their nonces and balances, and funds those whose balance
    /// is too low. The first `wallets` accounts are Ethereum wallets.
    ///
    /// # Errors
    /// Fails if a request fails, the funds are insufficient, or the chain accepts no new accounts.
    pub(crate) fn prepare(
        network: &Network,
        count: usize,
        wallets: usize,
        output: Output,
        stop: &AtomicBool,
    ) -> Result<Self, BenchError> {
        let mut accounts = Self((0..count).map(|number| derive(&network.funder, number)).collect());
        for account in accounts.0.iter_mut().take(wallets) {
            let secret = blake3::derive_key("quorate bench 2026 sending wallet", &*account.key.seed());
            account.wallet = Secp256k1Key::from_bytes(&secret);
            account.address = account.wallet.as_ref().map_or(account.address, |key| key.address().account());
        }
        output.progress(&format!("fetching the balances and nonces of {count} sending accounts"));
        let balances = accounts.ask(network, stop)?;
        let low = lowest_balance(count);
        let poor: Vec<_> = accounts.0.iter().zip(&balances).filter(|(_, held)| **held < low).collect();
        let poor: Vec<AccountId> = poor.into_iter().map(|(account, _)| account.address).collect();
        if !poor.is_empty() {
            fund(network, &poor, low, output, stop)?;
            accounts.ask(network, stop)?;
        }
        Ok(accounts)
    }

    /// Refreshes every account's nonce from the nodes, and returns the balances of the native asset.
    ///
    /// # Errors
    /// Fails if a request to a node fails.
    pub(crate) fn ask(&mut self, network: &Network, stop: &AtomicBool) -> Result<Vec<u128>, BenchError> {
        let each = self.0.len().div_ceil(network.nodes.len()).max(1);
        let parts = self.0.chunks_mut(each).zip(&network.nodes);
        std::thread::scope(|scope| {
            let asking: Vec<_> =
                parts.map(|(part, node)| scope.spawn(move || ask(part, node, stop))).collect();
            let mut balances = Vec::new();
            for part in asking {
                balances.extend(part.join().map_err(|_| {
                    BenchError::Invalid("a thread panicked while it fetched the sending accounts".into())
                })??);
            }
            Ok(balances)
        })
    }
}

fn ask(part: &mut [Account], node: &Node, stop: &AtomicBool) -> Result<Vec<u128>, BenchError> {
    let mut balances = Vec::with_capacity(part.len());
    for (number, account) in part.iter_mut().enumerate() {
        if number % LOOK_EVERY == 0 && stop.load(Ordering::Relaxed) {
            return Err(stopped());
        }
        match patiently(stop, || node.client.account(account.address)) {
            Ok(found) => {
                account.nonce = found.nonce;
                let native = found.balances.iter().find(|balance| balance.asset == AssetId::NATIVE);
                balances.push(native.map_or(0, |balance| balance.amount.0));
            }
            Err(error) if error.reason() == Some("not_found") => balances.push(0),
            Err(error) => return Err(error.into()),
        }
    }
    Ok(balances)
}

fn stopped() -> BenchError {
    BenchError::Invalid("the benchmark was stopped before it sent any load".to_owned())
}

fn derive(funder: &SecretKey, number: usize) -> Account {
    let material = [&funder.seed()[..], &(number as u64).to_le_bytes()].concat();
    let key = SecretKey::from_seed(&blake3::derive_key("quorate bench 2026 sending account", &material));
    Account { address: key.public().into(), key, wallet: None, nonce: Nonce::ZERO }
}

/// Returns the balance that each of `count` accounts needs. An account pays in advance only for its own pending
/// transactions, and the more accounts there are, the fewer of them each one has.
fn lowest_balance(count: usize) -> u128 {
    (FUNDS_LOW_TOTAL / count.max(1) as u128).clamp(2, FUNDS_LOW)
}

/// Returns the amount with which each account is funded, so that the funding account keeps at least half of
/// its balance.
fn share(held: u128, count: usize, low: u128) -> Result<u128, BenchError> {
    let each = (held / 2 / count as u128).min(FUNDS);
    if each >= low {
        return Ok(each);
    }
    Err(BenchError::Invalid(format!(
        "the funding account holds {held} units, but {count} sending accounts need {}, and the benchmark \
         spends at most half of the balance. Use fewer --accounts, or another funding account",
        count as u128 * low
    )))
}

/// Funds the given sending accounts, and waits for the commits.
fn fund(
    network: &Network,
    poor: &[AccountId],
    low: u128,
    output: Output,
    stop: &AtomicBool,
) -> Result<(), BenchError> {
    let Some(node) = network.nodes.first() else { return Ok(()) };
    let found = funding_account(network, node)?;
    let held = found.balances.iter().find(|balance| balance.asset == AssetId::NATIVE);
    let amount = Amount(share(held.map_or(0, |balance| balance.amount.0), poor.len(), low)?);
    let transfer = |to: &AccountId| {
        let (to, asset, memo) = (*to, AssetId::NATIVE, Bytes::default());
        Instruction::Transfer { to, asset, amount, memo }
    };
    output.progress(&format!("funding {} sending accounts with {amount} units each", poor.len()));
    commit_steps(network, &poor.iter().map(transfer).collect::<Vec<_>>(), stop)
}

/// Returns the state of the funding account.
pub(crate) fn funding_account(network: &Network, node: &Node) -> Result<AccountView, BenchError> {
    let funder = network.funder_address();
    node.client.account(funder).map_err(|error| match error.reason() {
        Some("not_found") => BenchError::Invalid(format!(
            "the funding account {funder} does not exist on this chain. Pass the key of an existing account \
             with --key"
        )),
        _ => error.into(),
    })
}

/// Commits steps of the funding account in order, with as many per transaction as fit.
pub(crate) fn commit_steps(
    network: &Network,
    steps: &[Instruction],
    stop: &AtomicBool,
) -> Result<(), BenchError> {
    let Some(node) = network.nodes.first() else { return Ok(()) };
    let sign = patiently(stop, || node.client.signer(network.chain, &network.funder))?;
    let signed = steps.chunks(INSTRUCTIONS_MAX).map(|part| sign(part.to_vec()));
    let transactions = signed.collect::<Result<Vec<_>, _>>().map_err(|error| {
        BenchError::Invalid(format!(
            "cannot build the transaction that funds the sending accounts: {}",
            error.0
        ))
    })?;
    transactions.chunks(FUNDING_BATCH).try_for_each(|batch| commit(network, batch, stop))
}

/// Sends transactions that prepare the run, and waits until every node has committed them successfully.
pub(crate) fn commit(
    network: &Network,
    transactions: &[Transaction],
    stop: &AtomicBool,
) -> Result<(), BenchError> {
    let Some(node) = network.nodes.first() else { return Ok(()) };
    let from = node.client.status()?.height.next();
    for transaction in transactions {
        patiently(stop, || node.client.deliver(transaction, false, Duration::from_secs(1)))?;
    }
    let last = wait_for(&node.client, from, transactions.iter().map(Transaction::id).collect(), stop)?;
    wait_until_all_are_at(network, last, stop)
}

/// Retries a call after a transient error, such as a busy node or a rate limit, until `PATIENCE` has passed
/// or the run is stopped.
fn patiently<T>(stop: &AtomicBool, call: impl Fn() -> Result<T, ClientError>) -> Result<T, ClientError> {
    let deadline = Instant::now() + PATIENCE;
    loop {
        match call() {
            Err(error)
                if error.is_transient() && Instant::now() < deadline && !stop.load(Ordering::Relaxed) =>
            {
                std::thread::sleep(Duration::from_millis(100));
            }
            other => return other,
        }
    }
}

/// Waits until all the transactions are committed, and returns the last height that was seen.
fn wait_for(
    node: &Client,
    mut from: Height,
    mut waiting: BTreeSet<TransactionId>,
    stop: &AtomicBool,
) -> Result<Height, BenchError> {
    let mut deadline = Instant::now() + PATIENCE;
    while !waiting.is_empty() {
        for block in patiently(stop, || node.outcomes(from, Duration::from_secs(1))).map_err(explain)? {
            for (id, succeeded) in block.transactions {
                if waiting.remove(&id) {
                    deadline = Instant::now() + PATIENCE;
                    if !succeeded {
                        return Err(funding_failed(node, id));
                    }
                }
            }
            from = block.height.next();
        }
        if stop.load(Ordering::Relaxed) {
            return Err(stopped());
        }
        if Instant::now() >= deadline {
            return Err(BenchError::Invalid(format!(
                "no transaction that funds the sending accounts was committed for {} s. Check the network \
                 with `quorate why`",
                PATIENCE.as_secs()
            )));
        }
    }
    Ok(from.previous())
}

/// Converts a client error, and explains the case of an older node that lacks the calls that the benchmark
/// needs.
pub(crate) fn explain(error: ClientError) -> BenchError {
    match error.reason() {
        Some("unknown_method") => BenchError::Invalid(
            "the node's release is too old for this benchmark, because it does not serve GET /v1/outcomes. \
             Upgrade the node"
                .to_owned(),
        ),
        _ => error.into(),
    }
}

fn funding_failed(node: &Client, id: TransactionId) -> BenchError {
    let why = match node.tx(id) {
        Ok(info) => info.committed.receipt.error.map_or_else(String::new, |error| error.to_string()),
        Err(error) => error.to_string(),
    };
    let next = match why.as_str() {
        "unknown_receiver" => {
            ". On this chain, a transfer cannot create a new account. Run the benchmark on a network whose \
             genesis document enables the `open` parameter"
        }
        "not_permitted" => ". The erc20 workload needs a chain on which every account may create contracts",
        _ => "",
    };
    BenchError::Invalid(format!("a transaction that funds the sending accounts failed ({why}){next}"))
}

/// Waits until every node has reached `height`, because a node rejects transactions from accounts that it
/// does not know yet.
fn wait_until_all_are_at(network: &Network, height: Height, stop: &AtomicBool) -> Result<(), BenchError> {
    let deadline = Instant::now() + PATIENCE;
    for node in &network.nodes {
        while patiently(stop, || node.client.status())?.height < height {
            if stop.load(Ordering::Relaxed) {
                return Err(stopped());
            }
            if Instant::now() >= deadline {
                return Err(BenchError::Invalid(format!(
                    "the node {} did not reach height {height} within {} s. Wait until it has caught up, or \
                     list only the other nodes with --rpc",
                    node.name,
                    PATIENCE.as_secs()
                )));
            }
            std::thread::sleep(Duration::from_millis(20));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_funder_always_has_the_same_senders_and_no_two_are_one() {
        let (one, other) = (SecretKey::from_seed(&[1; 32]), SecretKey::from_seed(&[2; 32]));
        let of = |funder| (0..20).map(|number| derive(funder, number).address).collect::<BTreeSet<_>>();
        assert_eq!(of(&one), of(&one));
        assert_eq!(of(&one).union(&of(&other)).count(), 40);
    }

    #[test]
    fn half_of_the_funds_stay() {
        let share = |held, count| share(held, count, lowest_balance(count));
        assert_eq!(share(1_000_000, 200_000).unwrap(), 2, "a devnet can fund that many accounts");
        assert_eq!(share(1_000_000, 1_000).unwrap(), 500);
        assert_eq!(share(u128::MAX, 3).unwrap(), FUNDS);
        assert_eq!(share(2 * 1_000 * FUNDS_LOW, 1_000).unwrap(), FUNDS_LOW);
        let error = share(1_000, 1_000).unwrap_err().to_string();
        assert!(error.contains("--accounts"), "{error}");
    }
}
