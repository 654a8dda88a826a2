//! Serves the node's metrics at `GET /metrics`, in the OpenMetrics text format.

use crate::diagnosis::Diagnosis;
use crate::handlers::recent_activity::BlockSigners;
use crate::handlers::{Api, now};
use crate::view::{NodeStatus, NodeView};
use axum::Router;
use axum::extract::State;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use quorate_ledger::{Tip, journal};
use quorate_rpc_types::links::LinkView;
use quorate_rpc_types::recovery::RecoveryView;
use quorate_rpc_types::sync::SyncView;
use quorate_types::ValidatorIndex;
use quorate_types::rules::ProtocolVersion;
use std::fmt::{Display, Write};
use std::sync::atomic::Ordering;

/// The number of recent blocks over which each validator's signatures are counted.
const SIGNED_MAX: usize = 100;

pub(crate) fn routes() -> Router<Api> {
    Router::new().route("/metrics", get(metrics))
}

async fn metrics(State(api): State<Api>) -> Response {
    let (node, tip) = api.view.status_with_tip();
    let mut text = Text::default();
    of_build(&mut text, &api.view);
    of_node(&mut text, &node, &tip);
    of_snapshots(&mut text, &api.sync());
    of_journal(&mut text, &api.view.reader.journal_size());
    of_validators(&mut text, &node, &tip, &api.recent.blocks(tip.epoch, SIGNED_MAX));
    let diagnosis = api.diagnosis();
    of_diagnosis(&mut text, &diagnosis, &tip);
    of_tolerance(&mut text, &diagnosis, &node, &tip);
    of_links(&mut text, &diagnosis.links, &tip);
    if let Ok(recovery) = api.recovery() {
        of_recovery(&mut text, &recovery, &tip);
    }
    if let Some(index) = &api.sources.history {
        let lag = tip.height.0.saturating_sub(index.height().unwrap_or_default().0);
        text.gauge("index_lag_blocks", "Committed blocks that the index of lists and history lacks.", lag);
        text.gauge("index_bytes", "Size of the index of lists and history on disk.", index.disk_bytes());
    }
    let help = "Calls in batches and on WebSockets that the API's rate limit has delayed.";
    text.counter("rpc_delayed_calls", help, api.delayed_calls.load(Ordering::Relaxed));
    let text = text.0 + &(api.view.metrics.0)() + "# EOF\n";
    ([(CONTENT_TYPE, "application/openmetrics-text; version=1.0.0; charset=utf-8")], text).into_response()
}

/// A buffer of metrics in the OpenMetrics text format. Write errors are ignored, because writing to a `String`
/// cannot fail.
#[derive(Default)]
struct Text(String);

impl Text {
    fn head(&mut self, name: &str, help: &str) {
        let _ = write!(self.0, "# HELP quorate_{name} {help}\n# TYPE quorate_{name} gauge\n");
    }

    fn gauge(&mut self, name: &str, help: &str, value: u64) {
        self.head(name, help);
        let _ = writeln!(self.0, "quorate_{name} {value}");
    }

    fn counter(&mut self, name: &str, help: &str, value: u64) {
        let _ = writeln!(self.0, "# HELP quorate_{name} {help}\n# TYPE quorate_{name} counter");
        let _ = writeln!(self.0, "quorate_{name}_total {value}");
    }

    /// Writes a gauge with one sample for each validator for which `value` returns one.
    fn per_validator<T: Display>(
        &mut self,
        name: &str,
        help: &str,
        tip: &Tip,
        value: impl Fn(ValidatorIndex) -> Option<T>,
    ) {
        self.head(name, help);
        for (index, seat) in tip.validators.enumerate() {
            if let Some(value) = value(index) {
                let seat = escaped(&seat.name);
                let _ = writeln!(self.0, "quorate_{name}{{validator=\"{index}\",name=\"{seat}\"}} {value}");
            }
        }
    }
}

