//! Tests of finding damage in the journal, and of repairing it with the blocks of peers.

mod backfill;
mod pruned_ledger;
mod reports;
mod set_aside;

use super::*;
use crate::journal::{Entry, Position};
use crate::journal_records::{BODY, CHANGES};
use std::fs;
use std::ops::ControlFlow;
use std::path::PathBuf;
use tempfile::TempDir;

/// The height of the test chain, whose block 5 ends an epoch.
const TIP: u64 = 14;

const fn go_on() -> ControlFlow<()> {
    ControlFlow::Continue(())
}

fn options() -> WithExecutor<LedgerOptions> {
    let segments = Options { segment_bytes: 8 * 1024, record_bytes_max: 6 * 1024 };
    LedgerOptions { segments, ..manual() }.with_native_executor()
}

/// Returns a transaction whose commit needs several records, unless it refers to the values in its block's body.
fn long_values(ledger: &Ledger) -> Transaction {
    let put = |name: u8| Instruction::PutData {
        namespace: id(9),
        key: Bytes::new(vec![name]).unwrap(),
        value: Bytes::new(vec![name + ledger.tip().height.0 as u8; 2_700]).unwrap(),
    };
    let body =
        TransactionBody::new(CHAIN, id(9), Nonce(next_nonce(ledger, 9)), vec![put(1), put(2)]).unwrap();
    Transaction::sign(body, CHAIN, &[&key(9)]).unwrap()
}

/// Returns the next block of the test chain.
fn next_block(ledger: &Ledger) -> Block {
    let tip = ledger.tip();
    match tip.height.0 + 1 {
        5 => changing(ledger, 5, (tip.block, &tip.result), Some(3), Some((3, 13))),
        3 | 7 | 8 => fixture::next_block(ledger, vec![long_values(ledger)]),
        height => fixture::next_block(ledger, transfers(height, next_nonce(ledger, 1))),
    }
}

/// A ledger in a data directory.
struct Node {
    opened: Opened,
    data: TempDir,
}

impl Node {
    /// Commits the test chain with certificates of `signers` validators, and stores some bodies that are never committed.
    fn new(signers: usize, is_compact: bool) -> Self {
        let mut node = Self::open(tempfile::tempdir().unwrap());
        let ledger = &mut node.opened.ledger;
        ledger.set_compact_journal(is_compact).unwrap();
        for height in 1..=TIP {
            let block = next_block(ledger);
            if height.is_multiple_of(6) {
                ledger.append_body(&fixture::next_block(ledger, Vec::new())).unwrap();
            }
            let signers = if height <= 5 { &[0, 1, 2, 3][..signers] } else { &[0, 1, 2] };
            fixture::commit(ledger, &block, signers).unwrap();
        }
        node.restart(|_| {})
    }

    fn open(data: TempDir) -> Self {
        Self { opened: options().open_for_repair(data.path(), &genesis()).unwrap(), data }
    }

    /// Closes the ledger, changes its data directory, and opens it again.
    fn restart(mut self, change: impl FnOnce(&Path)) -> Self {
        self.opened.ledger.checkpoint().unwrap();
        drop(self.opened);
        change(self.data.path());
        Self::open(self.data)
    }

    fn records(&self) -> Vec<Entry> {
        let journal = &self.opened.ledger.journal;
        journal.scan(journal.first()).collect::<Result<_, _>>().unwrap()
    }

    fn place(&self, height: u64) -> state_and_index_updates::BlockPlace {
        self.opened.ledger.shared.block_place(Height(height)).unwrap().unwrap()
    }

    /// Returns the response of this node to a request for the blocks from a height on.
    fn blocks(&self, from: Height) -> Vec<UnverifiedBlock> {
        let blocks =
            (from.0..from.0 + 3).map_while(|height| self.opened.reader.block(Height(height)).ok()?);
        blocks.map(|one| (one.block.clone(), one.path.clone(), one.certificate.clone())).collect()
    }

    fn service(&self) -> JournalRepair {
        JournalRepair::new(&self.opened.ledger, Arc::new(genesis()), self.data.path().join("scratch"), 0)
    }

    /// Makes a snapshot every few blocks, and prunes as far as `options` allow.
    fn upkeep(&self, options: UpkeepOptions) {
        let options = UpkeepOptions { distance_bytes: 9_000, ..options };
        let mut upkeep = Upkeep::new(&self.opened.ledger, Arc::new(genesis()), options);
        while upkeep.step(&mut go_on).unwrap() {}
    }

