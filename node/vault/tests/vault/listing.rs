//! Lists, searches, status reports, exports and imports (P23, P25).

use crate::world::faults::Fault;
use crate::world::site::DiskImage;
use crate::world::{World, account, fields, members, organisation, pass_seconds, settle, terms};
use quorate_rpc_types::private::{
    ExportedRecord, ImportOutcome, PrivateExport, PrivateImport, PrivateList, PrivatePut, PrivateStatus,
    RecordState,
};
use quorate_types::CollectionId;
use quorate_types::codec::List;
use quorate_vault::VaultError;
use std::time::Duration;

/// Returns the numbers of the records on each page.
async fn pages(world: &World, site: usize, mut call: PrivateList) -> Vec<Vec<u64>> {
    let mut pages = Vec::new();
    loop {
        let page = world.vault(site).list(call.clone()).await.unwrap();
        pages.push(page.records.iter().map(|record| record.number.unwrap()).collect());
        let Some(next) = page.next else { return pages };
        call.after = next;
    }
}

async fn export(world: &World, site: usize, id: CollectionId) -> Vec<ExportedRecord> {
    world.vault(site).export(PrivateExport::new(id, 0)).await.unwrap().records
}

async fn import(
    world: &World,
    site: usize,
    id: CollectionId,
    records: &[ExportedRecord],
) -> Vec<ImportOutcome> {
    let call = PrivateImport::new(id, List::new(records.to_vec()).unwrap());
    world.vault(site).import(call).await.unwrap().outcomes
}

#[tokio::test(start_paused = true)]
async fn p25_a_list_has_each_committed_record_once_and_in_order() {
    let (world, id) = World::with_collection(2, 1, 1).await;
    let records = world.write_many(0, id, 5).await;
    let mut replacement = PrivatePut::new(id, fields("3"), account(0));
    replacement.replaces = Some(records[3]);
    world.commit(world.vault(0).put(replacement).await.unwrap());
    world.erase(0, id, records[0]).await;
    world.put(0, id, "3").await.unwrap();

    let mut call = PrivateList::new(id);
    call.limit = Some(2);
    assert_eq!(pages(&world, 0, call.clone()).await, [[1, 2], [3, 4], [5, 6]]);
    call.current = true;
    assert_eq!(pages(&world, 0, call.clone()).await, [[2, 3], [5, 6]]);
    call.matching = Some(fields("3"));
    assert_eq!(pages(&world, 0, call.clone()).await, [[6]]);
    call.current = false;
    assert_eq!(pages(&world, 0, call.clone()).await, [[4, 6]]);
    assert_eq!(world.vault(1).list(call).await, Err(VaultError::NotMember(id)));
}

#[tokio::test(start_paused = true)]
async fn p25_a_search_reports_every_record_that_it_could_not_examine() {
    let (world, id) = World::with_collection(2, 1, 1).await;
    world.write(0, id, "wanted").await;
    let since_ms = world.chain.now();
    world.amend_member(id, 1, |member| member.since_ms = since_ms);
    world.write(0, id, "wanted").await;
    world.write(0, id, "other").await;
    let erased = world.write(0, id, "wanted").await;
    world.erase(0, id, erased).await;
    world.set_fault(1, Fault::Cut);
    world.write(0, id, "wanted").await;
    world.amend(id, |terms| terms.lifetime_ms = 1_000);
    world.write(0, id, "wanted").await;
    world.chain.commit_empty();

    let mut call = PrivateList::new(id);
    call.matching = Some(fields("wanted"));
    let page = world.vault(1).list(call).await.unwrap();
    assert_eq!(Vec::from_iter(page.records.iter().map(|record| record.number)), [Some(2)]);
    let expected = [
        (1, RecordState::NotReadable),
        (4, RecordState::Erased),
        (5, RecordState::NotFetched),
        (6, RecordState::Expired),
    ];
    assert_eq!(Vec::from_iter(page.unexamined.iter().map(|record| (record.number, record.state))), expected);
    let exported = world.vault(1).export(PrivateExport::new(id, 0)).await.unwrap();
    assert_eq!(
        (exported.records.len(), Vec::from_iter(exported.missing.iter().map(|one| one.number))),
        (2, vec![5])
    );
}

