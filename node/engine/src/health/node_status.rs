//! Collects the status and the diagnosis that the API reports, and the report that peers request.
//!
//! The chain tolerates f Byzantine validators, so a statement counts once f + 1 validators make it.

use super::configuration_checks::Findings;
use super::participation::{self, Participation, VotingSigns};
use super::stall::{Lag, Stall};
use super::status_inputs::StatusInputs;
use super::topology::{self, Topology};
use crate::consensus::vote_tracker::VoteTracker;
use crate::messages::{CoreStatus, Progress};
use crate::network::address_probe::DialFailures;
use crate::network::peer_reports::{OwnReport, Reports};
use crate::network::peer_status::{self, PeerStatuses, Received};
use crate::network::wire_format::{Report, Role};
use crate::runtime::clock::{now, wall_time_of};
use crate::runtime::failure::Fatal;
use prometheus_client::metrics::counter::Counter;
use quorate_p2p::{Link, Network, NetworkKey, OTHER_KEY};
use quorate_rpc::{Diagnosis, NodeStatus, NotVoting, Presence};
use quorate_rpc_client::types::links::LinkView;
use quorate_rpc_client::types::node::PeerView;
use quorate_types::codec::List;
use quorate_types::quorum::Quorum;
use quorate_types::{Epoch, PublicKey, ValidatorIndex};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// The interval between two updates of the node's published status and health diagnosis.
const STATUS_EVERY: Duration = Duration::from_millis(250);
/// The time after a start within which running peers connect.
const STARTING_FOR: Duration = Duration::from_secs(5);
/// After transactions have waited this long without a commit, a single missing vote marks a validator as not
/// voting.
const STALLED_AFTER: Duration = Duration::from_secs(5);

/// A governance proposal is reported once it has waited this long, so that one that commits at once is not.
const PENDING_AFTER: Duration = Duration::from_secs(1);
/// The time after a rejection for overload during which the node reports that it is overloaded.
const OVERLOADED_FOR: Duration = Duration::from_secs(10);

/// The inputs of the task that collects the node's status and health diagnosis.
pub(crate) struct StatusTask {
    pub(crate) network: Network,
    pub(crate) core_status: watch::Receiver<CoreStatus>,
    pub(crate) progress: watch::Receiver<Progress>,
    pub(crate) catching_up: watch::Receiver<bool>,
    pub(crate) neighbours: watch::Receiver<PeerStatuses>,
    pub(crate) reports: watch::Receiver<Reports>,
    pub(crate) tracker: VoteTracker,
    pub(crate) dial_failures: watch::Receiver<DialFailures>,
    pub(crate) findings: watch::Receiver<Findings>,
    pub(crate) overload_rejections: Counter,
    /// The epoch of the trusted checkpoint (`--trust`), which the node must reach to count as caught up.
    pub(crate) trusted: Option<Epoch>,
    pub(crate) started: Instant,
    /// The identifier of this run of the node. See [`Report::instance`].
    pub(crate) instance: u64,
}

/// Tracks the number of rejections for overload, and when it last rose.
#[derive(Default)]
struct Rejections(u64, Option<Instant>);

impl Rejections {
    fn are_recent(&mut self, count: u64, now: Instant) -> bool {
        if count != self.0 {
            *self = Self(count, Some(now));
        }
        self.1.is_some_and(|at| now < at + OVERLOADED_FOR)
    }
}

impl StatusTask {
    /// Starts the task that collects the node's status. It runs until the consensus core is gone.
    pub(crate) fn start(
        self,
        report: watch::Sender<Option<OwnReport>>,
        fatal: &Fatal,
    ) -> (watch::Receiver<NodeStatus>, watch::Receiver<Diagnosis>) {
        let (status, statuses) = watch::channel(NodeStatus::default());
        let starting = Diagnosis { is_starting: true, ..Diagnosis::default() };
        let (diagnosis, diagnoses) = watch::channel(starting);
        tokio::spawn(fatal.task("status", self.run(status, diagnosis, report)));
        (statuses, diagnoses)
    }

