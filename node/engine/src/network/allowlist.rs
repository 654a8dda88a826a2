//! Maintains the list of peers that may connect (rule R50 in `docs/internals/protocol.md`).
//!
//! The list has the current validators, those of the last ten minutes, future validators and observers with a file in
//! `HOME/peers/`, configured peers, and during a recovery the peers that the supervisor names. It follows changes of all
//! of these while the node runs. A setting or file does not admit a key that its validator has rotated.

use super::former_keys::{FormerKey, FormerKeys};
use crate::runtime::clock;
use quorate_access::audit::{AuditLog, Event};
use quorate_config::{NodeConfig, Notice, PeerConfig, PeerWatcher, add_peer, newcomers_folder};
use quorate_consensus::message::EpochContext;
use quorate_genesis::member;
use quorate_ledger::{Reader, Tip};
use quorate_p2p::{Network, NetworkKey, PeerAddress};
use quorate_platform::files::read_text;
use quorate_types::decision::APPROVAL_MS;
use quorate_types::state::{StateKey, StateReader};
use quorate_types::validator::Validator;
use quorate_types::{Epoch, PublicKey, TimestampMs};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use tokio::sync::watch;

/// How long a former validator's network key stays on the allowlist, in milliseconds. The validator may not
/// have learned of the change yet.
const FORMER_MS: u64 = 600_000;
/// The maximum number of files in `HOME/peers/` that are read.
const PEER_FILES_MAX: usize = 64;
/// The interval at which `HOME/peers/` is checked for changes.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The state from which the peer allowlist is computed.
pub(crate) struct Admission {
    configured: Vec<PeerConfig>,
    watcher: Option<PeerWatcher>,
    audit: AuditLog,
    /// The directory that holds the file with instructions from the supervisor process (`quorate supervise`),
    /// if the node is supervised.
    clean: Option<PathBuf>,
    /// The validators' addresses in the genesis document, by identity key.
    genesis: BTreeMap<PublicKey, String>,
    reader: Reader,
    /// The epoch whose validators are in `present`.
    epoch: Option<Epoch>,
    present: Vec<PeerConfig>,
    /// The validators' network keys of earlier epochs, each with the time at which its last epoch ended.
    former: BTreeMap<PublicKey, TimestampMs>,
    peer_files: PeerFiles,
    former_keys: FormerKeys,
    /// The keys in settings and files that belonged to a validator, and that the chain no longer admits.
    pub(crate) outdated: watch::Sender<BTreeMap<PublicKey, FormerKey>>,
}

impl Admission {
    pub(crate) fn new(config: &NodeConfig, reader: Reader) -> Self {
        let descriptors = config.genesis.members().iter();
        let genesis =
            descriptors.map(|descriptor| (descriptor.validator.identity, descriptor.address.to_string()));
        Self {
            configured: config.configured.clone(),
            watcher: config.peer_watcher.clone(),
            audit: config.audit.clone(),
            clean: config.clean.clone(),
            genesis: genesis.collect(),
            reader,
            epoch: None,
            present: Vec::new(),
            former: BTreeMap::new(),
            peer_files: PeerFiles { directory: newcomers_folder(&config.home), ..PeerFiles::default() },
            former_keys: FormerKeys::default(),
            outdated: watch::Sender::default(),
        }
    }

