//! Tests of what a primary proposes while governance proposals wait in its mempool.

use super::super::governance_queue::COPIES_MAX;
use super::super::test_pipeline::Pipeline;
use super::*;
use crate::network::peer_status::Received;
use crate::network::transaction_broadcast::Readers;
use crate::runtime::clock::{SimulatedClock, now};
use crate::test_support::CHAIN;
use quorate_ledger::{BlockExecutor, GenesisState, LedgerOptions, NativeExecutor, ParentState};
use quorate_p2p::NetworkKey;
use quorate_rpc_client::types::node::PeerSaid;
use quorate_types::codec::Bytes;
use quorate_types::crypto::SecretKey;
use quorate_types::decision::{GovernanceProposal, ProposalError};
use quorate_types::execution::{Executed, InvalidTransaction, Parent};
use quorate_types::instruction::fixture::change_seat;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, StateError, StateKey, StateValue};
use quorate_types::transaction::TransactionBody;
use quorate_types::validator::PRESENCE_MS;
use quorate_types::validator::fixture::{identity_key, validator_set};
use quorate_types::{AccountId, Height, Instruction, Nonce, Rejection, TransactionId, ValidatorIndex};
use std::sync::Arc;
use tokio::sync::watch;

/// A test fixture that acts as the primary of four validators, on a chain with the test accounts 1 to 20.
struct Primary {
    node: Pipeline,
    _directory: tempfile::TempDir,
}

fn key(account: u8) -> SecretKey {
    SecretKey::from_seed(&[account; 32])
}

fn id(account: u8) -> AccountId {
    key(account).public().into()
}

fn body(account: u8, nonce: u64, instruction: Instruction) -> TransactionBody {
    TransactionBody::new(CHAIN, id(account), Nonce(nonce), vec![instruction]).unwrap()
}

fn sent(account: u8, nonce: u64, instruction: Instruction) -> Transaction {
    Transaction::sign(body(account, nonce, instruction), CHAIN, &[&key(account)]).unwrap()
}

fn ordinary(account: u8, nonce: u64) -> Transaction {
    let key = Bytes::new(vec![1]).unwrap();
    let value = Bytes::new(vec![2]).unwrap();
    sent(account, nonce, Instruction::PutData { namespace: id(account), key, value })
}

fn approvals(decision: GovernanceProposal<'_>, at: TimestampMs) -> quorate_types::decision::Approvals {
    let approve =
        |validator| decision.approve(CHAIN, ValidatorIndex(validator), at, &identity_key(validator));
    List::new((0..3).map(approve).collect()).unwrap()
}

fn name_admin(account: AccountId, at: TimestampMs) -> Instruction {
    Instruction::NameAdmin { account, approvals: approvals(GovernanceProposal::Admin(account), at) }
}

/// Builds the instruction that rotates validator 3 to its test keys number `keys`.
fn rotation(keys: u16, at: TimestampMs) -> Instruction {
    change_seat(CHAIN, &validator_set(4), Some(3), Some((3, 10 + keys)), at)
}

impl Primary {
    fn new() -> Self {
        Self::with(Arc::new(NativeExecutor))
    }

    fn with(block_executor: Arc<dyn BlockExecutor>) -> Self {
        let validators = validator_set(4);
        let directory = tempfile::tempdir().unwrap();
        let account = |number| (StateKey::Account(id(number)), StateValue::Account(Account::default()));
        let said = Received::new(PeerSaid {
            at_ms: now(),
            height: Height::ZERO,
            version: env!("CARGO_PKG_VERSION").to_owned(),
            round_trip_us: 0,
            clock_ahead_ms: 0,
        });
        let peers =
            validators.validators().iter().map(|validator| (NetworkKey(validator.network.0), said.clone()));
        let readers = Readers(watch::channel(peers.collect()).1);
        let accounts = (1..=20).map(account).collect();
        let genesis = GenesisState::new(CHAIN, TimestampMs(1), validators, Parameters::default(), accounts);
        let opened = LedgerOptions::default().with_executor(block_executor).open(directory.path(), &genesis);
        Self { node: Pipeline::new(opened.unwrap().ledger, readers), _directory: directory }
    }

    /// Requests a batch for a block dated `clock`, checks it as a backup would, and commits it unless it is empty.
    fn propose(&mut self, clock: TimestampMs) -> Vec<Transaction> {
        let request = self.node.request(clock);
        let tip = self.node.executor.ledger.tip_state();
        let batch = self.node.batch(request);
        if !batch.is_empty() {
            let block = draft(&batch, request, &tip, clock.max(tip.block().timestamp_ms.next())).unwrap();
            let sealed = quorate_consensus::SealedBlock::new(block.clone()).unwrap();
            assert!(self.node.executor.validate(&sealed), "a backup rejects the proposal");
            self.node.commit(block);
        }
        batch
    }

    fn insert(&mut self, transaction: &Transaction) -> Result<(), Rejection> {
        self.node.mempool.insert_one(transaction.clone())
    }
}

#[test]
fn a_rotation_whose_signature_has_expired_by_the_time_of_the_block_is_not_proposed() {
    let mut primary = Primary::new();
    let signed = now();
    let expiring = sent(1, 0, rotation(0, signed));
    let payment = ordinary(2, 0);
    primary.insert(&expiring).unwrap();
    primary.insert(&payment).unwrap();
    SimulatedClock::current().advance(PRESENCE_MS as i64);
    assert_eq!(primary.propose(TimestampMs(signed.0 + PRESENCE_MS + 1)), [payment]);
}

