//! Simulated clients, which resubmit each transaction to one node after another until it is committed.

use super::random::Random;
use quorate_types::codec::Bytes;
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::Instruction;
use quorate_types::parameters::Parameters;
use quorate_types::rules::RULES_LATEST;
use quorate_types::state::{Account, RulesEntry, StateKey, StateReader, StateValue};
use quorate_types::transaction::TransactionBody;
use quorate_types::{
    AccountId, Amount, AssetId, ChainId, Epoch, Nonce, TimestampMs, Transaction, TransactionId,
};
use std::collections::BTreeMap;
use std::sync::OnceLock;

pub(super) const CHAIN: ChainId = ChainId([1; 32]);
/// Default and maximum number of transactions that clients submit while faults are active.
pub(super) const TRANSACTIONS: usize = 104;
/// Total number of transactions, including one that is submitted after the network has healed.
const ALL: usize = TRANSACTIONS + 1;
/// Maximum number of transactions in a block.
pub(super) const BATCH_MAX: usize = 3;
/// Number of accounts that send transactions.
const ACCOUNTS: usize = 8;
/// Number of accounts that are created by receiving a transfer.
const RECEIVERS: u8 = 4;
/// Initial balance of each sender. Some transfers exceed it and fail.
const BALANCE: u128 = 1_000;

/// Percentage of transactions that are submitted in bursts, so that several blocks are in flight.
const BURST_PERCENT: u64 = 60;
/// Interval between bursts in milliseconds.
const BURST_MS: u64 = 400;

/// Returns how many milliseconds a client waits before it tries another node. The wait is shorter after a
/// refusal.
pub(super) fn patience_ms(random: &mut Random, refused: bool) -> u64 {
    if refused { random.between(10, 60) } else { random.between(1_000, 2_000) }
}

/// Returns the time of each transaction's first submission. Some come in bursts. An account's transactions
/// mostly follow nonce order, but some overtake others.
pub(super) fn schedule(random: &mut Random, count: usize, until_ms: u64) -> Vec<u64> {
    let one = |random: &mut Random| {
        let time = random.below(until_ms);
        if random.chance(BURST_PERCENT) { time - time % BURST_MS } else { time }
    };
    let mut times: Vec<u64> = (0..count).map(|_| one(random)).collect();
    for account in 0..ACCOUNTS {
        let of = || (account..count).step_by(ACCOUNTS);
        let mut sorted: Vec<u64> = of().map(|i| times[i]).collect();
        sorted.sort_unstable();
        of().zip(sorted).for_each(|(i, time)| times[i] = time);
    }
    for _ in 0..count / 10 {
        let late = random.below((count - ACCOUNTS) as u64) as usize;
        times.swap(late, late + ACCOUNTS);
    }
    times
}

struct Made {
    transactions: Vec<Transaction>,
    places: BTreeMap<TransactionId, usize>,
}

fn key(account: usize) -> SecretKey {
    SecretKey::from_seed(&[77 + account as u8; 32])
}

fn accounts() -> &'static [AccountId] {
    static ACCOUNT_IDS: OnceLock<Vec<AccountId>> = OnceLock::new();
    ACCOUNT_IDS.get_or_init(|| (0..ACCOUNTS).map(|account| key(account).public().into()).collect())
}

/// Returns the clients' transactions, which are signed once per process and shared by all runs.
fn made() -> &'static Made {
    static MADE: OnceLock<Made> = OnceLock::new();
    MADE.get_or_init(|| {
        let transactions: Vec<_> = (0..ALL).filter_map(transaction).collect();
        assert_eq!(transactions.len(), ALL, "a transfer is small enough to sign");
        let places = transactions.iter().map(Transaction::id).zip(0..).collect();
        Made { transactions, places }
    })
}

pub(super) fn transactions() -> &'static [Transaction] {
    &made().transactions
}

