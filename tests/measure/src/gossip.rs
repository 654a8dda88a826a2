//! Measures how long gossip takes to reach all nodes when some pairs of nodes are not connected.

use crate::Outcome;
use bytes::Bytes;
use quorate_p2p::{Config, Event, PeerAddress, start};
use std::collections::HashMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

/// The size of a gossip batch in bytes, which is about eighty transfers.
const BATCH_BYTES: usize = 16 * 1024;
/// The number of batches that each node publishes.
const BATCHES: usize = 20;
/// The interval between two batches from one node.
const EVERY: Duration = Duration::from_millis(100);
/// The time to wait for connections to be established, and for the last batches to arrive.
const SETTLE: Duration = Duration::from_secs(3);

#[derive(clap::Args)]
pub(crate) struct Arguments {
    /// Number of nodes.
    #[arg(default_value_t = 4)]
    nodes: usize,
    /// Percentage of the pairs of nodes that have no connection.
    #[arg(default_value_t = 0)]
    broken_percent: usize,
}

#[tokio::main]
pub(crate) async fn run(arguments: &Arguments) -> Outcome<()> {
    let Arguments { nodes, broken_percent } = *arguments;
    let mut running = Vec::new();
    for seed in 1..=u8::try_from(nodes)? {
        let listen = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
        let config = Config { network_secret: [seed; 32], chain: "00".to_owned(), listen, peers: Vec::new() };
        running.push(start(config).await?);
    }
    let pairs: Vec<_> = (0..nodes).flat_map(|one| (one + 1..nodes).map(move |other| (one, other))).collect();
    // Spread the missing connections evenly over all pairs, rounding their number up.
    let broken = (pairs.len() * broken_percent).div_ceil(100);
    let every = pairs.len().checked_div(broken).unwrap_or(usize::MAX);
    let is_broken = |pair: (usize, usize)| {
        pairs
            .iter()
            .position(|one| *one == pair)
            .is_some_and(|at| at % every == every - 1 && at / every < broken)
    };
    for one in 0..nodes {
        let others =
            (0..nodes).filter(|other| *other != one && !is_broken((one.min(*other), one.max(*other))));
        let peers = others.map(|other| PeerAddress {
            key: running[other].0.local_key(),
            address: Some(running[other].0.local_address().to_string()),
        });
        running[one].0.set_peers(peers.collect());
    }
    tokio::time::sleep(SETTLE).await;
    let (arrived, mut arrivals) = mpsc::unbounded_channel();
    let mut networks = Vec::new();
    for (network, mut events) in running {
        let arrived = arrived.clone();
        networks.push(network);
        tokio::spawn(async move {
            while let Some(event) = events.recv().await {
                if let Event::Gossip { batch, verdict, .. } = event {
                    verdict.accept();
                    let _ = arrived.send((batch.slice(..2), Instant::now()));
                }
            }
        });
    }
    let mut published = HashMap::new();
    for round in 0..BATCHES {
        for (node, network) in networks.iter().enumerate() {
            let mut batch = vec![0; BATCH_BYTES];
            (batch[0], batch[1]) = (u8::try_from(node)?, u8::try_from(round)?);
            published.insert(Bytes::copy_from_slice(&batch[..2]), Instant::now());
            network.publish(batch.into())?;
        }
        tokio::time::sleep(EVERY).await;
    }
    tokio::time::sleep(SETTLE).await;
    let mut took_ms = Vec::new();
    while let Ok((batch, at)) = arrivals.try_recv() {
        took_ms.push(at.duration_since(published[&batch]).as_secs_f64() * 1_000.0);
    }
    print!("{nodes} nodes, {broken} of {} pairs disconnected: ", pairs.len());
    tell(took_ms, nodes * BATCHES * (nodes - 1));
    Ok(())
}

fn tell(mut took_ms: Vec<f64>, due: usize) {
    took_ms.sort_by(f64::total_cmp);
    let at = |share: f64| took_ms[(took_ms.len().saturating_sub(1) as f64 * share) as usize];
    println!(
        "{} of {due} batches arrived, p50 {:.1} ms, p90 {:.1} ms, p99 {:.0} ms, max {:.0} ms",
        took_ms.len(),
        at(0.5),
        at(0.9),
        at(0.99),
        at(1.0)
    );
}
