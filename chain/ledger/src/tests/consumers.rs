//! Tests of the registry of block stream consumers: positions, limits, crashes and damage.

use super::*;
use crate::tools::{VerifyOptions, create_backup, repair_index, stats};
use std::ops::ControlFlow;

const FILES: [&str; 2] = ["/journal/consumers/0.positions", "/journal/consumers/1.positions"];

fn open(disk: &MemDisk) -> Opened {
    memory(disk, &MemoryStore::default()).unwrap()
}

fn with_blocks(mut opened: Opened, count: u64) -> Opened {
    for _ in 0..count {
        commit_next(&mut opened.ledger).unwrap();
    }
    opened
}

/// Returns the block stream consumers as `name=next_height`, separated by spaces.
fn listed(opened: &Opened) -> String {
    let consumers = opened.reader.consumers().list();
    consumers.iter().map(|one| format!("{}={}", one.name, one.next)).collect::<Vec<_>>().join(" ")
}

/// Cuts the power before dropping the ledger, so that dropping it saves nothing.
fn crash(disk: &MemDisk, opened: Opened, loss: PowerLoss) {
    disk.cut_power_after(Some(0));
    drop(opened);
    disk.cut_power_after(None);
    disk.power_loss(loss);
}

#[test]
fn a_consumer_resumes_after_its_last_acknowledgement() {
    let disk = MemDisk::new(1);
    let opened = with_blocks(open(&disk), 5);
    let consumers = opened.reader.consumers();
    assert_eq!(consumers.register("indexer", Height(2)).unwrap(), Height(2));
    assert_eq!(consumers.register("future", Height(100)).unwrap(), Height(100));
    let operations = disk.operations();
    let clone = consumers.clone();
    std::thread::spawn(move || clone.acknowledge("indexer", Height(4)).unwrap()).join().unwrap();
    consumers.acknowledge("indexer", Height(2)).unwrap();
    assert_eq!(disk.operations(), operations, "acknowledging writes nothing");
    assert!(matches!(consumers.acknowledge("other", Height(1)), Err(StreamError::UnknownConsumer(_))));
    drop(opened);
    assert!(matches!(consumers.acknowledge("indexer", Height(5)), Err(StreamError::Closed)));
    assert!(matches!(consumers.register("late", Height(1)), Err(StreamError::Closed)));

    let opened = open(&disk);
    assert_eq!(listed(&opened), "future=100 indexer=5");
    let consumers = opened.reader.consumers();
    assert_eq!(consumers.register("indexer", Height(1)).unwrap(), Height(5));
    assert!(consumers.unregister("future").unwrap());
    assert!(!consumers.unregister("future").unwrap());
    crash(&disk, opened, PowerLoss::Drop);
    assert_eq!(listed(&open(&disk)), "indexer=5");
}

#[test]
fn the_number_of_consumers_and_their_names_are_limited() {
    let disk = MemDisk::new(1);
    let opened = open(&disk);
    let consumers = opened.reader.consumers();
    for name in ["", "a b", "a/b", "\u{e9}", &"x".repeat(CONSUMER_NAME_BYTES_MAX + 1)] {
        assert!(matches!(consumers.register(name, Height(1)), Err(StreamError::InvalidName)), "{name}");
    }
    assert!(matches!(consumers.register("a", Height::ZERO), Err(StreamError::Genesis)));
    let longest = |number: usize| format!("{number:0>CONSUMER_NAME_BYTES_MAX$}");
    for number in 0..CONSUMERS_MAX {
        consumers.register(&longest(number), Height(1)).unwrap();
    }
    assert!(matches!(consumers.register("a", Height(1)), Err(StreamError::TooManyConsumers)));
    consumers.register(&longest(0), Height(1)).unwrap();
    drop(opened);
    assert_eq!(open(&disk).reader.consumers().list().len(), CONSUMERS_MAX);
}

#[test]
fn a_power_loss_at_any_operation_leaves_the_old_or_the_new_position() {
    for cut in 0..16 {
        for loss in [PowerLoss::Drop, PowerLoss::Tear { seed: cut }] {
            let disk = MemDisk::new(cut);
            let opened = with_blocks(open(&disk), 3);
            let consumers = opened.reader.consumers();
            consumers.register("indexer", Height(1)).unwrap();
            disk.cut_power_after(Some(cut));
            let flushed = (1..=3).take_while(|height| {
                consumers.acknowledge("indexer", Height(*height)).unwrap();
                consumers.flush().is_ok()
            });
            let saved = flushed.count() + 1;
            crash(&disk, opened, loss);
            let allowed = [format!("indexer={saved}"), format!("indexer={}", saved + 1)];
            let found = listed(&open(&disk));
            assert!(allowed.contains(&found), "cut after {cut}: {found:?}");
        }
    }
}

#[test]
fn a_registration_that_cannot_be_written_does_not_take_effect() {
    let disk = MemDisk::new(1);
    let opened = open(&disk);
    disk.fail_syncs_after(Some(0));
    let failed = opened.reader.consumers().register("indexer", Height(1));
    assert!(matches!(failed, Err(StreamError::Ledger(LedgerError::Io { .. }))));
    assert_eq!(listed(&opened), "");
    disk.fail_syncs_after(None);
    drop(opened);
    assert_eq!(listed(&open(&disk)), "");
}

#[test]
fn one_damaged_copy_loses_no_consumer_and_two_do_not_prevent_opening() {
    for (damaged, expected) in [(&FILES[..1], "indexer=7"), (&FILES[1..], "indexer=7"), (&FILES[..], "")] {
        let disk = MemDisk::new(1);
        let opened = open(&disk);
        opened.reader.consumers().register("indexer", Height(7)).unwrap();
        drop(opened);
        for file in damaged {
            // The byte at this offset is part of the position.
            disk.damage(Path::new(file), 64, &[9]).unwrap();
        }
        assert_eq!(listed(&open(&disk)), expected, "{damaged:?}");
    }
}

#[test]
fn the_directory_appears_with_the_first_consumer_and_survives_tools_and_a_replaced_ledger() {
    let home = tempfile::tempdir().unwrap();
    let data = home.path().join("data");
    let genesis = genesis();
    let go_on = &mut |_, _, _| ControlFlow::Continue(());
    let opened = with_blocks(manual().open(&data, &genesis).unwrap(), 3);
    opened.reader.consumers().flush().unwrap();
    drop(opened);
    assert!(!data.join("consumers").exists());

    let opened = manual().open(&data, &genesis).unwrap();
    opened.reader.consumers().register("indexer", Height(3)).unwrap();
    drop(opened);
    assert!(data.join("consumers").is_dir());
    let verified = native(&VerifyOptions::default()).verify(&data, &genesis, go_on).unwrap();
    assert_eq!((verified.proven, verified.findings.first_height()), (3, None));
    stats(&data, &genesis, go_on).unwrap();
    repair_index(&data, &genesis, go_on).unwrap();
    let mut backup = Vec::new();
    create_backup(&data, &genesis, &mut backup, go_on).unwrap();

    std::fs::remove_dir_all(data.join("journal")).unwrap();
    std::fs::remove_dir_all(data.join("state")).unwrap();
    restore(&data, backup.as_slice()).unwrap();
    assert_eq!(listed(&manual().open(&data, &genesis).unwrap()), "indexer=3");

    std::fs::remove_dir_all(data.join("consumers")).unwrap();
    std::fs::write(data.join("consumers"), "not a directory").unwrap();
    assert_eq!(listed(&manual().open(&data, &genesis).unwrap()), "");
}
