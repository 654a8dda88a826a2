//! The pages of a contract below `/explorer/contracts/{address}`, and the contract sections of a transaction's page.

pub(crate) mod calls;
mod header;
pub(crate) mod holders;
pub(crate) mod logs;
pub(crate) mod overview;
pub(crate) mod source;
