//! Decides when a node that is behind continues from a peer's state snapshot instead of fetching every block.
//!
//! Each peer's *offer* lists its snapshots (`bases`) and its first block. A snapshot is *proven* once the certificate
//! of its block is verified. A node is *stranded* if it cannot obtain its next block.

use super::missing_block::{GIVE_UP_AFTER, MissingBlock};
use super::{AGAIN_AFTER, ASK_EVERY, Thread, is_due, reason};
use crate::network::peer_status;
use crate::runtime::clock::now;
use crate::sync::retention_guard::{Point, Situation, permits};
use crate::sync::state_transfer::{Choice, Offers, TrustedPeers};
use quorate_ledger::state_sync::{FAR_HEIGHTS, Offer, SyncReason};
use quorate_ledger::{Consumer, Tip};
use quorate_types::codec::List;
use quorate_types::{Header, Height, TimestampMs};
use std::time::{Duration, Instant};

/// A node that receives no block for this long, although peers are ahead, accepts a proven snapshot from any peer.
const STUCK_AFTER: Duration = Duration::from_secs(10);
/// The interval between two log lines while blocks are fetched.
const LOG_INTERVAL: Duration = Duration::from_secs(5);

/// Removes the offered snapshots that would skip a block which a registered reader of the block stream (a
/// consumer) needs. Fails with advice for the operator if the consumers leave no snapshot above the tip.
fn restrict_offers<'a>(
    offers: impl Iterator<Item = &'a mut Offer>,
    consumers: &[Consumer],
    tip: Height,
) -> Result<(), String> {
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
    Err(format!(
        "let state sync skip those blocks by removing the consumer {:?}, which still needs them. To do so, \
         unregister it, or stop the node and delete data/consumers",
        slowest.name
    ))
}

/// Explains why the node cannot catch up, if all peers have pruned its next block or that block `is_lost`.
fn stranded_because(offers: &Offers, tip: Height, is_lost: bool, other_way: &str) -> Option<String> {
    let first = offers.values().map(|offer| offer.first).min()?;
    if first <= tip.next() {
        return is_lost.then(|| {
            format!(
                "no peer has supplied block {}, and their copies may be damaged. Add a node that has it with \
                 --peer, import an archive that has it, or {other_way}",
                tip.next()
            )
        });
    }
    Some(format!(
        "its peers have pruned the blocks below {first}, which this node needs to catch up. Add an archive \
         node with --peer, import an archive, or {other_way}"
    ))
}

/// Tells the operator how the node can continue from a snapshot. `is_agreed` says that the option is already set.
fn way_to_snapshot(is_agreed: bool) -> String {
    let step = if is_agreed { "wait for state sync" } else { "start with --state-transfer" };
    format!(
        "{step}, which deletes this node's blocks and continues from a state snapshot once enough validators offer \
         one. Unless they have pruned the block, that begins after {} minutes without a restart",
        GIVE_UP_AFTER.as_secs() / 60
    )
}

