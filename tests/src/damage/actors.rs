//! Who and what a story is about: accounts, assets, entries, and the ends of epochs.

use quorate_ledger::{GenesisState, Ledger};
use quorate_types::codec::{Bytes, DecodeError, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::fixture::change_seat;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, Asset, AssetRules, Holding, Roles, StateKey, StateValue};
use quorate_types::validator::fixture::{identity_key, validator_set};
use quorate_types::{AccountId, Amount, AssetId, ChainId, Height, Instruction, TimestampMs};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

pub(super) const CHAIN: ChainId = ChainId([0xda; 32]);
const VALIDATORS: u16 = 4;
/// Accounts that send.
pub(super) const SENDERS: u8 = 8;
/// Accounts that are made by what they are sent.
pub(super) const RECEIVERS: u8 = 40;
/// What each sender has at first.
const BALANCE: u128 = 5_000;
/// Data entries of a sender.
pub(super) const DATA_KEYS: u64 = 6;
/// A second asset, which senders hold from the start; the first of them issues it.
pub(super) const COUPON: AssetId = AssetId([0xc0; 32]);

/// Senders, then receivers.
static ACCOUNTS: LazyLock<Vec<AccountId>> = LazyLock::new(|| {
    let seeds = (0..SENDERS).chain((0..RECEIVERS).map(|number| 0x40 + number));
    seeds.map(|seed| key(seed).public().into()).collect()
});

/// The key of a sender.
pub(super) fn key(number: u8) -> SecretKey {
    SecretKey::from_seed(&[number; 32])
}

pub(super) fn sender(number: u8) -> AccountId {
    ACCOUNTS[usize::from(number)]
}

pub(super) fn receiver(number: u8) -> AccountId {
    ACCOUNTS[usize::from(SENDERS + number)]
}

/// Every account that there may ever be.
pub(super) fn accounts() -> &'static [AccountId] {
    &ACCOUNTS
}

pub(super) fn genesis() -> Result<GenesisState, DecodeError> {
    let mut entries = BTreeMap::new();
    for id in (0..SENDERS).map(sender) {
        let account = Account { balance: Amount(BALANCE), holdings: 1, ..Account::new(None, Roles::ALL) };
        entries.insert(StateKey::Account(id), StateValue::Account(account));
        let holding = Holding { amount: Amount(BALANCE), frozen: false };
        entries.insert(StateKey::Balance(id, COUPON), StateValue::Balance(holding));
    }
    let coupon = Asset {
        issuer: Some(sender(0)),
        symbol: Text::new("COUPON")?,
        decimals: 0,
        rules: AssetRules { mint: true, burn: true, freeze: true },
        supply_max: None,
        supply: Amount(BALANCE * u128::from(SENDERS)),
    };
    entries.insert(StateKey::Asset(COUPON), StateValue::Asset(coupon));
    let set = validator_set(VALIDATORS);
    Ok(GenesisState::new(CHAIN, TimestampMs(1), set, Parameters::default(), entries))
}

/// The member whose seat gets new keys with each epoch; certificates do without it.
const RENEWED: u16 = VALIDATORS - 1;

/// What ends the epoch of a ledger's tip.
pub(super) fn change(ledger: &Ledger, height: Height) -> Instruction {
    let tip = ledger.tip();
    let keys = VALIDATORS + tip.epoch.0 as u16;
    change_seat(CHAIN, &tip.validators, Some(RENEWED), Some((RENEWED, keys)), TimestampMs(height.0))
}

/// Every entry that the chain may ever have, but the keys that have had a seat.
pub(super) fn keys() -> BTreeSet<StateKey> {
    let renewed = StateKey::Seat(identity_key(RENEWED).public());
    let mut keys = BTreeSet::from([StateKey::Parameters, StateKey::Validators, renewed]);
    keys.extend([AssetId::NATIVE, COUPON].map(StateKey::Asset));
    for account in accounts() {
        keys.insert(StateKey::Account(*account));
        keys.insert(StateKey::Balance(*account, COUPON));
    }
    let names = (0..SENDERS).flat_map(|number| (0..DATA_KEYS).map(move |name| (number, name)));
    let data = names.filter_map(|(number, name)| Some(StateKey::Data(sender(number), data_key(name).ok()?)));
    keys.extend(data);
    keys
}

pub(super) fn data_key<const MAX: usize>(name: u64) -> Result<Bytes<MAX>, DecodeError> {
    Bytes::new(format!("entry/{name}").into_bytes())
}
