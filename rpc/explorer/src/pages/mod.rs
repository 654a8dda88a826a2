//! One module per page. `routes.rs` maps URLs to their handlers.

pub(crate) mod account;
pub(crate) mod api_reference;
pub(crate) mod asset;
pub(crate) mod block;
pub(crate) mod consensus;
pub(crate) mod data_entry;
pub(crate) mod epochs;
pub(crate) mod mempool;
pub(crate) mod network;
pub(crate) mod organisation;
pub(crate) mod overview;
pub(crate) mod parameters;
pub(crate) mod previous_chain;
pub(crate) mod recovery;
pub(crate) mod search;
pub(crate) mod send_transfer;
pub(crate) mod shared_folder;
pub(crate) mod transaction;
pub(crate) mod transaction_list;
pub(crate) mod uncommitted_transaction;
pub(crate) mod validators;
pub(crate) mod verify;