    /// Returns all peers that may connect at the time `now`.
    pub(crate) fn admitted(&mut self, now: TimestampMs) -> Vec<PeerAddress> {
        if let Some(configured) = self.watcher.as_mut().and_then(PeerWatcher::poll) {
            let keys: Vec<_> = configured.iter().map(|peer| peer.network).collect();
            self.audit.note(Event::new("peers_reloaded").with("peers", keys));
            self.configured = configured;
        }
        // Read the descriptors before the tip, so that a validator that joins in between is found in one of
        // them.
        let descriptors: Vec<_> = self.peer_files.poll(&self.reader).collect();
        let tip = self.reader.tip();
        if self.epoch != Some(tip.epoch) {
            self.enter(&tip, now);
        }
        // Former validators stay until the new epoch has committed a block, however long that takes, because they may
        // hold the only certificate that ended the old one (R46).
        if !tip.ends_epoch {
            self.former.retain(|_, ended| is_recent(*ended, now));
        }
        let listed = self.configured.iter().chain(&descriptors).map(|peer| peer.network).collect();
        let mut outdated = self.former_keys.among(listed, &self.reader, tip.epoch);
        outdated.retain(|key, _| {
            !self.former.contains_key(key) && self.present.iter().all(|peer| peer.network != *key)
        });
        // Former validators get no address and are not dialled, because another key may be in use there by now.
        let former = self.former.keys().map(|network| PeerConfig { network: *network, address: None });
        let mut peers = self.configured.clone();
        self.present
            .iter()
            .cloned()
            .chain(descriptors)
            .chain(former)
            .for_each(|peer| add_peer(&mut peers, peer));
        // A removed member's last key stays, because the operator may have listed it as an observer.
        peers.retain(|peer| outdated.get(&peer.network).is_none_or(|key| !key.is_rotated));
        self.outdated.send_replace(outdated);
        if let Some(Ok(notice)) = self.clean.as_deref().map(Notice::read) {
            let is_new = |named: &PeerConfig| peers.iter().all(|peer| peer.network != named.network);
            let named: Vec<_> =
                notice.peers.iter().filter_map(|peer| peer.parse().ok()).filter(is_new).collect();
            named.into_iter().for_each(|peer| add_peer(&mut peers, peer));
        }
        peers.into_iter().map(peer_address).collect()
    }

    /// Updates the current and former validators for the tip's epoch. Epochs end by block time, so a node
    /// that is catching up does not admit keys that expired long ago.
    fn enter(&mut self, tip: &Tip, now: TimestampMs) {
        let peer = |validator: &Validator| {
            let entry = self.reader.validator_entry(validator.identity).ok().flatten();
            let address = entry.map(|entry| entry.address.to_string());
            PeerConfig {
                network: validator.network,
                address: address.or(self.genesis.get(&validator.identity).cloned()),
            }
        };
        self.present = tip.validators.validators().iter().map(peer).collect();
        self.former.retain(|_, ended| is_recent(*ended, now));
        let known = self.epoch.replace(tip.epoch).unwrap_or_default();
        for epoch in (known.0..tip.epoch.0).rev().map(Epoch) {
            let (Ok(Some(end)), Ok(Some(set))) =
                (self.reader.end_of(epoch), self.reader.validators_of(epoch))
            else {
                break;
            };
            let ended = end.last.header.timestamp_ms;
            if !is_recent(ended, now) && epoch.next() != tip.epoch {
                break;
            }
            for validator in set.validators() {
                let last = self.former.entry(validator.network).or_default();
                *last = ended.max(*last);
            }
        }
    }

    /// Sends each change of the allowlist to the network layer, until the consensus core stops.
    pub(crate) async fn run(mut self, network: Network, mut context: watch::Receiver<Arc<EpochContext>>) {
        let mut reported = Vec::new();
        loop {
            let admitted = self.admitted(clock::now());
            if admitted != reported {
                network.set_peers(admitted.clone());
                reported = admitted;
            }
            if let Ok(Err(_)) = tokio::time::timeout(POLL_INTERVAL, context.changed()).await {
                return;
            }
        }
    }
}

/// Converts a peer to the form that the network layer takes.
pub(crate) fn peer_address(peer: PeerConfig) -> PeerAddress {
    PeerAddress { key: NetworkKey(peer.network.0), address: peer.address }
}

/// Returns the peers that the settings or a `.peer` file admit.
pub(crate) fn named_by_operator(config: &NodeConfig) -> BTreeSet<NetworkKey> {
    let mut directory = PeerFiles { directory: newcomers_folder(&config.home), ..PeerFiles::default() };
    directory.refresh();
    let from_files =
        directory.admitted.values().filter(|file| file.consensus.is_none()).map(|file| &file.peer);
    config.configured.iter().chain(from_files).map(|peer| NetworkKey(peer.network.0)).collect()
}

const fn is_recent(ended: TimestampMs, now: TimestampMs) -> bool {
    now.0 < ended.0.saturating_add(FORMER_MS)
}

/// A peer that a file in `HOME/peers/` admits.
struct PeerFile {
    peer: PeerConfig,
    /// The consensus key, if the file is a validator descriptor.
    consensus: Option<PublicKey>,
    modified: SystemTime,
}

