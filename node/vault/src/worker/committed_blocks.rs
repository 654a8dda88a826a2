//! Applies committed blocks to the private data vault. Where blocks are missing, it compares the vault's database with
//! the chain state instead (P15, P20, P22). Rules such as P15 are in `docs/internals/private-data.md`.

use super::Worker;
use crate::directory::{Collection, Organisation};
use crate::error::{Result, VaultError};
use crate::host::Change;
use crate::store::{Erasure, Record};
use quorate_types::private::{CollectionEntry, CollectionHead, RecordEntry, VaultsEntry};
use quorate_types::state::{AccountStatus, PrivateReader};
use quorate_types::{ChainId, CollectionId, Commitment, Height, OrganisationId, TimestampMs};

/// Maximum number of blocks that the vault applies in one round of its main loop.
const ROUND_BLOCKS_MAX: u64 = 1_024;
/// The work limit of one round of the vault's main loop. After this many changes it reads no further block,
/// and it compares at most this many records with the chain state.
const ROUND_CHANGES: usize = 4_096;

impl Worker {
    /// Loads everything that the vault's main thread (the worker) holds in memory from the database.
    pub(super) fn load(&mut self) -> Result<()> {
        self.store.prepare_totals()?;
        (self.height, self.applied_ms) =
            self.store.bind(self.directory.own, self.chain, |earlier| self.continues(earlier))?;
        self.store.prepare_keys()?;
        (self.is_caught_up, self.scan) = (false, None);
        // A ledger that is behind the vault has outdated organisations, so they are read again once it has caught up.
        self.has_old_organisations = self.height > Some(self.host.tip().height);
        self.comparing.clear();
        self.directory.collections.clear();
        self.directory.organisations.clear();
        self.refresh(self.directory.own)?;
        for stored in self.store.collections()? {
            if stored.is_comparing {
                self.comparing.insert(stored.id, None);
            }
            self.track(stored.id, Collection::new(stored.row, self.chain, stored.id, &stored.entry))?;
        }
        self.publish_peers();
        Ok(())
    }

    /// Returns whether the vault may take its records from the chain `earlier` to the node's chain (P14). A shared
    /// collection shows a common ancestor, as after two disaster recoveries or after one that was repeated.
    fn continues(&self, earlier: ChainId) -> Result<bool> {
        let collections = self.store.collections()?;
        for collection in &collections {
            if self.host.collection_entry(collection.id)?.is_some() {
                return Ok(true);
            }
        }
        Ok(collections.is_empty() || self.settings.predecessor == Some(earlier))
    }

    /// Does a bounded part of the work of catching up with the chain. Returns whether work remains.
    pub(super) fn follow(&mut self) -> Result<bool> {
        (self.tip, self.is_caught_up) = (self.host.tip(), false);
        match self.height {
            // The flag of `transact` says whether the database transaction must be durable.
            None => self.transact(true, Self::search)?,
            Some(height) if height < self.tip.height => self.apply_blocks(height)?,
            Some(_) => {}
        }
        // A vault can be ahead of a ledger that was restored from a backup, and then waits for it.
        if self.height != Some(self.tip.height) {
            return Ok(self.height < Some(self.tip.height));
        }
        if self.has_old_organisations {
            self.transact(true, Self::refresh_all)?;
        }
        (self.is_caught_up, self.applied_ms) =
            (self.host.is_current(), self.applied_ms.max(self.tip.time_ms));
        if !self.comparing.is_empty() {
            self.transact(false, Self::compare)?;
        }
        Ok(!self.comparing.is_empty())
    }

    /// Searches the next part of the chain state for the organisation's private data collections. When the
    /// search ends, the records of all collections are compared with the state.
    fn search(&mut self) -> Result<()> {
        let mut scan = self.scan.take().map_or_else(|| self.host.scan(self.directory.own), Ok)?;
        if let Some(found) = scan.batches.next() {
            found?.into_iter().try_for_each(|id| self.adopt_current_terms(id))?;
            self.scan = Some(scan);
            return Ok(());
        }
        for id in self.directory.collections.keys().copied().collect::<Vec<_>>() {
            self.adopt_current_terms(id)?;
            self.start_comparing(id)?;
        }
        self.refresh_all()?;
        self.height = Some(scan.height);
        self.store.set_position(self.height, self.applied_ms)
    }

    fn apply_blocks(&mut self, applied: Height) -> Result<()> {
        let mut changes = Vec::new();
        let mut height = applied;
        while height < self.tip.height
            && height.0 - applied.0 < ROUND_BLOCKS_MAX
            && changes.len() < ROUND_CHANGES
        {
            match self.host.changes(height.next())? {
                Some(more) => changes.extend(more),
                None if height > applied => break,
                None => return self.skip_blocks(applied),
            }
            height = height.next();
        }
        // Without changes, the height is saved by the next maintenance.
        if !changes.is_empty() {
            let changes_access =
                changes.iter().any(|one| matches!(one, Change::Terms(..) | Change::Organisation(_)));
            self.transact(changes_access, |worker| {
                changes.into_iter().try_for_each(|change| worker.apply(change))?;
                worker.store.set_position(Some(height), worker.applied_ms)
            })?;
            if changes_access {
                self.publish_peers();
            }
        }
        self.height = Some(height);
        Ok(())
    }

