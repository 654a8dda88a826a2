//! Tests of the work that other threads do for the writer: hashing, syncing, and reading the state after a block.

use super::*;
use crate::workers::PARALLEL_FROM;

/// Returns transactions in which each test account writes `each` new data entries, starting at this nonce.
fn many_writes(first: u64, each: u64) -> Vec<Transaction> {
    let write = |from: u8, nonce: u64| {
        let name = Bytes::new(encode(&nonce)).unwrap();
        let value = Bytes::new(vec![from]).unwrap();
        let put = Instruction::PutData { namespace: id(from), key: name, value };
        let body = TransactionBody::new(CHAIN, id(from), Nonce(nonce), vec![put]).unwrap();
        Transaction::sign(body, CHAIN, &[&key(from)]).unwrap()
    };
    (1..=ACCOUNTS).flat_map(|from| (first..first + each).map(move |nonce| write(from, nonce))).collect()
}

#[test]
fn r63_results_are_the_same_for_any_number_of_workers() {
    let each = PARALLEL_FROM as u64 / u64::from(ACCOUNTS) + 1;
    let blocks = [0, each].map(|first| many_writes(first, each));
    for count in [1, 2, 8] {
        let Opened { mut ledger, .. } = memory(&MemDisk::new(1), &MemoryStore::default()).unwrap();
        ledger.set_workers(Workers::start(count).unwrap());
        for transactions in &blocks {
            let block = fixture::next_block(&ledger, transactions.clone());
            let result = ledger.execute(&block).unwrap().result;
            let overlay = &ledger.overlays[&block.hash()];
            let changes = overlay.version.changes().as_ref().clone();
            assert!(changes.len().min(overlay.receipts.len()) >= PARALLEL_FROM);
            let content = shared::state::TreeContent { shared: &ledger.shared, height: None };
            let serial = ledger.version.child(&content, changes, &Workers::default()).unwrap();
            assert!(result.state_root == serial.root() && overlay.version.hashed().eq(serial.hashed()));
            assert_eq!(result.receipts_root, quorate_types::receipt::receipts_root(&overlay.receipts));
            fixture::commit(&mut ledger, &block, &[0, 1, 2]).unwrap();
        }
    }
}

#[test]
fn r61_a_sync_covers_only_the_commits_before_it_was_prepared() {
    let disk = MemDisk::new(1);
    let store = MemoryStore::default();
    let Opened { mut ledger, reader, .. } = memory(&disk, &store).unwrap();
    let syncs: Vec<_> = (1..=3)
        .map(|height| {
            let next = block(height, ledger.tip().block, &ledger.tip().result.clone());
            let result = ledger.execute(&next).unwrap().result;
            ledger.settle_fetched(next.hash(), List::default(), certify(&next, &result)).unwrap();
            ledger.prepare_sync()
        })
        .collect();
    for (index, durable) in [(1, 2), (0, 2), (2, 3)] {
        std::thread::scope(|scope| scope.spawn(|| syncs[index].run()).join()).unwrap().unwrap();
        assert_eq!((reader.durable_height(), ledger.is_unsynced()), (Height(durable), durable < 3));
        assert_eq!(syncs[2].is_done(), durable == 3);
    }
    drop((ledger, reader, syncs));
    disk.power_loss(PowerLoss::Drop);
    assert_eq!(memory(&disk, &store).unwrap().ledger.tip().height, Height(3));
}

#[test]
fn r62_the_state_after_a_block_does_not_change_with_later_commits() {
    let Opened { mut ledger, .. } = memory(&MemDisk::new(1), &MemoryStore::default()).unwrap();
    let first = fixture::next_block(&ledger, vec![transfer(1, 0, 2)]);
    ledger.execute(&first).unwrap();
    let states = [ledger.tip_state(), ledger.state_after(first.hash()).unwrap()];
    fixture::commit(&mut ledger, &first, &[0, 1, 2]).unwrap();
    let second = fixture::next_block(&ledger, vec![transfer(1, 1, 2), transfer(5, 0, 2)]);
    fixture::commit(&mut ledger, &second, &[0, 1, 2]).unwrap();
    let nonces =
        |state: &BlockState| [1, 5].map(|from| state.account_entry(id(from)).unwrap().unwrap().nonce.0);
    assert_eq!(states.each_ref().map(nonces), [[0, 0], [1, 0]]);
    assert_eq!(states.each_ref().map(|state| state.validate(&second, |_| true).is_ok()), [false, true]);
    assert!(ledger.state_after(first.hash()).is_none());
}

/// The node pauses for a full disk, but stops for a journal that a failed sync has made unusable.
#[test]
fn the_writer_reports_the_error_of_a_sync_that_failed_on_another_thread() {
    let disk = MemDisk::new(1);
    let Opened { mut ledger, .. } = memory(&disk, &MemoryStore::default()).unwrap();
    let [first, second] = [2, 3].map(|to| fixture::next_block(&ledger, vec![transfer(1, 0, to)]));
    ledger.append_body(&first).unwrap();
    disk.fail_syncs_after(Some(0));
    let original = ledger.prepare_sync().run().unwrap_err().to_string();
    let later = ledger.append_body(&second).unwrap_err();
    assert_ne!(later.to_string(), original);
    assert_eq!(
        [ledger.cause(later), ledger.sync().unwrap_err()].map(|error| error.to_string()),
        [&*original; 2]
    );
}
