//! Tests of how damage in the journal, and an obstacle to its repair, are reported.

use super::*;

#[test]
fn verify_does_not_call_a_missing_first_segment_pruned() {
    let mut node = Node::new(3, false);
    node.opened.ledger.set_compact_journal(true).unwrap();
    // The commit refers to values in its block's body, which lies in the previous segment.
    let ledger = &mut node.opened.ledger;
    let block = fixture::next_block(ledger, vec![long_values(ledger)]);
    ledger.append_body(&block).unwrap();
    let last = ledger.journal.end().segment;
    ledger.journal.start_segment().unwrap();
    fixture::commit(ledger, &block, &[0, 1, 2]).unwrap();
    ledger.checkpoint().unwrap();
    let Node { opened, data } = node;
    drop(opened);
    (1..=last).for_each(|number| fs::remove_file(segment(data.path(), number)).unwrap());
    let options = tools::VerifyOptions::default();
    let verified = native(&options).verify(data.path(), &genesis(), &mut |_, _, _| go_on()).unwrap();
    let findings = format!("{:?}", verified.findings);
    assert!(findings.contains(".journal does not exist") && !findings.contains("pruned"), "{findings}");
}

#[test]
fn an_obstacle_is_reported_no_longer_than_its_cause_lasts() {
    let mut node = Node::new(3, false);
    let peer = Node::new(3, false);
    let reader = node.opened.reader.clone();
    let record = node.place(9).commit;
    flip(node.data.path(), record);
    node.scrub();
    assert!(node.repair(&[]).obstacle.is_some());

    // Cancel the next attempt as soon as it reports no obstacle, which must be before its end.
    let mut pace =
        || if reader.journal_damage().obstacle.is_some() { go_on() } else { ControlFlow::Break(()) };
    node.service().repair(
        &[record.segment],
        1,
        &mut |_, from| peer.blocks(from),
        &mut |_, _, _| None,
        &mut pace,
    );
    let damage = reader.journal_damage();
    assert_eq!((damage.segments, damage.obstacle), (1, None));
}

#[test]
fn a_repair_needs_the_space_for_the_damaged_segments_own_size() {
    const RESERVE_MIB: u64 = 1 << 40;
    let node = with_smaller_segments();
    flip(node.data.path(), node.place(1).body);
    node.scrub();
    let scratch = node.data.path().join("scratch");
    let service = JournalRepair::new(&node.opened.ledger, Arc::new(genesis()), scratch, RESERVE_MIB << 20);
    service.repair(&[1], 0, &mut |_, _| Vec::new(), &mut |_, _, _| None, &mut go_on);
    let obstacle = node.opened.reader.journal_damage().obstacle.unwrap();
    // The copy takes 2 MiB, and the writer's next segment is rounded up to 1 MiB.
    assert!(obstacle.contains(&format!("needs {} MiB", 2 * RESERVE_MIB + 3)), "{obstacle}");
}

#[test]
fn the_obstacle_of_a_pruned_segment_is_not_reported_for_other_damage() {
    let mut node = Node::new(3, false);
    node.upkeep(UpkeepOptions::default());
    flip(node.data.path(), node.place(1).body);
    node.scrub();
    assert!(node.repair(&[]).obstacle.is_some());
    node.upkeep(UpkeepOptions { retain_blocks: Some(1), ..UpkeepOptions::default() });
    flip(node.data.path(), node.place(TIP).body);
    let damage = node.scrub();
    assert_eq!((damage.segments, damage.obstacle), (1, None));
}

#[test]
fn damage_that_only_the_compression_meets_is_reported() {
    let mut node = Node::new(3, false);
    flip(node.data.path(), node.place(1).body);
    node.opened.ledger.set_compact_journal(true).unwrap();
    while node.opened.ledger.compress_journal(&mut go_on).is_ok_and(|has_more| has_more) {}
    assert_eq!(node.opened.reader.journal_damage().segments, 1);
}

#[test]
fn a_scrub_resumes_after_a_restart_and_remembers_the_damage() {
    let node = Node::new(3, false);
    flip(node.data.path(), node.place(1).body);
    while node.opened.reader.scrub().height < Height(9) {
        let _ = node.opened.ledger.scrub();
    }
    node.opened.ledger.scrub.save();
    let before = node.opened.reader.scrub();
    let node = node.restart(|_| {});
    assert_eq!(node.opened.reader.journal_damage().segments, 0);
    assert!(node.opened.ledger.scrub.resume());
    assert_eq!((node.opened.reader.scrub(), node.opened.reader.journal_damage().segments), (before, 1));
    while node.opened.ledger.scrub().unwrap() {}
    assert_eq!(node.opened.reader.scrub().height, Height(TIP));
}

#[test]
fn damage_that_a_repair_is_first_to_meet_is_not_blamed_on_the_validators() {
    let mut node = Node::new(3, false);
    let peer = Node::new(3, false);
    let starts_segment =
        |height: &u64| node.place(*height).commit.segment > node.place(height - 1).commit.segment;
    let height = (3..TIP).find(starts_segment).unwrap();
    flip(node.data.path(), node.place(height - 1).commit);
    flip(node.data.path(), node.place(height).commit);
    node.opened.ledger.shared.journal.check_segment(node.place(height).commit.segment).unwrap_err();
    let obstacle = node.repair(&[&|from| peer.blocks(from)]).obstacle.unwrap();
    assert!(obstacle.starts_with("the last attempt has failed"), "{obstacle}");
    assert_eq!(node.repair(&[&|from| peer.blocks(from)]), JournalDamage::default());
    node.assert_whole(&peer);
}
