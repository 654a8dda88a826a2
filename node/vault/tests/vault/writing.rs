//! Tests of writing a private record: requests to store it, storage receipts, and the deadline for committing
//! it (P17 to P19).

use crate::world::faults::Fault;
use crate::world::site::DiskImage;
use crate::world::{World, account, contents, fields, offer, organisation, pass_seconds, settle, vault_key};
use quorate_rpc_types::private::{Fields, PrivateGet, PrivatePut, RecordState};
use quorate_types::codec::encode;
use quorate_types::private::{CONTENTS_BYTES_MAX, ContentsError};
use quorate_types::state::AccountStatus;
use quorate_types::{CollectionId, Commitment, Instruction, Step, TimestampMs};
use quorate_vault::VaultError;
use quorate_vault::protocol::{INLINE_BYTES_MAX, Offer, PART_BYTES_MAX, Payload, Refusal, Request, Response};
use std::time::Duration;

/// Returns a value with which the encoded contents have this size.
fn value_for(bytes: usize) -> Vec<u8> {
    vec![7; bytes - encode(&contents("")).len()]
}

fn has_receipt_of(step: &Step, index: usize) -> bool {
    let Instruction::PutPrivate { receipts, .. } = &step.instruction else { panic!("{step:?}") };
    receipts.iter().any(|receipt| receipt.organisation == organisation(index))
}

async fn send(world: &World, from: usize, to: usize, offer: Offer) -> Response {
    world.ask(world.key(from), to, Request::Offer(Box::new(offer))).await
}

#[tokio::test(start_paused = true)]
async fn p17_a_record_reaches_the_members_and_nobody_else() {
    let (world, id) = World::with_collection(3, 2, 2).await;
    let put = world.put(0, id, "120 EUR").await.unwrap();
    let pending = world.get(1, id, put.commitment).await;
    assert_eq!((pending.state, pending.fields), (RecordState::Pending, Some(fields("120 EUR"))));
    assert_eq!(pending.pending.map(|conditions| conditions.actor), Some(account(0)));
    assert_eq!(world.state(2, id, put.commitment).await, RecordState::Unknown);

    let record = world.commit(put);
    for member in 0..2 {
        let found = world.get(member, id, record).await;
        assert_eq!((found.state, found.number, found.current), (RecordState::Available, Some(1), true));
        assert_eq!((found.fields, found.writer), (Some(fields("120 EUR")), Some(organisation(0))));
    }
    assert_eq!(world.state(2, id, record).await, RecordState::NotReadable);
    assert!(!world.has_received(world.key(2), record));
    assert_ne!(world.put(0, id, "120 EUR").await.unwrap().commitment, record, "each record has a new seed");
}

#[tokio::test(start_paused = true)]
async fn p17_a_failed_write_names_the_missing_members_and_leaves_nothing_with_the_writer() {
    let (world, id) = World::with_collection(5, 6, 3).await;
    world.set_fault(1, Fault::Cut);
    world.set_fault(2, Fault::Stall);
    world.set_fault(3, Fault::FalseSignatures);
    let error = world.put(0, id, "secret").await.unwrap_err();
    let VaultError::TooFewCopies { stored: 2, needed: 3, silent } = &error else { panic!("{error}") };
    let reasons: Vec<_> = silent.iter().map(|member| format!("{}: {}", member.name, member.reason)).collect();
    let expected = [
        "bank-1: its vault is not reachable",
        "bank-2: its vault did not respond in time",
        "bank-3: its vault sent an invalid response",
        "bank-5: it has published no vault",
    ];
    assert_eq!(reasons, expected);
    assert!(!format!("{error} {error:?}").contains("secret"));
    settle().await;
    let figures = world.vault(0).figures();
    assert_eq!((figures.stored, figures.failed_writes_total, figures.invalid_responses_total), (0, 1, 1));
}

