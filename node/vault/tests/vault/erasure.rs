//! Consent to erasures, deletion and expiry (P22, P23).

use crate::world::faults::Fault;
use crate::world::site::DiskImage;
use crate::world::{
    World, descriptor, fields, members, organisation, pass_seconds, scratch_directory, settle, terms,
    vault_key,
};
use quorate_rpc_types::private::{
    PrivateErase, PrivateEraseView, PrivateExport, PrivateGet, PrivateStatus, RecordState,
};
use quorate_types::private::{ErasureConsent, Terms, VaultStatement};
use quorate_types::{CollectionId, Commitment};
use quorate_vault::VaultError;
use quorate_vault::protocol::{Refusal, Request, Response};
use std::ffi::OsStr;
use std::time::Duration;

/// Returns a simulated network with a collection of three member organisations and one private record.
async fn with_record(change: impl FnOnce(&mut Terms)) -> (World, CollectionId, Commitment) {
    let world = World::new(3);
    let mut first = terms(0..3, 3);
    change(&mut first);
    let id = world.create(first);
    settle().await;
    let record = world.write(0, id, "evidence").await;
    (world, id, record)
}

async fn consent(world: &World, site: usize, id: CollectionId, record: Commitment) -> PrivateEraseView {
    world.vault(site).erase(PrivateErase::new(id, record)).await.unwrap()
}

fn stored(world: &World, site: usize) -> u64 {
    world.vault(site).figures().stored
}

#[tokio::test(start_paused = true)]
async fn p23_a_vault_agrees_only_when_its_own_operator_asks() {
    let (mut world, id, record) = with_record(|terms| terms.erasers = 2).await;
    for _ in 0..2 {
        let view = consent(&world, 0, id, record).await;
        assert_eq!((view.signers, view.needed, view.step), (vec![organisation(0)], 2, None));
    }
    world.sites[1].crash().await;
    world.sites[1].start();
    assert_eq!(world.get(1, id, record).await.erasure_signers, [organisation(0)]);
    world.set_fault(0, Fault::Cut);
    let view = consent(&world, 1, id, record).await;
    assert_eq!(Vec::from_iter(view.silent.iter().map(|member| member.organisation)), [organisation(0)]);
    assert_eq!(world.state(2, id, record).await, RecordState::Available, "consent alone deletes nothing");
    world.chain.submit(vec![view.step.unwrap()]).unwrap();
    assert!(consent(&world, 2, id, record).await.erased);
}

#[tokio::test(start_paused = true)]
async fn p23_a_member_that_was_offline_collects_the_earlier_consent() {
    let (mut world, id, record) = with_record(|terms| terms.erasers = 2).await;
    world.sites[1].stop().await;
    consent(&world, 0, id, record).await;
    world.sites[1].start();
    world.chain.submit(vec![consent(&world, 1, id, record).await.step.unwrap()]).unwrap();
}

#[tokio::test(start_paused = true)]
async fn p23_consent_does_not_outlast_the_terms_or_the_key() {
    let (world, id, record) = with_record(|terms| terms.erasers = 3).await;
    consent(&world, 0, id, record).await;
    world.amend(id, |terms| terms.erasers = 2);
    assert_eq!(consent(&world, 1, id, record).await.signers, [organisation(1)]);
    world.publish(1, &[vault_key(99).public()]);
    assert_eq!(consent(&world, 2, id, record).await.signers, [organisation(2)]);
}

