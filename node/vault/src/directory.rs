//! The collections' terms (members and rules) and the members' vault descriptors (keys and addresses) that a vault has
//! verified itself, and the access decisions that follow from them (P15, P16). Rules such as P15 are in
//! `docs/internals/private-data.md`.

use crate::error::{Result, VaultError};
use crate::protocol::{DescriptorId, View};
use crate::transport::Peer;
use quorate_rpc_types::private::SilentMember;
use quorate_types::private::{CollectionEntry, Member, Terms, VaultDescriptor};
use quorate_types::{ChainId, CollectionId, OrganisationId, PublicKey, TimestampMs};
use std::collections::BTreeMap;

/// A private data collection of which the vault's organisation is or was a member.
#[derive(Clone, Debug)]
pub(crate) struct Collection {
    /// The collection's row id in the vault's database.
    pub(crate) row: i64,
    /// The terms (members and rules) that the vault last adopted. If `is_signed`, only a valid successor
    /// replaces them.
    pub(crate) terms: Terms,
    /// Whether every member has signed the collection's terms (members and rules) for this chain. Otherwise
    /// they are inherited from the chain before a disaster recovery, or forged, and their version does not
    /// restrict which terms may follow.
    pub(crate) is_signed: bool,
}

/// Counts the member organisations in `signers` that have validly signed the terms in a collection's on-chain
/// `entry`.
fn count_signers(chain: ChainId, id: CollectionId, entry: &CollectionEntry, signers: &Terms) -> usize {
    let has_signed = |member: &&Member| {
        let signed = entry.signatures.iter().find(|signed| signed.organisation == member.organisation);
        signed.is_some_and(|signed| entry.terms.verify(chain, id, signed))
    };
    signers.members.iter().filter(has_signed).count()
}

impl Collection {
    /// Checks the signatures of an on-chain entry. A collection's id is the hash of its first terms.
    pub(crate) fn new(row: i64, chain: ChainId, id: CollectionId, entry: &CollectionEntry) -> Self {
        let terms = entry.terms.clone();
        let is_signed = (terms.version > 1 || terms.id() == id)
            && count_signers(chain, id, entry, &terms) == terms.members.len();
        Self { row, terms, is_signed }
    }

    /// Returns whether honest validators could have replaced this collection's terms (members and rules) with
    /// `next` in a block after the time `since_ms`. Only a vault that has skipped blocks can miss versions,
    /// and it then does not know whose majority had to approve the change.
    pub(crate) fn may_become(
        &self,
        chain: ChainId,
        id: CollectionId,
        next: &CollectionEntry,
        since_ms: TimestampMs,
        has_skipped_blocks: bool,
    ) -> bool {
        let has_majority = || 2 * count_signers(chain, id, next, &self.terms) > self.terms.members.len();
        next.terms.version > self.terms.version
            && next.terms.until_ms >= since_ms
            && Self::new(self.row, chain, id, next).is_signed
            && if next.terms.version - 1 == self.terms.version { has_majority() } else { has_skipped_blocks }
    }
}

/// The name, status and vault descriptor (keys and addresses) of a member organisation of one of the vault's
/// private data collections.
#[derive(Clone, Debug, Default)]
pub(crate) struct Organisation {
    pub(crate) name: String,
    pub(crate) is_active: bool,
    /// The organisation's vault descriptor (its vaults' keys and addresses) with the highest serial number
    /// whose signature is valid.
    pub(crate) descriptor: Option<VaultDescriptor>,
    /// The time by the node's clock at which the organisation's current vault descriptor replaced an earlier
    /// one, if it did while this vault was running.
    pub(crate) replaced_ms: Option<TimestampMs>,
}

/// A member organisation of a private data collection, with a copy of its name, status and vault descriptor.
#[derive(Clone, Debug)]
pub(crate) struct Contact {
    pub(crate) id: OrganisationId,
    pub(crate) details: Organisation,
}

impl Contact {
    /// Returns the keys of the member's vaults.
    pub(crate) fn keys(&self) -> impl Iterator<Item = PublicKey> + '_ {
        self.details.descriptor.iter().flat_map(|descriptor| descriptor.vaults.iter().map(|vault| vault.key))
    }

    /// Describes this member for a client, as one whose vaults did not confirm a request.
    pub(crate) fn silent(&self, reason: impl ToString) -> SilentMember {
        let mut silent = SilentMember::default();
        (silent.organisation, silent.name, silent.reason) =
            (self.id, self.details.name.clone(), reason.to_string());
        silent
    }
}

/// The explanation that clients get for a member organisation that has not published a private data vault on
/// the chain.
pub(crate) const NO_VAULT: &str = "it has published no vault";

/// The private data collections that the vault takes part in, and their member organisations.
#[derive(Debug)]
pub(crate) struct Directory {
    pub(crate) own: OrganisationId,
    pub(crate) key: PublicKey,
    pub(crate) collections: BTreeMap<CollectionId, Collection>,
    pub(crate) organisations: BTreeMap<OrganisationId, Organisation>,
}

