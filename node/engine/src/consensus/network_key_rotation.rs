//! Selects the network key by which peers know this node.
//!
//! The node has two network keys during a key rotation, and a peer accepts the new one only after it has committed the
//! rotation itself (rule R50 in `docs/internals/protocol.md`). This leads to four rules:
//!
//! - The old key stays in use until a quorum has ended the old epoch, because this node may hold the only certificate.
//! - Connected observers get a moment to fetch the rotation, because this node may be their only peer.
//! - A node that no peer accepts tries its other keys, because it or the peers may have missed the rotation.
//! - The node tries the key that its supervisor names once, because an attacker with the old key can take over each
//!   connection before a block arrives.

use super::vote_log_writer::VoteLogHandle;
use crate::messages::ValidatorKeys;
use crate::network::peer_status;
use futures::StreamExt;
use quorate_config::Notice;
use quorate_consensus::message::EpochContext;
use quorate_ledger::Reader;
use quorate_p2p::{Network, NetworkKey};
use quorate_signer::HeldKeys;
use quorate_types::crypto::SecretKey;
use quorate_types::{Epoch, Height, PublicKey};
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// How long the node may have no connected peer before it tries another network key. It is longer than either
/// side's interval between two dials.
const ISOLATION_TIMEOUT: Duration = Duration::from_secs(6);
/// The initial interval between two checks of the peers' heights, which then doubles. It is short because the
/// new epoch may be waiting for this node.
const FIRST_PAUSE: Duration = Duration::from_millis(5);
/// The maximum interval between two checks of the peers' heights.
const LAST_PAUSE: Duration = Duration::from_secs(1);
/// How long the switch to a new network key waits for observers that have not committed the key rotation.
const OBSERVER_TIMEOUT: Duration = Duration::from_secs(2);
/// The maximum number of validators that are asked for their height concurrently.
const ASKED_AT_ONCE: usize = 16;

/// The task that switches the node's network key during a key rotation.
pub(crate) struct KeyChanger {
    pub(crate) network: Network,
    pub(crate) context: watch::Receiver<Arc<EpochContext>>,
    pub(crate) reader: Reader,
    pub(crate) votes: VoteLogHandle,
    pub(crate) held: HeldKeys,
    /// The directory that holds the file with instructions from the supervisor process (`quorate supervise`),
    /// if the node is supervised.
    pub(crate) clean: Option<PathBuf>,
}

fn public(key: &SecretKey) -> NetworkKey {
    NetworkKey(key.public().0)
}

impl KeyChanger {
    /// Switches keys as needed until the consensus core stops or the network fails.
    pub(crate) async fn run(mut self) -> Result<(), quorate_p2p::Error> {
        let mut pause = FIRST_PAUSE;
        let mut connected_at = Instant::now();
        let mut tried = None;
        loop {
            if !self.network.connected().is_empty() {
                connected_at = Instant::now();
            }
            let next = match self.key_from_supervisor(&mut tried).await {
                None if connected_at.elapsed() < ISOLATION_TIMEOUT => self.expected_key().await,
                None => self.next_held_key(),
                named => named,
            };
            if let Some(key) = next {
                self.network.change_key(*key.seed()).await?;
                connected_at = Instant::now();
            }
            tokio::select! {
                changed = self.context.changed() => {
                    if changed.is_err() {
                        return Ok(());
                    }
                    pause = FIRST_PAUSE;
                }
                () = tokio::time::sleep(pause) => pause = (2 * pause).min(LAST_PAUSE),
            }
            // Keys are made and erased while the node runs.
            if (pause == FIRST_PAUSE || connected_at.elapsed() >= ISOLATION_TIMEOUT)
                && let Some(held) = self.votes.keys().await
            {
                self.held = held;
            }
        }
    }

    /// Returns the network key that the supervisor process tells this node to switch to after a key rotation,
    /// unless it is in use or was already tried. It is tried only once, because the supervisor may have been
    /// misled by a Byzantine validator.
    async fn key_from_supervisor(&mut self, tried: &mut Option<PublicKey>) -> Option<SecretKey> {
        let named = Notice::read(self.clean.as_deref()?).ok()?.network.filter(|key| Some(*key) != *tried)?;
        (self.held, *tried) = (self.votes.keys().await?, Some(named));
        let key = self.held.network.iter().find(|key| key.public() == named)?;
        (public(key) != self.network.present_key()).then(|| key.clone())
    }

    /// Returns the next network key that this node holds, if it has one besides the key in use.
    fn next_held_key(&self) -> Option<SecretKey> {
        let keys = &self.held.network;
        let in_use = self.network.present_key();
        let later = keys.iter().skip_while(|key| public(key) != in_use);
        later.chain(keys).find(|key| public(key) != in_use).cloned()
    }

    /// Returns this node's network key in the current validator set, if it is not in use yet and the other
    /// validators expect it.
    async fn expected_key(&self) -> Option<SecretKey> {
        let epoch = Arc::clone(&self.context.borrow());
        let in_use = self.network.present_key();
        let named = self.held.network_in(&epoch.set).filter(|key| public(key) != in_use)?;
        // Unless the key in use is retired, it may belong to a later epoch that this node has not reached yet.
        // Validators that are ahead of this node may then expect that key, so they do not count.
        let highest =
            if self.is_retired(in_use, epoch.epoch) { Height(u64::MAX) } else { self.reader.tip().height };
        if !self.is_quorum_at(&epoch, epoch.start_height..=highest).await {
            return None;
        }
        let _ = tokio::time::timeout(OBSERVER_TIMEOUT, self.wait_for_observers(&epoch)).await;
        Some(named.clone())
    }

    /// Waits until every connected observer has reached the epoch, or does not respond.
    async fn wait_for_observers(&self, epoch: &EpochContext) {
        let validators = ValidatorKeys::of(&epoch.set);
        for peer in self.network.connected().into_iter().filter(|peer| validators.index_of(*peer).is_none()) {
            while let Some(reported) = peer_status::ask(self.network.clone(), peer).await
                && reported.height < epoch.start_height
            {
                tokio::time::sleep(10 * FIRST_PAUSE).await;
            }
        }
    }

    /// Checks whether a key is certainly retired, because it is erased or was in the validator set of the previous epoch.
    fn is_retired(&self, key: NetworkKey, now: Epoch) -> bool {
        let before = self.reader.validators_of(now.previous()).ok().flatten();
        let is_erased = self.held.network.iter().all(|held| public(held) != key);
        is_erased || before.is_some_and(|set| ValidatorKeys::of(&set).index_of(key).is_some())
    }

    /// Checks whether this validator and those that report a height within `heights` form a quorum.
    async fn is_quorum_at(&self, epoch: &EpochContext, heights: RangeInclusive<Height>) -> bool {
        let validators = ValidatorKeys::of(&epoch.set).keys().to_vec();
        let asks = futures::stream::iter(validators).map(|peer| peer_status::ask(self.network.clone(), peer));
        let mut answers = asks.buffer_unordered(ASKED_AT_ONCE);
        // This validator is one member of the quorum.
        let mut missing = epoch.set.quorum().q() - 1;
        while missing > 0
            && let Some(reported) = answers.next().await
        {
            missing -= usize::from(reported.is_some_and(|reported| heights.contains(&reported.height)));
        }
        missing == 0
    }
}
