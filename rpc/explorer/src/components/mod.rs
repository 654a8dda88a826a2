//! HTML building blocks that several pages share.

pub(crate) mod account_header;
pub(crate) mod block_table;
pub(crate) mod charts;
#[cfg(feature = "v0_5")]
pub(crate) mod contracts;
pub(crate) mod error_page;
pub(crate) mod formatting;
pub(crate) mod forms;
pub(crate) mod history_charts;
pub(crate) mod instructions_and_events;
pub(crate) mod labels;
pub(crate) mod layout;
pub(crate) mod transaction_table;
