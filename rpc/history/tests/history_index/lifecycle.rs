//! The index after damage, a changed setting, pruning, a lack of disk space, and a start from a snapshot.

use crate::chain::{Chain, START_MS, id, put, until};
use crate::model::{check_lists, check_searches, check_states, request, time};
use crate::statements::check_statements;
use quorate_history::{HistoryError, Query, has_history, set_aside};
use quorate_rpc_types::statement::balance_of;
use quorate_types::codec::Bytes;
use quorate_types::{AssetId, Height, Instruction, TimestampMs};
use serde_json::json;
use std::fs;
use std::path::PathBuf;

pub(crate) fn runs(chain: &Chain) -> Vec<PathBuf> {
    let files = fs::read_dir(chain.index_directory()).unwrap().map(|entry| entry.unwrap().path());
    files.filter(|path| path.extension().is_some_and(|extension| extension == "run")).collect()
}

#[test]
fn a_damaged_index_is_rebuilt_and_never_gives_a_wrong_result() {
    let mut chain = Chain::new(20);
    chain.start_index(true);
    chain.grow(30);
    let harms: [fn(&Chain); 4] = [
        |chain| fs::write(chain.index_directory().join("manifest"), "damaged").unwrap(),
        |chain| fs::remove_file(&runs(chain)[0]).unwrap(),
        |chain| fs::write(&runs(chain)[0], [0xff; 100]).unwrap(),
        |chain| {
            for path in runs(chain) {
                let mut bytes = fs::read(&path).unwrap();
                bytes[40] ^= 1;
                fs::write(path, bytes).unwrap();
            }
        },
    ];
    for harm in harms {
        let expected = chain.query().list_assets(&request(json!({}))).unwrap();
        chain.stop_index();
        harm(&chain);
        chain.start_index(true);
        until("the index is rebuilt", || {
            chain.query().list_assets(&request(json!({}))).map(|found| assert_eq!(found, expected)).is_ok()
        });
        check_lists(&chain);
        check_states(&chain, 0);
    }
}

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

#[test]
fn the_index_is_saved_after_the_chosen_number_of_blocks() {
    let mut chain = Chain::new(20);
    chain.memory_bytes = 128 * 1024 * 1024;
    chain.save_blocks = 5;
    chain.start_index(true);
    chain.grow(10);
    until("genesis and two ranges of blocks have a run each", || runs(&chain).len() == 3);
    check_lists(&chain);
}

#[test]
fn an_index_that_catches_up_is_saved_only_near_the_tip() {
    let mut chain = Chain::new(20);
    chain.memory_bytes = 128 * 1024 * 1024;
    chain.save_blocks = 5;
    chain.grow(12);
    chain.start_index(true);
    check_lists(&chain);
    assert_eq!(runs(&chain).len(), 2, "genesis and the first ten blocks have a run each");
}

#[test]
fn the_scrub_finds_a_damaged_page_that_no_query_reads() {
    let mut chain = Chain::new(20);
    chain.start_index(true);
    chain.grow(10);
    let _ = chain.query();
    chain.stop_index();
    let path = runs(&chain).into_iter().max_by_key(|path| fs::metadata(path).unwrap().len()).unwrap();
    let mut damaged = fs::read(&path).unwrap();
    let middle = damaged.len() / 2;
    damaged[middle] ^= 1;
    fs::write(&path, &damaged).unwrap();
    chain.start_index(true);
    until("the run is replaced", || !fs::read(&path).is_ok_and(|bytes| bytes == damaged));
    until("the report of the damage has ended", || !chain.history().is_damaged());
    check_lists(&chain);
}

#[test]
fn damage_is_reported_until_the_index_is_rebuilt() {
    let harms: [fn(&std::path::Path); 2] = [
        |run| fs::remove_file(run).unwrap(),
        |run| {
            let mut bytes = fs::read(run).unwrap();
            bytes[40] ^= 1;
            fs::write(run, bytes).unwrap();
        },
    ];
    for harm in harms {
        let mut chain = Chain::new(20);
        chain.start_index(false);
        let _ = chain.query();
        assert!(!chain.history().is_damaged());
        chain.stop_index();
        runs(&chain).iter().for_each(|run| harm(run));
        // Without disk space, the rebuild cannot end.
        chain.reserve_bytes = u64::MAX;
        chain.start_index(false);
        until("the damage is reported", || chain.history().is_damaged());
    }
}

