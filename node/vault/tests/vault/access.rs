//! Tests that a vault restricts access to a private record's contents, even if all validators forge the state
//! (P15, P16, P18).

use crate::world::site::DiskImage;
use crate::world::{
    World, account, descriptor, identity, members, organisation, pass_seconds, settle, signatures, terms,
    vault_key,
};
use quorate_rpc_types::private::{
    ImportOutcome, PrivateExport, PrivateGet, PrivateImport, PrivateStatus, RecordState,
};
use quorate_types::codec::List;
use quorate_types::private::{CollectionEntry, RecordEntry, Terms, VaultsEntry};
use quorate_types::state::{AccountStatus, PrivateReader, StateKey, StateValue};
use quorate_types::{ChainId, CollectionId, Commitment, TimestampMs};
use quorate_vault::protocol::{Refusal, Request, Response};
use quorate_vault::{Change, VaultError};

fn forge_terms(world: &World, id: CollectionId, entry: CollectionEntry) {
    let value = StateValue::Collection(Box::new(entry.clone()));
    world.chain.forge(StateKey::Collection(id), value, Change::Terms(id, Box::new(entry)));
}

fn forge_descriptor(world: &World, owner: usize, entry: VaultsEntry) {
    let id = organisation(owner);
    world.chain.forge(StateKey::Vaults(id), StateValue::Vaults(Box::new(entry)), Change::Organisation(id));
}

fn entry(chain: ChainId, id: CollectionId, terms: &Terms, signers: &[usize]) -> CollectionEntry {
    let signatures = signatures(chain, id, terms, signers.iter().copied());
    CollectionEntry { terms: terms.clone(), signatures, payer: account(0) }
}

/// Checks that vault 0 sends none of the record's contents to the vault at index `site`, also after a
/// restart.
async fn assert_withheld(world: &mut World, site: usize, id: CollectionId, record: Commitment) {
    for _ in 0..2 {
        settle().await;
        assert!(!world.serves(0, world.key(site), id, record).await);
        assert!(!world.network.admits(world.key(0), world.key(site)));
        world.node(0).prune();
        world.sites[0].reconfigure(|_| ()).await;
    }
}

#[tokio::test(start_paused = true)]
async fn p15_terms_without_the_members_signatures_add_no_reader() {
    let next = Terms { version: 2, ..terms(0..3, 1) };
    for case in 0..6 {
        let (mut world, id) = World::with_collection(3, 2, 2).await;
        let record = world.write(0, id, "1").await;
        let chain = world.chain.id;
        let forged = match case {
            0 => entry(chain, id, &next, &[1, 2]),
            1 => entry(chain, id, &next, &[0, 2]),
            2 => entry(ChainId([9; 32]), id, &next, &[0, 1, 2]),
            // All three have signed these terms, but for another collection.
            3 => entry(chain, CollectionId([9; 32]), &next, &[0, 1, 2]),
            4 => entry(chain, id, &Terms { version: u32::MAX, ..next.clone() }, &[2]),
            _ => CollectionEntry {
                terms: next.clone(),
                ..world.chain.latest().collection_entry(id).unwrap().unwrap()
            },
        };
        forge_terms(&world, id, forged);
        assert_withheld(&mut world, 2, id, record).await;
        assert!(world.serves(0, world.key(1), id, record).await, "case {case}");
        assert!(!world.has_received(world.key(2), record), "case {case}");
        forge_terms(&world, id, entry(chain, id, &next, &[0, 1, 2]));
        assert!(world.serves(0, world.key(2), id, record).await, "case {case} blocks the next terms");
    }
}

#[tokio::test(start_paused = true)]
async fn p15_signed_terms_count_only_before_their_deadline_and_with_a_majority() {
    let (mut world, id) = World::with_collection(3, 2, 2).await;
    let record = world.write(0, id, "1").await;
    let chain = world.chain.id;
    let expired = Terms { version: 2, until_ms: TimestampMs(1), ..terms(0..3, 1) };
    for forged in [
        entry(chain, id, &expired, &[0, 1, 2]),
        entry(chain, id, &Terms { version: 2, ..terms([0, 2], 1) }, &[0, 2]),
        // Skipping a version evades neither the majority, nor does it remove the vault's organisation.
        entry(chain, id, &Terms { version: 3, ..terms([0, 2], 1) }, &[0, 2]),
        entry(chain, id, &Terms { version: u32::MAX, ..terms([2], 1) }, &[2]),
    ] {
        forge_terms(&world, id, forged);
        assert_withheld(&mut world, 2, id, record).await;
    }
    forge_terms(&world, id, entry(chain, id, &Terms { version: 2, ..terms(0..3, 1) }, &[0, 1, 2]));
    assert!(world.serves(0, world.key(2), id, record).await, "terms that the rules allow are adopted");
}