/// Escapes the value of a label.
fn escaped(value: &str) -> String {
    value.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n")
}

fn of_build(text: &mut Text, view: &NodeView) {
    let version = escaped(view.version);
    let build = escaped(view.build);
    let latest = (1..u16::MAX).take_while(|version| ProtocolVersion::of(*version).is_some()).count();
    let help = "Always 1. The labels give the program's version and its latest protocol version.";
    text.head("build_info", help);
    let labels = format!("version=\"{version}\",build=\"{build}\",latest_protocol_version=\"{latest}\"");
    let _ = writeln!(text.0, "quorate_build_info{{{labels}}} 1");
}

fn of_node(text: &mut Text, node: &NodeStatus, tip: &Tip) {
    let stalled_ms = node.stalled_since.map_or(0, |since| now().0.saturating_sub(since.0));
    let present = node.validators.iter().filter(|presence| presence.present).count() as u64;
    text.gauge("height", "Height of the node's latest committed block.", tip.height.0);
    let help = "Highest committed height known to the node, including its peers' heights.";
    text.gauge("highest_height", help, node.highest.0);
    text.gauge("epoch", "Epoch of the next block.", node.epoch.0);
    text.gauge("view", "Current consensus view of the node.", node.view.0);
    text.gauge("voting", "1 if the node votes in consensus.", node.voting.into());
    let help = "1 if the node knows of committed blocks that it does not have yet.";
    text.gauge("catching_up", help, node.catching_up.into());
    let help = "1 if the node has stopped participating in consensus.";
    text.gauge("halted", help, node.halted.is_some().into());
    let help = "1 if the node's vote log is incomplete, so that the validator must rotate its keys.";
    text.gauge("record_lost", help, node.record_lost.is_some().into());
    text.gauge("peers", "Number of connected peers.", node.peers.len() as u64);
    let help = "Number of transactions in the mempool.";
    text.gauge("mempool_transactions", help, node.mempool_transactions as u64);
    let help =
        "Time for which transactions have been waiting in the mempool without any block being committed.";
    text.gauge("stalled_seconds", help, stalled_ms / 1_000);
    let help = "Number of validators that are reachable and vote, including this node.";
    text.gauge("validators_present", help, present);
    let help = "Number of validators that must vote to commit a block.";
    text.gauge("validators_needed", help, tip.validators.quorum().q() as u64);
}

fn of_journal(text: &mut Text, size: &journal::Size) {
    let help = "Size of the journal on disk, including the preallocated part of its last segment.";
    text.gauge("journal_bytes", help, size.disk_bytes);
    let help = "Size that the journal would have without compression.";
    text.gauge("journal_uncompressed_bytes", help, size.uncompressed_bytes);
}

fn of_snapshots(text: &mut Text, sync: &SyncView) {
    let (good, damaged): (Vec<_>, Vec<_>) = sync.bases.iter().partition(|base| !base.damaged);
    text.gauge("first_block", "Height of the oldest stored block.", sync.first_block.0);
    let help = "Height of the newest intact state snapshot.";
    text.gauge("base_height", help, good.last().map_or(0, |base| base.height.0));
    let help = "Total size of the stored state snapshots.";
    text.gauge("base_bytes", help, sync.bases.iter().map(|base| base.bytes).sum());
    text.gauge("bases_damaged", "Number of damaged state snapshots awaiting repair.", damaged.len() as u64);
    let help = "1 if a state snapshot is due but can be neither created nor downloaded.";
    text.gauge("base_waiting", help, sync.waits.is_some().into());
    let (done, total) = sync.work.as_ref().map_or((0, 0), |work| (work.done_bytes, work.total_bytes));
    let help = "Bytes processed so far for the state snapshot that is being created, downloaded or verified.";
    text.gauge("base_work_done_bytes", help, done);
    let help = "Total bytes to process for the state snapshot that is being created, downloaded or verified.";
    text.gauge("base_work_bytes", help, total);
}

