//! Stores a shared folder's entries on a chain. Entries and commits are verified with proofs, and file chunks
//! with their digests. Rejections, change events and the sending account's nonce have no proof.
//!
//! | File | Contents |
//! | --- | --- |
//! | `nodes.rs` | tries one node after another until a response is proven |
//! | `cache.rs` | caches proven entries until they change |
//! | `watch.rs` | subscribes to changes, and polls once a second for missed ones |
//! | `strict_reads.rs` | strict reads, which first get the current height from a quorum of validators |
//! | `sender.rs` | turns changes into transactions and determines their outcomes |
//! | `delivery.rs` | connects the shared rules for retries and verdicts to the nodes |
//! | `creation.rs` | creates a shared folder |
//!
//! The cache's `floor` is the highest height for which a proof was received. Reads of the current state never go lower.

mod cache;
mod creation;
mod delivery;
mod nodes;
mod sender;
mod strict_reads;
#[cfg(test)]
mod tests;
mod watch;

pub use creation::Writers;
pub use nodes::Node;

use crate::error::{FileError, Result};
use crate::store::{Change, Space, Store, complete};
use cache::Cache;
use nodes::Nodes;
use parking_lot::Mutex;
use quorate_rpc_client::ClientError;
use quorate_rpc_types::At;
use quorate_rpc_types::block::HeaderAt;
use quorate_rpc_types::folder::{Entry, Key, MARK, MARK_ENCRYPTED, digest};
use quorate_rpc_types::state::{
    Account, AccountView, ConsensusParams, DATA_KEYS_MAX, DataMany, Rules, Written,
};
use quorate_types::codec::List;
use quorate_types::crypto::SecretKey;
use quorate_types::proof::{LightClient, ProofError};
use quorate_types::rules::ProtocolVersion;
use quorate_types::state::AccountStatus;
use quorate_types::transaction::{TRANSACTION_BYTES_BEFORE_V3, TRANSACTION_BYTES_MAX};
use quorate_types::{AccountId, Digest, Height, PublicKey, TimestampMs};
use sender::Sender;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

/// How long to wait for the node's event for this file relay's own change. If it does not arrive, the whole
/// cache is invalidated.
const EVENT_TIMEOUT: Duration = Duration::from_millis(30);

/// The settings for opening a shared folder: its account, the nodes to use and the signing keys.
#[derive(Debug)]
pub struct Settings {
    /// The folder's account.
    pub folder: AccountId,
    /// The nodes to query. One is used at a time, and the next takes over when it fails.
    pub nodes: Vec<Node>,
    /// The light client that verifies proofs, starting from the validators in the genesis document.
    pub trusted: LightClient,
    /// The signing keys. Without any, the folder is read-only.
    pub keys: Vec<SecretKey>,
    /// Whether opening a file sees every change that was committed before. `nodes` must then include a quorum
    /// of the validators.
    pub strict: bool,
    /// How long an operation waits for a node, or for a quorum.
    pub patience: Duration,
}

/// A [`Store`] that keeps a shared folder's entries on a Quorate chain, and verifies every entry and chunk
/// that it reads.
#[derive(Debug)]
pub struct Chain {
    folder: AccountId,
    nodes: Nodes,
    keys: Vec<SecretKey>,
    strict: bool,
    cache: Mutex<Cache>,
    limits: Mutex<AccountLimits>,
    sender: Sender,
    /// The transaction size limit of the highest protocol version that a node has proven.
    transaction_bytes_max: AtomicUsize,
}

/// The permissions and the quota of the folder's account.
#[derive(Clone, Debug)]
struct AccountLimits {
    /// The file relay's keys that can sign for the folder, or the reason why it cannot write.
    signers: Result<Vec<PublicKey>>,
    space: Space,
}

