//! Converts written amounts with the symbols and decimals that a node reports.

use super::AssetArg;
use super::lookup::Units;
use crate::error::{Error, reject};
use quorate_rpc_client::types::amount::WrittenAmount;
use quorate_rpc_client::types::state::Account;
use quorate_rpc_client::types::steps::{WrittenStep, read_steps};
use quorate_types::{AccountId, Amount, AssetId, Step};

impl Units {
    /// Resolves an amount to an asset and a number of its smallest units. Without `asset`, the amount's symbol must belong to
    /// exactly one of the chain's assets. Without a symbol either, the asset is the native one.
    pub fn read(
        &self,
        written: &WrittenAmount,
        asset: Option<AssetId>,
        payer: AccountId,
    ) -> Result<(AssetId, Amount), Error> {
        let asset = asset.map_or_else(|| self.asset_of(written, payer), Ok)?;
        let amount = match self.unit(asset) {
            Ok(unit) => written.read(unit.as_ref()).map_err(Error::Usage)?,
            // Smallest units can be read without the asset's decimals.
            Err(failed_lookup) => written.read(None).map_err(|_| failed_lookup)?,
        };
        Ok((asset, amount))
    }

    fn asset_of(&self, written: &WrittenAmount, payer: AccountId) -> Result<AssetId, Error> {
        let Some(symbol) = written.symbol() else { return Ok(AssetId::NATIVE) };
        // A stranger can issue an asset whose symbol is the rest of a mistyped number.
        let advice = ". If this is a symbol, name the asset with --asset ID";
        written.check_stray_symbol().map_err(|cause| Error::Usage(cause + advice))?;
        match (symbol.parse().map_err(Error::Usage)?, &self.session) {
            (AssetArg::Id(id), _) => Ok(id),
            (asset, Some(session)) => {
                let listed = asset.find_verified(session)?;
                if session.trust.is_some() {
                    self.check_holdings(payer, symbol, listed)?;
                }
                Ok(listed)
            }
            (_, None) => reject(format!("cannot look up the symbol {symbol:?} without a node")),
        }
    }

    /// Fails if the payer is proven to hold another asset with the symbol. The list of assets has no proof, so a dishonest node
    /// could have left that one out.
    fn check_holdings(&self, payer: AccountId, symbol: &str, listed: AssetId) -> Result<(), Error> {
        let balances = self.ask(Account::new(payer))?.map(|account| account.balances).unwrap_or_default();
        for other in balances.iter().map(|balance| balance.asset).filter(|asset| *asset != listed) {
            if self.unit(other)?.is_some_and(|unit| unit.symbol == symbol) {
                return reject(format!(
                    "the node lists only the asset {listed} for the symbol {symbol:?}, but the account holds {other} with that \
                     symbol. Name the asset with --asset ID"
                ));
            }
        }
        Ok(())
    }

    /// Converts the amounts in the steps of a transaction from `sender`, and notes which payees are written with a checksum.
    pub fn read_steps(&self, written: &[WrittenStep], sender: AccountId) -> Result<Vec<Step>, Error> {
        if let Some(session) = &self.session {
            let sdk = session.sdk()?;
            written
                .iter()
                .filter_map(WrittenStep::checksummed_payee)
                .for_each(|payee| sdk.trust_payee(payee));
        }
        let mut labels = Vec::new();
        let mut failed_lookup = None;
        for asset in written.iter().filter_map(WrittenStep::asset) {
            match self.label(asset) {
                Ok(label) => labels.extend(label),
                Err(error) => {
                    failed_lookup = Some(error);
                    break;
                }
            }
        }
        read_steps(written, sender, &labels).map_err(|cause| failed_lookup.unwrap_or(Error::Usage(cause)))
    }
}
