//! `quorate why`.

use super::node_address::NodeAddress;
use crate::error::CliError;
use clap::Args;
use quorate_platform::output::Output;
use quorate_rpc_client::types::links::{LinkView, Links};
use quorate_rpc_client::types::node::{Health, HealthStatus};
use quorate_types::text::shown;

#[derive(Debug, Args)]
pub(crate) struct WhyArgs {
    #[command(flatten)]
    node: NodeAddress,
    /// Also show the round trip, queue and throughput of the link to each peer.
    #[arg(long)]
    links: bool,
}

pub(crate) fn run(args: &WhyArgs, output: Output) -> Result<(), CliError> {
    let client = args.node.client()?;
    let health = client.health()?;
    let (mut text, mut json) = (words(&health), serde_json::json!(health));
    if args.links {
        let links = match client.ask(&Links {}) {
            Err(error) if error.reason() == Some("unknown_method") => {
                text += "\nThis node runs a release that does not measure its links.";
                return Ok(output.answer(&text, &json)?);
            }
            answer => answer?.links,
        };
        let row = |peer: &str, cells: [String; 6]| {
            format!("\n{peer:13}{}", cells.map(|cell| format!("{cell:>15}")).concat())
        };
        text += &format!("\n{}", row("Peer", LinkView::HEADINGS.map(str::to_owned)));
        for link in &links {
            let peer = link.validator.map_or_else(
                || format!("{:.12}", link.network.to_string()),
                |index| format!("validator {index}"),
            );
            text += &row(&peer, link.cells());
        }
        json["links"] = serde_json::json!(links);
    }
    Ok(output.answer(&text, &json)?)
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
