//! Tests of `list_collections`, and the filters for private data collections and records in lists, searches
//! and event streams.

use crate::native_api_v3::private_network::{Network, Scene, organisation};
use quorate_types::{CollectionId, OrganisationId};
use serde_json::{Value, json};

/// Follows the cursors of a list, and returns the ids of all items.
fn ids(network: &Network, method: &str, mut params: Value) -> Vec<String> {
    let mut found = Vec::new();
    loop {
        let page = network.ask(method, &params);
        found.extend(
            page["items"].as_array().unwrap().iter().map(|item| item["id"].as_str().unwrap().to_owned()),
        );
        if page["next"].is_null() {
            return found;
        }
        params["cursor"] = page["next"].clone();
    }
}

fn sorted<const N: usize>(mut all: [CollectionId; N]) -> Vec<String> {
    all.sort();
    all.iter().map(ToString::to_string).collect()
}

/// Checks the lists of a [`Scene`] to which the private data collection `audit` was added for the
/// organisations 0 and 2.
fn check_lists(network: &Network, invoices: CollectionId, audit: CollectionId) {
    let of = |member| ids(network, "list_collections", json!({ "member": organisation(member), "limit": 1 }));
    assert_eq!(ids(network, "list_collections", json!({ "limit": 1 })), sorted([invoices, audit]));
    assert_eq!(of(0), sorted([invoices, audit]));
    assert_eq!(of(1), sorted([invoices]));
    assert_eq!(of(2), sorted([audit]), "it was removed from the other collection");
    assert_eq!(of(3), sorted([]));
    let row = &network.ask("list_collections", &json!({ "member": organisation(1) }))["items"][0];
    assert_eq!((&row["records"], &row["terms"]["version"]), (&json!(4), &json!(2)));
}

#[test]
fn collections_are_listed_by_their_current_members() {
    let Scene { mut network, collection, .. } = Scene::new();
    let audit = network.create("audit", &[0, 2]);
    check_lists(&network, collection, audit);

    let page: Value = serde_json::from_str(&network.get("/v1/collections?order=desc&limit=1", 200)).unwrap();
    assert_eq!(page["items"][0]["id"], json!(collection.max(audit)));
    assert_eq!(
        network.refusal("list_collections", &json!({ "member": OrganisationId([9; 32]) })),
        "not_found"
    );
    for invalid in [json!({ "limit": 0 }), json!({ "cursor": "k00" }), json!({ "member": "Seller" })] {
        assert_eq!(network.refusal("list_collections", &invalid), "bad_parameters");
    }
}

#[test]
fn a_successor_chain_and_a_pruned_node_list_all_collections_and_records() {
    let Scene { mut network, collection, records, .. } = Scene::new();
    let audit = network.create("audit", &[0, 2]);
    let check = |network: &Network| {
        check_lists(network, collection, audit);
        let page = network.page(&format!("collections/{collection}"));
        for record in records {
            assert!(page.contains(&record.to_string()), "{page}");
            network.page(&format!("collections/{collection}/records/{record}"));
        }
    };
    let successor = network.successor();
    check(&successor);
    assert!(
        successor.page(&format!("organisations/{}", organisation(0))).contains("has not published a vault")
    );

    network.prune(false);
    check(&network);
    network.restart(true, None);
    check(&network);
}

#[test]
fn transactions_are_listed_by_collection_and_record_with_and_without_history() {
    let Scene { mut network, collection, records, transactions } = Scene::new();
    let [first, second, erasure, amendment, _] = transactions.each_ref().map(String::as_str);
    let other = network.create("other", &[0, 1]);
    for history in [true, false] {
        network.restart(history, None);
        let list = |params| ids(&network, "list_transactions", params);
        let all = list(json!({ "collection": collection }));
        assert_eq!((all.len(), &all[..4]), (5, &[amendment, erasure, second, first].map(str::to_owned)[..]));
        assert_eq!(list(json!({ "commitment": records[0] })), [first]);
        assert_eq!(list(json!({ "collection": collection, "commitment": records[2] })), [erasure, second]);
        assert_eq!(list(json!({ "collection": other })).len(), 1);
        assert!(list(json!({ "collection": other, "commitment": records[2] })).is_empty());
    }
}

/// Returns the heights of the transactions that an event stream delivers for a query.
fn streamed(network: &Network, query: &str) -> Vec<u64> {
    let mut since = json!("0");
    let mut heights = Vec::new();
    while since != json!(network.reader.tip().height.to_string()) {
        let page = network.ask("poll_events", &json!({ "query": query, "since": since }));
        heights.extend(
            page["notices"].as_array().unwrap().iter().map(|notice| notice["height"].as_u64().unwrap()),
        );
        since = page["cursor"].clone();
    }
    heights
}

#[test]
fn queries_select_the_events_of_a_collection_or_record() {
    let Scene { mut network, collection, records: [_, _, erased, _], transactions } = Scene::new();
    let other = network.create("other", &[0, 1]);
    let (record, put) = network.put(other, 1, None);
    let again = network.erase(collection, 2, erased);
    network.send(vec![put, again]);

    let cases: [(String, &[u64]); 7] = [
        (format!("collection = {collection}"), &[2, 3, 4, 5, 6]),
        (format!("collection = '{other}'"), &[8, 9]),
        (format!("collection = {collection} AND type = private_put"), &[3, 4, 6]),
        (format!("commitment = {erased}"), &[4, 5]),
        (format!("commitment = {erased} AND type = private_erased"), &[5]),
        (format!("commitment = {record} AND collection = {collection}"), &[]),
        ("type = vaults_set".to_owned(), &[1]),
    ];
    for (query, heights) in cases {
        assert_eq!(streamed(&network, &query), heights, "{query}");
    }
    let found =
        network.ask("tx_search", &json!({ "query": format!("commitment = {erased} AND height = 5") }));
    assert_eq!(found["transactions"][0]["id"], transactions[2]);
    for query in
        ["collection = invoices".to_owned(), format!("collection = {other} AND collection = {collection}")]
    {
        assert_eq!(network.refusal("tx_search", &json!({ "query": query })), "bad_parameters");
    }
}
