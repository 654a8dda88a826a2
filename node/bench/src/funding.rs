//! Gives the sending accounts the native asset.

use crate::accounts::{Accounts, native_balance};
use crate::error::BenchError;
use crate::setup::{commit, commit_steps, funding_account};
use crate::target_network::Network;
use quorate_platform::output::Output;
use quorate_types::codec::Bytes;
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::crypto::{Domain, signed_bytes};
use quorate_types::transaction::KeyWitness;
use quorate_types::{AccountId, Amount, AssetId, Instruction, Transaction, TransactionBody};
use std::sync::atomic::AtomicBool;

/// The maximum amount with which a sending account is funded, in units of the native asset. Each account pays
/// one unit per transfer and receives as much.
const FUNDS: u128 = 1_000;
/// The balance below which a sending account receives new funds before a run, unless there are very many
/// accounts.
const FUNDS_LOW: u128 = 20;
/// The minimum total balance of all sending accounts if there are very many. It is several times the capacity
/// of a mempool.
const FUNDS_LOW_TOTAL: u128 = 400_000;

/// Funds the accounts whose balance is too low, in their order, and waits for the commits.
///
/// # Errors
/// Fails if a request fails, the funds are insufficient, or the chain accepts no new accounts.
pub(crate) fn fund(
    network: &Network,
    accounts: &Accounts,
    output: Output,
    stop: &AtomicBool,
) -> Result<(), BenchError> {
    let low = lowest_balance(accounts.0.len());
    let underfunded = || accounts.0.iter().filter(|account| account.balance < low);
    let count @ 1.. = underfunded().count() else { return Ok(()) };
    let mut held = native_balance(&funding_account(network)?);
    if let Some(wallet) = network.reserve.as_ref().filter(|_| share(held, count, low).is_err()) {
        let amount = 2 * FUNDS * count as u128;
        top_up(network, wallet, Amount(amount), stop)?;
        held += amount;
    }
    let amount = Amount(share(held, count, low)?);
    output.progress(&format!("funding {count} sending accounts with {amount} units each"));
    commit_steps(network, underfunded().map(|account| transfer(account.address, amount)), stop)
}

fn transfer(to: AccountId, amount: Amount) -> Instruction {
    Instruction::Transfer { to, asset: AssetId::NATIVE, amount, memo: Bytes::default() }
}

/// Pays the funding account from a devnet's wallet.
fn top_up(
    network: &Network,
    wallet: &Secp256k1Key,
    amount: Amount,
    stop: &AtomicBool,
) -> Result<(), BenchError> {
    let sender = wallet.address().account();
    let nonce = network.first_node().client.account(sender)?.nonce;
    let payment = transfer(network.funder_address(), amount);
    let signed = TransactionBody::new(network.chain, sender, nonce, vec![payment]).and_then(|body| {
        let message = signed_bytes(Domain::Transaction, network.chain, &body);
        Transaction::with_witnesses(body, vec![KeyWitness::sign_secp256k1(wallet, &message)])
    });
    commit(network, [signed], stop)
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

#[cfg(test)]
mod tests {
    use super::*;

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
