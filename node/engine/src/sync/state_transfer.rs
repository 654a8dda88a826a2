//! Downloads a state snapshot from peers. Its functions block, so they must not run on an async task.
//!
//! Each peer's *offer* lists its snapshots (`bases`) and its first block. At most f validators are Byzantine, so a
//! statement of f + 1 of them is trusted. A node is *stranded* if it cannot obtain its next block.

use crate::messages::ValidatorKeys;
use crate::network::wire_format::Request;
use crate::runtime::cpu_throttle::CpuThrottle;
use bytes::Bytes;
use quorate_config::NodeConfig;
use quorate_ledger::state_sync::{Offer, SnapshotRequest, SyncReason, Transfer, choose};
use quorate_ledger::{LedgerError, SnapshotCatalog};
use quorate_p2p::{Network, NetworkKey};
use quorate_types::codec::{decode, encode};
use quorate_types::proof::TrustedCheckpoint;
use quorate_types::{Epoch, Header, Height, ValidatorSet};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};
use tokio::runtime::Handle;

/// The timeout for peers' snapshot offers.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// The remaining wait for snapshot offers once enough have arrived that one must be from an honest peer.
const GRACE: Duration = Duration::from_millis(300);
/// The pause before a download learns of a failed request, and repeats it. A peer gets only a few attempts, and can
/// need three seconds to reconnect.
const FAILURE_PAUSE: Duration = Duration::from_secs(2);
/// The interval at which a state snapshot download checks for overdue requests.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The interval at which a running state snapshot download is checked for whether it is still needed.
const REVIEW_EVERY: Duration = Duration::from_secs(10);
/// The minimum rate of a download from all its sources together, in bytes per second. Without it, one source could occupy the
/// snapshot thread for months.
const RATE_MIN: u64 = 64 * 1024;
/// The time over which the rate of a state snapshot download is measured.
const RATE_WINDOW: Duration = Duration::from_secs(30);
/// How long the sources of a download that was too slow are ignored, unless enough validators offer the same snapshot.
const IGNORED_FOR: Duration = Duration::from_secs(300);

pub(crate) type Choice = quorate_ledger::state_sync::Choice<NetworkKey>;
pub(crate) type Offers = BTreeMap<NetworkKey, Offer>;
/// The channel for responses to snapshot requests. It is bounded by the number of open requests.
type Answers = Sender<((NetworkKey, SnapshotRequest), Option<Bytes>)>;

/// The peers whose offers of state snapshots count as evidence that a snapshot is genuine or that blocks are
/// pruned.
pub(crate) struct TrustedPeers {
    peers: BTreeSet<NetworkKey>,
    /// The smallest number of these peers among which at least one must be honest.
    enough: usize,
    /// Whether this node is a validator. An observer may be connected to fewer than `enough` peers by design.
    is_validator: bool,
}

