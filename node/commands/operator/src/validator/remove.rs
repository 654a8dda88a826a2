//! `quorate validator remove`, which submits a validator's removal once a quorum of members has approved it.

use super::change::{Change, SenderArgs, report, wait_until_caught_up};
use super::collected::{CollectedApprovals, read_set_change_approvals};
use crate::error::Error;
use clap::Args;
use quorate_governance::Reachability;
use quorate_platform::output::Output;
use quorate_types::validator::ValidatorSetChange;
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct RemoveArgs {
    /// The name of the validator to remove.
    name: String,
    /// The approval files (*.yes) of a quorum of the members [default: the approvals on the chain's board].
    #[arg(value_name = "FILE")]
    approvals: Vec<PathBuf>,
    #[command(flatten)]
    sender: SenderArgs,
}

pub(super) fn remove(args: &RemoveArgs, output: Output) -> Result<(), Error> {
    let (key, session) = args.sender.open(output)?;
    let chain = wait_until_caught_up(&session)?;
    let leaver = chain.named(&args.name)?;
    // `card` would be the descriptor of a joining validator.
    let removal = ValidatorSetChange { leaves: Some(leaver.identity), card: None };
    let files = read_set_change_approvals(&args.approvals, &chain, &session, |change| change == removal)?;
    // `next` gives the validator set after the change, and `reply` tells whether one of its members can be expected to vote.
    let change = Change {
        member: leaver,
        is_made: &|chain| chain.set.find_by_identity(leaver.identity).is_none(),
        next: &|chain| Ok(chain.after(removal)?),
        reply: &Reachability::reply,
        sign: &|chain, _| CollectedApprovals::of(chain, &files)?.complete(),
    };
    let changed = change.make(&session, &key, &chain)?;
    let name = &*changed.validator.name;
    let next = format!(
        "{name} can now be shut down. A running node erases its consensus key automatically. If `quorate \
         keys show` still lists one for that node, destroy its keys/ directory."
    );
    report(&changed, "has left the validator set", &next, json!({ "validator": name }), output)
}
