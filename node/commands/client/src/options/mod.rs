//! The options that several commands share.

pub(crate) mod abi_files;
pub(crate) mod block;
pub(crate) mod keys;
pub(crate) mod node;
pub(crate) mod paging;
pub(crate) mod shared;
pub(crate) mod trust;
pub(crate) mod values;
