//! Tests of a private data collection's terms (its members and rules), and of the members' signatures on them
//! (P2, P3, P14).

use crate::private_rules::chain::{Chain, UNREGISTERED, account, identity, vault_key};
use crate::private_rules::steps::{
    Put, UNTIL_MS, chain_with, chain_with_collection, descriptor, id_of, member, set_collection,
    set_collection_on, set_vaults, signed_descriptor, terms,
};
use quorate_types::codec::{List, decode, encode};
use quorate_types::private::{CollectionHead, Member, Terms};
use quorate_types::receipt::{Event, ExecutionError::*};
use quorate_types::state::{PrivateReader, StateKey, StateValue};
use quorate_types::{ChainId, CollectionId, Instruction, TimestampMs};

fn with_since(since_ms: u64) -> Terms {
    let members = vec![member(0), Member { since_ms: TimestampMs(since_ms), ..member(1) }];
    Terms { members: List::new(members).unwrap(), ..terms(1, 0..2) }
}

#[test]
fn p3_the_first_terms_create_the_collection_and_its_head() {
    let mut chain = Chain::new();
    let first = terms(1, 0..3);
    let id = id_of(&first);
    assert_eq!(first.id(), id);
    let step = set_collection(id, &first, 0..3);
    assert_eq!(
        chain.run(step.clone().by(account(1))),
        Ok(vec![Event::CollectionSet { collection: id, version: 1 }])
    );
    let entry = chain.collection_entry(id).unwrap().unwrap();
    assert_eq!(entry.payer, account(1));
    assert_eq!(
        Instruction::SetCollection { collection: id, terms: entry.terms, signatures: entry.signatures },
        step
    );
    assert_eq!(
        chain.entries[&StateKey::CollectionHead(id)],
        StateValue::CollectionHead(CollectionHead::default())
    );
    assert_eq!(chain.run(step), Err(StaleVersion));
}

#[test]
fn p2_invalid_terms_are_rejected() {
    let chain = Chain::new();
    let error_of = |terms: Terms| chain.error_of(set_collection(id_of(&terms), &terms, 0..2));
    let valid = terms(1, 0..2);
    for count in [0, 3] {
        assert_eq!(error_of(Terms { copies: count, ..valid.clone() }), Some(BadTerms));
        assert_eq!(error_of(Terms { erasers: count, ..valid.clone() }), Some(BadTerms));
    }
    for count in [1, 2] {
        assert_eq!(error_of(Terms { copies: count, erasers: count, ..valid.clone() }), None);
    }
    assert_eq!(error_of(terms(1, [1, 0])), Some(BadTerms));
    assert_eq!(error_of(terms(1, [0, 1, 1])), Some(BadTerms));
    assert_eq!(error_of(with_since(chain.time_ms + 1)), Some(BadTerms));
    assert_eq!(error_of(with_since(chain.time_ms)), None);
    assert_eq!(chain.error_of(set_collection(CollectionId([1; 32]), &valid, 0..2)), Some(BadTerms));
}

#[test]
fn p2_a_member_reads_the_records_from_its_since_ms() {
    let terms = with_since(500);
    let reads = |index, time_ms| terms.may_read(member(index).organisation, TimestampMs(time_ms));
    assert_eq!([reads(0, 0), reads(1, 499), reads(1, 500), reads(2, 500)], [true, false, true, false]);
}

#[test]
fn p2_terms_have_up_to_16_members_and_a_name_of_64_bytes() {
    let decoded = |members: usize, name_bytes: usize| {
        let members: Vec<_> = (0..members).map(member).collect();
        decode::<Terms>(&encode(&("n".repeat(name_bytes), 1_u32, members, 1_u8, 1_u8, 0_u64, UNTIL_MS)))
    };
    assert!(decoded(0, 1).is_err() && decoded(17, 1).is_err() && decoded(1, 65).is_err());
    let (mut chain, id) = chain_with(16, &decoded(16, 64).unwrap());
    chain.run(Put::new(id, 1).signed_by(&Vec::from_iter(0..16))).unwrap();
    chain.run(set_collection(id, &terms(2, 16..32), 0..32)).unwrap();
}

#[test]
fn p3_new_terms_need_all_new_members_and_most_of_the_previous_ones() {
    let (chain, id) = chain_with(1, &terms(1, 0..4));
    let error_of =
        |signers: &[usize]| chain.error_of(set_collection(id, &terms(2, [0, 4]), signers.iter().copied()));
    assert_eq!(error_of(&[0, 1, 2, 4]), None);
    assert_eq!(error_of(&[0, 1, 2, 3, 4]), None);
    assert_eq!(error_of(&[0, 1, 4]), Some(TooFewSignatures), "half is not enough");
    assert_eq!(error_of(&[0, 1, 2, 3]), Some(TooFewSignatures), "the newcomer has not signed");
    assert_eq!(error_of(&[1, 2, 3, 4]), Some(TooFewSignatures), "a member that stays has not signed");
    assert_eq!(error_of(&[0, 1, 2, 4, 5]), Some(BadSignature), "an outsider has signed");
}

