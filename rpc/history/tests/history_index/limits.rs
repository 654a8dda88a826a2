//! Requests that ask for too much get a page or a clear error.

use crate::chain::{Chain, create, euro, id, pay, put};
use crate::model::request;
use quorate_history::HistoryError;
use quorate_rpc_types::history::POINTS_MAX;
use quorate_rpc_types::state::{Account, StateCall};
use quorate_rpc_types::statement::{PROVEN_TRANSACTIONS_MAX, STATEMENT_PAGE_MAX};
use quorate_types::codec::{Bytes, Text};
use quorate_types::instruction::INSTRUCTIONS_MAX;
use quorate_types::state::asset_id;
use quorate_types::{Amount, AssetId, Height, Instruction};
use serde_json::json;

fn invalid<T: std::fmt::Debug>(result: Result<T, HistoryError>) -> String {
    match result {
        Err(HistoryError::Invalid(message)) => message,
        other => panic!("{other:?}"),
    }
}

#[test]
fn counts_words_and_cursors_are_checked() {
    let mut chain = Chain::new(30);
    chain.start_index(true);
    chain.grow(60);
    let query = chain.query();
    let search = |parameters| query.list_transactions(&request(parameters));
    assert_eq!(search(json!({ "limit": u32::MAX })).unwrap().items.len(), 100);
    assert!(invalid(search(json!({ "limit": 0 }))).contains("1 to 100"));
    search(json!({ "memo": "a ".repeat(16) })).unwrap();
    assert!(invalid(search(json!({ "memo": "a ".repeat(17) }))).contains("1 to 16 words"));
    assert!(invalid(search(json!({ "memo": "+" }))).contains("1 to 16 words"));
    assert!(invalid(search(json!({ "from": "2026-02", "to": "2026-01" }))).contains("is empty"));
    for cursor in ["", "x", "k", "k00", "-1", "18446744073709551616"] {
        invalid(search(json!({ "cursor": cursor })));
        invalid(query.list_accounts(&request(json!({ "cursor": cursor }))));
        invalid(query.list_blocks(&request(json!({ "cursor": cursor }))));
        invalid(query.statement(&request(json!({ "address": id(0), "cursor": cursor }))));
    }
    for order in ["asc", "desc"] {
        let parameters = json!({ "cursor": u64::MAX.to_string(), "order": order });
        query.list_blocks(&request(parameters.clone())).unwrap();
        search(parameters).ok();
    }
    // A cursor above the tip starts at the tip, and the page's height shows that.
    for cursor in [chain.tip().next(), Height(u64::MAX)] {
        let page = query.list_blocks(&request(json!({ "cursor": cursor.to_string() }))).unwrap();
        assert_eq!((page.items[0].height, page.height), (chain.tip(), chain.tip()));
    }
    let series = query.balance_history(&request(json!({ "address": id(0), "points": u32::MAX }))).unwrap();
    assert_eq!(series.points.len(), POINTS_MAX as usize + 1);
    let unknown = query.statement(&request(json!({ "address": id(39) })));
    assert!(matches!(unknown, Err(HistoryError::NotFound { .. })));
}

/// Creates a chain whose index keeps everything in memory, which is faster for large blocks.
fn large() -> Chain {
    let mut chain = Chain::new(0);
    chain.memory_bytes = usize::MAX;
    chain.start_index(true);
    chain
}

#[test]
fn a_long_statement_is_paged_and_too_long_for_one_proof() {
    let mut chain = large();
    (0..=PROVEN_TRANSACTIONS_MAX).for_each(|_| chain.send(0, vec![pay(1, AssetId::NATIVE, 1, "")]));
    chain.commit();
    let query = chain.query();
    let page = query.statement(&request(json!({ "address": id(1), "limit": u32::MAX }))).unwrap();
    assert!(page.statement.movements.len() == STATEMENT_PAGE_MAX as usize && page.next.is_some());
    let error = invalid(query.statement(&request(json!({ "address": id(1), "prove": true }))));
    assert!(error.contains("a block cannot be split"), "{error}");
}

