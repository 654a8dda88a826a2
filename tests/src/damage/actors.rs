//! The accounts, assets, data entries and epoch changes that the scripted test chain (`Story`) uses.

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
/// Number of accounts that send transactions.
pub(super) const SENDERS: u8 = 8;
/// Number of accounts that are created by receiving a transfer.
pub(super) const RECEIVERS: u8 = 40;
/// Initial balance of each sender.
const BALANCE: u128 = 5_000;
/// Number of data entry keys per sender.
pub(super) const DATA_KEYS: u64 = 6;
/// A second asset besides the native one. The test chain's sending accounts hold it from genesis, and the
/// first of them is its issuer.
pub(super) const COUPON: AssetId = AssetId([0xc0; 32]);

/// The ids of the test chain's sending accounts, followed by those of the accounts that only receive.
static ACCOUNTS: LazyLock<Vec<AccountId>> = LazyLock::new(|| {
    let seeds = (0..SENDERS).chain((0..RECEIVERS).map(|number| 0x40 + number));
    seeds.map(|seed| key(seed).public().into()).collect()
});

/// Returns the secret key of the sender with this number.
pub(super) fn key(number: u8) -> SecretKey {
    SecretKey::from_seed(&[number; 32])
}

pub(super) fn sender(number: u8) -> AccountId {
    ACCOUNTS[usize::from(number)]
}

pub(super) fn receiver(number: u8) -> AccountId {
    ACCOUNTS[usize::from(SENDERS + number)]
}

/// Returns every account that can exist on the test chain.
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

/// Index of the validator that rotates its keys in every epoch. Certificates do not include its signature.
const RENEWED: u16 = VALIDATORS - 1;

/// Returns the key rotation instruction that ends the ledger's current epoch.
pub(super) fn change(ledger: &Ledger, height: Height) -> Instruction {
    let tip = ledger.tip();
    let keys = VALIDATORS + tip.epoch.0 as u16;
    change_seat(CHAIN, &tip.validators, Some(RENEWED), Some((RENEWED, keys)), TimestampMs(height.0))
}

/// Returns every state key that the test chain can have, except the entries that record used validator keys.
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