#[tokio::test(start_paused = true)]
async fn p23_false_consent_is_not_counted() {
    let (world, id, record) = with_record(|terms| terms.erasers = 2).await;
    let statement = ErasureConsent { collection: id, version: 1, commitment: record };
    let sign = |owner, statement: ErasureConsent| {
        statement.sign(world.chain.id, &descriptor(owner, 1, &[world.key(1)]), &vault_key(1)).unwrap()
    };
    let for_another_record = sign(1, ErasureConsent { commitment: Commitment([1; 32]), ..statement });
    for (signed, refusal) in
        [(for_another_record, Refusal::Invalid), (sign(2, statement), Refusal::NotShared)]
    {
        assert_eq!(
            world.ask(world.key(1), 0, Request::Erase(statement, signed)).await,
            Response::Refused(refusal)
        );
    }
    assert_eq!(consent(&world, 0, id, record).await.signers, [organisation(0)]);
    let commitment = world.put(0, id, "pending").await.unwrap().commitment;
    let refused = world.vault(0).erase(PrivateErase::new(id, commitment)).await;
    assert_eq!(refused, Err(VaultError::Record { commitment, state: RecordState::Pending }));
}

#[tokio::test(start_paused = true)]
async fn p22_an_erased_record_is_withheld_at_once_and_then_deleted() {
    let (world, id, record) = with_record(|_| ()).await;
    world.erase(0, id, record).await;
    for site in 0..3 {
        assert_eq!(world.state(site, id, record).await, RecordState::Erased);
        assert!(!world.serves(site, world.key((site + 1) % 3), id, record).await);
    }
    settle().await;
    for site in 0..3 {
        assert_eq!((stored(&world, site), world.vault(site).figures().deleted_total), (0, 1));
    }
}

#[tokio::test(start_paused = true)]
async fn p22_an_old_copy_of_the_directory_does_not_bring_an_erased_record_back() {
    for is_pruned in [false, true] {
        let (mut world, id, record) = with_record(|_| ()).await;
        let backup = world.sites[1].image();
        world.erase(0, id, record).await;
        settle().await;
        if is_pruned {
            world.node(1).prune();
        }
        world.sites[1].restart_from(&backup).await;
        let first_answer = world.vault(1).get(PrivateGet::new(id, record)).await;
        assert!(!first_answer.is_ok_and(|view| view.fields.is_some()));
        settle().await;
        assert_eq!((world.state(1, id, record).await, stored(&world, 1)), (RecordState::Erased, 0));
    }
}

#[tokio::test(start_paused = true)]
async fn p22_an_old_copy_of_the_ledger_does_not_bring_an_erased_record_back() {
    let (world, id, record) = with_record(|_| ()).await;
    let before = world.chain.height();
    world.erase(0, id, record).await;
    settle().await;
    world.node(1).restore(before);
    settle().await;
    assert_eq!(world.vault(1).get(PrivateGet::new(id, record)).await, Err(VaultError::CatchingUp));
    assert_eq!(stored(&world, 1), 0);
}

/// A database can keep deleted rows in its log or in free pages, so the erasure must not depend on it.
#[tokio::test(start_paused = true)]
async fn p22_the_database_from_before_an_erasure_is_useless_with_the_keys_from_after_it() {
    let (mut world, id, erased) = with_record(|_| ()).await;
    let kept = world.write(0, id, "kept").await;
    let before = world.sites[1].image();
    let height = world.chain.height();
    world.erase(0, id, erased).await;
    settle().await;
    let mut mixed = before.clone();
    let name = OsStr::new("record-keys");
    mixed.insert(name.into(), world.sites[1].image()[name].clone());

    // The thief has a node from before the erasure, and no peer.
    world.node(1).restore(height);
    world.set_fault(1, Fault::Cut);
    let readable = async |world: &mut World, image: &DiskImage| {
        world.sites[1].restart_from(image).await;
        [world.get(1, id, erased).await.fields.is_some(), world.get(1, id, kept).await.fields.is_some()]
    };
    assert_eq!(readable(&mut world, &before).await, [true, true]);
    assert_eq!(readable(&mut world, &mixed).await, [false, true]);
}

