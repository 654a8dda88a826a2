//! Asks for lists, statements and balance histories. `answers.rs` compares the responses with the final chain.

use super::answers::{Answer, Pages};
use super::history::{Needs, ask};
use crate::Result;
use crate::plan::ARCHIVE;
use crate::world::node::Node;
use crate::world::timeline::{count, fail};
use quorate_rpc_types::Time;
use quorate_rpc_types::lists::Order;
use quorate_rpc_types::search::Cursor;
use quorate_types::{AccountId, Height, TimestampMs};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// The greatest number of pages that are read of one answer.
const PAGES: usize = 4;
/// The lowest height that a request needs if it accepts whatever blocks the node has.
const NO_HEIGHT: Height = Height(u64::MAX);

/// A request about a period of the chain.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Question {
    pub(crate) subject: Subject,
    /// An account of the reference model.
    pub(crate) account: AccountId,
    pub(crate) from: Option<Boundary>,
    pub(crate) to: Option<Boundary>,
    /// The size of a page, or the number of intervals in a balance history.
    pub(crate) limit: u64,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Subject {
    Blocks(Order),
    Transactions(Order, Filter),
    Statement { prove: bool },
    Balances,
}

/// The part that the account has in the listed transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Filter {
    All,
    Sender,
    Receiver,
}

/// The start or the end of a period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Boundary {
    pub(crate) time: TimestampMs,
    /// The last block before that time.
    pub(crate) height: Height,
}

impl Boundary {
    /// Returns the last boundary before the block with this height and time.
    pub(crate) fn before(height: Height, time: TimestampMs) -> Self {
        Self { time, height: height.previous() }
    }

    /// Returns the first boundary after the block with this height and time.
    pub(crate) fn after(height: Height, time: TimestampMs) -> Self {
        Self { time: TimestampMs(time.0 + 1), height }
    }
}

impl Question {
    /// Sends the request for each page to the node that `choose` returns. It fails if there is no first page.
    pub(crate) fn ask<'a>(self, mut choose: impl FnMut() -> &'a Node) -> Result<Answer> {
        let mut sources = Vec::new();
        let next_node = &mut || {
            let node = choose();
            sources.push(node.name.clone());
            node
        };
        let address = self.account;
        let limit = self.limit;
        let pages = match self.subject {
            Subject::Blocks(order) => Pages::Blocks(self.read(
                "list_blocks",
                json!({ "order": order, "limit": limit }),
                next_node,
            )?),
            Subject::Transactions(order, filter) => {
                let only = |part| (filter == part).then_some(address);
                let sender = only(Filter::Sender);
                let receiver = only(Filter::Receiver);
                let params =
                    json!({ "order": order, "limit": limit, "sender": sender, "receiver": receiver });
                Pages::Transactions(self.read("list_transactions", params, next_node)?)
            }
            Subject::Statement { prove } => {
                // The clients send `gross` too, because a node of release 0.6.0 lists references only then.
                let params = json!({ "address": address, "prove": prove, "gross": true, "limit": (!prove).then_some(limit) });
                Pages::Statement(self.read("statement", params, next_node)?)
            }
            Subject::Balances => {
                let params = json!({ "address": address, "points": limit });
                Pages::Balances(self.read("balance_history", params, next_node)?.remove(0))
            }
        };
        Ok(Answer { question: self, sources, pages })
    }

    fn read<'a, T: DeserializeOwned>(
        &self,
        method: &str,
        mut params: Value,
        next_node: &mut impl FnMut() -> &'a Node,
    ) -> Result<Vec<T>> {
        params["from"] = json!(self.from.map(|from| Time::from(from.time)));
        params["to"] = json!(self.to.map(|to| Time::from(to.time)));
        let mut pages = Vec::new();
        let mut height = None;
        while pages.len() < PAGES {
            let node = next_node();
            let page: Value = match ask(node, method, &params, self.needs(&params["cursor"])) {
                Err(_) if !pages.is_empty() => break,
                page => page?,
            };
            // The manual tells clients to discard a page from a node that is behind the previous one.
            if page["height"].as_u64() < height {
                break;
            }
            height = page["height"].as_u64();
            if node.name == ARCHIVE && !node.prunes() && !page["first_block"].is_null() {
                fail("falsely-pruned", format_args!("{ARCHIVE} answers {method} {params} with {page}"));
            }
            count(format_args!("page: {method}"));
            params["cursor"] = page["next"].clone();
            pages.push(serde_json::from_value(page).unwrap_or_else(|error| fail("wrong-answer", error)));
            if params["cursor"].is_null() {
                break;
            }
        }
        Ok(pages)
    }

    fn needs(&self, cursor: &Value) -> Needs {
        let lowest = self.from.or(self.to).map_or(NO_HEIGHT, |boundary| boundary.height);
        match self.subject {
            Subject::Statement { .. } if self.from.is_none() => Needs::States(Height::ZERO),
            Subject::Statement { .. } | Subject::Balances => Needs::States(lowest),
            Subject::Blocks(_) | Subject::Transactions(..) => {
                let cursor = cursor.as_str().and_then(|text| text.parse::<Cursor>().ok());
                Needs::Blocks(cursor.map_or(lowest, |cursor| lowest.min(cursor.height)))
            }
        }
    }
}