    async fn run(
        mut self,
        status: watch::Sender<NodeStatus>,
        diagnosis: watch::Sender<Diagnosis>,
        report: watch::Sender<Option<OwnReport>>,
    ) {
        let mut renew = tokio::time::interval(STATUS_EVERY);
        renew.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut stall = Stall::default();
        let mut lag = Lag::default();
        let mut rejections = Rejections::default();
        let mut topology = Topology::default();
        loop {
            let stalled_since = stall.poll(&self.progress.borrow(), Instant::now());
            let (current, mut diagnosed, own) = self.gather(stalled_since, &mut lag, &mut topology);
            diagnosed.is_overloaded = rejections.are_recent(self.overload_rejections.get(), Instant::now());
            log_changes(&diagnosis.send_replace(diagnosed.clone()), &diagnosed);
            report.send_replace(Some(own));
            status.send_if_modified(|shown| std::mem::replace(shown, current) != *shown);
            tokio::select! {
                _ = renew.tick() => {}
                changed = self.core_status.changed() => if changed.is_err() { return },
                changed = self.catching_up.changed() => if changed.is_err() { return },
            }
        }
    }

    fn snapshot(&self) -> StatusInputs {
        let core = self.core_status.borrow().clone();
        let progress = self.progress.borrow().clone();
        let catching_up = *self.catching_up.borrow();
        let reports = self.reports.borrow().clone();
        let connected = self.network.connected();
        let neighbours = self.neighbours.borrow().clone();
        let responding = peer_status::recent(&neighbours).filter(|(peer, _)| connected.contains(peer));
        let responding: BTreeMap<_, _> = responding.collect();
        let keys = core.validators.keys();
        let heights = keys.iter().filter_map(|key| responding.get(key)).map(|reported| reported.height);
        let highest = peer_status::reached(heights, keys.len()).unwrap_or_default();
        let own = core.me.or(core.validators.index_of(self.network.present_key()));
        let relayed = self.network.relayed();
        StatusInputs {
            core,
            progress,
            catching_up,
            connected,
            neighbours,
            responding,
            reports,
            relayed,
            own,
            highest,
        }
    }

    fn gather(
        &self,
        stalled_since: Option<Instant>,
        lag: &mut Lag,
        topology: &mut Topology,
    ) -> (NodeStatus, Diagnosis, OwnReport) {
        let mut snapshot = self.snapshot();
        snapshot.catching_up |= lag.is_stuck(snapshot.progress.height, snapshot.highest, Instant::now());
        let is_stalled = stalled_since.is_some_and(|since| since.elapsed() >= STALLED_AFTER);
        let mut verdicts =
            participation::assess(&self.evidence(&snapshot, is_stalled), snapshot.own, is_stalled);
        if snapshot.is_uninformed_observer() {
            let reports = snapshot.connected.iter().filter_map(|peer| snapshot.report(*peer));
            participation::follow_observers(
                &mut verdicts,
                reports.filter(|report| report.epoch == snapshot.core.epoch),
            );
        }
        let status = self.status(&snapshot, &verdicts, stalled_since);
        let report = self.own_report(&snapshot, &verdicts);
        let mut diagnosis = self.diagnosis(&snapshot, &verdicts, &status, &report);
        topology.diagnose(Instant::now(), &snapshot.voters(&status, &report.common), &mut diagnosis);
        // Votes that were missed for a known cause, or while this node did not vote itself, are not held against a validator.
        let is_own_fault = snapshot.own.is_some_and(|own| diagnosis.not_voting.contains_key(&own));
        for (index, _) in snapshot.core.validators.iter() {
            let cause = diagnosis.not_voting.get(&index);
            if is_own_fault
                || cause.is_some_and(|why| {
                    !matches!(why, NotVoting::Silent | NotVoting::MissesVotes | NotVoting::AwaitsView)
                })
            {
                self.tracker.excuse(index);
            }
        }
        (status, diagnosis, report)
    }

    fn evidence(&self, snapshot: &StatusInputs, is_stalled: bool) -> Vec<VotingSigns> {
        let epoch = snapshot.core.epoch;
        let role = snapshot.role();
        let of = |(index, key)| {
            if snapshot.own == Some(index) {
                let is_changing_view = !snapshot.core.voting && !snapshot.core.cannot_sign;
                let tracked = is_changing_view.then_some(NotVoting::AwaitsView);
                return VotingSigns { clock_ahead_ms: Some(0), role: Some(role), report: None, tracked };
            }
            let report = snapshot.report(key);
            VotingSigns {
                clock_ahead_ms: snapshot.responding.get(&key).map(|reported| reported.clock_ahead_ms),
                role: report.map(|report| report.role),
                report: report.filter(|report| report.epoch == epoch).cloned(),
                // A node that lags behind receives votes that it cannot use, and casts outdated ones.
                tracked: self.tracker.verdict(epoch, index, is_stalled).filter(|_| role != Role::CatchingUp),
            }
        };
        snapshot.core.validators.iter().map(of).collect()
    }