#[tokio::test(start_paused = true)]
async fn p15_a_vault_exchanges_nothing_in_a_collection_that_its_organisation_never_signed() {
    let world = World::new(2);
    let forged = terms(0..2, 1);
    forge_terms(&world, forged.id(), entry(world.chain.id, forged.id(), &forged, &[1]));
    settle().await;
    assert_eq!(world.put(0, forged.id(), "1").await, Err(VaultError::TermsNotSigned(forged.id())));
    assert_eq!(world.vault(0).figures().peers, 0);
}

#[tokio::test(start_paused = true)]
async fn p15_a_descriptor_without_its_organisations_signature_adds_no_key() {
    let (mut world, id) = World::with_collection(3, 2, 2).await;
    let record = world.write(0, id, "1").await;
    let claimed = descriptor(1, 9, &[world.key(2)]);
    let own = descriptor(2, 9, &[world.key(2)]);
    for (descriptor, chain, signer) in
        [(&claimed, world.chain.id, 2), (&claimed, ChainId([9; 32]), 1), (&own, world.chain.id, 2)]
    {
        let signature = descriptor.sign(chain, identity(signer));
        forge_descriptor(&world, 1, VaultsEntry { descriptor: descriptor.clone(), signature });
        assert_withheld(&mut world, 2, id, record).await;
    }
    assert!(world.serves(0, world.key(1), id, record).await);
}

#[tokio::test(start_paused = true)]
async fn p15_a_rollback_restores_neither_a_removed_member_nor_a_revoked_key() {
    let (mut world, id) = World::with_collection(3, 3, 1).await;
    let old_terms = world.chain.latest().collection_entry(id).unwrap().unwrap();
    let old_descriptor = world.chain.latest().vaults_entry(organisation(1)).unwrap().unwrap();
    world.amend(id, |terms| terms.members = members(0..2));
    world.publish(1, &[vault_key(99).public()]);
    let record = world.write(0, id, "1").await;
    forge_terms(&world, id, old_terms);
    forge_descriptor(&world, 1, old_descriptor);
    for site in 1..3 {
        assert_withheld(&mut world, site, id, record).await;
        assert!(!world.has_received(world.key(site), record));
    }
    assert!(world.serves(0, vault_key(99).public(), id, record).await);
}

#[tokio::test(start_paused = true)]
async fn p15_a_member_that_is_shown_an_old_state_gets_nothing_to_pass_to_a_revoked_key() {
    let (world, id) = World::with_collection(3, 3, 1).await;
    world.node(1).lag();
    world.publish(2, &[]);
    let put = world.put(0, id, "1").await.unwrap();
    settle().await;
    assert!(!world.serves(1, world.key(2), id, put.commitment).await);
    assert_eq!(world.state(1, id, put.commitment).await, RecordState::Unknown);
}

#[tokio::test(start_paused = true)]
async fn p15_a_member_that_is_shown_an_old_state_stores_nothing_that_it_fetches() {
    for is_removal in [false, true] {
        let (mut world, id) = World::with_collection(3, 3, 1).await;
        let record = world.write(0, id, "1").await;
        world.sites[2].stop().await;
        world.node(1).lag();
        if is_removal {
            world.amend(id, |terms| terms.members = members(0..2));
        } else {
            world.publish(2, &[]);
        }
        world.sites[1].restart_from(&DiskImage::new()).await;
        settle().await;
        assert!(!world.network.traffic().fetch_sizes.is_empty());
        assert_eq!(world.state(1, id, record).await, RecordState::NotFetched);
        world.node(1).catch_up();
        settle().await;
        assert_eq!(world.state(1, id, record).await, RecordState::Available);
    }
}

