//! `quorate validator proposals` and `post`, and the proposals in `quorate inbox`.

use super::submission::{how_to_submit, sent_by};
use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::NodeAddress;
use crate::cli::terminal::Terminal;
use crate::error::{CliError, reject};
use clap::Args;
use quorate_governance::ChainState;
use quorate_keys::{OpenKey, SecretSource};
use quorate_platform::output::{Output, command_line, table};
use quorate_procedures::validator::{
    Decided, Member, Posting, Signed, chain_state, confirm, pending, pending_by_id, verify_parameters,
};
use quorate_procedures::{Session, tx};
use quorate_rpc_client::types::proposals::{PendingProposal, Subject};
use quorate_types::Instruction;
use serde_json::json;
use std::path::{Path, PathBuf};

#[derive(Debug, Args)]
pub(crate) struct ProposalsArgs {
    /// Show only the proposal with this id.
    id: Option<String>,
    #[command(flatten)]
    node: NodeAddress,
}

#[derive(Debug, Args)]
pub(crate) struct PostArgs {
    /// The approval file (NAME.yes).
    file: PathBuf,
    /// The key file of any account, whose quota pays for the post.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// Your validator's node directory. If the proposal adds a validator, that node starts to accept its connections.
    #[arg(long, value_name = "DIR")]
    home: Option<PathBuf>,
    /// Post the approval that completes a quorum although this validator is outdated or not connected. Repeat the option for
    /// several validators.
    #[arg(long, value_name = "NAME", requires = "key")]
    without: Vec<String>,
    #[command(flatten)]
    node: NodeAddress,
}

/// Describes a pending proposal and its next step.
fn described(chain: &ChainState, proposal: &PendingProposal) -> String {
    let next = if proposal.missing() == 0 {
        format!("To submit it, run:  {}", sent_by(chain, &proposal.instruction, false))
    } else {
        let id = proposal.short_id();
        format!(
            "To approve it, run:  quorate validator approve --proposal {id} --home DIR --key ACCOUNT.json"
        )
    };
    format!("{}{next}\n", table(&proposal.rows()))
}

pub(super) fn list(args: &ProposalsArgs, output: Output) -> Result<(), CliError> {
    let session = args.node.session()?.reporting(Terminal::new(output));
    if let Some(id) = &args.id {
        return show_proposal(&session, id, output);
    }
    let proposals = pending(&session)?;
    let chain = ChainState::ask(&session.node)?;
    let texts: Vec<_> = proposals.iter().map(|proposal| described(&chain, proposal)).collect();
    let text = if texts.is_empty() { "No proposal is pending.".to_owned() } else { texts.join("\n") };
    Ok(output.answer(&text, &json!({ "proposals": proposals }))?)
}

/// Prints the pending proposal with this id.
pub(crate) fn show_proposal(session: &Session, id: &str, output: Output) -> Result<(), CliError> {
    let proposal = pending_by_id(session, id)?;
    Ok(output.answer(&described(&ChainState::ask(&session.node)?, &proposal), &json!(proposal))?)
}

/// Verifies the parameters with which another member's proposal is compared, because a node could hide a change by reporting the
/// new value as the current one. A session that verifies has already done so.
pub(super) fn verify_effect(
    session: &Session,
    chain: &ChainState,
    proposal: &Instruction,
    home: Option<&Path>,
) -> Result<(), CliError> {
    if session.trust.is_some() || !matches!(proposal, Instruction::SetParameters { .. }) {
        return Ok(());
    }
    let Some(home) = home else {
        return reject(
            "the proposal's effect on the parameters cannot be verified without the genesis document. Add --genesis FILE or --home DIR",
        );
    };
    verify_parameters(chain, home)
}

/// Approves the pending proposal with this id, and posts the approval from the account of `key`. With `submit`, that account
/// also submits the proposal if it then has a quorum and changes no validator.
pub(crate) fn approve_proposal(
    session: &Session,
    id: &str,
    identity: Option<&Path>,
    home: Option<&Path>,
    key: &OpenKey,
    submit: bool,
    output: Output,
) -> Result<(), CliError> {
    let chain = chain_state(session)?;
    let member = Member::load(&chain, identity, home, &SecretSource::default())?;
    let proposal = pending_by_id(session, id)?.instruction;
    verify_effect(session, &chain, &proposal, home)?;
    let mut signed = member.approve(&chain, &proposal, None, &*session.user, |rows| {
        confirm(&*session.user, &member.seat, rows)
    })?;
    Posting::new(session, &chain, key, &[]).signed(&mut signed)?;
    report_posted(session, &chain, &signed, submit.then_some(key), output)
}

pub(super) fn post(args: &PostArgs, output: Output) -> Result<(), CliError> {
    let session = args.node.checked_session()?.reporting(Terminal::new(output));
    let chain = ChainState::ask(&session.node)?;
    let key = Unlocking::default().open(&args.key)?;
    let signed =
        Posting::new(&session, &chain, &key, &args.without).file(&args.file, args.home.as_deref())?;
    report_posted(&session, &chain, &signed, None, output)
}

/// Prints the state of the proposal whose approval has been posted. If it has a quorum, `submitter` submits it first.
pub(super) fn report_posted(
    session: &Session,
    chain: &ChainState,
    signed: &Signed,
    submitter: Option<&OpenKey>,
    output: Output,
) -> Result<(), CliError> {
    let proposal = signed.proposal();
    let decided = Decided::collect(session, chain, proposal, &[], Some(signed))?;
    let (Some(subject), Some(decided)) = (Subject::of(proposal), decided) else {
        return reject("this is not an approval of a governance proposal");
    };
    let mut rows = vec![("proposal", subject.short_id(chain.id))];
    rows.extend(decided.rows(chain)?);
    rows.extend(signed.rows.iter().filter(|(name, _)| *name == "admitted").cloned());
    let mut json = decided.json();
    json["id"] = json!(subject.id(chain.id));
    json["file"] = json!(signed.file);
    json["validator"] = json!(signed.validator());
    json["warnings"] = json!(signed.warnings);
    json["applied"] = json!(false);

    let mut text = format!("{}\nThe approval is on the chain's board.\n", table(&rows));
    if let Instruction::ChangeSeat { card: Some(card), .. } = proposal {
        let name = &*card.validator.name;
        let options = command_line(&signed.start_with);
        text += &format!(
            "Send genesis.json to {name}, which starts its node with:\n  quorate node --home DIR {options}\n"
        );
    }
    text += &match (decided.complete(), submitter) {
        (Err(missing), _) => missing.to_string(),
        // Validator set changes have their own commands, which check that the next set can commit.
        (Ok(instruction), Some(key))
            if !matches!(instruction, Instruction::ChangeSeat { .. })
                && decided.check_releases(chain, &[]).is_ok() =>
        {
            let committed = tx::commit(session, key.public().into(), std::slice::from_ref(key), instruction)?;
            json["applied"] = json!(true);
            format!("A quorum has approved, and the proposal was applied at height {}.", committed.height)
        }
        (Ok(instruction), _) => how_to_submit(chain, &instruction, false)?,
    };
    Ok(output.answer(&text, &json)?)
}