    /// Runs a pass of the scrub, and returns the damage that is known afterwards.
    fn scrub(&self) -> JournalDamage {
        while !matches!(self.opened.ledger.scrub(), Ok(false)) {
            assert_eq!(self.opened.reader.failure(), None);
        }
        self.opened.reader.journal_damage()
    }

    /// Tries once to repair the known damage, and returns what remains.
    fn repair(&mut self, peers: &[&dyn Fn(Height) -> Vec<UnverifiedBlock>]) -> JournalDamage {
        let segments = self.opened.ledger.release_damaged_segments().unwrap();
        let fetch = &mut |peer: usize, from| peers[peer](from);
        self.service().repair(&segments, peers.len(), fetch, &mut |_, _, _| None, &mut go_on);
        assert!(!self.data.path().join("scratch").exists());
        self.opened.reader.journal_damage()
    }

    fn commit(&mut self, (block, path, certificate): UnverifiedBlock) {
        self.opened.ledger.execute(&block).unwrap();
        self.opened.ledger.commit(block.hash(), path, certificate).unwrap();
    }

    /// Asserts that `ledger verify` finds no damage, and that the blocks, receipts and changes are those of `peer`.
    fn assert_whole(self, peer: &Self) -> Self {
        let node = self.restart(|data| {
            let options = tools::VerifyOptions::default();
            let verified = native(&options).verify(data, &genesis(), &mut |_, _, _| go_on()).unwrap();
            assert_eq!(verified.findings.count(), 0, "{:?}", verified.findings);
        });
        for height in (node.opened.reader.first_block().0..=TIP).map(Height) {
            let [own, other] = [&node, peer].map(|one| {
                let found = one.opened.reader.block_with_changes(height).unwrap().unwrap();
                (found.committed.block.clone(), found.committed.receipts.clone(), found.changes)
            });
            assert_eq!(own, other);
        }
        node
    }
}

fn segment(data: &Path, number: u64) -> PathBuf {
    data.join(format!("journal/chain/{number:010}.journal"))
}

/// Flips a bit in the payload of a record.
fn flip(data: &Path, record: Position) {
    let mut bytes = fs::read(segment(data, record.segment)).unwrap();
    bytes[record.offset as usize + 60] ^= 1;
    fs::write(segment(data, record.segment), bytes).unwrap();
}

#[test]
fn r70_every_record_is_repaired_whatever_certificates_the_peer_has() {
    for (own_signers, peer_signers, is_compact) in [(3, 4, false), (4, 3, true)] {
        let mut node = Node::new(own_signers, is_compact);
        let peer = Node::new(peer_signers, false);
        let records = node.records();
        assert!(is_compact || records.iter().any(|record| record.kind == CHANGES));
        for record in &records {
            flip(node.data.path(), record.position);
            assert_eq!(node.scrub().segments, 1);
            assert_eq!(
                node.repair(&[&|from| peer.blocks(from)]),
                JournalDamage::default(),
                "{}",
                record.position
            );
        }
        assert_eq!(node.records().len(), records.len());
        let node = node.assert_whole(&peer);
        node.restart(|data| fs::remove_dir_all(data.join("state")).unwrap()).assert_whole(&peer);
    }
}

#[test]
fn a_misplaced_record_is_not_read_as_another_and_both_are_repaired() {
    let peer = Node::new(3, false);
    let records = peer.records();
    let start = |record: &Entry| record.position.offset as usize;
    // Each record lands exactly on the one that is two places before it, which is usually of the same kind.
    for three in records.windows(3).filter(|three| three[0].position.segment == three[2].position.segment) {
        let hit = &three[0];
        let moved = &three[2];
        let mut node = Node::new(3, false);
        let path = segment(node.data.path(), hit.position.segment);
        let mut bytes = fs::read(&path).unwrap();
        let from = start(moved)..start(moved) + (48 + moved.payload.len()).next_multiple_of(8);
        let record = bytes[from.clone()].to_vec();
        bytes[from].fill(0);
        bytes[start(hit)..][..record.len()].copy_from_slice(&record);
        fs::write(&path, bytes).unwrap();
        for height in (1..=TIP).map(Height) {
            match node.opened.reader.block(height) {
                Ok(block) => assert_eq!(block.unwrap().block.hash(), peer.place(height.0).hash),
                Err(error) => assert!(matches!(error, LedgerError::Journal(_)), "{error}"),
            }
        }
        assert_eq!(node.scrub().segments, 1);
        assert_eq!(node.repair(&[&|from| peer.blocks(from)]), JournalDamage::default(), "{}", hit.position);
        node.assert_whole(&peer);
    }
}