#[tokio::test(start_paused = true)]
async fn p17_a_false_receipt_or_a_stalling_member_does_not_hold_up_a_write() {
    let (world, id) = World::with_collection(4, 4, 2).await;
    world.set_fault(1, Fault::FalseSignatures);
    world.set_fault(2, Fault::Stall);
    world.set_fault(3, Fault::Delay(Duration::from_millis(100)));
    let put = tokio::time::timeout(Duration::from_secs(1), world.put(0, id, "1")).await.unwrap().unwrap();
    assert!(has_receipt_of(&put.step, 3));
    world.commit(put);
}

#[tokio::test(start_paused = true)]
async fn p17_a_write_prefers_the_receipt_of_a_member_that_keeps_its_descriptor() {
    let (world, id) = World::with_collection(3, 3, 2).await;
    world.publish(1, &[world.key(1)]);
    world.set_fault(2, Fault::Delay(Duration::from_millis(100)));
    let put = world.put(0, id, "1").await.unwrap();
    world.publish(1, &[]);
    world.commit(put);
}

#[tokio::test(start_paused = true)]
async fn p17_a_write_waits_for_a_member_that_is_a_block_behind() {
    let (world, id) = World::with_collection(2, 2, 2).await;
    world.node(1).lag();
    world.amend(id, |terms| terms.erasers = 2);
    let catch_up = async {
        pass_seconds(1).await;
        world.node(1).catch_up();
    };
    let (put, ()) = tokio::join!(world.put(0, id, "1"), catch_up);
    world.commit(put.unwrap());
}

#[tokio::test(start_paused = true)]
async fn p17_with_one_copy_the_other_members_still_get_the_offer() {
    let (world, id) = World::with_collection(3, 3, 1).await;
    let put = world.put(0, id, "1").await.unwrap();
    settle().await;
    for member in 1..3 {
        assert_eq!(world.state(member, id, put.commitment).await, RecordState::Pending);
    }
}

#[tokio::test(start_paused = true)]
async fn p17_a_vault_refuses_a_write_that_its_organisation_cannot_commit() {
    let (world, id) = World::with_collection(5, 4, 1).await;
    let unknown = CollectionId([1; 32]);
    world.amend_member(id, 1, |member| member.writes = false);
    world.set_status(2, AccountStatus::Frozen);
    world.publish(3, &[]);
    assert_eq!(world.put(0, unknown, "1").await, Err(VaultError::UnknownCollection(unknown)));
    assert_eq!(world.put(1, id, "1").await, Err(VaultError::NotWriter(id)));
    assert_eq!(world.put(2, id, "1").await, Err(VaultError::Frozen));
    assert_eq!(world.put(3, id, "1").await, Err(VaultError::KeyNotPublished(world.key(3))));
    assert_eq!(world.put(4, id, "1").await, Err(VaultError::NotMember(id)));
    let empty = PrivatePut::new(id, Fields::default(), account(0));
    assert_eq!(world.vault(0).put(empty).await, Err(ContentsError::Count(0).into()));
}

