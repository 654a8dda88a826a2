//! The SQL index has the same private data collections and records as the state, however it divides the
//! blocks into batches.

use crate::native_api_v3::private_network::{Network, Scene, terms};
use quorate_index::{Location, Options};
use quorate_types::private::Terms;
use rusqlite::Connection;
use serde_json::{Value, json};
use std::sync::atomic::AtomicBool;

/// Brings the database with this name up to date, and opens it.
fn index(network: &Network, name: &str) -> Connection {
    let path = network.directory.path().join(name);
    let mut options = Options::new(Location::parse(path.to_str().unwrap(), None).unwrap());
    options.genesis = Some(network.genesis_path());
    options.exit_when_caught_up = true;
    quorate_index::run(&network.client, &options, &AtomicBool::new(false), &mut |_| {}).unwrap();
    Connection::open(path).unwrap()
}

/// Returns the rows of a query whose only column is JSON.
fn rows(database: &Connection, sql: &str) -> Vec<Value> {
    let mut statement = database.prepare(sql).unwrap();
    let texts = statement.query_map([], |row| row.get::<_, String>(0)).unwrap();
    texts.map(|text| serde_json::from_str(&text.unwrap()).unwrap()).collect()
}

fn assert_matches_the_state(network: &Network, database: &Connection, records: usize) {
    let mut collections = Vec::new();
    let mut entries = Vec::new();
    for row in network.ask("list_collections", &json!({}))["items"].as_array().unwrap() {
        let terms = ["name", "version", "members", "copies", "erasers", "lifetime_ms"]
            .map(|name| &row["terms"][name]);
        collections.push(json!([row["id"], row["records"], terms]));
        let list = network.ask("collection_records", &json!({ "collection": row["id"] }));
        for record in list["records"].as_array().unwrap() {
            let names =
                ["collection", "commitment", "number", "writer", "time_ms", "expiry_ms", "replaced_by"];
            entries.push(json!([names.map(|name| &record[name]), u8::from(record["erased"] == true)]));
        }
    }
    assert_eq!(entries.len(), records);
    let sql = "SELECT json_array(id, records, json_array(name, version, json(members), copies, erasers, lifetime_ms))
               FROM collections ORDER BY id";
    assert_eq!(rows(database, sql), collections);
    let sql = "SELECT json_array(json_array(collection, commitment, number, writer, timestamp_ms, expiry_ms, replaced_by), erased)
               FROM private_records ORDER BY collection, number DESC";
    assert_eq!(rows(database, sql), entries);
}

#[test]
fn the_tables_match_the_state() {
    let Scene { mut network, collection, records: [_, current, _, expired], .. } = Scene::new();
    assert_matches_the_state(&network, &index(&network, "stepwise"), 4);

    // These steps depend on rows that the database already has.
    let (_, replacement) = network.put(collection, 2, Some(current));
    let erasure = network.erase(collection, 2, expired);
    let renamed = network.set_terms(collection, Terms { version: 3, ..terms("renamed", &[0, 1]) }, &[0, 1]);
    let (_, lasting) = network.put(collection, 3, None);
    network.send(vec![replacement, erasure.clone(), erasure, renamed, lasting]);
    network.create("empty", &[0, 2]);
    for name in ["stepwise", "at-once"] {
        let database = index(&network, name);
        assert_matches_the_state(&network, &database, 6);
        let sql = "SELECT json_array(type, count(*)) FROM events WHERE type NOT LIKE 'organisation%' GROUP BY type ORDER BY type";
        let counts =
            json!([["collection_set", 4], ["private_erased", 2], ["private_put", 6], ["vaults_set", 3]]);
        assert_eq!(json!(rows(&database, sql)), counts);
    }

    let successor = network.successor();
    assert_matches_the_state(&successor, &index(&successor, "inherited"), 6);
}