impl Thread {
    /// Runs a state transfer if one is needed and permitted. Returns whether the ledger must be opened again.
    pub(super) fn catch_up(&mut self) -> bool {
        let tip = self.reader.tip();
        // A node is joining from its start with an empty ledger until it first catches up.
        self.is_joining &= self.reached(&tip).is_none_or(|reached| reached > tip.height);
        let Some(need) = self.need(tip.height) else {
            self.witnesses_since = None;
            return false;
        };
        let known = (tip.epoch, &*tip.validators);
        let trusted_peers = self.sources.trusted_peers(known);
        // A round that cannot succeed would delay the next one by `ASK_EVERY`.
        let peers = self.network.connected();
        // `witnesses_since` is the time since which enough peers to vouch for a snapshot have been connected.
        let is_too_early = need == SyncReason::Behind(tip.height)
            && !trusted_peers.are_connected(&peers, &mut self.witnesses_since, Instant::now());
        if is_too_early || !is_due(&mut self.transfer_at, ASK_EVERY) {
            return false;
        }
        let mut offers = self.sources.offers(&trusted_peers, &self.throttle);
        let is_lost = self.track_missing_block(need, &offers, &trusted_peers);
        let consumers = self.consumers_to_wait_for(need, &offers, &trusted_peers);
        if let Err(other_way) = restrict_offers(offers.values_mut(), &consumers, tip.height) {
            self.stuck = stranded_because(&offers, tip.height, is_lost, &other_way);
            return false;
        }
        let mut is_refused = false;
        let mut is_proven = false;
        let is_wanted = |choice: &Choice, header: Option<&Header>| {
            let is_wanted = match header {
                None => self.may_transfer(choice, None, need, &offers, &trusted_peers),
                Some(_) => self.is_still_wanted(choice, header, need, &trusted_peers),
            };
            (is_refused, is_proven) = (is_refused || !is_wanted, is_proven || header.is_some());
            // Block sync pauses during the download, unless the next block seems lost. If that block arrives after all,
            // the node need not delete its earlier blocks.
            self.is_transferring
                .send_replace(is_wanted && !is_lost && trusted_peers.has_honest_source(choice));
            is_wanted
        };
        let catalog = self.reader.snapshot_catalog();
        let choices = trusted_peers.choices(catalog, need, &offers);
        self.stuck = match self.sources.take(catalog, choices, known, &self.throttle, is_wanted) {
            Ok(Ok(())) => return true,
            Ok(Err(None)) if is_refused => {
                let other_way = way_to_snapshot(self.retention.may_discard_retained);
                stranded_because(&offers, tip.height, is_lost, &other_way)
            }
            Ok(Err(why)) => why,
            Err(error) => Some(reason(&error)),
        };
        self.is_transferring.send_replace(false);
        self.transfer_at = Instant::now() + if is_refused && is_proven { AGAIN_AFTER } else { ASK_EVERY };
        // A download can report a disk error after its snapshot has taken effect. The ledger must then be reopened too.
        catalog.first() > self.reader.tip().height.next()
    }

    /// Checks whether the next block cannot be obtained.
    fn is_stranded(&self, need: SyncReason, offers: &Offers, trusted_peers: &TrustedPeers) -> bool {
        let tip = self.reader.tip().height;
        trusted_peers.is_stranded(offers, tip, need == SyncReason::Stuck(tip))
            || self.missing.is_given_up(tip.next())
    }

    /// Advances the wait for the next block, which [`Self::is_stranded`] reads, and asks all peers for the block once
    /// the wait is over.
    ///
    /// Returns whether peers that are ahead do not supply the block. Their copies may be damaged, which their
    /// offers do not show. A node that has lost blocks to damage in its own journal (rule R71 in
    /// `docs/internals/protocol.md`) assumes this even before it gives up on the block.
    fn track_missing_block(
        &mut self,
        need: SyncReason,
        offers: &Offers,
        trusted_peers: &TrustedPeers,
    ) -> bool {
        let tip = self.reader.tip().height;
        if need != SyncReason::Stuck(tip) || !trusted_peers.are_ahead(offers, tip) {
            self.missing.note_few_peers(Instant::now());
            return false;
        }
        let next = tip.next();
        self.missing.note(next, Instant::now(), || self.journal.fetch_for_core(next, &self.throttle));
        self.missing.is_given_up(next) || self.reader.journal_damage().set_aside_up_to.is_some()
    }

    /// Returns the registered block stream readers (consumers) whose blocks state sync must not skip.
    /// Webhooks do not count if the next block cannot be obtained, because they must not keep a validator out
    /// of consensus. They then stop and report the missing blocks.
    fn consumers_to_wait_for(
        &self,
        need: SyncReason,
        offers: &Offers,
        trusted_peers: &TrustedPeers,
    ) -> Vec<Consumer> {
        let mut consumers = self.upkeep.consumers_needing(Height(u64::MAX));
        if self.is_stranded(need, offers, trusted_peers) {
            consumers.retain(|consumer| !quorate_webhooks::is_webhook(consumer));
        }
        consumers
    }

