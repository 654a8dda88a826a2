//! Tests of the allowlist across validator set changes.

use super::*;
use crate::test_support::Chain;
use quorate_ledger::fixture::{commit, next_block};
use quorate_types::validator::fixture::{card, network_key};

/// Returns the allowlist of a node that has only its ledger and the peer files in `directory`.
fn admission_without_settings(directory: PathBuf, reader: Reader) -> Admission {
    Admission {
        configured: Vec::new(),
        watcher: None,
        audit: AuditLog::default(),
        clean: None,
        genesis: BTreeMap::new(),
        reader,
        epoch: None,
        present: Vec::new(),
        former: BTreeMap::new(),
        peer_files: PeerFiles { directory, ..PeerFiles::default() },
        former_keys: FormerKeys::default(),
        outdated: watch::Sender::default(),
    }
}

/// Returns which of the fixture's keys are on the allowlist at the given time.
fn admitted(admission: &mut Admission, at_ms: u64) -> Vec<u16> {
    let peers = admission.admitted(TimestampMs(at_ms));
    (0..100).filter(|number| peers.iter().any(|peer| peer.key.0 == network_key(*number).public().0)).collect()
}

/// Two epochs pass within a second. A validator that rotates its keys and lags slightly must still be
/// admitted.
#[test]
fn r50_the_sets_of_the_last_ten_minutes_are_let_in() {
    let mut chain = Chain::open();
    let later = FORMER_MS + 100;
    let reader = chain.reader.clone();
    let started = || admission_without_settings(PathBuf::new(), reader.clone());
    let mut running = started();
    assert_eq!(admitted(&mut running, 1), [0, 1, 2, 3]);
    chain.change_seat(Some(3), Some((3, 13)));
    chain.change_seat(Some(2), Some((4, 4)));
    assert_eq!(
        admitted(&mut started(), later),
        [0, 1, 2, 4, 13],
        "the last leaver until the epoch has a block"
    );
    chain.commit(Vec::new());
    for admission in [&mut running, &mut started()] {
        assert_eq!(admitted(admission, FORMER_MS), [0, 1, 2, 3, 4, 13]);
        assert_eq!(admitted(admission, later), [0, 1, 4, 13]);
    }
    assert_eq!(admitted(&mut started(), later), [0, 1, 4, 13], "who catches up years later");
}

#[test]
fn r50_so_many_cards_let_their_nodes_in_until_they_have_had_a_seat() {
    let mut chain = Chain::open();
    let directory = tempfile::tempdir().unwrap();
    let mut admission = admission_without_settings(directory.path().to_owned(), chain.reader.clone());
    let path = |number| directory.path().join(format!("{number:03}.json"));
    let last = 4 + PEER_FILES_MAX as u16;
    for number in 4..=last {
        std::fs::write(path(number), member::card_json(&card(number, number)).unwrap()).unwrap();
    }
    assert_eq!(admitted(&mut admission, 1), (0..last).collect::<Vec<_>>());
    (6..=last).for_each(|number| std::fs::remove_file(path(number)).unwrap());
    chain.change_seat(Some(3), Some((4, 4)));
    chain.change_seat(Some(4), None);
    chain.commit(Vec::new());
    assert_eq!(admitted(&mut admission, 2 * FORMER_MS), [0, 1, 2, 5]);
    assert!(!path(4).exists());
}

#[test]
fn a_peer_file_admits_an_observer_until_it_is_removed_even_while_it_is_half_written() {
    let chain = Chain::open();
    let directory = tempfile::tempdir().unwrap();
    let mut admission = admission_without_settings(directory.path().to_owned(), chain.reader.clone());
    let path = directory.path().join("auditor.peer");
    let key = network_key(7).public().to_string();
    for text in [format!("{key}\n").as_str(), &key[..9], ""] {
        std::fs::write(&path, text).unwrap();
        assert_eq!(admitted(&mut admission, 1), [0, 1, 2, 3, 7], "{text}");
    }
    std::fs::remove_file(&path).unwrap();
    assert_eq!(admitted(&mut admission, 1), [0, 1, 2, 3]);
}

#[test]
fn r50_no_setting_or_file_admits_a_rotated_key_but_a_removed_member_can_observe() {
    let mut chain = Chain::open();
    let directory = tempfile::tempdir().unwrap();
    let mut admission = admission_without_settings(directory.path().to_owned(), chain.reader.clone());
    let key = |number| network_key(number).public();
    let later = 2 * FORMER_MS;
    // Key 13 is a `--peer` from an epoch that this node has not reached yet.
    admission.configured = [2, 3, 13].map(|number| PeerConfig { network: key(number), address: None }).into();
    assert_eq!(admitted(&mut admission, later), [0, 1, 2, 3, 13]);
    chain.change_seat(Some(2), Some((4, 4)));
    chain.change_seat(Some(1), Some((1, 11)));
    chain.change_seat(Some(3), Some((3, 13)));
    assert_eq!(admitted(&mut admission, later), [0, 2, 3, 4, 11, 13], "until the epoch has a block");
    chain.commit(Vec::new());
    assert_eq!(admitted(&mut admission, FORMER_MS), [0, 2, 3, 4, 11, 13]);
    assert_eq!(admitted(&mut admission, later), [0, 2, 4, 11, 13]);
    std::fs::write(directory.path().join("old.peer"), key(1).to_string()).unwrap();
    assert_eq!(admitted(&mut admission, later), [0, 2, 4, 11, 13]);
    let former =
        |number, is_rotated| (key(number), FormerKey { name: format!("validator-{number}"), is_rotated });
    let outdated = admission.outdated.borrow().clone();
    assert_eq!(outdated, BTreeMap::from([former(1, true), former(2, false), former(3, true)]));
}

#[test]
fn r50_a_descriptor_lapses_with_its_approval_by_block_time() {
    let mut chain = Chain::open();
    let directory = tempfile::tempdir().unwrap();
    let mut admission = admission_without_settings(directory.path().to_owned(), chain.reader.clone());
    let write = |name: &str, content: &[u8], at_ms| {
        let path = directory.path().join(name);
        std::fs::write(&path, content).unwrap();
        let file = std::fs::File::options().write(true).open(path).unwrap();
        file.set_modified(SystemTime::UNIX_EPOCH + Duration::from_millis(at_ms)).unwrap();
    };
    let mut commit_at = |at_ms| {
        let mut block = next_block(&chain.ledger, Vec::new());
        block.header.timestamp_ms = TimestampMs(at_ms);
        commit(&mut chain.ledger, &block, &[0, 1, 2]).unwrap();
    };
    let descriptor = member::card_json(&card(4, 4)).unwrap();
    let clock = 3 * APPROVAL_MS;
    write("candidate.json", descriptor.as_ref(), 1000);
    write("auditor.peer", network_key(7).public().to_string().as_bytes(), 1000);
    commit_at(APPROVAL_MS + 999);
    assert_eq!(admitted(&mut admission, clock), [0, 1, 2, 3, 4, 7], "a node that is behind");
    commit_at(APPROVAL_MS + 1000);
    assert_eq!(admitted(&mut admission, clock), [0, 1, 2, 3, 7]);
    write("candidate.json", descriptor.as_ref(), APPROVAL_MS);
    assert_eq!(admitted(&mut admission, clock), [0, 1, 2, 3, 4, 7], "approved again");
}
