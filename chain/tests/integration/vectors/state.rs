//! Golden vectors of state entries and state roots.

use crate::vectors::every::every;
use crate::vectors::transactions::{euro, organisation};
use crate::vectors::{account, bytes, file, key};
use quorate_types::codec::{Bytes, List, Text};
use quorate_types::parameters::Parameters;
use quorate_types::state::tree::{Pair, Tree};
use quorate_types::state::{
    Account, AccountKey, AccountStatus, Asset, AssetRules, DataEntry, DataHead, Document, Holding,
    HoldingNote, MembershipFlags, Organisation, Quota, Roles, RulesEntry, StateKey, StateValue,
    ValidatorEntry, value_hash,
};
use quorate_types::validator::fixture::{consensus_key, identity_key, validator_set};
use quorate_types::{Amount, Digest, Epoch, Height, Nonce, StateRoot, TimestampMs};
use serde_json::{Value, json};

every! {
    /// Returns a state key of every kind, in the order of [`values`].
    keys: StateKey {
        Parameters {}
        Validators {}
        Seated { 0: consensus_key(0).public() }
        Organisation { 0: organisation(4) }
        Account { 0: account(1) }
        Balance { 0: account(1), 1: euro() }
        Asset { 0: euro() }
        Data { 0: account(1), 1: Bytes::new(b"k".to_vec()).unwrap() }
        Document { 0: account(1), 1: Digest([0xd0; 32]) }
        Rules {}
        Admins {}
        Standing { 0: account(5) }
        HoldingNote { 0: account(2), 1: euro() }
        Seat { 0: identity_key(0).public() }
        DataValue { 0: account(1), 1: long_key() }
    }
    since_version_3 Contracts DebitsByOthers Contract Code Slot Link RecentBlock Vaults Collection CollectionHead PrivateRecord
}

const QUOTA: Quota = Quota { spent: 25_000, at: TimestampMs(1_700_000_000_000), state_bytes: 321 };

fn full_account() -> Account {
    let keys = List::new(vec![AccountKey { key: key(2).public(), weight: 3 }]).unwrap();
    Account {
        nonce: Nonce(9),
        balance: Amount(u128::MAX),
        organisation: Some(organisation(4)),
        keys,
        threshold: 3,
        roles: Roles::ADMIN | Roles::AUDITOR,
        status: AccountStatus::Frozen,
        holdings: 1,
        quota: QUOTA,
    }
}

fn asset() -> Asset {
    Asset {
        issuer: Some(account(1)),
        symbol: Text::new("EUR").unwrap(),
        decimals: 2,
        rules: AssetRules { mint: true, burn: false, freeze: true },
        supply_max: Some(Amount(1 << 70)),
        supply: Amount(1_000),
    }
}

every! {
    /// Returns a state value of every kind.
    values: StateValue {
        Parameters { 0: Parameters::default() }
        Validators { 0: Epoch(3), 1: validator_set(4) }
        Seated { 0: Epoch(2) }
        Organisation { 0: Organisation {
            name: Text::new("Bank Ä").unwrap(),
            status: AccountStatus::Closed,
            quota: QUOTA,
        } }
        Account { 0: full_account() }
        Balance { 0: Holding { amount: Amount(7), frozen: true } }
        Asset { 0: asset() }
        Data { 0: DataEntry {
            owner: account(2),
            payer: account(1),
            value: Bytes::new(vec![9; 300]).unwrap(),
            height: Height(4),
        } }
        Document { 0: Document {
            size: 5,
            metadata: Bytes::new(b"a.pdf".to_vec()).unwrap(),
            height: Height(6),
            timestamp_ms: TimestampMs(1_700_000_000_007),
        } }
        Rules { 0: RulesEntry { version: 2, decided: TimestampMs(1_700_000_000_009) } }
        Admins { 0: List::new(vec![account(1), account(5)]).unwrap() }
        Standing { 0: MembershipFlags { agreed: true, frozen_by_chain: false } }
        HoldingNote { 0: HoldingNote { payer: account(1), frozen: true } }
        Seat { 0: ValidatorEntry {
            address: Text::new("bank.example:26601").unwrap(),
            taken_ms: TimestampMs(1_700_000_000_010),
            changed_ms: TimestampMs(1_700_000_000_011),
        } }
        DataValue { 0: Bytes::new(vec![9; 2_000]).unwrap() }
        DataHead { 0: DataHead {
            owner: account(2),
            payer: account(1),
            height: Height(4),
            digest: Digest(*blake3::hash(&[9; 2_000]).as_bytes()),
            length: 2_000,
        } }
    }
    since_version_3 Contracts DebitsByOthers Contract Code Slot Link RecentBlock Vaults Collection CollectionHead PrivateRecord
}

/// Returns the key of the test data entry whose long value is stored in a separate state entry.
fn long_key() -> Bytes<128> {
    Bytes::new(b"long".to_vec()).unwrap()
}

/// Returns a state entry of every kind, plus enough small accounts to give the tree two levels of
/// inner nodes.
pub(crate) fn entries() -> Vec<(StateKey, StateValue)> {
    let many = (0..900u64).map(|number| {
        let id = quorate_types::AccountId(*blake3::hash(&number.to_le_bytes()).as_bytes());
        let holding = Holding { amount: Amount(number.into()), frozen: number % 7 == 0 };
        (StateKey::Balance(id, euro()), StateValue::Balance(holding))
    });
    let keys = keys().into_iter().chain([StateKey::Data(account(1), long_key())]);
    keys.zip(values()).chain(many).collect()
}

/// Builds the Merkle tree of these state entries.
pub(crate) fn tree(entries: &[(StateKey, StateValue)]) -> Tree {
    Tree::build(pairs(entries)).unwrap()
}

