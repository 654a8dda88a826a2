//! The only thread that writes state snapshots (the `bases/` directory).
//!
//! It creates, scrubs and repairs snapshots, prunes old blocks, and runs state transfer when the node is far behind. A failed
//! snapshot operation does not stop the node.

use super::block_sync::Fetcher;
use super::state_transfer::Sources;
use crate::error::EngineError;
use crate::messages::CoreStatus;
use crate::network::peer_status::{Neighbours, SILENT_AFTER_MS};
use crate::runtime::cpu_throttle::Rest;
use crate::runtime::failure::Fatal;
use quorate_config::NodeConfig;
use quorate_ledger::transfer::{FAR_HEIGHTS, Need, Offer};
use quorate_ledger::{Consumer, LedgerError, Reader, Upkeep};
use quorate_p2p::Network;
use quorate_platform::clock::now;
use quorate_types::Height;
use quorate_types::codec::List;
use std::sync::mpsc::Sender;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// Between two looks for something to do.
const LOOK_EVERY: Duration = Duration::from_millis(250);
/// Between two questions for what peers offer.
pub(crate) const ASK_EVERY: Duration = Duration::from_secs(1);
/// A node that gets no block for so long, though peers are ahead, takes any base that proves itself.
const STUCK_AFTER: Duration = Duration::from_secs(10);
/// Before what has failed is tried again.
const AGAIN_AFTER: Duration = Duration::from_secs(10);
/// Between two lines in the log while blocks are fetched.
const TELL_EVERY: Duration = Duration::from_secs(5);

/// What the thread works with.
pub(crate) struct Bases {
    upkeep: Upkeep,
    reader: Reader,
    network: Network,
    neighbours: watch::Receiver<Neighbours>,
    core: watch::Receiver<CoreStatus>,
    /// Whether blocks need not be fetched now.
    leaping: watch::Sender<bool>,
}

/// The thread ends when this is dropped.
pub(crate) struct RunningBases(Sender<()>, JoinHandle<()>);

impl RunningBases {
    /// Waits until it has let go of the ledger.
    pub(crate) async fn stop(self) {
        drop(self.0);
        let _ = tokio::task::spawn_blocking(move || self.1.join()).await;
    }
}

struct Thread {
    with: Bases,
    sources: Sources,
    rest: Rest,
    state_transfer: bool,
    scrub_interval: Duration,
    /// Since when the tip is this one, though peers are ahead.
    behind: Option<(Height, Instant)>,
    /// When peers may be asked again for a base above the tip, when for what is damaged, when one may be made, and when all
    /// are to be read.
    leap_at: Instant,
    mend_at: Instant,
    make_at: Instant,
    scrub_at: Option<Instant>,
    /// The tip when the log heard of it last.
    told: (Height, Instant),
    /// Why the node does not catch up.
    stuck: Option<String>,
    /// Why no base is made.
    failed: Option<String>,
}

impl Bases {
    pub(crate) fn new(
        upkeep: Upkeep,
        reader: Reader,
        neighbours: watch::Receiver<Neighbours>,
        blocks: &Fetcher,
    ) -> Self {
        let Fetcher { network, status: core, leaping, .. } = blocks.clone();
        Self { upkeep, reader, network, neighbours, core, leaping }
    }

    pub(crate) fn start(self, config: &NodeConfig, fatal: &Fatal) -> Result<RunningBases, EngineError> {
        let ((stop, rest), now, told) = (Rest::new(), Instant::now(), fatal.clone());
        let scrub_interval = config.ledger.scrub_interval;
        let thread = Thread {
            sources: Sources::new(self.network.clone(), config),
            told: (self.reader.tip().height, now),
            with: self,
            rest,
            state_transfer: config.retention.state_transfer,
            scrub_interval,
            behind: None,
            leap_at: now,
            mend_at: now,
            make_at: now,
            scrub_at: (!scrub_interval.is_zero()).then_some(now),
            stuck: None,
            failed: None,
        };
        Ok(RunningBases(stop, fatal.thread("bases", move || thread.run(&told))?))
    }
}

/// Whether it is time; if so, it is again after a pause.
fn is_due(at: &mut Instant, pause: Duration) -> bool {
    let now = Instant::now();
    let is_due = *at <= now;
    if is_due {
        *at = now + pause;
    }
    is_due
}

/// For clients as well, who are not told where the node's files are.
fn reason(error: &LedgerError) -> String {
    if !matches!(error, LedgerError::Interrupted) {
        tracing::warn!(%error, "work on a base has failed, and is tried again");
    }
    match error {
        LedgerError::Io { source, .. } => format!("a base cannot be written: {source}"),
        _ => "a base cannot be written; the log says why".to_owned(),
    }
}

