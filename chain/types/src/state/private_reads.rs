//! Typed reads of the state entries for private data.

use super::entry::{StateKey, StateValue};
use super::version::{StateError, StateReader};
use crate::ids::{CollectionId, Commitment, OrganisationId};
use crate::private::{CollectionEntry, CollectionHead, RecordEntry, VaultsEntry};

/// Typed access to the state entries for private data: organisations' vaults (stores), collections and
/// records. Every [`StateReader`] implements it.
///
/// All methods fail if the state cannot be read.
pub trait PrivateReader: StateReader {
    /// Returns an organisation's list of private data stores (its vault descriptor), or `None` if it has
    /// published none.
    fn vaults_entry(&self, organisation: OrganisationId) -> Result<Option<VaultsEntry>, StateError> {
        match self.get(&StateKey::Vaults(organisation))? {
            Some(StateValue::Vaults(entry)) => Ok(Some(*entry)),
            _ => Ok(None),
        }
    }

    /// Returns a private data collection's current terms (its members and rules), or `None` if the collection
    /// does not exist.
    fn collection_entry(&self, collection: CollectionId) -> Result<Option<CollectionEntry>, StateError> {
        match self.get(&StateKey::Collection(collection))? {
            Some(StateValue::Collection(entry)) => Ok(Some(*entry)),
            _ => Ok(None),
        }
    }

    /// Returns the end of a private data collection's list of records. The list of an unknown collection is
    /// empty.
    fn collection_head(&self, collection: CollectionId) -> Result<CollectionHead, StateError> {
        match self.get(&StateKey::CollectionHead(collection))? {
            Some(StateValue::CollectionHead(head)) => Ok(head),
            _ => Ok(CollectionHead::default()),
        }
    }

    /// Returns the public facts about a private record, or `None` if the collection has never contained it.
    fn record_entry(
        &self,
        collection: CollectionId,
        commitment: Commitment,
    ) -> Result<Option<RecordEntry>, StateError> {
        match self.get(&StateKey::PrivateRecord(collection, commitment))? {
            Some(StateValue::PrivateRecord(entry)) => Ok(Some(*entry)),
            _ => Ok(None),
        }
    }
}

impl<R: StateReader + ?Sized> PrivateReader for R {}
