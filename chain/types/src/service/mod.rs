//! Replicated services: deterministic Rust code that every node of a chain runs, with its state in the ledger.
//!
//! A program implements [`Service`], and its [`Services`] are the versions that it can run. A setting of the registry selects one
//! of them by its [`ServiceId`]. An *operation* is the input of a call to [`SERVICE`](crate::contracts::SERVICE), and the
//! reply is that call's log. The service's [`Store`] consists of the data entries in the namespace of the same address.
//!
//! `docs/internals/services.md` specifies how an operation is run and charged, in rules S1 to S9.

mod determinism;
mod error;
mod id;
mod interface;
#[doc(hidden)]
pub mod invocation;
mod services;
mod store;

pub use determinism::{Divergence, check_determinism};
pub use error::Error;
pub use id::{InvalidServiceId, ServiceId};
pub use interface::{Operation, Payment, Service};
pub use invocation::{is_running, query};
pub use services::Services;
pub use store::Store;
