//! Parses and formats amounts such as `5.25 EUR`.
//!
//! Each asset's symbol and decimals are requested from a node once, and are verified if the command verifies proofs.

mod amount_argument;
mod asset_argument;

pub(crate) use amount_argument::AmountArg;
pub(crate) use asset_argument::AssetArg;
pub(crate) use quorate_procedures::amounts::{Unit, Units};
