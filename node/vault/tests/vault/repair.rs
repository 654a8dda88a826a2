//! Tests of fetching missing records, of the background check for damaged ones, and of disaster recovery
//! (P14, P20).

use crate::world::chain::Chain;
use crate::world::faults::Fault;
use crate::world::node::Node;
use crate::world::site::DiskImage;
use crate::world::{World, fields, pass_seconds, settle, terms};
use quorate_rpc_types::private::{PrivateErase, PrivateGet, RecordState};
use quorate_types::Height;
use quorate_vault::VaultError;
use std::ffi::OsStr;
use std::sync::Arc;
use std::time::Duration;

#[tokio::test(start_paused = true)]
async fn p20_a_wiped_vault_on_a_pruned_node_recovers_whichever_member_lies() {
    let (mut world, id) = World::with_collection(3, 3, 3).await;
    let records = world.write_many(0, id, 3).await;
    world.node(2).prune();
    for lie in [Fault::WrongBytes, Fault::Withhold, Fault::Oversize, Fault::Stall] {
        for liar in 0..2 {
            world.clear_faults();
            world.set_fault(liar, lie);
            world.sites[2].restart_from(&DiskImage::new()).await;
            pass_seconds(if lie == Fault::Stall { 10 } else { 2 }).await;
            for (number, record) in records.iter().enumerate() {
                assert_eq!(
                    world.get(2, id, *record).await.fields,
                    Some(fields(number.to_string())),
                    "{lie:?}"
                );
            }
        }
        assert!(world.network.traffic().affected[lie.name()] > 0);
    }
}

#[tokio::test(start_paused = true)]
async fn p20_wrong_bytes_are_never_stored_and_the_record_stays_missing() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    let records = [world.write(0, id, "1").await, world.write(0, id, vec![1; 600_000]).await];
    world.set_fault(0, Fault::WrongBytes);
    world.sites[1].restart_from(&DiskImage::new()).await;
    settle().await;
    for record in records {
        assert_eq!(world.state(1, id, record).await, RecordState::NotFetched);
    }
    let figures = world.vault(1).figures();
    assert_eq!((figures.missing, figures.stored, figures.invalid_responses_total), (2, 0, 1));
    world.clear_faults();
    pass_seconds(20).await;
    assert_eq!(world.vault(1).figures().repaired_total, 2);
}

#[tokio::test(start_paused = true)]
async fn p20_a_source_that_dribbles_does_not_hold_up_another_collection() {
    let mut world = World::new(3);
    let ids = [0, 1].map(|source| world.create(terms([source, 2], 2)));
    settle().await;
    let records = [world.write_many(0, ids[0], 20).await, world.write_many(1, ids[1], 20).await];
    for (slow, honest) in [(0, 1), (1, 0)] {
        world.clear_faults();
        world.set_fault(slow, Fault::Dribble);
        world.sites[2].restart_from(&DiskImage::new()).await;
        // One answer for each record would take a minute.
        pass_seconds(8).await;
        assert_eq!(world.state(2, ids[honest], records[honest][0]).await, RecordState::Available);
        assert_eq!(world.state(2, ids[slow], records[slow][0]).await, RecordState::NotFetched);
    }
}

#[tokio::test(start_paused = true)]
async fn p20_a_record_outlives_the_disk_of_its_writer() {
    let (mut world, id) = World::with_collection(3, 3, 2).await;
    world.sites[2].stop().await;
    let put = world.put(0, id, "1").await.unwrap();
    world.sites[0].restart_from(&DiskImage::new()).await;
    let record = world.commit(put);
    world.sites[2].start();
    settle().await;
    for site in 0..3 {
        assert_eq!(world.get(site, id, record).await.fields, Some(fields("1")));
    }
}

#[tokio::test(start_paused = true)]
async fn p20_the_scrub_finds_damage_that_no_client_has_read_and_repairs_it() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    let records = world.write_many(0, id, 3).await;
    world.sites[1].stop().await;
    let database =
        rusqlite::Connection::open(world.sites[1].settings.directory.join("records.sqlite")).unwrap();
    assert_eq!(
        database.execute("UPDATE contents SET sealed = zeroblob(length(sealed)) WHERE slot = 0", []),
        Ok(1)
    );
    drop(database);
    world.sites[1].reconfigure(|settings| settings.scrub_pause = Duration::from_secs(60)).await;
    settle().await;
    let counts =
        |world: &World| (world.vault(1).figures().damaged_total, world.vault(1).figures().repaired_total);
    assert_eq!(counts(&world), (1, 1));

    // The last byte of the key in the second slot changes while the vault runs.
    let mut keys = world.sites[1].image().remove(OsStr::new("record-keys")).unwrap();
    keys[3 * 32 - 1] ^= 1;
    std::fs::write(world.sites[1].settings.directory.join("record-keys"), keys).unwrap();
    settle().await;
    assert_eq!(counts(&world), (1, 1), "the scrub pauses");
    world.chain.skip(Duration::from_secs(60));
    settle().await;
    assert_eq!(counts(&world), (2, 2));
    for (number, record) in records.into_iter().enumerate() {
        assert_eq!(world.get(1, id, record).await.fields, Some(fields(number.to_string())));
    }
}