    fn status(
        &self,
        snapshot: &StatusInputs,
        verdicts: &[Participation],
        stalled_since: Option<Instant>,
    ) -> NodeStatus {
        let StatusInputs { core, progress, neighbours, .. } = snapshot;
        let on_other_chains = self.network.on_other_chains();
        let unreached = self.network.unreached();
        let validators = core.validators.iter().zip(verdicts).map(|((index, key), verdict)| Presence {
            present: matches!(verdict, Participation::Voting | Participation::VotingIndirectly),
            last_heard: if snapshot.own == Some(index) {
                Some(now())
            } else {
                neighbours.get(&key).map(|received| received.status().at_ms)
            },
            elsewhere: on_other_chains.get(&key).and_then(|chain| chain.parse().ok()),
        });
        let peers = snapshot.connected.iter().map(|key| PeerView {
            // The peer's latest response to a status request.
            said: neighbours.get(key).map(Received::status),
            network: PublicKey(key.0),
            validator: core.validators.index_of(*key),
        });
        let unreached =
            core.validators.iter().filter_map(|(index, key)| Some((index, unreached.get(&key)?.clone())));
        NodeStatus {
            epoch: core.epoch,
            view: core.view,
            primary: core.primary,
            me: core.me,
            voting: core.voting,
            catching_up: snapshot.catching_up,
            halted: core.halted.clone(),
            record_lost: core.record_lost.clone(),
            peers: peers.collect(),
            mempool_transactions: progress.waiting,
            stalled_since: stalled_since.map(wall_time_of),
            highest: snapshot.highest.max(progress.height),
            validators: validators.collect(),
            unreached: unreached.collect(),
        }
    }

    fn own_report(&self, snapshot: &StatusInputs, verdicts: &[Participation]) -> OwnReport {
        // At the start of an epoch, no validator has been seen voting yet. Peers keep a report for longer than that
        // lasts, so such validators are not listed as not voting.
        let excused = self.tracker.is_epoch_new().then_some(NotVoting::Unconfirmed);
        let validators_with = |is_wanted: &dyn Fn(&Participation) -> bool| {
            let validators =
                (0..).map(ValidatorIndex).zip(verdicts).filter(|(_, verdict)| is_wanted(verdict));
            List::new(validators.map(|(index, _)| index).collect()).unwrap_or_default()
        };
        let can_relay =
            |peer: &&NetworkKey| snapshot.report(**peer).is_some_and(|report| report.routes.is_some());
        let relays = snapshot.connected.iter().filter(can_relay).copied();
        let routes = topology::routes(&snapshot.core.validators, &snapshot.relayed, relays);
        let common = Report {
            instance: self.instance,
            uptime_s: self.started.elapsed().as_secs(),
            epoch: snapshot.core.epoch,
            role: snapshot.role(),
            voting: validators_with(&|verdict| *verdict == Participation::Voting),
            not_voting: validators_with(
                &|verdict| matches!(verdict, Participation::NotVoting(why) if Some(*why) != excused),
            ),
            routes: self.network.is_relaying().then_some(routes),
            ..Report::default()
        };
        // A peer "has copies" if two nodes have recently been running with its key.
        let copied = snapshot.reports.iter().filter(|(_, peer)| peer.has_copies(Instant::now()));
        let dial_failures = self.dial_failures.borrow().clone();
        OwnReport { common, copied: copied.map(|(key, _)| *key).collect(), dial_failures }
    }

