//! Tests `quorate bench` on real nodes, and their behaviour under load.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::health_reports::metric;
use crate::program::{assert_says, fail, program, succeed};
use quorate_types::AssetId;
use quorate_types::receipt::Event;
use serde_json::{Value, json};
use std::fs;

/// Transactions per second. It is high enough that blocks have more transactions than a proposal carries in
/// full.
const RATE: &str = "600";

/// Checks that the report of `quorate bench` accounts for each transaction as committed or rejected, and that
/// backup validators rebuilt proposed blocks from the transactions in their mempools.
#[test]
fn a_load_is_accounted_for_and_proposals_name_its_transactions() {
    let mut devnet = Devnet::start(4);
    let dir = devnet.dir();
    let report = devnet.beside("report.html");
    let dir = dir.to_str().unwrap();
    let report = report.to_str().unwrap();
    let load = ["bench", "--network", dir, "--rate", RATE, "--accounts", "100", "--clients", "4", "--json"];
    // The last has more bytes than go to the primary alone, so it is gossiped.
    for (mix, bytes) in [("transfer", "0"), ("data,atomic", "0"), ("data", "2048")] {
        let more =
            ["--duration", "3", "--mix", mix, "--payload", bytes, "--report", report, "--hostile", "1"];
        let said: Value = serde_json::from_str(&succeed(&[&load[..], &more].concat())).unwrap();
        let number = |name: &str| said[name].as_u64().unwrap_or_else(|| panic!("{name}: {said}"));
        assert_eq!(number("lost"), 0, "{said}");
        assert_eq!(number("committed") + number("rejected"), number("submitted"), "{said}");
        assert!(number("committed") > 0 && said["p50_ms"].as_f64() <= said["p99_ms"].as_f64(), "{said}");
        // The hostile clients' requests are processed and rejected, and only cost the other clients time.
        assert!(said["hostile"]["refused"].as_u64() > Some(0), "{said}");
        let page = fs::read_to_string(report).unwrap();
        assert!(page.contains("<svg") && !page.contains("http"), "it needs nothing else");
    }
    let filled = |node| metric(&devnet, node, "quorate_compact_proposals_total{outcome=\"Filled\"}");
    assert!((0..4).filter_map(filled).sum::<u64>() > 0, "no proposal was filled from a pool");
    devnet.chain().check_all_blocks();
    devnet.stop();
    assert!(
        fail(&[&load[..], &["--duration", "1"]].concat()).contains("no node responds"),
        "a network that has stopped"
    );
}

#[test]
fn the_asset_workloads_transfer_a_plain_and_a_fully_controlled_asset() {
    let devnet = Devnet::start(1);
    let node = devnet.node(0);
    let last_controls = |mix: &str| {
        let line = format!("bench --network @net --mix {mix} --rate 80 --duration 1 --accounts 80 --json");
        let report: Value = serde_json::from_str(&succeed(&command_line(&devnet, &line))).unwrap();
        assert_eq!([&report["committed"], &report["failed"]], [80, 0], "{report}");
        let last = devnet.chain().check_all_blocks().pop().unwrap().transactions[0].id;
        let events = node.tx(last).unwrap().committed.receipt.events;
        let [Event::Transferred { asset, .. }] = events[..] else { panic!("no transfer: {events:?}") };
        assert_ne!(asset, AssetId::NATIVE);
        node.call::<Value>("asset_controls", &json!({ "id": asset }))
    };
    assert_eq!(last_controls("asset").unwrap_err().reason(), Some("not_found"));
    let controls = last_controls("controlled").unwrap();
    assert_eq!(controls["powers"], json!(["approve", "pause", "force", "mint", "freeze"]));
}

#[test]
fn the_asset_workloads_need_an_issuer_and_controls_need_version_4() {
    let devnet = Devnet::start_with(program(), 1, "--protocol-version 3");
    let failure = |mix: &str, funder: &str| {
        let line =
            format!("bench --mix {mix} --accounts 2 --key @net/accounts/{funder}.json {}", rpc(&devnet, 0));
        fail(&command_line(&devnet, &line))
    };
    assert_says(&failure("asset", "demo-2"), &["lacks the role issuer"]);
    assert_says(&failure("controlled", "demo-1"), &["needs protocol version 4"]);
}