#[tokio::test(start_paused = true)]
async fn a_vault_serves_nothing_while_the_state_is_unreadable_and_then_recovers() {
    let (world, id) = World::with_collection(2, 2, 1).await;
    let first = world.write(0, id, "1").await;
    world.node(1).condition().is_unreadable = true;
    let second = world.write(0, id, "2").await;
    assert!(matches!(world.vault(1).get(PrivateGet::new(id, first)).await, Err(VaultError::Storage(_))));
    assert!(!world.vault(1).figures().ready && !world.serves(1, world.key(0), id, first).await);
    world.node(1).condition().is_unreadable = false;
    pass_seconds(3).await;
    assert_eq!(world.state(1, id, second).await, RecordState::Available);
}

#[tokio::test(start_paused = true)]
async fn p14_after_disaster_recovery_vaults_exchange_data_only_once_everything_is_signed_again() {
    let (mut world, id) = World::with_collection(3, 3, 2).await;
    world.sites[2].stop().await;
    let record = world.write(0, id, "1").await;
    world.recover_from(world.chain.height()).await;
    assert_eq!(world.get(0, id, record).await.fields, Some(fields("1")));
    for site in 0..3 {
        world.publish(site, &[world.key(site)]);
    }
    settle().await;
    assert_eq!(world.put(0, id, "2").await, Err(VaultError::TermsNotSigned(id)));
    assert!(!world.serves(0, world.key(2), id, record).await);
    assert_eq!(world.state(2, id, record).await, RecordState::NotFetched);

    world.amend(id, |_| ());
    settle().await;
    let next = world.write(2, id, "2").await;
    assert_eq!(world.get(2, id, record).await.fields, Some(fields("1")));
    assert_eq!(world.get(0, id, next).await.number, Some(2));
}

#[tokio::test(start_paused = true)]
async fn p14_a_successor_chain_may_lack_the_last_records_erasures_and_terms() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    let erased = world.write(0, id, "erased").await;
    let height = world.chain.height();
    world.erase(0, id, erased).await;
    (0..2).for_each(|_| world.amend(id, |_| ()));
    let lost = world.write(0, id, "lost").await;
    world.recover_from(height).await;
    for site in 0..2 {
        world.publish(site, &[world.key(site)]);
    }
    world.amend(id, |_| ());
    settle().await;
    let new = world.write(0, id, "new").await;
    assert_eq!(world.get(1, id, new).await.number, Some(2));
    assert_eq!(world.state(1, id, erased).await, RecordState::Erased);
    assert_eq!(world.state(1, id, lost).await, RecordState::Pending);
    assert!(!world.serves(0, world.key(1), id, lost).await);
    world.erase(0, id, erased).await;

    // One operator deletes the record that the chain has lost, and the other vault keeps it.
    world.vault(0).erase(PrivateErase::new(id, lost)).await.unwrap();
    settle().await;
    assert_eq!([0, 1].map(|site| world.vault(site).figures().stored), [1, 2]);
    world.chain.skip(Duration::from_hours(400 * 24));
    settle().await;
    assert_eq!([0, 1].map(|site| world.vault(site).figures().stored), [1, 2]);
    assert_eq!(world.get(1, id, lost).await.fields, Some(fields("lost")));
    assert_eq!(world.state(1, id, new).await, RecordState::Available);
}

#[tokio::test(start_paused = true)]
async fn p14_a_record_that_a_successor_lacks_stays_until_its_lifetime_ends() {
    let mut world = World::new(2);
    let before = world.chain.height();
    let mut terms = terms(0..2, 2);
    terms.lifetime_ms = 100 * 86_400_000;
    let id = world.create(terms);
    settle().await;
    world.write(0, id, "lost").await;
    world.recover_from(before).await;

    // This vault has a deadline that release 0.6.0 has set.
    world.sites[1].stop().await;
    let database =
        rusqlite::Connection::open(world.sites[1].settings.directory.join("records.sqlite")).unwrap();
    assert_eq!(database.execute("UPDATE records SET due_ms = time_ms + 30 * 86400000", []), Ok(1));
    drop(database);
    world.sites[1].start();
    for stored in [1, 0] {
        world.chain.skip(Duration::from_hours(60 * 24));
        settle().await;
        assert_eq!([0, 1].map(|site| world.vault(site).figures().stored), [stored; 2]);
    }
}

#[tokio::test(start_paused = true)]
async fn p14_a_vault_refuses_an_unrelated_chain_and_accepts_a_later_successor() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    let record = world.write(0, id, "1").await;
    world.sites[0].stop().await;
    world.sites[0].node = Node::new(&Arc::new(Chain::new().successor(Height::ZERO)));
    let error = world.sites[0].try_start().unwrap_err().to_string();
    assert!(error.contains("unrelated"), "{error}");

    world.chain = Arc::new(world.chain.successor(world.chain.height()));
    world.recover_from(Height::ZERO).await;
    assert_eq!(world.get(0, id, record).await.fields, Some(fields("1")));
}
