//! The index of a ledger that prunes its blocks, or that has started from a snapshot.

use crate::chain::{Chain, START_MS, id, put, until};
use crate::lifecycle::runs;
use crate::model::{check_lists, check_searches, check_states, request, time};
use crate::statements::check_statements;
use quorate_history::{HistoryError, Query, has_history, set_aside};
use quorate_rpc_types::statement::balance_of;
use quorate_types::codec::Bytes;
use quorate_types::{AssetId, Height, Instruction, TimestampMs};
use serde_json::json;
use std::fs;

#[test]
fn a_search_for_an_account_skips_only_blocks_whose_contract_calls_are_indexed() {
    let mut chain = Chain::pruning(26);
    chain.grow(150);
    let first = chain.reader.first_block();
    assert!(first < chain.reader.snapshot_headers().last().unwrap().height);
    let skips_to =
        |query: &Query<'_>, height: Height| query.positions_of(id(39), (height.next(), 0), 1).unwrap()[0].0;
    assert_eq!(skips_to(&chain.query(), chain.tip()), chain.tip());

    // The index starts at the newest snapshot.
    chain.start_index(false);
    until("the earlier blocks are indexed too", || skips_to(&chain.query(), chain.tip()) < first);
    check_searches(&chain, &chain.query(), first.0);

    let history = chain.history();
    chain.stop_index();
    chain.grow(2);
    let lagging = Query::new(&chain.reader, Some(&history), chain.tip(), TimestampMs(START_MS));
    assert_eq!(skips_to(&lagging, chain.tip()), chain.tip());
    assert!(skips_to(&lagging, history.height().unwrap()) < first);
}

/// Checks that requests for pruned history fail, and returns the lowest readable height that their error
/// reports.
pub(crate) fn check_pruned(chain: &Chain) -> u64 {
    let query = chain.query();
    let Err(HistoryError::Pruned { first, .. }) = query.state_at(Height(1)) else {
        panic!("height 1 is kept")
    };
    let period = json!({ "from": time(first.0 - 1, 0) });
    let of_account = |from| json!({ "address": id(0), "from": from });
    let refusals = [
        query.list_blocks(&request(json!({ "from": time(2, 0) }))).map(drop),
        query.statement(&request(of_account(period["from"].clone()))).map(drop),
        query.statement(&request(of_account(json!(null)))).map(drop),
        query.balance_history(&request(of_account(period["from"].clone()))).map(drop),
        query.list_transactions(&request(json!({ "from": time(2, 0) }))).map(drop),
        query.list_transactions(&request(json!({ "cursor": "2.0", "order": "asc" }))).map(drop),
        query.block_at(&request(json!({ "time": time(2, 0) }))).map(drop),
    ];
    for (number, refusal) in refusals.into_iter().enumerate() {
        assert!(matches!(refusal, Err(HistoryError::Pruned { .. })), "{number}: {refusal:?}");
    }
    for order in ["asc", "desc"] {
        let page = query.list_transactions(&request(json!({ "order": order }))).unwrap();
        assert_eq!(page.first_block, Some(chain.reader.first_block()));
    }
    first.0
}

#[test]
fn pruned_history_is_refused_and_the_rest_is_served() {
    let mut chain = Chain::pruning(23);
    chain.start_index(true);
    for _ in 0..15 {
        chain.grow(10);
        chain.query();
    }
    let first = check_pruned(&chain);
    assert_eq!(first, chain.reader.first_block().0);
    check_lists(&chain);
    check_searches(&chain, &chain.query(), first);
    check_states(&chain, first);
    check_statements(&mut chain, first + 1);
}

#[test]
fn a_query_is_repeated_only_if_pruning_has_overtaken_it() {
    let mut chain = Chain::pruning(25);
    chain.grow(80);
    let reader = chain.reader.clone();
    // Pruning never reaches the height of this query.
    let query = Query::new(&reader, None, Height(1_000), TimestampMs(START_MS));
    // Reads the oldest block, which is pruned during the first `overtaken` attempts.
    let mut read_oldest = |overtaken: usize| {
        let mut attempts = 0;
        let result = query.retry_if_pruned(|query| {
            attempts += 1;
            let oldest = reader.first_block();
            while attempts <= overtaken && reader.first_block() == oldest {
                chain.grow(1);
            }
            query.list_blocks(&request(
                json!({ "cursor": oldest.previous().to_string(), "order": "asc", "limit": 1 }),
            ))
        });
        assert!(matches!(result, Ok(_) | Err(HistoryError::Overtaken)));
        (result.is_ok(), attempts)
    };
    assert_eq!([0, 1, 3, 9].map(&mut read_oldest), [(true, 1), (true, 2), (true, 4), (false, 4)]);

    let mut attempts = 0;
    let too_old = query.retry_if_pruned(|query| {
        attempts += 1;
        query.list_blocks(&request(json!({ "cursor": "1" })))
    });
    assert!(
        matches!(too_old, Err(HistoryError::Pruned { .. })) && attempts == 1,
        "{too_old:?} after {attempts}"
    );
}

