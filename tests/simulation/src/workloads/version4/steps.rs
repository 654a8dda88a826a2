//! Turns the model's parties, assets and operations into accounts, ids and instructions.

use super::operation::{ASSETS, CONTRACT, ESCROW, HoldTerms, ISSUER, Kind, NATIVE_UNIT, Operation, Route};
use super::sender::account;
use crate::Result;
use quorate_rpc_types::contract_calls::contract_address;
use quorate_rpc_types::operations::Operation as Typed;
use quorate_types::codec::{Bytes, Text};
use quorate_types::contracts::{self, account_address, asset_address, encode_call};
use quorate_types::state::{AccountStatus, Hold, Powers, Roles, asset_id};
use quorate_types::{AccountId, Address, Amount, AssetId, Instruction, TimestampMs, Word};

/// The names of the parties that have keys.
pub(super) const NAMES: [&str; CONTRACT] = ["chain-admin", "issuer", "investor", "wallet-a", "wallet-b"];
pub(super) const SYMBOLS: [&str; ASSETS] = ["UNIT", "EUR", "BOND", "SHARE"];
pub(super) const GAS: u64 = 1_000_000;
const PREIMAGE: Word = Word([7; 32]);

/// The init code of the party that is a contract. Its input is an address, a value and the input for a call that it makes.
#[rustfmt::skip]
pub(super) const RELAY: &[u8] = &[
    0x60, 36, 0x80, 0x60, 9, 0x5f, 0x39, 0x5f, 0xf3,               // Deploy the 36 bytes after this line.
    0x36, 0x60, 5, 0x57, 0x00, 0x5b,                               // Accept a payment without input.
    0x5f, 0x5f, 0x60, 64, 0x36, 0x03, 0x80, 0x60, 64, 0x5f, 0x37,  // Copy the call's input into memory.
    0x5f, 0x60, 32, 0x35, 0x5f, 0x35, 0x5a, 0xf1,                  // Make the call.
    0x60, 35, 0x57,                                                // Jump to the end if it has succeeded.
    0x3d, 0x5f, 0x5f, 0x3e, 0x3d, 0x5f, 0xfd,                      // Revert with its error.
    0x5b,
];

pub(super) fn party(number: usize) -> AccountId {
    match number {
        CONTRACT => contract_address(RELAY, Word::ZERO).account(),
        ESCROW => contracts::ESCROW.account(),
        _ => account(NAMES[number]),
    }
}

pub(super) fn asset(number: usize) -> Result<AssetId> {
    Ok(if number == NATIVE_UNIT {
        AssetId::NATIVE
    } else {
        asset_id(party(ISSUER), &Text::new(SYMBOLS[number])?)
    })
}

pub(super) fn powers(bits: u8) -> Result<Powers> {
    Ok(Powers::from_bits(bits).ok_or("a power is unknown")?)
}

pub(super) fn transfer(asset: AssetId, to: AccountId, amount: u128) -> Instruction {
    Instruction::Transfer { to, asset, amount: Amount(amount), memo: Bytes::default() }
}

fn call(address: Address, value: Amount, input: Vec<u8>) -> Result<Instruction> {
    Ok(Instruction::CallContract { address, value, gas: GAS, input: Bytes::new(input)? })
}

/// Returns the call that the SDKs make for an operation. It has a fixed gas limit, because an estimate would hold back a failure.
pub(super) fn typed(operation: &Typed) -> Instruction {
    let mut instruction = operation.instruction();
    if let Instruction::CallContract { gas, .. } = &mut instruction {
        *gas = GAS;
    }
    instruction
}

/// Returns a step that lets the contract make a call, with the contract's own money.
pub(super) fn relayed(step: &Instruction) -> Result<Instruction> {
    let Instruction::CallContract { address, value, input, .. } = step else {
        return Err(format!("a contract cannot send {step:?}").into());
    };
    let input = [&Word::from(*address).0[..], &Word::from(value.0).0, &input[..]].concat();
    call(contract_address(RELAY, Word::ZERO), Amount(0), input)
}

fn creation(terms: HoldTerms) -> Result<Typed> {
    Ok(Typed::CreateHold {
        asset: asset(terms.asset)?,
        amount: Amount(terms.amount),
        beneficiary: party(terms.beneficiary),
        deadline_ms: TimestampMs(terms.deadline * 1_000),
        digest: terms.has_digest.then(|| Hold::digest_of(PREIMAGE)),
        arbiter: terms.arbiter.map(party),
        salt: None,
    })
}

