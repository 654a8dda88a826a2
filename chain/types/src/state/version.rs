//! The state after a block, represented as that block's changes on top of its parent's state.

use super::account::{Account, Organisation};
use super::changes::{Changes, Entry, Indexed};
use super::entry::{DataEntry, RulesEntry, StateKey, StateValue, ValidatorEntry, value_hash};
use super::tree::{self, KeyHash, Pair, Prefix, RangeSource, Tree, ValueHash};
use crate::codec::Bytes;
use crate::ids::{AccountId, ChainId, Epoch, Height, OrganisationId, PublicKey, StateRoot, TimestampMs};
use crate::limits::DATA_KEY_BYTES_MAX;
use crate::parallel::Parallel;
use crate::parameters::Parameters;
use crate::validator::ValidatorSet;
use std::sync::Arc;

/// An error from reading the state.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StateError {
    /// The store could not be read or contains damaged data, or a proof does not cover the requested entry.
    #[error("cannot read the state: {0}")]
    Store(String),
    /// Stored data does not match the state's Merkle tree.
    #[error("the stored state does not match its Merkle root: {0}")]
    Tree(String),
    /// An entry that must exist is missing.
    #[error("the state is incomplete: {0}")]
    Missing(String),
    /// The node does not keep the state at the requested height.
    #[error("this node keeps the state only for heights {first} to {last}. Request a height in that range")]
    Pruned {
        /// The lowest height whose state can be read.
        first: Height,
        /// The highest height whose state can be read, which is that of the latest committed block.
        last: Height,
    },
    /// The chain uses this protocol version, which this release does not support.
    #[error(
        "the chain uses protocol version {0}, which this release does not support. Install a newer release"
    )]
    Rules(u16),
}

impl From<super::tree::Error> for StateError {
    fn from(error: super::tree::Error) -> Self {
        Self::Tree(error.to_string())
    }
}

/// Read access to the state at one height. Implementations need to provide only [`Self::get`].
pub trait StateReader {
    /// Returns the value of an entry, or `None` if it does not exist.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError>;

    /// Returns the id of the chain to which this state belongs, if the reader knows it. The default is `None`.
    ///
    /// Executing an instruction for private data needs the id, because the signatures in the instruction
    /// cover it.
    fn chain_id(&self) -> Option<ChainId> {
        None
    }

    /// Returns the chain parameters.
    ///
    /// # Errors
    /// Fails if the state cannot be read or has no parameters.
    fn parameters(&self) -> Result<Parameters, StateError> {
        match self.get(&StateKey::Parameters)? {
            Some(StateValue::Parameters(parameters)) => Ok(parameters),
            _ => Err(StateError::Store("the chain parameters are missing".into())),
        }
    }

    /// Returns the entry with the protocol version of the next block.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    fn rules_entry(&self) -> Result<RulesEntry, StateError> {
        match self.get(&StateKey::Rules)? {
            Some(StateValue::Rules(rules)) => Ok(rules),
            _ => Ok(RulesEntry { version: 1, decided: TimestampMs::default() }),
        }
    }

    /// Returns the network address, admission time and last key change time of the validator with this
    /// identity key. Returns `None` if there is no such validator, or if it is unchanged since genesis.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    fn validator_entry(&self, identity: PublicKey) -> Result<Option<ValidatorEntry>, StateError> {
        match self.get(&StateKey::Seat(identity))? {
            Some(StateValue::Seat(entry)) => Ok(Some(entry)),
            _ => Ok(None),
        }
    }

    /// Returns the epoch and the validator set of the next block.
    ///
    /// # Errors
    /// Fails if the state cannot be read or has no validator set.
    fn validators_entry(&self) -> Result<(Epoch, ValidatorSet), StateError> {
        match self.get(&StateKey::Validators)? {
            Some(StateValue::Validators(epoch, set)) => Ok((epoch, set)),
            _ => Err(StateError::Missing("the validator set is missing".into())),
        }
    }

    /// Returns a data entry with its value, even if the value is stored separately. Returns `None` if the
    /// entry does not exist.
    ///
    /// # Errors
    /// Fails if the state cannot be read, or if the separately stored value is missing.
    fn data_entry(
        &self,
        namespace: AccountId,
        key: &Bytes<DATA_KEY_BYTES_MAX>,
    ) -> Result<Option<DataEntry>, StateError> {
        let head = match self.get(&StateKey::Data(namespace, key.clone()))? {
            Some(StateValue::Data(entry)) => return Ok(Some(entry)),
            Some(StateValue::DataHead(head)) => head,
            _ => return Ok(None),
        };
        match self.get(&StateKey::DataValue(namespace, key.clone()))? {
            Some(StateValue::DataValue(value)) => {
                Ok(Some(DataEntry { owner: head.owner, payer: head.payer, value, height: head.height }))
            }
            _ => Err(StateError::Missing(format!(
                "the value of a data entry in the namespace {namespace} is missing"
            ))),
        }
    }

    /// Returns an account, or `None` if it does not exist.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    fn account_entry(&self, id: AccountId) -> Result<Option<Account>, StateError> {
        match self.get(&StateKey::Account(id))? {
            Some(StateValue::Account(account)) => Ok(Some(account)),
            _ => Ok(None),
        }
    }

    /// Returns an organisation, or `None` if it does not exist.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    fn organisation_entry(&self, id: OrganisationId) -> Result<Option<Organisation>, StateError> {
        match self.get(&StateKey::Organisation(id))? {
            Some(StateValue::Organisation(organisation)) => Ok(Some(organisation)),
            _ => Ok(None),
        }
    }
}

