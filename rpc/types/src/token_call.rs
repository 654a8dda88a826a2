//! Decodes the calls that move or approve ERC-20 tokens.

use quorate_types::{Address, Amount, Instruction, Word};

// The selectors of the ERC-20 functions.
const TRANSFER: [u8; 4] = [0xa9, 0x05, 0x9c, 0xbb];
const TRANSFER_FROM: [u8; 4] = [0x23, 0xb8, 0x72, 0xdd];
const APPROVE: [u8; 4] = [0x09, 0x5e, 0xa7, 0xb3];
const INCREASE_ALLOWANCE: [u8; 4] = [0x39, 0x50, 0x93, 0x51];

pub(crate) enum Function {
    Transfer { to: Address },
    TransferFrom { from: Address, to: Address },
    Approve { spender: Address },
    IncreaseAllowance { spender: Address },
}

/// A call whose input is that of an ERC-20 function.
pub(crate) struct TokenCall {
    pub(crate) token: Address,
    pub(crate) function: Function,
    /// The amount, or `None` if it is at least 2^128 - 1, which is more than a token's supply in practice.
    pub(crate) amount: Option<Amount>,
}

impl TokenCall {
    /// Decodes a call. Bytes after the arguments are ignored, because contracts ignore them too.
    pub(crate) fn of(instruction: &Instruction) -> Option<Self> {
        let Instruction::CallContract { address, input, .. } = instruction else { return None };
        Self::decode(*address, input)
    }

    fn decode(token: Address, input: &[u8]) -> Option<Self> {
        let (selector, arguments) = input.split_first_chunk::<4>()?;
        let word = |index: usize| Some(Word(*arguments.get(32 * index..)?.first_chunk()?));
        let address = |index| word(index).map(Address::from_word);
        let (function, amount) = match *selector {
            TRANSFER => (Function::Transfer { to: address(0)? }, word(1)?),
            TRANSFER_FROM => (Function::TransferFrom { from: address(0)?, to: address(1)? }, word(2)?),
            APPROVE => (Function::Approve { spender: address(0)? }, word(1)?),
            INCREASE_ALLOWANCE => (Function::IncreaseAllowance { spender: address(0)? }, word(1)?),
            _ => return None,
        };
        let amount = amount.to_u128().filter(|units| *units < u128::MAX).map(Amount);
        Some(Self { token, function, amount })
    }
}

/// Returns the address that a call of ERC-20's `transfer` or `transferFrom` pays.
#[must_use]
pub fn token_recipient(instruction: &Instruction) -> Option<Address> {
    let Instruction::CallContract { address, input, .. } = instruction else { return None };
    recipient_in(*address, input)
}

/// Returns the address that a call of `token` pays, as [`token_recipient`] does.
#[must_use]
pub fn recipient_in(token: Address, input: &[u8]) -> Option<Address> {
    match TokenCall::decode(token, input)?.function {
        Function::Transfer { to } | Function::TransferFrom { to, .. } => Some(to),
        Function::Approve { .. } | Function::IncreaseAllowance { .. } => None,
    }
}
