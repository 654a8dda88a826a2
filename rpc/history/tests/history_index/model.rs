//! Lists, searches, past states and series agree with the recorded states and transactions.

use crate::chain::{ACCOUNTS, BLOCK_MS, Chain, START_MS, all, euro, id, organisation, trusted};
use quorate_history::{HistoryError, Query};
use quorate_rpc_types::Time;
use quorate_rpc_types::history::{BalanceHistory, BlockAt, OrganisationActivity};
use quorate_rpc_types::lists::{Order, Page};
use quorate_rpc_types::movements::{Movement, TransactionRow};
use quorate_types::proof::ProvenState;
use quorate_types::state::{Holdings, StateKey, StateReader, StateValue};
use quorate_types::{AccountId, AssetId, Digest, Height, TimestampMs};
use rand::RngExt;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fmt::Debug;
use std::time::Duration;

/// Builds a request as the API would.
pub(crate) fn request<C: serde::de::DeserializeOwned>(parameters: Value) -> C {
    serde_json::from_value(parameters).unwrap()
}

/// Reads a whole list in both orders and with two page sizes, and compares the keys of its items.
fn check<C: serde::de::DeserializeOwned, T, K: PartialEq + Debug>(
    parameters: &Value,
    list: impl Fn(&C) -> Result<Page<T>, HistoryError>,
    key: impl Fn(T) -> K,
    expected: impl IntoIterator<Item = K>,
) {
    let mut expected: Vec<_> = expected.into_iter().collect();
    for (order, limit) in [(Order::Asc, 3), (Order::Desc, 2), (Order::Asc, 100)] {
        let page = |cursor| {
            let mut parameters = parameters.clone();
            (parameters["order"], parameters["limit"]) = (json!(order), json!(limit));
            parameters["cursor"] = json!(cursor);
            list(&request(parameters)).inspect(|page| assert!(page.items.len() <= limit)).unwrap()
        };
        assert_eq!(all(page).into_iter().map(&key).collect::<Vec<_>>(), expected, "{parameters} {order:?}");
        expected.reverse();
    }
}

pub(crate) fn check_lists(chain: &Chain) {
    let query = chain.query();
    let state = chain.states.last().unwrap();
    let accounts = || {
        state.iter().filter_map(|entry| match entry {
            (StateKey::Account(id), StateValue::Account(account)) => Some((*id, account.organisation)),
            _ => None,
        })
    };
    check(&json!({}), |call| query.list_accounts(call), |row| row.address, accounts().map(|(id, _)| id));
    let organisations = BTreeSet::from([organisation(0), organisation(1)]);
    for organisation in &organisations {
        let members = accounts().filter(|(_, of)| *of == Some(*organisation)).map(|(id, _)| id);
        let parameters = json!({ "organisation": organisation });
        check(&parameters, |call| query.list_accounts(call), |row| row.address, members);
    }
    check(&json!({}), |call| query.list_organisations(call), |row| row.id, organisations);
    let assets = BTreeSet::from([AssetId::NATIVE, euro(0), euro(1)]);
    let euros = assets.iter().skip(1).copied();
    check(&json!({ "symbol": "eur" }), |call| query.list_assets(call), |row| row.id, euros);
    for asset in &assets {
        let balances = accounts().map(|(id, _)| (id, chain.balance(chain.tip(), id, *asset)));
        let holders = balances.filter(|(_, amount)| amount.0 > 0);
        check(
            &json!({ "id": asset }),
            |call| query.list_holders(call),
            |row| (row.address, row.amount),
            holders,
        );
    }
    check(&json!({}), |call| query.list_assets(call), |row| row.id, assets);
    for (namespace, prefix) in
        (0..ACCOUNTS).map(id).zip([&b""[..], b"a", b"a/", b"a\xff"].into_iter().cycle())
    {
        let keys = state.keys().filter_map(|key| match key {
            StateKey::Data(of, key) if *of == namespace && key.starts_with(prefix) => Some(key.to_vec()),
            _ => None,
        });
        let parameters = json!({ "namespace": namespace, "prefix": hex::encode(prefix) });
        check(
            &parameters,
            |call| query.list_data(call),
            |row| row.key.to_vec(),
            keys.collect::<BTreeSet<_>>(),
        );
    }
}

