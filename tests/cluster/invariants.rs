//! The invariants that must hold at the end of a run of the cluster test.

use super::endpoints::Endpoints;
use super::honest_client::Paid;
use super::settings::patience;
use crate::mempool::limits::mempool_limits;
use quorate_ledger::Reader;
use quorate_p2p::PEER_BYTES_MAX;
use quorate_rpc::{NodeQuery, NodeView};
use quorate_types::{Epoch, Height, ValidatorIndex};
use std::collections::BTreeSet;
use std::fmt::Write;
use std::time::{Duration, Instant};
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

/// Waits until all nodes have reached the leading node's height, and returns that height. Asserts that all
/// nodes have the same blocks and results, and that these include every payment.
pub(super) async fn agree(doors: &Endpoints, paid: &[Paid]) -> u64 {
    let views = doors.all();
    let readers: Vec<_> = views.iter().map(|(_, view)| &view.reader).collect();
    let paid_at = paid.iter().map(|paid| paid.height).max().unwrap_or_default();
    let tips = readers.iter().map(|reader| reader.tip().height);
    let highest = tips.max().unwrap_or_default().max(paid_at);
    let all_there = || readers.iter().all(|reader| reader.tip().height >= highest);
    if !comes(all_there).await {
        panic!("not all nodes come to height {highest}:\n{}", describe(doors).await);
    }
    let set = readers[0].tip().validators.clone();
    let block = |reader: &Reader, height| {
        let found = reader.block(Height(height)).unwrap().expect("a committed block");
        // Every block that a node serves must have a valid certificate.
        found.certified().verify(Epoch(0), &set, reader.chain()).unwrap();
        (found.block.hash(), found.result)
    };
    for reader in &readers {
        for height in 1..=highest.0 {
            assert_eq!(block(reader, height), block(readers[0], height), "height {height}");
        }
        for paid in paid {
            let found = reader.transaction(paid.id).unwrap().map(|found| found.height);
            assert_eq!(found, Some(paid.height), "{paid:?}");
        }
    }
    highest.0
}

/// Waits until a condition holds. Returns `false` on a timeout.
pub(super) async fn comes(mut holds: impl FnMut() -> bool) -> bool {
    let begun = Instant::now();
    while !holds() && begun.elapsed() < patience() {
        sleep(Duration::from_millis(2)).await;
    }
    holds()
}

/// Repeatedly asserts that the nodes' queues are within their limits, until the task is aborted.
pub(super) async fn stay_within_bounds(doors: Endpoints) {
    let bounds = [
        ("quorate_p2p_waiting_bytes ", PEER_BYTES_MAX),
        ("quorate_mempool_bytes ", mempool_limits().bytes_max),
    ];
    loop {
        for (node, view) in doors.all() {
            let metrics = (view.metrics.0)();
            for (name, max) in bounds {
                let value = metrics.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok());
                let value: usize = value.expect(name);
                assert!(value <= max, "node {node}: {name}{value}, at most {max}");
            }
        }
        sleep(Duration::from_millis(50)).await;
    }
}

/// Asserts that no honest node has stopped voting, lost its vote log, been accused of misbehaviour, or
/// considers itself behind.
pub(super) async fn is_whole(doors: &Endpoints, traitor: Option<usize>) {
    let there = |view: &NodeView| {
        let status = view.status.borrow();
        !status.catching_up && status.highest <= view.reader.tip().height
    };
    if !comes(|| doors.all().iter().all(|(_, view)| there(view))).await {
        panic!("somebody takes itself to be behind:\n{}", describe(doors).await);
    }
    let traitor: BTreeSet<_> =
        traitor.map(|validator| ValidatorIndex(validator as u16)).into_iter().collect();
    for (node, view) in doors.all() {
        let status = view.status.borrow().clone();
        assert_eq!((status.halted, status.record_lost), (None, None), "node {node}");
        let (answer, accused) = oneshot::channel();
        view.ask.send(NodeQuery::Convictions { answer }).await.unwrap();
        let accused = accused.await.unwrap();
        assert!(accused.iter().all(|one| traitor.contains(&one.validator)), "node {node}: {accused:?}");
    }
}

/// Describes each node's own view of its progress, for failure messages.
pub(super) async fn describe(doors: &Endpoints) -> String {
    let mut text = String::new();
    for (node, view) in doors.all() {
        let (answer, dump) = oneshot::channel();
        let _ = view.ask.try_send(NodeQuery::Dump { answer });
        let dump = timeout(Duration::from_secs(2), dump).await.unwrap_or_else(|_| Ok("silent".into()));
        let status = view.status.borrow().clone();
        let peers = status.peers.len();
        let _ = writeln!(
            text,
            "node {node}: height {}, view {}, {peers} peers, {} waiting, catching up: {}\n{}",
            view.reader.tip().height,
            status.view,
            status.mempool_transactions,
            status.catching_up,
            dump.unwrap_or_else(|_| "no core".into())
        );
    }
    text
}
