//! The private data vault's status reports to its operator, to the members' vaults and to the metrics (P23). Rules such
//! as P23 are in `docs/internals/private-data.md`.

use super::Worker;
use crate::directory::{Collection, Contact};
use crate::error::{Result, VaultError};
use crate::protocol::{REPORTED_ERASURES_MAX, Refusal, Report, Response};
use quorate_rpc_types::private::{CollectionStatus, PrivateStatus, PrivateStatusView};
use quorate_types::codec::List;
use quorate_types::state::PrivateReader;
use quorate_types::{CollectionId, PublicKey};

/// Maximum number of collections in one page of the status.
const STATUS_COLLECTIONS_MAX: usize = 32;
const DISPUTED: &str = "the node's state has other terms than the last ones that this vault could verify, and the vault still \
                        goes by those. Stop the node, and compare its blocks with those of the other members";

/// A private data collection's status in this vault, before the other vaults have been asked for theirs.
pub(crate) struct LocalStatus {
    pub(crate) status: CollectionStatus,
    pub(crate) report: Report,
    pub(crate) members: Vec<Contact>,
}

impl Worker {
    fn report(&self, id: CollectionId, collection: &Collection) -> Result<Report> {
        let signed = self.store.own_consents(collection.row, REPORTED_ERASURES_MAX as u64)?;
        Ok(Report {
            organisation: self.directory.own,
            height: self.height.unwrap_or_default(),
            catching_up: self.known_collection(id).is_err(),
            missing: self.store.totals_of_collection(collection.row)?.missing,
            to_delete: self.store.to_delete(Some(collection.row), self.tip.time_ms)?.0,
            erasures_signed: List::new(signed).unwrap_or_default(),
        })
    }

    /// Answers the status request of the vault with the key `from`, even while this one is catching up.
    pub(crate) fn serve_report(&self, from: PublicKey, id: CollectionId) -> Result<Response> {
        self.failure.clone().map_or(Ok(()), Err)?;
        let collection = self.directory.shared(id)?;
        match self.directory.members_with(&collection.terms, from).next() {
            Some(_) => self.report(id, collection).map(Response::Report),
            None => Ok(Response::Refused(Refusal::NotShared)),
        }
    }

    /// Returns the vault's state, and that of the next page of collections that are `visible`.
    pub(crate) fn status(
        &self,
        call: &PrivateStatus,
        visible: impl Fn(CollectionId) -> bool,
    ) -> Result<(PrivateStatusView, Vec<LocalStatus>)> {
        let mut view = PrivateStatusView::default();
        (view.organisation, view.key) = (self.directory.own, self.directory.key);
        view.catching_up = self.ready() == Err(VaultError::CatchingUp);
        view.height = self.height.unwrap_or_default();
        view.problem =
            self.ready().and_then(|()| self.directory.own_descriptor()).err().map(|error| error.to_string());
        if let Some(Err(error @ (VaultError::UnknownCollection(_) | VaultError::NotMember(_)))) =
            call.collection.map(|id| self.known_collection(id))
        {
            return Err(error);
        }
        let is_wanted =
            |id: CollectionId| Some(id) > call.after && call.collection.is_none_or(|one| one == id);
        let mut collections: Vec<LocalStatus> = Vec::new();
        for (id, collection) in &self.directory.collections {
            if self.failure.is_some() || !is_wanted(*id) || !visible(*id) {
                continue;
            }
            if collections.len() == STATUS_COLLECTIONS_MAX {
                view.next = collections.last().map(|last| last.status.collection);
                break;
            }
            collections.push(self.local_status(*id, collection)?);
        }
        Ok((view, collections))
    }

    /// Returns whether the chain state that the vault has applied shows other terms (members and rules) for a
    /// collection than those that the vault has verified and accepted.
    fn is_disputed(&self, id: CollectionId, collection: &Collection) -> Result<bool> {
        let differs = self.host.collection_entry(id)?.is_none_or(|entry| entry.terms != collection.terms);
        Ok(differs && self.is_caught_up && self.host.tip() == self.tip)
    }

    fn local_status(&self, id: CollectionId, collection: &Collection) -> Result<LocalStatus> {
        let terms = &collection.terms;
        let totals = self.store.totals_of_collection(collection.row)?;
        let mut status = CollectionStatus::default();
        (status.collection, status.name, status.version) = (id, terms.name.to_string(), terms.version);
        status.member = self.directory.is_member(terms);
        let disputed = self.is_disputed(id, collection)?.then(|| DISPUTED.to_owned());
        status.problem = self.directory.shared(id).err().map(|error| error.to_string()).or(disputed);
        (status.stored, status.pending, status.retained) = (totals.stored, totals.pending, totals.retained);
        Ok(LocalStatus {
            status,
            report: self.report(id, collection)?,
            members: self.directory.contacts(terms),
        })
    }

    /// Updates the gauges. After a storage failure, the counts keep their last values.
    pub(super) fn publish_metrics(&self) {
        let totals = self.store.totals();
        let largest = self.store.totals_of_largest_writer();
        let due = self.store.to_delete(None, self.tip.time_ms);
        let memberships =
            self.directory.collections.values().filter(|one| self.directory.is_member(&one.terms));
        self.signals.metrics.send_modify(|metrics| {
            // `comparing` lists the collections whose records are still being compared with the chain state.
            metrics.ready = self.ready().is_ok() && self.comparing.is_empty();
            metrics.key_published = self.directory.own_descriptor().is_ok();
            metrics.height = self.height.unwrap_or_default();
            metrics.collections = memberships.count() as u64;
            let (Ok(totals), Ok(largest), Ok((to_delete, oldest))) = (totals, largest, due) else { return };
            (metrics.stored, metrics.stored_bytes, metrics.pending) =
                (totals.stored, totals.bytes, totals.pending);
            (metrics.missing, metrics.retained, metrics.to_delete) =
                (totals.missing, totals.retained, to_delete);
            metrics.largest_writer_bytes = largest.bytes;
            metrics.overdue_ms = oldest.map_or(0, |due| self.host.now().0.saturating_sub(due.0));
        });
    }
}
