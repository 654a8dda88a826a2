//! Looks up the symbols and decimals of assets, and reads and formats amounts such as `5.25 EUR` with them.

mod asset_argument;
mod lookup;
mod reading;

pub(crate) use asset_argument::AssetArg;
pub(crate) use lookup::Units;
pub(crate) use quorate_rpc_client::types::amount::Unit;
