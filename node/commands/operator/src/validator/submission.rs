//! Tells the user how a governance proposal is submitted.

use crate::error::Error;
use quorate_governance::{ChainState, Reachability};
use quorate_platform::output::quoted;
use quorate_rpc_client::types::proposals::Subject;
use quorate_types::Instruction;

/// Returns the command line that submits a proposal once a quorum has approved it. The approvals are `in_files`, or else posted on
/// the chain. `ChangeSeat` is a validator set change, whose `card` describes a joining validator.
pub(super) fn submit_command(chain: &ChainState, proposal: &Instruction, in_files: bool) -> String {
    let files = if in_files { " *.yes" } else { "" };
    let command = match proposal {
        Instruction::ChangeSeat { card: Some(_), .. } => format!("join{files} --home DIR"),
        Instruction::ChangeSeat { leaves: Some(key), .. }
            if let Some((_, leaver)) = chain.set.find_by_identity(*key) =>
        {
            format!("remove {}{files}", quoted(&*leaver.name))
        }
        _ if !in_files && let Some(subject) = Subject::of(proposal) => {
            format!("apply --proposal {}", subject.short_id(chain.id))
        }
        _ => format!("apply{files}"),
    };
    format!("quorate validator {command} --key ACCOUNT.json")
}

/// Returns the next step for a proposal that a quorum has approved.
pub(super) fn how_to_submit(
    chain: &ChainState,
    proposal: &Instruction,
    in_files: bool,
) -> Result<String, Error> {
    let command = submit_command(chain, proposal, in_files);
    if !matches!(proposal, Instruction::ChangeSeat { .. })
        && let Err(why) =
            Reachability::ask(chain)?.check_releases(&chain.set, chain.rules.version, proposal, &[])
    {
        return Ok(format!(
            "A quorum has approved, but the proposal cannot be submitted yet, because {why}\nThen run:  {command}"
        ));
    }
    Ok(format!("A quorum has approved. To submit the proposal, run:  {command}"))
}