#[test]
fn missing_segments_are_repaired_while_the_ledger_commits() {
    let node = Node::new(4, false);
    let mut peer = Node::new(3, false);
    let lost = [1, 2, node.place(10).commit.segment];
    assert!(lost[2] < node.place(TIP).body.segment);
    let mut node =
        node.restart(|data| lost.iter().for_each(|number| drop(fs::remove_file(segment(data, *number)))));
    assert_eq!((node.opened.ledger.tip().height, &node.opened.report.rebuilt), (Height(TIP), &None));
    assert!(node.opened.reader.journal_damage().segments >= 3, "opening reports the damage");
    let block = next_block(&peer.opened.ledger);
    fixture::commit(&mut peer.opened.ledger, &block, &[0, 1, 2]).unwrap();
    node.commit(peer.blocks(Height(TIP + 1)).remove(0));
    assert_eq!(node.repair(&[&|from| peer.blocks(from)]), JournalDamage::default());
    node.assert_whole(&peer);
}

#[test]
fn segments_that_are_deleted_while_they_are_open_are_repaired_and_counted_once() {
    let mut node = Node::new(3, false);
    let peer = Node::new(3, false);
    let reader = node.opened.reader.clone();
    for round in 1..=2 {
        for number in [2, node.place(TIP).commit.segment] {
            fs::remove_file(segment(node.data.path(), number)).unwrap();
        }
        node.opened.ledger.shared.look_for_deleted_files();
        assert_eq!((reader.journal_damage().segments, reader.damaged_files_found()), (2, 2 * round));
        // In the first round, the second segment is the last one, which is copied from its open file.
        assert_eq!(node.repair(&[]).segments, round);
        assert_eq!(node.repair(&[&|from| peer.blocks(from)]), JournalDamage::default());
        assert_eq!(reader.damaged_files_found(), 2 * round);
    }
    drop(reader);
    node.assert_whole(&peer);
}

#[test]
fn r70_nothing_unproven_is_written_and_a_block_that_nobody_supplies_is_reported() {
    let node = Node::new(3, false);
    let peer = Node::new(3, false);
    let place = node.place(1);
    let mut node =
        node.restart(|data| [place.body, place.commit].into_iter().for_each(|record| flip(data, record)));
    let damaged = fs::read(segment(node.data.path(), place.commit.segment)).unwrap();
    node.scrub();
    let forged = |forge: fn(&mut UnverifiedBlock)| {
        let peer = &peer;
        move |from| {
            let mut blocks = peer.blocks(from);
            blocks.iter_mut().for_each(forge);
            blocks
        }
    };
    let other_block = |from: Height| peer.blocks(from.next());
    let other_body = forged(|(block, ..)| block.transactions = List::default());
    let other_result = forged(|(.., certificate)| certificate.result_hash.0[0] ^= 1);
    let no_quorum =
        forged(|(.., certificate)| *certificate = commit_certificate(CHAIN, certificate.vote(), &[0, 1]));
    let remains = node.repair(&[&|_| Vec::new(), &other_block, &other_body, &other_result, &no_quorum]);
    assert!(remains.obstacle.unwrap().contains("no connected peer has supplied block 1"));

    // A quorum has signed this result, but the block does not produce it.
    let false_result = forged(|(.., certificate)| {
        certificate.result_hash.0[0] ^= 1;
        *certificate = commit_certificate(CHAIN, certificate.vote(), &[0, 1, 2]);
    });
    assert!(node.repair(&[&false_result]).obstacle.unwrap().contains("has failed"));
    let by_child = |from: Height| {
        let [(block, ..), (child, _, certificate), _] = peer.blocks(from).try_into().unwrap();
        vec![(block, List::new(vec![child.header]).unwrap(), certificate)]
    };
    let remains = node.repair(&[&by_child]);
    assert!(remains.obstacle.unwrap().contains("does not fit"));
    assert_eq!(remains.failed_attempts, 3);
    assert_eq!(fs::read(segment(node.data.path(), place.commit.segment)).unwrap(), damaged);

    let remains = node.repair(&[&by_child, &no_quorum, &by_child, &|from| peer.blocks(from)]);
    assert_eq!(remains, JournalDamage::default());
    node.assert_whole(&peer);
}

