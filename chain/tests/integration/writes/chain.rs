//! A test chain whose only account owns large data entries from genesis.

use quorate_ledger::GenesisState;
use quorate_types::codec::Bytes;
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::{DATA_VALUE_BYTES_MAX, Instruction};
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, DataEntry, StateKey, StateValue};
use quorate_types::transaction::{Transaction, TransactionBody};
use quorate_types::validator::fixture::validator_set;
use quorate_types::{AccountId, ChainId, Height, Nonce, TimestampMs};

pub(crate) const CHAIN: ChainId = ChainId([7; 32]);
/// The number of data entries (an account's key-value pairs) that one transaction transfers.
pub(crate) const GIVEN: u16 = 64;

pub(crate) fn key() -> SecretKey {
    SecretKey::from_seed(&[1; 32])
}

pub(crate) fn owner() -> AccountId {
    key().public().into()
}

fn name(number: u16) -> Bytes<128> {
    Bytes::new(number.to_le_bytes().to_vec()).unwrap()
}

/// Returns a genesis state with this number of data entries of 16 KiB each.
pub(crate) fn genesis(entries: u16) -> GenesisState {
    let value = Bytes::<DATA_VALUE_BYTES_MAX>::new(vec![7; DATA_VALUE_BYTES_MAX]).unwrap();
    let entry = DataEntry { owner: owner(), payer: owner(), value, height: Height(0) };
    let entry = |number| (StateKey::Data(owner(), name(number)), StateValue::Data(entry.clone()));
    let account = (StateKey::Account(owner()), StateValue::Account(Account::default()));
    let all = (0..entries).map(entry).chain([account]).collect();
    GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), Parameters::default(), all)
}

/// Returns transactions that transfer every data entry to its current owner. Each has 5 KB and rewrites a
/// megabyte of state.
pub(crate) fn give_all(entries: u16, mut nonce: u64) -> Vec<Transaction> {
    let numbers: Vec<u16> = (0..entries).collect();
    let give =
        |number: &u16| Instruction::TransferData { namespace: owner(), key: name(*number), to: owner() };
    let mut transaction = |some: &[u16]| {
        let body =
            TransactionBody::new(CHAIN, owner(), Nonce(nonce), some.iter().map(give).collect()).unwrap();
        nonce += 1;
        Transaction::sign(body, CHAIN, &[&key()]).unwrap()
    };
    numbers.chunks(usize::from(GIVEN)).map(&mut transaction).collect()
}