#[test]
fn a_query_whose_own_block_is_pruned_is_overtaken() {
    let mut chain = Chain::pruning(25);
    chain.start_index(true);
    chain.grow(5);
    chain.query();
    let reader = chain.reader.clone();
    let history = chain.history();
    let height = chain.tip();
    let before = Query::new(&reader, Some(&history), height, TimestampMs(START_MS));
    while reader.first_block() <= height.next() {
        chain.grow(1);
        chain.query();
    }
    // The index of the first query has stayed at its height, and that of the second has gone on.
    for query in [before, Query::new(&reader, Some(&history), height, TimestampMs(START_MS))] {
        let chart =
            query.retry_if_pruned(|query| query.balance_history(&request(json!({ "address": id(0) }))));
        let blocks = query.retry_if_pruned(|query| query.list_blocks(&request(json!({}))));
        let latest =
            query.retry_if_pruned(|query| query.block_at(&request(json!({ "time": time(1_000, 0) }))));
        for result in [chart.map(drop), blocks.map(drop)] {
            assert!(matches!(result, Err(HistoryError::Overtaken)), "{result:?}");
        }
        // The index knows the block's time until its next merge.
        match latest {
            Ok(at) => assert_eq!(at.height, height),
            Err(error) => assert!(matches!(error, HistoryError::Overtaken), "{error}"),
        }
    }
}

#[test]
fn lists_are_complete_when_the_index_starts_from_a_snapshot() {
    let mut chain = Chain::pruning(24);
    chain.start_index(false);
    chain.grow(5);
    check_lists(&chain);
    chain.stop_index();
    chain.grow(145);
    assert!(chain.reader.first_block() > Height(50));
    chain.start_index(false);
    check_lists(&chain);
    chain.start_index(true);
    check_lists(&chain);
    let first = check_pruned(&chain);
    check_searches(&chain, &chain.query(), chain.reader.first_block().0 + 1);
    check_states(&chain, first);
    check_statements(&mut chain, first + 1);
}

/// Returns a pruned chain whose stopped index has history from well before the oldest state snapshot.
pub(crate) fn pruned_with_history(seed: u64) -> Chain {
    let mut chain = Chain::pruning(seed);
    chain.start_index(true);
    for round in 0..7 {
        // Each entry lasts for ten blocks, so the oldest state has a key that no snapshot has.
        let key = Bytes::new(vec![round]).unwrap();
        chain.send(0, vec![put(0, &[round + 1], b"value")]);
        chain.send(0, vec![Instruction::DeleteData { namespace: id(0), key }]);
        chain.grow(10);
        chain.query();
    }
    chain.stop_index();
    let first = chain.reader.first_block().0;
    assert!(first > 1 && first + 10 < chain.reader.snapshot_headers()[0].height.0);
    chain
}

#[test]
fn a_rebuild_keeps_the_history_of_a_pruned_ledger() {
    let mut chain = pruned_with_history(27);
    set_aside(&chain.index_directory()).unwrap();
    // The rebuild is interrupted, and pruning overtakes it.
    chain.reserve_bytes = u64::MAX;
    chain.start_index(true);
    until("the rebuild has begun", || chain.index_directory().join("manifest").exists());
    chain.stop_index();
    let before = chain.reader.first_block();
    while chain.reader.first_block() == before {
        chain.grow(1);
    }
    chain.reserve_bytes = 0;
    let old = set_aside(&chain.index_directory()).unwrap();
    chain.start_index(true);

    let first = chain.reader.first_block().0;
    assert_eq!(check_pruned(&chain), first + 1);
    check_lists(&chain);
    check_states(&chain, first);
    check_statements(&mut chain, first + 1);
    chain.stop_index();
    assert!(!old.exists());
}

/// Changes the version of a manifest, which starts with its version and ends with a checksum.
fn set_format(path: &std::path::Path, format: u32) {
    let manifest = fs::read(path).unwrap();
    let changed = [&format.to_le_bytes(), &manifest[4..manifest.len() - 4]].concat();
    fs::write(path, [&changed[..], &crc32fast::hash(&changed).to_le_bytes()].concat()).unwrap();
}

#[test]
fn the_migration_of_a_pruned_index_from_0_5_0_loses_no_height() {
    let mut chain = pruned_with_history(27);
    // The states have the same format in that release.
    let path = chain.index_directory().join("manifest");
    set_format(&path, 3);
    // The migration is interrupted once.
    chain.reserve_bytes = u64::MAX;
    chain.start_index(true);
    until("the migration has begun", || chain.index_directory().join("old").exists() && path.exists());
    chain.reserve_bytes = 0;
    chain.start_index(true);

    let first = chain.reader.first_block().0;
    assert_eq!(check_pruned(&chain), first);
    check_lists(&chain);
    check_searches(&chain, &chain.query(), first);
    check_states(&chain, first);
    let before = Height(first - 1);
    let asset = AssetId::NATIVE;
    for account in (0..4).map(id) {
        let found = balance_of(&chain.query().state_at(before).unwrap(), account, asset).unwrap();
        assert_eq!(found, chain.balance(before, account, asset));
    }
    check_statements(&mut chain, first + 1);
}

