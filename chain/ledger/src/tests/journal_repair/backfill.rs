//! Tests of fetching the retained blocks below a ledger's first one, and of adding them to its journal.

use super::*;
use crate::snapshot::Kind;
use std::time::Duration;

/// Returns a node that has pruned as much as possible, and has an uncommitted body.
fn with_gap() -> Node {
    let mut node = Node::new(3, true);
    let uncommitted = next_block(&node.opened.ledger);
    node.opened.ledger.append_body(&uncommitted).unwrap();
    node.upkeep(UpkeepOptions { retain_blocks: Some(1), ..UpkeepOptions::default() });
    assert!(node.first() > 5, "the gap includes the end of an epoch");
    node.opened.reader.snapshot_catalog().directory.mark(Kind::Gap, 0).unwrap();
    node
}

#[test]
fn r77_a_gap_is_reported_before_a_backfill_has_examined_it() {
    let node = Node::new(3, true);
    let running = node.opened.reader.snapshot_catalog();
    running.skip_to(Height(3)).unwrap();
    let reopened = SnapshotCatalog::open(node.data.path(), &genesis()).unwrap();
    for catalog in [running, &reopened] {
        assert!(catalog.status().missing_blocks.unwrap().starts_with("This node lacks blocks below 3,"));
        assert_eq!(catalog.first_retained(), Height(1));
        Backfill::give_up(catalog).unwrap();
        assert_eq!(catalog.first_retained(), Height(3));
    }
}

impl Node {
    fn first(&self) -> u64 {
        self.opened.reader.first_block().0
    }

    fn missing_blocks(&self) -> Option<String> {
        self.opened.reader.snapshot_catalog().status().missing_blocks
    }

    /// Fetches blocks, and lets the next opening add them.
    fn backfill(&self, options: UpkeepOptions, peer: &Self, first: u64) -> Option<BackfillStep> {
        let (mut backfill, step) = self.fetch_earlier(options, peer, first)?;
        backfill.prepare(u64::MAX, &mut go_on).unwrap();
        Some(step)
    }

    /// Fetches blocks until that ends. Peer 0 sends each block's child instead, and the others have the blocks from `first` on.
    fn fetch_earlier(
        &self,
        options: UpkeepOptions,
        peer: &Self,
        first: u64,
    ) -> Option<(Backfill, BackfillStep)> {
        let mut backfill = Backfill::start(&self.opened.reader, options).unwrap()?;
        let sent = |index: usize, height: Height| if index == 0 { height.next() } else { height };
        let fetch = &mut |index, height| peer.blocks(sent(index, height));
        let outcome = &mut |index, height: Height, offset| {
            peer.opened.reader.outcome_part(sent(index, height), offset).filter(|_| height.0 >= first)
        };
        let mut steps = std::iter::repeat_with(|| backfill.step(3, fetch, outcome, &mut go_on).unwrap());
        let step = steps.find(|step| *step != BackfillStep::Fetched)?;
        Some((backfill, step))
    }
}

#[test]
fn r77_a_ledger_regains_as_many_blocks_as_it_retains_and_its_peers_have() {
    let peer = Node::new(4, false);
    let mut node = with_gap();
    let retaining = UpkeepOptions { retain_blocks: Some(TIP - 4), ..UpkeepOptions::default() };
    assert_eq!(node.backfill(retaining, &peer, 1), Some(BackfillStep::Complete));
    node = node.restart(|_| {}).assert_whole(&peer);
    assert_eq!(node.first(), 5);
    assert_eq!(node.backfill(retaining, &peer, 1), None);
    assert_eq!(node.missing_blocks(), None);
    assert_eq!(node.backfill(UpkeepOptions::default(), &peer, 1), None, "no loss is recorded any more");

    let retaining = UpkeepOptions { retain_blocks: Some(TIP), ..UpkeepOptions::default() };
    assert_eq!(node.backfill(retaining, &peer, 3), Some(BackfillStep::Blocked));
    assert!(node.missing_blocks().unwrap().contains("cannot fetch block 2: fewer than 2 other validators"));
    node = node.restart(|_| {}).assert_whole(&peer);
    assert_eq!(node.first(), 3);

    assert_eq!(node.backfill(UpkeepOptions::default(), &peer, 1), Some(BackfillStep::Complete));
    node = node.restart(|_| {}).assert_whole(&peer);
    assert_eq!(node.first(), 1);
    assert_eq!(node.opened.uncommitted, [next_block(&node.opened.ledger)]);
}

