//! The procedures behind the `quorate` commands, as a library that parses no arguments and prints nothing.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! A procedure takes a [`Session`] and plain values, and returns its result or an [`Error`].
//!
//! ```no_run
//! use quorate_keys::OpenKey;
//! use quorate_procedures::{Error, Session, Trust, tx};
//! use quorate_types::{AccountId, Amount, AssetId, Height, Instruction};
//!
//! fn pay(key: OpenKey, to: AccountId) -> Result<Height, Error> {
//!     let node = quorate_rpc_client::Client::new("http://127.0.0.1:26600")?;
//!     let session = Session::new(node, Some(Trust::new("genesis.json".into(), None, None)));
//!     let pay = Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(5), memo: Default::default() };
//!     Ok(tx::commit(&session, key.public().into(), &[key], pay)?.height)
//! }
//! ```

pub mod abi_files;
pub mod account_keys;
pub mod amounts;
pub mod backup;
pub mod chain_settings;
pub mod config_check;
pub mod contract;
pub mod contract_output;
mod error;
pub mod file_permissions;
pub mod folders;
pub mod genesis;
pub mod genesis_import;
mod imported_settings;
pub mod inbox;
pub mod ledger;
pub mod links;
pub mod node;
pub mod payment_file;
pub mod private;
pub mod proof;
pub mod query;
pub mod receipts;
mod references;
mod sdk;
mod session;
pub mod statement;
pub mod support;
pub mod system_state;
mod trust;
pub mod tx;
pub mod validator;
pub mod webhooks;

pub use error::{Error, bad, reject};
pub use sdk::AcceptedRisks;
pub use session::{Session, User, access};
pub use trust::Trust;
