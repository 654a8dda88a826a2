//! Commits the transactions that prepare a run.

use crate::error::BenchError;
use crate::target_network::Network;
use quorate_rpc_client::types::state::AccountView;
use quorate_rpc_client::{Client, ClientError};
use quorate_types::codec::DecodeError;
use quorate_types::instruction::{INSTRUCTIONS_MAX, Instruction};
use quorate_types::{Height, Transaction, TransactionId};
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// The number of transactions that are pending at a time. A block that creates many more accounts could outlast the timeout of
/// validators that share a machine.
const PENDING_MAX: usize = 64;
/// The time without progress after which the preparation fails.
const STALL_TIMEOUT: Duration = Duration::from_secs(20);

/// Fails if the user has stopped the benchmark.
pub(crate) fn check_running(stop: &AtomicBool) -> Result<(), BenchError> {
    if stop.load(Ordering::Relaxed) {
        return Err(BenchError::Invalid("the benchmark was stopped before it sent any load".to_owned()));
    }
    Ok(())
}

/// Returns the state of the funding account.
pub(crate) fn funding_account(network: &Network) -> Result<AccountView, BenchError> {
    let funder = network.funder_address();
    network.first_node().client.account(funder).map_err(|error| match error.reason() {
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
    steps: impl IntoIterator<Item = Instruction>,
    stop: &AtomicBool,
) -> Result<(), BenchError> {
    let node = network.first_node();
    let sign = with_retries(stop, || node.client.signer(network.chain, &network.funder))?;
    let mut steps = steps.into_iter().peekable();
    let signed = std::iter::from_fn(|| {
        steps.peek()?;
        Some(sign(steps.by_ref().take(INSTRUCTIONS_MAX).collect()))
    });
    commit(network, signed, stop)
}

/// Sends transactions that prepare the run, and waits until every node has committed them successfully.
pub(crate) fn commit(
    network: &Network,
    transactions: impl IntoIterator<Item = Result<Transaction, DecodeError>>,
    stop: &AtomicBool,
) -> Result<(), BenchError> {
    let node = network.first_node();
    let mut transactions = transactions.into_iter().peekable();
    while transactions.peek().is_some() {
        let from = node.client.status()?.height.next();
        let mut ids = BTreeSet::new();
        for transaction in transactions.by_ref().take(PENDING_MAX) {
            let transaction = transaction.map_err(|error| {
                BenchError::Invalid(format!("cannot build a transaction that prepares the run: {}", error.0))
            })?;
            with_retries(stop, || node.client.deliver(&transaction, false, Duration::from_secs(1)))?;
            ids.insert(transaction.id());
        }
        let last = wait_for(&node.client, from, ids, stop)?;
        wait_until_all_are_at(network, last, stop)?;
    }
    Ok(())
}

/// Retries a call after a transient error, such as a busy node or a rate limit, until `STALL_TIMEOUT` has passed
/// or the run is stopped.
pub(crate) fn with_retries<T>(
    stop: &AtomicBool,
    call: impl Fn() -> Result<T, ClientError>,
) -> Result<T, ClientError> {
    let deadline = Instant::now() + STALL_TIMEOUT;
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
    let mut deadline = Instant::now() + STALL_TIMEOUT;
    while !waiting.is_empty() {
        for block in with_retries(stop, || node.outcomes(from, Duration::from_secs(1)))? {
            for (id, succeeded) in block.transactions {
                if waiting.remove(&id) {
                    deadline = Instant::now() + STALL_TIMEOUT;
                    if !succeeded {
                        return Err(funding_failed(node, id));
                    }
                }
            }
            from = block.height.next();
        }
        check_running(stop)?;
        if Instant::now() >= deadline {
            return Err(BenchError::Invalid(format!(
                "no transaction that funds the sending accounts was committed for {} s. Check the network \
                 with `quorate why`",
                STALL_TIMEOUT.as_secs()
            )));
        }
    }
    Ok(from.previous())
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
    let deadline = Instant::now() + STALL_TIMEOUT;
    for node in &network.nodes {
        while with_retries(stop, || node.client.status())?.height < height {
            check_running(stop)?;
            if Instant::now() >= deadline {
                return Err(BenchError::Invalid(format!(
                    "the node {} did not reach height {height} within {} s. Wait until it has caught up, or \
                     list only the other nodes with --rpc",
                    node.name,
                    STALL_TIMEOUT.as_secs()
                )));
            }
            std::thread::sleep(Duration::from_millis(20));
        }
    }
    Ok(())
}
