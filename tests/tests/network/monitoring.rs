//! Checks that a node exports every metric that the alerts and dashboards use.

use crate::devnet::Devnet;
#[cfg(target_os = "linux")]
use crate::program::wait_until;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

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
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let document = fs::read_to_string(root.join("docs/reference/metrics.md")).unwrap();
    let known = metrics(&document);
    let dashboards =
        fs::read_dir(root.join("docker/grafana/dashboards")).unwrap().map(|entry| entry.unwrap().path());
    let files: Vec<_> = dashboards.chain([root.join("docker/prometheus/alerts.yml")]).collect();
    assert_eq!(files.len(), 5);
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
    assert_eq!(value("quorate_memory_budget_bytes"), 512 << 20);
    assert_eq!(value("quorate_memory_limit_bytes{part=\"StoreCache\"}"), 64 << 20);
    assert_eq!(value("quorate_mempool_capacity_transactions"), 100_000);
}
