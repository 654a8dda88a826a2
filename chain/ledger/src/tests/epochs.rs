//! Tests of validator set changes: where an epoch ends, which validators may join, and reading epochs back
//! (R45, R46, R46b).

use super::*;
use quorate_types::decision::ProposalError;
use quorate_types::execution::{BlockError, InvalidTransaction};
use quorate_types::validator::SetChangeError;
use quorate_types::validator::fixture::consensus_key;

fn in_epoch(epoch: u64, mut block: Block) -> Block {
    block.header.epoch = Epoch(epoch);
    block
}

#[test]
fn r45_the_block_that_changes_the_set_is_the_last_of_its_epoch() {
    let mut opened = memory(&MemDisk::new(40), &MemoryStore::default()).unwrap();
    let ledger = &mut opened.ledger;
    let tip = ledger.tip().clone();
    let first = block(1, tip.block, &tip.result);
    let first_result = ledger.execute(&first).unwrap();
    assert!(!first_result.ends_epoch);
    let second = changing(ledger, 2, (first.hash(), &first_result.result), None, Some((4, 4)));
    let ending = ledger.execute(&second).unwrap();
    assert!(ending.ends_epoch);
    assert_eq!(ending.result.next_set_hash, validator_set(5).hash());
    assert_eq!(ledger.execute(&second).unwrap(), ending, "a look-up says the same");
    assert_eq!(ledger.executed(second.hash()), Some(ending));

    let old = block_of(3, second.hash(), &ending.result, transfers(3, 1));
    let new = in_epoch(1, old.clone());
    let early = BlockError::EpochEnd(second.hash());
    assert!(!early.is_peer_fault());
    assert_eq!(ledger.validate(&old, |_| false), Err(BlockError::Header("epoch")));
    assert_eq!(ledger.validate(&new, |_| false), Err(early.clone()));
    for child in [&old, &new] {
        let refused = ledger.execute(child).unwrap_err();
        assert!(matches!(refused, LedgerError::EpochEnd(parent) if parent == second.hash()));
        assert!(!refused.is_fatal());
    }

    ledger.commit(first.hash(), List::default(), certify(&first, &first_result.result)).unwrap();
    assert_eq!(ledger.validate(&new, |_| false), Err(early), "its parent is not committed");
    let path = List::new(vec![old.header.clone()]).unwrap();
    let by_child = ledger.commit(second.hash(), path, certify(&old, &ending.result));
    assert!(matches!(by_child, Err(LedgerError::Certificate(_))), "no child is accepted in its epoch");
    ledger.settle(second.hash(), List::default(), certify(&second, &ending.result)).unwrap();
    assert!(!ledger.is_unsynced(), "R45: durable before anybody votes in the next epoch");
    let tip = ledger.tip().clone();
    assert_eq!((tip.epoch, &*tip.validators, tip.ends_epoch), (Epoch(1), &validator_set(5), true));
    assert_eq!(ledger.executed(second.hash()), Some(ending));
    assert_eq!(ledger.validate(&old, |_| false), Err(BlockError::Header("epoch")));
    assert_eq!(ledger.validate(&new, |_| false), Ok(()));
    let next = ledger.execute(&new).unwrap();
    assert!(!next.ends_epoch);
    assert_eq!(next.result.next_set_hash, validator_set(5).hash(), "it stays until the next change");
    ledger.commit(new.hash(), List::default(), certify(&new, &next.result)).unwrap();
    assert!(!ledger.tip().ends_epoch);
    let in_set = StateKey::Seated(consensus_key(4).public());
    assert_eq!(opened.reader.get(&in_set).unwrap(), Some(StateValue::Seated(Epoch(1))));
}

