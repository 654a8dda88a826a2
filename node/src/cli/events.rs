//! `quorate events`.

use super::amounts::Units;
use super::node_address::NodeAddress;
use super::receipts::failure;
use super::trust::Trust;
use crate::error::CliError;
use clap::{Args, Subcommand};
use quorate_platform::output::Output;
use quorate_platform::output::end_with_reader;
use quorate_rpc_client::Events;
use quorate_rpc_client::types::block::Outcome;
use quorate_rpc_client::types::search::{Cursor, Notice};
use serde_json::json;

#[derive(Debug, Subcommand)]
pub(crate) enum EventsCommand {
    /// Print a line for each committed transaction or block, until Ctrl-C. None is missed while the node restarts.
    Follow(FollowArgs),
}

#[derive(Debug, Args)]
pub(crate) struct FollowArgs {
    /// Conditions, as in "account = quorate1… AND type = transferred" or "type = block" [default: all transactions].
    #[arg(default_value = "", hide_default_value = true)]
    query: String,
    /// Begin after this place in the chain; 0 is its beginning [default: from now on].
    #[arg(long, value_name = "HEIGHT[.INDEX]")]
    since: Option<Cursor>,
    /// Stop after so many lines.
    #[arg(long, value_name = "COUNT")]
    limit: Option<usize>,
    #[command(flatten)]
    node: NodeAddress,
}

pub(crate) fn run(command: &EventsCommand, output: Output) -> Result<(), CliError> {
    let EventsCommand::Follow(args) = command;
    end_with_reader()?;
    let (client, units) = (args.node.client()?, Units::of(&args.node, &Trust::default())?);
    if let Some(since) = args.since
        && let Ok(status) = client.status()
        && since.height > status.height
    {
        output.progress(&format!(
            "the chain is at height {}: waiting for what comes after {since}",
            status.height
        ));
    }
    let events = Events::new(&client, &args.query, args.since)?;
    for notice in events.take(args.limit.unwrap_or(usize::MAX)) {
        let notice = notice?;
        output.answer(&line(&notice, &units), &json!(notice))?;
    }
    Ok(())
}

fn line(notice: &Notice, units: &Units) -> String {
    match notice {
        Notice::Block { cursor, hash, transactions, .. } => {
            format!("{cursor}  block {hash}, {transactions} transactions")
        }
        Notice::Transaction { cursor, transaction } => {
            let receipt = &transaction.committed.receipt;
            let done = match (receipt.status, receipt.error) {
                (Outcome::Failed, Some(error)) => format!("failed: {}", failure(error)),
                (Outcome::Failed, None) => "failed".to_owned(),
                (Outcome::Success, _) => {
                    let events = receipt.events.iter().map(|event| units.in_words(&json!(event)).to_string());
                    events.collect::<Vec<_>>().join(" ")
                }
            };
            format!("{cursor}  {}  {done}", transaction.committed.id)
        }
    }
}
