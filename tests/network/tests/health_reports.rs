//! Faults that `quorate why` and the metrics must report, and healthy states that they must not report as faults.

use crate::command_checks::{command_line, rpc};
use crate::devnet::Devnet;
use crate::nodes::Node;
use crate::program::{assert_says, fail, run, succeed, text, wait_until};
use quorate_rpc_client::types::node::HealthStatus;
use quorate_types::ValidatorIndex;
use quorate_types::crypto::SecretKey;
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

/// The index whose ports an additional node of a devnet with four validators uses.
const EXTRA: u16 = 4;
/// The grace period after a start, in which a node does not count missing connections as a lost quorum.
const GRACE_PERIOD: Duration = Duration::from_secs(5);
/// The text that the diagnostic command `quorate why` prints when too few validators are reachable for a
/// quorum.
const NO_QUORUM: &str = "No block can be committed";

/// Runs the diagnostic command `quorate why` against a node, and checks that it does not suggest
/// `validator seal`, which irreversibly ends a validator's voting for disaster recovery.
fn why(devnet: &Devnet, node: u16) -> String {
    let report = text(&run(&command_line(devnet, &format!("why {}", rpc(devnet, node)))));
    assert!(!report.contains("seal"), "{report}");
    report
}

/// Returns the value of a Prometheus series, or `None` if the node does not respond or lacks the series.
pub(crate) fn metric(devnet: &Devnet, node: u16, series: &str) -> Option<u64> {
    let metrics = devnet.node(node).metrics().ok()?;
    metrics.lines().find_map(|line| line.strip_prefix(series)?.strip_prefix(' ')?.parse().ok())
}

/// Returns the series of a `quorate_validator_*` metric for one validator.
pub(crate) fn validator_series(name: &str, index: u16) -> String {
    format!("quorate_validator_{name}{{validator=\"{index}\",name=\"validator-{index}\"}}")
}

/// Waits until a node's Prometheus series has the value in `sample` and the diagnostic command `quorate why`
/// prints all phrases. Returns the output of `why`.
pub(crate) fn wait_for_report(devnet: &Devnet, node: u16, sample: (&str, u64), phrases: &[&str]) -> String {
    let (series, value) = sample;
    let mut report = String::new();
    wait_until(&format!("node {node} has {series} {value} and reports {phrases:?}"), || {
        // The metric comes first, because reading it costs much less than starting a process.
        if metric(devnet, node, series) != Some(value) {
            return false;
        }
        let previous = std::mem::replace(&mut report, why(devnet, node));
        if report != previous {
            eprintln!("--- why, on node {node}: {report}");
        }
        phrases.iter().all(|phrase| report.contains(phrase))
    });
    report
}

pub(crate) fn copy_directory(from: &Path, to: &Path) {
    assert!(Command::new("cp").arg("-a").arg(from).arg(to).status().unwrap().success());
}

/// Restores validator 2 of three from a backup that lacks its latest votes. Leaves validator 1 stopped.
fn restore_outdated_vote_log(devnet: &Devnet) {
    let data = devnet.home(2).join("data");
    let backup = devnet.beside("backup");
    devnet.pay();
    devnet.kill(2);
    copy_directory(&data, &backup);
    devnet.ask(&["--restart", "2"]);
    // Without validator 1, validator 2 must vote for the payment, and its only peer has seen that vote.
    devnet.kill(1);
    devnet.pay();
    devnet.kill(2);
    fs::remove_dir_all(&data).unwrap();
    fs::rename(&backup, &data).unwrap();
    devnet.ask(&["--restart", "2"]);
}

#[test]
fn a_validator_with_an_outdated_vote_log_counts_neither_in_why_nor_for_a_removal() {
    let devnet = Devnet::start(3);
    restore_outdated_vote_log(&devnet);
    let not_voting = validator_series("not_voting", 2);
    let cause = "validator 2 (validator-2) is running but does not vote (its vote log is incomplete";
    wait_for_report(&devnet, 0, (&not_voting, 1), &[NO_QUORUM, cause, "1 of 3 validators are voting"]);

    devnet.ask(&["--restart", "1"]);
    let phrases = ["Blocks can be committed", cause, "2 of 3 validators are voting"];
    wait_for_report(&devnet, 0, ("quorate_validators_present", 2), &phrases);
    assert_eq!(metric(&devnet, 0, &validator_series("present", 2)), Some(0));

    let node = rpc(&devnet, 0);
    let danger = "a quorum is 2 of 2, but validator-2 cannot vote now";
    for member in 0..2 {
        let files = format!("--home @net/validator-{member} --out @{member}.yes");
        let approve = format!("validator approve --remove validator-1 {files} {node}");
        let output = run(&command_line(&devnet, &approve));
        assert!(output.status.success(), "{}", text(&output));
        assert_says(&text(&output), &[danger]);
    }
    let remove = format!("validator remove validator-1 @0.yes @1.yes --key @net/accounts/demo-2.json {node}");
    let refusal = fail(&command_line(&devnet, &remove));
    assert_says(
        &refusal,
        &["after the change, 2 of 2 validators are needed, but validator-2", "does not vote"],
    );
    check_follows_without_voting(&devnet);
    assert_eq!(metric(&devnet, 0, "quorate_epoch"), Some(0));

    devnet.kill(2);
    devnet.ask(&["--restart", "2"]);
    check_follows_without_voting(&devnet);
}

