//! Tests of a ledger that damage has set back, and of the journal segments that it sets aside (R71).

use super::*;

#[test]
fn r71_segments_whose_blocks_a_pruned_ledger_cannot_regain_are_never_deleted() {
    let node = pruned();
    let peer = Node::new(3, false);
    let lost = node.opened.ledger.journal.first().segment
        ..=node.place(node.opened.reader.first_block().0).commit.segment;
    let name = format!("journal/chain/{:010}.1.kept", lost.end() + 1);
    let intact = fs::read(segment(node.data.path(), lost.end() + 1)).unwrap();
    let mut node = node.restart(|data| {
        lost.for_each(|number| fs::remove_file(segment(data, number)).unwrap());
        fs::remove_dir_all(data.join("state")).unwrap();
    });
    let mut service = node.service();
    assert!(
        node.opened.reader.journal_damage().set_aside_up_to.is_some(),
        "it is reported before it is read"
    );
    while let Some(block) = service.set_aside_blocks(&mut go_on).unwrap().into_iter().next() {
        node.commit(block);
    }
    assert_eq!(node.opened.ledger.tip().block, peer.opened.ledger.tip().block);
    assert_eq!(fs::read(node.data.path().join(name)).unwrap(), intact);
}

#[test]
fn r71_a_ledger_that_cannot_be_restored_needs_only_its_damaged_blocks_from_peers() {
    let peer = Node::new(3, false);
    for (damaged, loses_store) in [(&[TIP][..], false), (&[2, 9], true), (&[5], false), (&[2, TIP], false)] {
        let mut node = Node::new(4, false);
        let uncommitted = next_block(&node.opened.ledger);
        node.opened.ledger.append_body(&uncommitted).unwrap();
        let records: Vec<_> = damaged.iter().map(|height| node.place(*height).commit).collect();
        let mut node = node.restart(|data| {
            records.iter().for_each(|record| flip(data, *record));
            if loses_store {
                fs::remove_dir_all(data.join("state")).unwrap();
            }
        });
        let mut service = node.service();
        let mut fetched = Vec::new();
        while node.opened.ledger.tip().height < Height(TIP) {
            let mut blocks = service.set_aside_blocks(&mut go_on).unwrap();
            if blocks.is_empty() {
                let next = node.opened.ledger.tip().height.next();
                let damage = node.opened.reader.journal_damage();
                assert!(damage.set_aside_up_to >= Some(next), "{damaged:?}");
                // The last body is the uncommitted one.
                let last = Height(if damaged.contains(&TIP) { TIP - 1 } else { TIP });
                let bounds = (next < Height(TIP)).then_some((last, uncommitted.header.timestamp_ms));
                assert_eq!(damage.set_aside_bounds, bounds);
                fetched.push(next.0);
                blocks.push(peer.blocks(next).remove(0));
            }
            blocks.into_iter().for_each(|block| node.commit(block));
        }
        assert_eq!(fetched, damaged);
        assert_eq!(service.set_aside_bodies(&mut go_on).unwrap(), std::slice::from_ref(&uncommitted));
        for _ in 0..2 {
            let block = next_block(&node.opened.ledger);
            fixture::commit(&mut node.opened.ledger, &block, &[0, 1, 2]).unwrap();
        }
        assert_eq!(service.set_aside_blocks(&mut go_on).unwrap(), []);
        assert!(node.opened.ledger.journal.repairer().set_aside_segments().unwrap().is_empty());
        drop(service);
        node.assert_whole(&peer);
    }
}

#[test]
fn a_ledger_whose_journal_is_missing_starts_at_genesis_and_keeps_its_store() {
    let node = Node::new(3, false).restart(|data| fs::remove_dir_all(data.join("journal/chain")).unwrap());
    assert_eq!(node.opened.ledger.tip().height, Height::ZERO);
    assert!(node.data.path().join("state.damaged-1/applied").exists());
    node.service().set_aside_blocks(&mut go_on).unwrap();
    let reported = JournalDamage { set_aside_up_to: Some(Height(TIP)), ..JournalDamage::default() };
    assert_eq!(node.opened.reader.journal_damage(), reported, "no file is left that state sync must spare");
}

