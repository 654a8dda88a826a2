//! Tests of committing, replacing, erasing and expiring private records (P4 to P11).

use crate::private_rules::chain::{account, organisation, vault_key};
use crate::private_rules::steps::{
    Put, UNTIL_MS, chain_with, chain_with_collection, member, set_collection, set_vaults, terms,
};
use quorate_types::codec::{Bytes, List};
use quorate_types::private::{CollectionHead, Member, RecordEntry, Terms, VaultSignature};
use quorate_types::receipt::{Event, ExecutionError::*};
use quorate_types::state::{AccountStatus, PrivateReader};
use quorate_types::{Amount, AssetId, ChainId, CollectionId, Commitment, Instruction, TimestampMs};

#[test]
fn p9_records_are_numbered_and_linked() {
    let (mut chain, id) = chain_with_collection();
    let mut previous = Commitment([0; 32]);
    for number in 1..=3 {
        chain.time_ms += 10;
        let put = Put { writer: number % 2, ..Put::new(id, number as u8) };
        assert_eq!(
            chain.run(put.step()),
            Ok(vec![Event::PrivatePut { collection: id, commitment: put.commitment() }])
        );
        let expected = RecordEntry {
            number: number as u64,
            previous,
            writer: organisation(put.writer),
            time_ms: TimestampMs(chain.time_ms),
            expiry_ms: TimestampMs(0),
            replaced_by: Commitment([0; 32]),
            erased: false,
        };
        assert_eq!(chain.record(id, put.commitment()), expected);
        previous = put.commitment();
    }
    assert_eq!(chain.collection_head(id).unwrap(), CollectionHead { count: 3, last: previous });
}

#[test]
fn p4_a_member_that_commits_a_pending_digest_first_does_not_block_its_writer() {
    let (mut chain, id) = chain_with_collection();
    let original = Put::new(id, 1);
    let copy = Put { writer: 1, ..original };
    assert_eq!(chain.run(copy.with(original.receipts(&[0, 1]))), Err(BadSignature));
    chain.run(copy.signed_by(&[1, 2])).unwrap();
    chain.run(original.step()).unwrap();
    assert_eq!(chain.record(id, original.commitment()).writer, organisation(0));
}

#[test]
fn p6_a_receipt_covers_every_part_of_the_claim() {
    let (mut chain, id) = chain_with_collection();
    let earlier = Put::new(id, 9);
    let put = Put::new(id, 1);
    chain.run(earlier.step()).unwrap();
    let others = [
        Put { chain: ChainId([8; 32]), ..put },
        Put { collection: CollectionId([1; 32]), ..put },
        Put { version: 2, ..put },
        Put { actor: account(1), ..put },
        Put { until_ms: UNTIL_MS + 1, ..put },
        Put::new(id, 2),
        put.replacing(earlier),
    ];
    for (case, other) in others.into_iter().enumerate() {
        let receipts = List::new(vec![put.receipts(&[0])[0], other.receipts(&[1])[0]]).unwrap();
        assert_eq!(chain.error_of(put.with(receipts)), Some(BadSignature), "case {case}");
    }
    assert_eq!(chain.error_of(put.with(put.consents(&[0, 1]))), Some(BadSignature));
    assert_eq!(chain.error_of(put.step()), None);
}

#[test]
fn p6_a_member_cannot_pass_off_another_members_receipt_by_listing_its_key() {
    let (mut chain, id) = chain_with_collection();
    chain.run(set_vaults(1, 2, &[vault_key(0).public()])).unwrap();
    let put = Put::new(id, 1);
    let own = put.receipts(&[0])[0];
    let receipts = List::new(vec![own, VaultSignature { organisation: organisation(1), ..own }]).unwrap();
    assert_eq!(chain.error_of(put.with(receipts)), Some(BadSignature));
}

#[test]
fn p5_a_surplus_signature_must_be_valid_and_from_a_member() {
    let (chain, id) = chain_with_collection();
    let put = Put::new(id, 1);
    assert_eq!(chain.error_of(put.signed_by(&[0, 1, 2])), None);
    assert_eq!(chain.error_of(put.signed_by(&[0, 1, 3])), Some(BadSignature));
    let mut receipts = put.receipts(&[0, 1, 2]).into_inner();
    receipts[2].signature.0[40] ^= 1;
    assert_eq!(chain.error_of(put.with(List::new(receipts).unwrap())), Some(BadSignature));
    for signers in [[1, 0], [0, 0]] {
        assert!(chain.transaction(vec![put.signed_by(&signers)]).is_err());
        assert!(chain.transaction(vec![put.erase(&signers).into()]).is_err());
    }
}

