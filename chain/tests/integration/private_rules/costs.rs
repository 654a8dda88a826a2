//! Tests of the cost in work units, storage quotas, signature limit and activation of the instructions for
//! private data (P12).

use crate::private_rules::chain::{Chain, account, organisation, vault_key};
use crate::private_rules::steps::{
    Put, chain_with, chain_with_collection, id_of, set_collection, set_vaults, terms,
};
use quorate_chain::{excess, execute_block};
use quorate_types::codec::{List, encode};
use quorate_types::execution::InvalidTransaction;
use quorate_types::private::Terms;
use quorate_types::receipt::ExecutionError::StateQuota;
use quorate_types::rules::{ProtocolVersion, TRANSACTION_WORK_MAX, instruction_work};
use quorate_types::state::{Account, AccountKey, StateError, StateKey, StateReader, StateValue};
use quorate_types::{CollectionId, Instruction, PublicKey, Step};

/// Returns a test chain and one valid private data instruction of each kind, in an order in which they
/// succeed.
fn all_steps() -> (Chain, [Step; 5]) {
    let (chain, id) = chain_with_collection();
    let put = Put::new(id, 1);
    let steps = [
        set_vaults(3, 2, &[]).into(),
        put.step(),
        Instruction::RequirePrivate { collection: id, commitment: put.commitment() }.into(),
        put.erase(&[0, 1, 2]).into(),
        set_collection(id, &terms(2, 0..4), 0..4).into(),
    ];
    (chain, steps)
}

fn bytes_of(chain: &Chain, key: &StateKey) -> u64 {
    encode(&(key, &chain.entries[key])).len() as u64
}

fn paid(chain: &Chain) -> [u64; 2] {
    [0, 1].map(|index| chain.account(index).quota.state_bytes)
}

#[test]
fn p12_a_step_costs_40_units_and_60_for_each_signature() {
    let (mut chain, steps) = all_steps();
    assert_eq!(steps.each_ref().map(|step| instruction_work(&step.instruction)), [100, 160, 3, 220, 280]);
    let mut charged = Vec::new();
    for step in steps {
        let before = chain.account(0).quota.spent;
        chain.run(step).unwrap();
        charged.push((chain.account(0).quota.spent - before) / 1_000);
    }
    let base = charged[2] - 3;
    assert_eq!(charged, [100, 160, 3, 220, 280].map(|work| base + work));
}

#[test]
fn p12_the_actor_pays_for_new_entries_and_new_terms_refund_the_previous_payer() {
    let mut chain = Chain::new();
    let first = terms(1, 0..3);
    let id = id_of(&first);
    for index in 0..2 {
        chain.run(set_vaults(index, 1, &[vault_key(index).public()])).unwrap();
    }
    assert_eq!(paid(&chain), [0, 0], "descriptors are free");
    chain.run(set_collection(id, &first, 0..3).by(account(1))).unwrap();
    let head = bytes_of(&chain, &StateKey::CollectionHead(id));
    assert_eq!(paid(&chain), [0, bytes_of(&chain, &StateKey::Collection(id)) + head]);
    chain.run(set_collection(id, &terms(2, 0..2), 0..2)).unwrap();
    let entry = bytes_of(&chain, &StateKey::Collection(id));
    assert_eq!(paid(&chain), [entry, head]);

    let old = Put { version: 2, actor: account(1), ..Put::new(id, 1) };
    chain.run(old.step()).unwrap();
    let record = bytes_of(&chain, &StateKey::PrivateRecord(id, old.commitment()));
    assert_eq!(paid(&chain), [entry, head + record]);
    chain.run(Put { version: 2, ..Put::new(id, 2) }.replacing(old).step()).unwrap();
    chain.run(old.erase(&[0, 1])).unwrap();
    assert_eq!(paid(&chain), [entry + record, head + record], "replacing and erasing refund nothing");
}