#[tokio::test(start_paused = true)]
async fn p22_no_copy_from_before_a_record_was_written_has_its_key() {
    let (world, id, first) = with_record(|_| ()).await;
    let keys = || world.sites[1].image().remove(OsStr::new("record-keys")).unwrap();
    let write_to_slot = async |slot: usize| {
        let before = keys();
        world.write(0, id, "later").await;
        let key = keys()[32 * (slot + 1)..][..32].to_vec();
        assert!(before.chunks(32).all(|old| old != key), "slot {slot}");
    };
    write_to_slot(1).await;
    world.erase(0, id, first).await;
    settle().await;
    write_to_slot(0).await;
}

/// Earlier releases wrote keys ahead of use, so older copies of the key file can contain the keys of their records.
#[tokio::test(start_paused = true)]
async fn p22_the_encrypted_contents_of_an_erased_record_leave_the_log() {
    let (world, id, record) = with_record(|_| ()).await;
    let copy = scratch_directory();
    world.sites[1]
        .image()
        .iter()
        .for_each(|(name, bytes)| std::fs::write(copy.path().join(name), bytes).unwrap());
    let database = rusqlite::Connection::open(copy.path().join("records.sqlite")).unwrap();
    let sealed: Vec<u8> = database.query_row("SELECT sealed FROM contents", [], |row| row.get(0)).unwrap();
    let is_on_disk = || {
        let contains = |file: &Vec<u8>| file.windows(32).any(|some| some == &sealed[..32]);
        world.sites[1].image().values().any(contains)
    };
    assert!(is_on_disk());
    world.erase(0, id, record).await;
    settle().await;
    assert!(!is_on_disk());
}

#[tokio::test(start_paused = true)]
async fn p22_a_removed_member_retains_an_erased_record_until_its_operator_deletes_it() {
    for is_pruned in [false, true] {
        let (mut world, id, record) = with_record(|_| ()).await;
        world.sites[2].stop().await;
        world.amend(id, |terms| (terms.members, terms.copies) = (members(0..2), 2));
        world.erase(0, id, record).await;
        if is_pruned {
            world.node(2).prune();
        }
        world.sites[2].start();
        settle().await;
        let mut call = PrivateGet::new(id, record);
        call.retained = true;
        let found = world.vault(2).get(call.clone()).await.unwrap();
        assert_eq!((found.retained, found.fields), (true, Some(fields("evidence"))));
        assert_eq!(
            (world.state(2, id, record).await, world.vault(2).figures().retained),
            (RecordState::Erased, 1)
        );
        assert_eq!(world.vault(1).get(call.clone()).await.unwrap().fields, None);

        let view = consent(&world, 2, id, record).await;
        assert!(view.erased && view.deleted);
        settle().await;
        assert_eq!((world.vault(2).get(call).await.unwrap().fields, stored(&world, 2)), (None, 0));
    }
}

#[tokio::test(start_paused = true)]
async fn p23_a_removed_member_can_delete_its_copy_of_a_current_record() {
    let (world, id, record) = with_record(|_| ()).await;
    world.amend(id, |terms| (terms.members, terms.copies) = (members(0..2), 2));
    let mut call = PrivateErase::new(id, record);
    assert_eq!(world.vault(2).erase(call.clone()).await, Err(VaultError::NotMember(id)));
    assert_eq!(world.state(2, id, record).await, RecordState::Available);
    call.own_copy = true;
    assert!(matches!(world.vault(1).erase(call.clone()).await, Err(VaultError::Invalid(_))));
    let view = world.vault(2).erase(call.clone()).await.unwrap();
    assert_eq!((view.erased, view.deleted, view.step), (false, true, None));
    assert!(!world.vault(2).erase(call).await.unwrap().deleted);
    assert_eq!(world.state(2, id, record).await, RecordState::NotReadable);
    assert_eq!(world.state(1, id, record).await, RecordState::Available);
}