#[test]
fn a_proof_of_large_transactions_is_limited_by_its_size() {
    let mut chain = large();
    for _ in 0..8 {
        (0..56).for_each(|_| chain.send(0, vec![put(0, b"key", &[1; 12_000]); 2]));
        chain.commit();
    }
    let prove = |from: Option<&str>, to: &str| {
        chain.query().statement(&request(json!({ "address": id(0), "from": from, "to": to, "prove": true })))
    };
    let error = invalid(prove(None, "2026-02"));
    // Every client reads the time in this way.
    let time = error.split_once("Split the period at ").unwrap().1.split(' ').next().unwrap();
    let first = prove(None, time).unwrap();
    let rest = prove(Some(time), "2026-02").unwrap();
    assert_eq!(first.statement.closing, rest.statement.opening);
    assert_eq!([first, rest].map(|part| part.evidence.unwrap().blocks.len()), [7, 1]);

    chain.send(0, vec![create("EUR", 1)]);
    chain.commit();
    let young = request(json!({ "address": id(0), "asset": euro(0), "prove": true }));
    let error = invalid(chain.query().statement(&young));
    assert!(error.contains("start the period when it was created") && !error.contains("Split"), "{error}");
}

#[test]
fn a_page_examines_a_limited_number_of_deleted_entries() {
    let mut chain = large();
    let keys: Vec<_> = (0..21_000_u16).map(u16::to_be_bytes).collect();
    let delete =
        |key: &[u8]| Instruction::DeleteData { namespace: id(0), key: Bytes::new(key.to_vec()).unwrap() };
    for keys in keys.chunks(7_000) {
        for deletes in [false, true] {
            for keys in keys.chunks(INSTRUCTIONS_MAX) {
                chain.send(
                    0,
                    keys.iter().map(|key| if deletes { delete(key) } else { put(0, key, b"") }).collect(),
                );
            }
            chain.commit();
        }
    }
    chain.send(0, vec![put(0, b"z", b"")]);
    chain.commit();
    assert!(chain.rows.iter().all(|row| row.success));
    let list =
        |cursor| chain.query().list_data(&request(json!({ "namespace": id(0), "cursor": cursor }))).unwrap();
    let first = list(None);
    assert!(first.items.is_empty() && first.next.is_some());
    assert_eq!(crate::chain::all(list).len(), 1);
}

#[test]
fn past_balances_of_an_account_that_held_too_many_assets_are_refused_and_not_cut_short() {
    let mut chain = large();
    let mut assets: Vec<_> = (0..=10_000).map(|number| format!("A{number}")).collect();
    let asset = |symbol: &String| asset_id(id(0), &Text::new(symbol).unwrap());
    assets.sort_by_cached_key(asset);
    let kept = assets.pop().unwrap();
    for symbols in assets.chunks(2_500) {
        for symbols in symbols.chunks(INSTRUCTIONS_MAX) {
            chain.send(0, symbols.iter().map(|symbol| create(symbol, 1)).collect());
        }
        chain.commit();
        for symbols in symbols.chunks(INSTRUCTIONS_MAX) {
            let burn = |symbol| Instruction::Burn { asset: asset(symbol), amount: Amount(1) };
            chain.send(0, symbols.iter().map(burn).collect());
        }
        chain.commit();
    }
    chain.send(0, vec![create(&kept, 1)]);
    chain.commit();
    assert!(chain.rows.iter().all(|row| row.success));
    let query = chain.query();
    let read = |height| {
        let state = query.state_at(Height(height)).unwrap();
        Account::new(id(0)).read(&state, state.after)
    };
    read(8).unwrap().unwrap();
    read(9).unwrap_err();
    let statement = query.statement(&request(json!({ "address": id(0), "asset": asset(&kept) }))).unwrap();
    assert_eq!(statement.statement.closing.balance, Amount(1));
}
