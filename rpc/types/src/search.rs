//! Methods that search transactions and blocks, and the notifications that subscribers receive.

use crate::block::{HeaderView, TransactionAnswer};
use crate::call::{call, custom_schema};
use crate::movements::{Action, Movement};
use crate::node::Trust;
use crate::state::{first_page, from_one, per_page};
use quorate_types::state::{StateError, StateReader};
use quorate_types::{BlockHash, Height, TimestampMs};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;
use std::fmt;
use std::str::FromStr;

call! {
    /// Searches for committed transactions that match a query, newest first.
    TxSearch = "tx_search" -> FoundTransactions {
        /// Conditions joined by `AND`, such as `account = 'quorate1…' AND type = 'transferred' AND height > 100`. An
        /// empty query matches all transactions.
        #[serde(default)]
        query: String,
        /// The page number, counted from 1.
        #[serde(default = "first_page", deserialize_with = "from_one")]
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        page: u32,
        /// The number of transactions per page, at most 100.
        #[serde(default = "per_page")]
        per_page: u32,
        /// Searches only before this cursor. Pass `next` from the previous response to continue without scanning
        /// earlier pages again.
        before: Option<Cursor> = None,
    }
}

call! {
    /// Searches for blocks that contain a transaction matching a query, newest first.
    BlockSearch = "block_search" -> FoundBlocks {
        /// Conditions on the transactions, in the query syntax of `tx_search`.
        #[serde(default)]
        query: String,
        /// The page number, counted from 1.
        #[serde(default = "first_page", deserialize_with = "from_one")]
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        page: u32,
        /// The number of blocks per page, at most 100.
        #[serde(default = "per_page")]
        per_page: u32,
        /// Searches only before this cursor. Pass `next` from the previous response to continue.
        before: Option<Cursor> = None,
    }
}

call! {
    /// Returns the headers of up to 100 consecutive blocks, newest first.
    Blockchain = "blockchain" -> FoundBlocks {
        /// The lowest height to return.
        #[serde(default, alias = "minHeight")]
        min_height: Height,
        /// The highest height to return. The default is the latest block.
        #[serde(default, alias = "maxHeight", skip_serializing_if = "Option::is_none")]
        max_height: Option<Height>,
    }
}

call! {
    /// Returns the next committed transactions or blocks that match a query, oldest first. If there are none yet, it
    /// waits for them (long polling).
    PollEvents = "poll_events" -> EventsView {
        /// Conditions in the query syntax of `tx_search`. Use `type = block` to receive blocks instead of transactions.
        #[serde(default)]
        query: String,
        /// The cursor from the previous response. Use 0 to start at the first block. The default is the latest block.
        since: Option<Cursor> = None,
        /// The maximum time to wait for a match, in milliseconds and at most 10,000.
        #[serde(default)]
        wait_ms: u64,
    }
}

/// A page of notifications, as returned by `poll_events`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct EventsView {
    /// Up to 100 notifications in chain order.
    pub notices: Vec<Notice>,
    /// The position up to which the node has searched. Pass it as `since` to continue.
    pub cursor: Cursor,
    /// Always `node`, because nothing proves that the notifications are correct and complete.
    pub trust: Trust,
}

impl EventsView {
    /// Creates the response for the notifications up to `cursor`.
    #[must_use]
    pub const fn new(notices: Vec<Notice>, cursor: Cursor) -> Self {
        Self { notices, cursor, trust: Trust::Node }
    }
}

/// A position in the chain, from which a search or subscription continues.
///
/// The text `12.3` means the transaction with index 3 in block 12, and `12` means the end of block 12. Cursors are the
/// same on all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cursor {
    /// The height of the block.
    pub height: Height,
    /// The transaction's index in the block, counted from 0, or `None` for the position after the block's last
    /// transaction.
    pub index: Option<u32>,
}

impl fmt::Display for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.index {
            Some(index) => write!(f, "{}.{index}", self.height),
            None => write!(f, "{}", self.height),
        }
    }
}

impl FromStr for Cursor {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let bad =
            || format!("{text:?} is not a valid cursor. Use HEIGHT or HEIGHT.INDEX, such as 12 or 12.3");
        let (height, index) = match text.split_once('.') {
            Some((height, index)) => (height, Some(index.parse().map_err(|_| bad())?)),
            None => (text, None),
        };
        Ok(Self { height: Height(height.parse().map_err(|_| bad())?), index })
    }
}

impl Serialize for Cursor {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Cursor {
    /// Accepts a plain height as a JSON number. A cursor with an index must be a string, because 12.3 and
    /// 12.30 are equal as numbers but are different positions.
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let cursor = match <Value as Deserialize>::deserialize(deserializer)? {
            Value::String(text) => text.parse(),
            value => {
                value.as_u64().map(|height| Self { height: Height(height), index: None }).ok_or_else(|| {
                    "a cursor must be a height, or a string of the form HEIGHT.INDEX such as \"12.3\""
                        .to_owned()
                })
            }
        };
        cursor.map_err(serde::de::Error::custom)
    }
}

