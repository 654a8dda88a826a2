//! Tests of activating protocol version 3, which adds the EVM, and of the chain's setting that permits
//! contracts (C1 to C3, C9, C14).

use crate::bytecode::*;
use crate::world::*;
use quorate_chain::execute_block;
use quorate_types::codec::Bytes;
use quorate_types::contracts::*;
use quorate_types::decision::{GovernanceProposal, ProposalError};
use quorate_types::execution::InvalidTransaction;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::ExecutionError;
use quorate_types::state::{ContractReader, Roles, StateReader};
use quorate_types::transaction::KeyWitness;
use quorate_types::*;

pub(crate) fn upgrade(world: &World, parameters: Parameters, rules: u16, ahead_ms: u64) -> Transaction {
    let approvals = world.approvals(GovernanceProposal::Parameters(&parameters, rules), ahead_ms);
    world.native(1, vec![Instruction::SetParameters { parameters: Box::new(parameters), rules, approvals }])
}

/// Returns one transaction for each feature that protocol version 3 adds.
fn novelties(world: &World) -> Vec<Transaction> {
    let value = Bytes::new(vec![1; 16_000]).unwrap();
    let put = Instruction::PutData { namespace: id(1), key: Bytes::default(), value };
    let body = world.body(wallet(1).account(), vec![pay(id(1), 1)]);
    let message = crypto::signed_bytes(crypto::Domain::Transaction, CHAIN, &body);
    let settings = ContractSettings::new(ContractMode::Open, 1);
    let approvals = world.approvals(GovernanceProposal::Contracts(settings), 0);
    vec![
        world.native(1, vec![Instruction::RequireTimeBefore { time_ms: TimestampMs(1) }]),
        world.native(1, vec![Instruction::RequireTimeFrom { time_ms: TimestampMs(1) }]),
        world.native(1, vec![Instruction::LinkAddress { kind: LinkKind::Account, id: Digest(id(1).0) }]),
        world.native(1, vec![Instruction::SetContracts { settings, approvals }]),
        world.native(1, vec![call_step(MULTICALL3, 0, &[])]),
        world.native(1, vec![put; 3]),
        world.native(ADMIN, vec![Instruction::SetAccountRoles { account: id(1), roles: Roles::DEPLOYER }]),
        world.native(
            ADMIN,
            vec![Instruction::RegisterAccount { account: id(5), organisation: None, roles: Roles::DEPLOYER }],
        ),
        world.ethereum(1, Some(wallet(2)), 1, 21_000, &[]),
        Transaction::with_witnesses(body, vec![KeyWitness::sign_secp256k1(&wallet_key(1), &message)])
            .unwrap(),
    ]
}

#[test]
fn earlier_versions_reject_everything_that_version_3_adds() {
    for rules in [1, 2] {
        let mut world = World::at_version(rules, Parameters::default());
        for transaction in novelties(&world) {
            assert_eq!(transaction.readable_since(), 4);
            assert_eq!(world.rejection(vec![transaction]), InvalidTransaction::NotYet { rules });
        }
        let proposal = upgrade(&world, Parameters::default(), 3, 0);
        assert_eq!(proposal.readable_since(), 4);
        world.commit(vec![proposal]);
        world.set_mode(ContractMode::Open);
        for transaction in novelties(&world) {
            assert_eq!(world.validate(&world.block(vec![transaction])), Ok(()));
        }
    }
}

#[test]
fn version_3_makes_parameter_bounds_and_approval_times_consensus_rules() {
    let unsafe_parameters = Parameters { status_ms: 10, ..Parameters::default() };
    let old = World::at_version(2, Parameters::default());
    assert_eq!(old.validate(&old.block(vec![upgrade(&old, unsafe_parameters.clone(), 2, 5)])), Ok(()));
    let new = World::new();
    for world in [&old, &new] {
        let error = world.rejection(vec![upgrade(world, unsafe_parameters.clone(), 3, 0)]);
        assert!(matches!(error, InvalidTransaction::Undecided(ProposalError::Parameter(_))), "{error}");
    }
    let early = new.rejection(vec![upgrade(&new, Parameters::default(), 3, 1)]);
    assert!(matches!(early, InvalidTransaction::Undecided(ProposalError::Time { .. })), "{early}");
}

