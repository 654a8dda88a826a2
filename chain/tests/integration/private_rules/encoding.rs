//! The golden bytes of the instructions, state entries, events, errors and domain tags for private data (P13).
//!
//! In the expected bytes, `0a*32` stands for 32 bytes of that value.

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{List, Text, decode, encode};
use quorate_types::crypto::Domain;
use quorate_types::private::{
    CollectionEntry, CollectionHead, ErasureConsent, Member, RecordEntry, StorageClaim, Terms,
    TermsSignature, TermsSignatures, VaultAddress, VaultDescriptor, VaultSignature, VaultSignatures,
    VaultsEntry,
};
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::state::{StateKey, StateValue};
use quorate_types::{
    AccountId, CollectionId, Commitment, Digest, Instruction, OrganisationId, PublicKey, Signature,
    TimestampMs,
};
use std::fmt::Debug;

const ORGANISATION: OrganisationId = OrganisationId([0x0a; 32]);
const COLLECTION: CollectionId = CollectionId([0xc0; 32]);
const RECORD: Commitment = Commitment([0xc1; 32]);
const OTHER_RECORD: Commitment = Commitment([0xc2; 32]);
const ACCOUNT: AccountId = AccountId([0xac; 32]);
const SIGNATURE: Signature = Signature([0x51; 64]);

const DESCRIPTOR: &str = "0a*32 0700000000000000 01000000 ee*32 03000000 763a31";
const TERMS: &str =
    "01000000 6e 02000000 01000000 0a*32 01 0300000000000000 04 05 0600000000000000 0700000000000000";
const TERMS_SIGNATURES: &str = "01000000 0a*32 51*64";
const VAULT_SIGNATURES: &str = "01000000 0a*32 03 51*64";

fn descriptor() -> VaultDescriptor {
    let vault = VaultAddress { key: PublicKey([0xee; 32]), address: Text::new("v:1").unwrap() };
    VaultDescriptor { organisation: ORGANISATION, serial: 7, vaults: List::new(vec![vault]).unwrap() }
}

fn terms() -> Terms {
    Terms {
        name: Text::new("n").unwrap(),
        version: 2,
        members: List::new(vec![Member {
            organisation: ORGANISATION,
            writes: true,
            since_ms: TimestampMs(3),
        }])
        .unwrap(),
        copies: 4,
        erasers: 5,
        lifetime_ms: 6,
        until_ms: TimestampMs(7),
    }
}

fn terms_signatures() -> TermsSignatures {
    List::new(vec![TermsSignature { organisation: ORGANISATION, signature: SIGNATURE }]).unwrap()
}

fn vault_signatures() -> VaultSignatures {
    List::new(vec![VaultSignature { organisation: ORGANISATION, key_index: 3, signature: SIGNATURE }])
        .unwrap()
}

#[track_caller]
fn check<T: BorshSerialize + BorshDeserialize + PartialEq + Debug>(value: T, expected: &str) {
    let expand = |word: &str| {
        word.split_once('*').map_or(word.into(), |(byte, count)| byte.repeat(count.parse().unwrap()))
    };
    let bytes = encode(&value);
    assert_eq!(hex::encode(&bytes), expected.split(' ').map(expand).collect::<String>());
    assert_eq!(decode(&bytes), Ok(value));
}

#[test]
fn instructions_have_these_bytes() {
    let collection = COLLECTION;
    let commitment = RECORD;
    check(Instruction::RequirePrivate { collection, commitment }, "43 c0*32 c1*32");
    check(
        Instruction::SetVaults { descriptor: descriptor(), signature: SIGNATURE },
        &format!("70 {DESCRIPTOR} 51*64"),
    );
    check(
        Instruction::SetCollection { collection, terms: terms(), signatures: terms_signatures() },
        &format!("71 c0*32 {TERMS} {TERMS_SIGNATURES}"),
    );
    for (replaces, bytes) in [(None, "00"), (Some(RECORD), "01 c1*32")] {
        let digest = Digest([0xd1; 32]);
        let until_ms = TimestampMs(9);
        let receipts = vault_signatures();
        check(
            Instruction::PutPrivate {
                collection,
                written_by: ORGANISATION,
                digest,
                replaces,
                until_ms,
                receipts,
            },
            &format!("72 c0*32 0a*32 d1*32 {bytes} 0900000000000000 {VAULT_SIGNATURES}"),
        );
    }
    check(
        Instruction::ErasePrivate { collection, commitment, signatures: vault_signatures() },
        &format!("73 c0*32 c1*32 {VAULT_SIGNATURES}"),
    );
}