fn of_validators(text: &mut Text, node: &NodeStatus, tip: &Tip, blocks: &[BlockSigners]) {
    text.per_validator("validator_present", "1 if the validator is reachable and votes.", tip, |index| {
        node.validators.get(usize::from(index.0)).map(|presence| u8::from(presence.present))
    });
    let help = "Number of the epoch's last 100 commit certificates that the validator has signed.";
    text.per_validator("validator_signed_blocks", help, tip, |index| {
        (!blocks.is_empty()).then(|| blocks.iter().filter(|block| block.has(index)).count())
    });
    let help = "Offset of the validator's clock from this node's, positive if the validator is ahead.";
    text.per_validator("validator_clock_ahead_seconds", help, tip, |index| {
        let peer = node.peers.iter().find(|peer| peer.validator == Some(index))?;
        peer.said.as_ref().map(|status| status.clock_ahead_ms as f64 / 1_000.0)
    });
}

fn of_diagnosis(text: &mut Text, diagnosis: &Diagnosis, tip: &Tip) {
    let help = "1 if the validator is reachable but does not vote.";
    text.per_validator("validator_not_voting", help, tip, |index| {
        Some(u8::from(diagnosis.not_voting.contains_key(&index)))
    });
    let help = "1 if two copies of the validator are running.";
    text.per_validator("validator_duplicated", help, tip, |index| {
        Some(u8::from(diagnosis.duplicated.contains(&index)))
    });
    let help = "1 if the validator is connected, but its address cannot be dialled.";
    text.per_validator("validator_undialable", help, tip, |index| {
        Some(u8::from(diagnosis.undialable.contains_key(&index)))
    });
    let name = "certificate_expiry_timestamp_seconds";
    text.head(name, "Unix time at which the TLS certificate configured in the labelled setting expires.");
    for (setting, expires) in &diagnosis.certificates {
        let _ = writeln!(text.0, "quorate_{name}{{setting=\"{setting}\"}} {}", expires.0 / 1_000);
    }
    let help = "1 if the trusted checkpoint names an epoch that no reachable validator has reached.";
    text.gauge("trust_unreached", help, diagnosis.unreached_trust.is_some().into());
    let help = "Number of proofs of double signing that the operator has not acknowledged.";
    text.gauge("evidence_unacknowledged", help, diagnosis.double_signing.len() as u64);
    let help = "Number of configured peers whose key or address is out of date.";
    text.gauge("peers_stale", help, diagnosis.stale_peers.len() as u64);
}

fn of_tolerance(text: &mut Text, diagnosis: &Diagnosis, node: &NodeStatus, tip: &Tip) {
    let help =
        "Number of further validators or relays that may fail before the chain stops, or 0 without a quorum.";
    text.gauge("tolerated_failures", help, diagnosis.tolerated_failures(node, tip).unwrap_or(0).into());
    let help = "Number of tolerated failures that are lost because validators are connected through too few relays, or not at all.";
    text.gauge("tolerance_lost", help, diagnosis.lost_tolerance as u64);
    let help = "1 if a quorum of the validators votes, but no quorum is mutually connected.";
    text.gauge("quorum_split", help, diagnosis.is_split.into());
}

