//! Looks up the symbols and decimals of assets, and formats amounts such as `5.25 EUR` with them.

mod lookup;
mod unit;

pub use lookup::Units;
pub use unit::Unit;