impl TrustedPeers {
    fn count<'a>(&self, peers: impl Iterator<Item = &'a NetworkKey>) -> usize {
        peers.filter(|peer| self.peers.contains(peer)).count()
    }

    /// Returns the offered state snapshots that suit the reason why this node needs one, the best first.
    pub(crate) fn choices(
        &self,
        catalog: &SnapshotCatalog,
        need: SyncReason,
        offers: &Offers,
    ) -> Vec<Choice> {
        choose(catalog, need, offers, self.enough, |peer| self.peers.contains(peer))
    }

    /// Checks whether an honest peer is among the sources of a snapshot.
    pub(crate) fn has_honest_source(&self, choice: &Choice) -> bool {
        self.count(choice.sources.iter()) >= self.enough
    }

    /// Checks whether enough peers are connected to choose a snapshot while blocks can still be fetched.
    ///
    /// Among only f + 1 witnesses, a Byzantine one could force the older snapshot. So unless 2f + 1 are connected, the
    /// others get [`GRACE`] to connect. `enough_since` keeps the time since which f + 1 have been connected.
    pub(crate) fn are_connected(
        &self,
        peers: &[NetworkKey],
        enough_since: &mut Option<Instant>,
        now: Instant,
    ) -> bool {
        let count = self.count(peers.iter());
        *enough_since = (count >= self.enough).then_some(enough_since.unwrap_or(now));
        count >= 2 * self.enough - 1 || enough_since.is_some_and(|since| now >= since + GRACE)
    }

    /// Checks whether a running download `is_wanted` still, and spends a round trip on `fresh_offers` only if they can
    /// change the result. For a snapshot with an honest source, offers can only turn a no into a yes, by showing that
    /// the node is stranded. Any other snapshot may have to give way to a better offer.
    pub(crate) fn review(
        &self,
        choice: &Choice,
        fresh_offers: impl FnOnce() -> Offers,
        is_wanted: impl Fn(&Offers) -> bool,
    ) -> bool {
        self.has_honest_source(choice) && is_wanted(&Offers::new()) || is_wanted(&fresh_offers())
    }

    /// Checks whether the block after `tip` cannot be obtained. An archive node may not have connected yet, so a node that has
    /// blocks to lose also needs `is_stuck`, which means that no block has arrived for a long time.
    pub(crate) fn is_stranded(&self, offers: &Offers, tip: Height, is_stuck: bool) -> bool {
        let pruned: Vec<_> =
            offers.iter().filter(|(_, offer)| offer.first > tip.next()).map(|(peer, _)| peer).collect();
        self.count(pruned.iter().copied()) >= self.needed(offers)
            && (is_stuck || tip == Height::ZERO && pruned.len() == offers.len())
    }

    /// Checks whether enough peers offer a snapshot above `tip`.
    pub(crate) fn are_ahead(&self, offers: &Offers, tip: Height) -> bool {
        let ahead = offers.iter().filter(|(_, offer)| offer.bases.iter().any(|base| base.height > tip));
        self.count(ahead.map(|(peer, _)| peer)) >= self.needed(offers)
    }

    /// Returns the number of peers that must agree about the available blocks. An observer may have only a few.
    fn needed(&self, offers: &Offers) -> usize {
        if self.is_validator { self.enough } else { self.count(offers.keys()).clamp(1, self.enough) }
    }
}

/// Sends a request and returns its response. A failure is delayed by [`FAILURE_PAUSE`], except for an offer.
async fn request(network: &Network, peer: NetworkKey, ask: SnapshotRequest) -> Option<Bytes> {
    let answer = network.request(peer, encode(&Request::Snapshot(ask)).into()).await.ok();
    if answer.is_none() && ask != SnapshotRequest::Offer {
        tokio::time::sleep(FAILURE_PAUSE).await;
    }
    answer
}

/// Requests offers and snapshots from the peers.
pub(crate) struct Sources {
    network: Network,
    runtime: Handle,
    trust: Option<TrustedCheckpoint>,
    reserve_bytes: u64,
    /// The peers that are configured with an address.
    named: Vec<NetworkKey>,
    /// The admitted peers that were too slow as sources of a state snapshot, and until when they are ignored.
    slow: RefCell<BTreeMap<NetworkKey, Instant>>,
}

impl Sources {
    pub(crate) fn new(network: Network, config: &NodeConfig) -> Self {
        let named = config.configured.iter().filter(|peer| peer.address.is_some());
        Self {
            network,
            runtime: Handle::current(),
            trust: config.trust,
            reserve_bytes: config.disk_reserve_bytes,
            named: named.map(|peer| NetworkKey(peer.network.0)).collect(),
            slow: RefCell::default(),
        }
    }

    fn ask(&self, (peer, ask): (NetworkKey, SnapshotRequest), answers: &Answers) {
        let network = self.network.clone();
        let answers = answers.clone();
        self.runtime.spawn(async move {
            let answer = request(&network, peer, ask).await;
            let _ = answers.send(((peer, ask), answer));
        });
    }

    /// Returns the peers whose offers of state snapshots count as evidence: the validators, of which at most
    /// f are Byzantine.
    ///
    /// The peers that the operator has named with an address also count if this node is an observer, or has not reached the
    /// trusted epoch. It may then know none of the current validators.
    pub(crate) fn trusted_peers(&self, (epoch, validators): (Epoch, &ValidatorSet)) -> TrustedPeers {
        let keys = ValidatorKeys::of(validators);
        let is_validator = keys.index_of(self.network.present_key()).is_some();
        let mut peers: BTreeSet<_> = keys.keys().iter().copied().collect();
        if !is_validator || self.trust.is_some_and(|checkpoint| checkpoint.epoch > epoch) {
            peers.extend(&self.named);
        }
        TrustedPeers { peers, enough: validators.quorum().one_honest(), is_validator }
    }

