//! Fetches certified blocks above the tip, and block bodies by hash.
//!
//! Blocks are fetched from several peers at once and passed to the consensus core in order. Body requests have their own
//! slots, because consensus waits for them.

mod peer_score;
mod requests;
mod scheduler;
#[cfg(test)]
mod scheduler_tests;
#[cfg(test)]
mod tests;

pub(crate) use requests::body;

use crate::messages::{CoreStatus, Job, SyncJob, ValidatorKeys};
use crate::network::peer_status::{self, PeerStatuses};
use crate::runtime::claims::Claims;
use crate::runtime::failure::Fatal;
use quorate_consensus::fetched::Certified;
use quorate_consensus::message::EpochContext;
use quorate_consensus::{Input, SealedBlock};
use quorate_p2p::Network;
use quorate_types::{BlockHash, Epoch, Height};
use scheduler::Scheduler;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinSet;

/// The maximum number of queued sync jobs. Further ones are dropped, and the consensus core repeats them.
const JOBS_WAITING_MAX: usize = 64;
/// The maximum number of block bodies that are fetched concurrently.
const BODIES_MAX: usize = 8;
/// The interval at which block sync checks for overdue responses and for peers that may be retried, while
/// blocks are missing.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The interval at which the peers' reported heights are checked. A validator uses them only after this long
/// without a commit.
const FOLLOW_EVERY: Duration = Duration::from_millis(250);

/// The block sync task, which fetches missing blocks and bodies from peers.
#[derive(Clone)]
pub(crate) struct Fetcher {
    /// The consensus core's current epoch, against whose validator set fetched blocks are verified.
    pub(crate) context: watch::Receiver<Arc<EpochContext>>,
    pub(crate) network: Network,
    pub(crate) core: mpsc::UnboundedSender<Input>,
    pub(crate) committed: watch::Receiver<Height>,
    pub(crate) catching_up: Arc<watch::Sender<bool>>,
    /// The consensus core's status. It shows whether this node is an observer, which learns no heights from
    /// consensus messages.
    pub(crate) status: watch::Receiver<CoreStatus>,
    /// The heights that the peers report.
    pub(crate) neighbours: watch::Receiver<PeerStatuses>,
    /// The executor, which reads bodies from the local journal.
    pub(crate) executor: std::sync::mpsc::Sender<Job>,
    /// The epoch of the trusted checkpoint (`--trust`). Before that epoch, the node counts as behind whatever
    /// its peers report (R50).
    pub(crate) trusted: Option<Epoch>,
    /// Whether a state snapshot is being downloaded, in which case the blocks below it are not needed.
    pub(crate) is_transferring: watch::Sender<bool>,
    /// Whether transaction signatures in fetched blocks are verified, although a quorum has already verified
    /// them.
    pub(crate) verify_all: bool,
    /// Whether the node runs under `quorate supervise`, which performs proactive recovery. It may then be
    /// recovering from an attacker who has its network key and receives the validators' messages in its
    /// place.
    pub(crate) is_supervised: bool,
    /// The blocks whose compact proposals (transaction ids only) are being reconstructed into full blocks.
    pub(crate) completing: Claims<BlockHash>,
    /// The round trip from which a block range is requested from a peer in several concurrent parts
    /// (stripes).
    pub(crate) stripes_from: Duration,
}

/// A compact proposal that is incomplete after this time has probably lost its sender, so block sync no
/// longer waits for it and fetches the block body itself.
const COMPLETED_WITHIN: Duration = Duration::from_millis(800);

/// The block bodies that are currently being fetched.
#[derive(Default)]
struct Bodies {
    wanted: BTreeSet<BlockHash>,
    /// The last block bodies that were not fetched because a compact proposal was about to supply them. They
    /// are fetched if the consensus core requests them again.
    deferred: std::collections::VecDeque<BlockHash>,
    asking: JoinSet<(BlockHash, Option<SealedBlock>)>,
}

impl Bodies {
    /// Reads a body from the local journal, or else fetches it from peers. If no slot is free, does nothing,
    /// and the core requests it again.
    fn fetch(&mut self, fetcher: &Fetcher, hash: BlockHash) {
        if self.wanted.len() >= BODIES_MAX || self.wanted.contains(&hash) {
            return;
        }
        // A compact proposal that is being completed needs fewer bytes than the whole body.
        let is_completing = fetcher.completing.age(hash).is_some_and(|age| age < COMPLETED_WITHIN);
        if is_completing && !self.deferred.contains(&hash) {
            self.deferred.truncate(BODIES_MAX);
            self.deferred.push_front(hash);
            return;
        }
        self.wanted.insert(hash);
        let network = fetcher.network.clone();
        let (answer, stored) = oneshot::channel();
        drop(fetcher.executor.send(Job::Body(hash, answer)));
        self.asking.spawn(async move {
            let stored = stored.await.ok().flatten().and_then(SealedBlock::new);
            (hash, if stored.is_some() { stored } else { body(&network, None, hash).await })
        });
    }
}

