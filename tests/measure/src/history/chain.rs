//! Generates a chain without consensus. The ledger executes every transaction, but the signatures are placeholders.
//!
//! Account 0 receives 100,000 of the transfers at any size. Of the other transactions, 2 % write a data
//! entry, 1 % record a document's hash, 5 % mint an asset, and the rest are transfers with a memo between
//! random accounts.

use super::Arguments;
use quorate_ledger::fixture::{commit, next_block};
use quorate_ledger::{GenesisState, Ledger};
use quorate_types::codec::{Bytes, Text};
use quorate_types::ids::Signature;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::ReceiptStatus;
use quorate_types::state::{Account, AssetRules, Organisation, Roles, StateKey, StateValue, asset_id};
use quorate_types::validator::fixture::validator_set;
use quorate_types::{
    AccountId, Amount, AssetId, ChainId, Digest, Instruction, Nonce, OrganisationId, PublicKey, TimestampMs,
    Transaction, TransactionBody,
};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::collections::BTreeMap;
use std::time::Instant;

const CHAIN: ChainId = ChainId([7; 32]);
/// 2026-01-01 00:00:00 UTC.
pub(crate) const START_MS: u64 = 1_767_225_600_000;
pub(crate) const BLOCK_MS: u64 = 60_000;
pub(crate) const ORGANISATIONS: u64 = 200;
pub(crate) const ASSETS: u64 = 200;
pub(crate) const STATEMENT_ROWS: u64 = 100_000;
/// The account that issues the assets and writes the data entries.
pub(crate) const ISSUER: u64 = 1;

fn hash(kind: u8, number: u64) -> [u8; 32] {
    *blake3::keyed_hash(&[kind; 32], &number.to_le_bytes()).as_bytes()
}

pub(crate) fn account(number: u64) -> AccountId {
    AccountId(hash(0, number))
}

pub(crate) fn organisation(number: u64) -> OrganisationId {
    OrganisationId(hash(1, number))
}

pub(crate) fn document(number: u64) -> Digest {
    Digest(hash(2, number))
}

pub(crate) fn asset(number: u64) -> AssetId {
    asset_id(account(ISSUER), &Text::new(format!("A{number}")).unwrap())
}

pub(crate) fn genesis(accounts: u64) -> GenesisState {
    let mut entries = BTreeMap::new();
    for number in 0..ORGANISATIONS {
        let entry = Organisation::new(Text::new(format!("Bank {number}")).unwrap());
        entries.insert(StateKey::Organisation(organisation(number)), StateValue::Organisation(entry));
    }
    for number in 0..accounts {
        let roles = if number == ISSUER { Roles::ALL } else { Roles::MEMBER };
        let entry = Account::new(Some(organisation(number % ORGANISATIONS)), roles);
        let entry = Account { balance: Amount(1_000_000_000), ..entry };
        entries.insert(StateKey::Account(account(number)), StateValue::Account(entry));
    }
    GenesisState::new(CHAIN, TimestampMs(START_MS), validator_set(4), Parameters::default(), entries)
}

/// Returns the sender and the instruction of a transaction.
fn instruction(number: u64, arguments: &Arguments, random: &mut StdRng) -> (u64, Instruction) {
    let [from, to] = [(); 2].map(|()| random.random_range(1..arguments.accounts));
    let amount = Amount(random.random_range(1..1_000));
    let pay = |to| {
        let memo = Bytes::new(format!("Invoice {number}").into_bytes()).unwrap();
        (from, Instruction::Transfer { to: account(to), asset: AssetId::NATIVE, amount, memo })
    };
    let every = (arguments.transactions / STATEMENT_ROWS).max(10);
    match number % 100 {
        _ if number.is_multiple_of(every) => pay(0),
        _ if number < 2 * ASSETS => {
            let symbol = Text::new(format!("A{}", number % ASSETS)).unwrap();
            let rules = AssetRules { mint: true, burn: true, freeze: true };
            let create =
                Instruction::CreateAsset { symbol, decimals: 2, rules, supply_max: None, supply: amount };
            if number < ASSETS { (ISSUER, create) } else { pay(to) }
        }
        1 | 2 => {
            let key = Bytes::new(format!("order/{:02}/{number}", to % 100).into_bytes()).unwrap();
            let value = Bytes::new(vec![1; 64]).unwrap();
            (ISSUER, Instruction::PutData { namespace: account(ISSUER), key, value })
        }
        3 => (
            from,
            Instruction::AnchorDocument { digest: document(number), size: 1, metadata: Bytes::default() },
        ),
        4..9 => (ISSUER, Instruction::Mint { asset: asset(popular_asset(to)), to: account(to), amount }),
        _ => pay(to),
    }
}

/// Returns the number of one of the nine assets that are minted.
pub(crate) const fn popular_asset(random: u64) -> u64 {
    1 + random % 9
}

pub(crate) fn generate(ledger: &mut Ledger, arguments: &Arguments) {
    let mut random = StdRng::seed_from_u64(1);
    let mut nonces = vec![0; arguments.accounts as usize];
    let started = Instant::now();
    for height in 1..=arguments.transactions / arguments.block {
        let transaction = |number| {
            let (sender, instruction) = instruction(number, arguments, &mut random);
            let nonce = &mut nonces[sender as usize];
            let sender = account(sender);
            let body = TransactionBody::new(CHAIN, sender, Nonce(*nonce), vec![instruction]).unwrap();
            *nonce += 1;
            Transaction::with_signatures(body, vec![(PublicKey(sender.0), Signature([0; 64]))]).unwrap()
        };
        let numbers = (height - 1) * arguments.block..height * arguments.block;
        let mut block = next_block(ledger, numbers.map(transaction).collect());
        block.header.timestamp_ms = TimestampMs(START_MS + height * BLOCK_MS);
        for receipt in &commit(ledger, &block, &[0, 1, 2]).unwrap().receipts {
            assert_eq!(receipt.status, ReceiptStatus::Success);
        }
    }
    ledger.checkpoint().unwrap();
    println!("The ledger was ready after {:.1} s.", started.elapsed().as_secs_f64());
}