    fn diagnosis(
        &self,
        snapshot: &StatusInputs,
        verdicts: &[Participation],
        status: &NodeStatus,
        own: &OwnReport,
    ) -> Diagnosis {
        let validators = &snapshot.core.validators;
        let mut diagnosis = Diagnosis::default();
        for ((index, key), verdict) in validators.iter().zip(verdicts) {
            match verdict {
                Participation::NotVoting(why) => drop(diagnosis.not_voting.insert(index, *why)),
                Participation::VotingIndirectly => drop(diagnosis.indirect.insert(index)),
                Participation::Voting | Participation::Unreachable => {}
            }
            diagnosis.duplicated.extend(own.copied.contains(&key).then_some(index));
            // The connection to a paused node stays open for a while, and its address is not at fault.
            let dial_failure =
                own.dial_failures.get(&key).filter(|_| !matches!(verdict, Participation::Unreachable));
            diagnosis.undialable.extend(dial_failure.map(|why| (index, why.clone())));
        }
        // Only what f + 1 validators say about this node is trusted.
        let size = Quorum::of(validators.keys().len().max(1));
        if let Some(index) = snapshot.own {
            let latest = validators.keys().iter().filter_map(|key| snapshot.reports.get(key));
            // Two copies take each other's connections, so a report counts for a while after its connection is gone.
            let sees_copies = latest.filter(|peer| peer.reports_copies_of_requester(Instant::now())).count();
            diagnosis.duplicated.extend((sees_copies >= size.one_honest()).then_some(index));
            let mut failures = snapshot.validator_reports().filter_map(|report| report.dial_failure.as_ref());
            diagnosis.undialable.extend(failures.nth(size.f()).map(|why| (index, why.to_string())));
        }
        let other_keys = status.unreached.iter().filter(|(_, why)| why.ends_with(OTHER_KEY));
        diagnosis.other_keys = other_keys.map(|(index, _)| *index).collect();
        diagnosis.cannot_sign = snapshot.core.cannot_sign;
        diagnosis.disagreement = self.tracker.disagreement();
        diagnosis.is_starting = self.started.elapsed() < STARTING_FOR;
        diagnosis.is_partial = snapshot.is_uninformed_observer();
        let present = status.validators.iter().filter(|validator| validator.present).count();
        // The trusted checkpoint's epoch is reported as unreached only if this node has caught up and no validator is
        // in a later epoch.
        let has_caught_up = present >= size.q() && status.highest <= snapshot.progress.height.next();
        let is_any_later = snapshot.validator_reports().any(|report| report.epoch > status.epoch);
        diagnosis.unreached_trust =
            self.trusted.filter(|epoch| *epoch > status.epoch && has_caught_up && !is_any_later);
        Findings {
            certificates: diagnosis.certificates,
            stale_peers: diagnosis.stale_peers,
            double_signing: diagnosis.double_signing,
            suspended_tokens: diagnosis.suspended_tokens,
            memory: diagnosis.memory,
        } = self.findings.borrow().clone();
        let pending_after = PENDING_AFTER + Duration::from_millis(snapshot.progress.pacing.interval_ms);
        let pending = snapshot.progress.proposals.iter().filter(|one| one.arrived.elapsed() >= pending_after);
        diagnosis.proposals = pending.map(|one| one.note.clone()).collect();
        diagnosis.links =
            self.network.links().into_iter().map(|(key, link)| link_view(key, snapshot, link)).collect();
        diagnosis.links.sort_by_key(|link| (link.validator.is_none(), link.validator));
        diagnosis
    }
}

fn link_view(key: NetworkKey, snapshot: &StatusInputs, link: Link) -> LinkView {
    let mut view = LinkView::new(PublicKey(key.0), snapshot.core.validators.index_of(key));
    view.relay = snapshot.relayed.get(&key).map(|relay| PublicKey(relay.0));
    [view.round_trip_us, view.base_round_trip_us, view.queue_us] =
        [link.round_trip, link.base_round_trip, link.queue_delay].map(|time| time.as_micros() as u64);
    (view.sent_bytes_per_second, view.received_bytes_per_second) =
        (link.sent_per_second, link.received_per_second);
    (view.outstanding_bytes, view.saturated, view.stalled) =
        (link.outstanding_bytes, link.is_saturated, link.is_stalled);
    view
}