fn of_links(text: &mut Text, links: &[LinkView], tip: &Tip) {
    let mut gauge = |name, help, value: fn(&LinkView) -> f64| {
        text.per_validator(name, help, tip, |index| {
            links.iter().find(|link| link.validator == Some(index)).map(value)
        });
    };
    let help = "Smoothed round trip to the validator, including the time in queues.";
    gauge("link_round_trip_seconds", help, |link| link.round_trip_us as f64 / 1e6);
    let help = "Time that bytes wait in queues on their way to the validator.";
    gauge("link_queue_seconds", help, |link| link.queue_us as f64 / 1e6);
    let help = "Bytes that are on their way to the validator, or wait to be sent.";
    gauge("link_outstanding_bytes", help, |link| link.outstanding_bytes as f64);
    gauge("link_sent_bytes_per_second", "Throughput to the validator.", |link| {
        link.sent_bytes_per_second as f64
    });
    gauge("link_received_bytes_per_second", "Throughput from the validator.", |link| {
        link.received_bytes_per_second as f64
    });
    let help = "1 if the connection to the validator passes through a relay.";
    gauge("link_relayed", help, |link| f64::from(u8::from(link.relay.is_some())));
    let help = "1 if data for the validator has recently had to wait for room on the link.";
    gauge("link_saturated", help, |link| u8::from(link.saturated).into());
    let help = "1 if the validator is connected, but has stopped acknowledging data.";
    gauge("link_stalled", help, |link| u8::from(link.stalled).into());
}

fn of_recovery(text: &mut Text, view: &RecoveryView, tip: &Tip) {
    let seat = |index: ValidatorIndex| view.seats.get(usize::from(index.0));
    let last = |index| seat(index)?.supervised.as_ref()?.last.as_ref();
    let help = "Window of vulnerability: the period within which at most f validators may be compromised.";
    text.gauge("window_seconds", help, view.window_ms / 1_000);
    let help = "Upper bound of the window of vulnerability if all validators use this node's proactive \
                recovery period, or 0 without a supervisor.";
    text.gauge("window_bound_seconds", help, view.bound_ms.unwrap_or(0) / 1_000);
    let help = "Age of the validator's consensus and network keys.";
    text.per_validator("validator_key_age_seconds", help, tip, |index| {
        Some(view.time_ms.0.saturating_sub(seat(index)?.keys_made_ms.0) / 1_000)
    });
    let help = "Unix time at which the validator's last proactive recovery ended.";
    text.per_validator("validator_recovered_timestamp_seconds", help, tip, |index| {
        Some(last(index)?.ended_ms.0 / 1_000)
    });
    let help = "Duration of the validator's last proactive recovery.";
    text.per_validator("validator_recovery_seconds", help, tip, |index| {
        Some(last(index)?.total_ms() as f64 / 1_000.0)
    });
    let help = "Number of problems that the validator's last proactive recovery found and repaired.";
    text.per_validator("validator_recovery_findings", help, tip, |index| Some(last(index)?.mended.len()));
    let help = "1 if the validator's supervisor is set up so that proactive recovery gives no protection \
                against an intruder.";
    text.per_validator("validator_recovery_unprotected", help, tip, |index| {
        Some(u8::from(seat(index)?.supervised.as_ref()?.unprotected.is_some()))
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::handlers::recent_activity;
    use crate::test_chain::TestChain;
    use std::time::Duration;

    #[tokio::test(start_paused = true)]
    async fn signatures_are_counted_in_the_latest_blocks_only() {
        let mut chain = TestChain::new();
        // Validator 2 signs the last block outside the window and the first one inside it.
        for block in 0..=SIGNED_MAX {
            chain.commit_signed_by(0, if block < 2 { &[0, 1, 2] } else { &[0, 1, 3] });
        }
        tokio::spawn(recent_activity::follow(chain.api.clone()));
        // The paused clock advances only after the task has read all blocks and is idle.
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(chain.api.recent.all_blocks().len(), SIGNED_MAX + 1);

        let body = metrics(State(chain.api.clone())).await.into_body();
        let text = String::from_utf8(axum::body::to_bytes(body, usize::MAX).await.unwrap().to_vec()).unwrap();
        let lines = text.lines().filter(|line| line.starts_with("quorate_validator_signed_blocks"));
        let counts: Vec<usize> =
            lines.map(|line| line.rsplit(' ').next().unwrap().parse().unwrap()).collect();
        assert_eq!(counts, [SIGNED_MAX, SIGNED_MAX, 1, SIGNED_MAX - 1]);
    }
}
