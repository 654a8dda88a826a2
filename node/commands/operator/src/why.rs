//! `quorate why`, which explains whether the chain can commit blocks.

use crate::error::{Error, reject};
use clap::Args;
use quorate_client_commands::NodeAddress;
use quorate_ledger::MISSING_BLOCKS_PREFIX;
use quorate_platform::output::Output;
use quorate_rpc_client::types::links::{LinkView, Links, describe_tolerance};
use quorate_rpc_client::types::node::{Health, HealthStatus};
use quorate_types::text::shown;

#[derive(Debug, Args)]
pub struct WhyArgs {
    #[command(flatten)]
    node: NodeAddress,
    /// Also show the round trip, queue and throughput of the link to each peer.
    #[arg(long)]
    links: bool,
}

pub(crate) fn run(args: &WhyArgs, output: Output) -> Result<(), Error> {
    let client = args.node.client()?;
    let health = client.health()?;
    let mut text = describe_health(&health);
    let mut json = serde_json::json!(health);
    let links = client.ask(&Links {});
    if let Some(failures) = links.as_ref().ok().and_then(|links| links.tolerated_failures) {
        json["tolerated_failures"] = failures.into();
        // The node's own notes state the tolerance if a validator is absent or a connection is not direct.
        let sentence = describe_tolerance(failures);
        if health.absent.is_empty() && !text.contains(&sentence) {
            text += &format!("\n{sentence}");
        }
    }
    if args.links {
        let links = links?.links;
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
    output.answer(&text, &json)?;
    if health.status.is_stale() {
        return reject(format!(
            "this node commits no new blocks, because its health is {}",
            health.status.name()
        ));
    }
    Ok(())
}

/// Explains in a few lines whether the chain can commit blocks, and if not, why.
pub(crate) fn describe_health(health: &Health) -> String {
    let Health { status, reason, height, quorum, present, absent, notes, .. } = health;
    let total = *present as usize + absent.len();
    let lacks_blocks = notes.iter().any(|note| note.starts_with(MISSING_BLOCKS_PREFIX));
    let mut lines = vec![match (status, reason) {
        (HealthStatus::Ok, _) | (_, None) if lacks_blocks => {
            "The chain is healthy, but this node's ledger is incomplete. Keep any other copy of its earlier blocks."
                .to_owned()
        }
        (HealthStatus::Ok, _) if !notes.is_empty() => "Nothing is missing: the chain is healthy.".to_owned(),
        (HealthStatus::Ok, _) | (_, None) => {
            "Nothing is missing: the chain is healthy, and commits transactions as they arrive.".to_owned()
        }
        (_, Some(reason)) => reason.clone(),
    }];
    lines.extend(notes.iter().filter(|note| Some(*note) != reason.as_ref()).cloned());
    lines.push(format!(
        "Height {height}; {present} of {total} validators are voting, and {quorum} make a quorum."
    ));
    // The node has written these sentences, so their control characters are escaped.
    lines.iter().map(|line| shown(line)).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_platform::clock::now;

    #[test]
    fn a_node_that_lacks_retained_blocks_is_not_called_complete() {
        let with_note = |note: &str| {
            describe_health(&Health {
                status: HealthStatus::Ok,
                reason: None,
                height: quorate_types::Height(450),
                timestamp_ms: now(),
                quorum: 3,
                present: 4,
                absent: Vec::new(),
                notes: vec![note.to_owned()],
            })
        };
        assert!(with_note("A certificate expires soon.").starts_with("Nothing is missing"));
        let text = with_note(&format!("{MISSING_BLOCKS_PREFIX} 289. It cannot fetch block 288."));
        assert!(!text.contains("Nothing is missing") && text.contains("cannot fetch block 288"), "{text}");
    }
}