/// Removes the offered snapshots that would skip a block which a consumer needs. Fails with advice for the operator if the node must
/// fetch blocks instead, because state transfer is off or the consumers leave no snapshot above the tip.
fn restrict_offers<'a>(
    offers: impl Iterator<Item = &'a mut Offer>,
    state_transfer: bool,
    consumers: &[Consumer],
    tip: Height,
) -> Result<(), String> {
    let advise =
        |other_way: &str| Err(format!("Name an archive node with --peer, import an archive, or {other_way}"));
    if !state_transfer {
        return advise("start with --state-transfer to go on without those blocks");
    }
    let Some(slowest) = consumers.iter().min_by_key(|consumer| consumer.next) else { return Ok(()) };
    let mut is_any_left = false;
    for offer in offers {
        let usable = offer.bases.iter().copied().filter(|base| base.height < slowest.next);
        offer.bases = List::new(usable.collect()).unwrap_or_default();
        is_any_left |= offer.bases.iter().any(|base| base.height > tip);
    }
    if is_any_left {
        return Ok(());
    }
    advise(&format!(
        "give up those blocks for the consumer {:?}: unregister it, or stop the node and delete data/consumers",
        slowest.name
    ))
}

/// Finding out whether a base is due has no time.
fn hurries(reader: &Reader) -> bool {
    let work = reader.shelf().status().work;
    work.is_none_or(|work| reader.bytes_since(work.height) > Some(growth_allowed(work.done, work.total)))
}

/// By how many bytes the journal may have grown when so much of a base's work is done. It has time until the next one is due, at about
/// twice its work, and hurries only while it is behind that: all validators hurry together, and near the peak there is no room for it.
const fn growth_allowed(done: u64, total: u64) -> u64 {
    total / 2 + done + done / 2
}

impl Thread {
    fn run(mut self, fatal: &Fatal) {
        let mut is_busy = false;
        while if is_busy { self.rest.share(|| false) } else { self.rest.sleep(LOOK_EVERY) }.is_continue() {
            // Work that a stop has ended has not failed.
            if self.rest.none().is_break() {
                return;
            }
            let waits =
                self.stuck.clone().filter(|_| self.is_surely_behind()).or_else(|| self.failed.clone());
            self.with.reader.shelf().wait(waits);
            // On a chain that stands still nobody else would notice.
            if self.with.reader.is_store_damaged() {
                return fatal.failed(
                    "the ledger",
                    &LedgerError::Failed(self.with.reader.failure().unwrap_or_default()),
                );
            }
            if self.catch_up() {
                return fatal.begin_anew("it goes on from a base of its peers");
            }
            self.mend();
            is_busy = self.make() | self.scrub();
        }
    }

    /// Whether a base above the tip was taken.
    fn catch_up(&mut self) -> bool {
        let tip = self.with.reader.tip();
        let Some(need) = self.need(tip.height).filter(|_| is_due(&mut self.leap_at, ASK_EVERY)) else {
            return false;
        };
        let mut offers = self.sources.offers(&tip.validators, &self.rest);
        let consumers = self.with.upkeep.consumers_needing(Height(u64::MAX));
        if let Err(advice) = restrict_offers(offers.values_mut(), self.state_transfer, &consumers, tip.height)
        {
            let first =
                offers.values().map(|offer| offer.first).min().filter(|first| *first > tip.height.next());
            self.stuck =
                first.map(|first| format!("its peers have pruned the blocks below {first}. {advice}"));
            return false;
        }
        let (shelf, known) = (self.with.reader.shelf(), (tip.epoch, &*tip.validators));
        let taken = self.sources.take(shelf, need, &offers, known, &self.rest, |agreed| {
            self.with.leaping.send_replace(agreed);
        });
        self.stuck = match taken {
            Ok(Ok(())) => return true,
            Ok(Err(why)) => why,
            Err(error) => Some(reason(&error)),
        };
        self.with.leaping.send_replace(false);
        self.leap_at = Instant::now() + ASK_EVERY;
        // The disk may have failed after the step that counts.
        shelf.first() > self.with.reader.tip().height.next()
    }

    /// Where the peers say to be.
    fn heights(&self) -> Vec<Height> {
        let said = self.with.neighbours.borrow();
        let recent = said.values().filter(|said| now().0.saturating_sub(said.at_ms.0) <= SILENT_AFTER_MS);
        recent.map(|said| said.height).collect()
    }

    /// No f peers can make the node complain.
    fn is_surely_behind(&self) -> bool {
        let (tip, heights) = (self.with.reader.tip(), self.heights());
        let ahead = heights.iter().filter(|height| **height > tip.height).count();
        ahead >= heights.len().min(tip.validators.quorum().one_honest())
    }

