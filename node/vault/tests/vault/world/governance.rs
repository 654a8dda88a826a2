//! The on-chain actions of organisations and chain admins: publishing vault keys, agreeing on a collection's
//! terms and freezing members.

use super::{ORGANISATIONS, World, identity, organisation};
use quorate_types::codec::{List, Text};
use quorate_types::private::{Member, Terms, TermsSignatures, VaultAddress, VaultDescriptor};
use quorate_types::state::{AccountStatus, PrivateReader};
use quorate_types::{ChainId, CollectionId, Instruction, PublicKey, TimestampMs};

/// Returns a collection's member list in which each of these organisations may write, and may read all
/// records.
pub(crate) fn members(indexes: impl IntoIterator<Item = usize>) -> List<Member, 1, 16> {
    let member = |index| Member { organisation: organisation(index), writes: true, since_ms: TimestampMs(0) };
    List::new(indexes.into_iter().map(member).collect()).unwrap()
}

/// Returns a collection's first terms (members and rules) under which one member can erase a record, and
/// records never expire.
pub(crate) fn terms(indexes: impl IntoIterator<Item = usize>, copies: u8) -> Terms {
    Terms {
        name: Text::new("invoices").unwrap(),
        version: 1,
        members: members(indexes),
        copies,
        erasers: 1,
        lifetime_ms: 0,
        until_ms: TimestampMs(u64::MAX),
    }
}

pub(crate) fn signatures(
    chain: ChainId,
    id: CollectionId,
    terms: &Terms,
    signers: impl IntoIterator<Item = usize>,
) -> TermsSignatures {
    List::new(signers.into_iter().map(|index| terms.sign(chain, id, identity(index))).collect()).unwrap()
}

pub(crate) fn descriptor(owner: usize, serial: u64, keys: &[PublicKey]) -> VaultDescriptor {
    let address =
        |key: &PublicKey| VaultAddress { key: *key, address: Text::new("vault.invalid:1").unwrap() };
    let mut vaults: Vec<_> = keys.iter().map(address).collect();
    vaults.sort_by_key(|vault| vault.key);
    VaultDescriptor { organisation: organisation(owner), serial, vaults: List::new(vaults).unwrap() }
}

impl World {
    /// Replaces an organisation's vault keys.
    pub(crate) fn publish(&self, owner: usize, keys: &[PublicKey]) {
        let stored = self.chain.latest().vaults_entry(organisation(owner)).unwrap();
        let descriptor = descriptor(owner, stored.map_or(1, |entry| entry.descriptor.serial + 1), keys);
        let signature = descriptor.sign(self.chain.id, identity(owner));
        self.chain.submit(vec![Instruction::SetVaults { descriptor, signature }.into()]).unwrap();
    }

    pub(crate) fn terms(&self, id: CollectionId) -> Terms {
        self.chain.latest().collection_entry(id).unwrap().unwrap().terms
    }

    pub(crate) fn create(&self, terms: Terms) -> CollectionId {
        let id = terms.id();
        self.adopt(id, &terms.clone(), terms);
        id
    }

    /// Adopts the next version of a collection's terms (members and rules), in the last block before the
    /// deadline for adopting them.
    pub(crate) fn amend(&self, id: CollectionId, change: impl FnOnce(&mut Terms)) {
        let previous = self.terms(id);
        let mut terms =
            Terms { version: previous.version + 1, until_ms: self.chain.next_time(), ..previous.clone() };
        change(&mut terms);
        self.adopt(id, &previous, terms);
    }

    /// Changes one membership in the next version of a collection's terms.
    pub(crate) fn amend_member(&self, id: CollectionId, index: usize, change: impl FnOnce(&mut Member)) {
        self.amend(id, |terms| {
            let mut members = terms.members.to_vec();
            if terms.member(organisation(index)).is_none() {
                members.push(self::members([index])[0]);
                members.sort_by_key(|member| member.organisation);
            }
            change(members.iter_mut().find(|member| member.organisation == organisation(index)).unwrap());
            terms.members = List::new(members).unwrap();
        });
    }

    fn adopt(&self, collection: CollectionId, previous: &Terms, terms: Terms) {
        let signs =
            |index: &usize| [previous, &terms].iter().any(|one| one.member(organisation(*index)).is_some());
        let signatures = signatures(self.chain.id, collection, &terms, (0..ORGANISATIONS).filter(signs));
        self.chain.submit(vec![Instruction::SetCollection { collection, terms, signatures }.into()]).unwrap();
    }

    pub(crate) fn set_status(&self, index: usize, status: AccountStatus) {
        let step = Instruction::SetOrganisationStatus { organisation: organisation(index), status };
        self.chain.submit(vec![step.into()]).unwrap();
    }
}
