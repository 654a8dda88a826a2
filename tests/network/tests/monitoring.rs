//! Checks that a node exports every metric that the alerts and dashboards use, and the values of some.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::evm::metric;
use crate::program::{in_repository, succeed, wait_until};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;

/// Returns the metric names in a text. A histogram's bucket series count as the histogram.
fn metrics(text: &str) -> BTreeSet<&str> {
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
    let metrics = words.filter(|word| word.starts_with("quorate_"));
    metrics.map(|word| word.strip_suffix("_bucket").unwrap_or(word)).collect()
}

/// Looks the metrics up in docs/reference/metrics.md, because a node exports some only after their first
/// event. That page's last table is checked against the program, and a node always exports the metrics before
/// it.
#[test]
fn every_metric_of_alerts_and_dashboards_is_there() {
    let document = fs::read_to_string(in_repository("docs/reference/metrics.md")).unwrap();
    let known = metrics(&document);
    let dashboards =
        fs::read_dir(in_repository("docker/grafana/dashboards")).unwrap().map(|entry| entry.unwrap().path());
    let files: Vec<_> = dashboards.chain([in_repository("docker/prometheus/alerts.yml").into()]).collect();
    assert_eq!(files.len(), 6);
    for file in files {
        let text = fs::read_to_string(&file).unwrap();
        let wanted = metrics(&text);
        let missing: Vec<_> = wanted.difference(&known).collect();
        assert!(wanted.len() > 5 && missing.is_empty(), "{}: {missing:?}", file.display());
    }
    let devnet = Devnet::start(4);
    let url = format!("http://127.0.0.1:{}/metrics", devnet.base_port);
    let told = ureq::get(url).call().unwrap().into_body().read_to_string().unwrap();
    let always = metrics(document.split("| `quorate_stage").next().unwrap());
    let missing: Vec<_> = always.difference(&metrics(&told)).copied().collect();
    assert!(always.len() > 10 && missing.is_empty(), "{missing:?}");
}

#[cfg(target_os = "linux")]
#[test]
fn a_validator_reports_its_memory_budget_and_measures_its_process() {
    let devnet = Devnet::start(1);
    let url = format!("http://127.0.0.1:{}/metrics", devnet.base_port);
    let value = |name: &str| -> u64 {
        let text = ureq::get(&url).call().unwrap().into_body().read_to_string().unwrap();
        text.lines().find_map(|line| line.strip_prefix(name)).map_or(0, |value| value.trim().parse().unwrap())
    };
    wait_until("the program's pages are measured", || {
        value("quorate_memory_used_bytes{part=\"Program\"}") > 0
    });
    let budget = quorate_platform::memory::default_budget().max(512 << 20);
    assert_eq!(value("quorate_memory_budget_bytes"), budget);
    assert!((1 << 20..=32 << 20).contains(&value("quorate_memory_limit_bytes{part=\"StoreCache\"}")));
    assert_eq!(value("quorate_mempool_capacity_transactions"), 100_000);
}

#[test]
fn forced_transfers_and_holds_are_counted() {
    let devnet = Devnet::start(1);
    let [issuer, holder] = [0, 1].map(|index| devnet.manifest().accounts[index].address);
    let send = |line: &str| -> Value {
        let line = format!("tx {line} --key @net/accounts/demo-1.json --wait --json {}", rpc(&devnet, 0));
        serde_json::from_str(&succeed(&command_line(&devnet, &line))).unwrap()
    };
    let counts = || {
        ["forced_transfer", "hold_created", "hold_paid"].map(|action| {
            metric(&devnet.chain(), 0, &format!("quorate_actions_total{{action=\"{action}\"}}"))
        })
    };
    assert_eq!(counts(), [0.0; 3]);
    let created = send("create-asset --symbol BOND --decimals 0 --supply 100 --freezable");
    let asset = &created["receipt"]["events"][0]["asset"];
    let force = json!({ "type": "force_transfer", "asset": asset, "holder": holder, "to": issuer, "amount": "1", "reason": "Order 1" });
    let hold = json!({
        "type": "create_hold", "asset": asset, "amount": "1", "beneficiary": holder, "arbiter": issuer, "deadline_ms": 1_u64 << 45,
    });
    let setup = json!([
        { "type": "link_address", "kind": "asset", "id": asset },
        { "type": "control_asset", "asset": asset, "powers": ["force"] },
        { "type": "transfer", "asset": asset, "to": holder, "amount": "2" },
    ]);
    for steps in [setup, json!([force, force, hold])] {
        fs::write(devnet.beside("steps.json"), steps.to_string()).unwrap();
        send("steps @steps.json");
    }
    wait_until("the actions are counted", || counts() == [2.0, 1.0, 0.0]);
}
