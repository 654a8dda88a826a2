//! Finds a native transaction by the hash that go-ethereum computes for it (rule C34 in `docs/internals/contracts.md`).

use super::Query;
use crate::error::Result;
use crate::keys::Position;
use crate::rows;
use crate::terms::{Postings, Term};
use quorate_types::{Height, TransactionId, Word};

impl Query<'_> {
    /// Returns the id of the transaction whose [`LegacyForm`](crate::LegacyForm) has this hash, if the index covers its block.
    ///
    /// # Errors
    /// Fails if the index cannot be read.
    pub fn by_legacy_hash(&self, hash: Word) -> Result<Option<TransactionId>> {
        let Some(indexed) = &self.indexed else { return Ok(None) };
        let end = Position::end_of(indexed.height.min(self.height));
        let mut postings = Postings::new(&indexed.store, Some(Term::legacy_hash(hash)), end, false);
        let Some(position) = postings.seek(Position::new(Height::ZERO, 0))? else { return Ok(None) };
        Ok(rows::get(&indexed.store, position)?.map(|row| row.id))
    }
}