    /// Starts to rebuild this vault's list of private data collections from a later chain state. The vault
    /// cannot follow block by block, because the ledger no longer has the block after `applied`.
    fn skip_blocks(&mut self, applied: Height) -> Result<()> {
        let scan = self.host.scan(self.directory.own)?;
        if scan.height <= applied {
            return Err(VaultError::Storage(format!("the ledger lacks block {}", applied.next())));
        }
        (self.height, self.scan) = (None, Some(scan));
        Ok(())
    }

    fn apply(&mut self, change: Change) -> Result<()> {
        let (id, commitment, erased) = match change {
            Change::Organisation(id) if self.directory.organisations.contains_key(&id) => {
                return self.refresh(id);
            }
            Change::Organisation(_) => return Ok(()),
            Change::Terms(id, entry) => return self.adopt_terms(id, &entry, false),
            Change::Record(id, commitment) => (id, commitment, false),
            Change::Erased(id, commitment) => (id, commitment, true),
        };
        let Some(collection) = self.directory.collections.get(&id) else { return Ok(()) };
        // The state can be ahead of this block, so ignore its `erased` flag. An erasure is applied with its own block,
        // under the collection's terms at that height.
        let entry = RecordEntry { erased, ..self.record_entry(id, commitment)? };
        self.reconcile(collection, commitment, &entry, self.directory.is_member(&collection.terms))
    }

    fn record_entry(&self, id: CollectionId, commitment: Commitment) -> Result<RecordEntry> {
        let lacking = || VaultError::Storage(format!("the node's state lacks the record {commitment}"));
        self.host.record_entry(id, commitment)?.ok_or_else(lacking)
    }

    /// Brings a private record's database row up to date with its entry in the chain state. An erased record
    /// is deleted only if the organisation is a member of the collection (`is_member`).
    ///
    /// A row has a `slot` if its contents are stored, and is `wanted` if they have yet to be fetched. From `due_ms` on, they
    /// are deleted or no longer fetched.
    fn reconcile(
        &self,
        collection: &Collection,
        commitment: Commitment,
        entry: &RecordEntry,
        is_member: bool,
    ) -> Result<()> {
        let stored = self.store.record(collection.row, commitment)?;
        let mut record =
            stored.clone().unwrap_or_else(|| Record::new(collection.row, commitment, entry.writer));
        // The times are kept as first seen, so that a forged state cannot reveal a record to a member that may
        // read only later ones (`since_ms`).
        if record.time_ms.is_none() {
            // A pending record cannot be committed after the deadline in its storage claim, which `due_ms` follows.
            let latest = record.claim.and(record.due_ms).map_or(entry.time_ms, TimestampMs::previous);
            (record.time_ms, record.expiry_ms) = (Some(entry.time_ms.min(latest)), entry.expiry_ms);
        }
        (record.number, record.claim) = (Some(entry.number), None);
        let erasure = match entry.erased {
            false => Erasure::None,
            true if is_member || record.slot.is_none() => Erasure::Erased,
            true => Erasure::Retained,
        };
        if entry.erased {
            self.store.remove_consents(&record)?;
        }
        if erasure > record.erasure {
            (record.erasure, record.due_ms) = (erasure, record.slot.map(|_| self.settled_time()));
            if erasure == Erasure::Retained {
                tracing::warn!(
                    record = %commitment,
                    "the members of a collection from which this organisation was removed have erased a record. The vault \
                     keeps its copy until you delete it with `quorate private erase`"
                );
            }
        }
        record.wanted = self.wants(collection, &record);
        if record.erasure != Erasure::Erased {
            record.due_ms = record.expiry().filter(|_| record.wanted || record.slot.is_some());
        }
        if record.wanted {
            self.signals.wanted.notify_one();
        }
        if stored.as_ref() == Some(&record) { Ok(()) } else { self.store.save(&mut record) }
    }

    fn adopt_current_terms(&mut self, id: CollectionId) -> Result<()> {
        self.host.collection_entry(id)?.map_or(Ok(()), |entry| self.adopt_terms(id, &entry, true))
    }