#[test]
fn p12_a_full_quota_blocks_records_but_not_erasures_descriptors_or_terms_of_the_same_size() {
    let (mut chain, id) = chain_with_collection();
    let put = Put::new(id, 1);
    chain.parameters.account_state_bytes_max = paid(&chain)[0] + 65 + 122 - 1;
    assert_eq!(chain.run(put.step()), Err(StateQuota));
    chain.parameters.account_state_bytes_max += 1;
    chain.run(put.step()).unwrap();
    chain.run(put.erase(&[0, 1])).unwrap();
    chain.run(set_vaults(5, 1, &[vault_key(5).public()])).unwrap();
    chain.run(set_collection(id, &terms(2, 0..3), 0..3)).unwrap();
    assert_eq!(chain.run(set_collection(id, &terms(3, 0..4), 0..4)), Err(StateQuota));
}

#[test]
fn a_transaction_carries_at_most_128_signatures_in_its_steps() {
    let (mut chain, id) = chain_with(16, &terms(1, 0..16));
    let everybody = Vec::from_iter(0..16);
    let steps: Vec<_> = (0..8).map(|digest| Put::new(id, digest).signed_by(&everybody)).collect();
    let error = chain.transaction([steps.clone(), vec![set_vaults(0, 2, &[]).into()]].concat()).unwrap_err();
    assert!(error.0.contains("129 signatures"), "{error}");
    assert!(
        ProtocolVersion::of(3).unwrap().work(&chain.transaction(steps.clone()).unwrap())
            <= TRANSACTION_WORK_MAX
    );
    assert_eq!(chain.run_all(steps).unwrap().len(), 8);
}

/// The estimate of the bytes that a private data instruction writes must hold even if small instructions
/// change the largest possible entries. [`Chain::run_all`] compares it with what is written.
#[test]
fn the_estimate_of_written_bytes_covers_large_payers_and_many_steps() {
    let first = Terms { copies: 1, erasers: 1, ..terms(1, [0]) };
    let (mut chain, id) = chain_with(1, &first);
    for index in 0..2 {
        let keys = (1..16).map(|other| vault_key(other).public()).chain([PublicKey(account(index).0)]);
        let mut keys: Vec<_> = keys.map(|key| AccountKey { key, weight: 1 }).collect();
        keys.sort_by_key(|one| one.key);
        let keys = List::new(keys).unwrap();
        let organisation = Some(organisation(index));
        chain.set_account(index, Account { keys, threshold: 1, organisation, ..chain.account(index) });
    }
    let puts: Vec<_> = (0..64).map(|digest| Put::new(id, digest)).collect();
    chain.run_all(puts.iter().map(|put| put.signed_by(&[0])).collect()).unwrap();
    let replace =
        |(digest, old): (u8, &Put)| Put { actor: account(1), ..Put::new(id, digest) }.replacing(*old);
    chain.run_all((64..).zip(&puts).map(|pair| replace(pair).signed_by(&[0])).collect()).unwrap();
    chain.run_all(puts.iter().map(|put| put.erase(&[0]).into()).collect()).unwrap();
    let step = set_collection(id, &Terms { version: 2, ..first }, [0]).by(account(1));
    let transaction = chain.transaction(vec![step.clone()]).unwrap();
    assert!(excess(&chain, &transaction, u64::MAX).unwrap() < 16 * 1024);
    chain.run(step).unwrap();
}

#[test]
fn protocol_version_2_rejects_all_five_steps() {
    let (mut chain, steps) = all_steps();
    chain.set_protocol_version(2);
    for step in steps {
        let block = chain.block(chain.transaction(vec![step]).unwrap());
        let error = chain.validate(&block).unwrap_err().to_string();
        assert!(error.contains(&InvalidTransaction::NotYet { rules: 2 }.to_string()), "{error}");
    }
}

/// Execution of an instruction that carries signatures must abort if the state has no chain id, because its
/// receipt would differ from that of the other validators.
#[test]
fn a_state_without_a_chain_id_cannot_execute_a_signed_step() {
    struct Anonymous(Chain);
    impl StateReader for Anonymous {
        fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
            self.0.get(key)
        }
    }
    let (chain, steps) = all_steps();
    let state = Anonymous(chain.clone());
    let executes = |step| {
        execute_block(&state, &chain.parameters, &chain.block(chain.transaction(vec![step]).unwrap())).is_ok()
    };
    assert_eq!(steps.map(executes), [false, false, true, false, false]);
    assert!(executes(Put::new(CollectionId([1; 32]), 1).step()), "the step fails before a signature matters");
}
