//! The options that select the node and the block to read, and the printing of a result with its block.

use crate::cli::node_address::NodeAddress;
use crate::error::{CliError, reject};
use clap::Args;
use quorate_platform::output::Output;
use quorate_procedures::Session;
use quorate_procedures::query::{self, Read, age};
use quorate_rpc_client::VerifyingClient;
use quorate_rpc_client::types::block::BlockCall;
use quorate_rpc_client::types::call::Provable;
use quorate_rpc_client::types::state::StateCall;
use quorate_rpc_client::types::{At, Time};
use quorate_types::TimestampMs;
use serde_json::{Value, json};

#[derive(Debug, Default, Args)]
pub(crate) struct Moment {
    /// Read the state after the block at this height. Older states need a node with `history` turned on.
    #[arg(long, conflicts_with = "at")]
    height: Option<u64>,
    /// Read the state at this time, such as 2026-03-31T17:00+02:00. A year, month or day stands for its end in UTC.
    #[arg(long, value_name = "TIME")]
    at: Option<Time>,
}

impl Moment {
    pub(crate) fn height(&self, session: &Session) -> Result<At, CliError> {
        query::height_at(session, self.height, self.at)
    }

    pub(super) fn read<C: StateCall + Clone>(
        &self,
        session: &Session,
        call: impl FnOnce(At) -> C,
    ) -> Result<Read<C::Value>, CliError> {
        query::read_at(session, self.height, self.at, call)
    }
}

#[derive(Debug, Args)]
pub(crate) struct Source {
    #[command(flatten)]
    pub(crate) node: NodeAddress,
}

impl Source {
    pub(crate) fn session(&self) -> Result<Session, CliError> {
        self.node.session()
    }

    /// Prints the result of a state query. `text` formats the item.
    pub(crate) fn show<T>(
        &self,
        read: &Read<T>,
        text: impl FnOnce(&T) -> Result<String, CliError>,
        output: Output,
    ) -> Result<(), CliError> {
        let height = read.found.height;
        let age = age(read.found.timestamp_ms);
        let Some(value) = &read.found.value else {
            return reject(format!("there is no {}: proven for height {height}, {age} ago", read.name));
        };
        if output.is_json() {
            return Ok(output.answer("", &read.json)?);
        }
        let grounds = if self.node.trust.genesis().is_some() { "proven for" } else { "unverified, at" };
        output.text(&format!("{}{grounds} height {height}, {age} ago", text(value)?))?;
        Ok(read.note.as_ref().map_or(Ok(()), |note| output.text(note))?)
    }

    /// Queries a block or a part of one, and prints it. `text` returns the block's time and the formatted result.
    pub(super) fn show_block<C: BlockCall + Clone>(
        &self,
        call: C,
        text: impl FnOnce(&C::Value, &Session) -> Result<(TimestampMs, String), CliError>,
        output: Output,
    ) -> Result<(), CliError> {
        let session = self.session()?;
        let verify = |client: &mut VerifyingClient| {
            if !output.is_json() {
                *client = client.clone().reporting(headers_left);
            }
            client.block(call.clone())
        };
        let Some(found) = session.verified(verify)? else {
            if output.is_json() {
                let mut json: Value = session.node.call(C::METHOD, &json!(call))?;
                json["verified"] = false.into();
                return Ok(output.answer("", &json)?);
            }
            let (at, text) = text(&session.node.ask(&call)?.split().0, &session)?;
            return Ok(output.text(&format!("{text}unverified, created {} ago", age(at)))?);
        };
        let height = found.height;
        let at = found.timestamp_ms;
        let text = if output.is_json() { String::new() } else { text(&found.value, &session)?.1 };
        let json = query::verified_json(&found);
        Ok(output.answer(&format!("{text}proven for height {height}, created {} ago", age(at)), &json)?)
    }
}

/// Prints a progress line for every 10,000 headers that remain to be verified. It is called once per page of
/// 100.
fn headers_left(left: u64) {
    if left >= 10_000 && left % 10_000 < 100 {
        Output::new(false).progress(&format!(
            "verifying the headers from this block to the end of its epoch: {left} remaining"
        ));
    }
}