#[test]
fn state_entries_have_these_bytes() {
    check(StateKey::Vaults(ORGANISATION), "50 0a*32");
    let vaults = VaultsEntry { descriptor: descriptor(), signature: SIGNATURE };
    check(StateValue::Vaults(Box::new(vaults)), &format!("50 {DESCRIPTOR} 51*64"));
    check(StateKey::Collection(COLLECTION), "51 c0*32");
    let collection = CollectionEntry { terms: terms(), signatures: terms_signatures(), payer: ACCOUNT };
    check(StateValue::Collection(Box::new(collection)), &format!("51 {TERMS} {TERMS_SIGNATURES} ac*32"));
    check(StateKey::CollectionHead(COLLECTION), "52 c0*32");
    check(StateValue::CollectionHead(CollectionHead { count: 2, last: RECORD }), "52 0200000000000000 c1*32");
    check(StateValue::CollectionHead(CollectionHead::default()), "52 00*8 00*32");
    check(StateKey::PrivateRecord(COLLECTION, RECORD), "53 c0*32 c1*32");
    let record = RecordEntry {
        number: 2,
        previous: RECORD,
        writer: ORGANISATION,
        time_ms: TimestampMs(3),
        expiry_ms: TimestampMs(4),
        replaced_by: OTHER_RECORD,
        erased: true,
    };
    check(
        StateValue::PrivateRecord(Box::new(record)),
        "53 0200000000000000 c1*32 0a*32 0300000000000000 0400000000000000 c2*32 01",
    );
}

#[test]
fn signed_statements_have_these_bytes() {
    let collection = COLLECTION;
    let commitment = RECORD;
    let replaces = Some(OTHER_RECORD);
    let until_ms = TimestampMs(9);
    check(
        StorageClaim { collection, version: 2, commitment, actor: ACCOUNT, replaces, until_ms },
        "c0*32 02000000 c1*32 ac*32 01 c2*32 0900000000000000",
    );
    check(ErasureConsent { collection, version: 2, commitment }, "c0*32 02000000 c1*32");
}

#[test]
fn events_have_these_bytes_and_names() {
    let collection = COLLECTION;
    let commitment = RECORD;
    for (event, name, bytes) in [
        (Event::VaultsSet { organisation: ORGANISATION }, "vaults_set", "70 0a*32"),
        (Event::CollectionSet { collection, version: 2 }, "collection_set", "71 c0*32 02000000"),
        (Event::PrivatePut { collection, commitment }, "private_put", "72 c0*32 c1*32"),
        (Event::PrivateErased { collection, commitment }, "private_erased", "73 c0*32 c1*32"),
    ] {
        assert_eq!(event.name(), name);
        check(event, bytes);
    }
}

#[test]
fn errors_have_these_numbers_and_names() {
    for (number, name) in [
        (11, "unknown_organisation"),
        (14, "weak_key"),
        (40, "unknown_collection"),
        (41, "bad_terms"),
        (42, "stale_version"),
        (43, "signatures_expired"),
        (44, "bad_signature"),
        (45, "too_few_signatures"),
        (7, "not_permitted"),
        (46, "record_exists"),
        (47, "unknown_record"),
        (48, "record_not_current"),
        (25, "state_quota"),
    ] {
        let error: ExecutionError = serde_json::from_value(name.into()).unwrap();
        check(error, &format!("{number:02x}"));
    }
}

#[test]
fn domains_have_these_tags() {
    for (domain, name) in [
        (Domain::Vaults, "vaults"),
        (Domain::Collection, "collection"),
        (Domain::Terms, "terms"),
        (Domain::PrivateField, "private-field"),
        (Domain::PrivateContents, "private-contents"),
        (Domain::PrivateRecord, "private-record"),
        (Domain::PrivateHeld, "private-held"),
        (Domain::PrivateErase, "private-erase"),
    ] {
        assert_eq!(domain.tag(), format!("quorate/{name}/1\0").as_bytes());
        assert!(Domain::ALL.contains(&domain));
    }
}
