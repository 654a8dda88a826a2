//! Builds instructions. Calls are encoded from the Solidity sources, and not by the node's own encoders.

use super::parties::Party;
use crate::token::*;
use crate::world::*;
use quorate_types::contracts::{ESCROW, LinkKind, REGISTRY};
use quorate_types::state::{AccountStatus, Roles};
use quorate_types::transaction::signing_digest;
use quorate_types::*;

// The bits of the powers (V10).
pub(super) const APPROVE: u8 = 1;
pub(super) const PAUSE: u8 = 2;
pub(super) const FORCE: u8 = 4;
pub(super) const MINT: u8 = 8;
pub(super) const FREEZE: u8 = 16;
pub(super) const ALL_POWERS: u8 = 31;

pub(super) const PREIMAGE: Word = Word([7; 32]);

pub(super) fn word(number: impl Into<u128>) -> Word {
    Word::from(number.into())
}

/// Returns a word with a text that is followed by zeros.
pub(super) fn padded(text: &str) -> Word {
    let mut word = Word::ZERO;
    word.0[..text.len()].copy_from_slice(text.as_bytes());
    word
}

/// Encodes a call whose last argument has the type `bytes` or `string`.
pub(super) fn abi_with_tail(signature: &str, words: &[Word], tail: &[u8]) -> Vec<u8> {
    let offset_and_length = [32 * (words.len() + 1), tail.len()].map(|number| word(number as u64));
    let padding = vec![0; tail.len().next_multiple_of(32) - tail.len()];
    [abi(signature, &[words, &offset_and_length].concat()), tail.to_vec(), padding].concat()
}

pub(super) fn with_gas(mut step: Instruction, limit: u64) -> Instruction {
    let Instruction::CallContract { gas, .. } = &mut step else { panic!("{step:?} is no call") };
    *gas = limit;
    step
}

pub(super) fn input_of(step: &Instruction) -> Vec<u8> {
    let Instruction::CallContract { input, .. } = step else { panic!("{step:?} is no call") };
    input.to_vec()
}

pub(super) fn link(party: Party) -> Instruction {
    Instruction::LinkAddress { kind: LinkKind::Account, id: Digest(party.id().0) }
}

pub(super) fn register(party: Party, organisation: Option<OrganisationId>, roles: Roles) -> Instruction {
    Instruction::RegisterAccount { account: party.id(), organisation, roles }
}

pub(super) fn set_roles(party: Party, roles: Roles) -> Instruction {
    Instruction::SetAccountRoles { account: party.id(), roles }
}

pub(super) fn set_status(party: Party, status: AccountStatus) -> Instruction {
    Instruction::SetAccountStatus { account: party.id(), status }
}

/// Returns a step that changes nothing.
pub(super) fn idle() -> Instruction {
    Instruction::RequireHeightBelow { height: Height(u64::MAX) }
}

/// Returns a step that fails with `condition_height`.
pub(super) fn failing() -> Instruction {
    Instruction::RequireHeightBelow { height: Height(1) }
}

pub(super) fn call_registry(signature: &str, arguments: &[Word]) -> Instruction {
    call_step(REGISTRY, 0, &abi(signature, arguments))
}

impl Token {
    pub(super) fn call(self, signature: &str, arguments: &[Word]) -> Instruction {
        call_step(self.address, 0, &abi(signature, arguments))
    }

    pub(super) fn view(self, world: &World, signature: &str, arguments: &[Word]) -> Word {
        Word(self.read(world, signature, arguments).try_into().unwrap())
    }

    pub(super) fn control(self, powers: u8) -> Instruction {
        call_registry("controlAsset(address,uint8)", &[self.address.into(), word(powers)])
    }

    pub(super) fn transfer(self, to: Party, amount: u128) -> Instruction {
        call_step(self.address, 0, &transfer(to.address(), amount))
    }

    pub(super) fn transfer_from(self, from: Party, to: Party, amount: u128) -> Instruction {
        call_step(self.address, 0, &transfer_from(from.address(), to.address(), amount))
    }