/// Returns a node whose only block was written with segments of 2 MiB, and which has restarted with small ones.
fn with_smaller_segments() -> Node {
    let data = tempfile::tempdir().unwrap();
    let segments = Options { segment_bytes: 2 * 1024 * 1024, ..options().options.segments };
    let mut opened = LedgerOptions { segments, ..manual() }.open(data.path(), &genesis()).unwrap();
    commit_next(&mut opened.ledger).unwrap();
    Node { opened, data }.restart(|_| {})
}

#[test]
fn a_smaller_segment_size_takes_effect_at_the_next_start() {
    let node = with_smaller_segments();
    assert_eq!(node.opened.ledger.shared.store.applied().unwrap().scan_from, Position::start_of(2));
    let node = node.restart(|_| {});
    assert_eq!(node.opened.ledger.journal.end(), Position::start_of(2));
    assert_eq!(node.opened.ledger.tip().height, Height(1));
}

/// Returns a node that has pruned its first blocks, and keeps some below its oldest snapshot.
fn pruned() -> Node {
    let node = Node::new(3, false);
    node.upkeep(UpkeepOptions { retain_blocks: Some(TIP - 3), ..UpkeepOptions::default() });
    node
}

#[test]
fn damage_that_only_further_indexes_meet_costs_no_store() {
    let node = Node::new(3, false);
    let damaged = node.place(2).body;
    let Node { opened, data } = node;
    drop(opened);
    let without_index = LedgerOptions { index: IndexLevel::None, ..options().options }.with_native_executor();
    drop(without_index.open_for_repair(data.path(), &genesis()).unwrap());
    flip(data.path(), damaged);
    let refused = options().open_for_repair(data.path(), &genesis()).unwrap_err();
    assert!(refused.to_string().contains("Start with index = none"), "{refused}");
    let opened = without_index.open_for_repair(data.path(), &genesis()).unwrap();
    assert_eq!((opened.ledger.tip().height, opened.report.rebuilt), (Height(TIP), None));
}

#[test]
fn a_damaged_uncommitted_body_is_stored_again_with_its_commit() {
    let mut node = Node::new(3, false);
    let peer = Node::new(3, false);
    let block = next_block(&node.opened.ledger);
    node.opened.ledger.append_body(&block).unwrap();
    let body = node.records().pop().filter(|record| record.kind == BODY).unwrap();
    flip(node.data.path(), body.position);
    node.scrub();
    assert_eq!(node.repair(&[]), JournalDamage::default());
    fixture::commit(&mut node.opened.ledger, &block, &[0, 1, 2]).unwrap();
    node.assert_whole(&peer);
}

#[test]
fn a_lost_segment_does_not_stop_pruning_by_time() {
    let node = Node::new(3, false);
    node.upkeep(UpkeepOptions::default());
    let lost = node.place(3).body.segment;
    let node = node.restart(|data| fs::remove_file(segment(data, lost)).unwrap());
    let retain_time = Some(std::time::Duration::from_millis(1));
    node.upkeep(UpkeepOptions { retain_time, ..UpkeepOptions::default() });
    assert!(node.opened.ledger.journal.first().segment > lost);
    assert_eq!(node.opened.reader.journal_damage(), JournalDamage::default());
}

#[test]
fn a_flipped_bit_in_the_chain_file_needs_no_operator() {
    let node = Node::new(3, false);
    let path = node.data.path().join("chain");
    let Node { opened, data } = node;
    drop(opened);
    let text = fs::read(&path).unwrap();
    for (at, bit) in (0..text.len()).flat_map(|at| (0..8).map(move |bit| (at, bit))) {
        let mut bytes = text.clone();
        bytes[at] ^= 1 << bit;
        fs::write(&path, bytes).unwrap();
        if let Err(error) = data_directory::check_chain_file(data.path(), CHAIN) {
            assert!(data_directory::is_damage(data.path(), &error), "{error}");
        }
    }
    for foreign in [format!("{} format 5\n", ChainId([0xee; 32])), format!("{CHAIN} format 10\n")] {
        fs::write(&path, &foreign).unwrap();
        options().open_for_repair(data.path(), &genesis()).unwrap_err();
        assert_eq!(fs::read_to_string(&path).unwrap(), foreign);
    }
    fs::write(&path, "damaged").unwrap();
    options()
        .open_for_repair(data.path(), &GenesisState { chain: ChainId([0xee; 32]), ..genesis() })
        .unwrap_err();
    let node = Node::open(data);
    assert_eq!((node.opened.ledger.tip().height, &node.opened.report.rebuilt), (Height(TIP), &None));
    assert!(data_directory::check_chain_file(node.data.path(), CHAIN).unwrap());
}
