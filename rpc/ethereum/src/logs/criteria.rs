//! The filter object of log queries, filters and subscriptions.

use crate::error::{Error, Result};
use crate::params::BlockId;
use quorate_types::contracts::Log;
use quorate_types::{Address, Word};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

/// Maximum number of addresses and topics in one filter, together.
const FILTER_VALUES_MAX: usize = 2_000;
const TOPIC_POSITIONS: usize = 4;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", expecting = "a filter object")]
struct FilterObject {
    from_block: Option<BlockId>,
    to_block: Option<BlockId>,
    block_hash: Option<Word>,
    #[serde(default)]
    address: Value,
    topics: Option<Vec<Value>>,
}

/// The blocks and logs that a client has asked for. Each list is sorted, and an empty one matches everything.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(try_from = "FilterObject")]
pub(crate) struct Criteria {
    pub(crate) from: BlockId,
    pub(crate) to: BlockId,
    addresses: Vec<Address>,
    topics: Vec<Vec<Word>>,
}

/// Parses `null`, one value or a list of alternatives. A `null` among the alternatives matches everything.
fn alternatives<T: DeserializeOwned + Ord>(value: Value) -> Result<Vec<T>, String> {
    let values = if let Value::Array(values) = value { values } else { vec![value] };
    let parsed =
        values.into_iter().map(serde_json::from_value).collect::<serde_json::Result<Option<Vec<T>>>>();
    let mut values = parsed.map_err(|error| error.to_string())?.unwrap_or_default();
    values.sort_unstable();
    Ok(values)
}

impl TryFrom<FilterObject> for Criteria {
    type Error = String;

    fn try_from(object: FilterObject) -> Result<Self, String> {
        let (from, to) = match (object.block_hash, object.from_block, object.to_block) {
            (Some(hash), None, None) => (BlockId::Hash(hash), BlockId::Hash(hash)),
            (Some(_), ..) => {
                return Err(
                    "cannot specify both BlockHash and FromBlock/ToBlock, choose one or the other".into()
                );
            }
            (None, from, to) => (from.unwrap_or_default(), to.unwrap_or_default()),
        };
        let addresses = alternatives(object.address)?;
        let topics = object.topics.unwrap_or_default().into_iter().map(alternatives);
        let topics = topics.collect::<Result<Vec<_>, _>>()?;
        if topics.len() > TOPIC_POSITIONS {
            return Err(format!("exceed max topics: a log has at most {TOPIC_POSITIONS}"));
        }
        if addresses.len() + topics.iter().map(Vec::len).sum::<usize>() > FILTER_VALUES_MAX {
            return Err(format!("a filter can have at most {FILTER_VALUES_MAX} addresses and topics"));
        }
        Ok(Self { from, to, addresses, topics })
    }
}

impl Criteria {
    pub(super) fn matches(&self, log: &Log) -> bool {
        fn allows<T: Ord>(alternatives: &[T], value: &T) -> bool {
            alternatives.is_empty() || alternatives.binary_search(value).is_ok()
        }
        allows(&self.addresses, &log.address)
            && self.topics.len() <= log.topics.len()
            && self.topics.iter().zip(log.topics.iter()).all(|(wanted, topic)| allows(wanted, topic))
    }

    /// Returns the addresses and the first topics, by which logs are indexed.
    pub(super) fn indexed_values(&self) -> (&[Address], &[Word]) {
        (&self.addresses, self.topics.first().map_or(&[], Vec::as_slice))
    }

    /// Rejects a range that ends before it starts, or that names a block by its hash. Neither can get new logs.
    pub(crate) fn check_open_ended(&self) -> Result<()> {
        match (self.from, self.to) {
            (BlockId::Number(from), BlockId::Number(to)) if from > to => Err(invalid_range()),
            (BlockId::Hash(_), _) | (_, BlockId::Hash(_)) => {
                Err(Error::invalid_params("only eth_getLogs accepts a block hash"))
            }
            _ => Ok(()),
        }
    }
}

pub(super) fn invalid_range() -> Error {
    Error::invalid_params("invalid block range params")
}
