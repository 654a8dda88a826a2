//! Tests of the damage that opening a ledger detects, reports and repairs.

use super::*;
use crate::tools::{Stage, ToolError, repair_index};
use std::fs;
use std::ops::ControlFlow;

/// The data that two ledgers of the same chain must agree on.
type Summary = (Tip, Vec<CommittedBlock>, Vec<Option<AccountRecord>>);

/// Returns a cleanly closed data directory with `blocks` blocks, and a summary of its content.
fn closed(blocks: usize) -> (tempfile::TempDir, Summary) {
    let directory = tempfile::tempdir().unwrap();
    let mut opened = open_in(directory.path(), &genesis()).unwrap();
    for _ in 0..blocks {
        commit_next(&mut opened.ledger).unwrap();
    }
    opened.ledger.checkpoint().unwrap();
    let whole = summary(&opened);
    (directory, whole)
}

#[test]
fn an_interrupted_rebuild_from_a_snapshot_is_not_damage() {
    let (directory, whole) = closed(20);
    let open = || open_in(directory.path(), &genesis()).unwrap();
    let opened = open();
    let options = UpkeepOptions { distance_bytes: 8 * 1024, ..UpkeepOptions::default() };
    let mut upkeep = Upkeep::new(&opened.ledger, Arc::new(genesis()), options);
    while upkeep.step(&mut || ControlFlow::Continue(())).unwrap() {}
    let snapshot = opened.reader.snapshot_catalog().intact().pop().unwrap().id.height.0;
    drop((upkeep, opened));

    let mut progress = |stage, done, _| {
        let stops = stage == Stage::Rebuild && done == snapshot;
        if stops { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    };
    let stopped = repair_index(directory.path(), &genesis(), &mut progress);
    assert!(matches!(stopped, Err(ToolError::Interrupted)), "{stopped:?}");
    let applied = directory.path().join("state/applied");
    assert!(!applied.exists());
    let again = open();
    assert_eq!((summary(&again), &again.report.rebuilt), (whole, &None));
    drop(again);

    fs::remove_file(applied).unwrap();
    assert!(open().report.rebuilt.is_some_and(|why| why.contains("`applied`")));
}

#[test]
fn a_lost_note_of_the_checkpoint_is_said() {
    let (directory, whole) = closed(4);
    let applied = directory.path().join("state/applied");
    let damaged = |bytes: &[u8]| fs::write(&applied, bytes).unwrap();
    let mut flipped = fs::read(&applied).unwrap();
    flipped[3] ^= 1;
    for harm in [Some(flipped), Some(Vec::new()), None] {
        match harm {
            Some(bytes) => damaged(&bytes),
            None => fs::remove_file(&applied).unwrap(),
        }
        let again = open_in(directory.path(), &genesis()).unwrap();
        assert!(
            again.report.rebuilt.as_ref().is_some_and(|why| why.contains("`applied`")),
            "{:?}",
            again.report
        );
        assert_eq!(summary(&again), whole);
        drop(again);
        assert_eq!(open_in(directory.path(), &genesis()).unwrap().report.rebuilt, None);
    }
}

#[test]
fn r69_an_older_format_is_raised_before_the_ledger_opens() {
    let (directory, whole) = closed(2);
    let path = directory.path().join("chain");
    let new = directory.path().join("chain.new");
    for format in 5..9 {
        fs::write(&path, format!("{CHAIN} format {format}\n")).unwrap();
        fs::create_dir(&new).unwrap();
        assert!(open_in(directory.path(), &genesis()).is_err(), "the format cannot be raised");
        fs::remove_dir(&new).unwrap();
        assert_eq!(summary(&open_in(directory.path(), &genesis()).unwrap()), whole);
        assert_eq!(fs::read_to_string(&path).unwrap(), format!("{CHAIN} format 9\n"));
    }
}

#[test]
fn a_damaged_chain_file_is_named_and_may_be_removed() {
    let (directory, whole) = closed(2);
    let path = directory.path().join("chain");
    let text = fs::read(&path).unwrap();
    let mut harms = vec![Vec::new(), b"\n".to_vec(), vec![0xff; 1 << 20], text[..text.len() - 1].to_vec()];
    harms.extend((0..text.len()).map(|at| {
        let mut bytes = text.clone();
        bytes[at] ^= 0x80;
        bytes
    }));
    for harm in harms {
        fs::write(&path, harm).unwrap();
        let refused = open_in(directory.path(), &genesis()).unwrap_err();
        assert!(matches!(&refused, LedgerError::ChainFile(named) if *named == path), "{refused}");
        let tool = repair_index(directory.path(), &genesis(), &mut |_, _, _| ControlFlow::Continue(()));
        assert!(matches!(tool, Err(ToolError::Ledger(LedgerError::ChainFile(_)))), "{tool:?}");
    }
    fs::remove_file(&path).unwrap();
    // The journal's segment headers also name the chain.
    let other = GenesisState { chain: ChainId([8; 32]), ..genesis() };
    let refused = open_in(directory.path(), &other).unwrap_err();
    assert!(refused.to_string().contains("belongs to the chain"), "{refused}");
    assert_eq!(summary(&open_in(directory.path(), &genesis()).unwrap()), whole);
    assert_eq!(fs::read(&path).unwrap(), text);
}

#[test]
fn a_lost_neighbour_of_the_parameters_is_mended_by_the_first_opening() {
    let disk = MemDisk::new(91);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    for _ in 0..10 {
        commit_next(&mut opened.ledger).unwrap();
    }
    opened.ledger.checkpoint().unwrap();
    let whole = summary(&opened);
    let tree = opened.ledger.version.tree().clone();
    drop(opened);
    let parameters = StateKey::Parameters.hash();
    let leaf = tree.subtree(&parameters, 32);
    let pairs = leaf.range();
    let first = pairs.0.0;
    let last = pairs.1.0;
    let beside = store.range(Table::State, &first, &last, 50).unwrap();
    let neighbours: Vec<_> =
        beside.into_iter().map(|(key, _)| key).filter(|key| *key != parameters.0).collect();
    assert!(!neighbours.is_empty());
    for key in neighbours {
        store.set(Table::State, &key, None).unwrap();
        let again = memory(&disk, &store).unwrap();
        assert!(again.report.rebuilt.is_some());
        assert_eq!(summary(&again), whole);
    }
    assert_eq!(memory(&disk, &store).unwrap().report.rebuilt, None);
}

#[test]
fn a_repair_tells_each_block_and_can_be_stopped() {
    let (directory, whole) = closed(6);
    let mut heights = Vec::new();
    let mut progress = |stage, done, total| {
        if stage == Stage::Rebuild {
            assert_eq!(total, 6);
            heights.push(done);
        }
        if done == 4 && stage == Stage::Rebuild { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    };
    let stopped = repair_index(directory.path(), &genesis(), &mut progress);
    assert!(matches!(stopped, Err(ToolError::Interrupted)), "{stopped:?}");
    assert_eq!(heights, [0, 1, 2, 3, 4]);
    let again = open_in(directory.path(), &genesis()).unwrap();
    assert_eq!((summary(&again), again.report.rebuilt), (whole, None));
}