/// Returns the key hash and value hash of each entry, in ascending order.
pub(crate) fn pairs(entries: &[(StateKey, StateValue)]) -> Vec<Pair> {
    let mut pairs: Vec<_> = entries.iter().map(|(key, value)| (key.hash(), value_hash(key, value))).collect();
    pairs.sort_unstable();
    pairs
}

fn shown_key(key: &StateKey) -> Value {
    match key {
        StateKey::Parameters => json!({ "type": "parameters" }),
        StateKey::Validators => json!({ "type": "validators" }),
        StateKey::Seated(key) => json!({ "type": "seated", "key": key }),
        StateKey::Organisation(id) => json!({ "type": "organisation", "organisation": id }),
        StateKey::Account(id) => json!({ "type": "account", "account": id }),
        StateKey::Balance(account, asset) => {
            json!({ "type": "balance", "account": account, "asset": asset })
        }
        StateKey::Asset(id) => json!({ "type": "asset", "asset": id }),
        StateKey::Data(namespace, key) => json!({ "type": "data", "namespace": namespace, "key": key }),
        StateKey::Document(account, digest) => {
            json!({ "type": "document", "account": account, "digest": digest })
        }
        StateKey::Rules => json!({ "type": "rules" }),
        StateKey::Admins => json!({ "type": "admins" }),
        StateKey::Standing(account) => json!({ "type": "standing", "account": account }),
        StateKey::HoldingNote(account, asset) => {
            json!({ "type": "holding_note", "account": account, "asset": asset })
        }
        StateKey::Seat(identity) => json!({ "type": "seat", "identity": identity }),
        StateKey::DataValue(namespace, key) => {
            json!({ "type": "data_value", "namespace": namespace, "key": key })
        }
        other => panic!("{other:?} belongs to protocol version 3"),
    }
}

fn shown_value(value: &StateValue) -> Value {
    match value {
        StateValue::Parameters(parameters) => json!({ "type": "parameters", "parameters": parameters }),
        StateValue::Validators(epoch, set) => json!({ "type": "validators", "epoch": epoch, "set": set }),
        StateValue::Seated(epoch) => json!({ "type": "seated", "epoch": epoch }),
        StateValue::Organisation(Organisation { name, status, quota }) => {
            json!({ "type": "organisation", "name": name, "status": status, "quota": quota })
        }
        StateValue::Account(account) => json!({
            "type": "account",
            "nonce": account.nonce,
            "balance": account.balance,
            "organisation": account.organisation,
            "keys": account.keys,
            "threshold": account.threshold,
            "roles": account.roles,
            "status": account.status,
            "holdings": account.holdings,
            "quota": account.quota,
        }),
        StateValue::Balance(Holding { amount, frozen }) => {
            json!({ "type": "balance", "amount": amount, "frozen": frozen })
        }
        StateValue::Asset(Asset { issuer, symbol, decimals, rules, supply_max, supply }) => json!({
            "type": "asset",
            "issuer": issuer,
            "symbol": symbol,
            "decimals": decimals,
            "rules": rules,
            "supply_max": supply_max,
            "supply": supply,
        }),
        StateValue::Data(DataEntry { owner, payer, value, height }) => {
            json!({ "type": "data", "owner": owner, "payer": payer, "value": value, "height": height })
        }
        StateValue::Document(Document { size, metadata, height, timestamp_ms }) => json!({
            "type": "document",
            "size": size,
            "metadata": metadata,
            "height": height,
            "timestamp_ms": timestamp_ms,
        }),
        StateValue::Rules(RulesEntry { version, decided }) => {
            json!({ "type": "rules", "version": version, "decided": decided })
        }
        StateValue::Admins(admins) => json!({ "type": "admins", "admins": admins }),
        StateValue::Standing(MembershipFlags { agreed, frozen_by_chain }) => {
            json!({ "type": "standing", "agreed": agreed, "frozen_by_chain": frozen_by_chain })
        }
        StateValue::HoldingNote(HoldingNote { payer, frozen }) => {
            json!({ "type": "holding_note", "payer": payer, "frozen": frozen })
        }
        StateValue::Seat(ValidatorEntry { address, taken_ms, changed_ms }) => {
            json!({ "type": "seat", "address": address, "taken_ms": taken_ms, "changed_ms": changed_ms })
        }
        StateValue::DataHead(DataHead { owner, payer, height, digest, length }) => json!({
            "type": "data_head", "owner": owner, "payer": payer, "height": height, "digest": digest, "length": length,
        }),
        StateValue::DataValue(value) => json!({ "type": "data_value", "value": value }),
        other => panic!("{other:?} belongs to protocol version 3"),
    }
}

fn shown((key, value): &(StateKey, StateValue)) -> Value {
    json!({
        "key": shown_key(key),
        "key_bytes": bytes(key),
        "key_hash": hex::encode(key.hash().0),
        "value": shown_value(value),
        "value_bytes": bytes(value),
        "value_hash": hex::encode(value_hash(key, value).0),
    })
}

#[test]
fn entries_and_roots() {
    let entries = entries();
    let kinds: Vec<_> = entries[..values().len()].iter().map(shown).collect();
    let all: Vec<_> = entries.iter().map(|(key, value)| json!([bytes(key), bytes(value)])).collect();
    // An empty tree, leaves, the largest leaf, the smallest inner node, and nested inner nodes.
    let roots: Vec<_> = [0, 1, 2, 32, 33, 300, entries.len()]
        .map(|count| json!({ "entries": count, "root": StateRoot(tree(&entries[..count]).root()) }))
        .to_vec();
    file::check("state", &json!({ "kinds": kinds, "entries": all, "roots": roots }));
}
