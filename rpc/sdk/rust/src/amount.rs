//! Assets and exact amounts of them.

use crate::client::Client;
use crate::error::{Error, ErrorKind};
use quorate_rpc_types::address::visible;
use quorate_rpc_types::amount::{self, Unit};
use quorate_rpc_types::{At, state};
use quorate_types::codec::Text;
use quorate_types::genesis::NATIVE_SYMBOL;
use quorate_types::proof::HexEncoded;
use quorate_types::state::{StateKey, StateValue, asset_id};
use quorate_types::text::shown;
use quorate_types::{AccountId, Amount, AssetId};
use serde::{Deserialize, Serialize};
use std::fmt;

/// An asset with the properties that are needed to read and display its amounts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Asset {
    /// The asset's id.
    pub id: AssetId,
    /// The asset's symbol, such as `EUR`. Different issuers can use the same symbol.
    pub symbol: String,
    /// The account that created the asset, or `None` for the native asset.
    pub issuer: Option<AccountId>,
    /// The number of decimal places.
    pub decimals: u8,
}

/// An exact amount of one asset.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AssetAmount {
    /// The asset.
    pub asset: Asset,
    /// The amount in the asset's smallest unit.
    pub units: Amount,
}

impl Asset {
    /// Returns the chain's native asset.
    #[must_use]
    pub fn native() -> Self {
        Self { id: AssetId::NATIVE, symbol: NATIVE_SYMBOL.to_owned(), issuer: None, decimals: 0 }
    }

    /// Reads an amount such as `5.25`, `5.25 EUR` or `525 units`. It is never rounded.
    ///
    /// # Errors
    /// Fails if the text is not an amount of this asset, has too many decimals, is too large, or is ambiguous, as `5` and
    /// `1.250` are with two decimals.
    pub fn amount(&self, text: &str) -> Result<AssetAmount, Error> {
        let units = amount::read(text, Some(&Unit::new(&self.symbol, self.decimals))).map_err(|cause| {
            Error::invalid(format_args!("{text:?} is not an amount of {}: {cause}", shown(&self.symbol)))
        })?;
        Ok(self.units(units))
    }

    /// Returns an amount that is given in the asset's smallest unit.
    #[must_use]
    pub fn units(&self, units: Amount) -> AssetAmount {
        AssetAmount { asset: self.clone(), units }
    }
}

/// Shows the amount with its symbol and issuer.
impl fmt::Display for AssetAmount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Unit::new(&self.asset.symbol, self.asset.decimals).count(self.units))?;
        self.asset.issuer.map_or(Ok(()), |issuer| write!(f, " issued by {}", visible(issuer)))
    }
}

impl Client {
    /// Returns the chain's native asset.
    #[must_use]
    pub fn native(&self) -> Asset {
        Asset::native()
    }

    /// Looks up the asset that `issuer` created with the given symbol.
    ///
    /// # Errors
    /// Fails with [`ErrorKind::NotFound`] if there is no such asset, and otherwise as [`Self::state`] does.
    pub async fn asset(&self, symbol: &str, issuer: AccountId) -> Result<Asset, Error> {
        let text =
            Text::new(symbol).map_err(|error| Error::invalid(format_args!("invalid symbol: {error}")))?;
        self.asset_by_id(asset_id(issuer, &text)).await.map_err(|error| match error.kind() {
            ErrorKind::NotFound => Error::new(
                ErrorKind::NotFound,
                format_args!("{} has issued no asset {symbol:?}", visible(issuer)),
            ),
            _ => error,
        })
    }

    /// Looks up an asset by its id.
    ///
    /// # Errors
    /// Fails as [`Self::asset`] does.
    pub async fn asset_by_id(&self, id: AssetId) -> Result<Asset, Error> {
        if id == AssetId::NATIVE {
            return Ok(Asset::native());
        }
        let found = self.possibly_stale(state::Asset::new(id)).await?.value;
        let found =
            found.ok_or_else(|| Error::new(ErrorKind::NotFound, format_args!("there is no asset {id}")))?;
        Ok(Asset { id, symbol: found.symbol.to_string(), issuer: found.issuer, decimals: found.decimals })
    }

    /// Returns an account's balance of an asset.
    ///
    /// # Errors
    /// Fails with [`ErrorKind::NotFound`] if the account does not exist, and otherwise as [`Self::state`] does.
    pub async fn balance(&self, address: AccountId, asset: &Asset) -> Result<AssetAmount, Error> {
        self.balance_at(address, asset, At::Latest).await
    }

    /// Returns an account's balance of an asset after a block. [`Self::height_at`] finds the block for a time.
    ///
    /// # Errors
    /// Fails as [`Self::balance`] does, and with the reason `pruned` if no node has the state at that height.
    pub async fn balance_at(
        &self,
        address: AccountId,
        asset: &Asset,
        height: At,
    ) -> Result<AssetAmount, Error> {
        let account = self.state(state::Account { height, ..state::Account::new(address) }).await?.value;
        let account = account.ok_or_else(|| {
            Error::new(ErrorKind::NotFound, format_args!("there is no account {}", visible(address)))
        })?;
        if let Some(balance) = account.balances.iter().find(|balance| balance.asset == asset.id) {
            return Ok(asset.units(balance.amount));
        }
        // The response lists only the first balances of an account with very many.
        if asset.id != AssetId::NATIVE && !account.lists_all_balances() {
            let key = HexEncoded(StateKey::Balance(address, asset.id));
            let call = state::QueryState { height, ..state::QueryState::new(key) };
            let entry = self.state(call).await?.value.and_then(|entry| entry.value);
            if let Some(HexEncoded(StateValue::Balance(holding))) = entry {
                return Ok(asset.units(holding.amount));
            }
        }
        Ok(asset.units(Amount(0)))
    }
}
