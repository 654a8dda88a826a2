//! Converts written amounts with the decimals that a node reports, and warns the user about ambiguous ones.

use super::lookup::Units;
use crate::error::Error;
use quorate_rpc_client::types::amount::{Mode, Unit, WrittenAmount};
use quorate_rpc_client::types::steps::{WrittenStep, read_steps};
use quorate_types::{AccountId, Amount, AssetId, Step};

impl Units {
    /// Resolves an amount to an asset and a number of its smallest units. Without `asset`, the symbol selects one of the
    /// account's assets. Without a symbol either, the asset is the native one.
    pub fn read(
        &self,
        written: &WrittenAmount,
        asset: Option<AssetId>,
        account: AccountId,
    ) -> Result<(AssetId, Amount), Error> {
        let asset = asset.map_or_else(|| self.held(account, written), Ok)?;
        let amount = match self.unit(asset) {
            Ok(unit) => self.read_in(written, unit.as_ref())?,
            // Smallest units can be read without the asset's decimals.
            Err(failed_lookup) => self.read_in(written, None).map_err(|_| failed_lookup)?,
        };
        Ok((asset, amount))
    }

    /// Converts an amount without asking a node. `unit` is `None` if the asset is unknown.
    pub fn read_in(&self, written: &WrittenAmount, unit: Option<&Unit>) -> Result<Amount, Error> {
        let reading = written.read(unit, Mode::CommandLine.strict_if(self.strict)).map_err(Error::Usage)?;
        self.warn(reading.warning);
        Ok(reading.units)
    }

    /// Converts the amounts in the steps of a transaction from `sender`.
    pub fn read_steps(&self, written: &[WrittenStep], sender: AccountId) -> Result<Vec<Step>, Error> {
        let (mut labels, mut failed_lookup) = (Vec::new(), None);
        for asset in written.iter().filter_map(WrittenStep::asset) {
            match self.label(asset) {
                Ok(label) => labels.extend(label),
                Err(error) => {
                    failed_lookup = Some(error);
                    break;
                }
            }
        }
        let (steps, warnings) = read_steps(written, sender, &labels, self.strict)
            .map_err(|cause| failed_lookup.unwrap_or(Error::Usage(cause)))?;
        self.warn(warnings);
        Ok(steps)
    }

    fn warn(&self, warnings: impl IntoIterator<Item = String>) {
        if let Some(session) = &self.session {
            warnings.into_iter().for_each(|warning| session.user.warn(&warning));
        }
    }
}
