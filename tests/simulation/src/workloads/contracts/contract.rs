//! The contract's code, and a model of its storage.
//!
//! A call with one word returns that slot. Any other call has the words `slot`, `precompile` and `reverts`, followed
//! by the precompile's input. It replaces the slot with the hash of its old value and the precompile's output. If
//! `reverts` is 1, it then reverts with that output. A slot therefore depends on every result and on their order.

use super::precompiles::{Example, words};
use crate::checks::chain::Chain;
use crate::world::timeline::{count, fail};
use quorate_rpc_types::block::Outcome;
use quorate_rpc_types::contract_calls::{contract_address, revert_data};
use quorate_types::contracts::EthereumTransaction;
use quorate_types::{Address, Height, Instruction, Word};

pub(super) const SLOTS: usize = 3;

#[rustfmt::skip]
pub(super) const INIT_CODE: &[u8] = &[
    0x60, 65, 0x80, 0x60, 9, 0x5f, 0x39, 0x5f, 0xf3,       // Deploy the 65 bytes after this line.
    0x36, 0x60, 32, 0x14, 0x60, 55, 0x57,                  // Jump to the last line if the call has one word.
    0x60, 96, 0x36, 0x03, 0x80, 0x60, 96, 0x5f, 0x37,      // Copy the input into memory.
    0x5f, 0x5f, 0x82, 0x5f, 0x60, 32, 0x35, 0x5a, 0xfa,    // Call the precompile.
    0x5f, 0x35, 0x54, 0x5f, 0x52,                          // Put the slot's value into memory,
    0x3d, 0x5f, 0x60, 32, 0x3e,                            // followed by the output.
    0x3d, 0x60, 32, 0x01, 0x5f, 0x20, 0x5f, 0x35, 0x55,    // Store the hash of both in the slot.
    0x60, 64, 0x35, 0x10, 0x60, 55, 0x57,                  // Jump if the call succeeded and `reverts` is 0.
    0x3d, 0x60, 32, 0xfd,                                  // Revert with the output.
    0x5b, 0x5f, 0x35, 0x54, 0x5f, 0x52, 0x60, 32, 0x5f, 0xf3, // Return the slot.
];

pub(super) fn address() -> Address {
    contract_address(INIT_CODE, Word::ZERO)
}

/// A call that writes a slot.
pub(super) struct Write {
    pub(super) slot: usize,
    pub(super) call: Example,
    pub(super) reverts: bool,
}

impl Write {
    pub(super) fn input(&self) -> Vec<u8> {
        [words(&[self.slot as u128, self.call.address, self.reverts.into()]), self.call.input.clone()]
            .concat()
    }
}

/// The slots after each block, starting with the genesis state.
pub(super) struct Storage(Vec<[Word; SLOTS]>);

impl Storage {
    /// Executes those of the writes that the chain has, and fails if a receipt has another outcome.
    pub(super) fn of(chain: &Chain, writes: &[Write]) -> Self {
        let mut slots = [Word::ZERO; SLOTS];
        let mut states = vec![slots];
        for block in &chain.blocks {
            for (transaction, committed) in block.transactions() {
                let input = transaction.instructions.iter().find_map(|step| input_of(&step.instruction));
                let Some(write) = writes.iter().find(|write| Some(&*write.input()) == input) else {
                    continue;
                };
                let output = &*write.call.output;
                let receipt = &committed.receipt;
                let expected =
                    if write.reverts { (Outcome::Failed, Some(output)) } else { (Outcome::Success, None) };
                if (receipt.status, revert_data(receipt)) != expected {
                    let precompile = write.call.address;
                    fail(
                        "wrong-execution",
                        format_args!("precompile {precompile:#x} gave {committed:?}, not {expected:?}"),
                    );
                }
                if !write.reverts {
                    slots[write.slot] = Word::keccak(&[&slots[write.slot].0, output].concat());
                }
                count(format_args!("contract: precompile {:#05x}", write.call.address));
                count(format_args!("contract: {:?}", receipt.status));
            }
            states.push(slots);
        }
        Self(states)
    }

    pub(super) fn value(&self, height: Height, slot: usize) -> Option<Word> {
        Some(self.0.get(usize::try_from(height.0).ok()?)?[slot])
    }
}

/// Returns the input with which an instruction calls the contract.
fn input_of(instruction: &Instruction) -> Option<&[u8]> {
    match instruction {
        Instruction::CallContract { address: to, input, .. } if *to == address() => Some(input),
        Instruction::Ethereum { raw, .. } => EthereumTransaction::decode(raw)
            .ok()
            .filter(|call| call.to == Some(address()))
            .map(|call| call.input),
        _ => None,
    }
}
