//! Typed reads of the state entries that protocol version 3 adds.

use super::entry::{StateKey, StateValue};
use super::version::{StateError, StateReader};
use super::{asset_storage, code};
use crate::contracts::{ASSET_CODE, ASSET_CODE_HASH, AssetSlot, ContractsEntry};
use crate::ids::{AccountId, Address, AssetId, BlockHash, Digest, Word};

/// Typed access to the state entries that protocol version 3 adds, mainly for contracts. Every
/// [`StateReader`] implements it.
///
/// All methods fail if the state cannot be read.
pub trait ContractReader: StateReader {
    /// Returns the contract settings. On a chain that has none, the mode is `off`.
    fn contracts_entry(&self) -> Result<ContractsEntry, StateError> {
        match self.get(&StateKey::Contracts)? {
            Some(StateValue::Contracts(entry)) => Ok(entry),
            _ => Ok(ContractsEntry::default()),
        }
    }

    /// Returns the hash of a contract's code, or `None` if the address is not a contract. A ledger asset's ERC-20
    /// address has [`ASSET_CODE`], because the clients of earlier releases expect that hash in a proof. An asset with
    /// issuer's controls really runs other code. To get that, use [`evm_account`](crate::state::evm_account).
    fn code_hash(&self, address: Address) -> Result<Option<Word>, StateError> {
        if address.is_asset() {
            return Ok(self.link(address)?.map(|_| ASSET_CODE_HASH));
        }
        match self.get(&StateKey::Contract(address))? {
            Some(StateValue::Contract(hash)) => Ok(Some(hash)),
            _ => Ok(None),
        }
    }

    /// Returns the code with a hash that [`Self::code_hash`] returned. It joins code that is stored in parts. Missing
    /// code is an error.
    fn code(&self, hash: Word) -> Result<Vec<u8>, StateError> {
        if hash == ASSET_CODE_HASH {
            return Ok(ASSET_CODE.to_vec());
        }
        code::read(self, hash)
    }

    /// Returns the value of a contract's storage slot. The [`AssetSlot`]s of an asset's ERC-20 contract show
    /// the ledger's own data, such as balances.
    fn storage(&self, address: Address, slot: Word) -> Result<Word, StateError> {
        if address.is_asset()
            && let Some(slot) = AssetSlot::of(slot)
        {
            return self
                .linked_asset(address)?
                .map_or(Ok(Word::ZERO), |asset| asset_storage::read(self, asset, slot));
        }
        match self.get(&StateKey::Slot(address, slot))? {
            Some(StateValue::Slot(value, _)) => Ok(value),
            _ => Ok(Word::ZERO),
        }
    }

    /// Returns the id of the account or asset that a reserved Ethereum address is linked to, if any.
    fn link(&self, address: Address) -> Result<Option<Digest>, StateError> {
        asset_storage::link(self, address)
    }

    /// Returns the asset that is an ERC-20 token at this address, if any.
    fn linked_asset(&self, address: Address) -> Result<Option<AssetId>, StateError> {
        let link = if address.is_asset() { self.link(address)? } else { None };
        Ok(link.map(|id| AssetId(id.0)))
    }

    /// Returns the id of the account that holds an Ethereum address's balances, whether or not it exists. It
    /// is `None` for an asset's address, and for an address in the range reserved for native accounts that is
    /// not linked to one yet.
    fn address_owner(&self, address: Address) -> Result<Option<AccountId>, StateError> {
        asset_storage::owner(self, address)
    }

    /// Returns the hash of the block with this EVM block number, if the state still has it.
    fn recent_block(&self, number: u64) -> Result<Option<BlockHash>, StateError> {
        match self.get(&StateKey::RecentBlock(number.to_le_bytes()[0]))? {
            Some(StateValue::RecentBlock(stored, hash)) if stored == number => Ok(Some(hash)),
            _ => Ok(None),
        }
    }

    /// Returns the number of transactions that debited an account and that another account sent.
    fn debits_by_others(&self, account: AccountId) -> Result<u64, StateError> {
        match self.get(&StateKey::DebitsByOthers(account))? {
            Some(StateValue::DebitsByOthers(count)) => Ok(count),
            _ => Ok(0),
        }
    }
}

impl<R: StateReader + ?Sized> ContractReader for R {}