#[test]
fn an_interrupted_replacement_of_the_index_leaves_no_manifest_without_runs() {
    let mut chain = Chain::new(20);
    chain.start_index(false);
    let _ = chain.query();
    chain.stop_index();
    assert!(!runs(&chain).is_empty());
    // The next manifest cannot be written.
    fs::create_dir(chain.index_directory().join("manifest.new")).unwrap();
    chain.start_index(true);
    until("the old runs are deleted", || runs(&chain).is_empty());
    assert!(!chain.index_directory().join("manifest").exists());
}

#[test]
fn the_index_of_another_ledger_or_setting_is_replaced() {
    let mut longer = Chain::new(21);
    let mut chain = Chain::new(22);
    longer.start_index(false);
    longer.grow(30);
    check_lists(&longer);
    longer.stop_index();
    chain.grow(20);
    fs::rename(longer.index_directory(), chain.index_directory()).unwrap();
    chain.start_index(false);
    check_lists(&chain);
    chain.start_index(true);
    check_states(&chain, 0);
    chain.start_index(false);
    check_lists(&chain);
}

#[test]
fn an_index_of_a_different_history_of_the_same_chain_is_replaced() {
    for history in [false, true] {
        let mut other = Chain::new(25);
        let mut chain = Chain::new(26);
        other.start_index(history);
        other.grow(20);
        check_lists(&other);
        other.stop_index();
        chain.grow(20);
        fs::rename(other.index_directory(), chain.index_directory()).unwrap();
        chain.start_index(history);
        check_lists(&chain);
    }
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
fn the_directory_shows_that_it_has_history_until_that_is_turned_off() {
    let mut chain = Chain::new(20);
    assert!(!has_history(&chain.index_directory()));
    for history in [true, false] {
        chain.start_index(history);
        chain.query();
        chain.stop_index();
        assert_eq!(has_history(&chain.index_directory()), history);
        set_aside(&chain.index_directory()).unwrap();
        assert_eq!(has_history(&chain.index_directory()), history);
    }
}

#[test]
fn an_unreadable_or_damaged_manifest_does_not_turn_history_on() {
    let chain = Chain::new(20);
    fs::create_dir_all(chain.index_directory().join("manifest")).unwrap();
    assert!(!has_history(&chain.index_directory()));
    fs::remove_dir(chain.index_directory().join("manifest")).unwrap();
    fs::write(chain.index_directory().join("manifest"), "damaged").unwrap();
    assert!(!has_history(&chain.index_directory()));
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

#[test]
fn an_index_without_disk_space_answers_for_its_blocks_and_for_no_later_ones() {
    let mut chain = Chain::new(31);
    chain.start_index(true);
    chain.grow(15);
    chain.query();
    chain.stop_index();
    chain.grow(30);
    let old = chain.index_directory().join("old");
    fs::create_dir(&old).unwrap();
    chain.reserve_bytes = u64::MAX;
    chain.start_index(true);
    let history = chain.history();
    until("the index is open", || history.height().is_some());

    let query = Query::new(&chain.reader, Some(&history), chain.tip(), TimestampMs(START_MS));
    let up_to = |height| json!({ "address": id(0), "from": time(2, 0), "to": time(height, 0) });
    let balance = chain.balance(Height(14), id(0), AssetId::NATIVE);
    assert_eq!(query.statement(&request(up_to(15))).unwrap().statement.closing.balance, balance);
    assert_eq!(query.balance_history(&request(up_to(15))).unwrap().points.last().unwrap().balance, balance);
    query.state_at(Height(15)).unwrap();
    let refusals = [
        query.state_at(Height(44)).map(drop),
        query.statement(&request(up_to(44))).map(drop),
        query.statement(&request(json!({ "address": id(0) }))).map(drop),
        query.balance_history(&request(up_to(44))).map(drop),
        query.list_accounts(&request(json!({}))).map(drop),
    ];
    for (number, refusal) in refusals.into_iter().enumerate() {
        assert!(matches!(refusal, Err(HistoryError::Behind { .. })), "{number}: {refusal:?}");
    }
    check_searches(&chain, &query, 3);
    assert!(old.exists(), "a wait must not cost the previous index");
}
