//! Tests of the store on a simulated disk, which loses power or damages a run.

use super::*;
use quorate_ledger::journal::{MemDisk, PowerLoss};
use std::path::Path;

const DIRECTORY: &str = "/history";
/// The number of blocks that are needed for two merges, and for runs after the second.
const HEIGHTS: u8 = 9;

fn open(disk: &MemDisk) -> Result<Store> {
    Store::open_on(Arc::new(disk.clone()), Path::new(DIRECTORY), 0, LIMIT, Height::ZERO)
}

fn empty(disk: &MemDisk) -> Store {
    let chain = quorate_types::ChainId([0; 32]);
    let coverage = Coverage { chain, history: true, floor: Height::ZERO, durable: None, block: None };
    manifest::write(disk, Path::new(DIRECTORY), coverage, &[]).unwrap();
    open(disk).unwrap()
}

fn durable(store: &Store) -> u8 {
    store.coverage().durable.map_or(0, |height| height.0 as u8)
}

/// Indexes the remaining blocks, with a flush and the due merges after each.
fn index(store: &Store) -> Result<()> {
    for number in durable(store) + 1..=HEIGHTS {
        let mut batch = Batch::default();
        add(&mut batch, &[number], Some(&[number; 700]));
        store.write(Height(number.into()), &mut batch);
        store.flush(Some(Height(number.into())), None)?;
        store.merge(Height::ZERO, &|| false)?;
    }
    Ok(())
}

/// Asserts that the store has exactly the entries of its blocks, and the disk exactly the files of its runs.
fn check(store: &Store, disk: &MemDisk) {
    let expected =
        (1..=durable(store)).map(|number| (Table::Assets.key(&[&[number]]), Some(vec![number; 700])));
    assert!(store.scan(&[0], &[2], false, usize::MAX).unwrap().into_iter().eq(expected));
    let names = disk.list(Path::new(DIRECTORY)).unwrap();
    assert_eq!(names.iter().filter(|name| name.ends_with(".run")).count(), store.runs().len());
}

#[test]
fn r64_a_power_loss_at_any_operation_loses_no_flush_and_no_listed_run() {
    let whole = MemDisk::new(0);
    index(&empty(&whole)).unwrap();
    for operation in 1..whole.operations() {
        for variant in 0..8 {
            let disk = MemDisk::new(0);
            let store = empty(&disk);
            disk.cut_power_after(Some(operation));
            let _ = index(&store);
            if variant % 2 == 0 {
                // The process is only killed, and the power fails after the next start.
                disk.power_loss(PowerLoss::Keep);
                open(&disk).unwrap();
            }
            disk.power_loss(PowerLoss::Tear { seed: operation * 8 + variant });
            let (listed, _) = manifest::read(&disk, Path::new(DIRECTORY)).unwrap();
            let again = open(&disk).unwrap();
            assert_eq!(again.coverage(), listed, "operation {operation}");
            assert!(durable(&again) >= durable(&store), "operation {operation}");
            check(&again, &disk);
            index(&again).unwrap();
            check(&again, &disk);
        }
    }
}

#[test]
fn a_damaged_run_costs_only_its_blocks_and_the_later_ones() {
    let disk = MemDisk::new(0);
    let mut store = empty(&disk);
    let path = |store: &Store, at: usize| store.runs()[at].id.path(Path::new(DIRECTORY));
    for is_lost in [true, false] {
        index(&store).unwrap();
        assert_eq!(store.runs().len(), 3);
        if is_lost {
            disk.remove(&path(&store, 1)).unwrap();
        } else {
            disk.damage(&path(&store, 1), 40, &[0xa5]).unwrap();
            store.scan(&[0], &[2], false, 1).unwrap_err();
            assert!(!store.remove_damaged_run(Height(9)), "its block is pruned");
            assert!(store.remove_damaged_run(Height(8)));
        }
        store = open(&disk).unwrap();
        assert_eq!(durable(&store), 7);
        check(&store, &disk);
    }
    disk.remove(&path(&store, 0)).unwrap();
    assert!(matches!(open(&disk), Err(HistoryError::Unusable(_))));
}

#[test]
fn runs_that_are_deleted_while_they_are_open_are_written_again() {
    let disk = MemDisk::new(0);
    let store = empty(&disk);
    index(&store).unwrap();
    store.runs().iter().for_each(|run| store.remove_file(run).unwrap());
    while store.merge(Height::ZERO, &|| false).unwrap() {}
    let again = open(&disk).unwrap();
    assert_eq!(durable(&again), HEIGHTS);
    check(&again, &disk);
}

#[test]
fn a_read_error_removes_no_run_whose_blocks_are_pruned() {
    let disk = MemDisk::new(0);
    let store = empty(&disk);
    index(&store).unwrap();
    let path = store.runs()[1].id.path(Path::new(DIRECTORY));
    let open_from =
        |first| Store::open_on(Arc::new(disk.clone()), Path::new(DIRECTORY), 0, LIMIT, Height(first));
    disk.fail_reads(&path, true).unwrap();
    assert!(!store.has_read_error());
    store.scan(&[0], &[2], false, 1).unwrap_err();
    assert!(store.has_read_error());
    assert!(open_from(9).unwrap_err().is_disk_failure());

    disk.fail_reads(&path, false).unwrap();
    let again = open_from(9).unwrap();
    assert_eq!(durable(&again), HEIGHTS);
    check(&again, &disk);

    disk.fail_reads(&path, true).unwrap();
    assert_eq!(durable(&open_from(8).unwrap()), 7, "these blocks can be indexed again");
}
