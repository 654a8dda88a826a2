//! Merges consecutive changes of a shared folder into one transaction.

use crate::store::{Change, Step};
use quorate_rpc_types::folder::{Key, digest};
use quorate_types::Digest;
use quorate_types::instruction::INSTRUCTIONS_MAX;
use quorate_types::transaction::WITNESSES_MAX;
use std::collections::BTreeMap;

/// An upper bound of a transaction's size without its instructions, in bytes: 64 for its other fields, and 97 for each
/// public key with its signature.
const ENVELOPE_BYTES: usize = 64 + WITNESSES_MAX * 97;

/// Returns an upper bound of the size of these conditions and writes in a transaction.
pub(super) fn encoded_bytes(steps: &[Step]) -> usize {
    // An instruction has up to 74 bytes of fixed fields, a key of up to 21 bytes, and a value or an optional digest.
    steps.iter().map(|step| 74 + 21 + if let Step::Put(_, value) = step { value.len() } else { 33 }).sum()
}

/// Several consecutive changes of a shared folder, merged into one with the same effect.
#[derive(Default)]
pub(super) struct Batch {
    pub(super) steps: Change,
    /// The digest that each data entry has after the batch's conditions and writes, as far as they determine
    /// it.
    after: BTreeMap<Key, Option<Digest>>,
}

impl Batch {
    /// Appends a change, unless the result would not fit into a transaction of `bytes_max` bytes, or its
    /// conditions contradict the earlier steps. An empty batch accepts a change of any size.
    pub(super) fn try_add(&mut self, change: &Change, bytes_max: usize) -> bool {
        let mut steps = self.steps.clone();
        let mut after = self.after.clone();
        for step in change {
            match step {
                Step::Require(key, wanted) => match after.insert(*key, *wanted) {
                    Some(known) if known == *wanted => continue,
                    Some(_) => return false,
                    None => {}
                },
                Step::Put(key, value) => {
                    let last = steps.iter().rposition(|earlier| earlier.key() == *key);
                    if let Some(place) = last.filter(|place| matches!(steps[*place], Step::Put(..))) {
                        steps.remove(place);
                    }
                    after.insert(*key, Some(digest(value)));
                }
                Step::Delete(key) => drop(after.insert(*key, None)),
            }
            steps.push(step.clone());
        }
        let fits = steps.len() <= INSTRUCTIONS_MAX && encoded_bytes(&steps) + ENVELOPE_BYTES <= bytes_max;
        let is_added = fits || self.steps.is_empty();
        if is_added {
            *self = Self { steps, after };
        }
        is_added
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BYTES: usize = 4_000;
    const KEY: Key = Key::Loose(1);

    fn replace(old: Option<&[u8]>, new: &[u8]) -> Change {
        vec![Step::Require(KEY, old.map(digest)), Step::Put(KEY, new.to_vec())]
    }

    #[test]
    fn a_batch_requires_the_first_value_and_writes_the_last() {
        let mut batch = Batch::default();
        assert!(
            batch.try_add(&replace(None, b"a"), BYTES) && batch.try_add(&replace(Some(b"a"), b"b"), BYTES)
        );
        assert!(!batch.try_add(&replace(Some(b"a"), b"c"), BYTES), "it was built on another state");
        assert!(!batch.try_add(&vec![Step::Put(Key::Loose(2), vec![0; BYTES - ENVELOPE_BYTES])], BYTES));
        assert_eq!(batch.steps, replace(None, b"b"));
    }
}
