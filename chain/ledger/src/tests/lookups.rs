//! Tests of finding and proving one transaction without reading its whole block.

use super::*;
use crate::fixture;
use quorate_types::proof::Content;

/// Commits a block with `count` transfers that account 1 sends.
fn commit_transfers(ledger: &mut Ledger, count: u64) -> Arc<CommittedBlock> {
    let first = next_nonce(ledger, 1);
    let transfers = (first..first + count).map(|nonce| transfer(1, nonce, 2)).collect();
    let block = fixture::next_block(ledger, transfers);
    fixture::commit(ledger, &block, &[0, 1, 2]).unwrap()
}

/// Looks up a transaction, its block's header and its proof, and compares them with the whole block.
fn assert_found(reader: &Reader, committed: &CommittedBlock, index: u32) {
    let expected = committed.transaction(index).unwrap();
    let found = reader.transaction(expected.transaction.id()).unwrap().unwrap();
    assert_eq!((found.height, found.index), (expected.height, index));
    assert_eq!((&found.transaction, &found.receipt), (&expected.transaction, &expected.receipt));
    assert_eq!(reader.header(found.height).unwrap().as_ref(), Some(&committed.block.header));
    let proof = reader.prove_transaction(&found).unwrap().unwrap();
    assert_eq!(proof.block, committed.certified());
    assert_eq!(proof.content, Content::Transaction(Box::new(committed.prove_transaction(index).unwrap())));
}

#[cfg(target_os = "linux")]
#[test]
fn a_repeated_lookup_in_a_large_block_reads_at_most_twice_as_much_as_in_a_block_of_one() {
    use fixture::bytes_read_by;

    let directory = tempfile::tempdir().unwrap();
    let mut opened = manual().open(directory.path(), &genesis()).unwrap();
    let small = commit_transfers(&mut opened.ledger, 1);
    let large = commit_transfers(&mut opened.ledger, 2_000);
    for _ in 0..CACHED_BLOCKS_MAX {
        commit_transfers(&mut opened.ledger, 0);
    }
    let reader = &opened.reader;

    let unknown = [transfer(9, 0, 2).id(), transfer(9, 1, 2).id(), transfer(9, 2, 2).id()];
    let ids: Vec<_> = large.block.transactions.iter().map(Transaction::id).chain(unknown).collect();
    let announced = || bytes_read_by(|| assert_eq!(reader.uncommitted(&ids).unwrap(), unknown));
    assert_eq!(announced(), 0, "the index is still in memory, and no block is needed");

    // The first lookup in a block reads all of it.
    let before = reader.memory().recent_blocks;
    assert_found(reader, &small, 0);
    assert_found(reader, &large, 7);
    assert!(reader.memory().recent_blocks > before + 2_000 * 12, "the caches count as memory");
    let in_small = bytes_read_by(|| assert_found(reader, &small, 0));
    assert!(in_small > 0, "the block is not in memory");
    for index in [0, 1, 1_023, 1_024, 1_984, 1_999] {
        let in_large = bytes_read_by(|| assert_found(reader, &large, index));
        assert!(in_large <= 2 * in_small, "transaction {index} took {in_large} bytes instead of {in_small}");
    }

    opened.ledger.checkpoint().unwrap();
    let read = announced() as u64;
    let index_bytes = reader.store_usage().index_bytes;
    assert!((1..index_bytes).contains(&read), "{read} bytes of {index_bytes}");
}

#[cfg(target_os = "linux")]
#[test]
fn a_search_by_nonce_reads_a_block_of_gifts_only_once() {
    let directory = tempfile::tempdir().unwrap();
    let mut opened = manual().open(directory.path(), &genesis()).unwrap();
    let send = |ledger: &mut Ledger, nonce| {
        let block = fixture::next_block(ledger, vec![transfer(2, nonce, 3)]);
        fixture::commit(ledger, &block, &[0, 1, 2]).unwrap().block.header.height
    };
    send(&mut opened.ledger, 0);
    let gifts = commit_transfers(&mut opened.ledger, 200).block.header.height;
    for _ in 0..CACHED_BLOCKS_MAX {
        commit_transfers(&mut opened.ledger, 0);
    }
    let wanted = send(&mut opened.ledger, 1);
    send(&mut opened.ledger, 2);

    let reader = &opened.reader;
    let block = fixture::bytes_read_by(|| drop(reader.block(gifts).unwrap()));
    let search =
        fixture::bytes_read_by(|| assert_eq!(reader.sent(id(2), Nonce(1)).unwrap().unwrap().height, wanted));
    assert!(search < 2 * block, "{search} bytes for a block of {block}");
}

#[test]
fn damage_after_the_first_lookup_is_never_returned() {
    let disk = MemDisk::new(81);
    let mut opened = memory(&disk, &MemoryStore::default()).unwrap();
    let committed = commit_transfers(&mut opened.ledger, 3);
    for _ in 0..CACHED_BLOCKS_MAX {
        commit_transfers(&mut opened.ledger, 0);
    }
    let directory = Path::new("/journal");
    let names = disk.list(directory).unwrap();
    let segment = directory.join(names.iter().filter(|name| name.ends_with(".journal")).min().unwrap());
    let contents = disk.contents(&segment).unwrap();

    let record = committed.transaction(1).unwrap();
    for encoded in [encode(&record.transaction), encode(&record.receipt)] {
        let start = contents.windows(encoded.len()).position(|bytes| bytes == encoded).unwrap();
        for (at, byte) in (start..).zip(encoded) {
            opened.reader.transaction(record.transaction.id()).unwrap().unwrap();
            disk.damage(&segment, at as u64, &[byte ^ 1]).unwrap();
            assert!(opened.reader.transaction(record.transaction.id()).is_err(), "byte {}", at - start);
            disk.damage(&segment, at as u64, &[byte]).unwrap();
        }
    }
    assert_found(&opened.reader, &committed, 1);
}