/// Returns the reason why a block with this validator set change is rejected on the tip.
fn refusal(ledger: &Ledger, leaves: Option<u16>, joins: Option<(u16, u16)>) -> Option<ProposalError> {
    let tip = ledger.tip();
    let parent = (tip.block, &tip.result);
    let block = in_epoch(tip.epoch.0, changing(ledger, tip.height.0 + 1, parent, leaves, joins));
    match ledger.validate(&block, |_| true) {
        Err(BlockError::Transaction { error: InvalidTransaction::Undecided(error), .. }) => Some(error),
        Ok(()) => None,
        Err(error) => panic!("{error}"),
    }
}

#[test]
fn r46b_a_change_that_fails_makes_its_block_invalid() {
    let opened = memory(&MemDisk::new(41), &MemoryStore::default()).unwrap();
    let refused = |leaves, joins| refusal(&opened.ledger, leaves, joins);
    assert_eq!(refused(None, Some((4, 4))), None);
    assert!(
        matches!(refused(None, Some((3, 9))), Some(ProposalError::Seat(SetChangeError::Set(_)))),
        "a second seat"
    );
    assert!(matches!(refused(Some(7), None), Some(ProposalError::Seat(SetChangeError::NoSeat(_)))));
    let tip = opened.ledger.tip();
    let mut two = changing(&opened.ledger, 1, (tip.block, &tip.result), None, Some((4, 4)));
    two.transactions = List::new(vec![two.transactions[0].clone(), transfer(1, 0, 2)]).unwrap();
    two.header.transactions_root = transactions_root(&two.transactions);
    two.header.transaction_count = 2;
    let alone = opened.ledger.validate(&two, |_| true).unwrap_err();
    assert!(alone.to_string().contains("only step"), "{alone}");
}

#[test]
fn r46b_a_consensus_key_is_seated_once() {
    let disk = MemDisk::new(42);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    commit_change(&mut opened.ledger, None, Some((4, 4))).unwrap();
    assert_eq!(*opened.ledger.tip().validators, validator_set(5));
    commit_change(&mut opened.ledger, Some(4), None).unwrap();
    assert_eq!((opened.ledger.tip().epoch, &*opened.ledger.tip().validators), (Epoch(2), &validator_set(4)));
    drop(opened);
    let opened = memory(&disk, &store).unwrap();
    let used =
        |number: u16| Some(ProposalError::Seat(SetChangeError::KeyUsed(consensus_key(number).public())));
    assert_eq!(refusal(&opened.ledger, None, Some((4, 4))), used(4), "who left comes back with new keys");
    assert_eq!(refusal(&opened.ledger, None, Some((4, 5))), None);
    assert_eq!(refusal(&opened.ledger, Some(3), Some((6, 3))), used(3), "nor does one of genesis move");
    assert_eq!(refusal(&opened.ledger, Some(3), Some((3, 3))), used(3));
}

/// Returns the answers to all epoch queries, for every existing height and epoch and a few beyond.
fn epochs(reader: &Reader) -> Vec<String> {
    let heights = (0..=reader.tip().height.0 + 2).map(|h| format!("{:?}", reader.validators_at(Height(h))));
    let ends = (0..=reader.tip().epoch.0 + 1)
        .map(|e| format!("{:?} {:?}", reader.validators_of(Epoch(e)), reader.epoch_end(Epoch(e))));
    heights.chain(ends).collect()
}

