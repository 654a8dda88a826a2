//! A contract that executes its call data as a script, so that one contract can play any attack.

use crate::bytecode::*;
use quorate_types::{Address, Word};

/// One action of a script that the puppet test contract executes. Its number selects a handler in that
/// contract's code.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Action {
    Call = 1,
    /// A call whose first argument is replaced with the script's caller, which may be a contract under construction.
    CallAboutCaller,
    DelegateCall,
    StaticCall,
    /// Runs the payload as init code with `CREATE2`, and the target as the salt.
    Create,
    Stop,
    Revert,
    Halt,
    SelfDestruct,
}

/// The distance between the action handlers in the puppet test contract's bytecode, in bytes.
const HANDLER: usize = 48;

impl Action {
    /// Encodes the action. A failed call does not end the script.
    pub(crate) fn with(self, target: Address, value: u128, payload: &[u8]) -> Vec<u8> {
        let head = [
            Word::from(self as u128 * HANDLER as u128),
            target.into(),
            value.into(),
            (payload.len() as u128).into(),
        ];
        [&head.map(|word| word.0).concat(), payload].concat()
    }

    pub(crate) fn alone(self) -> Vec<u8> {
        self.with(Address::default(), 0, &[])
    }
}

/// Returns the bytecode of a contract that executes its call data as a script of actions. An action's handler
/// finds the action's offset and the payload's length on the stack, and the payload in memory.
pub(crate) fn puppet() -> Vec<u8> {
    let field = |dup: u8, offset: u8| [dup, PUSH1, offset, ADD, CALLDATALOAD];
    let copy = [DUP1, DUP3, PUSH1, 128, ADD, PUSH0, CALLDATACOPY];
    let dispatch = [&[PUSH0, JUMPDEST][..], &field(DUP1, 96), &copy, &[DUP2, CALLDATALOAD, JUMP]].concat();
    let next = [POP, ADD, PUSH1, 128, ADD, PUSH1, 1, JUMP];
    // A callee gets half of the gas, so that the script survives its halt.
    let call = |fields: &[u8], opcode| {
        [&[PUSH0, PUSH0, DUP3, PUSH0], fields, &[GAS, PUSH1, 1, SHR, opcode], &next].concat()
    };
    let with_value = call(&[field(DUP6, 64), field(DUP7, 32)].concat(), CALL);
    let handlers = [
        with_value.clone(),
        [&[CALLER, PUSH1, 4, MSTORE][..], &with_value].concat(),
        call(&field(DUP6, 32), DELEGATECALL),
        call(&field(DUP6, 32), STATICCALL),
        [&field(DUP2, 32)[..], &[DUP2, PUSH0], &field(DUP5, 64), &[CREATE2], &next].concat(),
        vec![STOP],
        vec![PUSH0, PUSH0, REVERT],
        vec![INVALID],
        [&field(DUP2, 32)[..], &[SELFDESTRUCT]].concat(),
    ];
    let mut code = dispatch;
    for (number, handler) in (1..).zip(handlers) {
        code.resize(number * HANDLER, INVALID);
        code.extend([JUMPDEST].into_iter().chain(handler));
    }
    code
}

/// Returns init code that runs a script as the new contract, which then has no code.
pub(crate) fn constructor(puppet: Address, script: &[u8]) -> Vec<u8> {
    let [high, low] = u16::try_from(script.len()).unwrap().to_be_bytes();
    let copy = [PUSH2, high, low, DUP1, PUSH1, 36, PUSH0, CODECOPY, PUSH0, PUSH0, DUP3, PUSH0, PUSH20];
    [&copy[..], &puppet.0, &[GAS, DELEGATECALL, STOP], script].concat()
}
