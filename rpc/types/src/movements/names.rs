//! Finds the native accounts and the assets that logs name by their reserved Ethereum addresses.
//!
//! Such an address is derived from the 32-byte id by hashing, so an id needs no proof. The state maps it back to the id
//! once it is *linked*. While the id is unknown, a movement holds the address instead, padded to 32 bytes like that of an
//! Ethereum wallet and displayed as `0x…`.

use super::{Action, Movement};
use crate::block::TransactionAnswer;
use quorate_types::contracts::account_address;
use quorate_types::receipt::Event;
use quorate_types::state::{ContractReader, StateError, StateReader};
use quorate_types::{AccountId, Address, AssetId};
use std::collections::BTreeMap;

/// The ids of some accounts and assets, by their Ethereum addresses.
#[derive(Clone, Debug, Default)]
pub struct Owners(BTreeMap<Address, [u8; 32]>);

impl Owners {
    /// Collects the accounts and assets of some movements.
    #[must_use]
    pub fn of(movements: &[Movement]) -> Self {
        let mut owners = Self::default();
        for movement in movements {
            owners.add_asset(movement.asset);
            for account in movement.from.into_iter().chain(movement.to) {
                owners.add_account(account);
            }
        }
        owners
    }

    /// Adds an account.
    pub fn add_account(&mut self, account: AccountId) {
        self.0.insert(account_address(account), account.0);
    }

    /// Adds an asset.
    pub fn add_asset(&mut self, asset: AssetId) {
        self.0.insert(Action::token_of(asset), asset.0);
    }

    /// Returns the id to which an address belongs, if it is known.
    #[must_use]
    pub fn get(&self, address: Address) -> Option<[u8; 32]> {
        self.0.get(&address).copied()
    }

    pub(super) fn account(&self, address: Address) -> AccountId {
        let id = self.get(address).filter(|_| address.is_reserved());
        id.map_or_else(|| address.account(), AccountId)
    }

    pub(super) fn asset(&self, token: Address) -> AssetId {
        if !token.is_asset() {
            return AssetId::NATIVE;
        }
        AssetId(self.get(token).unwrap_or_else(|| token.account().0))
    }
}

/// Returns the reserved address that an id of a call's movement stands in for, if it is not the real id.
fn stand_in(id: [u8; 32]) -> Option<Address> {
    AccountId(id).wallet_address().filter(|address| address.is_reserved())
}

impl Movement {
    /// Returns the reserved Ethereum addresses that stand in for the ids of the parties or the asset.
    pub fn unidentified(&self) -> impl Iterator<Item = Address> + use<> {
        let ids = [self.from.map(|id| id.0), self.to.map(|id| id.0), Some(self.asset.0)];
        let is_call = self.contract;
        ids.into_iter().flatten().filter(move |_| is_call).filter_map(stand_in)
    }

    /// Replaces the addresses that stand in for ids. `owner` returns the id to which a reserved address belongs.
    pub fn identify(&mut self, owner: &dyn Fn(Address) -> Option<[u8; 32]>) {
        if self.contract {
            let accounts = self.from.iter_mut().chain(&mut self.to).map(|account| &mut account.0);
            for id in accounts.chain([&mut self.asset.0]) {
                *id = stand_in(*id).and_then(owner).unwrap_or(*id);
            }
        }
    }

    /// Replaces the addresses that stand in for ids in some movements with the ids that `state` links them to.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn identify_all(movements: &mut [Self], state: &dyn StateReader) -> Result<(), StateError> {
        // A link is permanent, so the latest state serves every height.
        let mut owners = Owners::default();
        for address in movements.iter().flat_map(Self::unidentified) {
            owners.0.extend(state.link(address)?.map(|id| (address, id.0)));
        }
        movements.iter_mut().for_each(|movement| movement.identify(&|address| owners.get(address)));
        Ok(())
    }
}

impl TransactionAnswer {
    /// Returns whether a movement has an Ethereum address in place of an id.
    #[must_use]
    pub fn lacks_ids(&self) -> bool {
        self.committed.receipt.events.iter().any(|event| matches!(event, Event::ContractRan { .. }))
            && self.movements().iter().any(|movement| movement.unidentified().next().is_some())
    }

    /// Adds the ids that the movements lack from a node's state.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn identify(&mut self, state: &dyn StateReader) -> Result<(), StateError> {
        if self.lacks_ids() {
            let mut movements = self.movements();
            Movement::identify_all(&mut movements, state)?;
            self.committed.receipt.movements = Some(movements);
        }
        Ok(())
    }

    /// Adds the ids that the movements lack from a node's unverified response about the same transaction. Nothing else is taken
    /// from it, and a false id is ignored.
    pub fn identify_like(&mut self, unverified: &Self) {
        if self.lacks_ids() {
            let owners = Owners::of(&unverified.movements());
            let mut movements = self.movements();
            movements.iter_mut().for_each(|movement| movement.identify(&|address| owners.get(address)));
            self.committed.receipt.movements = Some(movements);
        }
    }
}
