//! The options `--height` and `--at`, which select an earlier state.

use crate::cli::node_address::NodeAddress;
use crate::cli::trust::Trust;
use crate::error::CliError;
use clap::Args;
use quorate_rpc_client::types::block::HeaderAt;
use quorate_rpc_client::types::history::BlockAt;
use quorate_rpc_client::types::{At, Time};
use quorate_rpc_client::{ClientError, VerifyingClient};
use quorate_types::Height;
use quorate_types::proof::ProofError;

#[derive(Debug, Args)]
pub(crate) struct Moment {
    /// Read the state after the block at this height. Older states need a node with `history` turned on.
    #[arg(long, conflicts_with = "at")]
    height: Option<u64>,
    /// Read the state at this time, such as 2026-03-31T17:00+02:00. A year, month or day stands for its end in UTC.
    #[arg(long, value_name = "TIME")]
    at: Option<Time>,
}

/// The block whose state `--height` or `--at` selects.
#[derive(Debug, Default)]
pub(super) struct Selected {
    pub(super) height: At,
    /// A sentence that explains how the block relates to the time of `--at`.
    pub(super) note: Option<String>,
    /// Whether the block is proven to be the last one at or before the time of `--at`.
    pub(super) is_proven: bool,
}

impl Moment {
    /// Returns only the height that `--height` or `--at` selects.
    pub(crate) fn height(&self, node: &NodeAddress, trust: &Trust) -> Result<At, CliError> {
        self.select(node, trust).map(|selected| selected.height)
    }

    /// Finds the height that `--height` or `--at` selects. With a genesis document, it verifies the headers
    /// on both sides of the time.
    pub(super) fn select(&self, node: &NodeAddress, trust: &Trust) -> Result<Selected, CliError> {
        let Some(time) = self.at else {
            self.height.map_or(Ok(()), |height| check_provable(Height(height), trust))?;
            return Ok(Selected { height: self.height.map(Height).into(), ..Selected::default() });
        };
        let mut call = BlockAt::default();
        call.time = time;
        let found = node.client()?.ask(&call)?;
        check_provable(found.height, trust)?;
        let mut client = trust.client(node)?;
        if let Some(client) = &mut client {
            trust.ask(client, |client| verify_boundary(client, found.height, !found.latest, time))?;
        }
        let (height, time) = (found.height, time.last().utc());
        let note = match (client.is_some(), found.latest) {
            (true, false) => format!("block {height} is proven to be the last one at or before {time}"),
            (true, true) => format!(
                "not verified: that block {height} is the last one at or before {time}. The node reports no \
                 later block"
            ),
            (false, false) => format!("block {height} is the last one at or before {time}"),
            (false, true) => {
                format!("block {height} is the node's latest. A later one may still precede {time}")
            }
        };
        Ok(Selected {
            height: At::Height(height),
            note: Some(note),
            is_proven: client.is_some() && !found.latest,
        })
    }
}

fn check_provable(height: Height, trust: &Trust) -> Result<(), CliError> {
    if height == Height::ZERO && trust.genesis().is_some() {
        let message = "the state before the first block has no proof, because no validator has signed it. Read it \
                       in the genesis document, or remove --genesis";
        return Err(CliError::Usage(message.to_owned()));
    }
    Ok(())
}

fn verify_boundary(
    client: &mut VerifyingClient,
    height: Height,
    has_next: bool,
    time: Time,
) -> Result<(), ClientError> {
    let mut is_later = |height: Height| {
        let header = client.block(HeaderAt { height: At::Height(height), prove: true })?;
        Ok::<_, ClientError>(header.timestamp_ms > time.last())
    };
    if (height > Height::ZERO && is_later(height)?) || (has_next && !is_later(height.next())?) {
        let what = format!("block {height}, which is not the last one at or before {}", time.last().utc());
        return Err(ProofError::Other(what).into());
    }
    Ok(())
}
