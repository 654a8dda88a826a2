//! An asset that a user names by its id, its symbol or its ERC-20 address.

use super::lookup::Units;
use crate::error::{Error, reject};
use crate::links::{issuer_name, name, unlinked_asset};
use crate::reads::bad_response;
use crate::session::Session;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::contracts::{AnyAddress, EthereumAddress, EthereumAddressView};
use quorate_rpc_client::types::display_symbol;
use quorate_rpc_client::types::lists::ListAssets;
use quorate_rpc_client::types::state::{Asset, AssetView};
use quorate_types::contracts::asset_address;
use quorate_types::genesis::NATIVE_SYMBOL;
use quorate_types::instruction::SYMBOL_BYTES_MAX;
use quorate_types::{AccountId, Address, AssetId};
use std::str::FromStr;

/// An asset as the user names it.
#[derive(Clone, Debug)]
pub enum AssetArg {
    /// The id of the asset.
    Id(AssetId),
    /// A symbol, which different issuers can share.
    Symbol(String),
    /// The ERC-20 address of a ledger asset that its issuer has linked to the EVM, so that contracts can use
    /// it as a token.
    Token(Address),
}

/// Returns the asset in a node's response about an ERC-20 address. It needs no proof, because the address is derived from the
/// asset's id. If the node knows no such asset, the error says that the issuer must first link it to the address.
fn linked_asset(address: Address, found: Option<EthereumAddressView>) -> Result<AssetId, Error> {
    let asset = found.and_then(|found| found.asset).filter(|asset| asset_address(*asset) == address);
    asset.ok_or_else(|| Error::Usage(format!("{}. Until then, give its id", unlinked_asset(address))))
}

impl FromStr for AssetArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.len() <= SYMBOL_BYTES_MAX {
            return Ok(Self::Symbol(text.to_owned()));
        }
        // An Ethereum address is 0x and 40 hex digits.
        if text.starts_with("0x") && text.len() == 42 {
            return match text.parse::<Address>() {
                Ok(address) if address.is_asset() => Ok(Self::Token(address)),
                Ok(_) => Err("not the address of a native asset, which starts with 0xffffffff".to_owned()),
                Err(error) => Err(format!("invalid Ethereum address: {error}")),
            };
        }
        text.parse()
            .map(Self::Id)
            .map_err(|error| format!("too long for a symbol, and not an asset id: {error}"))
    }
}

impl AssetArg {
    /// Returns the id if it needs no node. The symbol `UNIT` always means the native asset, even if an issuer has reused it.
    pub(super) fn known_id(&self) -> Option<AssetId> {
        match self {
            Self::Id(id) => Some(*id),
            Self::Symbol(symbol) if symbol.eq_ignore_ascii_case(NATIVE_SYMBOL) => Some(AssetId::NATIVE),
            _ => None,
        }
    }

    /// Returns the asset's id. A symbol must belong to exactly one asset, because any issuer can reuse it.
    pub fn find(&self, client: &Client) -> Result<AssetId, Error> {
        let symbol = match self {
            Self::Id(id) => return Ok(*id),
            Self::Token(address) => {
                let found = client.ask(&EthereumAddress::new(AnyAddress::Ethereum(*address)))?;
                return linked_asset(*address, Some(found.value));
            }
            Self::Symbol(_) if let Some(id) = self.known_id() => return Ok(id),
            Self::Symbol(symbol) => symbol,
        };
        let mut call = ListAssets::default();
        call.symbol = Some(symbol.clone());
        call.limit = Some(10);
        let page = client.ask(&call)?;
        let choice = |asset: &AssetView| {
            let issuer = issuer_name(asset.issuer);
            format!("  {}  {} issued by {issuer}", asset.id, display_symbol(&asset.symbol))
        };
        match &page.items[..] {
            [asset] if page.next.is_none() => Ok(asset.id),
            [] => Err(Error::UnusedSymbol(symbol.clone())),
            assets => reject(format!(
                "several assets have the symbol {symbol:?}. Give the id of one, for a payment with --asset:\n{}{}",
                assets.iter().map(choice).collect::<Vec<_>>().join("\n"),
                if page.next.is_some() { "\nList the others with: quorate query assets" } else { "" }
            )),
        }
    }

    /// Returns the asset's id as [`Self::find`] does. With a genesis document, it verifies that the asset has the symbol.
    pub fn find_verified(&self, session: &Session) -> Result<AssetId, Error> {
        let id = self.find(&session.node)?;
        if session.trust.is_some() && matches!(self, Self::Symbol(_)) {
            let proven = session.find(Asset::new(id))?;
            let proven = proven.ok_or_else(|| bad_response("it lists an asset that does not exist"))?;
            self.check_symbol(&proven.symbol)?;
        }
        Ok(id)
    }

    /// Returns the id of an asset that the sender manages, as its issuer or with an issuer's powers. A symbol selects only an
    /// asset that the sender has issued, because a stranger can issue one with the same symbol and delegate its powers to the
    /// sender.
    pub fn managed_by(&self, sender: AccountId, units: &Units) -> Result<AssetId, Error> {
        self.find_own(sender, units, "another issuer's asset must be named by its id")
    }

    /// Returns the asset's id. A symbol selects only an asset that `sender` has issued. If there is none, the error starts with
    /// `rule`.
    pub(crate) fn find_own(&self, sender: AccountId, units: &Units, rule: &str) -> Result<AssetId, Error> {
        let symbol = match self {
            Self::Id(id) => return Ok(*id),
            Self::Token(address) => {
                let found = units.ask(EthereumAddress::new(AnyAddress::Ethereum(*address)))?;
                return linked_asset(*address, found);
            }
            Self::Symbol(symbol) => symbol,
        };
        let id = quorate_types::codec::Text::new(symbol.as_str())
            .map(|symbol| quorate_types::state::asset_id(sender, &symbol))
            .map_err(|error| Error::Usage(format!("invalid asset symbol: {error}")))?;
        if units.label(id)?.is_none() {
            return reject(format!(
                "{rule}, and {} has issued no asset with the symbol {symbol:?}. Check the symbol and --key",
                name(sender)
            ));
        }
        Ok(id)
    }

    /// Checks that the asset which a node has chosen for a symbol has that symbol.
    pub fn check_symbol(&self, proven: &str) -> Result<(), Error> {
        match self {
            Self::Symbol(symbol) if symbol.to_lowercase() != proven.to_lowercase() => reject(format!(
                "the node returned the asset {proven:?} for the symbol {symbol:?}. Give the asset's id instead"
            )),
            _ => Ok(()),
        }
    }
}
