//! The golden bytes of the messages between vaults. In the expected bytes, `0a*32` stands for 32 bytes of that value.

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{List, decode, encode};
use quorate_types::private::{ErasureConsent, StorageClaim, VaultSignature};
use quorate_types::{
    AccountId, ChainId, CollectionId, Commitment, Digest, Height, OrganisationId, Signature, TimestampMs,
};
use quorate_vault::protocol::{
    DescriptorId, Fetched, Offer, Payload, Refusal, Report, Request, Response, View,
};
use std::fmt::Debug;

const ORGANISATION: OrganisationId = OrganisationId([0x0a; 32]);
const COLLECTION: CollectionId = CollectionId([0xc0; 32]);
const RECORD: Commitment = Commitment([0xc1; 32]);
const SIGNED: VaultSignature =
    VaultSignature { organisation: ORGANISATION, key_index: 3, signature: Signature([0x51; 64]) };
const VIEW: &str = "cc*32 02000000 7e*32 01000000 0a*32 0500000000000000 d5*32";

fn view() -> View {
    let descriptor = DescriptorId { organisation: ORGANISATION, serial: 5, hash: Digest([0xd5; 32]) };
    let descriptors = List::new(vec![descriptor]).unwrap();
    View { chain: ChainId([0xcc; 32]), version: 2, terms: CollectionId([0x7e; 32]), descriptors }
}

#[track_caller]
fn check<T: BorshSerialize + BorshDeserialize + PartialEq + Debug>(value: T, expected: &str) {
    let expand = |word: &str| {
        word.split_once('*').map_or(word.into(), |(byte, count)| byte.repeat(count.parse().unwrap()))
    };
    let bytes = encode(&value);
    let found: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
    assert_eq!(found, expected.split(' ').map(expand).collect::<String>());
    assert_eq!(decode(&bytes), Ok(value));
}

#[test]
fn requests_have_these_bytes() {
    let collection = COLLECTION;
    let commitment = RECORD;
    let actor = AccountId([0xac; 32]);
    let claim =
        StorageClaim { collection, version: 2, commitment, actor, replaces: None, until_ms: TimestampMs(9) };
    for (contents, bytes) in [(None, "00"), (Payload::of(b"ab"), "01 02000000 6162")] {
        check(
            Request::Offer(Box::new(Offer { claim, writer: ORGANISATION, view: view(), bytes: 2, contents })),
            &format!("01 c0*32 02000000 c1*32 ac*32 00 0900000000000000 0a*32 {VIEW} 02000000 {bytes}"),
        );
    }
    check(Request::Fetch(collection, List::new(vec![commitment]).unwrap()), "02 c0*32 01000000 c1*32");
    check(Request::FetchPart(collection, commitment, 512 * 1024), "03 c0*32 c1*32 00000800");
    let consent = ErasureConsent { collection, version: 2, commitment };
    check(Request::Erase(consent, SIGNED), "04 c0*32 02000000 c1*32 0a*32 03 51*64");
    check(Request::Status(collection), "05 c0*32");
}

#[test]
fn responses_have_these_bytes() {
    use Refusal::*;
    let refusals =
        [CatchingUp, Busy, NotShared, TermsChanged, Committed, Deadline, NoSpace, Invalid, Failure];
    for (number, refusal) in (1..).zip(refusals) {
        check(Response::Refused(refusal), &format!("00 0{number}"));
    }
    check(Response::Receipt(SIGNED), "01 0a*32 03 51*64");
    let contents = Fetched::Contents(Some(TimestampMs(9)), Payload::of(b"ab").unwrap());
    check(
        Response::Records(
            view(),
            List::new(vec![Fetched::Absent, contents, Fetched::Large(None, 7)]).unwrap(),
        ),
        &format!("02 {VIEW} 03000000 00 01 01 0900000000000000 02000000 6162 02 00 07000000"),
    );
    check(Response::Part(Payload::of(b"ab").unwrap()), "03 02000000 6162");
    check(Response::Consent(None), "04 00");
    check(Response::Consent(Some(SIGNED)), "04 01 0a*32 03 51*64");
    let erasures_signed = List::new(vec![RECORD]).unwrap();
    check(
        Response::Report(Report {
            organisation: ORGANISATION,
            height: Height(6),
            catching_up: true,
            missing: 7,
            to_delete: 8,
            erasures_signed,
        }),
        "05 0a*32 0600000000000000 01 0700000000000000 0800000000000000 01000000 c1*32",
    );
}

#[test]
fn debug_output_omits_the_contents() {
    assert_eq!(format!("{:?}", Response::Part(Payload::of(b"secret").unwrap())), "Part(Payload(..))");
}
