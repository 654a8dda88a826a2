//! Tests of repairing a ledger that has pruned its first blocks.

use super::*;

#[test]
fn a_pruned_ledger_computes_receipts_from_its_oldest_snapshot_on() {
    let mut node = pruned();
    let peer = Node::new(3, false);
    let first = node.opened.reader.first_block();
    let snapshot = node.opened.reader.snapshot_catalog().intact()[0].id.height;
    assert!(Height(1) < first && first <= snapshot, "{first} {snapshot}");
    for (record, is_repaired) in [
        (node.place(TIP - 1).commit, true),
        (node.place(first.0).body, true),
        (node.place(first.0).commit, false),
    ] {
        flip(node.data.path(), record);
        node.scrub();
        let obstacle = node.repair(&[&|from| peer.blocks(from)]).obstacle;
        assert_eq!(
            obstacle.as_ref().map(|why| why.contains("pruned the state")),
            (!is_repaired).then_some(true)
        );
    }
}

#[test]
fn r70_a_pruned_ledger_takes_an_old_commit_from_enough_validators_that_agree() {
    let mut node = pruned();
    let peer = Node::new(3, false);
    let height = node.opened.reader.first_block();
    flip(node.data.path(), node.place(height.0).commit);
    node.scrub();
    let block = peer.opened.reader.block_with_changes(height).unwrap().unwrap();
    let result = &block.committed.result;
    let receipts = &block.committed.receipts;
    let encoded = |receipts: &[_], changes| {
        OutcomePart::of(&quorate_types::codec::encode(&(result, receipts, changes)), 0)
    };
    let no_changes = quorate_types::state::Changes::default();
    let honest = peer.opened.reader.outcome_part(height, 0);
    let false_changes = encoded(receipts, &no_changes);
    let false_receipts = encoded(&[], &block.changes);
    for (answers, remaining) in [
        ([&honest, &None, &false_changes], 1),
        ([&false_receipts, &false_receipts, &honest], 1),
        ([&false_changes, &honest, &honest], 0),
    ] {
        let segments = node.opened.ledger.release_damaged_segments().unwrap();
        let outcome = &mut |peer: usize, _, _| answers[peer].clone();
        node.service().repair(&segments, 3, &mut |_, from| peer.blocks(from), outcome, &mut go_on);
        assert_eq!(node.opened.reader.journal_damage().segments, remaining);
    }
    node.assert_whole(&peer);
}

#[test]
fn one_attempt_repairs_the_missing_first_segments_of_a_pruned_ledger() {
    let node = pruned();
    let peer = Node::new(3, false);
    // A snapshot lies among the lost blocks, so the later ones can be executed only after the earlier ones are back.
    let snapshot = node.opened.reader.snapshot_catalog().intact()[0].id.height;
    let lost = node.opened.ledger.journal.first().segment..node.place(TIP).body.segment;
    assert!(
        lost.start > 1 && node.place(snapshot.0 + 1).commit.segment + 1 < lost.end,
        "{lost:?} {snapshot}"
    );
    let mut node =
        node.restart(|data| lost.for_each(|number| fs::remove_file(segment(data, number)).unwrap()));
    node.scrub();
    let obstacle = node.repair(&[]).obstacle.unwrap();
    assert!(obstacle.starts_with("no connected peer has supplied"), "{obstacle}");
    let obstacle = node.repair(&[&|from| peer.blocks(from)]).obstacle.unwrap();
    assert!(obstacle.contains("too few validators"), "{obstacle}");

    let segments = node.opened.ledger.release_damaged_segments().unwrap();
    let mut timeouts = 0;
    let outcome = &mut |validator, height, offset| {
        timeouts += usize::from(validator == 0);
        peer.opened.reader.outcome_part(height, offset).filter(|_| validator != 0)
    };
    node.service().repair(&segments, 3, &mut |_, from| peer.blocks(from), outcome, &mut go_on);
    assert_eq!(node.opened.reader.journal_damage(), JournalDamage::default());
    assert_eq!(timeouts, 1, "a silent validator is not asked for each block");
    node.assert_whole(&peer);
}

#[test]
fn a_pruned_ledger_without_peers_commits_and_knows_its_losses_when_its_directory_is_deleted() {
    let mut node = pruned();
    let first = node.opened.reader.first_block();
    fs::remove_dir_all(node.data.path().join("journal")).unwrap();
    commit_next(&mut node.opened.ledger).unwrap();
    node.opened.ledger.shared.look_for_deleted_files();
    let catalog = node.opened.reader.snapshot_catalog();
    catalog.look_for_deleted_files().unwrap();
    assert!(catalog.cannot_rebuild_state());
    let refusal = crate::tools::create_backup(
        node.data.path(),
        &genesis(),
        Vec::new(),
        &mut |_: crate::tools::Stage, _: u64, _: u64| go_on(),
    );
    let advice = refusal.unwrap_err().to_string();
    assert!(
        advice.contains("quorate ledger export") && !advice.contains("quorate backup restore"),
        "{advice}"
    );
    assert!(node.repair(&[]).obstacle.is_some());
    let Node { opened, data } = node;
    drop(opened);
    assert_eq!(SnapshotCatalog::open(data.path(), &genesis()).unwrap().first(), first);
}

#[test]
fn a_pruned_ledger_without_snapshots_asks_for_one_whatever_its_store_has_lost() {
    for is_marked in [false, true] {
        let Node { mut opened, data } = pruned();
        opened.ledger.checkpoint().unwrap();
        if is_marked {
            opened.ledger.shared.store.mark_damaged("a file is missing").unwrap();
        }
        drop(opened);
        fs::remove_file(data.path().join("state/applied")).unwrap();
        let files = fs::read_dir(data.path().join("journal/chain/bases")).unwrap();
        let paths = files.map(|file| file.unwrap().path());
        for path in paths.filter(|path| path.extension().is_some_and(|end| end == "base" || end == "note")) {
            fs::remove_file(path).unwrap();
        }
        let refusal = options().open_for_repair(data.path(), &genesis()).unwrap_err();
        assert!(refusal.to_string().contains("no state snapshot is intact"), "{refusal}");
    }
}