    /// By what peers say, which only decides whether they are asked.
    fn need(&mut self, tip: Height) -> Option<Need> {
        let lacks = self.heights().into_iter().max().map_or(0, |highest| highest.0.saturating_sub(tip.0));
        // R36: another's state must not cover up why this node has halted.
        if lacks == 0 || self.with.core.borrow().halted.is_some() {
            (self.behind, self.stuck, self.told) = (None, None, (tip, Instant::now()));
            return None;
        }
        if self.behind.take_if(|(at, _)| *at != tip).is_some() {
            self.stuck = None;
        }
        if lacks >= FAR_HEIGHTS {
            self.tell(tip, lacks);
        }
        match self.behind.get_or_insert((tip, Instant::now())).1.elapsed() {
            since if since >= STUCK_AFTER => Some(Need::Stuck(tip)),
            since => (self.state_transfer && (lacks >= FAR_HEIGHTS || since >= ASK_EVERY))
                .then_some(Need::Behind(tip)),
        }
    }

    fn tell(&mut self, tip: Height, lacks: u64) {
        let (before, since) = (self.told.0, self.told.1.elapsed());
        if since >= TELL_EVERY && tip > before {
            let blocks_per_s = (tip.0 - before.0).div_ceil(since.as_secs());
            tracing::info!(
                height = tip.0,
                lacks,
                blocks_per_s,
                seconds_left = lacks / blocks_per_s,
                "fetching blocks"
            );
            self.told = (tip, Instant::now());
        }
    }

    /// What no peer can mend is made again from the base before.
    fn mend(&mut self) {
        let (shelf, tip) = (self.with.reader.shelf(), self.with.reader.tip());
        let is_damaged = shelf.is_bare() || shelf.status().bases.iter().any(|(_, damage)| damage.is_some());
        if !is_damaged || !is_due(&mut self.mend_at, AGAIN_AFTER) {
            return;
        }
        let (offers, need) = (self.sources.offers(&tip.validators, &self.rest), Need::Mend(Some(tip.height)));
        match self.sources.take(shelf, need, &offers, (tip.epoch, &tip.validators), &self.rest, |_| ()) {
            Ok(Ok(())) => self.mend_at = Instant::now(),
            Ok(Err(why)) => tracing::debug!(why, "a base is not mended yet"),
            Err(error) => self.failed = Some(reason(&error)),
        }
    }

    fn make(&mut self) -> bool {
        if !is_due(&mut self.make_at, Duration::ZERO) || self.with.reader.failure().is_some() {
            return false;
        }
        let made = self.with.upkeep.step(&mut || self.rest.share(|| hurries(&self.with.reader)));
        self.failed = made.as_ref().err().map(reason);
        if made.is_err() {
            self.make_at = Instant::now() + AGAIN_AFTER;
        } else if self.with.reader.shelf().is_bare() {
            self.failed =
                Some("no base is whole, and no peer has sent one; nothing is pruned meanwhile".to_owned());
        }
        made.unwrap_or(false)
    }

    fn scrub(&mut self) -> bool {
        if self.scrub_at.is_none_or(|at| at > Instant::now()) {
            return false;
        }
        let pause = match self.with.upkeep.scrub() {
            Ok(true) => return true,
            Ok(false) => self.scrub_interval,
            Err(error) => {
                tracing::warn!(%error, "the scrub of the bases waits");
                AGAIN_AFTER
            }
        };
        self.scrub_at = Instant::now().checked_add(pause);
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::Chain;
    use quorate_ledger::BaseId;
    use quorate_types::Epoch;

    #[test]
    fn state_transfer_never_skips_a_block_that_a_consumer_needs() {
        // Returns the heights of the snapshots that remain of those at 200 and 100.
        let remaining = |state_transfer, consumer_from: Option<u64>| {
            let chain = Chain::open();
            let consumers = chain.reader.consumers();
            if let Some(from) = consumer_from {
                consumers.register("indexer", Height(from)).unwrap();
            }
            let (epoch, digest) = (Epoch::ZERO, [0; 32]);
            let bases = [200, 100].map(|height| BaseId {
                height: Height(height),
                epoch,
                bytes: 1,
                ranges: 1,
                table: digest,
                ends: digest,
            });
            let mut offers = [Offer { first: Height(100), bases: List::new(bases.into()).unwrap() }];
            restrict_offers(offers.iter_mut(), state_transfer, &consumers.list(), Height::ZERO)
                .map(|()| offers[0].bases.iter().map(|base| base.height.0).collect::<Vec<_>>())
        };
        assert!(remaining(false, None).unwrap_err().contains("--state-transfer"));
        assert_eq!(remaining(true, None), Ok(vec![200, 100]));
        assert_eq!(remaining(true, Some(201)), Ok(vec![200, 100]));
        assert_eq!(remaining(true, Some(200)), Ok(vec![100]));
        assert!(remaining(true, Some(100)).unwrap_err().contains("the consumer \"indexer\""));
    }

    #[test]
    fn a_base_earns_time_by_its_work_and_is_done_when_the_next_is_due() {
        assert_eq!([0, 50, 100].map(|done| growth_allowed(done, 100)), [50, 125, 200]);
    }
}