    /// Requests the state snapshot offers of all connected peers, and returns those that arrive in time.
    pub(crate) fn offers(&self, trusted_peers: &TrustedPeers, throttle: &CpuThrottle) -> Offers {
        let (answers, answered) = channel();
        self.network
            .connected()
            .into_iter()
            .for_each(|peer| self.ask((peer, SnapshotRequest::Offer), &answers));
        drop(answers);
        let mut offers = Offers::new();
        let mut until = Instant::now() + REQUEST_TIMEOUT;
        while Instant::now() < until && throttle.check_stop().is_continue() {
            match answered.recv_timeout(POLL_INTERVAL) {
                Ok(((peer, _), answer)) => {
                    offers.extend(answer.and_then(|bytes| Some((peer, decode(&bytes).ok()?))))
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
            if trusted_peers.count(offers.keys()) >= trusted_peers.enough {
                until = until.min(Instant::now() + GRACE);
            }
        }
        offers
    }

    /// Downloads the first state snapshot in `choices` that can be proven. Otherwise returns the reason why
    /// the best one failed, if any.
    ///
    /// `is_wanted` receives the choice and, once it is proven, the header of its block. It is called before the download, after
    /// the proof, every [`REVIEW_EVERY`], and a last time before the snapshot takes effect. If it returns false, the download is
    /// abandoned.
    pub(crate) fn take(
        &self,
        catalog: &SnapshotCatalog,
        choices: Vec<Choice>,
        (epoch, validators): (Epoch, &ValidatorSet),
        throttle: &CpuThrottle,
        mut is_wanted: impl FnMut(&Choice, Option<&Header>) -> bool,
    ) -> Result<Result<(), Option<String>>, LedgerError> {
        let trust = self
            .trust
            .filter(|checkpoint| checkpoint.epoch > epoch)
            .unwrap_or(TrustedCheckpoint { epoch, set: validators.hash() });
        let trusted_peers = self.trusted_peers((epoch, validators));
        let mut failed = None;
        for choice in choices {
            let is_vouched = trusted_peers.has_honest_source(&choice);
            if !is_vouched && self.are_all_slow(&choice) || !is_wanted(&choice, None) {
                continue;
            }
            let height = choice.id.height.0;
            let began = Instant::now();
            let transfer = Transfer::new(catalog, choice.clone(), Some(trust), self.reserve_bytes);
            let why = match self.run(transfer, throttle, |header| is_wanted(&choice, header))? {
                Outcome::Done => {
                    tracing::info!(
                        height,
                        seconds = began.elapsed().as_secs_f32(),
                        "downloaded and verified a state snapshot"
                    );
                    return Ok(Ok(()));
                }
                Outcome::Unwanted => continue,
                Outcome::Failed(why) => why,
                Outcome::TooSlow => {
                    let until = Instant::now() + IGNORED_FOR;
                    self.slow.borrow_mut().extend(choice.sources.iter().map(|peer| (*peer, until)));
                    format!(
                        "the download of the state snapshot at height {height} is slower than the minimum \
                         of {} KiB/s",
                        RATE_MIN / 1024
                    )
                }
            };
            failed = failed.or(Some(why));
        }
        Ok(Err(failed))
    }

    fn are_all_slow(&self, choice: &Choice) -> bool {
        let mut slow = self.slow.borrow_mut();
        slow.retain(|_, until| *until > Instant::now());
        choice.sources.iter().all(|peer| slow.contains_key(peer))
    }

    fn run(
        &self,
        mut transfer: Transfer<'_, NetworkKey>,
        throttle: &CpuThrottle,
        mut is_wanted: impl FnMut(Option<&Header>) -> bool,
    ) -> Result<Outcome, LedgerError> {
        let (answers, answered) = channel();
        let pace = &mut || throttle.check_stop();
        let mut meter = RateMeter::default();
        let mut reviewed_at = Instant::now();
        let mut was_proven = false;
        while pace().is_continue() {
            // The requests go first, because the review may take a round trip.
            while let Some(asked) = transfer.next(Instant::now()) {
                self.ask(asked, &answers);
            }
            let is_new_proof =
                transfer.proven_header().is_some() && !std::mem::replace(&mut was_proven, true);
            if is_new_proof || reviewed_at.elapsed() >= REVIEW_EVERY {
                if !is_wanted(transfer.proven_header()) {
                    return Ok(Outcome::Unwanted);
                }
                reviewed_at = Instant::now();
            }
            if transfer.is_over() {
                let mut is_unwanted = false;
                let confirm = |header: &Header| {
                    is_unwanted = !is_wanted(Some(header));
                    !is_unwanted
                };
                return Ok(match transfer.finish(Instant::now(), pace, confirm)? {
                    Ok(()) => Outcome::Done,
                    Err(_) if is_unwanted => Outcome::Unwanted,
                    Err(why) => Outcome::Failed(why),
                });
            }
            let began = Instant::now();
            let answer = answered.recv_timeout(POLL_INTERVAL);
            let waited = began.elapsed();
            if let Ok((asked, answer)) = answer {
                transfer.answered(asked, answer.as_deref(), Instant::now(), pace)?;
            }
            if meter.is_too_slow(waited, transfer.received_bytes()) {
                return Ok(Outcome::TooSlow);
            }
        }
        Err(LedgerError::Interrupted)
    }
}

/// The way in which one download of a state snapshot ended.
enum Outcome {
    Done,
    Unwanted,
    TooSlow,
    Failed(String),
}

/// Measures a download's rate over the time that it waits for its sources, which excludes this node's own disk.
#[derive(Default)]
struct RateMeter {
    waited: Duration,
    /// The bytes that had arrived when the current window for measuring the download rate began.
    bytes_before: u64,
}

impl RateMeter {
    /// Adds time spent waiting for the download's sources, and checks whether a measuring window has ended
    /// with too few bytes.
    fn is_too_slow(&mut self, waited: Duration, total_bytes: u64) -> bool {
        self.waited += waited;
        if self.waited < RATE_WINDOW {
            return false;
        }
        let bytes = total_bytes - self.bytes_before;
        *self = Self { waited: Duration::ZERO, bytes_before: total_bytes };
        bytes < RATE_MIN * RATE_WINDOW.as_secs()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::{Chain, lone};
    use quorate_ledger::SnapshotId;
    use quorate_types::codec::List;

    #[test]
    fn a_source_that_trickles_is_given_up_within_one_window() {
        let seconds_until_given_up = |bytes_at: fn(u64) -> u64| {
            let mut meter = RateMeter::default();
            (1..=600).find(|second| meter.is_too_slow(Duration::from_secs(1), bytes_at(*second)))
        };
        assert_eq!(seconds_until_given_up(|second| 150 * second), Some(30));
        assert_eq!(seconds_until_given_up(|second| RATE_MIN * second), None);
        assert_eq!(
            seconds_until_given_up(|second| (1 << 30) + second),
            Some(60),
            "a fast start earns no credit"
        );
    }

    #[tokio::test]
    async fn a_disconnected_source_gets_time_to_reconnect() {
        let (network, _events) = lone().await;
        let began = Instant::now();
        assert_eq!(request(&network, NetworkKey([9; 32]), SnapshotRequest::Range(Height(1), 0)).await, None);
        assert!(began.elapsed() >= FAILURE_PAUSE);
    }

    /// Peers 0 to 3 are the validators, and all others are observers.
    fn trusted_peers(is_validator: bool) -> TrustedPeers {
        TrustedPeers {
            peers: (0..4).map(|number| NetworkKey([number; 32])).collect(),
            enough: 2,
            is_validator,
        }
    }

    /// Offers of one snapshot at height 500 by these peers, each with the first block that it has.
    fn offers(peers: &[(u8, u64)]) -> Offers {
        let height = Height(500);
        let table = [0; 32];
        let base = SnapshotId { height, epoch: Epoch::ZERO, bytes: 1, ranges: 1, table, ends: table };
        let offer = |first| Offer { first: Height(first), bases: List::new(vec![base]).unwrap() };
        peers.iter().map(|(peer, first)| (NetworkKey([*peer; 32]), offer(*first))).collect()
    }

    #[test]
    fn observers_do_not_count_towards_the_agreeing_offers() {
        let chain = Chain::open();
        let trusted_peers = trusted_peers(true);
        let chosen = |peers: &[(u8, u64)]| {
            trusted_peers
                .choices(chain.reader.snapshot_catalog(), SyncReason::Behind(Height::ZERO), &offers(peers))
                .len()
        };
        assert_eq!((chosen(&[(1, 400), (8, 400), (9, 400)]), chosen(&[(1, 400), (2, 400)])), (0, 1));
    }

    #[test]
    fn a_node_that_is_behind_asks_for_offers_once_enough_validators_are_connected() {
        let start = Instant::now();
        let mut enough_since = None;
        let mut are_connected = |peers: &[u8], after: Duration| {
            let peers: Vec<_> = peers.iter().map(|peer| NetworkKey([*peer; 32])).collect();
            trusted_peers(true).are_connected(&peers, &mut enough_since, start + after)
        };
        assert!(!are_connected(&[1, 8, 9], Duration::ZERO), "observers do not count");
        assert!(!are_connected(&[1, 2], GRACE), "one of the two may offer only an old snapshot");
        assert!(are_connected(&[1, 2, 3], GRACE), "two of the three are honest");
        assert!(are_connected(&[1, 2], 2 * GRACE), "the third may be down");
        assert!(!are_connected(&[1], 3 * GRACE));
    }

    #[test]
    fn a_review_requests_offers_only_if_they_can_change_its_result() {
        let chain = Chain::open();
        let tip = Height::ZERO;
        let one = offers(&[(1, 400)]);
        let two = offers(&[(1, 400), (2, 400)]);
        let with_archive = offers(&[(1, 400), (2, 400), (9, 1)]);
        for trusted_peers in [trusted_peers(true), trusted_peers(false)] {
            let choose = |offers: &Offers| {
                trusted_peers.choices(chain.reader.snapshot_catalog(), SyncReason::Stuck(tip), offers)
            };
            let unvouched = choose(&one).remove(0);
            let vouched = choose(&two).remove(0);
            assert!(trusted_peers.review(&vouched, || panic!("a needless round trip"), |_| true));
            let is_stranded = |offers: &Offers| trusted_peers.is_stranded(offers, tip, false);
            assert!(trusted_peers.review(&vouched, || two.clone(), is_stranded));
            assert!(!trusted_peers.review(&vouched, || with_archive.clone(), is_stranded));
            assert!(!trusted_peers.review(&unvouched, || two.clone(), Offers::is_empty), "it may be outdone");
        }
    }

    #[test]
    fn peers_are_ahead_only_on_the_word_of_enough_validators() {
        let ahead = |peers: &[(u8, u64)], tip| trusted_peers(true).are_ahead(&offers(peers), Height(tip));
        assert!(ahead(&[(1, 1), (2, 1)], 4) && !ahead(&[(1, 1), (9, 1)], 4));
        assert!(!ahead(&[(1, 1), (2, 1)], u64::MAX), "no snapshot is above the tip");
    }

    #[test]
    fn a_validator_is_stranded_only_on_the_word_of_enough_validators() {
        let stranded = |is_validator, peers: &[(u8, u64)], is_stuck| {
            trusted_peers(is_validator).is_stranded(&offers(peers), Height(100), is_stuck)
        };
        assert!(
            !stranded(true, &[(9, 400)], true) && !stranded(false, &[(9, 400)], true),
            "a lying observer"
        );
        assert!(!stranded(true, &[(1, 400), (9, 400)], true) && stranded(true, &[(1, 400), (2, 400)], true));
        assert!(!stranded(true, &[(1, 400), (2, 400)], false), "an archive node may still connect");
        assert!(trusted_peers(true).is_stranded(&offers(&[(1, 400), (2, 400)]), Height::ZERO, false));
        let with_archive = [(1, 400), (2, 400), (9, 101)];
        assert!(!stranded(true, &with_archive, false) && stranded(true, &with_archive, true));
        assert!(stranded(false, &[(1, 400)], true), "an observer behind a single validator");
    }
}
