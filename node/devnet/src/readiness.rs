//! Polls the validators until a quorum of them can commit a block.

use crate::topology::Plan;
use quorate_rpc_client::types::node::Status;
use quorate_rpc_client::{Client, ClientError};
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

/// How often each validator is asked.
const ASK_EVERY: Duration = Duration::from_millis(100);
/// How long an answer may take.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a ready quorum waits for the other validators' APIs, because a client may ask any of them first.
const GRACE: Duration = Duration::from_secs(3);
/// Reports that may wait to be read.
const REPORTS_MAX: usize = 16;

/// What the asking has found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Report {
    /// So many validators vote and see a quorum.
    Waiting { ready: usize, quorum: usize },
    /// A quorum does: the last report.
    Ready,
}

/// A client that does not wait long.
pub(crate) fn client(plan: Plan, index: u16) -> Result<Client, ClientError> {
    Client::with_timeout(&plan.url(index), ANSWER_TIMEOUT)
}

/// Polls the validators on a separate thread, until a quorum is ready or the receiver is dropped.
pub(crate) fn watch(plan: Plan) -> std::io::Result<mpsc::Receiver<Report>> {
    let clients: Vec<Client> = plan.indices().filter_map(|index| client(plan, index).ok()).collect();
    report_changes(ASK_EVERY, move || {
        // The validator set may have changed, so the quorum is taken from the node with the highest block.
        let furthest =
            clients.iter().filter_map(|client| client.health().ok()).max_by_key(|health| health.height);
        let quorum = furthest.map_or_else(|| plan.quorum(), |health| health.quorum as usize);
        let ready =
            clients.iter().filter(|client| client.status().is_ok_and(|s| is_ready(&s, quorum))).count();
        if ready < quorum {
            return Report::Waiting { ready, quorum };
        }
        let began = Instant::now();
        while began.elapsed() < GRACE && clients.iter().any(|client| client.status().is_err()) {
            std::thread::sleep(ASK_EVERY);
        }
        Report::Ready
    })
}

/// Calls `poll` at an interval and sends each report that differs from the one before. Polling waits while the queue is full.
fn report_changes(
    interval: Duration,
    mut poll: impl FnMut() -> Report + Send + 'static,
) -> std::io::Result<mpsc::Receiver<Report>> {
    let (reports, receiver) = mpsc::channel(REPORTS_MAX);
    let run = move || {
        let mut last = None;
        while !reports.is_closed() {
            let report = poll();
            if last.replace(report) != Some(report) && reports.blocking_send(report).is_err() {
                return;
            }
            if report == Report::Ready {
                return;
            }
            std::thread::sleep(interval);
        }
    };
    std::thread::Builder::new().name("readiness".into()).spawn(run)?;
    Ok(receiver)
}

const fn is_ready(status: &Status, quorum: usize) -> bool {
    status.voting && status.peers + 1 >= quorum
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn polling_waits_while_the_queue_of_reports_is_full_and_loses_none() {
        let waiting = |ready| Report::Waiting { ready, quorum: 100 };
        let mut script = (0..=REPORTS_MAX).map(waiting).chain([Report::Ready]);
        let (polled, polls) = std::sync::mpsc::channel();
        let poll = move || {
            let _ = polled.send(());
            script.next().unwrap()
        };
        let mut reports = report_changes(Duration::ZERO, poll).unwrap();
        assert_eq!(polls.iter().take(REPORTS_MAX + 1).count(), REPORTS_MAX + 1);
        assert_eq!((reports.len(), reports.capacity()), (REPORTS_MAX, 0));
        let received: Vec<_> = std::iter::from_fn(|| reports.blocking_recv()).collect();
        assert_eq!(received, (0..=REPORTS_MAX).map(waiting).chain([Report::Ready]).collect::<Vec<_>>());
    }
}
