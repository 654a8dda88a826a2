//! The index after damage, a changed setting and a lack of disk space.

use crate::chain::{Chain, START_MS, id, until};
use crate::model::{check_lists, check_searches, check_states, request, time};
use quorate_history::{HistoryError, Query, has_history, set_aside};
use quorate_types::{AssetId, Height, TimestampMs};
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