#[test]
fn r77_a_retention_time_reaches_to_the_first_expired_block() {
    let peer = Node::new(3, false);
    let node = with_gap();
    let time = |height| peer.opened.reader.header(Height(height)).unwrap().unwrap().timestamp_ms.0;
    let retain_time = Some(Duration::from_millis(time(TIP) - time(4)));
    let retaining = UpkeepOptions { retain_time, ..UpkeepOptions::default() };
    assert_eq!(node.backfill(retaining, &peer, 5), Some(BackfillStep::Blocked));
    let node = node.restart(|_| {});
    assert_eq!(node.backfill(retaining, &peer, 1), Some(BackfillStep::Complete));
    let node = node.restart(|_| {});
    assert_eq!(node.first(), 3);
    assert_eq!(node.backfill(retaining, &peer, 1), None);
}

#[test]
fn r77_nothing_is_fetched_without_disk_space_and_damage_costs_only_the_fetched_blocks() {
    let peer = Node::new(3, false);
    let node = with_gap();
    let first = node.first();
    let no_room = UpkeepOptions { reserve_bytes: u64::MAX, ..UpkeepOptions::default() };
    assert_eq!(node.backfill(no_room, &peer, 1), Some(BackfillStep::Blocked));
    assert!(node.missing_blocks().unwrap().contains("free disk space"));

    node.backfill(UpkeepOptions::default(), &peer, 1);
    let fetched = node.opened.reader.snapshot_catalog().directory.path(Kind::Blocks, 1);
    let node = node.restart(|_| fs::write(&fetched, "damaged").unwrap()).assert_whole(&peer);
    assert_eq!(node.first(), first);

    let (mut backfill, _) = node.fetch_earlier(UpkeepOptions::default(), &peer, 1).unwrap();
    assert!(!backfill.prepare(u64::MAX, &mut go_on).unwrap(), "a failure ends the automatic restarts");
    assert!(node.missing_blocks().unwrap().contains("failed or was interrupted"));
    drop(backfill);
    assert_eq!(node.restart(|_| {}).assert_whole(&peer).first(), 1);
}

#[test]
fn r77_fetched_blocks_wait_for_the_marker_and_are_not_fetched_again() {
    let peer = Node::new(3, false);
    let node = with_gap();
    let first = node.first();
    let (mut backfill, _) = node.fetch_earlier(UpkeepOptions::default(), &peer, 3).unwrap();
    assert!(backfill.prepare(u64::MAX, &mut go_on).unwrap());
    assert!(!backfill.prepare(0, &mut go_on).unwrap());
    assert!(node.missing_blocks().unwrap().contains("free disk space"));
    assert!(!backfill.prepare(0, &mut || unreachable!("no snapshot is read meanwhile")).unwrap());
    drop(backfill);
    node.opened.reader.snapshot_catalog().directory.remove_all(Kind::Gap).unwrap();
    let node = node.restart(|_| {});
    assert!(node.missing_blocks().is_some(), "the fetched blocks show the gap");
    assert_eq!(node.first(), first);
    assert_eq!(node.backfill(UpkeepOptions::default(), &peer, TIP), Some(BackfillStep::Blocked));
    assert_eq!(node.restart(|_| {}).assert_whole(&peer).first(), 3);
}

