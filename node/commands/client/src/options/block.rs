//! The options `--height` and `--at`, which select the block whose state is read.

use crate::error::{Error, reject};
use crate::reads::{Read, explain_missing_state, explain_pruned, read};
use crate::session::Session;
use clap::Args;
use quorate_rpc_client::types::block::HeaderAt;
use quorate_rpc_client::types::history::BlockAt;
use quorate_rpc_client::types::state::StateCall;
use quorate_rpc_client::types::{At, Time};
use quorate_types::Height;
use quorate_types::proof::ProofError;

#[derive(Debug, Default, Args)]
pub struct BlockChoice {
    /// Read the state after the block at this height. Older states need a node with `history` turned on.
    #[arg(long, conflicts_with = "at")]
    height: Option<u64>,
    /// Read the state at this time, such as 2026-03-31T17:00+02:00. A year, month or day stands for its end in UTC.
    #[arg(long, value_name = "TIME")]
    at: Option<Time>,
}

impl BlockChoice {
    /// Returns the block at `--height`, or the last one at or before `--at`, or else the latest one.
    pub(crate) fn height(&self, session: &Session) -> Result<At, Error> {
        self.select(session).map(|selected| selected.height)
    }

    /// Runs the state query that `call` creates for the selected block.
    pub(crate) fn read<C: StateCall + Clone>(
        &self,
        session: &Session,
        call: impl FnOnce(At) -> C,
    ) -> Result<Read<C::Value>, Error> {
        let Selected { height, note, is_proven } =
            self.select(session).map_err(|error| explain_pruned(error, &session.node))?;
        let mut read = read(session, call(height))
            .map_err(|error| explain_missing_state(error, &session.node, height))?;
        if session.trust.is_some() && note.is_some() {
            read.json["time_proven"] = is_proven.into();
        }
        Ok(Read { note: note.or(read.note), ..read })
    }

    /// Finds the selected block. With a genesis document, it verifies the headers on both sides of the time.
    fn select(&self, session: &Session) -> Result<Selected, Error> {
        let Some(time) = self.at else {
            self.height.map_or(Ok(()), |height| check_provable(Height(height), session))?;
            return Ok(Selected { height: self.height.map(Height).into(), ..Selected::default() });
        };
        let mut call = BlockAt::default();
        call.time = time;
        let found = session.node.ask(&call)?;
        check_provable(found.height, session)?;
        let height = found.height;
        let last = time.last().utc();
        let verified = session.verified(async |node| {
            for (side, is_later) in found.boundary() {
                let header = node.block(HeaderAt { height: At::Height(side), prove: true }).await?;
                if (header.timestamp_ms > time.last()) != is_later {
                    let what = format!("block {height}, which is not the last one at or before {last}");
                    return Err(ProofError::Other(what).into());
                }
            }
            Ok(())
        })?;
        let note = match (verified.is_some(), found.latest) {
            (true, false) => format!("block {height} is proven to be the last one at or before {last}"),
            (true, true) => format!(
                "not verified: that block {height} is the last one at or before {last}. The node reports no \
                 later block"
            ),
            (false, false) => format!("block {height} is the last one at or before {last}"),
            (false, true) => {
                format!("block {height} is the node's latest. A later one may still precede {last}")
            }
        };
        let is_proven = verified.is_some() && !found.latest;
        Ok(Selected { height: At::Height(height), note: Some(note), is_proven })
    }
}

/// The block that a height or a time selects.
#[derive(Default)]
struct Selected {
    height: At,
    /// A sentence that explains how the block relates to the time.
    note: Option<String>,
    /// Whether the block is proven to be the last one at or before the time.
    is_proven: bool,
}

fn check_provable(height: Height, session: &Session) -> Result<(), Error> {
    if height == Height::ZERO && session.trust.is_some() {
        let message = "the state before the first block has no proof, because no validator has signed it. Read it \
                       in the genesis document, or remove --genesis";
        return reject(message);
    }
    Ok(())
}
