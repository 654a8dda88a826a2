//! A simulated world for vaults: a chain, one node for each vault, and a network, all on tokio's paused clock.
//!
//! A *site* is one vault with its node and disk. Site n belongs to organisation n. A pause in these tests is
//! simulated time, so it does not depend on the machine.

pub(crate) mod chain;
mod clients;
pub(crate) mod faults;
mod governance;
pub(crate) mod network;
pub(crate) mod node;
pub(crate) mod site;

pub(crate) use clients::{contents, fields, offer};
pub(crate) use governance::{descriptor, members, signatures, terms};

use chain::Chain;
use faults::Fault;
use network::Network;
use node::Node;
use quorate_types::crypto::SecretKey;
use quorate_types::{AccountId, CollectionId, Height, OrganisationId, PublicKey};
use quorate_vault::{Settings, Vault};
use site::Site;
use std::sync::{Arc, LazyLock};
use std::time::Duration;
use tempfile::TempDir;

/// The number of organisations on the chain.
pub(crate) const ORGANISATIONS: usize = 6;

/// The identity keys in ascending order, so that lists of organisations are in the order of their simulated
/// vaults' indexes.
static IDENTITIES: LazyLock<Vec<SecretKey>> = LazyLock::new(|| {
    let mut keys: Vec<_> = (1..=ORGANISATIONS as u8).map(|seed| SecretKey::from_seed(&[seed; 32])).collect();
    keys.sort_by_key(SecretKey::public);
    keys
});

pub(crate) fn identity(index: usize) -> &'static SecretKey {
    &IDENTITIES[index]
}

pub(crate) fn organisation(index: usize) -> OrganisationId {
    OrganisationId(identity(index).public().0)
}

pub(crate) fn account(index: usize) -> AccountId {
    identity(index).public().into()
}

/// Returns a vault key. The simulated vault with index n starts with key n.
pub(crate) fn vault_key(number: usize) -> SecretKey {
    let mut seed = [0xee; 32];
    seed[..8].copy_from_slice(&(number as u64).to_le_bytes());
    SecretKey::from_seed(&seed)
}

/// Creates a directory, in memory where that is possible, so that syncs are cheap.
pub(crate) fn scratch_directory() -> TempDir {
    tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir()).unwrap()
}

pub(crate) async fn pass_seconds(seconds: u64) {
    tokio::time::sleep(Duration::from_secs(seconds)).await;
}

/// Lets healthy vaults apply the latest block, fetch what they lack, delete what is due and publish their
/// metrics.
pub(crate) async fn settle() {
    pass_seconds(2).await;
}

pub(crate) struct World {
    pub(crate) chain: Arc<Chain>,
    pub(crate) network: Arc<Network>,
    pub(crate) sites: Vec<Site>,
    directory: TempDir,
}

impl World {
    /// Publishes and starts the vaults of the first organisations.
    pub(crate) fn new(sites: usize) -> Self {
        let chain = Arc::new(Chain::new());
        let mut world =
            Self { chain, network: Arc::default(), sites: Vec::new(), directory: scratch_directory() };
        for index in 0..sites {
            world.add_site(index);
            world.publish(index, &[world.sites[index].key()]);
        }
        world
    }

    /// Creates a simulated network with a private data collection of the first `members` organisations. One
    /// member can erase a record.
    pub(crate) async fn with_collection(sites: usize, members: usize, copies: u8) -> (Self, CollectionId) {
        let world = Self::new(sites);
        let id = world.create(terms(0..members, copies));
        settle().await;
        (world, id)
    }

    /// Starts another vault of an organisation without publishing its key. Returns the new vault's index.
    pub(crate) fn add_site(&mut self, owner: usize) -> usize {
        let index = self.sites.len();
        let directory = self.directory.path().join(index.to_string());
        let settings = Settings::new(directory, organisation(owner), vault_key(index));
        self.sites.push(Site::new(settings, Node::new(&self.chain), &self.network));
        self.sites[index].start();
        index
    }

    /// Moves all simulated vaults and their nodes to the chain that disaster recovery makes of the state at
    /// `height`.
    pub(crate) async fn recover_from(&mut self, height: Height) {
        let predecessor = self.chain.id;
        self.chain = Arc::new(self.chain.successor(height));
        for site in &mut self.sites {
            site.stop().await;
            site.node = Node::new(&self.chain);
            site.settings.predecessor = Some(predecessor);
            site.start();
        }
        settle().await;
    }

    pub(crate) fn vault(&self, site: usize) -> Vault {
        self.sites[site].vault()
    }

    pub(crate) fn key(&self, site: usize) -> PublicKey {
        self.sites[site].key()
    }

    pub(crate) fn node(&self, site: usize) -> &Node {
        &self.sites[site].node
    }

    pub(crate) fn set_fault(&self, site: usize, fault: Fault) {
        self.network.traffic().faults.insert(self.sites[site].key(), fault);
    }

    pub(crate) fn clear_faults(&self) {
        self.network.traffic().faults.clear();
    }
}