/// Returns whether the transaction is one of the simulated clients' transactions.
pub(super) fn is_authentic(id: TransactionId) -> bool {
    made().places.contains_key(&id)
}

fn transaction(number: usize) -> Option<Transaction> {
    let sender = number % ACCOUNTS;
    let key = key(sender);
    let instruction = if number % 9 == 5 {
        let name = Bytes::new(vec![number as u8 % 3]).ok()?;
        let value = Bytes::new(vec![number as u8; 40]).ok()?;
        Instruction::PutData { namespace: accounts()[sender], key: name, value }
    } else {
        let to = match number % 5 {
            0 => receiver(number as u8 % RECEIVERS),
            _ => accounts()[number * 3 % ACCOUNTS],
        };
        let amount = if number % 7 == 3 { Amount(100 * BALANCE) } else { Amount(1 + number as u128) };
        Instruction::Transfer { to, asset: AssetId::NATIVE, amount, memo: Bytes::default() }
    };
    let body =
        TransactionBody::new(CHAIN, accounts()[sender], Nonce((number / ACCOUNTS) as u64), vec![instruction])
            .ok()?;
    Transaction::sign(body, CHAIN, &[&key]).ok()
}

/// Returns the key of the account that sends all validator set changes and nothing else, so its nonce equals
/// the epoch.
fn operator() -> &'static SecretKey {
    static KEY: OnceLock<SecretKey> = OnceLock::new();
    KEY.get_or_init(|| key(ACCOUNTS + usize::from(RECEIVERS)))
}

/// Signs the transaction that ends `epoch` with the given validator set change.
pub(super) fn ending(epoch: Epoch, change: Instruction) -> Option<Transaction> {
    let body = TransactionBody::new(CHAIN, operator().public().into(), Nonce(epoch.0), vec![change]).ok()?;
    Transaction::sign(body, CHAIN, &[operator()]).ok()
}

fn receiver(number: u8) -> AccountId {
    static RECEIVER_IDS: OnceLock<Vec<AccountId>> = OnceLock::new();
    let made = || (0..RECEIVERS).map(|number| key(ACCOUNTS + usize::from(number)).public().into()).collect();
    RECEIVER_IDS.get_or_init(made)[usize::from(number)]
}

/// Returns the genesis state entries, at the latest protocol version.
pub(super) fn entries(start: TimestampMs) -> BTreeMap<StateKey, StateValue> {
    let rules = StateValue::Rules(RulesEntry { version: RULES_LATEST, decided: start });
    let account = Account { balance: Amount(BALANCE), ..Account::default() };
    let entry = |id: &AccountId| (StateKey::Account(*id), StateValue::Account(account.clone()));
    let operator = entry(&operator().public().into());
    accounts().iter().map(entry).chain([operator, (StateKey::Rules, rules)]).collect()
}

pub(super) fn parameters(window: u64) -> Parameters {
    let window = u16::try_from(window).unwrap_or(u16::MAX);
    Parameters { window, block_transactions_max: BATCH_MAX as u32, ..Parameters::default() }
}

/// Returns an account's next nonce, or `None` if the account does not exist.
pub(super) fn next_nonce(state: &impl StateReader, account: AccountId) -> Option<Nonce> {
    state.account_entry(account).ok().flatten().map(|account| account.nonce)
}

/// Returns the next nonce of each sending account.
pub(super) fn nonces(state: &impl StateReader) -> BTreeMap<AccountId, Nonce> {
    accounts().iter().filter_map(|id| Some((*id, next_nonce(state, *id)?))).collect()
}

/// Returns the current and the initial sum of all balances, which must be equal (S5).
pub(super) fn balances(state: &impl StateReader) -> (u128, u128) {
    let all = accounts().iter().copied().chain((0..RECEIVERS).map(receiver));
    let held = all.filter_map(|id| state.account_entry(id).ok().flatten()).map(|account| account.balance.0);
    (held.sum(), BALANCE * ACCOUNTS as u128)
}