#[tokio::test(start_paused = true)]
async fn p15_a_vault_with_another_descriptor_of_the_same_serial_gets_nothing() {
    let (mut world, id) = World::with_collection(3, 3, 1).await;
    let stolen = vault_key(99).public();
    let serial = world.chain.latest().vaults_entry(organisation(2)).unwrap().unwrap().descriptor.serial + 1;
    let [abandoned, revoking] = [vec![stolen], vec![]].map(|keys| {
        let descriptor = descriptor(2, serial, &keys);
        VaultsEntry { signature: descriptor.sign(world.chain.id, identity(2)), descriptor }
    });
    world.sites[0].stop().await;
    forge_descriptor(&world, 2, abandoned);
    settle().await;
    forge_descriptor(&world, 2, revoking);
    world.sites[0].start();
    settle().await;
    let put = world.put(0, id, "1").await.unwrap();
    let record = put.commitment;
    world.commit(put);
    pass_seconds(10).await;
    assert_eq!(world.state(1, id, record).await, RecordState::NotFetched);
    assert!(!world.serves(1, stolen, id, record).await);
}

#[tokio::test(start_paused = true)]
async fn p15_an_import_needs_signed_terms_because_older_ones_could_replace_others() {
    let (mut world, id) = World::with_collection(2, 1, 1).await;
    world.write(0, id, "1").await;
    let exported = world.vault(0).export(PrivateExport::new(id, 0)).await.unwrap().records;
    forge_terms(&world, id, entry(world.chain.id, id, &Terms { version: 999, ..terms([0], 1) }, &[1]));
    settle().await;
    let status = world.vault(0).status(PrivateStatus::default(), |_| true).await.unwrap();
    assert!(status.collections[0].problem.as_ref().unwrap().contains("other terms"));

    world.node(0).prune();
    world.sites[0].restart_from(&DiskImage::new()).await;
    settle().await;
    let call = PrivateImport::new(id, List::new(exported).unwrap());
    assert_eq!(world.vault(0).import(call).await.unwrap().outcomes, [ImportOutcome::Behind]);
}

#[tokio::test(start_paused = true)]
async fn p15_a_forged_time_cannot_exceed_the_deadline_of_a_pending_record() {
    let (mut world, id) = World::with_collection(2, 2, 1).await;
    world.sites[1].stop().await;
    let record = world.put(0, id, "1").await.unwrap().commitment;
    world.node(0).lag();
    let forged = RecordEntry {
        number: 1,
        previous: Commitment::NONE,
        writer: organisation(0),
        time_ms: TimestampMs(u64::MAX / 4),
        expiry_ms: TimestampMs::ZERO,
        replaced_by: Commitment::NONE,
        erased: false,
    };
    let value = StateValue::PrivateRecord(Box::new(forged));
    world.chain.forge(StateKey::PrivateRecord(id, record), value, Change::Record(id, record));
    world.sites[1].start();
    pass_seconds(10).await;
    assert!(!world.network.traffic().fetch_sizes.is_empty());
    assert_eq!(world.state(1, id, record).await, RecordState::NotFetched);

    world.chain.forge_time(std::time::Duration::from_hours(8 * 24));
    world.node(0).catch_up();
    assert!(matches!(world.put(0, id, "2").await, Err(VaultError::Invalid(text)) if text.contains("clock")));
}

#[tokio::test(start_paused = true)]
async fn p15_a_forged_time_does_not_move_a_record_past_a_members_since_ms() {
    let (mut world, id) = World::with_collection(3, 2, 2).await;
    let record = world.write(0, id, "1").await;
    let since_ms = world.chain.now();
    world.amend_member(id, 2, |member| member.since_ms = since_ms);
    let moved =
        RecordEntry { time_ms: since_ms, ..world.chain.latest().record_entry(id, record).unwrap().unwrap() };
    world.chain.forge(
        StateKey::PrivateRecord(id, record),
        StateValue::PrivateRecord(Box::new(moved)),
        Change::Record(id, record),
    );
    // A vault without its disk has only the forged time.
    world.sites[1].restart_from(&DiskImage::new()).await;
    pass_seconds(10).await;
    for site in 0..2 {
        assert!(!world.serves(site, world.key(2), id, record).await, "site {site}");
    }
    assert!(!world.has_received(world.key(2), record));
}

#[tokio::test(start_paused = true)]
async fn p16_a_revoked_key_gets_nothing_and_its_successor_gets_everything() {
    let (mut world, id) = World::with_collection(2, 2, 1).await;
    let before = world.write(0, id, "1").await;
    let successor = world.add_site(1);
    world.node(1).lag();
    world.publish(1, &[world.key(successor)]);
    assert!(!world.serves(0, world.key(1), id, before).await);
    assert_eq!(world.ask(world.key(1), 0, Request::Status(id)).await, Response::Refused(Refusal::NotShared));
    let after = world.write(0, id, "2").await;
    assert!(!world.has_received(world.key(1), after) && !world.network.admits(world.key(0), world.key(1)));
    for record in [before, after] {
        assert_eq!(world.state(successor, id, record).await, RecordState::Available);
    }
}

