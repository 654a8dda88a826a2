//! Creates native assets that are linked to an ERC-20 address, and encodes calls of their ERC-20 code.

use crate::world::*;
use quorate_chain::{Call, ContractEngine, RunResult};
use quorate_types::codec::{Bytes, Text};
use quorate_types::contracts::{LinkKind, asset_address};
use quorate_types::state::*;
use quorate_types::*;

/// The seed of the account that issues all assets.
pub(crate) const ISSUER: u8 = 1;

/// Encodes a call or an error whose arguments are words.
pub(crate) fn abi(signature: &str, arguments: &[Word]) -> Vec<u8> {
    let selector = Word::keccak(signature.as_bytes()).0.into_iter().take(4);
    selector.chain(arguments.iter().flat_map(|word| word.0)).collect()
}

pub(crate) fn transfer(to: Address, amount: u128) -> Vec<u8> {
    abi("transfer(address,uint256)", &[to.into(), amount.into()])
}

pub(crate) fn approve(spender: Address, amount: u128) -> Vec<u8> {
    abi("approve(address,uint256)", &[spender.into(), amount.into()])
}

pub(crate) fn transfer_from(from: Address, to: Address, amount: u128) -> Vec<u8> {
    abi("transferFrom(address,address,uint256)", &[from.into(), to.into(), amount.into()])
}

#[derive(Clone, Copy)]
pub(crate) struct Token {
    pub(crate) id: AssetId,
    pub(crate) address: Address,
}

impl Token {
    /// Creates a native asset without an ERC-20 address, whose issuer holds a million units.
    pub(crate) fn unlinked(world: &mut World, symbol: &str) -> Self {
        let symbol = Text::new(symbol).unwrap();
        let rules = AssetRules { mint: true, burn: true, freeze: true };
        let asset = asset_id(id(ISSUER), &symbol);
        let roles = Roles::ISSUER | Roles::MEMBER;
        assert_eq!(world.step(ADMIN, Instruction::SetAccountRoles { account: id(ISSUER), roles }), Ok(()));
        let create = Instruction::CreateAsset {
            symbol,
            decimals: 2,
            rules,
            supply_max: None,
            supply: Amount(1_000_000),
        };
        assert_eq!(world.step(ISSUER, create), Ok(()));
        Self { id: asset, address: asset_address(asset) }
    }

    /// Creates a native asset with an ERC-20 address, of which the test wallets 1 and 2 hold [`FUNDS`] each.
    pub(crate) fn new(world: &mut World, symbol: &str) -> Self {
        let token = Self::unlinked(world, symbol);
        let steps =
            vec![token.link(), token.pay(wallet(1).account(), FUNDS), token.pay(wallet(2).account(), FUNDS)];
        assert_eq!(outcome(&world.steps(ISSUER, steps)), Ok(()));
        token
    }

    pub(crate) const fn link(self) -> Instruction {
        Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(self.id.0) }
    }

    pub(crate) fn pay(self, to: AccountId, amount: u128) -> Instruction {
        Instruction::Transfer { to, asset: self.id, amount: Amount(amount), memo: Bytes::default() }
    }

    pub(crate) const fn freeze(self, holder: AccountId, frozen: bool) -> Instruction {
        Instruction::FreezeHolder { asset: self.id, holder, frozen }
    }

    /// Returns a holder's balance of this token from the ledger's state, without calling the EVM.
    pub(crate) fn held(self, world: &World, holder: AccountId) -> u128 {
        match world.entries.get(&StateKey::Balance(holder, self.id)) {
            Some(StateValue::Balance(holding)) => holding.amount.0,
            _ => 0,
        }
    }

    pub(crate) fn read(self, world: &World, signature: &str, arguments: &[Word]) -> Vec<u8> {
        let input = abi(signature, arguments);
        let call = Call::new(Address::default(), Some(self.address), Word::ZERO, GAS_LIMIT, &input);
        match world.executor.run(world, &world.environment(), &call).unwrap().result {
            RunResult::Success(effects) => effects.output,
            other => panic!("{signature} failed: {other:?}"),
        }
    }

    pub(crate) fn balance_of(self, world: &World, holder: Address) -> u128 {
        Word(self.read(world, "balanceOf(address)", &[holder.into()]).try_into().unwrap()).to_u128().unwrap()
    }
}