/// Checks that validator 2 reports its incomplete vote log, gets the next block, and does not sign it (R47).
fn check_follows_without_voting(devnet: &Devnet) {
    let node = devnet.node(2);
    wait_until("its health report names the vote log", || {
        node.health().is_ok_and(|health| health.status == HealthStatus::RecordLost)
    });
    let status = node.status().unwrap();
    assert!(status.record_lost.is_some() && !status.voting && status.validator.is_none(), "{status:?}");
    devnet.pay();
    let signers = devnet.chain().check_all_blocks().pop().unwrap().signers();
    assert!(!signers.contains(&ValidatorIndex(2)), "{signers:?}");
}

#[test]
fn an_observer_sees_the_quorum_and_stale_settings_and_duplicate_validators_are_reported() {
    let devnet = Devnet::start(4);
    let mut observer = start_observer_of_one_validator(&devnet);
    check_stale_peer(&devnet);
    check_stale_trust(&devnet, &mut observer);
    observer.stop();
    check_duplicate_validator(&devnet);
}

#[test]
fn an_observer_behind_a_relay_sees_the_quorum() {
    let devnet = Devnet::start(4);
    let [relay, inner] = ["relay", "inner"].map(|name| new_observer(&devnet, name));
    (0..4).for_each(|validator| add_peer(&devnet, validator, &relay));
    devnet.furnish(&devnet.beside("relay"), EXTRA, &format!("peers = ['{inner}']"));
    let peers = format!("peers = ['{relay}@127.0.0.1:{}']", devnet.spare_port(1));
    devnet.furnish(&devnet.beside("inner"), EXTRA + 1, &peers);
    let _nodes = ["relay", "inner"].map(|name| Node::start(&devnet.beside(name)));
    let phrases = ["Nothing is missing", "4 of 4 validators are voting"];
    wait_for_report(&devnet, EXTRA + 1, ("quorate_peers", 1), &phrases);
    wait_until("the relay is connected to all five", || metric(&devnet, EXTRA, "quorate_peers") == Some(5));
}

/// Creates an observer's directory beside the devnet, and returns its network key.
pub(crate) fn new_observer(devnet: &Devnet, name: &str) -> String {
    let keys = succeed(&command_line(devnet, &format!("keys new --observer --home @{name} --json")));
    serde_json::from_str::<Value>(&keys).unwrap()["network"].as_str().unwrap().to_owned()
}

/// Starts an observer that only validator 0 admits as a peer, and checks the observer's health reports until
/// it counts all four validators.
fn start_observer_of_one_validator(devnet: &Devnet) -> Node {
    add_peer(devnet, 0, &new_observer(devnet, "observer"));
    let home = devnet.beside("observer");
    devnet.furnish(&home, EXTRA, "");

    let started = Instant::now();
    let observer = Node::start(&home);
    wait_until("the observer responds", || devnet.node(EXTRA).status().is_ok());
    wait_until("the observer is connected, or its grace period is over", || {
        let report = why(devnet, EXTRA);
        // On a busy machine, the grace period can end before the first connection. Later reports may then differ.
        if started.elapsed() >= GRACE_PERIOD {
            return true;
        }
        assert!(!report.contains(NO_QUORUM) && !report.contains("has no peers"), "{report}");
        report.contains("4 of 4 validators are voting")
    });
    let phrases = ["Nothing is missing", "its peers report them as voting", "4 of 4 validators are voting"];
    wait_for_report(devnet, EXTRA, ("quorate_peers", 1), &phrases);
    observer
}

/// Sets `peers` in the configuration of a running validator.
fn add_peer(devnet: &Devnet, validator: usize, peer: &str) {
    let file = devnet.home(validator).join("config.toml");
    fs::write(&file, format!("peers = ['{peer}']\n{}", fs::read_to_string(&file).unwrap())).unwrap();
}

/// Configures the observer's address with a key that the observer does not have, as after a reinstallation.
fn check_stale_peer(devnet: &Devnet) {
    assert_eq!(metric(devnet, 1, "quorate_peers_stale"), Some(0));
    let key = SecretKey::from_seed(&[7; 32]).public();
    add_peer(devnet, 1, &format!("{key}@127.0.0.1:{}", devnet.spare_port(1)));
    let note = format!("The configured peer {key} is out of date");
    wait_for_report(devnet, 1, ("quorate_peers_stale", 1), &[&note, "with another network key"]);
}

/// Restarts the observer with a trusted checkpoint (an epoch and its validator set hash) of another chain,
/// whose epoch this chain has not reached.
fn check_stale_trust(devnet: &Devnet, observer: &mut Node) {
    assert_eq!(metric(devnet, EXTRA, "quorate_trust_unreached"), Some(0));
    observer.stop();
    devnet.furnish(&devnet.beside("observer"), EXTRA, &format!("trust = '7:{}'", "ab".repeat(32)));
    observer.start_again();
    let phrases = ["The `trust` setting names epoch 7", "are in epoch 0"];
    wait_for_report(devnet, EXTRA, ("quorate_trust_unreached", 1), &phrases);
}

/// Runs validator 3 both from its directory and from a copy, as after a move that left the old service enabled.
fn check_duplicate_validator(devnet: &Devnet) {
    let duplicated = validator_series("duplicated", 3);
    let copy = devnet.beside("copy");
    assert_eq!(metric(devnet, 0, &duplicated), Some(0));
    devnet.kill(3);
    copy_directory(&devnet.home(3), &copy);
    devnet.furnish(&copy, EXTRA, "");
    let _copy = Node::start(&copy);
    devnet.ask(&["--restart", "3"]);
    let note = "Two nodes are running with the same key, that of validator 3 (validator-3)";
    wait_for_report(devnet, 0, (&duplicated, 1), &[note]);
}