    /// Checks whether a state snapshot that is being downloaded is still needed and permitted, given the
    /// current tip, the registered block stream readers and the peers' offers.
    fn is_still_wanted(
        &self,
        choice: &Choice,
        header: Option<&Header>,
        need: SyncReason,
        trusted_peers: &TrustedPeers,
    ) -> bool {
        let is_wanted = |offers: &Offers| {
            let choices = trusted_peers.choices(self.reader.snapshot_catalog(), need, offers);
            let is_outdone = !trusted_peers.has_honest_source(choice)
                && choices
                    .iter()
                    .any(|other| other.id != choice.id && trusted_peers.has_honest_source(other));
            let consumers = self.consumers_to_wait_for(need, offers, trusted_peers);
            !is_outdone
                && consumers.iter().all(|consumer| choice.id.height < consumer.next)
                && self.may_transfer(choice, header, need, offers, trusted_peers)
        };
        trusted_peers.review(choice, || self.sources.offers(trusted_peers, &self.throttle), is_wanted)
    }

    /// Checks whether the node may give up its blocks for a snapshot. Until `header` is proven, the check assumes that the
    /// snapshot is as recent as it claims.
    fn may_transfer(
        &self,
        choice: &Choice,
        header: Option<&Header>,
        need: SyncReason,
        offers: &Offers,
        trusted_peers: &TrustedPeers,
    ) -> bool {
        let tip = self.reader.tip();
        let is_stuck = need == SyncReason::Stuck(tip.height);
        // Blocks are arriving again, and a single peer's snapshot was only a last resort.
        let has_resumed = !is_stuck && !trusted_peers.has_honest_source(choice);
        let situation = Situation {
            tip: Point { height: tip.height, time: tip.timestamp_ms },
            chain: Point {
                height: choice.id.height.max(self.reached(&tip).unwrap_or_default()),
                time: header.map_or_else(now, |header| header.timestamp_ms.max(self.confirmed_time(&tip))),
            },
            is_stranded: self.is_stranded(need, offers, trusted_peers),
            is_joining: self.is_joining,
        };
        // Blocks above the tip that were moved aside after journal damage can still be restored, so they count as the node's.
        let situation = situation.with_set_aside(self.reader.journal_damage().set_aside_bounds);
        choice.id.height > tip.height && !has_resumed && permits(&self.retention, situation)
    }

    /// Returns the heights that the peers report.
    fn heights(&self) -> Vec<Height> {
        peer_status::recent(&self.neighbours.borrow()).map(|(_, reported)| reported.height).collect()
    }

    /// Returns a height that an honest validator has reached. A node with too few validators among its peers knows none.
    pub(super) fn reached(&self, tip: &Tip) -> Option<Height> {
        let neighbours = self.neighbours.borrow();
        let heights =
            peer_status::of_validators(&neighbours, &tip.validators).map(|reported| reported.height);
        peer_status::reached(heights, tip.validators.validators().len())
    }

    /// Returns a time that both this node's clock and an honest validator's have reached, or zero if too few are connected.
    fn confirmed_time(&self, tip: &Tip) -> TimestampMs {
        let neighbours = self.neighbours.borrow();
        let validators = peer_status::of_validators(&neighbours, &tip.validators);
        let mut ahead: Vec<_> = validators.map(|reported| reported.clock_ahead_ms.min(0)).collect();
        ahead.sort_unstable_by(|one, other| other.cmp(one));
        let honest = ahead.get(tip.validators.quorum().f());
        TimestampMs(honest.map_or(0, |ahead| now().0.saturating_add_signed(*ahead)))
    }

    /// Checks whether at least f + 1 peers are ahead, or all responding peers if there are fewer. Otherwise
    /// the node does not report why it cannot catch up.
    pub(super) fn is_surely_behind(&self) -> bool {
        let tip = self.reader.tip();
        let heights = self.heights();
        let ahead = heights.iter().filter(|height| **height > tip.height).count();
        ahead >= heights.len().min(tip.validators.quorum().one_honest())
    }

