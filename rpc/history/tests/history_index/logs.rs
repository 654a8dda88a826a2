//! The index of logs rules out exactly the blocks that it covers and that have no matching log.

use crate::chain::{Chain, START_MS, euro};
use quorate_history::{LogBlocks, Query, logs};
use quorate_types::contracts::asset_address;
use quorate_types::{Address, Height, TimestampMs, Word};

/// Returns the blocks up to `last` that a log query has to read.
fn candidates(mut blocks: LogBlocks<'_>, last: u64) -> Vec<u64> {
    let mut next = |from| Some(blocks.next_from(Height(from)).0).filter(|height| *height <= last);
    std::iter::successors(next(1), |height| next(height + 1)).collect()
}

fn has_log(chain: &Chain, height: u64, addresses: &[Address], topics: &[Word]) -> bool {
    let block = chain.reader.block(Height(height)).unwrap().unwrap();
    block.receipts.iter().flat_map(logs::of_receipt).any(|log| {
        (addresses.is_empty() || addresses.contains(&log.address))
            && (topics.is_empty() || topics.contains(&log.topics[0]))
    })
}

/// Checks all kinds of searches, for an index that covers the blocks from `first` to `indexed`.
fn check(chain: &Chain, query: &Query<'_>, first: u64, indexed: u64) {
    let assets = [0, 1].map(|issuer| asset_address(euro(issuer)));
    let other = Word::from(1);
    let transfer = Word::keccak(b"Transfer(address,address,uint256)");
    let last = chain.tip().0;
    assert!((first..=indexed).any(|height| has_log(chain, height, &assets[..1], &[])));
    for (addresses, topics) in [
        (&assets[..1], &[][..]),
        (&assets[..], &[other, transfer][..]),
        (&assets[1..], &[other][..]),
        (&[][..], &[transfer][..]),
        (&[Address::default()][..], &[][..]),
    ] {
        let must_read =
            |height: &u64| !(first..=indexed).contains(height) || has_log(chain, *height, addresses, topics);
        let expected: Vec<_> = (1..=last).filter(must_read).collect();
        assert_eq!(candidates(query.log_blocks(addresses, topics).unwrap(), last), expected);
    }
}

#[test]
fn blocks_beyond_a_lagging_index_are_not_ruled_out() {
    let mut chain = Chain::new(30);
    chain.start_index(false);
    chain.grow(40);
    assert!(chain.query().log_blocks(&[Address::default()], &[]).is_none());
    chain.start_index(true);
    check(&chain, &chain.query(), 1, 40);
    assert!(chain.query().log_blocks(&[], &[]).is_none());
    let history = chain.history();
    chain.stop_index();
    chain.grow(10);
    check(&chain, &Query::new(&chain.reader, Some(&history), chain.tip(), TimestampMs(START_MS)), 1, 40);
}

#[test]
fn blocks_before_an_index_that_starts_from_a_snapshot_are_not_ruled_out() {
    let mut chain = Chain::pruning(31);
    chain.grow(150);
    assert!(chain.reader.first_block() > Height(50));
    chain.start_index(true);
    let floor = chain.reader.snapshot_headers()[0].height.0;
    chain.query();
    chain.grow(12);
    check(&chain, &chain.query(), chain.reader.first_block().0.max(floor + 1), chain.tip().0);
}
