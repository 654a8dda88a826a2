//! A ledger on a real disk that is full, and has space again.

use quorate_ledger::{LedgerError, LedgerOptions, Opened, ResourceShortage};
use quorate_tests::damage::{Plan, SmallDisk, Story};
use std::path::Path;

/// Size of the test file system. The journal's first segment takes most of it.
const DISK_BYTES: u64 = 90 * 1024 * 1024;
/// Number of times that the disk fills up while the ledger writes. The outcome depends on the timing of
/// sled's threads.
const ROUNDS: u64 = 12;

fn story() -> Story {
    Story::write(Plan { seed: 7, heights: 300, checkpoint_percent: 2, epoch_heights: 50 }).unwrap()
}

fn open(disk: &SmallDisk, story: &Story) -> Result<Opened, LedgerError> {
    let opened = LedgerOptions::default().open(&disk.path().join("data"), &story.genesis)?;
    Ok(opened)
}

fn moved_aside(data: &Path) -> bool {
    std::fs::read_dir(data).unwrap().any(|entry| entry.unwrap().path().extension().is_some())
}

/// Applies the scripted operations above the ledger's tip up to height `until`, and stops at the first error.
fn tell(opened: &mut Opened, story: &Story, until: u64) -> Result<(), LedgerError> {
    let height = opened.ledger.tip().height;
    let steps = story.steps.iter().filter(|step| step.height() > height && step.height().0 <= until);
    for step in steps {
        story.tell(&mut opened.ledger, step).map_err(|error| opened.ledger.cause(error))?;
    }
    opened.ledger.checkpoint().map_err(|error| opened.ledger.cause(error))
}

#[test]
#[ignore = "needs root, to mount a small file system"]
fn a_store_on_a_full_disk_is_as_good_as_before() {
    let disk = SmallDisk::mount(DISK_BYTES);
    let story = story();
    let mut opened = open(&disk, &story).unwrap();
    tell(&mut opened, &story, 100).unwrap();
    let tip = opened.ledger.tip().clone();
    drop(opened);
    disk.fill().unwrap();
    for _ in 0..2 {
        let error = open(&disk, &story).unwrap_err();
        assert_eq!(error.resource_shortage(), Some(ResourceShortage::Space), "{error}");
        assert!(error.to_string().contains("make space"), "{error}");
    }
    assert!(!moved_aside(&disk.path().join("data")));
    disk.make_space().unwrap();
    let opened = open(&disk, &story).unwrap();
    assert_eq!((opened.ledger.tip(), opened.report.rebuilt, opened.report.replayed), (&tip, None, 0));
}

#[test]
#[ignore = "needs root, to mount a small file system"]
fn a_ledger_whose_disk_fills_up_says_so_and_comes_to_its_end() {
    let disk = SmallDisk::mount(DISK_BYTES);
    let story = story();
    for round in 1..=ROUNDS {
        let mut opened = open(&disk, &story).unwrap();
        assert_eq!(opened.report.rebuilt, None, "round {round}");
        disk.fill().unwrap();
        let error = tell(&mut opened, &story, 300 * round / ROUNDS).unwrap_err();
        assert_eq!(error.resource_shortage(), Some(ResourceShortage::Space), "{error}");
        // Closing must not wait for data that cannot be written.
        drop(opened);
        disk.make_space().unwrap();
    }
}