#[test]
fn contracts_run_only_while_enabled_and_keep_their_state() {
    let mut world = World::at_version(3, Parameters::default());
    assert_eq!(world.step(1, pay(MULTICALL3.account(), 7)), Ok(()));
    let disabled = InvalidTransaction::Contract(ContractRejection::Disabled);
    assert_eq!(world.rejection(vec![world.native(1, vec![call_step(MULTICALL3, 0, &[])])]), disabled);
    world.set_mode(ContractMode::Open);
    let installed = world.account(MULTICALL3.account());
    assert_eq!((installed.balance, installed.nonce, installed.roles), (Amount(7), Nonce(1), Roles::NONE));
    assert_eq!(
        world.step(1, call_step(CREATE2_FACTORY, 0, &[set(0, 0), deploying(&SETTER)].concat()[32..])),
        Ok(())
    );
    world.set_mode(ContractMode::Off);
    assert_eq!(world.rejection(vec![world.ethereum(1, None, 0, GAS_LIMIT, &[])]), disabled);
    world.set_mode(ContractMode::Open);
    assert_eq!(world.account(CREATE2_FACTORY.account()).nonce, Nonce(2), "it is not installed again");
    let block = world.block(vec![world.ethereum(1, None, 0, GAS_LIMIT, &[])]);
    assert!(execute_block(&world, &world.parameters().unwrap(), &block).is_err(), "no EVM gives no receipt");
}

#[test]
fn the_evm_chain_id_must_be_in_range_and_match() {
    let world = World::new();
    for (id, valid) in [(0, false), (EVM_CHAIN_ID_MAX, true), (EVM_CHAIN_ID_MAX + 1, false)] {
        let settings = ContractSettings::new(ContractMode::Open, id);
        let approvals = world.approvals(GovernanceProposal::Contracts(settings), 0);
        let block =
            world.block(vec![world.native(1, vec![Instruction::SetContracts { settings, approvals }])]);
        assert_eq!(world.validate(&block).is_ok(), valid, "{id}");
    }
    let raw = sign_ethereum_transaction(&wallet_key(1), 1, 0, 21_000, Some(wallet(2)), 1, &[]);
    let error = world.rejection(vec![Transaction::wrap_ethereum(CHAIN, wallet(1), &raw).unwrap()]);
    assert_eq!(error, ContractRejection::ChainId { expected: EVM_CHAIN, found: 1 }.into());
    assert!(!error.is_peer_fault());
}

#[test]
fn only_deployers_create_contracts_directly_or_through_the_factory() {
    let mut world = World::with(ContractMode::Deployers, Parameters::default());
    assert_eq!(outcome(&world.send(1, None, 0, &[])), Err(ExecutionError::NotPermitted));
    let grant =
        Instruction::SetAccountRoles { account: wallet(1).account(), roles: Roles::MEMBER | Roles::DEPLOYER };
    assert_eq!(world.step(2, grant.clone()), Err(ExecutionError::NotPermitted));
    assert_eq!(world.step(ADMIN, grant), Ok(()));
    assert_eq!(outcome(&world.send(2, Some(CREATE2_FACTORY), 0, &[0; 32])), Err(ExecutionError::Reverted));
    assert_eq!(outcome(&world.send(1, Some(CREATE2_FACTORY), 0, &[0; 32])), Ok(()));
    for (opcode, salt) in [(CALL, 1), (DELEGATECALL, 2), (CALLCODE, 3)] {
        let value = if opcode == DELEGATECALL { vec![] } else { vec![PUSH0] };
        let arguments = [vec![PUSH0, PUSH0, PUSH1, 32, PUSH0], value, push(CREATE2_FACTORY)].concat();
        let proxy = world.deploy(&[into_memory(&[salt]), arguments, vec![GAS, opcode], store(0)].concat());
        world.send(2, Some(proxy), 0, &[]);
        assert_eq!(world.slot(proxy, 0), Word::ZERO);
        world.send(1, Some(proxy), 0, &[]);
        assert_eq!(world.slot(proxy, 0), 1.into());
    }
    let factory = world.deploy(&[create(&[], 0), store(0)].concat());
    let receipt = world.send(2, Some(factory), 0, &[]);
    assert_eq!(receipt.events[0].new_contracts(), [Address::from_word(world.slot(factory, 0))]);
    assert!(world.code_hash(Address::from_word(world.slot(factory, 0))).unwrap().is_some());
}
