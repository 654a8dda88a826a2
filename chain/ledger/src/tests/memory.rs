//! The memory that the ledger reports, and the limits that can change while it is open.

use super::storage::committed_to;
use super::*;

#[test]
fn resized_caches_stay_within_their_limit_and_reads_stay_correct() {
    let disk = MemDisk::new(71);
    let store = MemoryStore::default();
    let mut opened = with(&disk, &store, manual()).unwrap();
    committed_to(&mut opened.ledger, 20);
    let before = opened.reader.memory();
    assert!(
        [before.caches, before.tail, before.recent_states, before.recent_blocks].iter().all(|of| *of > 0)
    );

    opened.ledger.checkpoint().unwrap();
    let limit = before.caches / 2;
    opened.reader.resize_caches(limit);
    assert!((1..=limit).contains(&opened.reader.memory().caches));
    opened.reader.resize_caches(0);
    opened.reader.limit_recent_states(0);
    committed_to(&mut opened.ledger, 30);
    assert!(opened.reader.memory().caches > 0, "the store lacks these entries");
    opened.ledger.checkpoint().unwrap();
    assert_eq!(opened.reader.memory().caches, 0);
    assert_eq!(opened.ledger.shared.state.read().history.first(), Height(29));

    opened.reader.resize_caches(1 << 20);
    committed_to(&mut opened.ledger, 40);
    assert!(opened.reader.memory().caches > 0);
    let mut unlimited = with(&MemDisk::new(72), &MemoryStore::default(), manual()).unwrap();
    committed_to(&mut unlimited.ledger, 40);
    assert_eq!(opened.reader.tip().result, unlimited.reader.tip().result);
}