#[test]
fn r77_a_store_that_no_snapshot_can_replace_is_kept() {
    let peer = Node::new(3, false);
    let node = with_gap();
    let first = node.first();
    node.backfill(UpkeepOptions::default(), &peer, 1);
    let directory = &node.opened.reader.snapshot_catalog().directory;
    for height in directory.list(Kind::Snapshot).unwrap() {
        fs::write(directory.path(Kind::Snapshot, height), "damaged").unwrap();
    }
    let node = node.restart(|_| {});
    assert_eq!((node.first(), node.opened.ledger.tip().height), (first, Height(TIP)));
    node.backfill(UpkeepOptions::default(), &peer, 1);
    assert!(node.missing_blocks().unwrap().contains("must repair its ledger"));
}

/// Writes the new journal of a closed ledger, and returns the journal's directory.
fn merge(data: &Path) -> PathBuf {
    let directory = data.join("journal/chain");
    let segments = options().options.segments;
    let owner = crate::journal::Owner::Chain(genesis().chain);
    let (journal, _) =
        crate::journal::Journal::open(Arc::new(crate::journal::FsDisk), &directory, owner, segments).unwrap();
    let catalog = SnapshotCatalog::open(data, &genesis()).unwrap();
    assert!(crate::fetched_blocks::merge(&directory, &journal.reader(), &catalog, segments).unwrap());
    directory
}

fn segment_files(directory: &Path) -> Vec<PathBuf> {
    let files = fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
    let mut segments: Vec<_> =
        files.filter(|path| path.extension().is_some_and(|end| end == "journal")).collect();
    segments.sort_unstable();
    segments
}

#[test]
fn r77_an_unfinished_or_damaged_new_journal_leaves_the_old_one() {
    let unfinished = |data: &Path| {
        let directory = merge(data);
        fs::rename(directory.join("merged"), directory.join("merging")).unwrap();
    };
    let empty = |data: &Path| {
        segment_files(&merge(data).join("merged")).iter().for_each(|new| fs::remove_file(new).unwrap());
    };
    let short = |data: &Path| {
        segment_files(&merge(data).join("merged"))[2..].iter().for_each(|new| fs::remove_file(new).unwrap());
    };
    let corrupt = |data: &Path| {
        let second = merge(data).join("merged/0000000002.journal");
        let mut bytes = fs::read(&second).unwrap();
        bytes[300] ^= 1;
        fs::write(second, bytes).unwrap();
    };
    let peer = Node::new(3, false);
    for fault in [unfinished, empty, short, corrupt] {
        let node = with_gap();
        let first = node.first();
        node.backfill(UpkeepOptions::default(), &peer, 1);
        let node = node.restart(fault).assert_whole(&peer);
        assert_eq!(node.first(), first);
        assert_eq!(node.opened.uncommitted.len(), 1);
    }
}

#[test]
fn r77_opening_continues_after_a_crash_at_each_step() {
    let with_tools = |data: &Path| {
        merge(data);
        let progress = &mut |_, _, _| go_on();
        assert!(matches!(
            tools::repair_index(data, &genesis(), progress),
            Err(tools::ToolError::Replacing(_))
        ));
        let refused = tools::create_backup(data, &genesis(), Vec::new(), progress).unwrap_err();
        assert!(refused.to_string().contains("has not finished adding"));
        tools::complete_replacement(data, &genesis()).unwrap();
        assert_eq!(tools::create_backup(data, &genesis(), Vec::new(), progress).unwrap().tip, Height(TIP));
    };
    let while_removing = |data: &Path| fs::remove_file(&segment_files(&merge(data))[0]).unwrap();
    let while_moving = |data: &Path| {
        let directory = merge(data);
        SledStore::delete(&data.join("state")).unwrap();
        segment_files(&directory).iter().for_each(|old| fs::remove_file(old).unwrap());
        fs::rename(directory.join("merged"), directory.join("moving")).unwrap();
        fs::rename(directory.join("moving/0000000002.journal"), segment(data, 2)).unwrap();
    };
    let peer = Node::new(3, false);
    for crash in [with_tools, while_removing, while_moving] {
        let node = with_gap();
        node.backfill(UpkeepOptions::default(), &peer, 1);
        let node = node.restart(crash).assert_whole(&peer);
        assert_eq!(node.first(), 1);
        assert_eq!(node.opened.uncommitted.len(), 1);
    }
}
