//! `quorate validator approve` and `apply`.

use super::board::{report_posted, verify_effect};
use super::proposed::{Proposed, wanted};
use super::submission::{how_to_submit, sent_by};
use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::cli::tx;
use crate::error::CliError;
use clap::Args;
use quorate_governance::ChainState;
use quorate_keys::SecretSource;
use quorate_platform::output::{Output, command_line, quoted, table};
use quorate_procedures::validator::{
    Decided, Member, Posting, Signed, chain_state, confirm, decision_json, default_file, pending_by_id,
};
use quorate_types::Instruction;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct ApproveArgs {
    #[command(flatten)]
    proposed: Proposed,
    /// Your validator's node directory.
    #[arg(long, value_name = "DIR", required_unless_present = "identity")]
    home: Option<PathBuf>,
    /// Your identity key file [default: HOME/keys/identity.json].
    #[arg(long, value_name = "FILE")]
    identity: Option<PathBuf>,
    /// The key file of any account, which posts your approval on the chain's board and whose quota pays for it.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// The approval file to write [default without --key: NAME.yes, where NAME is your validator's name].
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Post the approval that completes the quorum of an upgrade although this validator is outdated or not connected. Repeat the
    /// option for several validators.
    #[arg(long, value_name = "NAME", requires = "key")]
    without: Vec<String>,
    /// Sign the proposal given with --proposal without asking for confirmation.
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
pub(crate) struct ApplyArgs {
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

pub(super) fn approve(args: &ApproveArgs, output: Output) -> Result<(), CliError> {
    let session = args.node.session()?.reporting(Terminal { output, yes: args.yes });
    let chain = chain_state(&session)?;
    let pin = SecretSource::default();
    let member = Member::load(&chain, args.identity.as_deref(), args.home.as_deref(), &pin)?;
    let wanted = wanted(&args.proposed, &session, &chain)?;
    if args.proposed.proposal.is_some() {
        verify_effect(&session, &chain, &wanted, args.home.as_deref())?;
    }
    let key = args.key.as_ref().map(|path| Unlocking::default().open(path)).transpose()?;
    let out = args.out.clone().or_else(|| key.is_none().then(|| default_file(&member.seat)));
    // An id does not tell the user what it stands for.
    let mut signed = member.approve(&chain, &wanted, out, &*session.user, |rows| {
        args.proposed.proposal.as_ref().map_or(Ok(()), |_| confirm(&*session.user, &member.seat, rows))
    })?;
    let Some(key) = key else { return report_file(&chain, &signed, output) };
    Posting::new(&session, &chain, &key, &args.without).signed(&mut signed)?;
    report_posted(&session, &chain, &signed, None, output)
}

/// Prints an approval that is only in a file, and the next steps.
fn report_file(chain: &ChainState, signed: &Signed, output: Output) -> Result<(), CliError> {
    let wanted = signed.proposal();
    let out = signed.file.clone().unwrap_or_default();
    let needed = chain.set.quorum().q();
    let mut next = Vec::new();
    next.push(format!(
        "Post this file on the chain's board with:\n  \
         quorate validator post {0} --key ACCOUNT.json\n\
         Or send it to the other members. They approve the same proposal with:\n  \
         quorate validator approve {0} --home DIR [--identity FILE]",
        quoted(&out)
    ));
    if let Instruction::ChangeSeat { card: Some(card), .. } = wanted {
        let name = &*card.validator.name;
        let options = command_line(&signed.start_with);
        next.push(format!(
            "Send this file and genesis.json to {name}, which starts its node with:\n  \
             quorate node --home DIR {options}"
        ));
        next.push(format!("With {needed} approval files, it joins the validator set with:"));
    } else {
        next.push(format!("With {needed} approval files, any account can submit the proposal with:"));
    }
    let mut rows = signed.rows.clone();
    rows.extend([("approved by", signed.validator().to_owned()), ("file", out.display().to_string())]);
    let json = json!({
        "file": out, "validator": signed.validator(), "needed": needed, "decision": decision_json(wanted),
        "warnings": signed.warnings,
    });
    let text = format!("{}\n{}\n  {}", table(&rows), next.join("\n"), sent_by(chain, wanted, true));
    Ok(output.answer(&text, &json)?)
}

pub(super) fn apply(args: &ApplyArgs, output: Output) -> Result<(), CliError> {
    let session = args.node.checked_session()?.reporting(Terminal::new(output));
    let chain = ChainState::ask(&session.node)?;
    let decided = match &args.proposal {
        Some(id) => Decided::posted(&chain, pending_by_id(&session, id)?, &args.approvals)?,
        None => Decided::read(&chain, &args.approvals)?,
    };
    let mut shown = table(&decided.rows(&chain)?);
    let next = match (decided.complete(), &args.key) {
        (Err(_), _) if let Some(why) = decided.why_obsolete(&chain)? => {
            shown = table(&chain.changes(&decided.instruction)?);
            why
        }
        (Err(missing), _) => missing.to_string(),
        // Validator set changes have their own commands, which check that the next set can commit.
        (Ok(instruction), Some(key)) if !matches!(instruction, Instruction::ChangeSeat { .. }) => {
            output.progress(&shown);
            decided.check_releases(&chain, &args.without)?;
            return tx::send_alone(&session, &Unlocking::default().open(key)?, &instruction, output);
        }
        (Ok(instruction), _) => how_to_submit(&chain, &instruction, !args.approvals.is_empty())?,
    };
    // Without a key, the command only displays the approvals.
    if args.key.is_none() {
        return Ok(output.answer(&format!("{shown}\n{next}\n"), &decided.json())?);
    }
    output.answer(&shown, &decided.json())?;
    Err(CliError::Usage(next))
}
