//! Sends the same instruction for a native account, a wallet or a contract.

use super::verdict::verdict;
use crate::bytecode::*;
use crate::world::*;
use quorate_types::codec::List;
use quorate_types::contracts::account_address;
use quorate_types::crypto::{Domain, signed_bytes};
use quorate_types::receipt::Receipt;
use quorate_types::transaction::KeyWitness;
use quorate_types::*;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Party {
    /// The native account with this key seed.
    Native(u8),
    /// The wallet with this key seed, which sends its calls as Ethereum transactions.
    Wallet(u8),
    /// An address without a key. It can make calls if it has the code of [`relay`].
    At(Address),
}

pub(super) const CHAIN_ADMIN: Party = Party::Native(ADMIN);
/// The issuer of all assets, and their first office.
pub(super) const OFFICE: Party = Party::Native(crate::token::ISSUER);
pub(super) const ALICE: Party = Party::Wallet(1);
pub(super) const BOB: Party = Party::Wallet(2);
pub(super) const CAROL: Party = Party::Native(2);

impl Party {
    pub(super) fn id(self) -> AccountId {
        match self {
            Self::Native(seed) => id(seed),
            _ => self.address().account(),
        }
    }

    pub(super) fn address(self) -> Address {
        match self {
            Self::Native(seed) => account_address(id(seed)),
            Self::Wallet(seed) => wallet(seed),
            Self::At(address) => address,
        }
    }

    pub(super) fn word(self) -> Word {
        self.address().into()
    }

    pub(super) fn sign(self, message: &[u8]) -> KeyWitness {
        match self {
            Self::Native(seed) => {
                KeyWitness::Ed25519 { key: key(seed).public(), signature: key(seed).sign_bytes(message) }
            }
            Self::Wallet(seed) => KeyWitness::sign_secp256k1(&wallet_key(seed), message),
            Self::At(address) => panic!("{address} has no key"),
        }
    }
}

/// Returns the code of a contract that makes the call in its input. Unlike the puppet, it accepts payments and reverts with its
/// callee's error.
pub(super) fn relay() -> Vec<u8> {
    let accept = [CALLDATASIZE, PUSH1, 5, JUMPI, STOP, JUMPDEST];
    let copy = [PUSH0, PUSH0, PUSH1, 64, CALLDATASIZE, SUB, DUP1, PUSH1, 64, PUSH0, CALLDATACOPY];
    let call = [PUSH0, PUSH1, 32, CALLDATALOAD, PUSH0, CALLDATALOAD, GAS, CALL];
    let revert = [RETURNDATASIZE, PUSH0, PUSH0, RETURNDATACOPY, RETURNDATASIZE, PUSH0, REVERT];
    let end = accept.len() + copy.len() + call.len() + 3 + revert.len();
    [&accept[..], &copy, &call, &[PUSH1, end as u8, JUMPI], &revert, &[JUMPDEST]].concat()
}

/// Returns a step that lets a relay make a call, with the relay's own money.
pub(super) fn relayed(relay: Address, step: &Instruction) -> Instruction {
    let Instruction::CallContract { address, value, input, .. } = step else { panic!("{step:?} is no call") };
    call_step(relay, 0, &[&Word::from(*address).0[..], &Word::from(value.0).0, &input[..]].concat())
}

impl World {
    /// Returns a transaction that the first signer sends.
    pub(super) fn signed(&self, signers: &[Party], steps: Vec<Step>) -> Transaction {
        let mut body = self.body(signers[0].id(), vec![steps[0].instruction.clone()]);
        body.instructions = List::new(steps).unwrap();
        let message = signed_bytes(Domain::Transaction, CHAIN, &body);
        Transaction::with_witnesses(body, signers.iter().map(|signer| signer.sign(&message)).collect())
            .unwrap()
    }

    pub(super) fn transaction(&self, party: Party, step: Instruction) -> Transaction {
        match (party, &step) {
            (Party::At(relay), _) => self.transaction(ALICE, relayed(relay, &step)),
            (Party::Wallet(seed), Instruction::CallContract { address, value, gas, input }) => {
                self.ethereum(seed, Some(*address), value.0, *gas, input)
            }
            _ => self.signed(&[party], vec![step.into()]),
        }
    }

    pub(super) fn jointly(&mut self, signers: &[Party], steps: Vec<Step>) -> Receipt {
        self.commit(vec![self.signed(signers, steps)]).remove(0)
    }

    /// Commits a step in a block of its own.
    pub(super) fn act(&mut self, party: Party, step: Instruction) -> Receipt {
        self.commit(vec![self.transaction(party, step)]).remove(0)
    }

    /// Commits a step, and checks its [`verdict`].
    #[track_caller]
    pub(super) fn check(&mut self, party: Party, step: Instruction, expected: &str) -> Receipt {
        let receipt = self.act(party, step.clone());
        assert_eq!(verdict(&receipt), expected, "{party:?} sent {step:?}");
        receipt
    }

    #[track_caller]
    pub(super) fn ok(&mut self, party: Party, step: Instruction) -> Receipt {
        self.check(party, step, "ok")
    }
}
