//! The arguments that name amounts and assets. `quorate_procedures::amounts` converts them.

mod asset_argument;

pub(crate) use asset_argument::AssetArg;
pub(crate) use quorate_procedures::amounts::{Unit, Units, WrittenAmount};
