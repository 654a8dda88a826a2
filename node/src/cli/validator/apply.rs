//! `quorate validator apply`, which shows who has approved a governance proposal, and submits it once a quorum has.

use super::approval::{self, seat_change, sent_by};
use super::change::{ASK_EVERY, LOOK_FOR};
use super::decided::Decided;
use super::review::why_obsolete;
use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::tx;
use crate::error::CliError;
use clap::Args;
use quorate_governance::{ChainState, Reachability};
use quorate_platform::clock::now;
use quorate_platform::output::{Output, table};
use quorate_types::Instruction;
use std::path::PathBuf;
use std::time::Instant;

#[derive(Debug, Args)]
pub(crate) struct ApplyArgs {
    /// The members' approval files (*.yes), all for the same proposal.
    #[arg(required = true, value_name = "FILE")]
    approvals: Vec<PathBuf>,
    /// The key file of any account, which submits the proposal and whose quota pays for it. Without it, the
    /// approvals are only displayed.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Submit the proposal although this validator is outdated or not connected. An outdated validator stops until it is
    /// upgraded, so the others must form a quorum. Repeat the option for several validators.
    #[arg(long, value_name = "NAME", requires = "key")]
    without: Vec<String>,
    #[command(flatten)]
    node: NodeAddress,
}

/// Fails if the proposal would stop a validator, or would wait in the mempool and take effect at an unplanned time.
fn check_releases(args: &ApplyArgs, chain: &ChainState, proposal: &Instruction) -> Result<(), CliError> {
    let identity = |name: &String| chain.named(name).map(|seat| seat.identity);
    let without = args.without.iter().map(identity).collect::<Result<Vec<_>, _>>()?;
    let began = Instant::now();
    loop {
        let reachable = Reachability::ask(chain)?;
        let is_any_unknown = chain.set.validators().iter().any(|seat| reachable.program(seat).is_none());
        match reachable.check_releases(&chain.set, chain.rules.version, proposal, &without) {
            // A node that has just started does not know its peers' releases yet.
            Err(_) if is_any_unknown && began.elapsed() < LOOK_FOR => std::thread::sleep(5 * ASK_EVERY),
            Err(why) => {
                return Err(CliError::Usage(format!("the proposal was not submitted, because {why}")));
            }
            Ok(()) => return Ok(()),
        }
    }
}

/// Returns the next step for a proposal that a quorum has approved.
fn how_to_submit(chain: &ChainState, proposal: &Instruction) -> Result<String, CliError> {
    let command = sent_by(chain, proposal);
    if seat_change(proposal).is_err()
        && let Err(why) =
            Reachability::ask(chain)?.check_releases(&chain.set, chain.rules.version, proposal, &[])
    {
        return Ok(format!(
            "A quorum has approved, but the proposal cannot be submitted yet, because {why}\nThen run:  {command}"
        ));
    }
    Ok(format!("A quorum has approved. To submit the proposal, run:  {command}"))
}

pub(super) fn run(args: &ApplyArgs, output: Output) -> Result<(), CliError> {
    let chain = ChainState::ask(&args.node.client()?)?;
    let decided = Decided::of(&chain, &approval::read_all(&args.approvals, &chain)?, now())?;
    let mut shown = table(&decided.rows(&chain)?);
    let next = match (decided.complete(), &args.key) {
        (Err(_), _)
            if let Some((decision, _)) = decided.instruction.decision()
                && let Some(why) = why_obsolete(decision, &chain)? =>
        {
            shown = table(&chain.changes(&decided.instruction)?);
            why
        }
        (Err(missing), _) => missing.to_string(),
        // Validator set changes have their own commands, which check that the next set can commit.
        (Ok(instruction), Some(key)) if seat_change(&instruction).is_err() => {
            output.progress(&shown);
            check_releases(args, &chain, &instruction)?;
            return tx::send_alone(&chain.node, &Unlocking::default().open(key)?, &instruction, output);
        }
        (Ok(instruction), _) => how_to_submit(&chain, &instruction)?,
    };
    // Without a key, the command only displays the approvals.
    if args.key.is_none() {
        return Ok(output.answer(&format!("{shown}\n{next}\n"), &decided.json())?);
    }
    output.answer(&shown, &decided.json())?;
    Err(CliError::Usage(next))
}
