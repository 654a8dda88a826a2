//! Collects the status that the API reports from the consensus core, the executor and the peers.

use crate::messages::CoreStatus;
use crate::messages::Progress;
use crate::network::peer_status::{self, Neighbours, SILENT_AFTER_MS};
use crate::runtime::failure::Fatal;
use quorate_p2p::{Network, NetworkKey};
use quorate_platform::clock::now;
use quorate_rpc::{NodeStatus, PeerInfo, Presence};
use quorate_types::{Height, PublicKey, TimestampMs};
use std::time::Duration;
use tokio::sync::watch;

/// How often the list of peers in the status is renewed.
const STATUS_EVERY: Duration = Duration::from_millis(250);

/// Gathers the status that rpc shows.
pub(crate) struct StatusTask {
    network: Network,
    core_status: watch::Receiver<CoreStatus>,
    progress: watch::Receiver<Progress>,
    catching_up: watch::Receiver<bool>,
    neighbours: watch::Receiver<Neighbours>,
}

/// Since when transactions wait without any commit. What waits for a nonce that is missing waits for its sender.
#[derive(Default)]
struct Stall {
    height: Height,
    since: Option<TimestampMs>,
}

impl Stall {
    fn look(&mut self, progress: Progress) -> Option<TimestampMs> {
        if progress.ready == 0 || progress.height != self.height {
            (self.height, self.since) = (progress.height, None);
        }
        if progress.ready > 0 {
            self.since.get_or_insert_with(now);
        }
        self.since
    }
}

impl StatusTask {
    /// Starts; what is shown is renewed until the core is gone.
    pub(crate) fn start(
        network: Network,
        core_status: watch::Receiver<CoreStatus>,
        progress: watch::Receiver<Progress>,
        catching_up: watch::Receiver<bool>,
        neighbours: watch::Receiver<Neighbours>,
        fatal: &Fatal,
    ) -> watch::Receiver<NodeStatus> {
        let (status, shown) = watch::channel(NodeStatus::default());
        let this = Self { network, core_status, progress, catching_up, neighbours };
        tokio::spawn(fatal.task("status", this.run(status)));
        shown
    }

    async fn run(mut self, status: watch::Sender<NodeStatus>) {
        let mut renew = tokio::time::interval(STATUS_EVERY);
        let mut stall = Stall::default();
        loop {
            let stalled_since = stall.look(*self.progress.borrow());
            let now = NodeStatus { stalled_since, ..self.gather() };
            status.send_if_modified(|shown| {
                let modified = *shown != now;
                *shown = now;
                modified
            });
            tokio::select! {
                _ = renew.tick() => {}
                changed = self.core_status.changed() => if changed.is_err() { return },
                changed = self.catching_up.changed() => if changed.is_err() { return },
            }
        }
    }

    fn gather(&self) -> NodeStatus {
        let core = self.core_status.borrow().clone();
        // Copied out: a borrow lasts to the end of its statement, and two at once can deadlock with the writer.
        let progress = *self.progress.borrow();
        let (connected, neighbours) = (self.network.connected(), self.neighbours.borrow().clone());
        let (elsewhere, unreached) = (self.network.elsewhere(), self.network.unreached());
        let validators = core.seats.iter().map(|(index, key)| {
            if core.me == Some(index) {
                let present = core.halted.is_none() && core.record_lost.is_none();
                Presence { present, last_heard: Some(now()), elsewhere: None }
            } else {
                let elsewhere = elsewhere.get(&key).and_then(|chain| chain.parse().ok());
                Presence { elsewhere, ..heard(&key, &connected, &neighbours) }
            }
        });
        let validators: Vec<_> = validators.collect();
        let (keys, own) = (core.seats.keys(), self.network.present_key());
        let others = keys.iter().zip(&validators).filter(|(key, heard)| heard.present && **key != own);
        let words = others.filter_map(|(key, _)| neighbours.get(key)).map(|said| said.height);
        let highest = peer_status::reached(words, keys.len()).unwrap_or_default();
        let peers = connected.iter().map(|key| PeerInfo {
            said: neighbours.get(key).cloned(),
            network: PublicKey(key.0),
            validator: core.seats.seat_of(*key),
        });
        NodeStatus {
            epoch: core.epoch,
            view: core.view,
            primary: core.primary,
            me: core.me,
            voting: core.voting,
            catching_up: *self.catching_up.borrow(),
            halted: core.halted,
            record_lost: core.record_lost,
            peers: peers.collect(),
            mempool_transactions: progress.waiting,
            stalled_since: None,
            highest: highest.max(progress.height),
            validators,
            unreached: core
                .seats
                .iter()
                .filter_map(|(index, key)| Some((index, unreached.get(&key)?.clone())))
                .collect(),
        }
    }
}

/// Whether another validator answers.
fn heard(key: &NetworkKey, connected: &[NetworkKey], neighbours: &Neighbours) -> Presence {
    let last_heard = neighbours.get(key).map(|said| said.at_ms);
    let recent = last_heard.is_some_and(|at| now().0.saturating_sub(at.0) <= SILENT_AFTER_MS);
    Presence { present: recent && connected.contains(key), last_heard, elsewhere: None }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::{hello, lone, primary, star, until};
    use quorate_types::{Epoch, ValidatorIndex, View};

    /// Validators 0 to 3, this node and an observer. One validator and the observer say that they are where nobody is.
    #[tokio::test]
    async fn nobody_is_believed_alone_where_the_others_are_and_who_has_gone_does_not_count() {
        let ((network, _events), others) = star(5).await;
        let keys: Vec<_> = others.iter().map(|(other, _)| other.local_key()).collect();
        let core = CoreStatus {
            epoch: Epoch(0),
            seats: keys[..4].iter().copied().collect(),
            me: None,
            view: View(0),
            primary: ValidatorIndex(0),
            voting: false,
            halted: None,
            record_lost: None,
        };
        let mut answering = Vec::new();
        for (wire, height) in others.into_iter().zip([7, 9, 8, u64::MAX, u64::MAX]) {
            answering.push(tokio::spawn(hello(wire, Height(height))));
        }
        let ((_core, core), (_progress, progress)) =
            (watch::channel(core), watch::channel(Progress::default()));
        let (_catching_up, catching_up) = watch::channel(false);
        let status = {
            let fatal = Fatal::new().0;
            let neighbours = peer_status::start(network.clone(), &fatal);
            StatusTask::start(network.clone(), core, progress, catching_up, neighbours, &fatal)
        };
        let all_said = || status.borrow().peers.iter().filter(|peer| peer.said.is_some()).count() == 5;
        until("all have said where they are", all_said).await;
        assert_eq!(status.borrow().highest, Height(9));
        answering[1].abort();
        until("the highest honest one has gone", || status.borrow().highest == Height(8)).await;
    }

    /// A second look at a channel while the first is held waits for its writer, who waits for the first.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn gathering_and_the_executor_do_not_wait_for_each_other() {
        let ((network, _events), (executor, progress)) = (lone().await, watch::channel(Progress::default()));
        let core_status = watch::channel(primary(network.local_key())).1;
        let (catching_up, neighbours) = (watch::channel(false).1, watch::channel(Neighbours::new()).1);
        let task = StatusTask { network, core_status, progress, catching_up, neighbours };
        std::thread::spawn(move || while executor.send(Progress::default()).is_ok() {});
        let gathering = std::thread::spawn(move || (0..100_000).for_each(|_| drop(task.gather())));
        until("it has gathered", || gathering.is_finished()).await;
    }
}