#[test]
fn p7_only_receipts_of_active_members_count_and_the_writer_must_be_among_them() {
    let (mut chain, id) = chain_with_collection();
    let put = Put::new(id, 1);
    assert_eq!(chain.error_of(put.signed_by(&[0])), Some(TooFewSignatures));
    assert_eq!(chain.error_of(put.signed_by(&[1, 2])), Some(TooFewSignatures));
    assert_eq!(chain.error_of(Put { writer: 3, ..put }.step()), Some(TooFewSignatures));
    for status in [AccountStatus::Frozen, AccountStatus::Closed] {
        chain.set_status(1, status);
        assert_eq!(chain.error_of(put.signed_by(&[0, 1])), Some(TooFewSignatures));
        assert_eq!(chain.error_of(put.signed_by(&[0, 1, 2])), None);
        assert_eq!(chain.error_of(Put { writer: 1, ..put }.signed_by(&[0, 1, 2])), Some(TooFewSignatures));
    }
}

#[test]
fn p7_new_terms_invalidate_receipts_and_consent() {
    let (mut chain, id) = chain_with_collection();
    let first = Put::new(id, 1);
    let second = Put::new(id, 2);
    chain.run(first.step()).unwrap();
    chain.run(set_collection(id, &terms(2, 0..3), 0..3)).unwrap();
    assert_eq!(chain.error_of(second.step()), Some(BadSignature));
    assert_eq!(chain.error_of(first.erase(&[0, 1])), Some(BadSignature));
    assert_eq!(chain.error_of(Put { version: 2, ..second }.step()), None);
    assert_eq!(chain.error_of(Put { version: 2, ..first }.erase(&[0, 1])), None);
}

#[test]
fn p7_a_sale_commits_the_record_and_the_payment_or_neither() {
    let (mut chain, id) = chain_with_collection();
    let invoice = Put { actor: account(1), ..Put::new(id, 1) };
    let pay = |amount| {
        Instruction::Transfer {
            to: account(1),
            asset: AssetId::NATIVE,
            amount: Amount(amount),
            memo: Bytes::default(),
        }
        .into()
    };
    assert_eq!(chain.run(invoice.step().instruction), Err(BadSignature), "the buyer is not the actor");
    assert_eq!(chain.run_all(vec![invoice.step(), pay(101)]).unwrap_err().0, 1);
    assert_eq!(chain.require(id, invoice.commitment()), Some(UnknownRecord));
    chain.run_all(vec![invoice.step(), pay(30)]).unwrap();
    assert_eq!(chain.run_all(vec![pay(30), invoice.step()]), Err((1, RecordExists)));
    assert_eq!(chain.account(1).balance, Amount(130));
}

#[test]
fn p8_of_two_updates_exactly_one_succeeds() {
    let (mut chain, id) = chain_with_collection();
    let first = Put::new(id, 1);
    let winner = Put { writer: 1, ..Put::new(id, 2) }.replacing(first);
    let loser = Put::new(id, 3).replacing(first);
    chain.run(first.step()).unwrap();
    let before = chain.record(id, first.commitment());
    chain.run(winner.step()).unwrap();
    assert_eq!(chain.run(loser.step()), Err(RecordNotCurrent));
    assert_eq!(
        chain.record(id, first.commitment()),
        RecordEntry { replaced_by: winner.commitment(), ..before }
    );
    let required = [first, winner, loser].map(|put| chain.require(id, put.commitment()));
    assert_eq!(required, [Some(RecordNotCurrent), None, Some(UnknownRecord)]);
    assert_eq!(chain.require(CollectionId([1; 32]), first.commitment()), Some(UnknownCollection));
}

#[test]
fn p8_a_record_replaces_neither_itself_nor_one_of_another_collection() {
    let (mut chain, id) = chain_with_collection();
    let other_terms = terms(1, 0..2);
    chain.run(set_collection(other_terms.id(), &other_terms, 0..2)).unwrap();
    let put = Put::new(id, 1);
    let foreign = Put::new(other_terms.id(), 1);
    chain.run(foreign.step()).unwrap();
    assert_eq!(chain.error_of(put.replacing(foreign).step()), Some(UnknownRecord));
    assert_eq!(chain.error_of(put.replacing(put).step()), Some(UnknownRecord));
    assert_eq!(
        chain.error_of(Put { replaces: Some(Commitment([0; 32])), ..put }.step()),
        Some(UnknownRecord)
    );
}

#[test]
fn p10_an_erasure_is_permanent_and_frozen_members_can_agree_to_it() {
    let (mut chain, id) = chain_with_collection();
    let put = Put::new(id, 1);
    chain.run(put.step()).unwrap();
    let before = chain.record(id, put.commitment());
    chain.set_status(2, AccountStatus::Frozen);
    let erased = Event::PrivateErased { collection: id, commitment: put.commitment() };
    assert_eq!(chain.run(put.erase(&[1, 2])), Ok(vec![erased]));
    assert_eq!(chain.run(put.erase(&[1, 2])), Ok(vec![]));
    assert_eq!(chain.record(id, put.commitment()), RecordEntry { erased: true, ..before });
    assert_eq!(chain.require(id, put.commitment()), Some(RecordNotCurrent));
    assert_eq!(chain.run(put.step()), Err(RecordExists));
    assert_eq!(chain.run(Put::new(id, 2).replacing(put).step()), Err(RecordNotCurrent));
}

