//! `quorate statement`, which prints or saves an account statement.

use super::amounts::AssetArg;
use super::links::AccountArg;
use super::node_address::NodeAddress;
use super::proof::save_part;
use super::query::{Period, bad_response, explain_pruned, fetch};
use super::statement_output::{Assurance, Export, verified_statement};
use super::trust::Trust;
use crate::error::CliError;
use clap::Args;
use quorate_platform::output::Output;
use quorate_rpc_client::types::Call;
use quorate_rpc_client::types::statement::{STATEMENT_PAGE_MAX, Statement, StatementAnswer, StatementOf};
use quorate_rpc_client::{Client, SavedProof, VerifyingClient};
use serde::Deserialize;
use serde_json::json;
use std::path::PathBuf;

/// Print an account statement for one asset and period.
///
/// A statement has the opening balance, every movement and the closing balance. The node must have `history` turned on.
/// With --genesis or --proof, a period that is too large for one proof is proven in several parts.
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
    /// Several parts are saved as FILE.part1, FILE.part2 and so on.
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

    let mut verifying = args.trust.client(&args.node)?;
    let mut whole = None;
    let params = json!(call);
    for (number, saved) in (1..).zip(client.save_proof_parts(StatementOf::METHOD, params.clone())) {
        let saved = saved?;
        let part = read_proof(args, verifying.as_mut(), &saved)?;
        whole = Some(match whole {
            None => part,
            Some(earlier) => join(earlier, part)?,
        });
        if let Some(path) = &args.proof {
            output.progress(&save_part(path, &params, number, &saved)?.message);
        }
    }
    let (statement, assurance) = whole.ok_or_else(|| bad_response("it has no proof"))?;
    args.export.write(statement, || Ok(None), &assurance, output)
}

/// Returns the statement in a proof. It is verified if the user has given a genesis document.
fn read_proof(
    args: &StatementArgs,
    verifying: Option<&mut VerifyingClient>,
    saved: &SavedProof,
) -> Result<(Statement, Assurance), CliError> {
    let Some(verifying) = verifying else {
        let statement = Statement::deserialize(&json!(saved)["result"]).map_err(bad_response)?;
        return Ok((statement, Assurance::Node));
    };
    let mut trusted = verifying.trusted().clone();
    let verified = args.trust.ask(verifying, |_| Ok(saved.verify_learning(&mut trusted)?))?;
    let (statement, assurance) = verified_statement(&verified.value)?;
    args.asset.iter().try_for_each(|asset| asset.check_symbol(&statement.symbol))?;
    Ok((statement, assurance))
}

/// Joins the statements of two consecutive periods. The limits of both proofs apply to the result.
fn join(
    (mut statement, mut assurance): (Statement, Assurance),
    (later, later_assurance): (Statement, Assurance),
) -> Result<(Statement, Assurance), CliError> {
    if statement.closing != later.opening {
        return Err(bad_response("a part of the statement does not start where the previous one ends"));
    }
    statement.to_ms = later.to_ms;
    statement.period_ended = later.period_ended;
    statement.closing = later.closing;
    statement.movements.extend(later.movements);
    if let (Assurance::Verified(limits), Assurance::Verified(mut more)) = (&mut assurance, later_assurance) {
        more.retain(|limit| !limits.contains(limit));
        limits.extend(more);
    }
    Ok((statement, assurance))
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