    /// Derives the need for a snapshot from the heights that peers report. Any peer's claim suffices, because
    /// it only decides whether offers are requested.
    fn need(&mut self, tip: Height) -> Option<SyncReason> {
        let highest = self.heights().into_iter().max();
        let lacks = highest.map_or(0, |highest| highest.0.saturating_sub(tip.0));
        self.is_joining &= highest.is_none() || lacks > 0;
        // A halted node keeps its own state, which is the evidence of why it has halted (rule R36 in
        // `docs/internals/protocol.md`).
        if lacks == 0 || self.core.borrow().halted.is_some() {
            (self.behind, self.stuck, self.last_logged) = (None, None, (tip, Instant::now()));
            self.missing = MissingBlock::default();
            return None;
        }
        if self.behind.take_if(|(at, _)| *at != tip).is_some() {
            self.stuck = None;
        }
        if lacks >= FAR_HEIGHTS {
            self.log_progress(tip, lacks);
        }
        match self.behind.get_or_insert((tip, Instant::now())).1.elapsed() {
            since if since >= STUCK_AFTER => Some(SyncReason::Stuck(tip)),
            since => (self.retention.state_transfer && (lacks >= FAR_HEIGHTS || since >= ASK_EVERY))
                .then_some(SyncReason::Behind(tip)),
        }
    }

    fn log_progress(&mut self, tip: Height, lacks: u64) {
        let before = self.last_logged.0;
        let since = self.last_logged.1.elapsed();
        if since >= LOG_INTERVAL && tip > before {
            let blocks_per_s = (tip.0 - before.0).div_ceil(since.as_secs());
            tracing::info!(
                height = tip.0,
                lacks,
                blocks_per_s,
                seconds_left = lacks / blocks_per_s,
                "catching up by fetching blocks from peers"
            );
            self.last_logged = (tip, Instant::now());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::Chain;
    use quorate_ledger::SnapshotId;
    use quorate_types::Epoch;

    #[test]
    fn a_lost_block_that_no_archive_supplies_is_explained() {
        let offers = Offers::from([(
            quorate_p2p::NetworkKey([1; 32]),
            Offer { first: Height(1), bases: List::default() },
        )]);
        assert_eq!(stranded_because(&offers, Height(4), false, "agree"), None);
        let why = stranded_because(&offers, Height(4), true, "agree").unwrap();
        assert!(why.starts_with("no peer has supplied block 5") && why.ends_with("or agree"), "{why}");
    }

    #[test]
    fn an_operator_who_has_permitted_state_sync_is_told_to_wait() {
        assert!(way_to_snapshot(false).starts_with("start with --state-transfer"));
        assert!(way_to_snapshot(true).starts_with("wait for state sync"));
    }

    #[test]
    fn state_transfer_never_skips_a_block_that_a_consumer_needs() {
        // Returns the heights of the snapshots that remain of those at 200 and 100.
        let remaining = |consumer_from: Option<u64>| {
            let chain = Chain::open();
            let consumers = chain.reader.consumers();
            if let Some(from) = consumer_from {
                consumers.register("indexer", Height(from)).unwrap();
            }
            let digest = [0; 32];
            let bases = [200, 100].map(|height| SnapshotId {
                height: Height(height),
                epoch: Epoch::ZERO,
                bytes: 1,
                ranges: 1,
                table: digest,
                ends: digest,
            });
            let mut offers = [Offer { first: Height(100), bases: List::new(bases.into()).unwrap() }];
            restrict_offers(offers.iter_mut(), &consumers.list(), Height::ZERO)
                .map(|()| offers[0].bases.iter().map(|base| base.height.0).collect::<Vec<_>>())
        };
        assert_eq!(remaining(None), Ok(vec![200, 100]));
        assert_eq!(remaining(Some(201)), Ok(vec![200, 100]));
        assert_eq!(remaining(Some(200)), Ok(vec![100]));
        assert!(remaining(Some(100)).unwrap_err().contains("the consumer \"indexer\""));
    }
}
