//! Finds logs in the blocks that the history index selects, for `eth_getLogs`, filters and subscriptions.

mod criteria;
pub(crate) mod filters;
mod scan;

pub(crate) use criteria::Criteria;
pub(crate) use scan::{Budget, Position, new_logs, query};