impl Chain {
    /// Verifies that the account is a shared folder, and starts following its changes.
    ///
    /// # Errors
    /// Fails if the account is not a shared folder, or if the nodes cannot provide what the settings require.
    pub fn open(settings: Settings) -> Result<Arc<Self>> {
        let Settings { folder, nodes, trusted, keys, strict, patience } = settings;
        let chain = Arc::new(Self {
            folder,
            nodes: Nodes::new(nodes, trusted, patience)?,
            keys,
            strict,
            cache: Mutex::default(),
            limits: Mutex::new(AccountLimits { signers: Err(FileError::NotWriter), space: Space::default() }),
            sender: Sender::default(),
            transaction_bytes_max: AtomicUsize::new(TRANSACTION_BYTES_BEFORE_V3),
        });
        let (height, mark) = chain.nodes.once(|node| chain.proven(node, &[Key::Mark]))?;
        if !matches!(&mark[..], [Some(mark)] if mark.value == MARK || mark.value == MARK_ENCRYPTED) {
            return Err(FileError::Node(format!(
                "the account {folder} is not a shared folder. Check the address in --folder, or create a \
                 folder with `quorate files init`"
            )));
        }
        chain.refresh_account()?;
        if !chain.keys.is_empty() {
            chain.nodes.check_index()?;
        }
        if strict {
            chain.nodes.check_quorum()?;
        }
        watch::start(&chain, height).map_err(|error| {
            FileError::Node(format!("cannot start the threads that watch the folder for changes: {error}"))
        })?;
        Ok(chain)
    }

    /// Builds the request for some entries, at a height no lower than any that was proven before.
    fn call(&self, keys: impl Iterator<Item = Key>) -> Result<DataMany, ClientError> {
        let keys = List::new(keys.map(Key::bytes).collect()).map_err(|error| ProofError::Other(error.0))?;
        Ok(DataMany { min_height: Some(self.cache.lock().floor), ..DataMany::new(self.folder, keys) })
    }

    /// Reads the folder's data entries with a proof from one node, at a height no lower than any seen before.
    fn proven(&self, node: &Node, keys: &[Key]) -> Result<(Height, Vec<Option<Entry>>), ClientError> {
        let call = self.call(keys.iter().copied())?;
        let found = self.nodes.verifying(node, |client| client.possibly_stale(call))?;
        let entries = found.value.into_iter().flat_map(|view| view.entries);
        let entry =
            |one: Option<_>| one.map(|Written { value, written }| Entry { value: value.to_vec(), written });
        let entries: Vec<_> = entries.map(entry).collect();
        self.cache.lock().read(found.height, keys.iter().copied().zip(&entries));
        Ok((found.height, entries))
    }

    /// Reads file chunks without a proof, which their digests make unnecessary. A chunk that does not match
    /// its digest is returned as `None`.
    fn unproven_chunks(
        &self,
        node: &Node,
        wanted: &[(Key, Digest)],
        height: At,
    ) -> Result<Vec<Option<Vec<u8>>>, ClientError> {
        let mut call = self.call(wanted.iter().map(|(key, _)| *key))?;
        if matches!(height, At::Height(_)) {
            call = DataMany { height, min_height: None, ..call };
        }
        let unproven = node.client.ask(&call)?.value.entries;
        Ok(matching_chunks(wanted, unproven.into_iter().map(|one| one.map(|one| one.value.to_vec()))))
    }

    /// Fetches file chunks, and a proof for those that the node says are missing.
    fn fetch_chunks(
        &self,
        node: &Node,
        wanted: &[(Key, Digest)],
    ) -> Result<Vec<Option<Vec<u8>>>, ClientError> {
        let keys: Vec<_> = wanted.iter().map(|(key, _)| *key).collect();
        let unproven = self.unproven_chunks(node, wanted, At::default())?;
        if unproven.iter().all(Option::is_some) {
            return Ok(unproven);
        }
        let (_, entries) = self.proven(node, &keys)?;
        let proven = matching_chunks(wanted, entries.into_iter().map(|one| one.map(|one| one.value)));
        if proven.iter().zip(&unproven).any(|(proven, unproven)| proven.is_some() && unproven.is_none()) {
            let cause = "file chunks that differ from those that the node sent";
            return Err(ProofError::Other(cause.to_owned()).into());
        }
        Ok(proven)
    }

