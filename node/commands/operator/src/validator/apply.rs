//! `quorate validator apply`, which shows the members' approvals of a governance proposal and submits it. They come from files, or
//! from the chain's *board*, where members post them.

use super::approval::read_all;
use super::collected::CollectedApprovals;
use super::posted::{as_file, pending_by_id};
use super::review::why_obsolete;
use super::submission::how_to_submit;
use crate::error::Error;
use clap::Args;
use quorate_client_commands::{NodeAddress, Terminal, UnlockArgs, send_alone};
use quorate_governance::ChainState;
use quorate_platform::output::{Output, table};
use quorate_types::Instruction;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct ApplyArgs {
    /// The members' approval files (*.yes), all for the same proposal.
    #[arg(required_unless_present = "proposal", value_name = "FILE")]
    approvals: Vec<PathBuf>,
    /// Take the approvals of the pending proposal with this id from the chain's board.
    #[arg(long, value_name = "ID")]
    proposal: Option<String>,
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

pub(super) fn apply(args: &ApplyArgs, output: Output) -> Result<(), Error> {
    let session = args.node.checked_session()?.reporting(Terminal::new(output));
    let chain = ChainState::ask(&session.node)?;
    let posted = args.proposal.as_ref().map(|id| pending_by_id(&session, id)).transpose()?;
    let mut files = Vec::from_iter(posted.map(|proposal| as_file(&chain, proposal)));
    files.extend(read_all(&args.approvals, &chain)?);
    let decided = CollectedApprovals::of(&chain, &files)?;
    let mut shown = table(&decided.rows(&chain)?);
    let next = match (decided.complete(), &args.key) {
        (Err(_), _) if let Some(why) = why_obsolete(&decided.instruction, &chain)? => {
            shown = table(&chain.changes(&decided.instruction)?);
            why
        }
        (Err(missing), _) => missing.to_string(),
        // Validator set changes have their own commands, which check that the next set can commit.
        (Ok(instruction), Some(key)) if !matches!(instruction, Instruction::ChangeSeat { .. }) => {
            output.progress(&shown);
            // This fails if a validator's program is too old for the proposal.
            decided.check_releases(&chain, &args.without)?;
            return Ok(send_alone(&session, &UnlockArgs::default().open(key)?, &instruction, output)?);
        }
        (Ok(instruction), _) => how_to_submit(&chain, &instruction, !args.approvals.is_empty())?,
    };
    // Without a key, the command only displays the approvals.
    if args.key.is_none() {
        return Ok(output.answer(&format!("{shown}\n{next}\n"), &decided.json())?);
    }
    output.answer(&shown, &decided.json())?;
    Err(Error::Usage(next))
}
