//! Each limit of the vault is reached here (`docs/BOUNDS.tsv`). The sizes of records are in `writing.rs`.

use crate::world::site::DiskImage;
use crate::world::{World, account, contents, fields, organisation, pass_seconds, settle, terms};
use futures::FutureExt;
use futures::future::join_all;
use quorate_rpc_types::private::{
    ExportedRecord, IMPORT_RECORDS_MAX, PRIVATE_PAGE_MAX, PrivateErase, PrivateGet, PrivateImport,
    PrivateList, PrivatePut, PrivateStatus, RecordState,
};
use quorate_types::codec::List;
use quorate_types::private::{RecordEntry, Terms};
use quorate_types::state::{StateKey, StateValue};
use quorate_types::{CollectionId, Commitment, TimestampMs};
use quorate_vault::protocol::{FETCH_RECORDS_MAX, REPORTED_ERASURES_MAX, Refusal, Request, Response};
use quorate_vault::{Change, VaultError};
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::unconstrained;
use tokio::time::timeout;

/// Begins calls without letting the vault run. Each counts towards the limit of concurrent calls until it is
/// awaited or dropped.
fn begin<F: Future>(count: usize, call: impl Fn() -> F) -> Vec<Pin<Box<F>>> {
    let mut calls: Vec<_> = (0..count).map(|_| Box::pin(call())).collect();
    assert!(
        calls.iter_mut().all(|call| unconstrained(call).now_or_never().is_none()),
        "a call has ended at once"
    );
    calls
}

async fn ends_within_a_second(call: impl Future) -> bool {
    timeout(Duration::from_secs(1), call).await.is_ok()
}

/// Returns the bytes that a record with a value of one byte counts towards a limit.
fn record_bytes() -> u64 {
    contents("1").encoded_len() as u64 + 512
}

#[tokio::test(start_paused = true)]
async fn one_writer_cannot_use_up_the_space_of_the_others() {
    let (mut world, id) = World::with_collection(3, 3, 3).await;
    world.sites[2].reconfigure(|settings| settings.writer_bytes_max = 2 * record_bytes()).await;
    let records = world.write_many(0, id, 2).await;
    let error = world.put(0, id, "3").await.unwrap_err().to_string();
    assert!(error.contains("bank-2") && error.contains("no more space"), "{error}");
    world.write_many(2, id, 2).await;
    assert_eq!(
        world.put(2, id, "3").await,
        Err(VaultError::StorageLimit(organisation(2), "writer_bytes_max"))
    );

    // The limit applies to repairs too, and an erasure makes room.
    world.amend(id, |terms| terms.copies = 2);
    let late = world.write(0, id, "3").await;
    pass_seconds(30).await;
    assert_eq!(world.state(2, id, late).await, RecordState::NotFetched);
    assert_eq!(
        world.network.traffic().fetch_sizes,
        [1],
        "a record without space is not fetched again and again"
    );
    world.erase(0, id, records[0]).await;
    pass_seconds(40).await;
    assert_eq!(world.state(2, id, late).await, RecordState::Available);
}

#[tokio::test(start_paused = true)]
async fn pending_records_have_a_limit_of_their_own() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    world.sites[1].reconfigure(|settings| settings.pending_bytes_max = record_bytes()).await;
    let first = world.put(0, id, "1").await.unwrap();
    assert!(matches!(world.put(0, id, "2").await, Err(VaultError::TooFewCopies { .. })));
    world.put(1, id, "1").await.unwrap();
    assert_eq!(
        world.put(1, id, "2").await,
        Err(VaultError::StorageLimit(organisation(1), "pending_bytes_max"))
    );
    world.commit(first);
    world.put(0, id, "2").await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn p14_records_that_a_successor_lacks_do_not_use_up_the_limit_of_pending_records() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    world.sites[0].reconfigure(|settings| settings.pending_bytes_max = record_bytes()).await;
    let before = world.chain.height();
    world.write(0, id, "1").await;
    world.recover_from(before).await;
    world.publish(0, &[world.key(0)]);
    world.amend(id, |_| ());
    settle().await;
    world.put(0, id, "2").await.unwrap();
    assert_eq!(
        world.put(0, id, "3").await,
        Err(VaultError::StorageLimit(organisation(0), "pending_bytes_max"))
    );
}