    /// Adopts a collection's new terms (members and rules) if they concern the vault's organisation, unless
    /// they are not a valid successor of the terms that the vault has (P15).
    fn adopt_terms(
        &mut self,
        id: CollectionId,
        entry: &CollectionEntry,
        has_skipped_blocks: bool,
    ) -> Result<()> {
        let own = self.directory.own;
        let known = self.directory.collections.get(&id);
        let new_since_ms = entry.terms.member(own).map(|member| member.since_ms);
        match known {
            None if new_since_ms.is_none() => return Ok(()),
            Some(known)
                if known.is_signed
                    && !known.may_become(self.chain, id, entry, self.applied_ms, has_skipped_blocks) =>
            {
                if entry.terms.version > known.terms.version {
                    tracing::error!(
                        collection = %id,
                        "the node's state has terms that lack a signature, skip a version or had expired, so the vault ignores them. Honest \
                         validators do not accept such terms. Compare this node's blocks with those of other members"
                    );
                }
                return Ok(());
            }
            _ => {}
        }
        let old_since_ms = known.and_then(|known| known.terms.member(own)).map(|member| member.since_ms);
        let row = self.store.save_terms(id, entry)?;
        self.track(id, Collection::new(row, self.chain, id, entry))?;
        if new_since_ms == old_since_ms { Ok(()) } else { self.start_comparing(id) }
    }

    fn track(&mut self, id: CollectionId, collection: Collection) -> Result<()> {
        for member in collection.terms.members.iter() {
            if !self.directory.organisations.contains_key(&member.organisation) {
                self.refresh(member.organisation)?;
            }
        }
        self.directory.collections.insert(id, collection);
        Ok(())
    }

    /// Reads an organisation's status and vault descriptor from the chain state. A descriptor counts only
    /// with a valid signature and a higher serial number than the known one.
    pub(super) fn refresh(&mut self, id: OrganisationId) -> Result<()> {
        let is_valid = |entry: &VaultsEntry| entry.descriptor.verify_for(id, self.chain, &entry.signature);
        // The stored descriptor is verified too, because an intruder may have added a key to it.
        let mut descriptor = self.store.descriptor(id)?.filter(is_valid).map(|stored| stored.descriptor);
        let mut replaced_ms = self.directory.organisations.get(&id).and_then(|known| known.replaced_ms);
        if let Some(entry) = self.host.vaults_entry(id)?
            && descriptor.as_ref().is_none_or(|stored| stored.serial < entry.descriptor.serial)
            && is_valid(&entry)
        {
            self.store.save_descriptor(&entry)?;
            replaced_ms = descriptor.replace(entry.descriptor).map(|_| self.host.now());
        }
        let entry = self.host.organisation_entry(id)?;
        let is_active = entry.as_ref().is_some_and(|entry| entry.status == AccountStatus::Active);
        let name = entry.map(|entry| entry.name.to_string()).unwrap_or_default();
        self.directory.organisations.insert(id, Organisation { name, is_active, descriptor, replaced_ms });
        Ok(())
    }

    fn refresh_all(&mut self) -> Result<()> {
        for organisation in self.directory.organisations.keys().copied().collect::<Vec<_>>() {
            self.refresh(organisation)?;
        }
        self.has_old_organisations = false;
        self.publish_peers();
        Ok(())
    }

    fn publish_peers(&self) {
        self.signals.peers.send_replace(self.directory.peers());
        self.signals.wanted.notify_one();
    }

    fn start_comparing(&mut self, id: CollectionId) -> Result<()> {
        let Some(collection) = self.directory.collections.get(&id) else { return Ok(()) };
        self.comparing.insert(id, None);
        self.store.set_comparing(collection.row, true)
    }

    /// Compares a bounded number of the vault's records with the chain state, from each collection's newest
    /// record back to its first record (P9).
    fn compare(&mut self) -> Result<()> {
        let mut budget = ROUND_CHANGES;
        while budget > 0
            && let Some((id, rest)) = self.comparing.pop_first()
        {
            let Some(collection) = self.directory.collections.get(&id) else { continue };
            let mut rest = rest.map_or_else(|| self.host.collection_head(id), Ok)?;
            let mut entries = Vec::new();
            while rest.count > 0 && entries.len() < budget {
                let entry = self.record_entry(id, rest.last)?;
                if entry.number != rest.count {
                    return Err(VaultError::Storage(format!(
                        "the node's state misnumbers the record {}",
                        rest.last
                    )));
                }
                entries.push((rest.last, entry));
                rest = CollectionHead { count: rest.count - 1, last: entry.previous };
            }
            // The terms are read last, so that a removal is seen whenever an erasure after it is.
            let current = self.host.collection_entry(id)?;
            let is_member = current.is_some_and(|entry| self.directory.is_member(&entry.terms));
            for (commitment, entry) in entries.iter().rev() {
                self.reconcile(collection, *commitment, entry, is_member)?;
            }
            budget = budget.saturating_sub(entries.len().max(1));
            if rest.count == 0 {
                self.store.set_comparing(collection.row, false)?;
                self.signals.wanted.notify_one();
            } else {
                self.comparing.insert(id, Some(rest));
            }
        }
        Ok(())
    }
}