custom_schema!(Cursor, {
    "type": "string",
    "pattern": "^[0-9]{1,19}(\\.[0-9]{1,9})?$",
    "description": "A position in the chain. HEIGHT.INDEX is a transaction within a block, and \
                    HEIGHT is the end of a block. In a request, HEIGHT may also be a JSON number."
});

/// A page of matching transactions, as returned by `tx_search`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct FoundTransactions {
    /// The transactions on this page, newest first.
    pub transactions: Vec<TransactionAnswer>,
    /// The cursor to pass as `before` to continue, or `null` if the search is complete. A page can be short or empty
    /// and still have a cursor, because each request has a time limit.
    pub next: Option<Cursor>,
    /// Always `node`, because nothing proves that the results are correct and complete.
    pub trust: Trust,
}

/// A page of block headers, as returned by `block_search` and `blockchain`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct FoundBlocks {
    /// The blocks on this page, newest first.
    pub blocks: Vec<HeaderView>,
    /// The cursor at which the results continue, or `null` if there are no more. Pass it as `before` to `block_search`,
    /// or its height as `max_height` to `blockchain`.
    pub next: Option<Cursor>,
    /// Always `node`, because nothing proves that the results are correct and complete.
    pub trust: Trust,
}

/// A notification to a subscriber about a committed transaction or block.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum Notice {
    /// A transaction that matches the query was committed.
    Transaction {
        /// The transaction's position in the chain. Pass it as `since` to resume after this notification.
        cursor: Cursor,
        /// The transaction and its receipt.
        #[serde(flatten, serialize_with = "with_movements")]
        #[cfg_attr(feature = "schema", schemars(with = "WithMovements<'static>"))]
        transaction: Box<TransactionAnswer>,
    },
    /// A block was committed. Subscribe with the query `type = block` to receive these notifications.
    Block {
        /// The position of the block's end. Pass it as `since` to resume after this notification.
        cursor: Cursor,
        /// The height of the block.
        height: Height,
        /// The hash of the block.
        hash: BlockHash,
        /// The timestamp of the block, in Unix milliseconds.
        timestamp_ms: TimestampMs,
        /// The number of transactions in the block.
        transactions: u32,
    },
}

#[derive(Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct WithMovements<'a> {
    #[serde(flatten)]
    transaction: &'a TransactionAnswer,
    /// Every amount that the transaction moved with its payer, payee, memo and reference, as statements list them.
    #[cfg_attr(feature = "schema", schemars(skip_serializing_if = "Vec::is_empty"))]
    movements: Vec<Movement>,
    /// The transaction's forced transfers, changes of holds and other actions. The field is omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    actions: Vec<Action>,
}

/// Adds the movements and actions to a notification's JSON. Rust clients ignore them, and derive them from the receipt again.
fn with_movements<S: Serializer>(transaction: &TransactionAnswer, serializer: S) -> Result<S::Ok, S::Error> {
    let extended =
        WithMovements { transaction, movements: transaction.movements(), actions: transaction.actions() };
    extended.serialize(serializer)
}

impl Notice {
    /// Returns the [movements](TransactionAnswer::movements) of a transaction, and none for a block.
    #[must_use]
    pub fn movements(&self) -> Vec<Movement> {
        match self {
            Self::Transaction { transaction, .. } => transaction.movements(),
            Self::Block { .. } => Vec::new(),
        }
    }

    /// Returns the [actions](TransactionAnswer::actions) of a transaction, and none for a block.
    #[must_use]
    pub fn actions(&self) -> Vec<Action> {
        match self {
            Self::Transaction { transaction, .. } => transaction.actions(),
            Self::Block { .. } => Vec::new(),
        }
    }

    /// Returns whether a transaction's movements [lack ids](TransactionAnswer::lacks_ids).
    #[must_use]
    pub fn lacks_ids(&self) -> bool {
        matches!(self, Self::Transaction { transaction, .. } if transaction.lacks_ids())
    }

    /// Adds the ids that a transaction's movements lack from a node's state.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn identify(&mut self, state: &dyn StateReader) -> Result<(), StateError> {
        match self {
            Self::Transaction { transaction, .. } => transaction.identify(state),
            Self::Block { .. } => Ok(()),
        }
    }

    /// Returns the notification's position in the chain, from which a subscription can resume.
    #[must_use]
    pub const fn cursor(&self) -> Cursor {
        match self {
            Self::Transaction { cursor, .. } | Self::Block { cursor, .. } => *cursor,
        }
    }
}