#[tokio::test(start_paused = true)]
async fn a_vault_leaves_the_reserved_space_free_and_still_erases() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    let record = world.write(0, id, "1").await;
    world.sites[0].reconfigure(|settings| settings.reserve_bytes = u64::MAX).await;
    assert_eq!(world.put(0, id, "2").await, Err(VaultError::DiskFull));
    world.erase(0, id, record).await;
    settle().await;
    assert_eq!(world.vault(0).figures().deleted_total, 1);
}

#[tokio::test(start_paused = true)]
async fn four_reads_run_at_a_time_and_the_1025th_call_is_refused() {
    let (world, id) = World::with_collection(1, 1, 1).await;
    let vault = world.vault(0);
    let get = || vault.get(PrivateGet::new(id, Commitment([1; 32])));
    let mut calls = begin(3, get);
    assert!(ends_within_a_second(get()).await);
    calls.extend(begin(1, get));
    assert!(!ends_within_a_second(get()).await);
    calls.extend(begin(1_020, get));
    assert_eq!(world.put(0, id, "1").await, Err(VaultError::Busy));
    calls.pop();
    world.put(0, id, "1").await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn clients_write_at_most_16_mib_at_a_time() {
    let (world, id) = World::with_collection(1, 1, 1).await;
    // These writes hold their share until they are dropped, although the vault refuses them.
    let vault = world.vault(0);
    let unknown = CollectionId([1; 32]);
    let mut writes =
        begin(4, || vault.put(PrivatePut::new(unknown, fields(vec![0; (4 << 20) - 100]), account(0))));
    assert_eq!(world.put(0, id, vec![0; 401]).await, Err(VaultError::Busy));
    world.put(0, id, vec![0; 400]).await.unwrap();
    writes.pop();
    world.put(0, id, vec![0; 401]).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn one_peer_has_two_transfers_and_128_requests_under_way() {
    let (world, id) = World::with_collection(3, 3, 1).await;
    let vault = world.vault(0);
    let fetch = |site| vault.answer(world.key(site), Request::FetchPart(id, Commitment([1; 32]), 0));
    let mut requests = begin(1, || fetch(1));
    assert!(ends_within_a_second(fetch(1)).await);
    requests.extend(begin(1, || fetch(1)));
    assert!(!ends_within_a_second(fetch(1)).await);
    requests.extend(begin(126, || fetch(1)));
    assert_eq!(fetch(1).await, Response::Refused(Refusal::Busy));
    world.put(2, id, "1").await.unwrap();
    assert!(matches!(vault.answer(world.key(2), Request::Status(id)).await, Response::Report(_)));
}

#[tokio::test(start_paused = true)]
async fn a_round_applies_1024_blocks() {
    let (world, id) = World::with_collection(1, 1, 1).await;
    for (blocks, expected) in [(1_024, None), (1_025, Some(VaultError::CatchingUp))] {
        (0..blocks).for_each(|_| world.chain.commit_empty());
        assert_eq!(world.put(0, id, "1").await.err(), expected);
    }
    world.put(0, id, "1").await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn a_round_runs_256_jobs_before_it_applies_new_blocks() {
    let (world, _) = World::with_collection(1, 1, 1).await;
    // No tick may be among the jobs.
    tokio::time::sleep(Duration::from_millis(7)).await;
    let vault = world.vault(0);
    let before = world.chain.height();
    let status = || {
        let chain = Arc::clone(&world.chain);
        vault.status(PrivateStatus::default(), move |_| {
            chain.commit_empty();
            false
        })
    };
    let views = join_all(begin(300, status)).await;
    assert_eq!(views.into_iter().filter(|view| view.as_ref().unwrap().height == before).count(), 256);
}

#[tokio::test(start_paused = true)]
async fn fetches_reports_and_deletions_go_on_after_a_full_batch() {
    let mut world = World::new(2);
    let id = world.create(Terms { lifetime_ms: 3_600_000, erasers: 2, ..terms(0..2, 1) });
    world.sites[1].stop().await;
    settle().await;
    let records = world.write_many(0, id, FETCH_RECORDS_MAX + 1).await;
    world.sites[1].restart_from(&DiskImage::new()).await;
    settle().await;
    assert_eq!(world.network.traffic().fetch_sizes, [FETCH_RECORDS_MAX, 1]);
    assert_eq!(world.vault(1).figures().stored, 257);

    for record in &records[..=REPORTED_ERASURES_MAX] {
        world.vault(0).erase(PrivateErase::new(id, *record)).await.unwrap();
    }
    let Response::Report(report) = world.ask(world.key(1), 0, Request::Status(id)).await else {
        panic!("no report")
    };
    assert_eq!(report.erasures_signed.len(), REPORTED_ERASURES_MAX);

    world.chain.skip(Duration::from_hours(1));
    tokio::time::sleep(Duration::from_millis(1_010)).await;
    assert_eq!(world.vault(0).figures().deleted_total, 257);
}

#[tokio::test(start_paused = true)]
async fn a_page_has_1000_records_and_a_search_examines_5000() {
    let (world, id) = World::with_collection(1, 1, 1).await;
    // The entries are forged, because writing this many records would take seconds.
    for number in 1..=5_001_u64 {
        let record = Commitment(std::array::from_fn(|index| number.to_le_bytes()[index % 8]));
        let writer = organisation(0);
        let time_ms = TimestampMs(0);
        let none = Commitment::NONE;
        let entry = RecordEntry {
            number,
            previous: none,
            writer,
            time_ms,
            expiry_ms: TimestampMs(1),
            replaced_by: none,
            erased: false,
        };
        world.chain.forge(
            StateKey::PrivateRecord(id, record),
            StateValue::PrivateRecord(Box::new(entry)),
            Change::Record(id, record),
        );
    }
    settle().await;
    let list = async |limit, current, matching| {
        let mut call = PrivateList::new(id);
        (call.limit, call.current, call.matching) = (Some(limit), current, matching);
        world.vault(0).list(call).await.map(|page| (page.records.len(), page.unexamined.len(), page.next))
    };
    assert_eq!(list(PRIVATE_PAGE_MAX, false, None).await, Ok((1_000, 0, Some(1_000))));
    assert_eq!(list(1, false, Some(fields("1"))).await, Ok((0, 1_000, Some(1_000))));
    assert_eq!(list(1, true, None).await, Ok((0, 0, Some(5_000))));
    for limit in [0, PRIVATE_PAGE_MAX + 1] {
        assert!(matches!(list(limit, false, None).await, Err(VaultError::Invalid(_))));
    }
}

#[tokio::test(start_paused = true)]
async fn an_import_has_at_most_1000_records() {
    let (world, id) = World::with_collection(1, 1, 1).await;
    let call = |count| {
        List::new(vec![ExportedRecord::default(); count]).map(|records| PrivateImport::new(id, records))
    };
    assert!(call(IMPORT_RECORDS_MAX + 1).is_err());
    assert_eq!(world.vault(0).import(call(IMPORT_RECORDS_MAX).unwrap()).await.unwrap().outcomes.len(), 1_000);
}

#[tokio::test(start_paused = true)]
async fn a_page_of_the_status_has_32_collections() {
    let world = World::new(1);
    let mut ids: Vec<_> =
        (0..33).map(|lifetime_ms| world.create(Terms { lifetime_ms, ..terms([0], 1) })).collect();
    ids.sort_unstable();
    settle().await;
    let mut call = PrivateStatus::default();
    let first = world.vault(0).status(call.clone(), |_| true).await.unwrap();
    assert_eq!((first.collections.len(), first.next), (32, Some(ids[31])));
    call.after = first.next;
    let second = world.vault(0).status(call, |_| true).await.unwrap();
    assert_eq!((second.collections.len(), second.collections[0].collection, second.next), (1, ids[32], None));
    pass_seconds(5).await;
    assert!(world.vault(0).last_status(ids[32]).is_some(), "the poll reads all pages");
}
