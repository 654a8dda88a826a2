//! `quorate statement`, which prints or saves an account statement.

use super::amounts::AssetArg;
use super::links::AccountArg;
use super::node_address::NodeAddress;
use super::proof::save_to;
use super::query::{Period, bad_response, explain_pruned, fetch};
use super::statement_output::{Assurance, Export, verified_statement};
use super::trust::Trust;
use crate::error::CliError;
use clap::Args;
use quorate_platform::output::Output;
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::statement::{STATEMENT_PAGE_MAX, Statement, StatementAnswer, StatementOf};
use quorate_rpc_client::{Client, SavedProof};
use serde::Deserialize;
use serde_json::json;
use std::path::PathBuf;

/// Print an account statement for one asset and period.
///
/// A statement has the opening balance, every movement and the closing balance. The node must have `history` turned on.
/// With --genesis or --proof, the period can have at most 5,000 transactions.
#[derive(Debug, Args)]
pub(crate) struct StatementArgs {
    /// The account's address.
    address: AccountArg,
    /// The asset's id, its ERC-20 address, or its symbol if no other asset has it [default: the native asset].
    #[arg(long)]
    asset: Option<AssetArg>,
    #[command(flatten)]
    period: Period,
    #[command(flatten)]
    export: Export,
    /// Also save the statement with its proofs to this file, which `quorate proof verify` checks offline.
    #[arg(long, value_name = "FILE")]
    proof: Option<PathBuf>,
    #[command(flatten)]
    node: NodeAddress,
    #[command(flatten)]
    trust: Trust,
}

pub(crate) fn run(args: &StatementArgs, output: Output) -> Result<(), CliError> {
    args.export.check(output)?;
    if args.proof.as_deref().is_some_and(|proof| args.export.writes_to(proof)) {
        return Err(CliError::Usage("--proof and --out name the same file. Give two names".to_owned()));
    }
    export(args, output).map_err(|error| explain_pruned(error, &args.node))
}

fn export(args: &StatementArgs, output: Output) -> Result<(), CliError> {
    let client = args.node.client()?;
    let mut call = StatementOf::default();
    call.address = args.address.find(&client)?;
    call.asset = args.asset.as_ref().map(|asset| asset.find(&client)).transpose()?;
    (call.from, call.to) = (args.period.from, args.period.to);
    if args.proof.is_none() && args.trust.genesis().is_none() {
        return stream(args, &client, call, output);
    }

    let verifying = args.trust.client(&args.node)?;
    let saved = client.save_proof(StatementOf::METHOD, json!(call))?;
    let (statement, assurance) = match verifying {
        None => (unverified(&saved)?, Assurance::Node),
        Some(mut verifying) => {
            let mut trusted = verifying.trusted().clone();
            let verified = args.trust.ask(&mut verifying, |_| Ok(saved.verify_learning(&mut trusted)?))?;
            let proven = verified_statement(&verified.value)?;
            args.asset.iter().try_for_each(|asset| asset.check_symbol(&proven.0.symbol))?;
            proven
        }
    };
    if let Some(path) = &args.proof {
        output.progress(&save_to(path, &saved)?);
    }
    args.export.write(statement, || Ok(None), &assurance, output)
}

fn unverified(saved: &SavedProof) -> Result<Statement, CliError> {
    Statement::deserialize(&json!(saved)["result"]).map_err(bad_response)
}

/// Writes the account statement one page at a time, so that its length does not affect the memory use.
fn stream(
    args: &StatementArgs,
    client: &Client,
    mut call: StatementOf,
    output: Output,
) -> Result<(), CliError> {
    call.limit = Some(STATEMENT_PAGE_MAX);
    let first: StatementAnswer = fetch(client, StatementOf::METHOD, &json!(call))?;
    if let Some(start) =
        first.statement.from_ms.filter(|start| first.statement.closing.timestamp_ms < Some(*start))
        && !first.statement.period_ended
    {
        output.progress(&format!(
            "warning: the period has not begun on the chain, which has no block at or after {}. Both balances are \
             the current balance. Check --from",
            start.utc()
        ));
    }
    call.cursor = first.next;
    let next_page = || {
        if call.cursor.is_none() {
            return Ok(None);
        }
        let page: StatementAnswer = fetch(client, StatementOf::METHOD, &json!(call))?;
        if page.next == call.cursor {
            return Err(bad_response("it repeats its cursor"));
        }
        call.cursor = page.next;
        Ok(Some(page.statement))
    };
    args.export.write(first.statement, next_page, &Assurance::Node, output)
}
