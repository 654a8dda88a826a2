//! Tests of a journal whose files are deleted, moved or damaged while it is open.

use super::super::{Disk, FsDisk, PowerLoss, Verification};
use super::*;
use quorate_types::ChainId;
use std::fs;

const CHAIN: Owner = Owner::Chain(ChainId([7; 32]));
const SUMMARY: &[u8] = b"all records";

/// Returns a journal with synced records in three segments.
fn written(disk: &MemDisk) -> Journal {
    let (mut journal, _) = open(disk).unwrap();
    for index in 0..8 {
        append(&mut journal, index, 900);
    }
    journal.sync().unwrap();
    assert_eq!(journal.end().segment, 3);
    journal
}

#[test]
fn r61_a_sync_puts_the_last_segment_of_a_deleted_directory_back() {
    let root = tempfile::tempdir().unwrap();
    let dir = root.path().join("journal/chain");
    let open = || Journal::open(Arc::new(FsDisk), &dir, CHAIN, SMALL);
    let (mut journal, _) = open().unwrap();
    for index in 0..3 {
        append(&mut journal, index, 100);
        fs::remove_dir_all(root.path().join("journal")).unwrap();
        journal.prepare_sync().run().unwrap();
        assert!(matches!(open(), Err(Error::Locked { .. })));
    }
    assert_eq!(journal.reader().damaged_segments(), [1]);
    append(&mut journal, 3, 100);
    journal.sync().unwrap();
    fs::remove_dir_all(&dir).unwrap();
    journal.start_segment().unwrap();
    drop(journal);
    assert_eq!(assert_prefix(&open().unwrap().0, &[100; 4]), 4);
}

#[test]
fn r61_a_sync_fails_if_another_process_has_taken_the_place_of_a_deleted_directory() {
    let root = tempfile::tempdir().unwrap();
    let dir = root.path().join("chain");
    let open = || Journal::open(Arc::new(FsDisk), &dir, CHAIN, SMALL).unwrap().0;
    let mut first = open();
    fs::remove_dir_all(&dir).unwrap();
    let _second = open();
    append(&mut first, 0, 100);
    assert!(matches!(first.sync(), Err(Error::Locked { .. })));
}

#[test]
fn r47_an_older_copy_that_takes_the_place_of_a_vote_log_is_overwritten() {
    let root = tempfile::tempdir().unwrap();
    let [dir, copy, moved] = ["votes", "copy", "moved"].map(|name| root.path().join(name));
    let open = |dir: &Path| Journal::open(Arc::new(FsDisk), dir, OWNER, SMALL);
    let (mut journal, _) = open(&dir).unwrap();
    fs::create_dir(&copy).unwrap();
    for file in fs::read_dir(&dir).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), copy.join(file.file_name())).unwrap();
    }
    append(&mut journal, 0, 100);
    fs::rename(&dir, &moved).unwrap();
    fs::rename(&copy, &dir).unwrap();
    assert!(journal.sync().unwrap_err().is_corruption());
    journal.replace_all(1, SUMMARY).unwrap();
    drop(journal);
    assert_eq!(all(&open(&dir).unwrap().0)[0].payload, SUMMARY);
    assert!(open(&moved).unwrap_err().is_corruption());
}

#[test]
fn r47_a_moved_journal_confirms_nothing_more_and_stays_whole() {
    for owner in [OWNER, CHAIN] {
        let root = tempfile::tempdir().unwrap();
        let (dir, moved) = (root.path().join("journal"), root.path().join("moved"));
        let open = |dir: &Path| Journal::open(Arc::new(FsDisk), dir, owner, SMALL).unwrap().0;
        let mut journal = open(&dir);
        append(&mut journal, 0, 100);
        fs::rename(&dir, &moved).unwrap();
        assert!(matches!(journal.sync(), Err(Error::Moved { .. })));
        assert!(matches!(journal.start_segment(), Err(Error::Moved { .. })));
        assert!(matches!(journal.replace_all(1, SUMMARY), Err(Error::Moved { .. })));
        drop(journal);
        assert!(!dir.exists());
        assert_eq!(assert_prefix(&open(&moved), &[100]), 1);
    }
}

#[test]
fn verification_finds_all_damage_that_opening_or_reading_would_find() {
    let damages: [fn(&MemDisk, Position); 7] = [
        |disk, _| disk.damage(&segment(1), 20, &[9]).unwrap(),
        |disk, _| disk.damage(&segment(2), 1_600, &[0]).unwrap(),
        |disk, _| disk.damage(&segment(3), 512, &[0; 2_048]).unwrap(),
        |disk, end| disk.damage(&segment(3), end.offset + 3, &[1]).unwrap(),
        |disk, _| disk.remove(&segment(1)).unwrap(),
        |disk, _| disk.remove(&segment(3)).unwrap(),
        |disk, _| drop(disk.create(&segment(9), 4_096).unwrap()),
    ];
    for (index, damage) in damages.iter().enumerate() {
        let disk = MemDisk::new(1);
        let (mut journal, mut verification) = (written(&disk), Verification::default());
        let mut pass = |journal: &Journal| (0..10).try_for_each(|_| verification.step(journal, 2));
        pass(&journal).unwrap();
        damage(&disk, journal.end());
        assert!(pass(&journal).unwrap_err().is_damage(), "damage {index}");
        journal.replace_all(1, SUMMARY).unwrap();
        pass(&journal).unwrap();
        assert_eq!(all(&open(&disk).unwrap().0).len(), 1, "damage {index}");
    }
}

#[test]
fn r47_a_power_loss_during_a_replacement_leaves_the_old_records_or_the_summary() {
    for (operations, seed) in (1..=16).flat_map(|operations| (0..8).map(move |seed| (operations, seed))) {
        let disk = MemDisk::new(1);
        let mut journal = written(&disk);
        disk.cut_power_after(Some(operations));
        let is_done = journal.replace_all(1, SUMMARY).is_ok();
        assert!(is_done || (operations < 16 && matches!(journal.append(1, b"more"), Err(Error::Poisoned))));
        disk.power_loss(PowerLoss::Tear { seed });
        let (journal, _) = open(&disk).unwrap();
        let found = all(&journal);
        if found.last().unwrap().payload != SUMMARY {
            assert_eq!(assert_prefix(&journal, &[900; 8]), 8);
        }
        assert!(!is_done || found.len() == 1);
    }
}