#[tokio::test(start_paused = true)]
async fn p22_a_member_that_rejoins_deletes_the_records_that_it_had_retained() {
    let (world, id, record) = with_record(|_| ()).await;
    world.amend(id, |terms| (terms.members, terms.copies) = (members(0..2), 2));
    world.erase(0, id, record).await;
    settle().await;
    assert_eq!(stored(&world, 2), 1);
    world.amend_member(id, 2, |_| ());
    assert!(!world.serves(2, world.key(0), id, record).await);
    settle().await;
    assert_eq!(stored(&world, 2), 0);
}

#[tokio::test(start_paused = true)]
async fn p22_a_member_that_was_offline_carries_out_an_erasure_from_before_its_removal() {
    let (mut world, id, record) = with_record(|_| ()).await;
    world.sites[2].stop().await;
    world.erase(0, id, record).await;
    world.amend(id, |terms| (terms.members, terms.copies) = (members(0..2), 2));
    world.sites[2].start();
    settle().await;
    assert_eq!(stored(&world, 2), 0);
}

#[tokio::test(start_paused = true)]
async fn p22_a_record_expires_in_every_vault_and_also_where_it_is_retained() {
    let (world, id, record) = with_record(|terms| terms.lifetime_ms = 60_000).await;
    let retained = world.write(0, id, "retained").await;
    world.amend(id, |terms| (terms.members, terms.copies) = (members(0..2), 2));
    world.erase(0, id, retained).await;
    settle().await;
    assert_eq!([0, 2].map(|site| stored(&world, site)), [1, 2]);
    world.chain.skip(Duration::from_secs(60));
    assert!(!world.serves(0, world.key(1), id, record).await);
    assert_eq!(world.state(2, id, record).await, RecordState::Expired);
    settle().await;
    assert_eq!([0, 1, 2].map(|site| stored(&world, site)), [0; 3]);
}

#[tokio::test(start_paused = true)]
async fn p22_a_wrong_block_time_destroys_nothing() {
    let (mut world, id, record) = with_record(|terms| terms.lifetime_ms = 3_600_000).await;
    let pending = world.put(0, id, "pending").await.unwrap().commitment;
    let before = world.chain.height();
    world.chain.forge_time(Duration::from_hours(1_000));
    pass_seconds(5).await;
    assert_eq!((world.state(1, id, record).await, stored(&world, 1)), (RecordState::Expired, 2));
    let status = world.vault(0).status(PrivateStatus::default(), |_| true).await.unwrap();
    assert_eq!(status.collections[0].vaults[1].report.as_ref().unwrap().to_delete, 1);
    world.recover_from(before).await;
    assert_eq!(world.get(1, id, record).await.fields, Some(fields("evidence")));
    assert_eq!(world.state(1, id, pending).await, RecordState::Pending);
}

#[tokio::test(start_paused = true)]
async fn p22_a_wrong_clock_destroys_nothing() {
    let (world, id, record) = with_record(|terms| terms.lifetime_ms = 60_000).await;
    world.node(1).condition().clock_error_ms = 3_600_000;
    settle().await;
    assert_eq!((world.state(1, id, record).await, stored(&world, 1)), (RecordState::Expired, 1));
    let page = world.vault(1).export(PrivateExport::new(id, 0)).await.unwrap();
    assert_eq!((page.records.len(), page.missing.len()), (0, 1));
    world.node(1).condition().clock_error_ms = 0;
    assert_eq!(world.state(1, id, record).await, RecordState::Available);
}

#[tokio::test(start_paused = true)]
async fn p22_an_expired_record_is_not_served_while_the_chain_is_idle() {
    let (world, id, record) = with_record(|terms| terms.lifetime_ms = 60_000).await;
    let height = world.chain.height();
    assert!(world.serves(0, world.key(1), id, record).await);
    pass_seconds(60).await;
    let view = world.get(0, id, record).await;
    assert_eq!((view.state, view.current, view.fields), (RecordState::Expired, false, None));
    assert!(!world.serves(0, world.key(1), id, record).await);
    assert_eq!(world.chain.height(), height);
}
