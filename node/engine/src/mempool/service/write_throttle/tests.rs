//! Tests that write-heavy transactions wait without delaying others or counting as censored.

use super::*;
use crate::mempool::service::test_pipeline::Pipeline as Node;
use crate::test_support::{CHAIN, transaction};
use quorate_consensus::{Input, Pending, SealedBlock};
use quorate_ledger::GenesisState;
use quorate_ledger::fixture::next_block;
use quorate_types::codec::Bytes;
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::{DATA_VALUE_BYTES_MAX, INSTRUCTIONS_MAX, Instruction};
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, DataEntry, StateKey, StateValue};
use quorate_types::transaction::TransactionBody;
use quorate_types::validator::fixture::validator_set;
use quorate_types::{Nonce, TimestampMs};

mod heaviest_blocks;
mod heavy_writers;

/// The fixture's only client.
fn client() -> SecretKey {
    SecretKey::from_seed(&[1; 32])
}

fn signed(nonce: u64, steps: Vec<Instruction>) -> Transaction {
    let body = TransactionBody::new(CHAIN, client().public().into(), Nonce(nonce), steps).unwrap();
    Transaction::sign(body, CHAIN, &[&client()]).unwrap()
}

fn name(number: usize) -> Bytes<128> {
    Bytes::new(vec![9, number as u8]).unwrap()
}

/// Builds a transaction that transfers the ownership of as many key-value entries as possible, different ones
/// for consecutive nonces. Its 5 KB make a node write 2 MB.
fn heaviest(nonce: u64) -> Transaction {
    let owner = client().public().into();
    let give = |number| Instruction::TransferData { namespace: owner, key: name(number), to: owner };
    let first = if nonce.is_multiple_of(2) { 0 } else { INSTRUCTIONS_MAX };
    signed(nonce, (first..first + INSTRUCTIONS_MAX).map(give).collect())
}

/// Returns a genesis state in which the test client owns key-value entries of 16 KiB each.
fn genesis() -> GenesisState {
    let owner = client().public().into();
    let value = Bytes::new(vec![7; DATA_VALUE_BYTES_MAX]).unwrap();
    let entry = StateValue::Data(DataEntry { owner, payer: owner, value, height: Height::ZERO });
    let entries =
        (0..2 * INSTRUCTIONS_MAX).map(|number| (StateKey::Data(owner, name(number)), entry.clone()));
    let account = (StateKey::Account(owner), StateValue::Account(Account::default()));
    let set = validator_set(4);
    let parameters = Parameters::default();
    GenesisState::new(CHAIN, TimestampMs(1), set, parameters, entries.chain([account]).collect())
}

fn node() -> Node {
    Node::from(&genesis())
}

impl Node {
    fn insert(&mut self, transactions: &[Transaction]) {
        for transaction in transactions {
            assert!(self.mempool.insert_one(transaction.clone()).is_ok());
        }
    }

    fn next_batch(&mut self) -> Vec<Transaction> {
        self.batch(self.request(crate::runtime::clock::now()))
    }

    fn commit_all(&mut self, transactions: Vec<Transaction>) {
        self.commit(next_block(&self.executor.ledger, transactions));
    }

    fn pending(&mut self) -> Pending {
        self.mempool.publish();
        match self.core.try_recv() {
            Ok(Input::Pending(pending)) => pending,
            Err(_) => Pending::Nothing,
            other => panic!("something else: {other:?}"),
        }
    }

    fn left(&self) -> u64 {
        self.mempool.pace.allowance().left
    }

    /// Advances the token bucket's clock by `time`.
    fn pass(&mut self, time: Duration) {
        self.mempool.pace.bucket.at -= time;
    }
}

#[test]
fn two_of_the_heaviest_are_taken_at_once_and_the_next_when_there_is_enough_again() {
    let mut node = node();
    let all: Vec<_> = (0..4).map(heaviest).collect();
    node.insert(&all);
    assert_eq!(node.pending(), Pending::Some { oldest: Some(all[0].id()), full: false });
    assert_eq!(node.next_batch(), all[..2]);
    assert_eq!(node.left() / 1_000_000, 0, "what is proposed counts");
    node.commit_all(all[..2].to_vec());
    assert_eq!(node.pending(), Pending::Nothing, "no timer runs for it");
    assert!(node.mempool.pace.is_short());
    assert!(node.next_batch().is_empty());
    node.pass(Duration::from_secs(2));
    assert_eq!(node.pending(), Pending::Some { oldest: None, full: false }, "and nobody is suspected");
    assert_eq!(node.next_batch(), all[2..3]);
    node.commit_all(all[2..3].to_vec());
    node.pass(Duration::from_secs(4));
    assert_eq!(
        node.pending(),
        Pending::Some { oldest: Some(all[3].id()), full: false },
        "its turn was long ago"
    );
}

#[test]
fn others_go_on_beside_them() {
    let mut node = node();
    node.commit_all(vec![heaviest(0), heaviest(1)]);
    assert!(node.left() < EXCESS_MAX / 20);
    let light = transaction(2, 100);
    node.insert(&[light.clone(), heaviest(3)]);
    assert_eq!(node.pending(), Pending::Some { oldest: Some(light.id()), full: false });
    assert_eq!(node.next_batch(), [light]);
}

/// A backup does not vote for a block that writes too much, but still commits it if a quorum has certified
/// it.
#[test]
fn r06_a_fresh_block_that_is_too_heavy_is_not_prepared() {
    for (count, valid) in [(2, true), (5, false)] {
        let mut node = node();
        let all: Vec<_> = (0..count).map(heaviest).collect();
        let block = next_block(&node.executor.ledger, all.clone());
        let sealed = SealedBlock::new(block.clone()).unwrap();
        assert_eq!(node.executor.validate(&sealed), valid);
        assert!(matches!(node.core.try_recv(), Ok(Input::Validated { valid: told, .. }) if told == valid));
        node.commit_all(all);
        assert_eq!(node.executor.ledger.tip().block, block.hash());
    }
}

#[test]
fn the_bucket_fills_with_time_and_no_further() {
    let start = Instant::now();
    let second = Duration::from_secs(1);
    let mut bucket = Bucket { spent: 0, at: start };
    bucket.spend(start, 3 * EXCESS_PER_SECOND);
    assert_eq!(bucket.spent(start + second), 2 * EXCESS_PER_SECOND);
    bucket.spend(start + second, u64::MAX);
    assert_eq!(bucket.spent(start + second), EXCESS_MAX, "it keeps no debt");
    assert_eq!(bucket.spent(start + 10 * second), 0);
    assert_eq!(bucket.spent(start), EXCESS_MAX, "time that goes backwards gives nothing back");
}