#[test]
fn epochs_are_read_back_after_any_loss_of_the_store() {
    let disk = MemDisk::new(44);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    let ends = [3, 4, 9, 12];
    for height in 1..=14 {
        let ledger = &mut opened.ledger;
        match height {
            3 => commit_change(ledger, None, Some((4, 4))),
            4 => commit_change(ledger, Some(4), Some((6, 6))),
            9 => commit_change(ledger, Some(6), Some((5, 5))),
            12 => commit_change(ledger, Some(5), None),
            _ => commit_next(ledger),
        }
        .unwrap();
        if height == 6 {
            opened.ledger.checkpoint().unwrap();
        }
    }
    let reader = &opened.reader;
    for height in 1..=15 {
        let epoch = Epoch(ends.iter().filter(|end| **end < height).count() as u64);
        let (found, validators) = reader.validators_at(Height(height)).unwrap().unwrap();
        assert_eq!(found, epoch, "height {height}");
        assert_eq!(reader.validators_of(epoch).unwrap(), Some(validators.clone()));
        if let Some(committed) = reader.block(Height(height)).unwrap() {
            assert_eq!(committed.block.header.epoch, epoch);
            assert_eq!(committed.certificate.verify(&validators, CHAIN), Ok(()));
        }
    }
    assert_eq!(
        [reader.validators_at(Height(0)).unwrap(), reader.validators_at(Height(16)).unwrap()],
        [None, None]
    );
    for (epoch, end) in (0..).zip(ends) {
        let committed = reader.epoch_end(Epoch(epoch)).unwrap().unwrap();
        assert_eq!(committed.block.header.height, Height(end));
        assert_eq!(committed.certificate.height, Height(end));
    }
    assert_eq!(reader.epoch_end(Epoch(4)).unwrap(), None, "it goes on");
    assert_eq!(reader.validators_of(Epoch(5)).unwrap(), None);

    let before = (summary(&opened), epochs(&opened.reader));
    drop(opened);
    let check = |store: &MemoryStore, replayed| {
        let again = memory(&disk, store).unwrap();
        assert_eq!((again.report.replayed, &again.report.rebuilt), (replayed, &None));
        assert_eq!((summary(&again), epochs(&again.reader)), before);
        assert_eq!(again.ledger.executed(again.ledger.tip().block).unwrap().result, before.0.0.result);
    };
    // First the store is ahead of its checkpoint, as sled can be. Then it matches the checkpoint, and finally
    // it is empty.
    check(&store, 8);
    check(&store, 0);
    check(&MemoryStore::default(), 14);
}

#[test]
fn a_tip_that_ended_its_epoch_is_found_again() {
    let disk = MemDisk::new(45);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    commit_next(&mut opened.ledger).unwrap();
    commit_change(&mut opened.ledger, None, Some((4, 4))).unwrap();
    opened.ledger.checkpoint().unwrap();
    let tip = opened.ledger.tip().clone();
    assert!(tip.ends_epoch);
    drop(opened);
    store.lose_power();
    let mut again = memory(&disk, &store).unwrap();
    assert_eq!(again.ledger.tip(), &tip);
    assert_eq!(
        again.ledger.executed(tip.block),
        Some(ExecutedBlock { result: tip.result, ends_epoch: true })
    );
    commit_next(&mut again.ledger).unwrap();
    assert_eq!(again.ledger.tip().epoch, Epoch(1));
}

#[test]
fn a_recorded_block_of_another_epoch_is_damage() {
    let disk = MemDisk::new(46);
    let store = MemoryStore::default();
    let mut opened = memory(&disk, &store).unwrap();
    let ledger = &mut opened.ledger;
    let tip = ledger.tip().clone();
    let odd = in_epoch(1, block(1, tip.block, &tip.result));
    let executed = ledger.execute(&odd).unwrap();
    let overlay = &ledger.overlays[&odd.hash()];
    let receipts = overlay.receipts.clone();
    let changes = quorate_types::state::Changes::clone(overlay.version.changes());
    let record = journal_records::CommitRecord {
        height: Height(1),
        block: odd.hash(),
        body: ledger.write_body(odd.hash(), &odd).unwrap(),
        certificate: certify(&odd, &executed.result),
        path: List::default(),
        result: executed.result,
        receipts,
        changes,
    };
    ledger.journal.append(journal_records::COMMIT, &encode(&record)).unwrap();
    ledger.sync().unwrap();
    drop(opened);
    assert!(matches!(memory(&disk, &store), Err(LedgerError::Damaged { height: Height(1), .. })));
}