#[test]
fn an_index_that_may_have_history_is_kept_until_its_manifest_can_be_read() {
    let mut chain = pruned_with_history(27);
    let path = chain.index_directory().join("manifest");
    let readable = fs::read(&path).unwrap();
    set_format(&path, u32::MAX);
    chain.deletes_history = false;
    chain.start_index(false);
    check_lists(&chain);
    chain.stop_index();

    let kept = chain.index_directory().join("old/manifest");
    assert!(kept.exists() && !has_history(&chain.index_directory()));
    fs::write(kept, readable).unwrap();
    assert!(has_history(&chain.index_directory()));
    chain.start_index(true);
    let first = chain.reader.first_block().0;
    assert_eq!(check_pruned(&chain), first);
    check_states(&chain, first);
}

#[test]
fn the_history_survives_a_start_with_an_empty_ledger() {
    let mut chain = pruned_with_history(27);
    let mut empty = Chain::new(27);
    fs::rename(chain.index_directory(), empty.index_directory()).unwrap();
    for _ in 0..2 {
        empty.start_index(true);
        empty.query();
    }
    empty.stop_index();

    fs::rename(empty.index_directory(), chain.index_directory()).unwrap();
    chain.start_index(true);
    let first = chain.reader.first_block().0;
    assert_eq!(check_pruned(&chain), first);
    check_states(&chain, first);
    chain.stop_index();
    assert!(!chain.index_directory().join("old").exists());
}

#[test]
fn the_history_returns_with_the_blocks_that_a_backfill_has_fetched() {
    let mut chain = pruned_with_history(27);
    let mut synced = pruned_with_history(27);
    synced.lose_old_blocks();
    assert!(synced.reader.first_block() > chain.reader.first_block());
    fs::remove_dir_all(synced.index_directory()).unwrap();
    fs::create_dir(synced.index_directory()).unwrap();
    fs::rename(chain.index_directory(), synced.index_directory().join("old")).unwrap();
    synced.start_index(true);
    synced.query();
    synced.stop_index();

    fs::rename(synced.index_directory(), chain.index_directory()).unwrap();
    chain.start_index(true);
    let first = chain.reader.first_block().0;
    assert_eq!(check_pruned(&chain), first);
    check_states(&chain, first);
}

#[test]
fn a_current_index_keeps_its_history_while_the_ledger_lacks_retained_blocks() {
    let mut chain = pruned_with_history(27);
    let mut restored = pruned_with_history(27);
    restored.lose_old_blocks();
    fs::remove_dir_all(restored.index_directory()).unwrap();
    fs::rename(chain.index_directory(), restored.index_directory()).unwrap();
    chain.reader.hold_blocks_from(Some(chain.reader.first_block()));
    let unmerged = runs(&restored);
    restored.start_index(true);
    // Every merge drops the history of pruned blocks.
    while unmerged.iter().all(|run| run.exists()) {
        chain.grow(1);
        restored.grow(1);
        restored.query();
    }
    restored.stop_index();
    assert!(restored.reader.first_block() > chain.reader.first_block());

    fs::rename(restored.index_directory(), chain.index_directory()).unwrap();
    chain.start_index(true);
    let first = chain.reader.first_block().0;
    assert_eq!(check_pruned(&chain), first);
    check_states(&chain, first);
}

#[test]
fn pruning_waits_for_held_blocks() {
    let mut chain = Chain::pruning(27);
    chain.reader.hold_blocks_from(Some(Height(1)));
    chain.grow(80);
    assert_eq!(chain.reader.first_block(), Height(1));
    chain.reader.hold_blocks_from(None);
    chain.grow(1);
    assert!(chain.reader.first_block() > Height(1));
}

#[test]
fn a_rebuild_loses_no_height_while_the_ledger_prunes() {
    let mut chain = pruned_with_history(27);
    let before = chain.reader.first_block();
    set_aside(&chain.index_directory()).unwrap();
    chain.start_index(true);
    until("the rebuild has begun", || chain.index_directory().join("manifest").exists());
    while chain.reader.first_block() == before {
        chain.grow(1);
    }
    let first = chain.reader.first_block().0;
    // An index that was set aside is not trusted, which costs one height if the rebuild has to start again.
    assert!(check_pruned(&chain) <= first + 1);
    check_states(&chain, first);
}

#[test]
fn a_rebuild_takes_nothing_from_an_index_with_another_state() {
    let [mut chain, forged] = [28, 29].map(pruned_with_history);
    fs::remove_dir_all(chain.index_directory()).unwrap();
    fs::rename(forged.index_directory(), chain.index_directory()).unwrap();
    let old = set_aside(&chain.index_directory()).unwrap();
    chain.start_index(true);
    let snapshot = chain.reader.snapshot_headers()[0].height.0;
    assert_eq!(check_pruned(&chain), snapshot + 1);
    check_lists(&chain);
    check_states(&chain, snapshot);
    assert!(!old.exists());
}