    /// Refreshes the folder's write permissions and quota usage from the chain.
    fn refresh_account(&self) -> Result<()> {
        let (account, parameters) = self.nodes.once(|node| {
            let floor = Some(self.cache.lock().floor);
            self.nodes.verifying(node, |client| {
                let account =
                    client.possibly_stale(Account { min_height: floor, ..Account::new(self.folder) })?;
                Ok((account.value, client.possibly_stale(ConsensusParams::new())?.value))
            })
        })?;
        let used = account.as_ref().map_or(0, |account| account.quota.state_bytes);
        let space =
            Space { used, total: parameters.map_or(0, |parameters| parameters.account_state_bytes_max) };
        let signers = account.map_or(Err(FileError::NotWriter), |account| signers(&account, &self.keys));
        *self.limits.lock() = AccountLimits { signers, space };
        self.refresh_size_limit()
    }

    /// Raises a writer's transaction size limit once the chain's protocol version allows that.
    fn refresh_size_limit(&self) -> Result<()> {
        if self.keys.is_empty() || self.transaction_bytes_max() == TRANSACTION_BYTES_MAX {
            return Ok(());
        }
        let proven = self
            .nodes
            .once(|node| self.nodes.verifying(node, |client| client.possibly_stale(Rules::new())))?;
        if let Some(rules) = proven.value.and_then(|view| ProtocolVersion::of(view.version)) {
            self.transaction_bytes_max.fetch_max(rules.transaction_bytes_max(), Ordering::Relaxed);
        }
        Ok(())
    }
}

/// Keeps the fetched file chunks that have the wanted digests.
fn matching_chunks(
    wanted: &[(Key, Digest)],
    values: impl Iterator<Item = Option<Vec<u8>>>,
) -> Vec<Option<Vec<u8>>> {
    let values = values.chain(std::iter::repeat(None));
    wanted.iter().zip(values).map(|((_, one), bytes)| bytes.filter(|bytes| digest(bytes) == *one)).collect()
}

/// Returns those of `keys` that can sign for an account. Fails if they do not reach its threshold, or if the
/// account cannot transact.
fn signers(account: &AccountView, keys: &[SecretKey]) -> Result<Vec<PublicKey>> {
    if account.status != AccountStatus::Active {
        return Err(FileError::Frozen);
    }
    let mut known: Vec<_> = account.keys.iter().map(|one| (one.key, u32::from(one.weight))).collect();
    if known.is_empty() {
        // An account without a list of keys is controlled by the key that is its address.
        known.push((PublicKey(account.address.0), u32::MAX));
    }
    known.retain(|(public, _)| keys.iter().any(|key| key.public() == *public));
    let weight: u32 = known.iter().map(|(_, weight)| weight).sum();
    let is_enough = weight >= account.threshold.max(1).into() && account.roles.transact();
    if is_enough { Ok(known.into_iter().map(|(key, _)| key).collect()) } else { Err(FileError::NotWriter) }
}

impl Store for Chain {
    fn entries(&self, keys: &[Key]) -> Result<Vec<Option<Entry>>> {
        let known = keys.iter().map(|key| self.cache.lock().entry(*key)).collect();
        fill(known, keys, |some| Ok(self.nodes.ask(|node| self.proven(node, some))?.1))
    }

    fn chunks(&self, wanted: &[(Key, Digest)]) -> Result<Vec<Option<Vec<u8>>>> {
        let cached = |digest| self.cache.lock().chunks.get(digest).cloned();
        let known = wanted.iter().map(|(_, digest)| cached(digest).map(Some)).collect();
        fill(known, wanted, |some| {
            let chunks = self.nodes.ask(|node| self.fetch_chunks(node, some))?;
            let found =
                some.iter().zip(&chunks).filter_map(|((_, digest), bytes)| Some((*digest, bytes.clone()?)));
            found.for_each(|(digest, bytes)| drop(self.cache.lock().chunks.insert(digest, bytes)));
            Ok(chunks)
        })
    }

