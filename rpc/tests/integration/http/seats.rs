//! Tests of the calls and pages of a chain with validator set changes.

use crate::http::client::{PATIENCE, get, result};
use crate::http::explorer::{contains, page};
use crate::http::history::Step::{Empty, Join, Leave, Renew, Replace};
use crate::http::history::after;
use crate::http::node::{CHAIN, Node, validators};
use quorate_rpc_client::{Client, VerifyingClient};
use quorate_rpc_types::epochs::Epochs;
use quorate_rpc_types::state::SeatOf;
use quorate_types::proof::LightClient;
use quorate_types::validator::fixture::{consensus_key, identity_key};
use quorate_types::{Epoch, Height, TimestampMs};
use serde_json::json;
use std::time::Instant;

/// Starts a node whose validator set has changed. Validator 0 leaves, which shifts all indices, and
/// validators 5, 2, 3 and 4 remain.
fn changed() -> Node {
    after(&[Empty, Join(4), Leave(0), Replace(1, 5), Renew(4, 14), Empty])
}

fn verifying(node: &Node) -> VerifyingClient {
    VerifyingClient::new(Client::new(&node.url("")).unwrap(), LightClient::new(CHAIN, validators()))
}

#[test]
fn a_seat_is_proven_with_its_times_and_so_is_its_loss() {
    let node = changed();
    let seat = |member| verifying(&node).state(SeatOf::new(identity_key(member).public())).unwrap().value;
    let time = |height| node.reader.block(Height(height)).unwrap().unwrap().block.header.timestamp_ms;
    let renewed = seat(4).unwrap();
    let founder = seat(3).unwrap();
    assert_eq!((renewed.seat.index.0, renewed.taken_ms, renewed.changed_ms), (3, time(2), time(5)));
    assert_eq!(renewed.seat.validator.consensus, consensus_key(14).public());
    assert_eq!((founder.seat.index.0, founder.changed_ms, founder.address), (2, TimestampMs::ZERO, None));
    assert_eq!((seat(0), seat(1)), (None, None));
}

#[test]
fn pages_name_whoever_had_a_seat_then() {
    let node = changed();
    contains(&page(&node, "/explorer/blocks/1", 200), &["validator-1 signed", "validator-2 is not among"]);
    assert!(!page(&node, "/explorer", 200).contains("Proposer\">validator "), "a proposer by its number");
    let newcomer = format!("/explorer/organisations/{}", identity_key(5).public());
    contains(&page(&node, &newcomer, 200), &["operates a validator (validator-5)"]);
    // A background task reads the signers, so wait for it.
    let began = Instant::now();
    let html = loop {
        let html = page(&node, "/explorer/validators", 200);
        if html.contains("of the last 6 blocks") || began.elapsed() > PATIENCE {
            break html;
        }
    };
    let signed = html.split_once("Block signatures").unwrap().1;
    for (member, counted) in [(5, "2 of 2"), (2, "0 of 6"), (3, "6 of 6"), (4, "4 of 4")] {
        contains(
            signed.split("<tr>").find(|row| row.contains(&format!("validator-{member}"))).unwrap(),
            &[counted],
        );
    }
    contains(
        &html,
        &[
            "validator-4 joined",
            "&lt;/script&gt; left",
            "validator-5 replaced validator-1",
            "validator-4 rotated its keys",
        ],
    );
    contains(&html, &[&format!("4:{}", node.reader.tip().validators.hash()), "/explorer/blocks/5\""]);
    contains(&html, &["Keys since\"><time datetime=\"2025-06-01T12:50:00"]);
    for (text, place) in [
        ("Validator-1".to_owned(), "/explorer/epochs?before=4"),
        (consensus_key(4).public().to_string(), "/explorer/epochs?before=5"),
        (consensus_key(14).public().to_string(), "/explorer/validators"),
    ] {
        assert_eq!(get(&node, &format!("/explorer/search?q={text}")).header("location"), place);
    }
}

#[test]
fn health_counts_seats_by_the_epoch_that_the_core_is_in() {
    let node = changed();
    for (epoch, name) in [(0, "validator-1"), (4, "validator-2")] {
        node.status
            .send_modify(|status| (status.epoch, status.validators[1].present) = (Epoch(epoch), false));
        assert_eq!(result(&node, "health", &json!({}))["absent"][0]["name"], name);
        contains(
            &page(&node, "/explorer", 200),
            &[&format!("<code>quorate validator approve --remove {name}</code>")],
        );
    }
}

/// Checks the pagination of a long history. Set `QUORATE_EPOCHS=5000` and pass `--nocapture` to see what each
/// page costs.
#[test]
fn a_long_history_comes_in_pages() {
    let last: u16 = std::env::var("QUORATE_EPOCHS").map_or(105, |text| text.parse().unwrap());
    let node = after(&(0..last).map(|epoch| Renew(2, 10 + epoch)).collect::<Vec<_>>());
    let client = Client::new(&node.url("")).unwrap();
    let mut seen = Vec::new();
    let mut before = Some(Epoch(u64::MAX));
    while before.is_some() {
        let found = client.ask(&Epochs { before, per_page: 999 }).unwrap();
        assert!(found.epochs.len() == 100 || !seen.is_empty());
        seen.extend(
            found.epochs.into_iter().map(|one| (one.epoch.0, one.change.map_or(0, |change| change.height.0))),
        );
        before = found.next;
    }
    assert_eq!(seen, (0..=u64::from(last)).rev().map(|epoch| (epoch, epoch)).collect::<Vec<_>>());
    assert_eq!(result(&node, "epochs", &json!({ "before": 0 }))["epochs"], json!([]));

    let mut path = "/explorer/validators".to_owned();
    for newest in [last, last - 20] {
        let began = Instant::now();
        let html = page(&node, &path, 200);
        println!("{path}: {:?}", began.elapsed());
        assert_eq!(html.matches("rotated its keys").count(), 20);
        contains(&html, &[&format!("/blocks/{newest}\""), &format!("/blocks/{}\"", newest - 19)]);
        path = html.split_once("rel=\"next\" href=\"").unwrap().1.split_once('"').unwrap().0.to_owned();
    }
    assert!(!page(&node, "/explorer/epochs?before=20", 200).contains("rel=\"next\""));
    page(&node, "/explorer/epochs?before=x", 400);

    assert_eq!(result(&node, "light", &json!({}))["ends"].as_array().unwrap().len(), 100);
    let mut follower = verifying(&node);
    let began = Instant::now();
    follower.learn_all().unwrap();
    println!(
        "followed in {:?}; {} bytes to keep",
        began.elapsed(),
        json!(follower.trusted()).to_string().len()
    );
    assert_eq!(follower.trusted().epoch(), Epoch(last.into()));
}
