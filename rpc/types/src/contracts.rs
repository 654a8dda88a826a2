//! Methods that read the contract settings, Ethereum addresses and contracts. All but `contract_read` support proofs.
//!
//! Native accounts and assets have 32-byte ids. Contracts see each under a *reserved* Ethereum address, which is derived
//! from the id by hashing. A *link* is a state entry that maps such an address back to the id.

pub use crate::contract_state::{
    ContractCodeView, ContractRead, ContractReadView, ContractStorage, ContractStorageView, FullContractCode,
    STORAGE_SLOTS_MAX, SlotView,
};

use crate::call::custom_schema;
use crate::state::state_call;
use quorate_types::contracts::{ASSET_CODE_HASH, ContractMode, account_address, asset_address};
use quorate_types::state::{ContractReader, StateError, StateKey, StateReader};
use quorate_types::{AccountId, Address, AssetId, Word};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

state_call! {
    /// Returns the contract mode and the EVM chain id.
    #[non_exhaustive]
    ContractSettingsOf = "contract_settings" -> ContractSettingsView {}
    named |_this| "record of the contract settings".to_owned();
    read |_, state, _| settings(state).map(Some)
}

state_call! {
    /// Returns the Ethereum address of an account or asset, or the owner of one, and whether it is linked or a contract.
    #[non_exhaustive]
    EthereumAddress = "ethereum_address" -> EthereumAddressView {
        /// An account's address in hexadecimal or bech32m, an asset's id, or an Ethereum address.
        address: AnyAddress,
    }
    named |this| format!("address {}", this.address);
    read |call, state, _| EthereumAddressView::read(state, call.address).map(Some)
}

/// The address of an account, or an Ethereum address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
#[non_exhaustive]
pub enum AnyAddress {
    /// An account's address, written in hexadecimal or bech32m.
    Account(AccountId),
    /// An Ethereum address, written with `0x`. It can be the reserved address of a native account or an asset.
    Ethereum(Address),
}

impl AnyAddress {
    /// Returns the address as contracts see it.
    #[must_use]
    pub fn ethereum(self) -> Address {
        match self {
            Self::Account(account) => account_address(account),
            Self::Ethereum(address) => address,
        }
    }

    /// Returns the account that the address names without a lookup. For a reserved address, that is not the linked account.
    #[must_use]
    pub fn account(self) -> AccountId {
        match self {
            Self::Account(account) => account,
            Self::Ethereum(address) => address.account(),
        }
    }
}

impl FromStr for AnyAddress {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.starts_with("0x") {
            text.parse().map(Self::Ethereum).map_err(|error| format!("invalid Ethereum address: {error}"))
        } else {
            text.parse().map(Self::Account).map_err(|error| error.to_string())
        }
    }
}

impl TryFrom<String> for AnyAddress {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl fmt::Display for AnyAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Account(account) => account.fmt(f),
            Self::Ethereum(address) => address.fmt(f),
        }
    }
}

impl From<AnyAddress> for String {
    fn from(address: AnyAddress) -> Self {
        address.to_string()
    }
}

custom_schema!(AnyAddress, {
    "description": "An account's address in hexadecimal or bech32m, or an Ethereum address.",
    "type": "string",
    "pattern": "^([0-9a-f]{64}|quorate1[02-9ac-hj-np-z]{58}|0x[0-9a-fA-F]{40})$"
});

/// A chain's contract settings, as returned by `contract_settings`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ContractSettingsView {
    /// Whether contracts run, and who may create them.
    pub mode: ContractMode,
    /// The chain id that Ethereum transactions sign (EIP-155), or 0 if none has been chosen.
    pub evm_chain_id: u64,
    /// The difference between an EVM block number and its height. It is 0 until a disaster recovery or an import.
    pub number_offset: u64,
}

/// An Ethereum address and its owner, as returned by `ethereum_address`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct EthereumAddressView {
    /// The address in the request.
    pub address: AnyAddress,
    /// The address that contracts and Ethereum tools use.
    pub ethereum_address: Address,
    /// The account at the address, or `null` if it does not exist or the reserved address in the request is not linked to
    /// an account.
    pub account: Option<AccountId>,
    /// The asset whose id is in the request or to which the address is linked, or `null`.
    pub asset: Option<AssetId>,
    /// Whether the Ethereum address resolves to its owner. A reserved address does so only after
    /// `link_address` or the owner's first `call_contract`. The address of a wallet or contract always does.
    pub linked: bool,
    /// The Keccak-256 hash of the contract's code, or `null` if the address is neither a contract nor a linked asset.
    pub code_hash: Option<Word>,
}

impl EthereumAddressView {
    /// Looks up an address in a state.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn read(state: &impl StateReader, address: AnyAddress) -> Result<Self, StateError> {
        // An asset's id is a hash, so it is never the address of an account that somebody controls.
        if let AnyAddress::Account(AccountId(id)) = address
            && AssetId(id) != AssetId::NATIVE
            && state.get(&StateKey::Asset(AssetId(id)))?.is_some()
        {
            return Self::of_asset(state, address, AssetId(id));
        }
        let ethereum_address = address.ethereum();
        let needs_link = matches!(address, AnyAddress::Ethereum(address) if address.is_reserved());
        let mut account = (!needs_link).then(|| address.account());
        let mut view =
            Self { address, ethereum_address, account: None, asset: None, linked: true, code_hash: None };
        if ethereum_address.is_reserved() {
            let owner = state.link(ethereum_address)?;
            view.asset =
                owner.map(|id| AssetId(id.0)).filter(|asset| asset_address(*asset) == ethereum_address);
            let owner = owner.map(|id| AccountId(id.0)).filter(|_| view.asset.is_none());
            account = account.or(owner);
            view.linked = if account.is_some() { owner == account } else { view.asset.is_some() };
        }
        if !ethereum_address.is_reserved() || view.asset.is_some() {
            view.code_hash = state.code_hash(ethereum_address)?;
        }
        if let Some(account) = account {
            view.account = state.account_entry(account)?.map(|_| account);
        }
        Ok(view)
    }

    fn of_asset(state: &impl StateReader, address: AnyAddress, asset: AssetId) -> Result<Self, StateError> {
        let ethereum_address = asset_address(asset);
        let linked = state.linked_asset(ethereum_address)? == Some(asset);
        let code_hash = linked.then_some(ASSET_CODE_HASH);
        Ok(Self { address, ethereum_address, account: None, asset: Some(asset), linked, code_hash })
    }
}

fn settings(state: &impl StateReader) -> Result<ContractSettingsView, StateError> {
    let entry = state.contracts_entry()?;
    let mode = entry.settings.mode;
    let evm_chain_id = entry.settings.evm_chain_id;
    Ok(ContractSettingsView { mode, evm_chain_id, number_offset: entry.number_offset })
}