/// Logs each problem in the node's health diagnosis when it first appears.
fn log_changes(before: &Diagnosis, after: &Diagnosis) {
    if after.is_overloaded && !before.is_overloaded {
        tracing::warn!(
            "the network is offered more than it can commit, so this node rejects submissions with `pool_full`"
        );
    }
    for validator in after.duplicated.difference(&before.duplicated) {
        tracing::error!(
            %validator,
            "two nodes are running with the same key of this validator. Stop one of them"
        );
    }
    for (validator, why) in
        after.undialable.iter().filter(|(index, _)| !before.undialable.contains_key(index))
    {
        tracing::warn!(
            %validator,
            why,
            "a validator is connected, but its registered address cannot be dialled. Its operator should \
             check the address and the firewall"
        );
    }
    for (peer, why) in after.stale_peers.iter().filter(|(key, _)| !before.stale_peers.contains_key(key)) {
        tracing::warn!(
            %peer,
            why,
            "a configured peer now uses a different network key. Update or remove its entry in `peers` or \
             --peer"
        );
    }
    if let Some(epoch) = after.unreached_trust.filter(|_| before.unreached_trust.is_none()) {
        tracing::warn!(
            %epoch,
            "the trusted checkpoint (`trust`) names an epoch that no reachable validator has reached. Run \
             `quorate why` for details"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::{context, hello, lone, primary, star, until};
    use quorate_types::{Height, View};

    /// Returns a status task whose inputs never change.
    fn task(network: Network, core_status: watch::Receiver<CoreStatus>) -> StatusTask {
        fn constant<T: Default>() -> watch::Receiver<T> {
            watch::channel(T::default()).1
        }
        StatusTask {
            network,
            core_status,
            progress: constant(),
            catching_up: constant(),
            neighbours: constant(),
            reports: constant(),
            tracker: VoteTracker::new(&context(), 500),
            dial_failures: constant(),
            findings: constant(),
            overload_rejections: Counter::default(),
            trusted: None,
            started: Instant::now(),
            instance: 1,
        }
    }

    #[test]
    fn a_node_reports_an_overload_for_a_while_after_each_rejection() {
        let mut rejections = Rejections::default();
        let start = Instant::now();
        let are_recent =
            |(seconds, count)| rejections.are_recent(count, start + Duration::from_secs(seconds));
        assert_eq!(
            [(0, 0), (1, 5), (9, 6), (18, 6), (19, 6)].map(are_recent),
            [false, true, true, true, false]
        );
    }

    /// The test has validators 0 to 3, this node and an observer. One validator and the observer report false
    /// heights.
    #[tokio::test]
    async fn nobody_is_believed_alone_where_the_others_are_and_who_has_gone_does_not_count() {
        let ((network, _events), others) = star(5).await;
        let keys: Vec<_> = others.iter().map(|(other, _)| other.local_key()).collect();
        let core = CoreStatus {
            epoch: Epoch(0),
            validators: keys[..4].iter().copied().collect(),
            me: None,
            view: View(0),
            primary: ValidatorIndex(0),
            voting: false,
            cannot_sign: false,
            is_confirmed: true,
            halted: None,
            record_lost: None,
        };
        let mut answering = Vec::new();
        for (wire, height) in others.into_iter().zip([7, 9, 8, u64::MAX, u64::MAX]) {
            answering.push(tokio::spawn(hello(wire, Height(height))));
        }
        let (_core, core) = watch::channel(core);
        let (_progress, progress) = watch::channel(Progress::default());
        let (_catching_up, catching_up) = watch::channel(false);
        let status = {
            let fatal = Fatal::new().0;
            let (neighbours, reports) = peer_status::start(network.clone(), &fatal);
            let task =
                StatusTask { progress, catching_up, neighbours, reports, ..task(network.clone(), core) };
            task.start(watch::Sender::new(None), &fatal).0
        };
        let all_said = || status.borrow().peers.iter().filter(|peer| peer.said.is_some()).count() == 5;
        until("all have said where they are", all_said).await;
        assert_eq!(status.borrow().highest, Height(9));
        answering[1].abort();
        until("the highest honest one has gone", || status.borrow().highest == Height(8)).await;
    }

    /// Borrowing a watch channel a second time would deadlock with a writer that waits for the first borrow.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn gathering_and_the_executor_do_not_wait_for_each_other() {
        let (network, _events) = lone().await;
        let (executor, progress) = watch::channel(Progress::default());
        let core_status = watch::channel(primary(network.local_key())).1;
        let task = StatusTask { progress, ..task(network, core_status) };
        std::thread::spawn(move || while executor.send(Progress::default()).is_ok() {});
        let gathering = std::thread::spawn(move || (0..100_000).for_each(|_| drop(task.snapshot())));
        until("it has gathered", || gathering.is_finished()).await;
    }
}
