//! `quorate why`.

use super::node_address::NodeAddress;
use crate::error::CliError;
use clap::Args;
use quorate_platform::output::Output;
use quorate_rpc_client::types::node::{Health, HealthStatus};
use quorate_types::text::shown;

#[derive(Debug, Args)]
pub(crate) struct WhyArgs {
    #[command(flatten)]
    node: NodeAddress,
}

pub(crate) fn run(args: &WhyArgs, output: Output) -> Result<(), CliError> {
    let health = args.node.client()?.health()?;
    Ok(output.answer(&words(&health), &serde_json::json!(health))?)
}

pub(super) fn words(health: &Health) -> String {
    let Health { status, reason, height, quorum, present, absent, notes, .. } = health;
    let total = *present as usize + absent.len();
    let mut lines = vec![match (status, reason) {
        (HealthStatus::Ok, _) | (_, None) => {
            "Nothing is missing: the chain is healthy, and commits transactions as they arrive.".to_owned()
        }
        (_, Some(reason)) => reason.clone(),
    }];
    lines.extend(notes.iter().filter(|note| Some(*note) != reason.as_ref()).cloned());
    lines.push(format!(
        "Height {height}; {present} of {total} validators are voting, and {quorum} make a quorum."
    ));
    // Each is a sentence of the node's, on a line of its own.
    lines.iter().map(|line| shown(line)).collect::<Vec<_>>().join("\n")
}
