//! Tests of a journal whose files are deleted, moved or damaged while it is open.

use super::super::{Disk, DiskFile, DiskLock, FsDisk, PowerLoss, Verification};
use super::*;
use quorate_types::ChainId;
use std::sync::atomic::{AtomicBool, Ordering};
use std::{fs, io};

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

fn open_real(dir: &Path, owner: Owner) -> Journal {
    Journal::open(Arc::new(FsDisk), dir, owner, SMALL).unwrap().0
}

/// Appends and syncs the test records with these indexes, each of 100 bytes.
fn write(journal: &mut Journal, indexes: std::ops::Range<u64>) {
    for index in indexes {
        append(journal, index, 100);
    }
    journal.sync().unwrap();
}

fn copy_directory(from: &Path, to: &Path) {
    fs::create_dir(to).unwrap();
    for file in fs::read_dir(from).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), to.join(file.file_name())).unwrap();
    }
}

fn has_segment(disk: &dyn Disk, dir: &Path) -> bool {
    disk.list(dir).unwrap().iter().any(|name| name.ends_with(".journal"))
}

#[test]
fn r47_an_older_copy_that_takes_the_place_of_a_vote_log_does_not_survive() {
    for is_deleted in [true, false] {
        let root = tempfile::tempdir().unwrap();
        let [dir, copy, moved] = ["votes", "copy", "moved"].map(|name| root.path().join(name));
        let mut journal = open_real(&dir, OWNER);
        write(&mut journal, 0..1);
        copy_directory(&dir, &copy);
        write(&mut journal, 1..2);
        if is_deleted { fs::remove_dir_all(&dir) } else { fs::rename(&dir, &moved) }.unwrap();
        fs::rename(&copy, &dir).unwrap();
        assert!(journal.keep_in_place().unwrap_err().is_corruption());
        let replaced = journal.replace_all(1, SUMMARY);
        drop(journal);
        if is_deleted {
            replaced.unwrap();
            assert_eq!(all(&open_real(&dir, OWNER))[0].payload, SUMMARY);
        } else {
            assert!(matches!(replaced, Err(Error::Moved { .. })) && !has_segment(&FsDisk, &dir));
            assert_eq!(assert_prefix(&open_real(&moved, OWNER), &[100; 2]), 2);
        }
    }
}

#[test]
fn r47_a_failed_replacement_keeps_a_complete_vote_log_and_no_older_copy() {
    for is_older in [true, false] {
        let disk = MemDisk::new(1);
        let (mut journal, _) = open(&disk).unwrap();
        write(&mut journal, 0..1);
        let older = disk.contents(&segment(1)).unwrap();
        write(&mut journal, 1..2);
        if is_older {
            disk.damage(&segment(1), 0, &older).unwrap();
        }
        disk.fail_writes_after(Some(0));
        journal.replace_all(1, SUMMARY).unwrap_err();
        assert_eq!(has_segment(&disk, Path::new(DIR)), !is_older);
    }
}

#[test]
fn r47_a_vote_log_that_cannot_be_read_stays_until_its_replacement_exists() {
    for can_write in [false, true] {
        let disk = MemDisk::new(1);
        let (mut journal, _) = open(&disk).unwrap();
        write(&mut journal, 0..2);
        let before = disk.contents(&segment(1)).unwrap();
        disk.fail_reads(&segment(1), true).unwrap();
        disk.fail_writes_after((!can_write).then_some(0));
        assert_eq!(journal.replace_all(1, SUMMARY).is_ok(), can_write);
        if can_write {
            assert_eq!(all(&journal)[0].payload, SUMMARY);
        } else {
            disk.fail_reads(&segment(1), false).unwrap();
            assert_eq!(disk.contents(&segment(1)).unwrap(), before);
        }
    }
}

#[test]
fn r47_an_unreadable_earlier_segment_does_not_save_a_vote_log_that_has_lost_its_end() {
    let disk = MemDisk::new(1);
    let mut journal = written(&disk);
    let older = disk.contents(&segment(3)).unwrap();
    write(&mut journal, 8..9);
    disk.damage(&segment(3), 0, &older).unwrap();
    disk.fail_reads(&segment(1), true).unwrap();
    disk.fail_writes_after(Some(0));
    journal.replace_all(1, SUMMARY).unwrap_err();
    assert!(!has_segment(&disk, Path::new(DIR)));
}

