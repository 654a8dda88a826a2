//! A ledger's tip and epoch as consensus wants them: for a node that starts, and for a chain that ends.

use crate::error::NodeError;
use quorate_consensus::{CommittedTip, EpochContext};
use quorate_ledger::{GenesisState, Reader, Tip};
use quorate_types::{Epoch, Height, ResultHash};
use std::sync::Arc;

/// The result of height 0.
pub(crate) fn first_result(genesis: &GenesisState) -> Result<ResultHash, NodeError> {
    Ok(genesis.result().map_err(|error| NodeError::Stopped(error.to_string()))?.hash())
}

/// The epoch in which the next height is.
pub(crate) fn at_tip(reader: &Reader, first_result: ResultHash) -> Result<EpochContext, NodeError> {
    let (chain, tip) = (reader.chain(), reader.tip());
    let mut context = EpochContext {
        chain,
        epoch: tip.epoch,
        set: Arc::clone(&tip.validators),
        start_height: Height::ZERO,
        start_block: chain.genesis_block(),
        start_result: first_result,
    };
    if tip.epoch > Epoch::ZERO {
        let end = reader.end_of(tip.epoch.previous())?;
        let last = end.ok_or_else(|| NodeError::Stopped("the ledger lacks the end of an epoch".into()))?.last;
        context.start_height = last.header.height;
        context.start_block = last.header.hash();
        context.start_result = last.result.hash();
    }
    Ok(context)
}

/// What the core knows of a tip.
pub(crate) fn committed(tip: &Tip) -> CommittedTip {
    CommittedTip {
        height: tip.height,
        block: tip.block,
        result: tip.result.hash(),
        timestamp_ms: tip.timestamp_ms,
        certificate: tip.certificate.clone(),
    }
}
