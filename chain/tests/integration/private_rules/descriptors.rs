//! Tests of vault descriptors, in which an organisation publishes the keys and addresses of its private data
//! stores (P1).

use crate::private_rules::chain::{CHAIN, Chain, UNREGISTERED, identity, organisation, vault_key};
use crate::private_rules::steps::{Put, chain_with_collection, descriptor, set_vaults, signed_descriptor};
use quorate_types::codec::{List, decode, encode};
use quorate_types::private::{VaultAddress, VaultDescriptor};
use quorate_types::receipt::{Event, ExecutionError::*};
use quorate_types::state::PrivateReader;
use quorate_types::{ChainId, PublicKey};

/// The neutral element of the curve, for which anybody can sign.
fn weak_key() -> PublicKey {
    PublicKey(std::array::from_fn(|index| u8::from(index == 0)))
}

#[test]
fn p1_each_descriptor_needs_a_higher_serial() {
    let mut chain = Chain::new();
    let keys = [vault_key(0).public()];
    assert_eq!(chain.run(set_vaults(0, 0, &keys)), Err(StaleVersion));
    assert_eq!(
        chain.run(set_vaults(0, 5, &keys)),
        Ok(vec![Event::VaultsSet { organisation: organisation(0) }])
    );
    assert_eq!(chain.vaults_entry(organisation(0)).unwrap().unwrap().descriptor, descriptor(0, 5, &keys));
    for serial in [4, 5] {
        assert_eq!(chain.run(set_vaults(0, serial, &[])), Err(StaleVersion));
    }
    chain.run(set_vaults(0, 6, &[])).unwrap();
    assert_eq!(chain.run(set_vaults(0, 5, &keys)), Err(StaleVersion), "an empty descriptor keeps its serial");
}

#[test]
fn p1_only_the_identity_key_signs_a_descriptor_and_only_for_this_chain() {
    let chain = Chain::new();
    let wanted = descriptor(0, 1, &[vault_key(0).public()]);
    for (key, id) in [(identity(1), CHAIN), (&vault_key(0), CHAIN), (identity(0), ChainId([8; 32]))] {
        assert_eq!(chain.error_of(signed_descriptor(wanted.clone(), key, id)), Some(BadSignature));
    }
}

#[test]
fn p1_a_key_that_is_left_out_is_revoked() {
    let (mut chain, id) = chain_with_collection();
    let first = Put::new(id, 1);
    let second = Put::new(id, 2);
    chain.run(first.step()).unwrap();
    chain.run(set_vaults(1, 2, &[vault_key(9).public()])).unwrap();
    assert_eq!(chain.error_of(second.step()), Some(BadSignature));
    assert_eq!(chain.error_of(first.erase(&[0, 1])), Some(BadSignature));
    assert_eq!(chain.error_of(second.signed_by(&[0, 2])), None);
}

#[test]
fn p1_the_keys_must_ascend_strictly() {
    let mut keys = [vault_key(0).public(), vault_key(1).public()];
    keys.sort_unstable();
    let decodes = |keys: &[PublicKey]| Chain::new().transaction(vec![set_vaults(0, 1, keys).into()]).is_ok();
    assert!(decodes(&keys));
    assert!(!decodes(&[keys[1], keys[0]]) && !decodes(&[keys[0], keys[0]]));
}

#[test]
fn p1_a_descriptor_has_up_to_four_vaults_with_addresses_of_256_bytes() {
    let mut keys: Vec<_> = (0..5).map(|index| vault_key(index).public()).collect();
    keys.sort_unstable();
    let decoded = |count: usize, bytes: usize| {
        let vaults: Vec<_> = keys[..count].iter().map(|key| (*key, "a".repeat(bytes))).collect();
        decode::<VaultDescriptor>(&encode(&(organisation(0), 1_u64, vaults)))
    };
    assert!(decoded(5, 1).is_err() && decoded(1, 257).is_err());
    let largest = decoded(4, 256).unwrap();
    assert_eq!(Chain::new().error_of(signed_descriptor(largest, identity(0), CHAIN)), None);
}

#[test]
fn p5_a_vault_signature_names_the_index_of_its_key() {
    let (mut chain, id) = chain_with_collection();
    let own = vault_key(1).public();
    let lower = (10..90).map(|index| vault_key(index).public()).find(|key| *key < own).unwrap();
    chain.run(set_vaults(1, 2, &[lower, own])).unwrap();
    let put = Put::new(id, 1);
    for (index, expected) in
        [(0, Some(BadSignature)), (1, None), (2, Some(BadSignature)), (255, Some(BadSignature))]
    {
        let mut receipts = put.receipts(&[0, 1]).into_inner();
        receipts[1].key_index = index;
        assert_eq!(chain.error_of(put.with(List::new(receipts).unwrap())), expected, "{index}");
    }
}

/// Checks the order in which the `set_vaults` instruction reports errors, by starting with every fault at
/// once and removing one at a time.
#[test]
fn p13_set_vaults_reports_the_first_error_of_the_table() {
    let (chain, _) = chain_with_collection();
    let forged = |descriptor| chain.error_of(signed_descriptor(descriptor, identity(3), CHAIN));
    let mut wanted = descriptor(UNREGISTERED, 1, &[weak_key()]);
    assert_eq!(forged(wanted.clone()), Some(UnknownOrganisation));
    wanted.organisation = organisation(0);
    assert_eq!(forged(wanted.clone()), Some(WeakKey));
    wanted.vaults =
        List::new(vec![VaultAddress { key: vault_key(9).public(), ..wanted.vaults[0].clone() }]).unwrap();
    assert_eq!(forged(wanted.clone()), Some(StaleVersion));
    wanted.serial = 2;
    assert_eq!(forged(wanted.clone()), Some(BadSignature));
    assert_eq!(chain.error_of(signed_descriptor(wanted, identity(0), CHAIN)), None);
}
