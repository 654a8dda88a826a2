//! The procedures behind the `quorate` commands, as a library that parses no arguments and prints nothing.
//!
//! A procedure takes a [`Session`] and plain values, and returns its result or an [`Error`].
//!
//! ```no_run
//! use quorate_procedures::amounts::Units;
//! use quorate_procedures::{Error, Session, Trust};
//!
//! fn describe(asset: quorate_types::AssetId) -> Result<String, Error> {
//!     let node = quorate_rpc_client::Client::new("http://127.0.0.1:26600")?;
//!     let session = Session::new(node, Some(Trust::new("genesis.json".into(), None, None)));
//!     Ok(Units::of(&session)?.words(asset, quorate_types::Amount(525)))
//! }
//! ```

pub mod amounts;
pub mod contract_output;
mod error;
pub mod links;
pub mod receipts;
mod session;
mod trust;

pub use error::{Error, bad};
pub use session::{Session, User};
pub use trust::Trust;
