//! HTML building blocks that several pages share.

pub(crate) mod account_header;
pub(crate) mod block_table;
#[cfg(feature = "v0_5")]
pub(crate) mod call_tree;
pub(crate) mod charts;
#[cfg(feature = "v0_5")]
pub(crate) mod contracts;
#[cfg(feature = "v0_5")]
pub(crate) mod decoded;
pub(crate) mod error_page;
pub(crate) mod formatting;
pub(crate) mod forms;
pub(crate) mod history_charts;
pub(crate) mod instructions_and_events;
pub(crate) mod labels;
pub(crate) mod layout;
#[cfg(feature = "v0_5")]
pub(crate) mod private_data;
#[cfg(feature = "v0_5")]
pub(crate) mod tokens;
pub(crate) mod transaction_table;
