//! The state of the worker, which is the thread that owns the vault's database, and the checks that all its jobs share.
//! Rules such as P20 are in `docs/internals/private-data.md`.

use super::schedule::Schedule;
use crate::directory::{Collection, Directory};
use crate::error::{Result, VaultError};
use crate::host::{CollectionScan, Host, Position};
use crate::metrics::VaultMetrics;
use crate::settings::Settings;
use crate::store::{Erasure, Record, Store, charged_bytes};
use crate::transport::Peer;
use quorate_rpc_types::private::RecordState;
use quorate_types::private::CollectionHead;
use quorate_types::state::PrivateReader;
use quorate_types::{ChainId, CollectionId, Height, TimestampMs};
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::{Notify, watch};
use zeroize::Zeroizing;

/// The channels on which the vault's database thread (the worker) informs its asynchronous tasks.
#[derive(Clone, Debug, Default)]
pub(crate) struct Signals {
    /// The vaults with which this one may be connected.
    pub(crate) peers: watch::Sender<Vec<Peer>>,
    pub(crate) metrics: watch::Sender<VaultMetrics>,
    /// Notified when the vault may have new records to fetch.
    pub(crate) wanted: Arc<Notify>,
}

impl Signals {
    /// Changes one of the counters in the vault's metrics.
    pub(crate) fn count(&self, change: impl FnOnce(&mut VaultMetrics)) {
        self.metrics.send_modify(change);
    }
}

/// The state of a private data vault, which belongs to the one thread that accesses its database.
pub(crate) struct Worker {
    pub(super) settings: Settings,
    pub(super) host: Arc<dyn Host>,
    pub(crate) chain: ChainId,
    pub(super) store: Store,
    pub(crate) signals: Signals,
    pub(crate) directory: Directory,
    /// The last block that was applied, or `None` until the vault has searched the chain state for its
    /// organisation's collections.
    pub(super) height: Option<Height>,
    /// The timestamp of the last block with which the vault had caught up with its node's tip.
    pub(super) applied_ms: TimestampMs,
    /// The node's latest block at the start of this round of the vault's main loop.
    pub(super) tip: Position,
    /// Whether the vault has applied its node's latest block, and the node has caught up with the network.
    pub(super) is_caught_up: bool,
    /// Whether the organisations were read from a ledger that was behind `height`, as after a restore. They must be read
    /// again once it has caught up, because the vault does not apply the blocks in between a second time.
    pub(super) has_old_organisations: bool,
    /// The search of the chain state for the organisation's collections, while it is in progress.
    pub(super) scan: Option<CollectionScan>,
    /// The collections whose records are being compared with the chain state, each with the part of its
    /// on-chain record list that remains once its comparison has begun.
    pub(super) comparing: BTreeMap<CollectionId, Option<CollectionHead>>,
    /// The storage error that keeps the vault from working, if any. While it is set, the vault tries once a
    /// second to reload its in-memory state, and a success clears it.
    pub(super) failure: Option<VaultError>,
    pub(super) maintenance: Schedule,
}

impl Worker {
    /// Opens the vault's files.
    pub(crate) fn open(settings: Settings, host: Arc<dyn Host>) -> Result<Self> {
        let path = settings.directory.clone();
        let opened = Store::open(&path).and_then(|store| {
            let mut worker = Self {
                directory: Directory::new(settings.organisation, settings.key.public()),
                chain: host.chain(),
                tip: host.tip(),
                settings,
                host,
                store,
                signals: Signals::default(),
                height: None,
                applied_ms: TimestampMs::ZERO,
                is_caught_up: false,
                has_old_organisations: false,
                scan: None,
                comparing: BTreeMap::new(),
                failure: None,
                maintenance: Schedule::default(),
            };
            worker.transact(true, Self::load).map(|()| worker)
        });
        opened.map_err(|error| {
            let cause = if let VaultError::Storage(cause) = error { cause } else { error.to_string() };
            VaultError::Start(format!("cannot open {}: {cause}", path.display()))
        })
    }