impl PeerFile {
    /// Reads a validator descriptor (`*.json`), or a file with one `KEY` or `KEY@HOST:PORT` (`*.peer`).
    fn load(path: &Path, modified: SystemTime) -> Result<Self, String> {
        // Opening a pipe would block the node.
        if !path.is_file() {
            return Err("it is not a regular file".to_owned());
        }
        if path.extension() == Some("peer".as_ref()) {
            let text = read_text(path).map_err(|error| error.to_string())?;
            return Ok(Self { peer: text.trim().parse()?, consensus: None, modified });
        }
        let descriptor = member::load_card(path).map_err(|error| error.to_string())?;
        let peer = PeerConfig {
            network: descriptor.validator.network,
            address: Some(descriptor.address.to_string()),
        };
        Ok(Self { peer, consensus: Some(descriptor.validator.consensus), modified })
    }

    /// Checks whether the file is a descriptor whose approval has expired at `block_time` (R53). The node's clock
    /// is not used, because a node that is behind may need a newcomer that has joined since.
    fn has_expired(&self, block_time: TimestampMs) -> bool {
        let written = self.modified.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        self.consensus.is_some() && u128::from(block_time.0) >= written.as_millis() + u128::from(APPROVAL_MS)
    }
}

/// The peers that the files in `HOME/peers/` admit. The files are read again when they change.
#[derive(Default)]
struct PeerFiles {
    directory: PathBuf,
    /// The path, length and modification time of each file at the last listing.
    files: Vec<(PathBuf, u64, SystemTime)>,
    admitted: BTreeMap<PathBuf, PeerFile>,
}

impl PeerFiles {
    /// Reads the files again if any has changed.
    fn refresh(&mut self) {
        let file = |entry: std::io::Result<std::fs::DirEntry>| {
            let path = entry.ok()?.path();
            path.extension().filter(|ending| *ending == "json" || *ending == "peer")?;
            let file = path.metadata().ok()?;
            Some((path, file.len(), file.modified().ok()?))
        };
        let mut files = match std::fs::read_dir(&self.directory) {
            Ok(entries) => entries.filter_map(file).collect(),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Vec::new(),
            // A temporary lack of file descriptors must not disconnect anybody.
            Err(error) => {
                return tracing::warn!(%error, "cannot list the peers/ directory, so the peers that it listed before remain admitted");
            }
        };
        files.sort_unstable();
        if files != self.files {
            self.files = files;
            self.read();
        }
    }

    fn poll(&mut self, reader: &Reader) -> impl Iterator<Item = PeerConfig> {
        self.refresh();
        let block_time = reader.tip().timestamp_ms;
        // Ignore a descriptor once its validator has joined. It would otherwise admit those keys forever.
        self.admitted.retain(|path, file| {
            // `Seated` exists for every consensus key that has ever been in the validator set.
            let in_set =
                file.consensus.is_some_and(|key| matches!(reader.get(&StateKey::Seated(key)), Ok(Some(_))));
            if in_set {
                let _ = std::fs::remove_file(path);
                return false;
            }
            let has_expired = file.has_expired(block_time);
            if has_expired {
                tracing::warn!(
                    file = %path.display(),
                    "a validator descriptor in the peers/ directory is more than 30 days old, so it no longer \
                     admits its node. Remove the file, or approve the validator again"
                );
            }
            !has_expired
        });
        self.admitted.values().map(|file| file.peer.clone())
    }

    fn read(&mut self) {
        if self.files.len() > PEER_FILES_MAX {
            tracing::warn!(
                cards = self.files.len(),
                most = PEER_FILES_MAX,
                "the peers/ directory has too many files, so the node ignores those beyond the limit. \
                 Remove the files that are no longer needed"
            );
        }
        let mut before = std::mem::take(&mut self.admitted);
        for (path, _, modified) in self.files.iter().take(PEER_FILES_MAX) {
            let loaded = PeerFile::load(path, *modified).inspect_err(|problem| {
                let file = path.display();
                tracing::warn!(
                    %file,
                    problem,
                    "cannot read a file in the peers/ directory. If an earlier version of the file admitted \
                     a peer, that peer remains admitted"
                );
            });
            self.admitted
                .extend(loaded.ok().or_else(|| before.remove(path)).map(|file| (path.clone(), file)));
        }
    }
}

#[cfg(test)]
mod tests;