    fn time_of(&self, height: Height) -> Result<Option<TimestampMs>> {
        if let Some(known) = self.cache.lock().times.get(&height).copied() {
            return Ok(known);
        }
        let time = self.nodes.ask(|node| {
            let call = HeaderAt { height: At::Height(height), prove: true };
            // The time of a file is not worth the download of all headers up to the end of its epoch.
            match self.nodes.verifying_with_retired_keys(node, |client| client.block(call)) {
                Err(ClientError::Proof(ProofError::BeforePin { .. })) => Ok(None),
                Err(error) if error.reason() == Some("pruned") => Ok(None),
                header => header.map(|header| Some(header.timestamp_ms)),
            }
        })?;
        self.cache.lock().times.insert(height, time);
        Ok(time)
    }

    fn commit(&self, change: Change) -> Result<()> {
        self.commit_each(&[change]).into_iter().collect()
    }

    fn commit_each(&self, changes: &[Change]) -> Vec<Result<()>> {
        self.send(changes).unwrap_or_else(|error| vec![Err(error); changes.len()])
    }

    fn window(&self) -> usize {
        self.sender.window()
    }

    fn transaction_bytes_max(&self) -> usize {
        self.transaction_bytes_max.load(Ordering::Relaxed)
    }

    fn earlier_chunks(&self, wanted: &[(Key, Digest)]) -> Result<Vec<Option<Vec<u8>>>> {
        let mut found = vec![None; wanted.len()];
        let floor = self.cache.lock().floor;
        // Nodes keep the latest 32 states by default. Try a few of them, ever further back.
        for height in [1, 2, 4, 8, 16, 30].map(|back| Height(floor.0.saturating_sub(back))) {
            found = fill(found.into_iter().map(|bytes| bytes.map(Some)).collect(), wanted, |some| {
                let ask = |node: &Node| self.unproven_chunks(node, some, At::Height(height));
                Ok(self.nodes.once(ask).unwrap_or_default())
            })?;
        }
        Ok(found)
    }

    fn await_earlier_changes(&self) {
        let deadline = Instant::now() + EVENT_TIMEOUT;
        while !self.cache.lock().has_seen_own_changes() {
            if Instant::now() >= deadline {
                let mut cache = self.cache.lock();
                let floor = cache.floor;
                // Treat the highest proven height as a change, which invalidates all older entries.
                return cache.marker_proven(floor, floor, false);
            }
            std::thread::sleep(Duration::from_micros(200));
        }
    }

    fn may_write(&self) -> Result<()> {
        self.limits.lock().signers.clone().map(drop)
    }

    fn space(&self) -> Space {
        self.limits.lock().space
    }

    fn forget(&self, keys: &[Key]) {
        self.cache.lock().forget(keys.iter().copied());
    }

    fn is_strict(&self) -> bool {
        self.strict
    }

    fn catch_up(&self) -> Result<()> {
        if self.strict { self.reach_quorum() } else { Ok(()) }
    }
}

/// Fetches the values that `known` lacks, in as few calls as a node's limit allows. In `known`, the outer `None` means
/// that a value is unknown, and the inner one that it does not exist.
fn fill<K: Copy, V>(
    known: Vec<Option<Option<V>>>,
    keys: &[K],
    fetch: impl Fn(&[K]) -> Result<Vec<Option<V>>>,
) -> Result<Vec<Option<V>>> {
    complete(known, keys, |rest| {
        let mut all = Vec::with_capacity(rest.len());
        for some in rest.chunks(DATA_KEYS_MAX) {
            all.extend(fetch(some)?.into_iter().chain(std::iter::repeat_with(|| None)).take(some.len()));
        }
        Ok(all)
    })
}
