//! The search terms of collections and private records.
//! The number in each hash identifies the kind of term in the stored index.

use super::Term;
use crate::keys::short_hash;
use quorate_types::receipt::{Event, Receipt};
use quorate_types::{CollectionId, Commitment};

impl Term {
    /// Returns the search term for transactions that set a private data collection's members and rules, or
    /// committed or erased one of its records.
    pub(crate) fn collection(collection: CollectionId) -> Self {
        Self(short_hash(48, &[&collection.0]))
    }

    /// Returns the search term for transactions that committed or erased the private record.
    pub(crate) fn record(commitment: Commitment) -> Self {
        Self(short_hash(49, &[&commitment.0]))
    }

    /// Returns a transaction's search terms for private data collections and their records.
    pub(super) fn of_private_data(receipt: &Receipt) -> impl Iterator<Item = Self> {
        let records = receipt.events.iter().filter_map(|event| match event {
            Event::PrivatePut { commitment, .. } | Event::PrivateErased { commitment, .. } => {
                Some(Self::record(*commitment))
            }
            _ => None,
        });
        receipt.events.iter().filter_map(Event::collection).map(Self::collection).chain(records)
    }
}