#[test]
fn r61_a_checkpoint_without_new_blocks_puts_a_deleted_journal_back() {
    let mut node = Node::new(3, false);
    node.opened.ledger.checkpoint().unwrap();
    let last = segment(node.data.path(), node.opened.ledger.journal.end().segment);
    let content = fs::read(&last).unwrap();
    fs::remove_dir_all(node.data.path().join("journal/chain")).unwrap();
    node.opened.ledger.checkpoint().unwrap();
    assert_eq!(fs::read(&last).unwrap(), content);
}

#[test]
fn r43_a_lost_body_is_reported_until_the_next_commit() {
    let mut node = Node::new(3, false);
    let ledger = &mut node.opened.ledger;
    let reader = &node.opened.reader;
    let block = next_block(ledger);
    let lost = quorate_types::BlockHash([9; 32]);
    ledger.append_body(&block).unwrap();
    ledger.expect_body(block.header.height, block.hash());
    ledger.expect_body(Height(TIP), lost);
    assert_eq!(reader.journal_damage(), JournalDamage::default());
    ledger.expect_body(Height(TIP + 3), lost);
    assert_eq!(reader.journal_damage().set_aside_up_to, Some(Height(TIP + 1)));
    fixture::commit(ledger, &block, &[0, 1, 2]).unwrap();
    assert_eq!(reader.journal_damage(), JournalDamage::default());
}

#[test]
fn r71_a_segment_without_its_header_is_read_and_one_without_any_intact_record_is_kept() {
    let peer = Node::new(3, false);
    for is_readable in [true, false] {
        let node = Node::new(3, false);
        let last = node.place(TIP).commit.segment;
        let mut node = node.restart(|data| {
            let mut bytes = fs::read(segment(data, last)).unwrap();
            if is_readable {
                bytes[..512].fill(0);
            } else {
                bytes.fill(0xff);
            }
            fs::write(segment(data, last), bytes).unwrap();
        });
        let mut service = node.service();
        while node.opened.ledger.tip().height < Height(TIP) {
            let found = service.set_aside_blocks(&mut go_on).unwrap().into_iter().next();
            assert_eq!(found.is_some(), is_readable);
            let next = node.opened.ledger.tip().height.next();
            node.commit(found.unwrap_or_else(|| peer.blocks(next).remove(0)));
        }
        let block = next_block(&node.opened.ledger);
        fixture::commit(&mut node.opened.ledger, &block, &[0, 1, 2]).unwrap();
        service.set_aside_blocks(&mut go_on).unwrap();
        assert!(node.opened.ledger.journal.repairer().set_aside_segments().unwrap().is_empty());
        assert_eq!(segment(node.data.path(), last).with_extension("1.kept").exists(), !is_readable);
    }
}

#[test]
fn a_store_whose_directory_is_deleted_counts_as_damaged_so_that_the_node_restarts() {
    let node = Node::new(3, false);
    fs::remove_dir_all(node.data.path().join("state")).unwrap();
    node.opened.ledger.shared.fail("a write has failed");
    assert!(node.opened.reader.is_store_damaged());
}

#[test]
fn r61_a_pruned_ledger_keeps_what_it_commits_after_its_journal_is_deleted() {
    let mut node = pruned();
    let first = node.opened.reader.first_block();
    let ledger = &mut node.opened.ledger;
    ledger.journal.start_segment().unwrap();
    ledger.keep_journal_in_place().unwrap();
    commit_next(ledger).unwrap();
    fs::remove_dir_all(node.data.path().join("journal")).unwrap();
    let block = next_block(ledger);
    ledger.append_body(&block).unwrap();
    ledger.sync().unwrap();
    fixture::commit(ledger, &block, &[0, 1, 2]).unwrap();

    let crashed = tempfile::tempdir().unwrap();
    crate::tests::copy_directory(node.data.path(), crashed.path());
    let again = Node::open(crashed).opened;
    assert_eq!(again.ledger.tip().block, block.hash());
    assert_eq!(again.reader.first_block(), first);
}
