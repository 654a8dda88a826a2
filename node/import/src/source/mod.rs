//! The ways to read another chain's state.

mod account_range;
mod besu_nonces;
mod block;
mod bounded;
mod formats;
mod node;
mod traced_keys;
mod traced_values;

pub(crate) use node::Node;
#[cfg(test)]
pub(crate) use node::RESPONSE_BYTES_MAX;

use crate::error::{ImportError, Result, invalid};
use crate::progress::Progress;
use crate::snapshot::Snapshot;
use crate::state_root;
use crate::values::Count;
use crate::work::Work;
use block::Block;
use formats::Document;
use quorate_genesis::evm_chain_id_for;
use quorate_types::ChainId;
use quorate_types::Word;
use quorate_types::contracts::{ContractMode, ContractSettings};
use serde_json::json;
use std::path::PathBuf;

/// The place from which a chain's state and the block that it belongs to are read.
#[derive(Clone, Debug, Default)]
pub struct Source {
    /// The JSON-RPC URL of an Ethereum node, and the number of the block after which to take the state.
    pub node: Option<(String, u64)>,
    /// A genesis file or a state dump. Without one, the state comes from the node.
    pub state: Option<PathBuf>,
    /// A saved response of `eth_getBlockByNumber`, in place of a node.
    pub header: Option<PathBuf>,
    /// The chain's genesis file, if the node's storage keys must be found by tracing its blocks.
    pub trace_from: Option<PathBuf>,
    /// The file in which the state that comes from a node is kept, so that the import can resume.
    pub work: PathBuf,
    /// The EVM chain id of the new chain, in place of the source's. By default, a source with later blocks gets one that is
    /// derived from the block's hash.
    pub evm_chain_id: Option<u64>,
}

impl Source {
    /// Reads the state, and verifies it against the block's state root. `show` receives lines that report the progress.
    ///
    /// # Errors
    /// Fails if the source cannot be read, or if the state is not that of the block.
    pub fn read(&self, show: &dyn Fn(&str)) -> Result<Snapshot> {
        let node = self.node.as_ref().map(|(url, block)| (Node::at(url), *block));
        self.read_with(node.as_ref().map(|(node, block)| (node, *block)), &Progress::new(show))
    }

    pub(crate) fn read_with(&self, node: Option<(&Node, u64)>, progress: &Progress<'_>) -> Result<Snapshot> {
        let block = match node {
            Some((node, number)) => Some(Block::fetch(node, number)?),
            None => self.header.as_deref().map(Block::load).transpose()?,
        };
        // A chain from before EIP-155 has no id.
        let chain_id = node.map_or(Ok(None), |(node, _)| optional_number(node, "eth_chainId"))?;
        let latest = node.map_or(Ok(None), |(node, _)| optional_number(node, "eth_blockNumber"))?;
        let version =
            node.and_then(|(node, _)| node.call::<String>("web3_clientVersion", json!([]), "").ok());
        let (work, document) = self.read_state(node.map(|(node, _)| node).zip(block.as_ref()), progress)?;
        if block.is_none() && !document.is_genesis {
            return invalid(
                "a dump must be verified against its block. Add --source URL --block NUMBER, or --header FILE",
            );
        }
        let source_chain_id = chain_id.or_else(|| document.chain_id());
        let has_later_blocks = latest > node.map(|(_, number)| number);
        // A trial import from a chain that is still running gets a derived id below. The id that the final import (the
        // cut-over) will use is checked anyway, so that a problem shows early.
        let Some(cut_over_id) = self.evm_chain_id.or(source_chain_id) else {
            return invalid("the source does not state its EVM chain id. Add --evm-chain-id");
        };
        if let Err(error) = ContractSettings::new(ContractMode::Open, cut_over_id).check() {
            return invalid(format!("{error}. Choose another id with --evm-chain-id"));
        }
        // If the source is still running and both chains had one id, the new chain's transactions could be replayed
        // there.
        let running = block.as_ref().filter(|_| has_later_blocks && self.evm_chain_id.is_none());
        let evm_chain_id = running.map_or(cut_over_id, |block| evm_chain_id_for(ChainId(block.hash.0.0)));
        let verified = state_root::verify(&work, block.as_ref().map(|block| block.state_root.0), progress);
        if matches!(verified, Err(ImportError::Invalid(_))) {
            // No state has the empty label, so this discards it, and the next run reads it again.
            work.keep_only("")?;
        }
        let is_quorum = version.is_some_and(|version| version.to_lowercase().contains("quorum"));
        Ok(Snapshot {
            block: block.as_ref().map_or(0, |block| block.number.0),
            block_hash: block.as_ref().map(|block| block.hash.0),
            state_root: verified?,
            evm_chain_id,
            source_chain_id,
            gas_limit: block.as_ref().map_or(document.gas_limit, |block| block.gas_limit.0),
            timestamp: block.map_or(document.timestamp, |block| block.timestamp.0),
            has_later_blocks,
            has_private_state: is_quorum || document.setting("isQuorum") == Some(&json!(true)),
            work,
        })
    }

    fn read_state(&self, node: Option<(&Node, &Block)>, progress: &Progress<'_>) -> Result<(Work, Document)> {
        if let Some(path) = &self.state {
            let work = Work::temporary()?;
            let document = formats::read_file(path, &work, progress)?;
            return Ok((work, document));
        }
        let Some((node, block)) = node else {
            return invalid("name the state with --state FILE, or with --source URL --block NUMBER");
        };
        let work = Work::open(&self.work)?;
        let hash: Word = block.hash.0;
        let Some(genesis) = &self.trace_from else {
            work.keep_only(&format!("dump of {hash}"))?;
            account_range::read(node, block, &work, progress)?;
            return Ok((work, Document::default()));
        };
        work.keep_only(&format!("traces up to {hash}"))?;
        let document = traced_keys::find(node, block, genesis, &work, progress)?;
        traced_values::read(node, block, &work, progress)?;
        Ok((work, document))
    }
}

/// Returns the result of a method without parameters, or `None` if the node has none.
fn optional_number(node: &Node, method: &'static str) -> Result<Option<u64>> {
    match node.call::<Option<Count>>(method, json!([]), "") {
        Err(ImportError::Refused { .. }) => Ok(None),
        number => Ok(number?.map(|number| number.0)),
    }
}