#[test]
fn r47_a_vote_log_of_another_key_or_with_later_votes_is_left_as_it_is() {
    for owner in [Owner::Votes([9; 16]), OWNER] {
        let root = tempfile::tempdir().unwrap();
        let [dir, other] = ["votes", "other"].map(|name| root.path().join(name));
        let mut journal = open_real(&dir, OWNER);
        if owner == OWNER {
            copy_directory(&dir, &other);
        }
        write(&mut journal, 0..1);
        write(&mut open_real(&other, owner), 0..2);
        fs::remove_dir_all(&dir).unwrap();
        fs::rename(&other, &dir).unwrap();
        match journal.replace_all(1, SUMMARY) {
            Err(Error::Foreign { found, .. }) => assert_eq!(found, owner),
            Err(Error::Overtaken { .. }) => assert_eq!(owner, OWNER),
            other => panic!("{other:?}"),
        }
        drop(journal);
        assert_eq!(assert_prefix(&open_real(&dir, owner), &[100; 2]), 2);
    }
}

#[test]
fn r47_a_moved_journal_confirms_nothing_more_and_stays_whole() {
    for owner in [OWNER, CHAIN] {
        let root = tempfile::tempdir().unwrap();
        let [dir, moved] = ["journal", "moved"].map(|name| root.path().join(name));
        let mut journal = open_real(&dir, owner);
        append(&mut journal, 0, 100);
        fs::rename(&dir, &moved).unwrap();
        for error in [journal.sync().unwrap_err(), journal.start_segment().unwrap_err()] {
            // The owner of a vote log must go on to `replace_all`, which looks for an older copy.
            assert!(if owner == OWNER {
                error.is_corruption()
            } else {
                matches!(error, Error::Moved { .. })
            });
        }
        assert!(matches!(journal.replace_all(1, SUMMARY), Err(Error::Moved { .. })));
        drop(journal);
        assert!(!dir.exists());
        assert_eq!(assert_prefix(&open_real(&moved, owner), &[100]), 1);
    }
}

/// The real disk, on which a directory is moved to `to` just after the first rename in it.
#[derive(Debug)]
struct MovingDisk {
    to: PathBuf,
    has_moved: AtomicBool,
}

impl Disk for MovingDisk {
    fn create_dir_all(&self, dir: &Path) -> io::Result<()> {
        FsDisk.create_dir_all(dir)
    }

    fn list(&self, dir: &Path) -> io::Result<Vec<String>> {
        FsDisk.list(dir)
    }

    fn create(&self, path: &Path, bytes: u64) -> io::Result<Arc<dyn DiskFile>> {
        FsDisk.create(path, bytes)
    }

    fn open(&self, path: &Path) -> io::Result<Arc<dyn DiskFile>> {
        FsDisk.open(path)
    }

    fn remove(&self, path: &Path) -> io::Result<()> {
        FsDisk.remove(path)
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        FsDisk.rename(from, to)?;
        if self.has_moved.swap(true, Ordering::Relaxed) {
            Ok(())
        } else {
            fs::rename(to.parent().unwrap(), &self.to)
        }
    }

    fn sync_dir(&self, dir: &Path) -> io::Result<()> {
        FsDisk.sync_dir(dir)
    }

    fn lock(&self, path: &Path) -> io::Result<DiskLock> {
        FsDisk.lock(path)
    }

    fn free_bytes(&self, dir: &Path) -> io::Result<u64> {
        FsDisk.free_bytes(dir)
    }

    fn fresh_identity(&self) -> io::Result<[u8; 16]> {
        FsDisk.fresh_identity()
    }
}

#[test]
fn r47_a_vote_log_that_is_moved_during_a_replacement_stays_whole() {
    let root = tempfile::tempdir().unwrap();
    let [dir, moved] = ["votes", "moved"].map(|name| root.path().join(name));
    let disk = MovingDisk { to: moved.clone(), has_moved: AtomicBool::new(false) };
    let (mut journal, _) = Journal::open(Arc::new(disk), &dir, OWNER, SMALL).unwrap();
    write(&mut journal, 0..2);
    assert!(matches!(journal.replace_all(1, SUMMARY), Err(Error::Moved { .. })));
    drop(journal);
    assert!(!dir.exists());
    assert_eq!(all(&open_real(&moved, OWNER)).last().unwrap().payload, SUMMARY);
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
        let mut journal = written(&disk);
        let mut verification = Verification::default();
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