/// Returns the time of a block, which may be moved by a millisecond to test the ends of periods.
pub(crate) fn time(height: u64, offset_ms: i64) -> Time {
    TimestampMs((START_MS + height * BLOCK_MS).saturating_add_signed(offset_ms)).into()
}

type Condition = Box<dyn Fn(&TransactionRow) -> bool>;

fn searches(account: AccountId, other: AccountId) -> Vec<(Value, Condition)> {
    let any = |matches: Box<dyn Fn(&Movement) -> bool>| -> Condition {
        Box::new(move |row| row.movements.iter().any(&matches))
    };
    let memo = |movement: &Movement| String::from_utf8_lossy(&movement.memo).to_lowercase();
    vec![
        (json!({}), Box::new(|_| true)),
        (json!({ "receiver": account }), any(Box::new(move |one| one.to == Some(account)))),
        (json!({ "memo": "März" }), any(Box::new(move |one| memo(one).contains("märz")))),
        (json!({ "memo": "7 invoice" }), any(Box::new(move |one| memo(one) == "invoice 7"))),
        (json!({ "memo": "invo" }), Box::new(|_| false)),
        (json!({ "digest": Digest([3; 32]) }), Box::new(|row| row.documents.contains(&Digest([3; 32])))),
        (
            json!({ "sender": account }),
            Box::new(move |row| {
                row.sender == account || row.movements.iter().any(|one| one.from == Some(account))
            }),
        ),
        (
            json!({ "sender": account, "receiver": other, "asset": AssetId::NATIVE }),
            any(Box::new(move |one| {
                (one.from, one.to, one.asset) == (Some(account), Some(other), AssetId::NATIVE)
            })),
        ),
    ]
}

/// Searches the blocks from `first` on, in a period that starts and ends exactly at blocks.
pub(crate) fn check_searches(chain: &Chain, query: &Query<'_>, first: u64) {
    let end = chain.tip().0 - 2;
    let period = json!({ "from": time(first, 0), "to": time(end, 0) });
    check(&period, |call| query.list_blocks(call), |row| row.height.0, first..end);
    for (mut parameters, condition) in searches(id(1), id(2)) {
        (parameters["from"], parameters["to"]) = (period["from"].clone(), period["to"].clone());
        let expected = chain.rows.iter().filter(|row| (first..end).contains(&row.height.0) && condition(row));
        check(&parameters, |call| query.list_transactions(call), |row| row, expected.cloned());
    }
}

/// Reads and proves entries at heights from `first` on, including entries that did not exist then.
pub(crate) fn check_states(chain: &Chain, first: u64) {
    let query = chain.query();
    let keys: BTreeSet<_> = chain.states.iter().flat_map(|state| state.keys()).collect();
    for height in (first..=chain.tip().0).step_by(7) {
        let past = query.state_at(Height(height)).unwrap();
        let expected = &chain.states[height as usize];
        let some_keys = || keys.iter().skip(height as usize % 5).step_by(5);
        some_keys()
            .for_each(|key| assert_eq!(past.get(key).unwrap().as_ref(), expected.get(key), "{height}"));
        let held = [euro(0), euro(1)]
            .into_iter()
            .filter(|one| expected.contains_key(&StateKey::Balance(id(2), *one)));
        assert_eq!(past.held(id(2)).unwrap(), held.collect());
        let Some(proof) = past.prove().unwrap() else {
            assert_eq!(height, 0);
            continue;
        };
        trusted().verify(&proof.block).unwrap();
        proof.verify_content().unwrap();
        let proven = ProvenState::of(&proof).unwrap();
        some_keys().for_each(|key| assert_eq!(proven.get(key).unwrap().as_ref(), expected.get(key)));
    }
}