/// The state after one block, represented by the block's changes and the Merkle tree of all entries. Each
/// version refers to its parent's version, down to the committed version.
#[derive(Clone)]
pub struct Version(Arc<Inner>);

#[derive(Clone)]
struct Inner {
    /// The parent block's version, or `None` if this version is committed.
    parent: Option<Version>,
    changed: Arc<Indexed>,
    tree: Tree,
}

impl Version {
    /// Creates a committed version from its Merkle tree.
    #[must_use]
    pub fn committed(tree: Tree) -> Self {
        let changed = Arc::new(Indexed::new(Changes::default(), Vec::new()));
        Self(Arc::new(Inner { parent: None, changed, tree }))
    }

    /// Returns the version that results from applying `changes` to this one. `committed` has the content of the committed
    /// version from which this one descends.
    ///
    /// # Errors
    /// Fails if that content is damaged or unreadable.
    pub fn child(
        &self,
        committed: &dyn RangeSource,
        changes: Changes,
        threads: &impl Parallel,
    ) -> Result<Self, StateError> {
        let hashes = threads.map(&changes, |Entry { key, value }| {
            (key.hash(), value.as_ref().map(|value| value_hash(key, value)))
        });
        let changed = Arc::new(Indexed::new(changes, hashes));
        let versions = std::iter::successors(Some(self), |version| version.0.parent.as_ref());
        let mut blocks: Vec<&Indexed> = versions.map(|version| &*version.0.changed).collect();
        blocks.reverse();
        blocks.push(&changed);
        let tree = self.0.tree.refreshed(&Overlaid { committed, blocks }, &changed.keys, threads)?;
        Ok(Self(Arc::new(Inner { parent: Some(self.clone()), changed, tree })))
    }

    /// Returns the state root.
    #[must_use]
    pub fn root(&self) -> StateRoot {
        StateRoot(self.0.tree.root())
    }

    /// Returns the Merkle tree of all entries.
    #[must_use]
    pub fn tree(&self) -> &Tree {
        &self.0.tree
    }

    /// Returns the entries that this version's block changed.
    #[must_use]
    pub fn changes(&self) -> &Arc<Changes> {
        &self.0.changed.changes
    }

    /// Returns the hashes of the keys that this version's block changed, in ascending order.
    #[must_use]
    pub fn changed_keys(&self) -> &[KeyHash] {
        &self.0.changed.keys
    }

    /// Returns the entries that this version's block changed with their hashes, in ascending order of key hash. A deleted entry
    /// has no value hash.
    pub fn hashed(&self) -> impl ExactSizeIterator<Item = (&KeyHash, Option<ValueHash>, &Entry)> {
        self.0.changed.hashed()
    }

    /// Returns the latest change to `key` in this version or its ancestors in memory. If it returns `None`,
    /// read the key from the committed state.
    #[must_use]
    pub fn overlaid(&self, key: &StateKey) -> Option<&Entry> {
        let mut version = self;
        loop {
            if let Some(change) = version.0.changed.get(key) {
                return Some(change);
            }
            version = version.0.parent.as_ref()?;
        }
    }

    /// Returns this version with `parent` as its new parent, which must have the same content as the old one. It shortens the
    /// chain of versions after a commit.
    #[must_use]
    pub fn rebased(&self, parent: &Self) -> Self {
        Self(Arc::new(Inner { parent: Some(parent.clone()), ..Inner::clone(&self.0) }))
    }

    /// Returns this version with the tree of `other`. This injects a bug and exists only for tests.
    #[cfg(debug_assertions)]
    #[must_use]
    pub fn rooted_as(&self, other: &Self) -> Self {
        Self(Arc::new(Inner { tree: other.0.tree.clone(), ..Inner::clone(&self.0) }))
    }

    /// Returns the number of blocks between the committed version and this one.
    #[must_use]
    pub fn depth(&self) -> usize {
        self.0.parent.as_ref().map_or(0, |parent| parent.depth() + 1)
    }
}

/// The committed content with the changes of uncommitted blocks on top.
struct Overlaid<'a> {
    committed: &'a dyn RangeSource,
    /// The changes of each block, oldest first.
    blocks: Vec<&'a Indexed>,
}

impl RangeSource for Overlaid<'_> {
    fn pairs_below(&self, prefix: &Prefix, into: &mut Vec<Pair>) -> Result<(), tree::Error> {
        self.committed.pairs_below(prefix, into)?;
        let (first, last) = prefix.range();
        self.blocks.iter().for_each(|block| tree::change_pairs(into, block.between(&first, &last)));
        Ok(())
    }
}