#[test]
fn p10_one_transaction_can_replace_a_record_and_erase_the_old_one() {
    let (mut chain, id) = chain_with_collection();
    let old = Put::new(id, 1);
    let new = Put::new(id, 2);
    chain.run_all(vec![old.step(), new.replacing(old).step(), old.erase(&[0, 1]).into()]).unwrap();
    let entry = chain.record(id, old.commitment());
    assert_eq!((entry.erased, entry.replaced_by), (true, new.commitment()));
    assert_eq!(chain.require(id, new.commitment()), None);
}

#[test]
fn p11_a_record_expires_after_the_lifetime_that_applied_when_it_was_committed() {
    let (mut chain, id) = chain_with(3, &Terms { lifetime_ms: 500, ..terms(1, 0..3) });
    let brief = Put::new(id, 1);
    let lasting = Put { version: 2, ..Put::new(id, 2) };
    chain.run(brief.step()).unwrap();
    chain.run(set_collection(id, &Terms { lifetime_ms: u64::MAX, ..terms(2, 0..3) }, 0..3)).unwrap();
    chain.run(lasting.step()).unwrap();
    assert_eq!([brief, lasting].map(|put| chain.record(id, put.commitment()).expiry_ms.0), [1_500, u64::MAX]);
    chain.time_ms = 1_499;
    assert_eq!(chain.require(id, brief.commitment()), None);
    chain.time_ms = 1_500;
    assert_eq!(chain.require(id, brief.commitment()), Some(RecordNotCurrent));
    assert_eq!(
        chain.error_of(Put { version: 2, ..Put::new(id, 3) }.replacing(brief).step()),
        Some(RecordNotCurrent)
    );
    assert_eq!(chain.error_of(Put { version: 2, ..brief }.erase(&[0, 1])), None);
}

/// Checks the order in which the `put_private` instruction reports errors, by starting with every fault at
/// once and removing one at a time.
#[test]
fn p13_put_private_reports_the_first_error_of_the_table() {
    let (mut chain, id) = chain_with_collection();
    let erased = Put::new(id, 8);
    let existing = Put { writer: 2, ..Put::new(id, 9) };
    chain.run_all(vec![erased.step(), erased.erase(&[0, 1]).into(), existing.signed_by(&[0, 2])]).unwrap();
    let members = List::new(vec![member(0), member(1), Member { writes: false, ..member(2) }]).unwrap();
    chain.run(set_collection(id, &Terms { members, ..terms(2, 0..3) }, 0..3)).unwrap();
    chain.parameters.account_state_bytes_max = 1;
    chain.time_ms = UNTIL_MS + 1;

    let put = Put { version: 2, ..existing }.replacing(Put::new(id, 7));
    let elsewhere = Put { collection: CollectionId([1; 32]), ..put };
    assert_eq!(chain.error_of(elsewhere.signed_by(&[3])), Some(UnknownCollection));
    assert_eq!(chain.error_of(put.signed_by(&[3])), Some(SignaturesExpired));
    chain.time_ms = UNTIL_MS;
    assert_eq!(chain.error_of(put.signed_by(&[3])), Some(BadSignature));
    assert_eq!(chain.error_of(put.signed_by(&[2])), Some(TooFewSignatures));
    assert_eq!(chain.error_of(put.signed_by(&[0, 2])), Some(NotPermitted));
    let put = Put { writer: 0, digest: erased.digest, ..put };
    assert_eq!(chain.error_of(put.signed_by(&[0, 2])), Some(RecordExists));
    let put = Put { digest: existing.digest, ..put };
    assert_eq!(chain.error_of(put.signed_by(&[0, 2])), Some(UnknownRecord));
    assert_eq!(chain.error_of(put.replacing(erased).signed_by(&[0, 2])), Some(RecordNotCurrent));
    assert_eq!(chain.error_of(put.replacing(existing).signed_by(&[0, 2])), Some(StateQuota));
    chain.parameters.account_state_bytes_max = 10_000;
    assert_eq!(chain.error_of(put.replacing(existing).signed_by(&[0, 2])), None);
}

#[test]
fn p13_erase_private_reports_the_first_error_of_the_table() {
    let (mut chain, id) = chain_with_collection();
    let put = Put::new(id, 1);
    assert_eq!(chain.error_of(Put::new(CollectionId([1; 32]), 1).erase(&[3])), Some(UnknownCollection));
    assert_eq!(chain.error_of(put.erase(&[3])), Some(BadSignature));
    assert_eq!(chain.error_of(put.erase(&[0])), Some(TooFewSignatures));
    assert_eq!(chain.error_of(put.erase(&[0, 1])), Some(UnknownRecord));
    chain.run(put.step()).unwrap();
    for signatures in [put.receipts(&[0, 1]), Put::new(id, 2).consents(&[0, 1])] {
        assert_eq!(chain.error_of(put.erase_with(signatures)), Some(BadSignature));
    }
    assert_eq!(chain.error_of(put.erase(&[0, 1])), None);
}