    pub(super) fn allow(self, spender: Party, amount: u128) -> Instruction {
        call_step(self.address, 0, &approve(spender.address(), amount))
    }

    pub(super) fn mint(self, to: Party, amount: u128) -> Instruction {
        self.call("mint(address,uint256)", &[to.word(), amount.into()])
    }

    pub(super) fn mint_natively(self, to: AccountId, amount: u128) -> Instruction {
        Instruction::Mint { asset: self.id, to, amount: Amount(amount) }
    }

    pub(super) fn burn(self, amount: u128) -> Instruction {
        self.call("burn(uint256)", &[amount.into()])
    }

    pub(super) fn burn_natively(self, amount: u128) -> Instruction {
        Instruction::Burn { asset: self.id, amount: Amount(amount) }
    }

    pub(super) fn list(self, holder: Party, approved: bool) -> Instruction {
        self.call("setApproved(address,bool)", &[holder.word(), word(approved)])
    }

    pub(super) fn pause(self, paused: bool) -> Instruction {
        self.call(if paused { "pause()" } else { "unpause()" }, &[])
    }

    pub(super) fn force(self, from: Party, to: Party, amount: u128, reason: &str) -> Instruction {
        let signature = "forcedTransfer(address,address,uint256,string)";
        let words = [from.word(), to.word(), amount.into()];
        call_step(self.address, 0, &abi_with_tail(signature, &words, reason.as_bytes()))
    }

    pub(super) fn seize(self, hold: Word, to: Party, amount: u128) -> Instruction {
        let signature = "forcedTransferFromHold(bytes32,address,uint256,string)";
        call_step(self.address, 0, &abi_with_tail(signature, &[hold, to.word(), amount.into()], b"order"))
    }

    pub(super) fn delegate(self, delegate: Party, powers: u8, mint_limit: u128) -> Instruction {
        self.call("setDelegate(address,uint8,uint128)", &[delegate.word(), word(powers), mint_limit.into()])
    }

    pub(super) fn renounce(self, powers: u8) -> Instruction {
        self.call("renounce(uint8)", &[word(powers)])
    }

    pub(super) fn offer(self, successor: Party) -> Instruction {
        self.call("offerOffice(address)", &[successor.word()])
    }

    pub(super) fn accept(self) -> Instruction {
        self.call("acceptOffice()", &[])
    }
}

/// The terms of a hold.
#[derive(Clone, Copy)]
pub(super) struct Terms {
    /// The asset's address, or `None` for the native unit.
    pub(super) token: Option<Address>,
    pub(super) amount: u128,
    pub(super) beneficiary: Party,
    pub(super) deadline: u64,
    /// Whether [`PREIMAGE`] claims the hold.
    pub(super) has_digest: bool,
    pub(super) arbiter: Option<Party>,
    pub(super) salt: u8,
}

impl Terms {
    fn words(self) -> [Word; 7] {
        [
            self.token.unwrap_or_default().into(),
            self.amount.into(),
            self.beneficiary.word(),
            word(self.deadline),
            if self.has_digest { signing_digest(&PREIMAGE.0) } else { Word::ZERO },
            self.arbiter.map_or(Word::ZERO, Party::word),
            word(self.salt),
        ]
    }

    pub(super) fn id(self, payer: Party) -> Word {
        Word::keccak(&[&payer.word().0[..], self.words().map(|word| word.0).as_flattened()].concat())
    }

    pub(super) fn create(self) -> Instruction {
        let input = abi("createHold(address,uint128,address,uint64,bytes32,address,bytes32)", &self.words());
        call_step(ESCROW, if self.token.is_none() { self.amount } else { 0 }, &input)
    }
}

pub(super) fn claim(hold: Word, preimage: Word) -> Instruction {
    call_step(ESCROW, 0, &abi("claim(bytes32,bytes32)", &[hold, preimage]))
}

/// Returns a call of the escrow's function `release`, `refund`, `pay` or `forget`.
pub(super) fn escrow(function: &str, hold: Word) -> Instruction {
    call_step(ESCROW, 0, &abi(&format!("{function}(bytes32)"), &[hold]))
}
