//! `quorate validator proposals`, which lists the governance proposals whose approvals members have posted on the chain.

use super::posted::{pending, pending_by_id};
use super::submission::submit_command;
use crate::error::Error;
use clap::Args;
use quorate_client_commands::{NodeAddress, Session, Terminal};
use quorate_governance::ChainState;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::proposals::PendingProposal;
use serde_json::json;

#[derive(Debug, Args)]
pub struct ProposalsArgs {
    /// Show only the proposal with this id.
    id: Option<String>,
    #[command(flatten)]
    node: NodeAddress,
}

/// Describes a pending proposal and its next step.
fn described(chain: &ChainState, proposal: &PendingProposal) -> String {
    let next = if proposal.missing() == 0 {
        format!("To submit it, run:  {}", submit_command(chain, &proposal.instruction, false))
    } else {
        let id = proposal.short_id();
        format!(
            "To approve it, run:  quorate validator approve --proposal {id} --home DIR --key ACCOUNT.json"
        )
    };
    format!("{}{next}\n", table(&proposal.rows()))
}

pub(super) fn list(args: &ProposalsArgs, output: Output) -> Result<(), Error> {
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
pub(crate) fn show_proposal(session: &Session, id: &str, output: Output) -> Result<(), Error> {
    let proposal = pending_by_id(session, id)?;
    Ok(output.answer(&described(&ChainState::ask(&session.node)?, &proposal), &json!(proposal))?)
}
