//! HTML building blocks that several pages share.

pub(crate) mod block_and_transaction_lists;
pub(crate) mod charts;
pub(crate) mod error_page;
pub(crate) mod formatting;
pub(crate) mod instructions_and_events;
pub(crate) mod layout;
