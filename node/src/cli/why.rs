//! `quorate why`.

use super::node_address::NodeAddress;
use crate::error::{CliError, reject};
use clap::Args;
use quorate_platform::output::Output;
use quorate_procedures::support::describe_health;
use quorate_rpc_client::types::links::{LinkView, Links, describe_tolerance};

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