#[tokio::test(start_paused = true)]
async fn p17_a_vault_signs_only_a_valid_offer_of_a_member_that_writes() {
    let (world, id) = World::with_collection(5, 4, 1).await;
    world.amend_member(id, 2, |member| member.writes = false);
    world.set_status(3, AccountStatus::Frozen);
    let record = contents("1");
    for (sender, writer) in [(2, 2), (3, 3), (4, 4), (2, 0)] {
        let response = send(&world, sender, 1, offer(&world, writer, id, &record)).await;
        assert_eq!(response, Response::Refused(Refusal::NotShared), "{sender} for {writer}");
    }
    let changes: [(fn(&mut Offer), _); 9] = [
        (|offer| offer.contents = Payload::of(&encode(&contents("2"))), Refusal::Invalid),
        (|offer| offer.contents = Payload::of(b"garbage"), Refusal::Invalid),
        (|offer| offer.contents = None, Refusal::Invalid),
        (|offer| offer.bytes -= 1, Refusal::Invalid),
        (|offer| offer.claim.commitment = Commitment([1; 32]), Refusal::Invalid),
        (|offer| offer.claim.version -= 1, Refusal::TermsChanged),
        (|offer| offer.claim.version += 1, Refusal::CatchingUp),
        (|offer| offer.claim.until_ms = TimestampMs(1), Refusal::Deadline),
        (|offer| offer.claim.until_ms.0 += 7 * 86_400_000, Refusal::Deadline),
    ];
    for (case, (change, refusal)) in changes.into_iter().enumerate() {
        let mut changed = offer(&world, 0, id, &record);
        change(&mut changed);
        assert_eq!(send(&world, 0, 1, changed).await, Response::Refused(refusal), "case {case}");
    }
    assert_eq!(world.vault(1).figures().receipts_total, 0);
    assert!(matches!(send(&world, 0, 1, offer(&world, 0, id, &record)).await, Response::Receipt(_)));
}

#[tokio::test(start_paused = true)]
async fn p17_an_offer_does_not_bring_an_erased_record_back() {
    let (world, id) = World::with_collection(2, 2, 2).await;
    let record = world.write(0, id, "1").await;
    let call = PrivateGet::new(id, record);
    let copy = world.vault(0).get_contents(call).await.unwrap().1.unwrap();
    world.erase(0, id, record).await;
    settle().await;
    assert_eq!(send(&world, 0, 1, offer(&world, 0, id, &copy)).await, Response::Refused(Refusal::Committed));
    settle().await;
    assert_eq!((world.state(1, id, record).await, world.vault(1).figures().stored), (RecordState::Erased, 0));
}

#[tokio::test(start_paused = true)]
async fn p8_a_vault_refuses_to_replace_a_record_that_is_not_current() {
    let (world, id) = World::with_collection(1, 1, 1).await;
    let replace = async |commitment| {
        let mut call = PrivatePut::new(id, fields("new"), account(0));
        call.replaces = Some(commitment);
        world.vault(0).put(call).await
    };
    let first = world.put(0, id, "old").await.unwrap();
    let second = replace(first.commitment).await.unwrap();
    world.chain.submit(vec![first.step, second.step]).unwrap();
    let old = world.get(0, id, first.commitment).await;
    assert_eq!(
        (old.current, old.replaced_by, old.fields),
        (false, Some(second.commitment), Some(fields("old")))
    );
    assert_eq!(replace(first.commitment).await, Err(VaultError::Replaced(first.commitment)));
    world.erase(0, id, second.commitment).await;
    for (commitment, state) in
        [(second.commitment, RecordState::Erased), (Commitment([1; 32]), RecordState::Unknown)]
    {
        assert_eq!(replace(commitment).await, Err(VaultError::Record { commitment, state }));
    }
}

#[tokio::test(start_paused = true)]
async fn p19_a_pending_record_stays_until_a_block_is_later_than_all_its_receipts() {
    let (world, id) = World::with_collection(2, 2, 2).await;
    let early = offer(&world, 0, id, &contents("1"));
    let record = early.claim.commitment;
    let mut late = early.clone();
    late.claim.until_ms.0 += 60_000;
    for one in [late, early] {
        assert!(matches!(send(&world, 0, 1, one).await, Response::Receipt(_)));
    }
    world.chain.skip(Duration::from_secs(100));
    world.node(1).condition().clock_error_ms = 3_600_000;
    settle().await;
    assert_eq!(world.state(1, id, record).await, RecordState::Pending, "a clock alone deletes nothing");
    world.chain.skip(Duration::from_secs(20));
    settle().await;
    assert_eq!(
        (world.state(1, id, record).await, world.vault(1).figures().stored),
        (RecordState::Unknown, 0)
    );
}