#[test]
fn p3_one_of_two_members_cannot_replace_the_other() {
    let (chain, id) = chain_with(1, &terms(1, 0..2));
    assert_eq!(chain.error_of(set_collection(id, &terms(2, [0, 2]), [0, 2])), Some(TooFewSignatures));
}

#[test]
fn p3_only_the_next_version_is_adopted_and_it_keeps_the_records() {
    let (mut chain, id) = chain_with_collection();
    chain.run(Put::new(id, 1).step()).unwrap();
    let step = |version| set_collection(id, &terms(version, 0..3), 0..3);
    assert_eq!(chain.run(step(0)), Err(BadTerms));
    assert_eq!(chain.run(step(3)), Err(StaleVersion));
    assert_eq!(chain.run(step(2)), Ok(vec![Event::CollectionSet { collection: id, version: 2 }]));
    assert_eq!(chain.run(step(2)), Err(StaleVersion));
    assert_eq!(chain.collection_head(id).unwrap().count, 1);
}

#[test]
fn p3_signatures_cover_the_chain_the_collection_and_the_terms() {
    let (chain, id) = chain_with_collection();
    let next = terms(2, 0..3);
    for signed in [
        set_collection_on(ChainId([8; 32]), id, &next, 0..3),
        set_collection(CollectionId([1; 32]), &next, 0..3),
        set_collection(id, &Terms { lifetime_ms: 1, ..next.clone() }, 0..3),
    ] {
        let Instruction::SetCollection { signatures, .. } = signed else { unreachable!() };
        let step = Instruction::SetCollection { collection: id, terms: next.clone(), signatures };
        assert_eq!(chain.error_of(step), Some(BadSignature));
    }
    for signers in [[1, 0, 2], [0, 1, 1]] {
        assert!(chain.transaction(vec![set_collection(id, &next, signers).into()]).is_err());
    }
}

/// Checks the order in which the `set_collection` instruction reports errors, by starting with every fault at
/// once and removing one at a time.
#[test]
fn p13_set_collection_reports_the_first_error_of_the_table() {
    let (mut chain, id) = chain_with_collection();
    let unknown = CollectionId([1; 32]);
    chain.parameters.account_state_bytes_max = 1;
    chain.time_ms = UNTIL_MS + 1;
    let mut next = Terms { copies: 0, ..terms(3, [0, UNREGISTERED]) };
    assert_eq!(chain.error_of(set_collection(unknown, &next, [0, 5])), Some(UnknownOrganisation));
    next.members = terms(3, 0..2).members;
    assert_eq!(chain.error_of(set_collection(unknown, &next, [0, 5])), Some(UnknownCollection));
    assert_eq!(chain.error_of(set_collection(id, &next, [0, 5])), Some(BadTerms));
    next.copies = 1;
    assert_eq!(chain.error_of(set_collection(id, &next, [0, 5])), Some(StaleVersion));
    next.version = 2;
    assert_eq!(chain.error_of(set_collection(id, &next, [0, 5])), Some(SignaturesExpired));
    chain.time_ms = UNTIL_MS;
    assert_eq!(chain.error_of(set_collection(id, &next, [0, 5])), Some(BadSignature));
    assert_eq!(chain.error_of(set_collection(id, &next, [0])), Some(TooFewSignatures));
    assert_eq!(chain.error_of(set_collection(id, &next, [0, 1])), Some(StateQuota));
    chain.parameters.account_state_bytes_max = 10_000;
    assert_eq!(chain.error_of(set_collection(id, &next, [0, 1])), None);
}

/// A successor chain (created by disaster recovery) needs new signatures, and new descriptors of the vaults
/// that store private records. `genesis/tests/integration/successor.rs` checks that a real successor's state
/// is built like the one here.
#[test]
fn p14_a_successor_chain_needs_new_descriptors_and_accepts_no_old_signature() {
    let (mut chain, id) = chain_with_collection();
    let old = Put::new(id, 1);
    chain.run(old.step()).unwrap();
    chain.id = ChainId([8; 32]);
    chain.entries.retain(|key, _| !matches!(key, StateKey::Vaults(_)));
    assert_eq!(chain.require(id, old.commitment()), None);

    let new = Put { chain: chain.id, version: 2, ..Put::new(id, 2) }.replacing(old);
    assert_eq!(chain.run(set_collection(id, &terms(2, 0..3), 0..3)), Err(BadSignature));
    chain.run(set_collection_on(chain.id, id, &terms(2, 0..3), 0..3)).unwrap();
    assert_eq!(chain.run(new.step()), Err(BadSignature));
    for index in 0..2 {
        let keys = [vault_key(index).public()];
        assert_eq!(chain.run(set_vaults(index, 1, &keys)), Err(BadSignature));
        chain.run(signed_descriptor(descriptor(index, 1, &keys), identity(index), chain.id)).unwrap();
    }
    assert_eq!(chain.run(Put { chain: old.chain, ..new }.step()), Err(BadSignature));
    chain.run(new.step()).unwrap();
    assert_eq!(chain.record(id, new.commitment()).number, 2);
}
