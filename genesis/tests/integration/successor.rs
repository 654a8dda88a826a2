//! Tests of the genesis document and the initial state of a successor chain, which disaster recovery creates.

use quorate_genesis::{Genesis, GenesisAccount, Inheritance, Predecessor};
use quorate_types::codec::{Bytes, List, Text, encode};
use quorate_types::crypto::{Domain, hash};
use quorate_types::parameters::Parameters;
use quorate_types::state::{Document, StateKey, StateValue, ValidatorEntry};
use quorate_types::validator::fixture::{card, consensus_key, identity_key};
use quorate_types::{
    AccountId, Amount, AssetId, BlockHash, Digest, Epoch, Height, OrganisationId, TimestampMs,
};
use serde_json::{Value, json};
use std::collections::BTreeMap;

fn holder() -> AccountId {
    identity_key(50).public().into()
}

fn document(height: u64) -> (StateKey, StateValue) {
    let value = Document {
        size: 1,
        metadata: Bytes::default(),
        height: Height(height),
        timestamp_ms: TimestampMs(7),
    };
    (StateKey::Document(holder(), Digest([1; 32])), StateValue::Document(value))
}

/// Returns a chain at height 9 whose second member has rotated its keys.
fn old(rules: u16) -> (Predecessor, BTreeMap<StateKey, StateValue>) {
    old_with(rules, [])
}

/// Returns the test chain that disaster recovery replaces (see [`old`]), with more state entries.
fn old_with(
    rules: u16,
    more: impl IntoIterator<Item = (StateKey, StateValue)>,
) -> (Predecessor, BTreeMap<StateKey, StateValue>) {
    let accounts = vec![GenesisAccount::member(holder(), Amount(5))];
    let genesis =
        Genesis::merge(vec![card(0, 0), card(1, 1)], accounts, Parameters::default(), "old", TimestampMs(1));
    let mut state = genesis.unwrap().with_protocol_version(rules).unwrap().to_state();
    let seat = ValidatorEntry {
        address: Text::new("burnt:1").unwrap(),
        taken_ms: TimestampMs(0),
        changed_ms: TimestampMs(8),
    };
    state.entries.extend([
        document(6),
        (StateKey::Seat(identity_key(1).public()), StateValue::Seat(seat)),
        (StateKey::Seated(consensus_key(2).public()), StateValue::Seated(Epoch(1))),
    ]);
    state.entries.extend(more);
    let predecessor = Predecessor {
        chain: state.chain,
        name: Text::new("old").unwrap(),
        height: Height(9),
        block: BlockHash([9; 32]),
        result: state.result().unwrap(),
        entries: state.entries.len() as u64,
        rules,
        sealed_by: List::new(vec![Text::new("validator-1").unwrap()]).unwrap(),
        seals_needed: 1,
        liars: 0,
    };
    (predecessor, state.entries)
}

fn successor(of: &Predecessor, keys: u16, parameters: Parameters) -> Genesis {
    Genesis::succeed(vec![card(1, keys), card(5, 15)], of.clone(), parameters, "new", TimestampMs(10))
        .unwrap()
}

#[test]
fn r49_a_successor_has_the_old_state_with_new_seats() {
    for rules in 1..=4 {
        let (predecessor, before) = old(rules);
        let inherit =
            |genesis: &Genesis| genesis.inherit(Inheritance::new(&predecessor, before.clone()).unwrap());
        let genesis = successor(&predecessor, 11, Parameters::default());
        let after = inherit(&genesis).unwrap().entries;
        for key in [StateKey::Account(holder()), StateKey::Asset(AssetId::NATIVE), StateKey::Parameters] {
            assert_eq!(after[&key], before[&key]);
        }
        assert_eq!((genesis.rules(), after.contains_key(&StateKey::Rules)), (rules, rules > 1));
        assert_eq!(
            after[&StateKey::Validators],
            StateValue::Validators(Epoch(0), genesis.validator_set().clone())
        );
        assert_eq!(after[&document(0).0], document(0).1);
        assert!(!after.contains_key(&StateKey::Seat(identity_key(1).public())), "the card's address counts");
        for key in [0, 1, 2, 11, 15] {
            assert_eq!(after[&StateKey::Seated(consensus_key(key).public())], StateValue::Seated(Epoch(0)));
        }
        for member in [0, 1, 5] {
            assert!(
                after.contains_key(&StateKey::Organisation(OrganisationId(identity_key(member).public().0)))
            );
        }
        let refused = |genesis| inherit(&genesis).unwrap_err().to_string();
        assert!(
            refused(successor(&predecessor, 2, Parameters::default()))
                .contains("already used on the predecessor chain")
        );
        let other = Parameters { window: 3, ..Parameters::default() };
        let changed = inherit(&successor(&predecessor, 11, other.clone())).unwrap().entries;
        assert_eq!(changed[&StateKey::Parameters], StateValue::Parameters(other));
        assert!(
            refused(successor(
                &Predecessor { rules: rules % 4 + 1, ..predecessor.clone() },
                11,
                Parameters::default()
            ))
            .contains("another protocol version")
        );
    }
}