pub(super) fn hold_id(terms: HoldTerms) -> Result<Word> {
    Ok(creation(terms)?.hold_id(party(terms.payer)).ok_or("a hold has no id")?)
}

pub(super) fn instruction(operation: &Operation) -> Result<Instruction> {
    match operation.route {
        Route::NativeStep => native_step(operation),
        Route::CallContract | Route::Ethereum => call_step(operation),
        Route::Contract => relayed(&call_step(operation)?),
    }
}

fn native_step(operation: &Operation) -> Result<Instruction> {
    let Operation { kind, amount, is_adverse, .. } = *operation;
    let asset = asset(operation.asset)?;
    let to = party(operation.to);
    Ok(match kind {
        Kind::Transfer => transfer(asset, to, amount),
        Kind::Mint => Instruction::Mint { asset, to, amount: Amount(amount) },
        Kind::Burn => Instruction::Burn { asset, amount: Amount(amount) },
        Kind::Freeze => Instruction::FreezeHolder { asset, holder: to, frozen: is_adverse },
        Kind::SetRole => {
            let roles = if is_adverse { Roles::MEMBER } else { Roles::ISSUER };
            Instruction::SetAccountRoles { account: to, roles }
        }
        Kind::SetStatus => {
            let status = if is_adverse { AccountStatus::Frozen } else { AccountStatus::Active };
            Instruction::SetAccountStatus { account: to, status }
        }
        _ => return Err(format!("{kind:?} has no instruction").into()),
    })
}

fn call_step(operation: &Operation) -> Result<Instruction> {
    let token = asset_address(asset(operation.asset)?);
    let [from, to] = [operation.from, operation.to].map(|number| account_address(party(number)));
    let amount = Word::from(operation.amount);
    let of_token = |function, words: &[Word]| call(token, Amount(0), encode_call(function, words, None));
    match operation.kind {
        Kind::Transfer if operation.asset == NATIVE_UNIT => call(to, Amount(operation.amount), Vec::new()),
        Kind::Transfer => of_token("transfer(address,uint256)", &[to.into(), amount]),
        Kind::Allow if operation.is_adverse => of_token("approve(address,uint256)", &[Word::ZERO, amount]),
        Kind::Allow => of_token("approve(address,uint256)", &[to.into(), amount]),
        Kind::TransferFrom => {
            of_token("transferFrom(address,address,uint256)", &[from.into(), to.into(), amount])
        }
        Kind::Mint => of_token("mint(address,uint256)", &[to.into(), amount]),
        Kind::Burn => of_token("burn(uint256)", &[amount]),
        // A typed operation can have neither an empty reason nor a power that does not exist.
        Kind::Force if operation.is_adverse => {
            let function = "forcedTransfer(address,address,uint256,string)";
            call(token, Amount(0), encode_call(function, &[from.into(), to.into(), amount], Some(&[])))
        }
        Kind::Renounce => of_token("renounce(uint8)", &[u128::from(operation.powers).into()]),
        _ => Ok(typed(&typed_operation(operation)?)),
    }
}

fn typed_operation(operation: &Operation) -> Result<Typed> {
    let Operation { kind, is_adverse, .. } = *operation;
    let asset = asset(operation.asset)?;
    let to = party(operation.to);
    let amount = Amount(operation.amount);
    let hold = hold_id(operation.hold)?;
    let reason = Text::new("order")?;
    Ok(match kind {
        Kind::List => Typed::ApproveHolder { asset, holder: to, approved: !is_adverse },
        Kind::Pause => Typed::PauseAsset { asset, paused: is_adverse },
        Kind::Force => Typed::ForceTransfer { asset, holder: party(operation.from), to, amount, reason },
        Kind::Delegate => {
            Typed::SetDelegate { asset, delegate: to, powers: powers(operation.powers)?, mint_limit: amount }
        }
        Kind::Offer => Typed::OfferOffice { asset, to: Some(to) },
        Kind::Accept => Typed::AcceptOffice { asset },
        Kind::CreateHold => creation(operation.hold)?,
        Kind::Claim => Typed::ClaimHold { hold, preimage: if is_adverse { Word::ZERO } else { PREIMAGE } },
        Kind::Release => Typed::ReleaseHold { hold },
        Kind::Refund => Typed::RefundHold { hold },
        Kind::Pay => Typed::PayHold { hold },
        Kind::Seize => Typed::ForceTransferFromHold { asset, hold, to, amount, reason },
        Kind::Forget => Typed::ForgetHold { hold },
        _ => return Err(format!("{kind:?} has no typed operation").into()),
    })
}
