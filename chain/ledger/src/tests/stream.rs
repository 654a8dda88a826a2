//! Reading committed blocks with their state changes.

use super::*;

/// Checks that applying the streamed changes to the genesis state gives the ledger's state root at every height.
pub(super) fn assert_changes_lead_to_each_state_root(reader: &Reader) {
    let mut state = genesis();
    for height in (1..=reader.tip().height.0).map(Height) {
        let block = reader.block_with_changes(height).unwrap().unwrap();
        assert_eq!(block.height(), height);
        assert_eq!(block.committed, reader.block(height).unwrap().unwrap());
        for (key, value) in block.changes {
            match value {
                Some(value) => state.entries.insert(key, value),
                None => state.entries.remove(&key),
            };
        }
        assert_eq!(state.result().unwrap().state_root, block.committed.result.state_root);
    }
}

#[test]
fn the_stream_has_every_block_with_all_its_changes() {
    let disk = MemDisk::new(1);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    for _ in 0..5 {
        commit_next(&mut opened.ledger).unwrap();
    }
    assert_changes_lead_to_each_state_root(&opened.reader);
    drop(opened);
    // After a restart no block is cached.
    let reader = memory(&disk, &store).unwrap().reader;
    assert_changes_lead_to_each_state_root(&reader);
    assert!(matches!(reader.block_with_changes(Height(6)), Ok(None)));
    assert!(matches!(reader.block_with_changes(Height::ZERO), Err(StreamError::Genesis)));
}

#[test]
fn changes_that_span_several_journal_records_are_joined() {
    let segments = Options { segment_bytes: 64 * 1024, record_bytes_max: 4 * 1024 };
    let disk = Arc::new(MemDisk::new(1));
    let store = Box::new(MemoryStore::default());
    let options = LedgerOptions { segments, ..manual() };
    let mut ledger = options.open_with(disk, Path::new("/journal"), store, &genesis()).unwrap().ledger;
    let transactions = (1..=15).map(|from| transfer(from, 0, 100 + from)).collect();
    let block = fixture::next_block(&ledger, transactions);
    fixture::commit(&mut ledger, &block, &[0, 1, 2]).unwrap();
    let place = ledger.shared.block_place(Height(1)).unwrap().unwrap();
    let record = journal_records::read_long_commit(&ledger.shared.journal, place.commit).unwrap();
    assert!(!record.others.is_empty(), "the test needs a commit that does not fit into one record");
    assert_changes_lead_to_each_state_root(&ledger.reader());
}

#[test]
fn a_misplaced_record_of_changes_is_not_delivered() {
    let segments = Options { segment_bytes: 128 * 1024, record_bytes_max: 4 * 1024 };
    let disk = MemDisk::new(1);
    let store = Box::new(MemoryStore::default());
    let options = LedgerOptions { segments, ..manual() };
    let opened = options.open_with(Arc::new(disk.clone()), Path::new("/journal"), store, &genesis());
    let mut ledger = opened.unwrap().ledger;
    let [hit, moved] = [(0, 100), (1, 120)].map(|(nonce, new)| {
        let transactions = (1..=15).map(|from| transfer(from, nonce, new + from)).collect();
        let block = fixture::next_block(&ledger, transactions);
        fixture::commit(&mut ledger, &block, &[0, 1, 2]).unwrap();
        let place = ledger.shared.block_place(block.header.height).unwrap().unwrap();
        journal_records::read_long_commit(&ledger.shared.journal, place.commit).unwrap().others[0]
    });
    let path = Path::new("/journal/0000000001.journal");
    let (_, payload) = ledger.shared.journal.read(moved).unwrap();
    let bytes = disk.contents(path).unwrap();
    let record =
        &bytes[moved.offset as usize..][..crate::journal::RECORD_HEADER_BYTES as usize + payload.len()];
    disk.damage(path, hit.offset, record).unwrap();
    let read = ledger.reader().block_with_changes(Height(1));
    assert!(matches!(read, Err(StreamError::Ledger(error)) if error.is_under_repair()));
}

#[test]
fn a_block_is_neither_delivered_nor_acknowledged_before_it_is_durable() {
    let Opened { mut ledger, reader, .. } = memory(&MemDisk::new(1), &MemoryStore::default()).unwrap();
    let consumers = reader.consumers();
    consumers.register("indexer", Height(1)).unwrap();
    for height in 1..=3 {
        let next = block(height, ledger.tip().block, &ledger.tip().result);
        let result = ledger.execute(&next).unwrap().result;
        ledger.settle_fetched(next.hash(), List::default(), certify(&next, &result)).unwrap();
    }
    assert_eq!((reader.tip().height, reader.durable_height()), (Height(3), Height::ZERO));
    assert!(matches!(reader.block_with_changes(Height(1)), Ok(None)));
    assert!(matches!(consumers.acknowledge("indexer", Height(1)), Err(StreamError::NotDelivered { .. })));
    ledger.sync().unwrap();
    assert!(matches!(reader.block_with_changes(Height(3)), Ok(Some(_))));
    consumers.acknowledge("indexer", Height(3)).unwrap();
}
