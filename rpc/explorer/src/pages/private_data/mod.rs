//! The pages about collections and private records.
//!
//! They show only the public facts in the state, and the vaults' last reports. They never read from a vault or send it a
//! request, so they cannot reveal contents or pending records.

pub(crate) mod collection;
pub(crate) mod collection_list;
pub(crate) mod organisation;
pub(crate) mod record;
mod vault_reports;