    /// Runs `work` in one transaction of the store.
    pub(super) fn transact<T>(
        &mut self,
        durable: bool,
        work: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Result<T> {
        self.store.begin(durable)?;
        let done = work(self).and_then(|value| self.store.commit().map(|()| value));
        done.inspect_err(|_| self.store.roll_back())
    }

    /// Fails unless the vault has applied the latest block of a node that has caught up.
    pub(super) fn ready(&self) -> Result<()> {
        match &self.failure {
            Some(failure) => Err(failure.clone()),
            None if self.is_caught_up => Ok(()),
            None => Err(VaultError::CatchingUp),
        }
    }

    /// Returns a private data collection of which the organisation is or was a member, once the vault has
    /// compared its records with the chain state.
    pub(super) fn known_collection(&self, id: CollectionId) -> Result<&Collection> {
        self.ready()?;
        match self.directory.collections.get(&id) {
            Some(_) if self.comparing.contains_key(&id) => Err(VaultError::CatchingUp),
            Some(collection) => Ok(collection),
            None => match self.host.collection_entry(id)? {
                None => Err(VaultError::UnknownCollection(id)),
                // The node has committed another block since this round began.
                Some(entry) if self.directory.is_member(&entry.terms) => Err(VaultError::CatchingUp),
                Some(_) => Err(VaultError::NotMember(id)),
            },
        }
    }

    /// Returns a collection whose data the vault may exchange now.
    pub(super) fn shared_collection(&self, id: CollectionId) -> Result<&Collection> {
        self.known_collection(id).and_then(|_| self.directory.shared(id))
    }

    /// Returns the state of a record as of the last applied block and the node's clock.
    pub(super) fn state_of(&self, record: &Record) -> RecordState {
        self.state_at(record, self.serving_time())
    }

    /// Returns the state of a record as of the last applied block, and judges its expiry by `time_ms`.
    pub(super) fn state_at(&self, record: &Record, time_ms: TimestampMs) -> RecordState {
        match record {
            _ if record.erasure != Erasure::None => RecordState::Erased,
            _ if record.is_expired(time_ms) => RecordState::Expired,
            Record { number: Some(_), .. } if record.has_contents() => RecordState::Available,
            _ if record.has_contents() => RecordState::Pending,
            Record { number: None, .. } => RecordState::Unknown,
            Record { wanted: true, .. } => RecordState::NotFetched,
            _ => RecordState::NotReadable,
        }
    }

    /// Reads a record's encoded contents. If they are damaged, the vault fetches them again (P20). It keeps the
    /// damaged ones until then, because they become readable if the operator restores their key.
    pub(super) fn read(&self, record: &mut Record) -> Result<Option<Zeroizing<Vec<u8>>>> {
        let contents = self.store.contents(record)?;
        if contents.is_some() == record.has_contents() {
            return Ok(contents);
        }
        record.bytes = contents.as_ref().map_or(0, |contents| charged_bytes(contents.len()));
        let collection = self.directory.collections.values().find(|one| one.row == record.collection);
        record.wanted = collection.is_some_and(|collection| self.wants(collection, record));
        self.store.save(record)?;
        if contents.is_none() {
            tracing::warn!(
                record = %record.commitment,
                "a private record in the vault is damaged, and will be fetched from the other members. Check the disk"
            );
            self.signals.count(|metrics| metrics.damaged_total += 1);
            self.signals.wanted.notify_one();
        }
        Ok(contents)
    }

    /// Returns whether the vault should fetch a record.
    pub(super) fn wants(&self, collection: &Collection, record: &Record) -> bool {
        record.number.is_some()
            && !record.has_contents()
            && record.erasure == Erasure::None
            && !record.is_expired(self.settled_time())
            && record.time_ms.is_some_and(|time| collection.terms.may_read(self.directory.own, time))
    }

    /// Returns the time that either the chain or the node's clock has reached, so that neither an idle chain nor
    /// a slow clock keeps an expired record readable (P22).
    pub(super) fn serving_time(&self) -> TimestampMs {
        self.tip.time_ms.max(self.host.now())
    }

    /// Returns the time that both the chain and the node's clock have reached, so that a wrong block time
    /// alone cannot cause a deletion.
    pub(super) fn settled_time(&self) -> TimestampMs {
        self.tip.time_ms.min(self.host.now())
    }
}
