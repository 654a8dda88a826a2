//! The arguments that name amounts and assets.

pub(crate) use quorate_procedures::amounts::{AssetArg, Unit, Units, WrittenAmount};