#[test]
fn a_governance_proposal_that_expires_below_the_height_of_the_block_is_not_proposed() {
    let mut primary = Primary::new();
    let body = TransactionBody { valid_until: Height(1), ..body(1, 0, name_admin(id(9), now())) };
    primary.insert(&Transaction::sign(body, CHAIN, &[&key(1)]).unwrap()).unwrap();
    let request = primary.node.request(now());
    let mempool = &primary.node.mempool;
    let next = |height| {
        mempool.next_decision(BatchRequest { height: Height(height), ..request }, &mempool.tip, now())
    };
    assert!(next(1).is_some() && next(2).is_none());
}

#[test]
fn governance_proposals_and_other_transactions_take_turns() {
    let mut primary = Primary::new();
    let start = now().0;
    // Each set of approvals is dated after the block that applies the one before it.
    for account in 1..=3 {
        let signed = TimestampMs(start + 10 * u64::from(account));
        primary.insert(&sent(account, 0, name_admin(id(account), signed))).unwrap();
    }
    primary.insert(&ordinary(9, 0)).unwrap();
    let mut senders = |clock| primary.propose(TimestampMs(start + clock))[0].body().account;
    assert_eq!([10, 20, 21, 30].map(&mut senders), [1, 9, 2, 3].map(id));
}

#[test]
fn a_flood_of_rotations_takes_few_places_and_leaves_room_for_other_proposals() {
    let mut primary = Primary::new();
    let mut flood = |nonce: u64, accounts: std::ops::Range<u8>| {
        let insert = |account: u8| primary.insert(&sent(account, nonce, rotation(account.into(), now())));
        accounts.map(insert).take_while(|verdict| *verdict != Err(Rejection::PoolFull)).count()
    };
    assert_eq!((flood(5, 1..10), flood(0, 10..20)), (COPIES_MAX, COPIES_MAX));
    assert_eq!(primary.insert(&sent(20, 0, name_admin(id(9), now()))), Ok(()));
    SimulatedClock::current().advance(2 * PRESENCE_MS as i64);
    assert_eq!(primary.insert(&sent(19, 0, rotation(0, now()))), Ok(()), "an expired copy gives way");
    assert_eq!(primary.propose(now())[0].body().account, id(20));
}

#[test]
fn approvals_that_are_dated_ahead_wait_for_their_time_and_apply_once() {
    let mut primary = Primary::new();
    let signed = TimestampMs(now().0 + 30_000);
    let naming = name_admin(id(9), signed);
    primary.insert(&sent(1, 0, naming.clone())).unwrap();
    assert!(!primary.node.mempool.waiting().any && primary.node.mempool.early_since.is_some());
    assert_eq!(primary.propose(TimestampMs(signed.0 - 1)), []);
    assert_eq!(primary.propose(signed).len(), 1);
    let again = primary.insert(&sent(1, 1, naming));
    assert!(matches!(again, Err(Rejection::Undecided(ProposalError::Time { .. }))), "{again:?}");
}

#[test]
fn no_primary_is_suspected_for_a_rotation_that_is_about_to_expire() {
    let mut primary = Primary::new();
    let signed = now();
    primary.insert(&sent(1, 0, rotation(0, signed))).unwrap();
    assert!(primary.node.mempool.waiting().oldest.is_some());
    SimulatedClock::current().advance(PRESENCE_MS as i64 - 9_000);
    assert!(primary.node.mempool.waiting().oldest.is_none());
    SimulatedClock::current().advance(9_001);
    assert!(!primary.node.mempool.waiting().any);
}

#[test]
fn copies_with_approvals_that_are_dated_ahead_give_way() {
    let mut primary = Primary::new();
    let later = TimestampMs(now().0 + 50_000);
    for account in (1..).take(COPIES_MAX) {
        primary.insert(&sent(account, 0, name_admin(id(9), later))).unwrap();
    }
    assert_eq!(primary.insert(&sent(19, 0, name_admin(id(9), later))), Err(Rejection::PoolFull));
    assert_eq!(primary.insert(&sent(20, 0, name_admin(id(9), now()))), Ok(()));
}

#[test]
fn parameters_that_could_not_be_changed_back_are_rejected() {
    let parameters = Box::new(Parameters { account_work_per_second: 0, ..Parameters::default() });
    let approvals = approvals(GovernanceProposal::Parameters(&parameters, 2), now());
    let verdict =
        Primary::new().insert(&sent(1, 0, Instruction::SetParameters { parameters, rules: 2, approvals }));
    assert!(matches!(verdict, Err(Rejection::Undecided(ProposalError::Parameter(_)))), "{verdict:?}");
}

/// A block executor with a validity rule that the mempool does not know.
#[derive(Debug)]
struct Bans(TransactionId);

impl BlockExecutor for Bans {
    fn validate(
        &self,
        _: &ParentState<'_>,
        _: &Parent,
        block: &Block,
        _: &dyn Fn(TransactionId) -> bool,
    ) -> Result<(), BlockError> {
        match block.transactions.iter().any(|transaction| transaction.id() == self.0) {
            true => Err(BlockError::Transaction { id: self.0, error: InvalidTransaction::Signature }),
            false => Ok(()),
        }
    }

    fn execute(&self, state: &ParentState<'_>, block: &Block) -> Result<Executed, StateError> {
        NativeExecutor.execute(state, block)
    }
}

#[test]
fn a_transaction_that_a_custom_executor_rejects_is_left_out() {
    let all = [1, 2, 3].map(|account| ordinary(account, 0));
    let mut primary = Primary::with(Arc::new(Bans(all[1].id())));
    all.iter().for_each(|transaction| primary.insert(transaction).unwrap());
    assert_eq!([primary.propose(now()), primary.propose(now())].concat(), [all[0].clone(), all[2].clone()]);
}
