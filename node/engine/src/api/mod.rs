//! The engine's side of the API: starting the servers, and responding to calls that the ledger cannot serve.

pub(crate) mod mempool_access;
mod mempool_pages;
pub(crate) mod queries;
pub(crate) mod servers;
mod token_reload;
pub(crate) mod webhooks;
