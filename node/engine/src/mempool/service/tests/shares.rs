//! Tests that a node shares its blocks and its memory among the organisations in the ledger's state.

use super::*;
use crate::test_support::{CHAIN, readers};
use quorate_evm::EvmExecutor;
use quorate_ledger::{GenesisState, LedgerOptions};
use quorate_types::codec::{Bytes, List, Text};
use quorate_types::contracts::{ContractMode, ContractSettings, ContractsEntry, REGISTRY};
use quorate_types::decision::Approval;
use quorate_types::parameters::Parameters;
use quorate_types::registry::{RegistryCall, Setting};
use quorate_types::state::{Account, AccountStatus, Organisation, Roles, RulesEntry, StateKey, StateValue};
use quorate_types::validator::fixture::validator_set;
use quorate_types::{
    Address, Amount, AssetId, Instruction, OrganisationId, PublicKey, Rejection, Signature, TransactionBody,
    Word,
};
use std::ops::Range;

/// The admin of the first organisation, and the only accounts of the second and the third.
const ADMIN: u32 = 1;
const PAYER: u32 = 2;
const THIRD: u32 = 3;
/// The other accounts of the first organisation.
const FLOOD: Range<u32> = 1_000..4_000;

fn id(number: u32) -> AccountId {
    let mut id = [1; 32];
    id[..4].copy_from_slice(&number.to_be_bytes());
    AccountId(id)
}

/// Builds a transaction with a false signature, because the mempool verifies none.
fn sent(from: u32, nonce: u64, instruction: Instruction) -> Transaction {
    let body = TransactionBody::new(CHAIN, id(from), Nonce(nonce), vec![instruction]).unwrap();
    Transaction::with_signatures(body, vec![(PublicKey(id(from).0), Signature([3; 64]))]).unwrap()
}

fn call(from: u32, nonce: u64, gas: u64) -> Transaction {
    let address = Address([1; 20]);
    let value = Amount(0);
    sent(from, nonce, Instruction::CallContract { address, value, gas, input: Bytes::default() })
}

fn payment(from: u32, nonce: u64) -> Transaction {
    let amount = Amount(1);
    sent(
        from,
        nonce,
        Instruction::Transfer { to: id(THIRD), asset: AssetId::NATIVE, amount, memo: Bytes::default() },
    )
}

fn freeze(nonce: u64, account: u32) -> Transaction {
    sent(ADMIN, nonce, Instruction::SetAccountStatus { account: id(account), status: AccountStatus::Frozen })
}

/// Returns a state in which the given entries replace those of a chain with protocol version 3.
fn genesis(changes: Vec<(StateKey, StateValue)>) -> GenesisState {
    let organisation = |number: u32| OrganisationId([number as u8; 32]);
    let account = |number: u32| {
        let roles = if number == ADMIN { Roles::ALL } else { Roles::MEMBER };
        let organisation = Some(organisation(if FLOOD.contains(&number) { ADMIN } else { number }));
        // An organisation's admin can freeze only accounts that have sent a transaction.
        let nonce = Nonce(FLOOD.contains(&number).into());
        let account = Account { nonce, balance: Amount(1_000), ..Account::new(organisation, roles) };
        (StateKey::Account(id(number)), StateValue::Account(account))
    };
    let organisations = (ADMIN..=THIRD).map(|number| {
        let entry = Organisation::new(Text::new("member").unwrap());
        (StateKey::Organisation(organisation(number)), StateValue::Organisation(entry))
    });
    let contracts = ContractsEntry::new(ContractSettings::new(ContractMode::Open, 1), 0);
    let settings = [
        (StateKey::Rules, StateValue::Rules(RulesEntry { version: 3, decided: TimestampMs(1) })),
        (StateKey::Contracts, StateValue::Contracts(contracts)),
    ];
    let entries = (ADMIN..=THIRD).chain(FLOOD).map(account).chain(organisations).chain(settings);
    let kept = entries.filter(|(key, _)| changes.iter().all(|(changed, _)| changed != key));
    let entries = kept.chain(changes.clone()).collect();
    GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), Parameters::default(), entries)
}

struct Primary {
    node: Pipeline,
    _directory: tempfile::TempDir,
}

impl Primary {
    fn new() -> Self {
        Self::with(Vec::new())
    }

