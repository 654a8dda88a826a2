//! Tests of storing long values only once in the journal, and of compressed segments.

use super::stream::assert_changes_lead_to_each_state_root;
use super::*;
use crate::journal_records::{COMMIT, COMPACT_COMMIT, find_references, read_long_commit};
use quorate_types::contracts::CODE_BYTES_MAX;
use quorate_types::ids::{Address, Word};
use quorate_types::receipt::{Event, Receipt, ReceiptStatus};
use std::ops::ControlFlow;

const SMALL: Options = Options { segment_bytes: 256 * 1024, record_bytes_max: 128 * 1024 };

const fn go_on() -> ControlFlow<()> {
    ControlFlow::Continue(())
}

fn random<const MAX: usize>(seed: u64, length: usize) -> Bytes<MAX> {
    let mut bytes = vec![0; length];
    blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof().fill(&mut bytes);
    Bytes::new(bytes).unwrap()
}

fn signed(ledger: &Ledger, from: u8, steps: Vec<Instruction>) -> Transaction {
    let body = TransactionBody::new(CHAIN, id(from), Nonce(next_nonce(ledger, from)), steps).unwrap();
    Transaction::sign(body, CHAIN, &[&key(from)]).unwrap()
}

/// Returns a transaction that writes random values, each given by a name and a length.
fn put(ledger: &Ledger, from: u8, values: &[(u8, usize)]) -> Transaction {
    let seed = 1_000 * (100 * ledger.tip().height.0 + u64::from(from));
    let steps = values.iter().zip(seed..).map(|((name, length), seed)| Instruction::PutData {
        namespace: id(from),
        key: Bytes::new(vec![*name]).unwrap(),
        value: random(seed, *length),
    });
    signed(ledger, from, steps.collect())
}

fn commit_all(ledger: &mut Ledger, transactions: Vec<Transaction>) -> Result<(), LedgerError> {
    let block = fixture::next_block(ledger, transactions);
    fixture::commit(ledger, &block, &[0, 1, 2]).map(drop)
}

fn commit_value(ledger: &mut Ledger) -> Result<(), LedgerError> {
    commit_all(ledger, vec![put(ledger, 1, &[(0, 16_000)])])
}

fn compacting(mut opened: Opened) -> Ledger {
    opened.ledger.set_compact_journal(true).unwrap();
    opened.ledger
}

fn in_memory(disk: &MemDisk, segments: Options) -> Opened {
    let disk = Arc::new(disk.clone());
    let store = Box::new(MemoryStore::default());
    LedgerOptions { segments, ..manual() }.open_with(disk, Path::new("/journal"), store, &genesis()).unwrap()
}

fn on_disk(data: &Path) -> Opened {
    LedgerOptions { segments: SMALL, ..manual() }.open(data, &genesis()).unwrap()
}

/// Returns how many values the tip's commit record references in its block's body, and how many further
/// journal records hold its state changes.
fn parts(ledger: &Ledger) -> (usize, usize) {
    let place = ledger.shared.block_place(ledger.tip().height).unwrap().unwrap();
    let found = read_long_commit(&ledger.shared.journal, place.commit).unwrap();
    (found.references.len(), found.others.len())
}

fn kinds(ledger: &Ledger) -> Vec<u8> {
    ledger.journal.scan(ledger.journal.first()).map(|entry| entry.unwrap().kind).collect()
}

fn close_a_segment(ledger: &mut Ledger) {
    let segment = ledger.journal.end().segment;
    while ledger.journal.end().segment == segment {
        commit_value(ledger).unwrap();
    }
}

#[test]
fn long_values_are_stored_once_and_every_reader_of_changes_finds_them() {
    let disk = MemDisk::new(1);
    let mut ledger = compacting(in_memory(&disk, SMALL));
    commit_next(&mut ledger).unwrap();
    assert_eq!(kinds(&ledger).last(), Some(&COMMIT), "transfers keep the old kind of record");
    // The first value is overwritten, the next is too short, and account 5 fails after writing.
    let several = put(&ledger, 4, &[(0, 9_000), (1, 127), (2, 128), (0, 16_384), (3, 300)]);
    let fails = signed(
        &ledger,
        5,
        vec![
            Instruction::PutData { namespace: id(5), key: Bytes::default(), value: random(1, 500) },
            Instruction::RequireHeightBelow { height: Height(1) },
        ],
    );
    let transactions = vec![transfer(6, 0, 7), several, fails, put(&ledger, 8, &[(0, 5_000)])];
    commit_all(&mut ledger, transactions).unwrap();
    assert_eq!(parts(&ledger), (4, 0));
    let commit = ledger.journal.scan(ledger.journal.first()).last().unwrap().unwrap();
    assert!(commit.payload.len() < 3_000, "{}", commit.payload.len());
    assert!(ledger.written() > 3 * 21_000, "the write throttle must still count the values for the store");

    assert_changes_lead_to_each_state_root(&ledger.reader());
    assert!(ledger.reader().audit_changes(&genesis(), &mut go_on).unwrap());
    let root = ledger.root();
    drop(ledger);
    let rebuilt = in_memory(&disk, SMALL);
    assert_eq!((rebuilt.report.replayed, rebuilt.ledger.root()), (2, root));
}