#[tokio::test(start_paused = true)]
async fn p25_a_page_ends_after_a_mebibyte() {
    let (world, id) = World::with_collection(1, 1, 1).await;
    for bytes in [1 << 20, 1] {
        world.commit(world.put(0, id, vec![0; bytes]).await.unwrap());
    }
    assert_eq!(pages(&world, 0, PrivateList::new(id)).await, [[1], [2]]);
    assert_eq!(world.vault(0).export(PrivateExport::new(id, 0)).await.unwrap().next, Some(1));
}

#[tokio::test(start_paused = true)]
async fn p23_the_status_counts_missing_records_and_names_silent_members() {
    let (world, id) = World::with_collection(3, 4, 1).await;
    world.set_fault(1, Fault::Cut);
    world.set_fault(2, Fault::Cut);
    world.write(0, id, "1").await;
    world.clear_faults();
    world.set_fault(0, Fault::Withhold);
    world.set_fault(2, Fault::Cut);
    let status = world.vault(0).status(PrivateStatus::default(), |_| true).await.unwrap();
    let vaults = &status.collections[0].vaults;
    let found = vaults
        .iter()
        .map(|vault| (vault.report.as_ref().map(|report| report.missing), vault.problem.as_deref()));
    let expected = [
        (Some(0), None),
        (Some(1), None),
        (None, Some("its vault is not reachable")),
        (None, Some("it has published no vault")),
    ];
    assert_eq!(Vec::from_iter(found), expected);
    assert_eq!(
        (vaults[2].organisation, vaults[1].report.as_ref().unwrap().height),
        (organisation(2), world.chain.height())
    );
    let mut call = PrivateStatus::default();
    call.local = true;
    let mut expected = status.collections.clone();
    expected[0].vaults.clear();
    assert_eq!(world.vault(0).status(call, |_| true).await.unwrap().collections, expected);
    pass_seconds(6).await;
    assert_eq!(world.vault(0).last_status(id).as_ref(), status.collections.first());
    assert_eq!(world.vault(0).status(PrivateStatus::default(), |_| false).await.unwrap().collections, []);
}

#[tokio::test(start_paused = true)]
async fn an_import_restores_only_records_that_are_valid_and_neither_erased_nor_expired() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    let records = world.write_many(0, id, 3).await;
    world.amend(id, |terms| terms.lifetime_ms = 60_000);
    world.write(0, id, "brief").await;
    let mut exported = export(&world, 0, id).await;
    exported[2].fields = fields("changed");
    world.erase(0, id, records[1]).await;
    world.chain.skip(Duration::from_secs(60));
    world.sites[0].restart_from(&DiskImage::new()).await;
    settle().await;

    use ImportOutcome::{AlreadyStored, Erased, Expired, Invalid, Stored};
    assert_eq!(import(&world, 0, id, &exported).await, [Stored, Erased, Invalid, Expired]);
    assert_eq!(import(&world, 0, id, &exported[..1]).await, [AlreadyStored]);
    assert_eq!(world.get(0, id, records[0]).await.fields, Some(fields("0")));
    assert_eq!(world.state(0, id, records[1]).await, RecordState::Erased);
    assert_eq!(world.state(0, id, records[2]).await, RecordState::NotFetched);
    let other = world.create(terms(0..2, 1));
    assert_eq!(import(&world, 0, other, &exported[..1]).await, [Invalid]);
}

#[tokio::test(start_paused = true)]
async fn an_import_waits_for_a_node_that_knows_what_the_exporting_vault_knew() {
    let (mut world, id) = World::with_collection(1, 2, 1).await;
    let empty = world.chain.height();
    world.write(0, id, "1").await;
    let committed = world.chain.height();
    world.amend(id, |terms| terms.members = members([0]));
    let exported = export(&world, 0, id).await;
    world.node(0).restore(empty);
    world.sites[0].restart_from(&DiskImage::new()).await;
    for (height, outcome) in [
        (empty, ImportOutcome::Unknown),
        (committed, ImportOutcome::Behind),
        (world.chain.height(), ImportOutcome::Stored),
    ] {
        world.node(0).restore(height);
        settle().await;
        assert_eq!(import(&world, 0, id, &exported).await, [outcome]);
    }
}
