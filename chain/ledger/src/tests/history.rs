//! Tests of the final state and the block history that a chain leaves to its successor, the new chain that
//! disaster recovery creates.

use super::*;
use crate::tools::{End, History, HistoryError, LastBlock, PastBlock, Stage, end, write_history};
use std::fs::File;
use std::ops::ControlFlow;
use std::os::unix::fs::FileExt;

fn go_on(_: Stage, _: u64, _: u64) -> ControlFlow<()> {
    ControlFlow::Continue(())
}

fn empty() -> Ledger {
    memory(&MemDisk::new(1), &MemoryStore::default()).unwrap().ledger
}

/// Returns a ledger that lacks the last two of `count` blocks, and all the blocks as another ledger has
/// committed them.
fn behind(count: usize) -> (Ledger, Vec<PastBlock>) {
    let mut ahead = empty();
    let mut behind = empty();
    (2..count).for_each(|_| drop(commit_next(&mut behind).unwrap()));
    let past = |_| {
        let CommittedBlock { block, result, receipts, .. } = (*commit_next(&mut ahead).unwrap()).clone();
        PastBlock { block, result, receipts }
    };
    (behind, (0..count).map(past).collect())
}

fn written(ledger: &Ledger, all: &[PastBlock]) -> (File, LastBlock) {
    let file = tempfile::tempfile().unwrap();
    let PastBlock { block, result, .. } = all.last().unwrap();
    write_history(&ledger.reader(), &all[ledger.tip().height.0 as usize..], &file, &mut go_on).unwrap();
    (
        file,
        LastBlock { chain: CHAIN, height: block.header.height, block: block.hash(), result: result.hash() },
    )
}

#[test]
fn the_end_is_what_committing_the_last_blocks_would_give() {
    let (mut ledger, all) = behind(5);
    let End { blocks, entries } =
        end(&mut ledger, all[3..].iter().map(|past| &past.block), &mut go_on).unwrap();
    assert_eq!((&blocks[..], ledger.tip().height), (&all[3..], Height(3)));
    assert_eq!(GenesisState { entries, ..genesis() }.result().unwrap().state_root, all[4].result.state_root);
    assert!(end(&mut ledger, [&all[4].block], &mut go_on).is_err(), "a gap");
    let diverged = block(4, all[2].block.hash(), &all[1].result);
    assert!(end(&mut ledger, [&diverged], &mut go_on).is_err());
}

#[test]
fn a_history_finds_blocks_and_transactions_across_stretches_and_runs() {
    let mut all = Vec::new();
    let mut parent = CHAIN.genesis_block();
    let result = genesis().result().unwrap();
    let filler = transfer(2, 0, 1);
    for height in 1..=513 {
        let mut transactions = vec![filler.clone(); 520];
        transactions[0] = transfer(1, height, 2);
        let block = block_of(height, parent, &result, transactions);
        parent = block.hash();
        all.push(PastBlock { block, result, receipts: Vec::new() });
    }
    let (file, last) = written(&empty(), &all);
    let history = History::open(file, last).unwrap();
    // The first run ends with block 504.
    for past in [1, 256, 257, 504, 505, 512, 513].map(|height| &all[height - 1]) {
        assert_eq!(history.block(past.block.header.height).unwrap().as_ref(), Some(past));
        for id in [past.block.hash().0, past.block.transactions[0].id().0] {
            assert_eq!(history.find(id).unwrap().as_ref(), Some(past));
        }
    }
    let mut alike = parent.0;
    alike[31] ^= 1;
    assert_eq!(history.find(alike).unwrap(), None);
    assert_eq!([0, 514].map(|height| history.block(Height(height)).unwrap()), [None, None]);
    let heights =
        |from| history.headers(Height(from), 3).unwrap().iter().map(|one| one.height.0).collect::<Vec<_>>();
    assert_eq!(
        [u64::MAX, 257, 2, 0].map(heights),
        [vec![513, 512, 511], vec![257, 256, 255], vec![2, 1], vec![]]
    );
}

#[test]
fn no_changed_byte_of_a_history_is_believed_or_overlooked() {
    let (ledger, all) = behind(3);
    let (file, last) = written(&ledger, &all);
    let open = || History::open(file.try_clone().unwrap(), last);
    let opened_before = open().unwrap();
    opened_before.verify(&mut go_on).unwrap();
    let mut bytes = vec![0; file.metadata().unwrap().len() as usize];
    file.read_exact_at(&mut bytes, 0).unwrap();
    assert_eq!(bytes[..50], [&b"QUORPAST\x01\x00"[..], &CHAIN.0, &3u64.to_le_bytes()].concat());
    assert_eq!(
        blake3::hash(&bytes).to_string(),
        "0fc16a6c5c8c08fea912c60d2c7806c90fe8ce920604e4f0c702ff036e6fc11e"
    );
    // Some of these changes produce lengths far above the longest record.
    for (at, byte) in (0..).zip(bytes) {
        file.write_all_at(&[byte ^ 0x80], at).unwrap();
        let verdict = open().and_then(|history| history.verify(&mut go_on));
        assert!(
            matches!(verdict, Err(HistoryError::Damaged(_) | HistoryError::Other)),
            "byte {at}: {verdict:?}"
        );
        for past in &all {
            assert!(
                opened_before.find(past.block.hash().0).ok().flatten().is_none_or(|found| found == *past),
                "byte {at}"
            );
        }
        file.write_all_at(&[byte], at).unwrap();
    }
}
