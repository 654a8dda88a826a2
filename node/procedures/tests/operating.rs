//! Tests that a program can set up and maintain a node directory without the command line.
#![cfg(target_os = "linux")]

use quorate_ledger::tools::Range;
use quorate_procedures::ledger::StoppedLedger;
use quorate_procedures::{backup, genesis, node};
use quorate_types::{Height, TimestampMs};
use std::fs;

#[test]
fn a_program_sets_up_and_restores_a_node_and_keeps_its_signals() {
    let caught_signals = || {
        let status = fs::read_to_string("/proc/self/status").unwrap();
        status.lines().find(|line| line.starts_with("SigCgt:")).unwrap().to_owned()
    };
    let before = caught_signals();
    let directory = tempfile::tempdir().unwrap();
    let [home, copy, saved] = ["home", "copy", "backup"].map(|name| directory.path().join(name));
    let cards = [home.join("card.json")];
    let document = home.join("genesis.json");

    let place = quorate_signer::KeyPlace::File;
    let pin = quorate_signer::SecretSource::Unattended;
    let card = node::create_validator(&home, "bank", "127.0.0.1:26601", None, &place, &place, &pin).unwrap();
    let protocol = genesis::Protocol::default();
    genesis::merge(&cards, Vec::new(), None, protocol, "test", TimestampMs(1), &document).unwrap();
    let (checked, _) = genesis::check(&document, &cards, None, &()).unwrap();
    assert_eq!(checked.members(), [card]);
    assert!(genesis::warnings(&checked)[0].starts_with("no account is an admin"));

    // Opening the ledger creates it.
    drop(
        quorate_ledger::LedgerOptions::default()
            .open(&home.join("data"), &checked.load_state(&document).unwrap())
            .unwrap(),
    );
    backup::create(&home, &saved, &()).unwrap();
    fs::create_dir(&copy).unwrap();
    fs::copy(&document, copy.join("genesis.json")).unwrap();
    assert_eq!(backup::restore(&saved, None, &copy, &()).unwrap().tip, Height::ZERO);
    let again = backup::restore(&saved, None, &copy, &()).unwrap_err().to_string();
    assert!(again.contains("already contains a ledger"), "{again}");
    let verified = StoppedLedger::new(&copy).unwrap().verify(Range { from: None, to: None }, true, &());
    assert_eq!(verified.unwrap().findings.count(), 0);

    assert_eq!(caught_signals(), before);
}