#[test]
fn lists_searches_and_past_states_match_the_model_across_restarts() {
    let mut chain = Chain::new(1);
    for _ in 0..3 {
        chain.start_index(true);
        chain.grow(40);
        check_lists(&chain);
    }
    assert!(
        chain.rows.iter().any(|row| !row.success)
            && chain.rows.iter().filter(|row| row.success).count() > 100
    );
    check_searches(&chain, &chain.query(), 3);
    check_states(&chain, 0);
}

#[test]
fn without_history_lists_and_searches_work_and_past_states_are_refused() {
    let mut chain = Chain::new(2);
    chain.start_index(false);
    chain.grow(60);
    check_lists(&chain);
    check_searches(&chain, &chain.query(), 3);
    assert!(matches!(chain.query().state_at(Height(3)), Err(HistoryError::NotIndexed(_))));
}

#[test]
fn a_search_that_runs_out_of_time_continues_without_gaps() {
    for history in [false, true] {
        let mut chain = Chain::new(3);
        chain.start_index(history);
        chain.grow(25);
        let mut hurried = chain.query();
        hurried.search_time = Duration::ZERO;
        check_searches(&chain, &hurried, 2);
    }
}

#[test]
fn cursors_stay_valid_while_the_chain_grows() {
    let mut chain = Chain::new(4);
    chain.start_index(true);
    chain.grow(10);
    let before = chain.rows.clone();
    let mut found = all(|cursor| {
        if cursor.is_some() {
            chain.grow(1);
        }
        chain.query().list_transactions(&request(json!({ "limit": 9, "cursor": cursor }))).unwrap()
    });
    found.reverse();
    assert_eq!(found, before);

    let before = all(|cursor| chain.query().list_accounts(&request(json!({ "cursor": cursor }))).unwrap());
    let found = all(|cursor| {
        chain.grow(3);
        chain.query().list_accounts(&request(json!({ "limit": 4, "cursor": cursor }))).unwrap()
    });
    assert!(found.is_sorted_by(|one, next| one.address < next.address));
    assert!(before.iter().all(|row| found.iter().any(|other| other.address == row.address)));
}

#[test]
fn times_map_to_the_last_block_before_them() {
    for history in [false, true] {
        let mut chain = Chain::new(5);
        chain.start_index(history);
        chain.grow(12);
        let query = chain.query();
        let at =
            |time: Value| query.block_at(&request::<BlockAt>(json!({ "time": time }))).map(|at| at.height.0);
        for height in 1..=12 {
            assert_eq!(at(json!(time(height, -1))).unwrap(), height - 1);
            assert_eq!(at(json!(time(height, 0))).unwrap(), height);
        }
        assert_eq!([at(json!("2026-01-02")).unwrap(), at(json!("2030")).unwrap()], [7, 12]);
        assert!(matches!(at(json!("2025")), Err(HistoryError::Invalid(_))));
    }
}

#[test]
fn series_match_the_model() {
    let mut chain = Chain::new(6);
    chain.start_index(true);
    chain.grow(40);
    let points = chain.random.random_range(5..9);
    let query = chain.query();
    let call: BalanceHistory = request(json!({ "address": id(3), "points": points }));
    let series = query.balance_history(&call).unwrap().points;
    assert_eq!((series.len(), series[0].height, series[points].height), (points + 1, Height(0), Height(40)));
    for point in series {
        assert_eq!(point.height.0, (point.timestamp_ms.0 - 1 - START_MS) / BLOCK_MS);
        assert_eq!(point.balance, chain.balance(point.height, id(3), AssetId::NATIVE));
    }
    let call: OrganisationActivity = request(json!({ "id": organisation(1), "points": points }));
    let series = query.organisation_activity(&call).unwrap().points;
    assert_eq!(series.len(), points);
    for point in series {
        let sent = chain.rows.iter().filter(|row| {
            [id(1), id(3), id(5)].contains(&row.sender)
                && (point.from_ms..point.to_ms).contains(&row.timestamp_ms)
        });
        assert_eq!(point.transactions, sent.count() as u64);
    }
}
