//! Who is let into the network (R50): the present validators, those of the last ten minutes, newcomers whose cards are in
//! `HOME/peers/`, and configured peers.

use crate::config::{NodeConfig, PeerConfig, add};
use quorate_consensus::message::EpochContext;
use quorate_genesis::member;
use quorate_ledger::Reader;
use quorate_p2p::{Network, NetworkKey, PeerAddress};
use quorate_types::state::StateReader;
use quorate_types::validator::{Card, ValidatorSet};
use quorate_types::{Epoch, PublicKey, TimestampMs};
use std::collections::{BTreeMap, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// How long validators are let in whose seat or network key is gone: some may not know of it yet.
const FORMER_FOR: Duration = Duration::from_secs(600);
/// Former validators that are let in; of more the latest. Who passes many epochs does not meet all their validators.
const FORMER_MAX: usize = 256;
/// Cards in the folder that are looked at.
const CARDS_MAX: usize = 64;
/// How often the folder is looked into.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// Where the cards of newcomers are.
pub(crate) fn folder(home: &Path) -> PathBuf {
    home.join("peers")
}

/// Knows who is let in.
pub(super) struct Admission {
    folder: PathBuf,
    configured: Vec<PeerConfig>,
    /// Where genesis says that its members are, by identity.
    genesis: BTreeMap<PublicKey, String>,
    reader: Reader,
    present: Vec<PeerConfig>,
    /// And until when, the oldest first.
    former: VecDeque<(PeerConfig, Instant)>,
}

impl Admission {
    /// For a node that starts now.
    pub(super) fn new(config: &NodeConfig, reader: Reader, now: Instant) -> Self {
        let cards = config.genesis.members().iter();
        let genesis = cards.map(|card| (card.validator.identity, card.address.to_string())).collect();
        let mut this = Self {
            folder: folder(&config.home),
            configured: config.configured.clone(),
            genesis,
            reader,
            present: Vec::new(),
            former: VecDeque::new(),
        };
        let tip = this.reader.tip();
        for epoch in this.recent_epochs(tip.epoch) {
            if let Ok(Some(set)) = this.reader.validators_of(epoch) {
                this.enter(&set, now);
            }
        }
        this.enter(&tip.validators, now);
        this
    }

    /// Those that ended within [`FORMER_FOR`], by the chain's time; ascending.
    fn recent_epochs(&self, last: Epoch) -> Vec<Epoch> {
        let since = crate::clock::now().0.saturating_sub(FORMER_FOR.as_millis() as u64);
        let ended = |epoch: &Epoch| {
            let end = self.reader.epoch_end(*epoch).ok().flatten();
            end.is_some_and(|end| end.block.header.timestamp_ms > TimestampMs(since))
        };
        let mut recent: Vec<_> = (0..last.0).rev().map(Epoch).take_while(ended).take(FORMER_MAX).collect();
        recent.reverse();
        recent
    }

    /// Those of the ledger's tip.
    pub(super) fn validators(&self) -> Arc<ValidatorSet> {
        Arc::clone(&self.reader.tip().validators)
    }

    /// An epoch with these validators has begun.
    pub(super) fn enter(&mut self, set: &ValidatorSet, now: Instant) {
        let present = set.validators().iter().map(|seat| {
            let entry = self.reader.seat_entry(seat.identity).ok().flatten();
            let address = entry.map(|entry| entry.address.to_string());
            let address = address.or_else(|| self.genesis.get(&seat.identity).cloned());
            PeerConfig { network: seat.network, address }
        });
        let before = std::mem::replace(&mut self.present, present.collect());
        let until = now + FORMER_FOR;
        self.former.retain(|(peer, _)| before.iter().all(|other| other.network != peer.network));
        self.former.extend(before.into_iter().map(|peer| (peer, until)));
        while self.former.len() > FORMER_MAX {
            self.former.pop_front();
        }
    }

    /// Everybody who is let in now.
    pub(super) fn admitted(&mut self, now: Instant) -> Vec<PeerAddress> {
        while self.former.front().is_some_and(|(_, until)| *until <= now) {
            self.former.pop_front();
        }
        let mut peers = self.configured.clone();
        let cards = self.newcomers().into_iter().map(|card| PeerConfig {
            network: card.validator.network,
            address: Some(card.address.to_string()),
        });
        let former = self.former.iter().map(|(peer, _)| peer);
        for peer in self.present.iter().chain(former).cloned().chain(cards) {
            add(&mut peers, peer);
        }
        let address =
            |peer: PeerConfig| PeerAddress { key: NetworkKey(peer.network.0), address: peer.address };
        peers.into_iter().map(address).collect()
    }

    /// The cards in the folder. That of a validator has served its purpose: it would let it in for ever.
    fn newcomers(&self) -> Vec<Card> {
        let Ok(entries) = std::fs::read_dir(&self.folder) else { return Vec::new() };
        let mut paths: Vec<_> = entries.filter_map(|entry| Some(entry.ok()?.path())).collect();
        paths.retain(|path| path.extension().is_some_and(|extension| extension == "json"));
        paths.sort_unstable();
        if paths.len() > CARDS_MAX {
            tracing::warn!(cards = paths.len(), most = CARDS_MAX, "more cards in peers/ than are looked at");
        }
        let mut cards = Vec::new();
        for path in paths.into_iter().take(CARDS_MAX) {
            match member::load_card(&path) {
                Ok(card) if self.present.iter().any(|peer| peer.network == card.validator.network) => {
                    tracing::info!(name = %&*card.validator.name, "a newcomer has its seat");
                    drop(std::fs::remove_file(path));
                }
                Ok(card) => cards.push(card),
                Err(error) => tracing::warn!(%error, "a card in peers/ is passed over"),
            }
        }
        cards
    }

    /// Tells the network whenever it changes, until the core is gone.
    pub(super) async fn run(mut self, network: Network, mut context: watch::Receiver<Arc<EpochContext>>) {
        let mut look = tokio::time::interval(LOOK_EVERY);
        look.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut told = Vec::new();
        loop {
            let admitted = self.admitted(Instant::now());
            if admitted != told {
                network.set_peers(admitted.clone());
                told = admitted;
            }
            tokio::select! {
                changed = context.changed() => match changed {
                    Ok(()) => {
                        let set = Arc::clone(&context.borrow_and_update().set);
                        self.enter(&set, Instant::now());
                    }
                    Err(_) => return,
                },
                _ = look.tick() => {}
            }
        }
    }
}
