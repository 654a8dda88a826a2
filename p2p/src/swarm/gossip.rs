//! Handles transaction gossip: incoming batches, the application's decisions whether to forward them, and the
//! peers whose gossip is ignored for a while.

use super::Task;
use crate::behaviour::NO_LAZY_GOSSIP_SCORE;
use crate::event::{Event, GossipVerdict};
use crate::peer_memory_limits::{KEPT_OVERHEAD_BYTES, WITH_GOSSIP_BYTES_MAX};
use crate::peers::Member;
use crate::stats::{add, count};
use libp2p::PeerId;
use libp2p::gossipsub::{MessageAcceptance, MessageId};
use std::time::Instant;

/// The size of a peer's unprocessed messages, in bytes, at which it is put on gossipsub's block
/// list. Its batches then do not count as seen, so an honest peer's copy still arrives. The margin
/// below the gossip limit fits one more gossipsub message full of empty batches, which has about 1,400 of
/// them at about 100 bytes each.
const UNPROCESSED_BYTES_MAX: usize = WITH_GOSSIP_BYTES_MAX - 1_400 * (KEPT_OVERHEAD_BYTES + 100);

impl Task {
    pub(super) fn on_gossip(&mut self, source: PeerId, message: MessageId, batch: Vec<u8>) {
        count(&self.counters.gossip_received);
        add(&self.counters.gossip_bytes_received, batch.len());
        if batch.len() > crate::GOSSIP_BATCH_BYTES_MAX {
            return self.on_verdict(&message, source, MessageAcceptance::Reject);
        }
        let from = self.peers.member(&source);
        let kept = from.and_then(|Member { key, budget, .. }| {
            let share = budget.take(batch.len(), WITH_GOSSIP_BYTES_MAX)?;
            if budget.waiting() >= UNPROCESSED_BYTES_MAX && self.over_budget.insert(source) {
                self.swarm.behaviour_mut().gossip.blacklist_peer(&source);
            }
            Some((key, share.keep(batch)))
        });
        let Some((from, batch)) = kept else {
            count(&self.counters.events_dropped);
            return self.on_verdict(&message, source, MessageAcceptance::Ignore);
        };
        let verdict = GossipVerdict::new(message, source, self.commands.clone());
        self.offer(Event::Gossip { from, batch, verdict });
    }

    pub(super) fn on_verdict(&mut self, message: &MessageId, source: PeerId, acceptance: MessageAcceptance) {
        let gossip = &mut self.swarm.behaviour_mut().gossip;
        if matches!(acceptance, MessageAcceptance::Reject) {
            count(&self.counters.gossip_rejected);
            // Only admitted peers are tracked, which bounds the number of records.
            if let Some(key) = self.peers.key(&source)
                && self.penalties.reject(Instant::now(), source)
            {
                tracing::warn!(
                    peer = %key,
                    "ignoring a peer's transaction gossip for one minute, because it has sent too many \
                     invalid batches"
                );
                gossip.blacklist_peer(&source);
            }
        }
        gossip.report_message_validation_result(message, &source, acceptance);
    }

    /// Subscribes to the gossip topic again, so that all peers learn of the subscription. gossipsub
    /// announces its topics only on a peer's first connection. If an old connection still existed
    /// when a new one arrived, the peer would otherwise never publish to this node.
    pub(super) fn resubscribe(&mut self) {
        let gossip = &mut self.swarm.behaviour_mut().gossip;
        gossip.unsubscribe(&self.names.topic);
        if let Err(error) = gossip.subscribe(&self.names.topic) {
            tracing::warn!(
                %error,
                "cannot resubscribe to transaction gossip, so this node may miss transactions from its \
                 peers. If this persists, restart the node"
            );
        }
    }

    /// Suspends gossip advertisements on saturated links. There, an advertised batch is usually
    /// still in transit, and requesting it would only add a copy.
    /// If most links are saturated, advertisements stop for all peers. Otherwise the other peers still get them, because
    /// they are also how a transaction from a non-validator (an observer) reaches the nodes that it is not connected to.
    pub(super) fn suspend_lazy_gossip(&mut self) {
        let mut links = self.peers.links();
        links.retain(|_, link| !link.is_stalled);
        let are_most = 2 * links.values().filter(|link| link.is_saturated).count() > links.len();
        for peer in self.peers.ids() {
            let own = self.peers.key(&peer).and_then(|key| links.get(&key));
            // gossipsub remembers a score for an hour after its peer has left, so it is also reset when nothing has changed.
            let is_suspended = are_most || own.is_some_and(|link| link.is_saturated);
            let score = if is_suspended { NO_LAZY_GOSSIP_SCORE } else { 0.0 };
            self.swarm.behaviour_mut().gossip.set_application_score(&peer, score);
        }
    }

    /// Accepts gossip again from the peers whose penalty for invalid batches has expired, or whose memory
    /// budget has room again.
    pub(super) fn lift_penalties(&mut self) {
        let mut released = self.penalties.expire(Instant::now());
        let has_room = |peer: &PeerId| {
            let member = self.peers.member(peer);
            member.is_none_or(|member| member.budget.waiting() < UNPROCESSED_BYTES_MAX / 2)
        };
        released.extend(self.over_budget.extract_if(has_room));
        for peer in released {
            if !self.over_budget.contains(&peer) && !self.penalties.is_silenced(&peer) {
                self.swarm.behaviour_mut().gossip.remove_blacklisted_peer(&peer);
            }
        }
    }
}
