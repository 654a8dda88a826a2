//! Converts written amounts with the symbols and decimals that a node reports.

use super::asset_argument::AssetArg;
use super::lookup::Units;
use crate::error::{Error, reject};
use crate::sdk::{explain_refusal, run};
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

    /// Works like [`Self::read`] for the options `--amount` and `--asset` of a payment.
    pub fn read_payment(
        &self,
        written: &WrittenAmount,
        asset: Option<&AssetArg>,
        payer: AccountId,
    ) -> Result<(AssetId, Amount), Error> {
        self.read(written, asset.map(|asset| self.paid_asset(asset, payer)).transpose()?, payer)
    }

    fn asset_of(&self, written: &WrittenAmount, payer: AccountId) -> Result<AssetId, Error> {
        if written.is_bare_decimal() {
            return reject(
                "the amount has decimals, which UNIT does not have. Add the symbol of its asset, as in \"5.00 EUR\"",
            );
        }
        let Some(symbol) = written.symbol() else { return Ok(AssetId::NATIVE) };
        let advice = ". If this is a symbol, name the asset with --asset ID";
        // The check rejects a symbol that may be the rest of a mistyped number, because a stranger could issue such an asset.
        written.check_stray_symbol().map_err(|cause| Error::Usage(cause + advice))?;
        self.paid_asset(&symbol.parse().map_err(Error::Usage)?, payer)
    }

    /// Returns the id of the asset in which `payer` pays. A symbol must belong to exactly one of the chain's assets.
    pub fn paid_asset(&self, asset: &AssetArg, payer: AccountId) -> Result<AssetId, Error> {
        if let Some(id) = asset.known_id() {
            return Ok(id);
        }
        let Some(session) = &self.session else {
            return reject("cannot look up an asset's symbol without a node");
        };
        let listed = asset.find_verified(session)?;
        if let AssetArg::Symbol(symbol) = asset
            && session.trust.is_some()
        {
            self.check_holdings(payer, symbol, listed)?;
        }
        Ok(listed)
    }

    /// Fails if the payer is proven to hold another asset with the symbol. The list of assets has no proof, so a dishonest node
    /// could have left that one out.
    fn check_holdings(&self, payer: AccountId, symbol: &str, listed: AssetId) -> Result<(), Error> {
        let Some(account) = self.ask(Account::new(payer))? else { return Ok(()) };
        if !account.lists_all_balances() {
            return reject(format!(
                "the account holds too many assets to verify the symbol {symbol:?}. Name the asset with --asset ID"
            ));
        }
        for other in account.balances.iter().map(|balance| balance.asset).filter(|asset| *asset != listed) {
            if self.unit(other)?.is_some_and(|unit| unit.symbol.to_lowercase() == symbol.to_lowercase()) {
                return reject(format!(
                    "the node lists only the asset {listed} for the symbol {symbol:?}, but the account holds {other} with that \
                     symbol. Name the asset with --asset ID"
                ));
            }
        }
        Ok(())
    }

    /// Converts the steps (instructions) that a user has written for a transaction from `sender`, with amounts in smallest units.
    /// The result no longer shows how an address was written. So this tells the SDK which payees had a checksum, and may therefore
    /// be paid without an existing account. For the same reason, it checks the payees of ERC-20 transfers here.
    pub fn read_steps(&self, written: &[WrittenStep], sender: AccountId) -> Result<Vec<Step>, Error> {
        if let Some(session) = &self.session {
            let sdk = session.sdk()?;
            written
                .iter()
                .filter_map(WrittenStep::checksummed_payee)
                .for_each(|payee| sdk.trust_payee(payee));
            run(sdk.check_token_payees(written.iter().map(WrittenStep::with_token_payee).collect()))
                .map_err(explain_refusal)?;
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
