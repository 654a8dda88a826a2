//! A block of the source chain, as `eth_getBlockByNumber` returns it.

use super::node::{Node, Reply, accept};
use crate::choices::read_text;
use crate::error::{ImportError, Result, invalid};
use crate::values::{Count, HexWord};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use std::ops::RangeInclusive;
use std::path::Path;

const METHOD: &str = "eth_getBlockByNumber";

#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Block {
    pub(super) number: Count,
    pub(super) hash: HexWord,
    pub(super) state_root: HexWord,
    pub(super) timestamp: Count,
    #[serde(default)]
    pub(super) gas_limit: Count,
    #[serde(default)]
    pub(super) miner: Value,
    #[serde(default)]
    pub(super) withdrawals: Value,
    #[serde(default)]
    pub(super) transactions: Vec<IgnoredAny>,
}

impl Block {
    /// Returns the block's number as a JSON-RPC parameter.
    pub(super) fn tag(&self) -> String {
        format!("{:#x}", self.number.0)
    }

    pub(super) fn fetch(node: &Node, number: u64) -> Result<Self> {
        Ok(Self::fetch_all(node, number..=number)?.remove(0))
    }

    pub(super) fn fetch_all(node: &Node, numbers: RangeInclusive<u64>) -> Result<Vec<Self>> {
        let calls: Vec<_> =
            numbers.clone().map(|number| (METHOD, json!([format!("{number:#x}"), false]))).collect();
        let block = |(reply, number): (Reply<Option<Self>>, u64)| match accept(
            reply,
            METHOD,
            "Check that --source is an Ethereum JSON-RPC port",
        )? {
            Some(block) if block.number.0 == number => Ok(block),
            _ => invalid(format!(
                "the source node does not have block {number}. Check --block, and that the node is in sync"
            )),
        };
        node.batch::<Option<Self>>(&calls)?.into_iter().zip(numbers).map(block).collect()
    }

    /// Reads a saved block, with or without the JSON-RPC response around it.
    pub(super) fn load(path: &Path) -> Result<Self> {
        let text = read_text(path)?;
        let block = serde_json::from_str::<Value>(&text)
            .and_then(|saved| Self::deserialize(saved.get("result").unwrap_or(&saved)));
        block.map_err(|error| {
            ImportError::file(path, format!("this is not a saved response of {METHOD}: {error}"))
        })
    }
}
