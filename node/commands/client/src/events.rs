//! `quorate events`, which prints committed transactions and blocks as a node reports them.

use crate::amounts::Units;
use crate::contract_output::is_movement;
use crate::error::Error;
use crate::options::node::NodeAddress;
use crate::query::lists::movement;
use crate::query::text_output::receipt;
use crate::terminal::Terminal;
use clap::{Args, Subcommand};
use quorate_platform::output::{Output, exit_when_stdout_closes};
use quorate_rpc_client::Events;
use quorate_rpc_client::types::block::{Outcome, ReceiptView};
use quorate_rpc_client::types::search::{Cursor, Notice};
use serde_json::json;

#[derive(Debug, Subcommand)]
pub enum EventsCommand {
    /// Print committed transactions or blocks as they happen.
    ///
    /// The command prints one line for each match until you press Ctrl-C. If the node restarts, the command
    /// reconnects and misses nothing.
    #[command(visible_aliases = ["watch", "subscribe"])]
    Follow(FollowArgs),
}

#[derive(Debug, Args)]
pub struct FollowArgs {
    /// A filter, such as "account = quorate1… AND type = transferred" or "type = block" [default: all
    /// transactions].
    #[arg(default_value = "", hide_default_value = true)]
    query: String,
    /// Start after this block height and optional transaction index. Use 0 to start at genesis [default: the
    /// latest block].
    #[arg(long, value_name = "HEIGHT[.INDEX]")]
    since: Option<Cursor>,
    /// Exit after this many lines.
    #[arg(long, value_name = "COUNT")]
    limit: Option<usize>,
    #[command(flatten)]
    node: NodeAddress,
}

pub(crate) fn run(command: &EventsCommand, output: Output) -> Result<(), Error> {
    let EventsCommand::Follow(args) = command;
    exit_when_stdout_closes()?;
    let session = args.node.checked_session()?;
    let units = Units::of(&session)?;
    let client = session.node;
    Terminal::new(output).note_unverified();
    if let Some(since) = args.since
        && let Ok(status) = client.status()
        && since.height > status.height
    {
        output.progress(&format!(
            "the chain is only at height {}. Waiting for events after {since}",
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
            let ReceiptView { status, events, .. } = &transaction.committed.receipt;
            let done = match status {
                Outcome::Failed => receipt(transaction),
                Outcome::Success => {
                    let movements =
                        transaction.movements().into_iter().map(|one| movement(&one, units).join("  "));
                    let others = events
                        .iter()
                        .filter(|event| !is_movement(event))
                        .map(|event| units.in_words(&json!(event)).to_string());
                    movements.chain(others).collect::<Vec<_>>().join("  ")
                }
            };
            format!("{cursor}  {}  {done}", transaction.committed.id)
        }
    }
}
