//! A pruned ledger whose index has lost its oldest state.

use crate::chain::{Chain, until};
use crate::lifecycle::{check_pruned, pruned_with_history, runs};
use crate::model::check_states;
use quorate_history::DAMAGED_DIRECTORY;
use std::fs;
use std::path::PathBuf;

/// Empties the runs of a stopped index, and starts it. Returns the directory in which the index is kept.
fn damage(chain: &mut Chain) -> PathBuf {
    runs(chain).iter().for_each(|run| fs::write(run, "").unwrap());
    chain.start_index(true);
    let snapshot = chain.reader.snapshot_headers()[0].height;
    until("the gap is reported", || chain.history().missing_before() == Some(snapshot));
    assert_eq!(check_pruned(chain), snapshot.0 + 1);
    chain.index_directory().join(DAMAGED_DIRECTORY).join(snapshot.to_string())
}

#[test]
fn a_damaged_index_is_kept_and_restores_the_history_after_its_repair() {
    let mut chain = pruned_with_history(27);
    let copies: Vec<_> = runs(&chain).into_iter().map(|run| (fs::read(&run).unwrap(), run)).collect();
    let kept = damage(&mut chain);
    chain.stop_index();

    for (content, run) in copies {
        fs::write(kept.join(run.file_name().unwrap()), content).unwrap();
    }
    fs::rename(&kept, chain.index_directory().join("old")).unwrap();
    fs::remove_file(chain.index_directory().join("manifest")).unwrap();
    chain.start_index(true);
    let first = chain.reader.first_block().0;
    assert_eq!(check_pruned(&chain), first);
    check_states(&chain, first);
    until("the report has ended", || chain.history().missing_before().is_none());
}

#[test]
fn a_damaged_index_is_removed_once_pruning_has_passed_the_gap() {
    let mut chain = pruned_with_history(27);
    let kept = damage(&mut chain);
    let floor = chain.history().missing_before().unwrap();
    while chain.reader.first_block() < floor {
        assert!(kept.exists());
        chain.grow(1);
        chain.query();
    }
    until("the index is removed", || !kept.exists() && chain.history().missing_before().is_none());
}