#[tokio::test(start_paused = true)]
async fn p19_a_signer_that_misses_the_commit_and_the_deadline_keeps_the_record() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    let put = world.put(0, id, "1").await.unwrap();
    world.sites[0].stop().await;
    world.sites[1].crash().await;
    let record = world.commit(put);
    world.chain.skip(Duration::from_hours(2));
    world.node(1).prune();
    world.sites[1].start();
    settle().await;
    assert_eq!(world.get(1, id, record).await.fields, Some(fields("1")));
}

#[tokio::test(start_paused = true)]
async fn p19_a_deadline_is_at_most_seven_days_ahead_by_default() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    let put = async |world: &World, ahead_ms: u64| {
        let mut call = PrivatePut::new(id, fields("1"), account(0));
        call.until_ms = Some(TimestampMs(world.chain.now().0 + ahead_ms));
        world.vault(0).put(call).await
    };
    for ahead_ms in [0, 7 * 86_400_000 + 1] {
        assert!(matches!(put(&world, ahead_ms).await, Err(VaultError::Invalid(_))), "{ahead_ms}");
    }
    put(&world, 7 * 86_400_000).await.unwrap();
    world.sites[1].reconfigure(|settings| settings.deadline_max = Duration::from_secs(60)).await;
    put(&world, 60_000).await.unwrap();
    assert!(put(&world, 60_001).await.unwrap_err().to_string().contains("does not accept the deadline"));
}

#[tokio::test(start_paused = true)]
async fn an_organisation_can_write_through_a_second_vault() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    let second = world.add_site(0);
    world.publish(0, &[world.key(0), world.key(second), vault_key(99).public()]);
    world.set_fault(1, Fault::Cut);
    settle().await;
    let put =
        async |world: &World| world.vault(second).put(PrivatePut::new(id, fields("1"), account(0))).await;
    assert!(
        matches!(put(&world).await, Err(VaultError::TooFewCopies { stored: 1, .. })),
        "two vaults are one copy"
    );
    world.clear_faults();
    let record = world.commit(put(&world).await.unwrap());
    settle().await;
    assert_eq!(world.state(0, id, record).await, RecordState::Available);
}

#[tokio::test(start_paused = true)]
async fn records_at_the_limits_of_an_offer_and_of_a_part_are_written_and_repaired() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    let mut records = Vec::new();
    let sizes =
        [(INLINE_BYTES_MAX, 0), (INLINE_BYTES_MAX + 1, 1), (PART_BYTES_MAX, 1), (PART_BYTES_MAX + 1, 2)];
    for (bytes, parts) in sizes {
        world.network.traffic().transmissions.clear();
        records.push((world.commit(world.put(0, id, value_for(bytes)).await.unwrap()), bytes));
        assert_eq!(world.network.traffic().transmissions.len(), 1 + parts, "{bytes} bytes");
    }
    let unaligned = world.ask(world.key(1), 0, Request::FetchPart(id, records[3].0, 1)).await;
    assert!(matches!(unaligned, Response::Refused(_)));
    world.sites[1].restart_from(&DiskImage::new()).await;
    settle().await;
    for (record, bytes) in records {
        assert!(world.get(1, id, record).await.fields == Some(fields(value_for(bytes))), "{bytes} bytes");
    }
}

#[tokio::test(start_paused = true)]
async fn a_record_of_4_mib_reaches_the_other_member_and_a_larger_one_is_refused() {
    let (world, id) = World::with_collection(2, 2, 2).await;
    let too_large = world.put(0, id, value_for(CONTENTS_BYTES_MAX + 1)).await;
    assert_eq!(too_large, Err(ContentsError::TooLarge(CONTENTS_BYTES_MAX + 1).into()));
    let record = world.commit(world.put(0, id, value_for(CONTENTS_BYTES_MAX)).await.unwrap());
    assert!(world.get(1, id, record).await.fields == Some(fields(value_for(CONTENTS_BYTES_MAX))));
}
