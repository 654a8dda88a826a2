//! Tests of the checks on a certificate and its header path before a block is committed.

use super::*;

/// Executes a chain of three blocks without committing them.
fn three(ledger: &mut Ledger) -> [(Block, BlockResult); 3] {
    let tip = ledger.tip().clone();
    let mut parent = tip.block;
    let mut result = tip.result;
    [1, 2, 3].map(|height| {
        let block = block(height, parent, &result);
        result = ledger.execute(&block).unwrap().result;
        parent = block.hash();
        (block, result)
    })
}

#[test]
fn the_path_leads_from_the_block_to_the_certified_one() {
    let mut opened = memory(&MemDisk::new(30), &MemoryStore::default()).unwrap();
    let ledger = &mut opened.ledger;
    let [(first, _), (second, second_result), (third, third_result)] = three(ledger);
    let last = certify(&third, &third_result);
    let headers = [second.header.clone(), third.header.clone()];
    let changes: [fn(&mut Vec<Header>); 6] = [
        |path| path[1].parent = BlockHash([9; 32]),
        |path| path[0].parent = BlockHash([9; 32]),
        |path| path[1].height = Height(4),
        |path| path[1].epoch = Epoch(1),
        |path| path.truncate(1),
        |path| path.swap(0, 1),
    ];
    for change in changes {
        let mut path = headers.to_vec();
        change(&mut path);
        let refused = ledger.commit(first.hash(), List::new(path).unwrap(), last.clone());
        assert!(matches!(refused, Err(LedgerError::Certificate(_))));
    }
    let path = List::new(headers.to_vec()).unwrap();
    let other = certify(&second, &second_result);
    let refused = ledger.commit(first.hash(), path.clone(), other);
    assert!(matches!(refused, Err(LedgerError::Certificate(_))), "not the last header's certificate");
    let changes: [fn(&mut CommitCertificate); 3] =
        [|c| c.height = Height(2), |c| c.epoch = Epoch(1), |c| c.block_hash = BlockHash([9; 32])];
    for change in changes {
        let mut certificate = last.clone();
        change(&mut certificate);
        let refused = ledger.commit(first.hash(), path.clone(), certificate);
        assert!(matches!(refused, Err(LedgerError::Certificate(_))));
    }
    // A child that is linked and certified, but is not the next one of the epoch.
    let changes: [fn(&mut Header); 2] = [|child| child.height = Height(3), |child| child.epoch = Epoch(1)];
    for change in changes {
        let mut child = second.clone();
        change(&mut child.header);
        let certificate = CommitCertificate { epoch: Epoch(0), ..certify(&child, &second_result) };
        let refused = ledger.commit(first.hash(), List::new(vec![child.header]).unwrap(), certificate);
        assert!(matches!(refused, Err(LedgerError::Certificate(_))));
    }
    ledger.commit(first.hash(), path, last.clone()).unwrap();
    ledger.commit(second.hash(), List::new(vec![third.header.clone()]).unwrap(), last.clone()).unwrap();
    ledger.commit(third.hash(), List::default(), last).unwrap();
}

#[test]
fn a_height_or_epoch_that_does_not_follow_the_tip_is_refused() {
    let mut opened = memory(&MemDisk::new(31), &MemoryStore::default()).unwrap();
    let ledger = &mut opened.ledger;
    let tip = ledger.tip().clone();
    let changes: [fn(&mut Header); 2] =
        [|header| header.height = Height(2), |header| header.epoch = Epoch(1)];
    for change in changes {
        let mut odd = block(1, tip.block, &tip.result);
        change(&mut odd.header);
        let result = ledger.execute(&odd).unwrap().result;
        let refused = ledger.commit(odd.hash(), List::default(), certify(&odd, &result));
        assert!(matches!(refused, Err(LedgerError::Certificate(_))));
    }
}

/// A certified result that differs from this node's own is reported as divergence, not as an invalid
/// certificate (R36).
#[test]
fn another_result_than_the_own_one_is_told_apart() {
    let mut opened = memory(&MemDisk::new(32), &MemoryStore::default()).unwrap();
    let ledger = &mut opened.ledger;
    let [(first, own), (second, second_result), _] = three(ledger);
    let other = BlockResult { state_root: StateRoot([9; 32]), ..own };
    let diverged = |refused: Result<_, LedgerError>| match refused {
        Err(LedgerError::Diverged { height, own, certified }) => (height, own, certified),
        unexpected => panic!("{unexpected:?}"),
    };
    let directly = ledger.commit(first.hash(), List::default(), certify(&first, &other));
    assert_eq!(diverged(directly), (Height(1), own.hash(), other.hash()));
    let mut child = second.clone();
    child.header.parent_result = other.hash();
    let path = List::new(vec![child.header.clone()]).unwrap();
    let by_child = ledger.commit(first.hash(), path, certify(&child, &second_result));
    assert_eq!(diverged(by_child), (Height(1), own.hash(), other.hash()));
    ledger.commit(first.hash(), List::default(), certify(&first, &own)).unwrap();
    let result = ledger.execute(&child).unwrap().result;
    let late = ledger.commit(child.hash(), List::default(), certify(&child, &result));
    assert_eq!(diverged(late), (Height(1), own.hash(), other.hash()), "the child's header tells too");
    ledger.commit(second.hash(), List::default(), certify(&second, &second_result)).unwrap();
}

/// A power loss removes only the last commit, and only if it was not synced. Its body survives. The store,
/// which loses nothing in this test, never holds a commit that the journal lost (R47b).
#[test]
fn r47b_only_the_last_settled_block_may_be_lost_and_the_store_is_never_ahead() {
    for synced in [false, true] {
        let disk = MemDisk::new(70);
        let store = MemoryStore::default();
        let Opened { mut ledger, reader, .. } = memory(&disk, &store).unwrap();
        for height in 1..=5 {
            let next = block(height, ledger.tip().block, &ledger.tip().result.clone());
            ledger.append_body(&next).unwrap();
            ledger.sync().unwrap();
            let result = ledger.execute(&next).unwrap().result;
            ledger.settle(next.hash(), List::default(), certify(&next, &result)).unwrap();
            assert!(ledger.is_unsynced());
            assert_eq!(reader.tip().height, Height(height), "everybody sees it");
            while ledger.write_behind(100).unwrap() {}
        }
        if synced {
            ledger.sync().unwrap();
            while ledger.write_behind(100).unwrap() {}
        }
        drop(ledger);
        disk.power_loss(PowerLoss::Drop);
        let again = memory(&disk, &store).unwrap();
        assert_eq!(again.ledger.tip().height, Height(if synced { 5 } else { 4 }));
        assert_eq!((again.report.rebuilt, again.uncommitted.len()), (None, usize::from(!synced)));
    }
}

#[test]
fn fetched_blocks_share_syncs_and_the_store_never_holds_what_the_journal_loses() {
    let disk = MemDisk::new(90);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    for height in 1..=70 {
        let tip = opened.reader.tip();
        let ledger = &mut opened.ledger;
        let next = block(height, tip.block, &tip.result);
        let result = ledger.execute(&next).unwrap().result;
        ledger.settle_fetched(next.hash(), List::default(), certify(&next, &result)).unwrap();
        ledger.write_behind(usize::MAX).unwrap();
    }
    disk.power_loss(PowerLoss::Drop);
    drop(opened);
    let again = memory(&disk, &store).unwrap();
    assert_eq!((again.ledger.tip().height, again.report.rebuilt), (Height(64), None));
}
