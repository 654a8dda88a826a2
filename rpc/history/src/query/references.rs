//! Finds the payment references (idempotency keys) that an account has used in any spelling.
//!
//! The index has the keys of data entries in byte order. The search walks through them, and jumps over all keys with a prefix
//! that no wanted reference can have. Its work therefore depends on the request, and hardly on the number of past payments.

use super::Query;
use crate::error::{HistoryError, Result};
use crate::keys::Table;
use quorate_rpc_types::idempotency::{ENTRY_PREFIX, IdempotencyKey};
use quorate_rpc_types::similar_payments::stem;
use quorate_types::AccountId;
use std::collections::BTreeSet;
use std::ops::Bound::{Included, Unbounded};

/// The number of keys that one read of the index returns.
const READ_KEYS: usize = 16;
/// The maximum number of reads for one request.
const READS_MAX: usize = 100_000;
/// A byte that sorts after all bytes of UTF-8.
const AFTER_TEXT: u8 = 0xff;

impl Query<'_> {
    /// Returns the recorded idempotency keys of `payer` that have the same [`stem`] as one of `references`.
    ///
    /// # Errors
    /// Fails like [`Self::list_assets`], or if the account has too many similar keys.
    pub fn similar_references(
        &self,
        payer: AccountId,
        references: &[IdempotencyKey],
    ) -> Result<Vec<IdempotencyKey>> {
        let stems: BTreeSet<_> = references.iter().map(|reference| stem(reference.as_str())).collect();
        let store = self.lists()?;
        let list = Table::Data.key(&[&payer.0, ENTRY_PREFIX.as_bytes()]);
        let end = [&list[..], &[AFTER_TEXT]].concat();
        let mut next = list.clone();
        let mut found = Vec::new();
        for _ in 0..READS_MAX {
            let entries = store.scan(&next, &end, false, READ_KEYS)?;
            for (key, value) in &entries {
                if *key < next {
                    continue;
                }
                next = [key, &[0][..]].concat();
                let text = key[list.len()..].utf8_chunks().next().map_or("", |chunk| chunk.valid());
                if let Some(prefix) = impossible_prefix(text, &stems) {
                    next = next.max([&list, prefix.as_bytes(), &[AFTER_TEXT]].concat());
                } else if value.is_some()
                    && list.len() + text.len() == key.len()
                    && stems.contains(&stem(text))
                {
                    found.extend(text.parse().ok());
                }
            }
            if entries.len() < READ_KEYS || next > end {
                return Ok(found);
            }
        }
        Err(HistoryError::Invalid(
            "the account has too many similar references. Ask for fewer at once".to_owned(),
        ))
    }
}

/// Returns the shortest prefix of `text` with which no spelling of a wanted reference starts.
fn impossible_prefix<'a>(text: &'a str, stems: &BTreeSet<String>) -> Option<&'a str> {
    let is_possible = |prefix: &str| {
        let start = stem(prefix);
        stems
            .range::<str, _>((Included(&start[..]), Unbounded))
            .next()
            .is_some_and(|one| one.starts_with(&start))
    };
    if is_possible(text) {
        return None;
    }
    let mut prefixes = text.char_indices().map(|(at, character)| &text[..at + character.len_utf8()]);
    prefixes.find(|prefix| !is_possible(prefix))
}
