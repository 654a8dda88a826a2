//! Derives the current epoch and committed tip from a ledger, in the form that the consensus core takes.

use crate::error::GovernanceError;
use quorate_consensus::{CommittedTip, EpochContext};
use quorate_ledger::{GenesisState, Reader, Tip};
use quorate_types::{Epoch, Height, ResultHash};
use std::sync::Arc;

/// Returns the hash of the execution result at height 0.
pub fn first_result(genesis: &GenesisState) -> Result<ResultHash, GovernanceError> {
    Ok(genesis.result().map_err(|error| GovernanceError::LedgerDamaged(error.to_string()))?.hash())
}

/// Returns the epoch of the next block.
pub fn at_tip(reader: &Reader, first_result: ResultHash) -> Result<EpochContext, GovernanceError> {
    let chain = reader.chain();
    let tip = reader.tip();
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
        let last = end
            .ok_or_else(|| {
                GovernanceError::LedgerDamaged(
                    "the ledger is missing the last block of the previous epoch. Check it with `quorate \
                     ledger verify`"
                        .into(),
                )
            })?
            .last;
        context.start_height = last.header.height;
        context.start_block = last.header.hash();
        context.start_result = last.result.hash();
    }
    Ok(context)
}

/// Converts a ledger's tip for the consensus core.
pub fn committed(tip: &Tip) -> CommittedTip {
    CommittedTip {
        height: tip.height,
        block: tip.block,
        result: tip.result.hash(),
        timestamp_ms: tip.timestamp_ms,
        certificate: tip.certificate.clone(),
    }
}