impl Fetcher {
    /// Starts the block sync task and returns the sender for its jobs.
    pub(crate) fn start(self, fatal: &Fatal) -> mpsc::Sender<SyncJob> {
        let (jobs, queue) = mpsc::channel(JOBS_WAITING_MAX);
        tokio::spawn(fatal.task("sync", self.run(queue)));
        jobs
    }

    /// Runs block sync until the consensus core stops. The loop never blocks on a peer or on the core.
    async fn run(mut self, mut jobs: mpsc::Receiver<SyncJob>) {
        let mut asking = JoinSet::new();
        let mut bodies = Bodies::default();
        let mut interval = tokio::time::interval(POLL_INTERVAL);
        interval.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut follow = tokio::time::interval(FOLLOW_EVERY);
        follow.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut last_commit = Instant::now();
        let mut plan = Scheduler::new(*self.committed.borrow_and_update(), Instant::now());
        loop {
            let tip = *self.committed.borrow_and_update();
            if plan.committed(tip, Instant::now()) {
                last_commit = Instant::now();
            }
            self.advance(&mut plan, &mut asking);
            tokio::select! {
                job = jobs.recv() => match job {
                    Some(SyncJob::Body(hash)) => bodies.fetch(&self, hash),
                    Some(SyncJob::Blocks { peer, to }) => plan.note_claim(peer, to, Instant::now()),
                    None => return,
                },
                Some(Ok(answer)) = asking.join_next() => plan.answered(answer, Instant::now()),
                Some(Ok((hash, block))) = bodies.asking.join_next() => {
                    bodies.wanted.remove(&hash);
                    if let Some(block) = block {
                        let _ = self.core.send(Input::Block(block));
                    }
                }
                // A node that is up to date is not woken for each block.
                Ok(()) = self.committed.changed(), if plan.wants() || self.is_supervised => {}
                Ok(()) = self.context.changed() => plan.epoch_began(),
                _ = interval.tick(), if plan.wants() => {}
                _ = follow.tick() => self.note_heights(&mut plan, last_commit),
            }
        }
    }

    /// Returns a function that says whether to accept gossip. A node that is catching up ignores it, because
    /// it would verify transactions that arrive in certified blocks anyway, fill its mempool with committed
    /// ones, and gossip them again.
    pub(crate) fn wants_gossip(&self) -> impl Fn() -> bool + Send + use<> {
        let catching_up = self.catching_up.subscribe();
        move || !*catching_up.borrow()
    }

    /// Passes the heights that peers report to the block sync scheduler.
    ///
    /// Validators tell each other their heights through the consensus core. While no block is committed they also follow
    /// observers, which have the latest blocks after all validators were restored from disk images.
    fn note_heights(&self, plan: &mut Scheduler<Certified>, last_commit: Instant) {
        let (validators, is_observer) = {
            let status = self.status.borrow();
            (status.validators.clone(), status.me.is_none())
        };
        let is_idle = last_commit.elapsed() >= FOLLOW_EVERY;
        for (peer, claimed) in peer_status::recent(&self.neighbours.borrow()) {
            if is_observer || is_idle && (self.is_supervised || validators.index_of(peer).is_none()) {
                plan.note_claim(Some(peer), claimed.height, Instant::now());
            }
        }
    }

    /// Sends requests to all available peers, and passes the consensus core as many blocks as it has room
    /// for.
    fn advance(&self, plan: &mut Scheduler<Certified>, asking: &mut JoinSet<scheduler::Answer<Certified>>) {
        let now = Instant::now();
        plan.connected(&self.network.connected(), now);
        let links = self.network.links();
        plan.distant(|peer| links.get(&peer).is_some_and(|link| link.base_round_trip >= self.stripes_from));
        while !*self.is_transferring.borrow()
            && let Some(ask) = plan.next(now)
        {
            asking.spawn(requests::range(self.network.clone(), self.context.clone(), ask, self.verify_all));
        }
        for (block, certificate) in plan.next_blocks(now) {
            let _ = self.core.send(Input::Certified { block, certificate });
        }
        let validators = ValidatorKeys::of(&self.context.borrow().set);
        let behind =
            plan.is_behind(validators.keys(), now) || Some(self.context.borrow().epoch) < self.trusted;
        self.catching_up.send_if_modified(|shown| std::mem::replace(shown, behind) != behind);
    }
}
