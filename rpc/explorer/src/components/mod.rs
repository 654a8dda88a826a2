//! HTML building blocks that several pages share.

pub(crate) mod account_header;
pub(crate) mod actions;
pub(crate) mod block_table;
pub(crate) mod call_tree;
pub(crate) mod charts;
pub(crate) mod consent;
pub(crate) mod contracts;
pub(crate) mod decoded;
pub(crate) mod error_page;
pub(crate) mod formatting;
pub(crate) mod forms;
pub(crate) mod health;
pub(crate) mod history_charts;
pub(crate) mod holds;
pub(crate) mod instructions_and_events;
pub(crate) mod labels;
pub(crate) mod layout;
pub(crate) mod navigation;
pub(crate) mod pager;
pub(crate) mod private_data;
pub(crate) mod steps;
pub(crate) mod system_calls;
pub(crate) mod tokens;
pub(crate) mod transaction_table;
