//! The state of one seed's run, and its random choices.

use crate::world::site::DiskImage;
use crate::world::{World, organisation, settle, terms};
use quorate_rpc_types::private::{Fields, PrivatePutView};
use quorate_types::private::{RecordEntry, Terms};
use quorate_types::state::PrivateReader;
use quorate_types::{CollectionId, Commitment, Height, OrganisationId, PublicKey, Step};
use quorate_vault::VaultError;
use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use std::collections::{BTreeMap, BTreeSet};
use tokio::task::JoinHandle;

pub(super) const SITES: usize = 5;
/// The index of the Byzantine member's simulated vault and node.
pub(super) const BYZANTINE: usize = 4;

pub(super) type Counts = BTreeMap<&'static str, u64>;

/// The conditions at the start of a simulated client's write of a private record.
#[derive(Clone)]
pub(super) struct Write {
    pub(super) site: usize,
    pub(super) collection: CollectionId,
    pub(super) fields: Fields,
    /// The height of the writer's node.
    pub(super) height: Height,
    /// Each simulated vault's count of lost or restored disks ([`Run::disks`]) when the write started.
    pub(super) disks: [u32; SITES],
}

/// A private record for which the writer has collected the vaults' storage receipts.
#[derive(Clone)]
pub(super) struct Record {
    pub(super) write: Write,
    pub(super) commitment: Commitment,
    pub(super) signers: Vec<OrganisationId>,
    /// The transaction step (instruction) that commits the record, until it is submitted.
    pub(super) step: Option<Step>,
}

pub(super) struct Run {
    pub(super) world: World,
    random: StdRng,
    pub(super) collections: [CollectionId; 2],
    /// Every vault key that was ever used, with the index of the simulated vault that used it.
    pub(super) keys: Vec<(PublicKey, usize)>,
    pub(super) records: Vec<Record>,
    pub(super) writes: Vec<(Write, JoinHandle<Result<PrivatePutView, VaultError>>)>,
    /// The erasures that are under way, each with its record's index and the lowest height of the nodes involved.
    pub(super) erasures: Vec<(usize, Height, JoinHandle<Option<Step>>)>,
    /// The erasures that each organisation's operator has requested.
    pub(super) consents: BTreeSet<(Commitment, OrganisationId)>,
    /// For each simulated vault, the number of times that its disk was lost or restored.
    pub(super) disks: [u32; SITES],
    pub(super) backups: [Option<DiskImage>; SITES],
    /// The last block that changed a collection's terms, a vault descriptor or an organisation's status.
    pub(super) access_changed: Height,
    /// The number of transmissions of record contents between vaults that the oracle has checked.
    pub(super) checked_transmissions: usize,
    counts: Counts,
}

impl Run {
    /// Starts the vaults, and creates two collections. The records of the second one expire.
    pub(super) async fn new(seed: u64) -> Self {
        let world = World::new(SITES);
        let lasting = Terms { erasers: 1 + (seed % 2) as u8, ..terms([0, 1, 2, BYZANTINE], 2) };
        let expiring = Terms { lifetime_ms: 6_000, ..terms([1, 3, BYZANTINE], 1 + (seed % 3) as u8) };
        let collections = [world.create(lasting), world.create(expiring)];
        settle().await;
        Self {
            keys: (0..SITES).map(|site| (world.sites[site].key(), site)).collect(),
            access_changed: world.chain.height(),
            world,
            random: StdRng::seed_from_u64(seed),
            collections,
            records: Vec::new(),
            writes: Vec::new(),
            erasures: Vec::new(),
            consents: BTreeSet::new(),
            disks: [0; SITES],
            backups: Default::default(),
            checked_transmissions: 0,
            counts: Counts::new(),
        }
    }

    pub(super) fn below(&mut self, bound: usize) -> usize {
        (self.random.next_u64() % bound as u64) as usize
    }

    pub(super) fn chance(&mut self, percent: usize) -> bool {
        self.below(100) < percent
    }

    pub(super) fn pick<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        (!items.is_empty()).then(|| items[self.below(items.len())].clone())
    }

    pub(super) fn any_collection(&mut self) -> CollectionId {
        self.collections[usize::from(self.chance(35))]
    }

    /// Picks one of the records that satisfy a condition, and returns its index.
    pub(super) fn pick_record(&mut self, is_fit: impl Fn(&Self, &Record) -> bool) -> Option<usize> {
        let fit: Vec<_> =
            (0..self.records.len()).filter(|index| is_fit(self, &self.records[*index])).collect();
        self.pick(&fit)
    }

    /// Returns the indexes of the simulated vaults of a collection's current members.
    pub(super) fn members(&self, id: CollectionId) -> Vec<usize> {
        let terms = self.world.terms(id);
        (0..SITES).filter(|site| terms.member(organisation(*site)).is_some()).collect()
    }

    pub(super) fn running_members(&self, id: CollectionId) -> Vec<usize> {
        self.members(id).into_iter().filter(|site| self.world.sites[*site].is_running()).collect()
    }

    /// Returns a record's entry in the latest state.
    pub(super) fn entry(&self, record: &Record) -> Option<RecordEntry> {
        self.world.chain.latest().record_entry(record.write.collection, record.commitment).unwrap()
    }

    pub(super) fn count(&mut self, name: &'static str) {
        self.add(name, 1);
    }

    pub(super) fn add(&mut self, name: &'static str, count: u64) {
        *self.counts.entry(name).or_default() += count;
    }

    pub(super) fn into_counts(mut self) -> Counts {
        self.counts.extend(self.world.network.traffic().affected.clone());
        self.counts
    }
}