    fn with(changes: Vec<(StateKey, StateValue)>) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let options = LedgerOptions::default().with_executor(Arc::new(EvmExecutor::default()));
        let ledger = options.open(directory.path(), &genesis(changes)).unwrap().ledger;
        Self { node: Pipeline::new(ledger, readers()), _directory: directory }
    }

    /// Starts a primary whose mempool has a call of half a block from each account of the flood.
    fn flooded() -> Self {
        let mut primary = Self::new();
        FLOOD.for_each(|from| primary.insert(call(from, 1, 9_997_800)));
        primary
    }

    fn insert(&mut self, transaction: Transaction) {
        self.node.mempool.insert_one(transaction).unwrap();
    }

    fn submit(&mut self, transaction: Transaction) -> Result<(), Rejection> {
        let (client, mut verdict) = oneshot::channel();
        self.node.mempool.insert(vec![Insertion { transaction, client: Some(client) }]);
        verdict.try_recv().unwrap()
    }

    /// Proposes and commits a block. Asserts that a backup with the same mempool finds no sign of censorship.
    fn next_block(&mut self) -> Vec<Transaction> {
        let batch = self.node.batch(self.node.request(now()));
        let block = next_block(&self.node.executor.ledger, batch.clone());
        commit(&mut self.node.executor, block);
        self.node.mempool.catch_up();
        let mut inputs = std::iter::from_fn(|| self.node.core.try_recv().ok());
        assert!(!inputs.any(|input| matches!(input, Input::Room(_))));
        batch
    }
}

#[test]
fn r38_a_flood_from_3000_accounts_delays_no_payment_and_leaves_others_their_share_of_work() {
    let mut primary = Primary::flooded();
    (0..200).for_each(|nonce| primary.insert(call(THIRD, nonce, 2_000_000)));
    let rules = primary.node.mempool.tip.rules().unwrap();
    let mut all = Vec::new();
    for nonce in 0..4 {
        primary.insert(payment(PAYER, nonce));
        primary.insert(freeze(nonce, FLOOD.end - 1));
        let block = primary.next_block();
        assert!(block.contains(&payment(PAYER, nonce)) && block.contains(&freeze(nonce, FLOOD.end - 1)));
        all.extend(block);
        (0..4).for_each(|_| all.extend(primary.next_block()));
    }
    let total: u64 = all.iter().map(|one| rules.work(one)).sum();
    let third: u64 =
        all.iter().filter(|one| one.body().account == id(THIRD)).map(|one| rules.work(one)).sum();
    assert!((40..=60).contains(&(100 * third / total)), "{third} of {total}");
}

/// Selection passes over a limited number of transactions, and these would come first in every block.
#[test]
fn cheap_transactions_that_have_become_invalid_do_not_hide_the_others_of_their_organisation() {
    let mut primary = Primary::flooded();
    let frozen = FLOOD.end - 1_100..FLOOD.end;
    for from in frozen.clone() {
        primary.node.mempool.pool.remove(call(from, 1, 9_997_800).id());
        primary.insert(payment(from, 1));
    }
    let freezes = (0..).zip(frozen).map(|(nonce, account)| freeze(nonce, account)).collect();
    primary.node.commit(next_block(&primary.node.executor.ledger, freezes));
    let wanted = payment(ADMIN, 1_100);
    primary.insert(wanted.clone());
    assert_eq!([(); 2].map(|()| primary.next_block().contains(&wanted)), [false, true]);
}

