//! Tests of the EVM call traces and opcode logs of transactions that are executed again (C33).

use crate::bytecode::*;
use crate::puppet::*;
use crate::token::*;
use crate::world::*;
use quorate_evm::{OpcodeLog, OpcodeOptions, TraceError};
use quorate_types::contracts::{FrameKind, TRANSACTION_GAS_MAX};
use serde_json::{Value, json};

#[test]
fn a_transaction_is_traced_on_the_state_that_earlier_ones_left() {
    let mut world = World::new();
    let token = Token::new(&mut world, "EUR");
    let contract = world.deploy(&puppet());
    let script = [
        Action::Call.with(token.address, 0, &transfer(wallet(2), 5)),
        Action::DelegateCall.with(contract, 0, &Action::Halt.alone()),
        Action::Call.with(token.address, 1, &[]),
        Action::SelfDestruct.with(wallet(2), 0, &[]),
    ];
    let funds = world.native(ISSUER, vec![token.pay(contract.account(), 5)]);
    let transactions = vec![funds, world.ethereum(1, Some(contract), 3, GAS_LIMIT, &script.concat())];
    let traces = world.executor.trace_block(&world, &world.block(transactions.clone()), 1..2, None).unwrap();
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
        world.executor.trace_block(&world, &block, 0..1, None)
    };
    assert_eq!(trace(7).unwrap()[0].steps[0].len(), 8);
    assert!(matches!(trace(8), Err(TraceError::TooLarge)));
}

/// Commits a call of new code, and returns its opcode log. Logging must change neither the receipt nor the frames.
fn opcode_log(world: &mut World, code: &[u8], options: OpcodeOptions) -> OpcodeLog {
    let contract = world.deploy(code);
    let transactions = vec![world.ethereum(1, Some(contract), 0, GAS_LIMIT, &[])];
    let block = world.block(transactions.clone());
    let plain = world.executor.trace_block(&*world, &block, 0..1, None).unwrap().remove(0);
    let logged = world.executor.trace_block(&*world, &block, 0..1, Some(options)).unwrap().remove(0);
    assert_eq!((plain.steps, plain.opcodes), (logged.steps, OpcodeLog::default()));
    assert_eq!(logged.receipt, world.commit(transactions)[0]);
    logged.opcodes
}

fn struct_logs(log: &OpcodeLog) -> Vec<Value> {
    serde_json::from_str(&format!("[{}]", log.entries)).unwrap()
}

fn hex_word(number: u8) -> String {
    format!("{number:#066x}")
}

#[test]
fn an_opcode_log_follows_calls_and_shows_storage_and_exceptions() {
    let mut world = World::new();
    let callee = world.deploy(&[PUSH1, 7, PUSH1, 1, SSTORE, PUSH1, 2, SLOAD, 0x0c]);
    let logs = struct_logs(&opcode_log(&mut world, &call(CALL, callee, 0), OpcodeOptions::default()));
    let first =
        json!({ "pc": 0, "op": "PUSH0", "gas": GAS_LIMIT - 21_000, "gasCost": 2, "depth": 1, "stack": [] });
    assert_eq!((logs.len(), &logs[0]), (15, &first));
    // A call costs the access to its cold target, and the gas that it passes on.
    let gas = logs[8]["gas"].as_u64().unwrap();
    assert_eq!((&logs[7]["op"], &logs[7]["gasCost"]), (&json!("CALL"), &json!(2_600 + gas)));
    let [one, two, seven, zero] = [1, 2, 7, 0].map(hex_word);
    let stored = json!({
        "pc": 4, "op": "SSTORE", "gas": gas - 6, "gasCost": 22_100, "depth": 2, "stack": ["0x7", "0x1"],
        "storage": { one.as_str(): seven },
    });
    assert_eq!(logs[10], stored);
    assert_eq!(logs[12]["storage"], json!({ one.as_str(): seven, two.as_str(): zero }));
    let halted = json!({
        "pc": 8, "op": "opcode 0xc not defined", "gas": gas - 24_209, "gasCost": 0, "depth": 2, "stack": ["0x0"],
        "error": "invalid opcode",
    });
    assert_eq!(logs[13], halted);
    assert_eq!((&logs[14]["depth"], &logs[14]["stack"]), (&json!(1), &json!(["0x0"])));
}

#[test]
fn an_opcode_log_counts_refunds_and_creations_like_geth() {
    let mut world = World::new();
    let clear = [PUSH1, 7, PUSH0, SSTORE, PUSH0, PUSH0, SSTORE];
    let init = [&clear[..], &[PUSH0, PUSH0, REVERT]].concat();
    let code = [clear.to_vec(), create(&init, 0)].concat();
    let logs = struct_logs(&opcode_log(&mut world, &code, OpcodeOptions::default()));
    let find = |op: &str| logs.iter().find(|entry| entry["op"] == op).unwrap();
    assert_eq!(find("CREATE")["gasCost"], 32_002);
    let refunds = ["SSTORE", "CREATE", "REVERT", "STOP"].map(|op| find(op)["refund"].as_u64());
    assert_eq!(refunds, [None, Some(19_900), Some(39_800), Some(19_900)]);
    assert!(logs.iter().all(|entry| entry.get("error").is_none()));
}

#[test]
fn options_select_the_fields_and_the_length_of_an_opcode_log() {
    let mut world = World::new();
    let callee = world.deploy(&[PUSH1, 1, PUSH0, RETURN]);
    let code = [call(CALL, callee, 0), vec![PUSH0, MSTORE, PUSH0, SLOAD]].concat();
    let mut options = OpcodeOptions {
        disable_stack: true,
        disable_storage: true,
        enable_memory: true,
        enable_return_data: true,
        ..OpcodeOptions::default()
    };
    let complete = opcode_log(&mut world, &code, options);
    let logs = struct_logs(&complete);
    let loaded = json!({
        "pc": 75, "op": "SLOAD", "gas": logs[14]["gas"], "gasCost": 2_100, "depth": 1,
        "memory": [hex_word(1)], "returnData": "0x00",
    });
    assert_eq!((&logs[14], complete.is_truncated), (&loaded, false));
    options.limit = 1;
    let cut = opcode_log(&mut world, &code, options);
    assert_eq!((&struct_logs(&cut)[..], cut.is_truncated), (&logs[..1], true));
}

#[test]
fn the_opcode_logs_of_a_block_share_one_size_limit() {
    let mut world = World::new();
    // Each of the last four entries shows a megabyte of memory, which takes 2.2 MiB of JSON.
    let contract = world.deploy(&[push(1 << 20), vec![MLOAD, JUMPDEST, JUMPDEST, JUMPDEST]].concat());
    let block =
        world.block([1, 2].map(|seed| world.ethereum(seed, Some(contract), 0, 3_000_000, &[])).to_vec());
    let options = OpcodeOptions { enable_memory: true, ..OpcodeOptions::default() };
    let trace = |positions| world.executor.trace_block(&world, &block, positions, Some(options));
    let log = trace(1..2).unwrap().remove(0).opcodes;
    assert!(log.entries.len() > 8 << 20 && !log.is_truncated);
    assert!(matches!(trace(0..2), Err(TraceError::TooManyOpcodes)));
}