#[test]
fn a_long_commit_has_references_unless_they_would_overfill_its_last_record() {
    let disk = MemDisk::new(1);
    let segments = Options { record_bytes_max: 8 * 1024, ..SMALL };
    let mut ledger = compacting(in_memory(&disk, segments));
    let mut found = Vec::new();
    for senders in [5, 15] {
        let transactions = (1..=senders).map(|from| put(&ledger, from, &[(0, 128), (1, 128)])).collect();
        commit_all(&mut ledger, transactions).unwrap();
        found.push(parts(&ledger));
    }
    let short = |from| put(&ledger, from, &[(5, 127), (6, 127), (7, 127), (8, 127)]);
    let transactions = (1..=8).map(short).chain([put(&ledger, 9, &[(0, 1_000)])]).collect();
    commit_all(&mut ledger, transactions).unwrap();
    found.push(parts(&ledger));
    let has = found.iter().map(|(references, others)| (*references > 0, *others > 0));
    assert_eq!(has.collect::<Vec<_>>(), [(true, false), (false, true), (true, true)], "{found:?}");
    assert_changes_lead_to_each_state_root(&ledger.reader());
    let root = ledger.root();
    drop(ledger);
    assert_eq!(in_memory(&disk, segments).ledger.root(), root);
}

#[test]
fn deployed_code_is_referenced_unless_the_constructor_altered_it() {
    let ledger = in_memory(&MemDisk::new(1), SMALL).ledger;
    let address = Address([1; 20]);
    let hash = Word([2; 32]);
    let code = random::<CODE_BYTES_MAX>(1, 2_000);
    let input = Bytes::new([&[0x60; 40][..], &code, &[0; 32]].concat()).unwrap();
    let deploy =
        signed(&ledger, 1, vec![Instruction::CallContract { address, value: Amount(0), gas: 1, input }]);
    let (contracts, logs, balances) = Default::default();
    let ran = Event::ContractRan { gas_used: 1, created: Some(address), contracts, logs, balances };
    let events = List::new(vec![ran]).unwrap();
    let receipts = [Receipt { transaction: deploy.id(), status: ReceiptStatus::Success, events }];
    let block = fixture::next_block(&ledger, vec![deploy]);
    let references = |code| {
        let contract = (StateKey::Contract(address), Some(StateValue::Contract(hash)));
        let changes = [contract, (StateKey::Code(hash), Some(StateValue::Code(code)))].into_iter().collect();
        find_references(&block, &receipts, &changes).len()
    };
    assert_eq!(references(Bytes::new([&code[..1_999], &[!code[1_999]]].concat()).unwrap()), 0);
    assert_eq!(references(code), 1);
}

#[test]
fn nothing_is_compacted_while_compaction_is_off() {
    let data = tempfile::tempdir().unwrap();
    let mut ledger = compacting(on_disk(data.path()));
    commit_next(&mut ledger).unwrap();
    ledger.set_compact_journal(false).unwrap();
    close_a_segment(&mut ledger);
    assert!(!ledger.compress_journal(&mut go_on).unwrap() && !kinds(&ledger).contains(&COMPACT_COMMIT));

    ledger.set_compact_journal(true).unwrap();
    assert!(ledger.compress_journal(&mut go_on).unwrap());
    assert_eq!(ledger.reader().journal_size().compressed_segments, 1);
}

#[test]
fn the_thread_compresses_old_and_new_segments_and_the_tools_read_them() {
    let data = tempfile::tempdir().unwrap();
    let restored = tempfile::tempdir().unwrap();
    let data = data.path();
    let progress = &mut |_, _, _| go_on();
    close_a_segment(&mut on_disk(data).ledger);
    let mut ledger = compacting(
        LedgerOptions { segments: SMALL, ..LedgerOptions::default() }.open(data, &genesis()).unwrap(),
    );
    close_a_segment(&mut ledger);
    let reader = ledger.reader();
    let tip = ledger.tip().height;
    let mut backup = Vec::new();
    let mut is_compressed = false;
    while !is_compressed {
        is_compressed = reader.journal_size().compressed_segments == 2;
        backup.clear();
        assert_eq!(tools::create_backup(data, &genesis(), &mut backup, progress).unwrap().tip, tip);
        std::thread::sleep(std::time::Duration::from_millis(100));
    }
    assert_changes_lead_to_each_state_root(&reader);
    let blocks = (1..=tip.0).map(|height| reader.block(Height(height)).unwrap().unwrap());
    let signed: usize = blocks.map(|committed| committed.block.transactions[0].bytes().len()).sum();
    let size = reader.journal_size();
    drop((ledger, reader));

    let stats = tools::stats(data, &genesis(), progress).unwrap();
    assert_eq!((stats.damaged, stats.journal), (0, size));
    assert_eq!(stats.transaction_bytes, signed as u64);
    // The last block of the old segment has its commit, which repeats its value, in the next segment.
    assert!(size.compressed_bytes - 16_000 < stats.compressed_transaction_bytes * 107 / 100, "{stats:?}");
    let verified = native(&tools::VerifyOptions::default()).verify(data, &genesis(), progress).unwrap();
    assert_eq!((verified.findings.listed(), verified.tip), (&[][..], tip));
    assert_eq!(tools::repair_index(data, &genesis(), progress).unwrap().tip, tip);
    assert_eq!(restore(restored.path(), &backup[..]).unwrap().tip, tip);
}
