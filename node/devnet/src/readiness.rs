//! Asks the validators for their status: whether a quorum can commit a block, and which is the primary.

use crate::private_start::{PrivateStart, Progress};
use crate::topology::Plan;
use crate::upgrade::Votes;
use quorate_rpc_client::types::node::Status;
use quorate_rpc_client::{Client, ClientError};
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

/// The interval at which each validator is polled for readiness.
const ASK_EVERY: Duration = Duration::from_millis(100);
/// The timeout of a readiness request.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a ready quorum waits for the other validators' APIs, because a client may ask any of them first.
const GRACE: Duration = Duration::from_secs(3);
/// The maximum number of queued readiness reports.
const REPORTS_MAX: usize = 16;

/// The result of one round of polling the validators for readiness.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Report {
    /// Only `ready` validators are voting and connected to a quorum, while `quorum` of them are needed to
    /// commit a block.
    Waiting { ready: usize, quorum: usize },
    /// A quorum of validators is ready. This is the last report of a devnet without private data.
    Ready,
    /// The vote for protocol version 4 or for a setting has failed for this reason.
    NotUpgraded(String),
    /// A quorum is ready, and the setup of private data has reached this state.
    Private(Progress),
}

impl Report {
    const fn is_last(&self) -> bool {
        !matches!(self, Self::Waiting { .. } | Self::Private(Progress::Waiting(_)))
    }
}

/// Returns a client with a short timeout for the validator at `index`.
pub(crate) fn client(plan: Plan, index: u16) -> Result<Client, ClientError> {
    Client::with_timeout(&plan.url(index), ANSWER_TIMEOUT)
}

/// Returns the index of the validator that reports itself as the primary, if one does.
pub(crate) fn primary(plan: Plan) -> Option<u16> {
    let status = |index| client(plan, index).and_then(|client| client.status());
    plan.indices().find(|&index| status(index).is_ok_and(|status| status.validator == Some(status.primary)))
}

/// Polls the validators on a separate thread, until the devnet is ready or the receiver is dropped. The validators first
/// cast `votes`.
pub(crate) fn watch(
    plan: Plan,
    mut votes: Option<Votes>,
    mut private: Option<PrivateStart>,
) -> std::io::Result<mpsc::Receiver<Report>> {
    let clients: Vec<Client> = plan.indices().filter_map(|index| client(plan, index).ok()).collect();
    report_changes(ASK_EVERY, move || {
        // The validator set may have changed, so the quorum is taken from the node with the highest block.
        let furthest =
            clients.iter().filter_map(|client| client.health().ok()).max_by_key(|health| health.height);
        let quorum = furthest.map_or_else(|| plan.quorum(), |health| health.quorum as usize);
        let ready: Vec<_> =
            clients.iter().filter(|client| client.status().is_ok_and(|s| is_ready(&s, quorum))).collect();
        let Some(node) = ready.first().filter(|_| ready.len() >= quorum) else {
            return Report::Waiting { ready: ready.len(), quorum };
        };
        let began = Instant::now();
        while began.elapsed() < GRACE && clients.iter().any(|client| client.status().is_err()) {
            std::thread::sleep(ASK_EVERY);
        }
        if let Some(Err(error)) = votes.take().map(|votes| votes.cast(plan, node)) {
            return Report::NotUpgraded(error.to_string());
        }
        private.as_mut().map_or(Report::Ready, |private| Report::Private(private.advance(node)))
    })
}

/// Calls `poll` at an interval and sends each report that differs from the one before. Polling waits while the queue is full.
fn report_changes(
    interval: Duration,
    mut poll: impl FnMut() -> Report + Send + 'static,
) -> std::io::Result<mpsc::Receiver<Report>> {
    let (reports, receiver) = mpsc::channel(REPORTS_MAX);
    let run = move || {
        let mut last: Option<Report> = None;
        while !reports.is_closed() {
            let report = poll();
            if last.as_ref() != Some(&report) && reports.blocking_send(report.clone()).is_err() {
                return;
            }
            if report.is_last() {
                return;
            }
            last = Some(report);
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