#[test]
fn above_the_memory_budget_an_organisation_uses_up_only_its_own_allowance() {
    let mut primary = Primary::new();
    let above_budget = primary.node.mempool.above_budget();
    let value = |from, nonce| {
        let key = Bytes::new(vec![1]).unwrap();
        let value = Bytes::new(vec![2; 16_000]).unwrap();
        sent(from, nonce, Instruction::PutData { namespace: id(from), key, value })
    };
    above_budget.send_replace(true);
    for nonce in 1..=4 {
        assert!(primary.submit(value(FLOOD.start, 0)).is_err(), "a used nonce takes no allowance");
        assert_eq!(primary.submit(value(FLOOD.start, nonce)), Ok(()));
    }
    assert_eq!(primary.submit(value(FLOOD.start + 1, 1)), Err(Rejection::Busy));
    assert_eq!(primary.submit(value(FLOOD.start, 1)), Err(Rejection::Duplicate));
    let payments = (1..1_000).take_while(|nonce| primary.submit(payment(FLOOD.start + 2, *nonce)).is_ok());
    assert!((200..600).contains(&payments.count()));
    assert_eq!(
        primary.submit(payment(FLOOD.start + 6, 1)),
        Ok(()),
        "another payer's first one has a reserve"
    );
    // Only the first freeze could use that reserve.
    for nonce in 0..3 {
        assert_eq!(primary.submit(freeze(nonce, FLOOD.start)), Ok(()));
    }
    assert_eq!([value(THIRD, 0), payment(PAYER, 0)].map(|other| primary.submit(other)), [Ok(()), Ok(())]);
    let from_peer = value(FLOOD.start + 3, 1);
    primary.node.mempool.insert(vec![Insertion { transaction: from_peer.clone(), client: None }]);
    assert!(primary.node.mempool.pool.contains(from_peer.id()));
    for (is_above_budget, from, accepted) in [(true, FLOOD.start + 4, 4), (false, FLOOD.start + 5, 9)] {
        above_budget.send_replace(is_above_budget);
        assert_eq!((1..10).filter(|nonce| primary.submit(value(from, *nonce)).is_ok()).count(), accepted);
    }
}

#[test]
fn v7_an_independent_admin_has_neither_its_organisations_share_nor_priority() {
    let setting = Word(*b"explicit_consent\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0");
    let primary = Primary::with(vec![
        (StateKey::Rules, StateValue::Rules(RulesEntry { version: 4, decided: TimestampMs(1) })),
        (StateKey::Slot(REGISTRY, setting), StateValue::Slot(1.into(), REGISTRY.account())),
    ]);
    let claim = super::super::block_space::claim(&primary.node.mempool.tip, &freeze(0, THIRD)).unwrap();
    assert_eq!((claim.organisation(), claim.is_freeze()), (None, false));
}

/// Only execution checks a setting's approvals, so its transaction must have no priority. Its sender's share is enough.
#[test]
fn v6_the_largest_setting_passes_a_flood_without_priority() {
    let approval = |validator| Approval {
        seat: quorate_types::ValidatorIndex(validator),
        time_ms: TimestampMs(2),
        signature: Signature([3; 64]),
    };
    let approvals = List::new((0..128).map(approval).collect()).unwrap();
    let call = RegistryCall::SetSetting(Setting::ExplicitConsent(true), approvals);
    let setting = |from, nonce| sent(from, nonce, call.instruction());
    let mut primary = Primary::flooded();
    primary.node.mempool.above_budget().send_replace(true);
    let rejection = (0..20).find_map(|nonce| primary.submit(setting(ADMIN, nonce)).err());
    assert_eq!(
        rejection,
        Some(Rejection::Busy),
        "forged approvals use up only their organisation's allowance"
    );
    assert_eq!(primary.submit(setting(PAYER, 0)), Ok(()));
    let block = primary.next_block();
    assert!(block.contains(&setting(PAYER, 0)), "another organisation has its own share");
    assert!(block.contains(&setting(ADMIN, 0)), "so has a payer in the flood's organisation");
}

#[test]
fn r41_a_valid_transaction_is_overdue_even_if_the_write_throttle_holds_it_back() {
    let mut primary = Primary::new();
    let held = call(THIRD, 0, 9_000_000);
    let frozen = payment(FLOOD.start, 1);
    primary.insert(frozen);
    primary.node.commit(next_block(&primary.node.executor.ledger, vec![freeze(0, FLOOD.start)]));
    let mempool = &mut primary.node.mempool;
    let began = jobs::mempool_time().0;
    assert_eq!(mempool.overdue(TimestampMs(began + 10_000)), None, "an invalid one is not");
    mempool.insert_one(held.clone()).unwrap();
    let writes = next_block(&primary.node.executor.ledger, vec![call(PAYER, 0, 9_000_000); 4]);
    mempool.pace.committed(&writes, u64::from(u32::MAX));
    mempool.pool.defer(&[id(THIRD)]);
    assert_eq!(mempool.overdue(TimestampMs(jobs::mempool_time().0 + 20_000)), Some(held.id()));
}
