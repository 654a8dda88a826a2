//! Resolves the Ethereum addresses that are reserved for native (non-Ethereum) accounts and assets. Contracts can use such an
//! address only after a transaction has *linked* it, so this module also explains errors about unlinked ones. If a lookup for such
//! an explanation fails, the explanation is left out.

/// Formats an account's address as users see it.
pub(crate) use quorate_rpc_client::types::address::visible as name;

use crate::error::{Error, reject};
use crate::reads::address_at;
use quorate_abi::Abi;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::contracts::{AnyAddress, EthereumAddress};
use quorate_types::contracts::{account_address, asset_address};
use quorate_types::{AccountId, Address, Word};
use std::collections::BTreeSet;
use std::str::FromStr;

/// The width of an address, in columns.
pub(crate) const ADDRESS_COLUMNS: usize = 66;

/// Names the issuer of an asset. The native asset has none.
pub(crate) fn issuer_name(issuer: Option<AccountId>) -> String {
    issuer.map_or_else(|| "the genesis document".to_owned(), name)
}

/// An account as the user gives it on the command line.
#[derive(Clone, Copy, Debug)]
pub enum AccountArg {
    /// The account's own address.
    Id(AccountId),
    /// The Ethereum address that is derived from the id of a native (non-Ethereum) account.
    Reserved(Address),
}

impl FromStr for AccountArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text.parse::<Address>() {
            Ok(address) if address.is_asset() => {
                Err("this is the address of an asset, not of an account. Use `quorate query asset`"
                    .to_owned())
            }
            Ok(address) if address.is_reserved() => Ok(Self::Reserved(address)),
            _ => text.parse::<AccountId>().map(Self::Id).map_err(|error| error.to_string()),
        }
    }
}

impl AccountArg {
    /// Returns the account's id. The node's response needs no proof, because the address is derived from the id.
    pub fn find(self, node: &Client) -> Result<AccountId, Error> {
        let address = match self {
            Self::Id(id) => return Ok(id),
            Self::Reserved(address) => address,
        };
        let owner = node.ask(&EthereumAddress::new(AnyAddress::Ethereum(address)))?.value.account;
        owner.filter(|id| account_address(*id) == address).ok_or_else(|| {
            Error::Usage(format!(
                "{} is reserved for a native account, but is not linked to one. Give the account's quorate1… address",
                address.checksummed()
            ))
        })
    }
}

/// Explains why an ERC-20 address that is reserved for ledger assets has no code: no asset has been linked to
/// it.
pub(crate) fn unlinked_asset(address: Address) -> String {
    format!(
        "there is no linked asset at {}. If this is an asset's address, its issuer must first link it with \
         `quorate tx link-address --asset ASSET`",
        address.checksummed()
    )
}

/// Returns a note if the address is reserved for a native (non-Ethereum) account, but is not linked to that
/// account at this height.
pub(crate) fn unlinked_account(node: &Client, address: Address, height: At) -> Option<String> {
    if !address.is_reserved() || address.is_asset() {
        return None;
    }
    let call = address_at(AnyAddress::Ethereum(address), height);
    (!node.ask(&call).ok()?.value.linked).then(|| {
        format!(
            "The native account at {} is not linked, so contracts cannot pay it and see its balances as 0. Anybody \
             can link it with `quorate tx link-address --address ACCOUNT`",
            address.checksummed()
        )
    })
}

/// Returns a note if revert data rejects a receiver whose Ethereum address is not linked to its native
/// account yet.
pub(crate) fn unlinked_receiver(node: &Client, revert_data: &[u8], height: At) -> Option<String> {
    let error =
        Abi::asset().decode_revert(revert_data).filter(|error| error.name == "ERC20InvalidReceiver")?;
    unlinked_account(node, error.value().as_str()?.parse().ok()?, height)
}

/// Rejects an asset's id that `data` encodes as an account's address. Both are 64 hex digits, so only a node can tell
/// them apart.
pub(crate) fn check_asset_ids(node: &Client, arguments: &[String], data: &[u8]) -> Result<(), Error> {
    let words = arguments.iter().flat_map(|text| text.split(|c: char| !c.is_ascii_alphanumeric()));
    let ids: BTreeSet<AccountId> =
        words.filter(|word| word.len() == 64).filter_map(|word| word.parse().ok()).collect();
    for id in ids {
        let encoded = Word::from(account_address(id));
        if data.windows(32).any(|bytes| bytes == encoded.0)
            && let Some(asset) = node.ask(&EthereumAddress::new(AnyAddress::Account(id)))?.value.asset
        {
            return reject(format!(
                "{asset} is an asset's id, but an `address` argument needs a 0x address or an account's address. Use \
                 the asset's ERC-20 address {}, which `quorate query address ID` shows",
                asset_address(asset).checksummed()
            ));
        }
    }
    Ok(())
}
