//! Tests of the EVM call traces of transactions that are executed again (C33).

use crate::bytecode::*;
use crate::puppet::*;
use crate::token::*;
use crate::world::*;
use quorate_evm::{FrameKind, TraceError};
use quorate_types::contracts::TRANSACTION_GAS_MAX;

#[test]
fn a_transaction_is_traced_on_the_state_that_earlier_ones_left() {
    let mut world = World::new();
    let (token, contract) = (Token::new(&mut world, "EUR"), world.deploy(&puppet()));
    let script = [
        Action::Call.with(token.address, 0, &transfer(wallet(2), 5)),
        Action::DelegateCall.with(contract, 0, &Action::Halt.alone()),
        Action::Call.with(token.address, 1, &[]),
        Action::SelfDestruct.with(wallet(2), 0, &[]),
    ];
    let funds = world.native(ISSUER, vec![token.pay(contract.account(), 5)]);
    let transactions = vec![funds, world.ethereum(1, Some(contract), 3, GAS_LIMIT, &script.concat())];
    let traces = world.executor.trace_block(&world, &world.block(transactions.clone()), 1..2).unwrap();
    let ([trace], receipts) = (&traces[..], world.commit(transactions)) else { panic!("{traces:?}") };
    assert_eq!(trace.receipt, receipts[1]);
    let frames = trace.steps[0]
        .iter()
        .map(|frame| (frame.depth, frame.kind, frame.error.as_deref(), frame.logs.len()));
    let expected = [
        (0, FrameKind::Call, None, 0),
        (1, FrameKind::Call, None, 1),
        (1, FrameKind::DelegateCall, Some("invalid opcode: INVALID"), 0),
        (1, FrameKind::Call, Some("execution reverted"), 0),
        (1, FrameKind::SelfDestruct, None, 0),
    ];
    assert_eq!(frames.collect::<Vec<_>>(), expected);
    assert_eq!((trace.steps[0][4].to, trace.steps[0][4].value), (Some(wallet(2)), 3.into()));
}

#[test]
fn a_trace_is_refused_before_it_takes_much_memory() {
    let mut world = World::new();
    let call = [vec![PUSH0, PUSH0], push(1 << 20), vec![PUSH0, CALLER, GAS, STATICCALL, POP]].concat();
    let mut trace = |calls| {
        let contract = world.deploy(&call.repeat(calls));
        let block = world.block(vec![world.ethereum(1, Some(contract), 0, TRANSACTION_GAS_MAX, &[])]);
        world.executor.trace_block(&world, &block, 0..1)
    };
    assert_eq!(trace(7).unwrap()[0].steps[0].len(), 8);
    assert!(matches!(trace(8), Err(TraceError::TooLarge)));
}
