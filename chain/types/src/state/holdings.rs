//! Lists all asset balances of an account.

use super::{Account, Holding, StateError, StateKey, StateReader, StateValue};
use crate::ids::{AccountId, AssetId};
use std::collections::BTreeSet;

/// Maximum number of balances that [`balances`] returns for an account.
pub const BALANCES_MAX: usize = 1_000;

/// A state that can list the assets which an account holds.
pub trait Holdings: StateReader {
    /// Returns the assets other than the native one that the account may hold. The set can include assets
    /// without a balance, and can be cut off after [`BALANCES_MAX`] assets.
    ///
    /// # Errors
    /// Fails if the state store cannot be read.
    fn held(&self, account: AccountId) -> Result<BTreeSet<AssetId>, StateError>;
}

/// Returns up to [`BALANCES_MAX`] balances of an account, in ascending order of asset id. The native asset is
/// included if its balance is not zero.
///
/// # Errors
/// Fails if the state cannot be read, or has fewer balances than the account's `holdings` count.
pub fn balances<S: Holdings>(
    state: &S,
    id: AccountId,
    account: &Account,
) -> Result<Vec<(AssetId, Holding)>, StateError> {
    let native = Holding { amount: account.balance, frozen: false };
    let mut balances = Vec::new();
    if native.amount.0 > 0 {
        balances.push((AssetId::NATIVE, native));
    }
    if account.holdings == 0 {
        return Ok(balances);
    }
    let assets = state.held(id)?;
    let all = assets.len() < BALANCES_MAX;
    let mut held = 0;
    for asset in assets {
        if balances.len() >= BALANCES_MAX {
            break;
        }
        if let Some(StateValue::Balance(holding)) = state.get(&StateKey::Balance(id, asset))? {
            balances.push((asset, holding));
            held += 1;
        }
    }
    if all && balances.len() < BALANCES_MAX && held < account.holdings {
        return Err(StateError::Missing(format!(
            "only {held} of the {} balances of the account {id} were found",
            account.holdings
        )));
    }
    Ok(balances)
}
