//! A pruned ledger whose index has lost its oldest state.

use crate::chain::{Chain, until};
use crate::lifecycle::runs;
use crate::model::check_states;
use crate::pruning::{check_pruned, pruned_with_history};
use quorate_history::{DAMAGED_DIRECTORY, has_history};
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

fn remove_manifests(chain: &Chain) {
    for name in ["manifest", "manifest.copy"] {
        fs::remove_file(chain.index_directory().join(name)).unwrap();
    }
}

#[test]
fn a_lost_or_damaged_manifest_costs_no_history_and_is_written_again() {
    let mut chain = pruned_with_history(27);
    let first = chain.reader.first_block().0;
    let manifest = chain.index_directory().join("manifest");
    fs::write(&manifest, "damaged").unwrap();
    assert!(has_history(&chain.index_directory()));
    chain.start_index(true);
    assert_eq!(check_pruned(&chain), first);
    check_states(&chain, first);
    until("the damage is repaired", || fs::read(&manifest).unwrap() != b"damaged");

    fs::remove_file(&manifest).unwrap();
    until("the manifest is back", || manifest.exists());
}

#[test]
fn the_loss_of_both_manifests_deletes_no_run_unless_history_is_turned_off() {
    let mut chain = pruned_with_history(27);
    let before = runs(&chain);
    remove_manifests(&chain);
    chain.deletes_history = false;
    chain.start_index(false);
    let _ = chain.query();
    chain.stop_index();
    let old = chain.index_directory().join("old");
    assert!(before.iter().all(|run| old.join(run.file_name().unwrap()).exists()));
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
    remove_manifests(&chain);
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
