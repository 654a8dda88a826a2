//! The pages about private data collections and their records.
//!
//! They show only the public facts in the state, and the last status reports of the members' vaults, which
//! store the records. They never read from a vault or send it a request, so they cannot reveal contents or
//! pending records.

pub(crate) mod collection;
pub(crate) mod collection_list;
pub(crate) mod organisation;
pub(crate) mod record;
mod vault_reports;
