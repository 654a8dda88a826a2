//! Tests of pruning and state sync while block stream consumers are registered.

use super::*;
use std::ops::ControlFlow;
use std::time::Duration;

/// A pruning ledger with segments and snapshots so small that a few dozen blocks fill several.
struct Node {
    disk: MemDisk,
    options: UpkeepOptions,
    opened: Opened,
    upkeep: Upkeep,
}

fn pruning() -> UpkeepOptions {
    UpkeepOptions {
        retain_blocks: Some(1),
        distance_bytes: 8 * 1024,
        consumer_save_interval: Duration::MAX,
        ..UpkeepOptions::default()
    }
}

impl Node {
    fn new(options: UpkeepOptions) -> Self {
        Self::open(MemDisk::new(1), options)
    }

    fn open(disk: MemDisk, options: UpkeepOptions) -> Self {
        let segments = Options { segment_bytes: 8 * 1024, record_bytes_max: 7 * 1024 };
        let store = Box::new(MemoryStore::default());
        let opened = LedgerOptions { segments, ..manual() }
            .open_with(Arc::new(disk.clone()), Path::new("/journal"), store, &genesis())
            .unwrap();
        let upkeep = Upkeep::new(&opened.ledger, Arc::new(genesis()), options);
        Self { disk, options, opened, upkeep }
    }

    /// Cuts the power before the ledger can save anything, and opens it again.
    fn crash(self) -> Self {
        let Self { disk, options, opened, upkeep } = self;
        disk.cut_power_after(Some(0));
        drop((opened, upkeep));
        disk.cut_power_after(None);
        disk.power_loss(PowerLoss::Drop);
        Self::open(disk, options)
    }

    fn step(&mut self) {
        while self.upkeep.step(&mut || ControlFlow::Continue(())).unwrap() {}
    }

    /// Commits blocks up to `height`, and prunes after each.
    fn grow_to(&mut self, height: u64) {
        while self.opened.ledger.tip().height.0 < height {
            commit_next(&mut self.opened.ledger).unwrap();
            self.opened.ledger.checkpoint().unwrap();
            self.step();
        }
    }

    fn consumers(&self) -> Consumers {
        self.opened.reader.consumers()
    }

    fn first(&self) -> u64 {
        self.opened.reader.first_block().0
    }

    fn needing(&self, height: u64) -> Vec<String> {
        self.upkeep.consumers_needing(Height(height)).into_iter().map(|consumer| consumer.name).collect()
    }

    fn assert_readable_from(&self, next: u64) {
        for height in next..=self.opened.ledger.tip().height.0 {
            self.opened.reader.block_with_changes(Height(height)).unwrap().unwrap();
        }
    }

    fn assert_pruned(&self, height: u64) {
        let found = self.opened.reader.block_with_changes(Height(height));
        let expected = (height, self.first());
        let is_expected =
            matches!(found, Err(StreamError::Pruned { height, first }) if (height.0, first.0) == expected);
        assert!(is_expected, "{found:?}");
    }
}

#[test]
fn pruning_waits_for_the_slowest_consumer_across_restarts() {
    let mut unconsumed = Node::new(pruning());
    unconsumed.grow_to(50);
    assert!(unconsumed.first() > 30);
    unconsumed.assert_pruned(unconsumed.first() - 1);
    assert!(matches!(unconsumed.consumers().register("late", Height(1)), Err(StreamError::Pruned { .. })));

    let mut node = Node::new(pruning());
    node.consumers().register("fast", Height(25)).unwrap();
    node.consumers().register("slow", Height(1)).unwrap();
    node.grow_to(25);
    let mut node = node.crash();
    node.grow_to(50);
    assert_eq!(node.first(), 1);
    for height in 1..=30 {
        node.consumers().acknowledge("slow", Height(height)).unwrap();
        node.step();
        node.assert_readable_from((height + 1).min(25));
    }
    assert!(node.first() > 15, "acknowledged blocks are pruned");
    node.consumers().unregister("fast").unwrap();
    node.consumers().unregister("slow").unwrap();
    node.step();
    assert_eq!(node.first(), unconsumed.first());
}

#[test]
fn a_crash_never_moves_a_consumer_back_to_a_pruned_block() {
    let mut node = Node::new(pruning());
    node.consumers().register("indexer", Height(1)).unwrap();
    node.grow_to(40);
    node.consumers().acknowledge("indexer", Height(20)).unwrap();
    node.step();
    assert!(node.first() > 1);
    node.consumers().acknowledge("indexer", Height(25)).unwrap();
    let node = node.crash();
    assert_eq!(node.consumers().register("indexer", Height(1)).unwrap(), Height(21));
    node.assert_readable_from(21);
}

#[test]
fn an_archive_node_saves_positions_when_the_interval_has_passed() {
    for (consumer_save_interval, expected) in [(Duration::ZERO, 3), (Duration::MAX, 1)] {
        let mut node = Node::new(UpkeepOptions { consumer_save_interval, ..UpkeepOptions::default() });
        node.consumers().register("indexer", Height(1)).unwrap();
        node.grow_to(2);
        node.consumers().acknowledge("indexer", Height(2)).unwrap();
        node.step();
        assert_eq!(node.crash().consumers().list()[0].next, Height(expected));
    }
}

#[test]
fn pruning_passes_a_consumer_that_lags_by_too_many_blocks() {
    assert_eq!(UpkeepOptions::default().consumer_lag_blocks_max, CONSUMER_LAG_BLOCKS_MAX);
    let mut node = Node::new(UpkeepOptions { consumer_lag_blocks_max: 30, ..pruning() });
    node.consumers().register("stopped", Height(1)).unwrap();
    node.grow_to(30);
    assert_eq!((node.first(), node.needing(100).len()), (1, 1));
    node.grow_to(31);
    node.assert_pruned(1);
    assert!(node.needing(100).is_empty());
    assert_eq!(node.consumers().register("stopped", Height(31)).unwrap(), Height(1), "the gap is not hidden");
}

#[test]
fn pruning_passes_a_consumer_that_lags_by_too_many_bytes() {
    assert_eq!(UpkeepOptions::default().consumer_lag_bytes_max, CONSUMER_LAG_BYTES_MAX);
    let limit = 80 * 1024;
    let mut node = Node::new(UpkeepOptions { consumer_lag_bytes_max: limit, ..pruning() });
    node.consumers().register("stopped", Height(1)).unwrap();
    while node.opened.reader.bytes_since(Height(1)).unwrap_or(0) <= limit {
        node.step();
        assert_eq!(node.first(), 1);
        commit_next(&mut node.opened.ledger).unwrap();
        node.opened.ledger.checkpoint().unwrap();
    }
    node.step();
    node.assert_pruned(1);
}

#[test]
fn consumers_that_need_blocks_are_named_and_a_state_transfer_is_no_silent_gap() {
    let mut node = Node::new(pruning());
    node.grow_to(3);
    assert!(node.needing(100).is_empty());
    node.consumers().register("current", Height(4)).unwrap();
    node.consumers().register("future", Height(101)).unwrap();
    assert_eq!(node.needing(100), ["current"]);
    assert_eq!(node.needing(101), ["current", "future"]);

    // The last step of a state transfer to the snapshot at height 100.
    node.opened.reader.snapshot_catalog().keep_from(Height(101)).unwrap();
    for height in [3, 4, 100] {
        node.assert_pruned(height);
    }
    assert!(matches!(node.opened.reader.block_with_changes(Height(101)), Ok(None)));
    assert_eq!(node.needing(101), ["future"]);
}