impl Directory {
    pub(crate) const fn new(own: OrganisationId, key: PublicKey) -> Self {
        Self { own, key, collections: BTreeMap::new(), organisations: BTreeMap::new() }
    }

    pub(crate) fn descriptor(&self, organisation: OrganisationId) -> Option<&VaultDescriptor> {
        self.organisations.get(&organisation)?.descriptor.as_ref()
    }

    /// Returns whether the vault's own organisation is a member of a private data collection with these
    /// terms.
    pub(crate) fn is_member(&self, terms: &Terms) -> bool {
        terms.member(self.own).is_some()
    }

    pub(crate) fn is_active(&self, organisation: OrganisationId) -> bool {
        self.organisations.get(&organisation).is_some_and(|known| known.is_active)
    }

    pub(crate) fn lists(&self, organisation: OrganisationId, key: PublicKey) -> bool {
        self.descriptor(organisation).is_some_and(|descriptor| descriptor.index_of(key).is_some())
    }

    /// Returns the organisation's on-chain vault descriptor, if it lists this vault's key.
    pub(crate) fn own_descriptor(&self) -> Result<&VaultDescriptor> {
        let descriptor = self.descriptor(self.own).filter(|_| self.lists(self.own, self.key));
        descriptor.ok_or(VaultError::KeyNotPublished(self.key))
    }

    /// Returns a collection whose data this vault may exchange. Its own organisation has then signed the
    /// collection's current terms (members and rules).
    pub(crate) fn shared(&self, id: CollectionId) -> Result<&Collection> {
        let collection = self.collections.get(&id).filter(|one| self.is_member(&one.terms));
        let collection = collection.ok_or(VaultError::NotMember(id))?;
        if !collection.is_signed {
            return Err(VaultError::TermsNotSigned(id));
        }
        self.own_descriptor().map(|_| collection)
    }

    /// Returns the versions of the terms and descriptors by which this vault decides who may read a collection.
    pub(crate) fn view(&self, chain: ChainId, terms: &Terms) -> View {
        View::new(chain, terms, |member| self.descriptor(member).map(DescriptorId::from))
    }

    /// Returns whether this vault has the same collection terms as the sender of a record, and no vault
    /// descriptor that is older than the sender's. Only then may it store the record.
    pub(crate) fn covers(&self, chain: ChainId, terms: &Terms, sender: &View) -> bool {
        (chain, terms.id()) == (sender.chain, sender.terms) && self.has_descriptors_of(sender)
    }

    /// Returns whether this vault's collection terms and vault descriptors are at least as new as those of
    /// the vault that exported a record. Unsigned terms do not count, because older ones can replace them. An
    /// export from another chain always passes, because a successor chain accepts none of its predecessor's
    /// signatures.
    pub(crate) fn follows(&self, chain: ChainId, collection: &Collection, exported: &View) -> bool {
        let has_terms =
            collection.terms.version > exported.version || collection.terms.id() == exported.terms;
        chain != exported.chain || (collection.is_signed && has_terms && self.has_descriptors_of(exported))
    }

    fn has_descriptors_of(&self, view: &View) -> bool {
        view.descriptors.iter().all(|other| {
            let own = self.descriptor(other.organisation);
            own.is_some_and(|own| own.serial > other.serial || DescriptorId::from(own) == *other)
        })
    }

    /// Returns the member organisations of a collection whose current vault descriptors list a given vault
    /// key.
    pub(crate) fn members_with<'a>(
        &'a self,
        terms: &'a Terms,
        key: PublicKey,
    ) -> impl Iterator<Item = &'a Member> {
        terms.members.iter().filter(move |member| self.lists(member.organisation, key))
    }

    /// Returns all members of a collection, including the vault's own organisation.
    pub(crate) fn contacts(&self, terms: &Terms) -> Vec<Contact> {
        let known = |id| self.organisations.get(&id).cloned().unwrap_or_default();
        terms
            .members
            .iter()
            .map(|member| Contact { id: member.organisation, details: known(member.organisation) })
            .collect()
    }

    /// Returns the other vaults of all private data collections that this vault may exchange records of,
    /// sorted and without duplicates.
    pub(crate) fn peers(&self) -> Vec<Peer> {
        let shared = self.collections.keys().filter_map(|id| self.shared(*id).ok());
        let members = shared.flat_map(|collection| collection.terms.members.iter());
        let descriptors: BTreeMap<_, _> = members
            .filter_map(|member| Some((member.organisation, self.descriptor(member.organisation)?)))
            .collect();
        let mut peers = Vec::new();
        for (organisation, descriptor) in descriptors {
            let others = descriptor.vaults.iter().filter(|vault| vault.key != self.key);
            peers.extend(others.map(|vault| Peer {
                key: vault.key,
                organisation,
                address: vault.address.to_string(),
            }));
        }
        peers.sort_unstable();
        peers
    }
}
