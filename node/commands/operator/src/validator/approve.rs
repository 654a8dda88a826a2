//! `quorate validator approve`, which signs a governance proposal with a member's identity key. The approval is written to a file,
//! or posted on the chain's *board*, where the other members find it.

use super::approval::{Member, SignedApproval, confirm, default_file};
use super::collected::decision_json;
use super::post::{Posting, report_posted};
use super::posted::chain_state;
use super::proposal_options::{ProposalArgs, proposed_instruction};
use super::submission::submit_command;
use crate::error::{Error, reject};
use clap::Args;
use quorate_client_commands::{NodeAddress, Session, Terminal, UnlockArgs};
use quorate_governance::ChainState;
use quorate_keys::SecretSource;
use quorate_platform::output::{Output, command_line, quoted, table};
use quorate_rpc_client::VerifyingClient;
use quorate_rpc_client::types::state::ConsensusParams;
use quorate_types::{Height, Instruction};
use serde_json::json;
use std::path::{Path, PathBuf};

#[derive(Debug, Args)]
pub struct ApproveArgs {
    #[command(flatten)]
    proposed: ProposalArgs,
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

pub(super) fn approve(args: &ApproveArgs, output: Output) -> Result<(), Error> {
    let session = args.node.session()?.reporting(Terminal { output, yes: args.yes });
    let chain = chain_state(&session)?;
    let pin = SecretSource::default();
    let member = Member::load(&chain, args.identity.as_deref(), args.home.as_deref(), &pin)?;
    let proposal = proposed_instruction(&args.proposed, &session, &chain)?;
    if args.proposed.proposal.is_some() {
        verify_effect(&session, &chain, &proposal, args.home.as_deref())?;
    }
    let key = args.key.as_ref().map(|path| UnlockArgs::default().open(path)).transpose()?;
    let out = args.out.clone().or_else(|| key.is_none().then(|| default_file(&member.seat)));
    // Only a proposal that is given by its id needs confirmation, because the id does not show what it changes.
    let mut signed = member.approve(&chain, &proposal, out, &*session.user, |rows| {
        args.proposed.proposal.as_ref().map_or(Ok(()), |_| confirm(&*session.user, &member.seat, rows))
    })?;
    let Some(key) = key else { return report_file(&chain, &signed, output) };
    Posting { session: &session, chain: &chain, key: &key, without: &args.without }.post_own(&mut signed)?;
    report_posted(&session, &chain, &signed, None, output)
}

/// Prints an approval that is only in a file, and the next steps.
fn report_file(chain: &ChainState, signed: &SignedApproval, output: Output) -> Result<(), Error> {
    let proposal = &signed.approved.instruction;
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
    if let Instruction::ChangeSeat { card: Some(card), .. } = proposal {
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
    rows.extend([("approved by", signed.approved.validator.clone()), ("file", out.display().to_string())]);
    let json = json!({
        "file": out, "validator": signed.approved.validator, "needed": needed, "decision": decision_json(proposal),
        "warnings": signed.warnings,
    });
    let text = format!("{}\n{}\n  {}", table(&rows), next.join("\n"), submit_command(chain, proposal, true));
    Ok(output.answer(&text, &json)?)
}

/// Verifies the parameters with which another member's proposal is compared, because a node could hide a change by reporting the
/// new value as the current one. A session that verifies has already done so.
pub(crate) fn verify_effect(
    session: &Session,
    chain: &ChainState,
    proposal: &Instruction,
    home: Option<&Path>,
) -> Result<(), Error> {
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

/// Verifies the node's chain parameters against the genesis document in `home`. This also matters for a new protocol version,
/// whose proposal contains all current parameters.
/// A proof does not show that they are the latest ones.
pub(super) fn verify_parameters(chain: &ChainState, home: &Path) -> Result<(), Error> {
    let genesis = chain.genesis_in(home)?;
    // The genesis state has no certificate, and therefore no proof.
    let proven = if chain.status.height == Height::ZERO {
        Some(genesis.parameters().clone())
    } else {
        VerifyingClient::new(chain.node.clone(), genesis.to_light_client())
            .possibly_stale(ConsensusParams::new())?
            .value
    };
    if proven.as_ref() != Some(&chain.parameters) {
        return reject(
            "nothing was signed, because the node reported chain parameters that differ from the proven ones. Check that \
             --rpc names your own node, and try again",
        );
    }
    Ok(())
}