#[tokio::test(start_paused = true)]
async fn p16_a_newcomer_gets_the_records_from_its_since_ms() {
    let (world, id) = World::with_collection(3, 2, 2).await;
    let old = world.write(0, id, "1").await;
    let new = world.write(0, id, "2").await;
    let since_ms = world.get(0, id, new).await.time_ms.unwrap();
    world.amend_member(id, 2, |member| member.since_ms = since_ms);
    settle().await;
    assert_eq!(
        [world.state(2, id, old).await, world.state(2, id, new).await],
        [RecordState::NotReadable, RecordState::Available]
    );
    assert!(!world.serves(0, world.key(2), id, old).await);
    world.amend_member(id, 2, |member| member.since_ms = TimestampMs(0));
    settle().await;
    assert_eq!(world.state(2, id, old).await, RecordState::Available);
}

#[tokio::test(start_paused = true)]
async fn p16_a_frozen_member_gets_its_records_only_when_it_is_active_again() {
    let (world, id) = World::with_collection(2, 2, 1).await;
    world.set_status(1, AccountStatus::Frozen);
    let record = world.write(0, id, "1").await;
    assert!(!world.serves(0, world.key(1), id, record).await && !world.has_received(world.key(1), record));
    assert_eq!(world.state(1, id, record).await, RecordState::NotFetched);
    world.set_status(1, AccountStatus::Active);
    settle().await;
    assert_eq!(world.state(1, id, record).await, RecordState::Available);
}

#[tokio::test(start_paused = true)]
async fn p16_a_vault_that_starts_on_an_older_ledger_keeps_no_status_from_it() {
    let (mut world, id) = World::with_collection(3, 3, 1).await;
    world.set_status(1, AccountStatus::Frozen);
    let backup = world.chain.height();
    world.set_status(1, AccountStatus::Active);
    world.set_status(2, AccountStatus::Frozen);
    let record = world.write(0, id, "1").await;
    world.sites[0].stop().await;
    world.node(0).restore(backup);
    world.sites[0].start();
    settle().await;
    world.node(0).catch_up();
    settle().await;
    assert!(!world.serves(0, world.key(2), id, record).await, "it serves a frozen member");
    assert!(world.serves(0, world.key(1), id, record).await, "it refuses an active member");
}

#[tokio::test(start_paused = true)]
async fn p16_a_member_of_one_collection_gets_nothing_of_another() {
    let (world, id) = World::with_collection(4, 2, 2).await;
    let other = world.create(terms([0, 2], 2));
    let record = world.write(0, id, "1").await;
    assert_eq!(
        [1, 2, 3].map(|site| world.network.admits(world.key(0), world.key(site))),
        [true, true, false]
    );
    for collection in [id, other] {
        assert!(!world.serves(0, world.key(2), collection, record).await);
    }
    assert_eq!(world.ask(world.key(2), 0, Request::Status(id)).await, Response::Refused(Refusal::NotShared));
}

#[tokio::test(start_paused = true)]
async fn p16_a_vault_serves_nothing_while_its_node_catches_up() {
    let (world, id) = World::with_collection(2, 2, 2).await;
    let record = world.write(0, id, "1").await;
    world.node(0).condition().is_catching_up = true;
    assert_eq!(world.vault(0).get(PrivateGet::new(id, record)).await, Err(VaultError::CatchingUp));
    assert_eq!(world.put(0, id, "2").await, Err(VaultError::CatchingUp));
    assert!(!world.serves(0, world.key(1), id, record).await);
    let status = world.vault(1).status(PrivateStatus::default(), |_| true).await.unwrap();
    assert!(status.collections[0].vaults[0].report.as_ref().unwrap().catching_up);
    world.node(0).catch_up();
    assert!(world.serves(0, world.key(1), id, record).await);
}

#[tokio::test(start_paused = true)]
async fn p18_a_pending_record_is_served_only_under_the_terms_of_its_offer() {
    let (world, id) = World::with_collection(3, 2, 2).await;
    let put = world.put(0, id, "1").await.unwrap();
    assert!(world.serves(0, world.key(1), id, put.commitment).await);
    world.amend_member(id, 2, |_| ());
    settle().await;
    for holder in 0..2 {
        assert!(!world.serves(holder, world.key(2), id, put.commitment).await);
    }
    assert!(world.chain.submit(vec![put.step]).is_err());
}