#[test]
fn p14_a_successor_inherits_collections_and_records_but_no_vault_descriptors() {
    use quorate_types::Commitment;
    use quorate_types::private::{
        CollectionEntry, CollectionHead, Member, RecordEntry, Terms, VaultDescriptor, VaultsEntry,
    };

    let identity = identity_key(0);
    let record = Commitment([3; 32]);
    let organisation = OrganisationId(identity.public().0);
    let members = List::new(vec![Member { organisation, writes: true, since_ms: TimestampMs(0) }]).unwrap();
    let name = Text::new("invoices").unwrap();
    let terms =
        Terms { name, version: 1, members, copies: 1, erasers: 1, lifetime_ms: 5, until_ms: TimestampMs(9) };
    let id = terms.id();
    let chain = old(3).0.chain;
    let signatures = List::new(vec![terms.sign(chain, id, &identity)]).unwrap();
    let entry = RecordEntry {
        number: 1,
        previous: Commitment::NONE,
        writer: organisation,
        time_ms: TimestampMs(7),
        expiry_ms: TimestampMs(12),
        replaced_by: Commitment::NONE,
        erased: true,
    };
    let inherited = [
        (
            StateKey::Collection(id),
            StateValue::Collection(Box::new(CollectionEntry { terms, signatures, payer: holder() })),
        ),
        (StateKey::CollectionHead(id), StateValue::CollectionHead(CollectionHead { count: 1, last: record })),
        (StateKey::PrivateRecord(id, record), StateValue::PrivateRecord(Box::new(entry))),
    ];
    let descriptor = VaultDescriptor { organisation, serial: 4, vaults: List::default() };
    let vaults = VaultsEntry { signature: descriptor.sign(chain, &identity), descriptor };
    let vaults = (StateKey::Vaults(organisation), StateValue::Vaults(Box::new(vaults)));

    let (predecessor, before) = old_with(3, inherited.iter().cloned().chain([vaults]));
    let genesis = successor(&predecessor, 11, Parameters::default());
    let after = genesis.inherit(Inheritance::new(&predecessor, before).unwrap()).unwrap().entries;
    assert!(!after.contains_key(&StateKey::Vaults(organisation)));
    for (key, value) in inherited {
        assert_eq!(after[&key], value);
    }
}

#[test]
fn a_successors_document_has_these_bytes_and_says_exactly_that() {
    let (of, entries) = old(2);
    let genesis = successor(&of, 11, Parameters::default());
    let first = (4u32, "new", 10u64, genesis.members(), 0u32, genesis.parameters());
    let then =
        (of.chain, "old", 9u64, [9u8; 32], of.result, of.entries, 2u16, vec!["validator-1"], 1u16, 0u16);
    assert_eq!(genesis.chain_id().0, hash(Domain::Genesis, &(first, then)));
    let root = genesis.inherit(Inheritance::new(&of, entries).unwrap()).unwrap().result().unwrap().state_root;
    assert_eq!(root.to_string(), "240954f00853951a53cb732a0d86be20c8d12256545898f10d7518ab5505be37");
    let reread = |edit: &dyn Fn(&mut Value)| {
        let mut value = serde_json::from_str(&genesis.to_json().unwrap()).unwrap();
        edit(&mut value);
        Genesis::from_json(&value.to_string())
    };
    assert_eq!(reread(&|_| ()).unwrap(), genesis);
    assert!(reread(&|v| v["version"] = json!(3)).is_err());
    assert!(reread(&|v| v["predecessor"] = Value::Null).is_err());
    assert!(reread(&|v| v["predecessor"]["complete"] = json!(true)).is_err());
    assert!(reread(&|v| v["predecessor"]["rules"] = json!(99)).is_err());
    assert!(reread(&|v| v["accounts"] = json!([GenesisAccount::member(holder(), Amount(1))])).is_err());
}

#[test]
fn a_state_file_has_these_bytes_and_no_others_are_read() {
    let (of, entries) = old(2);
    let mut expected = [&b"QUORSTAT\x01\x00"[..], &of.chain.0, &of.entries.to_le_bytes()].concat();
    expected.extend(entries.iter().flat_map(|entry| encode(&entry)));
    let inheritance = Inheritance::new(&of, entries).unwrap();
    let mut bytes = Vec::new();
    inheritance.write(&mut bytes).unwrap();
    assert_eq!(bytes, expected);
    assert_eq!(Inheritance::read(&of, &bytes[..]).unwrap(), inheritance);
    for at in 0..bytes.len() {
        let mut changed = bytes.clone();
        changed[at] ^= 1;
        assert!(
            Inheritance::read(&of, &changed[..]).is_err() && Inheritance::read(&of, &bytes[..at]).is_err(),
            "{at}"
        );
    }
    bytes.push(0);
    assert!(Inheritance::read(&of, &bytes[..]).is_err());
}

#[test]
fn a_successor_that_names_version_3_in_place_of_4_stays_valid() {
    let (predecessor, before) = old(4);
    let inherit = |rules| {
        let genesis = successor(&Predecessor { rules, ..predecessor.clone() }, 11, Parameters::default());
        genesis.inherit(Inheritance::new(&predecessor, before.clone()).unwrap())
    };
    assert_eq!(inherit(3).unwrap().entries, inherit(4).unwrap().entries);
    assert!(inherit(2).is_err());
}
