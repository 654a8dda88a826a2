//! Lets a commit refer to long values in its block's body, so that the journal stores each value once.
//!
//! Data values and contract code are the only long byte strings in the state. Receipts contain neither.

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::Instruction;
use quorate_types::block::Block;
use quorate_types::codec::Bytes;
use quorate_types::receipt::Receipt;
use quorate_types::state::{Changes, DataEntry, Entry, StateKey, StateValue};
use quorate_types::transaction::Transaction;
use std::collections::BTreeMap;

/// Minimum size of a state value that a commit record stores as a reference into the block's body. Shorter
/// values are copied, because a reference makes readers of the changes load the body.
const REFERENCED_BYTES_MIN: usize = 128;
/// Number of leading bytes by which a changed state value is searched for in its transaction.
const PREFIX_BYTES: usize = 32;
/// Maximum number of places in a transaction at which a changed state value is compared in full. It keeps the
/// search linear for any input.
const COMPARISONS_MAX: usize = 8;
/// Size of the length that precedes a list or a transaction in a body.
const LENGTH_BYTES: usize = size_of::<u32>();

/// A changed state entry whose long byte string is stored only in the block's body, and not in the commit
/// record.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Reference {
    pub(super) key: StateKey,
    /// The entry's new value, with its long byte string left empty because the block's body holds it.
    value: StateValue,
    /// The offset of the byte string in the payload of the body's record.
    offset: u32,
    /// The length of the byte string.
    pub(super) bytes: u32,
}

/// Returns references for the long values that a block's changes copy from its transactions, in ascending order of keys.
///
/// A reference is made only after comparing all bytes. A value that is not found simply stays in the commit.
pub(crate) fn find_references(block: &Block, receipts: &[Receipt], changes: &Changes) -> Vec<Reference> {
    if !changes.iter().any(|entry| long_value(entry).is_some()) {
        return Vec::new();
    }
    let mut references = BTreeMap::new();
    let mut offset = super::length(&block.header) as usize + LENGTH_BYTES;
    for (transaction, receipt) in block.transactions.iter().zip(receipts) {
        offset += LENGTH_BYTES;
        // Values occur in the order of the steps, so each search continues where the previous one ended.
        let mut searched = 0;
        for entry in written_entries(transaction, receipt, changes) {
            let Some((value, bytes)) = long_value(entry) else { continue };
            let Some(at) = find(&transaction.bytes()[searched..], bytes) else { break };
            let start = offset + searched + at;
            references
                .extend(Reference::new(&entry.key, value, start, bytes.len()).map(|one| (&entry.key, one)));
            searched += at + bytes.len();
        }
        offset += transaction.bytes().len();
    }
    references.into_values().collect()
}

/// Returns the state changes with their long values copied back from the block's body, or `None` if a
/// reference does not fit the payload of the body's record.
pub(super) fn resolve(references: &[Reference], body: &[u8]) -> Option<Changes> {
    // Genuine references never overlap, so a forged record cannot multiply the body in memory.
    let total: u64 = references.iter().map(|reference| u64::from(reference.bytes)).sum();
    if total > body.len() as u64 || !references.is_sorted_by(|one, next| one.key < next.key) {
        return None;
    }
    let resolved = references.iter().map(|Reference { key, value, offset, bytes }| {
        let bytes = body.get(*offset as usize..)?.get(..*bytes as usize)?;
        Some((key.clone(), Some(with_bytes(value, bytes)?)))
    });
    resolved.collect()
}

impl Reference {
    fn new(key: &StateKey, value: &StateValue, offset: usize, bytes: usize) -> Option<Self> {
        let offset = offset.try_into().ok()?;
        let bytes = bytes.try_into().ok()?;
        Some(Self { key: key.clone(), value: with_bytes(value, &[])?, offset, bytes })
    }
}

/// Returns the changed state entries that may hold bytes of this transaction.
fn written_entries<'a>(transaction: &Transaction, receipt: &Receipt, changes: &'a Changes) -> Vec<&'a Entry> {
    let data = transaction.body().instructions.iter().filter_map(|step| {
        let Instruction::PutData { namespace, key, value } = &step.instruction else { return None };
        let keys = [StateKey::DataValue(*namespace, key.clone()), StateKey::Data(*namespace, key.clone())];
        // The step may have failed, or a later one may have overwritten its value.
        let is_current = |entry: &&Entry| long_value(entry).is_some_and(|(_, bytes)| bytes == &value[..]);
        keys.iter().filter_map(|key| changes.entry(key)).find(is_current)
    });
    data.chain(deployed_code(receipt, changes)).collect()
}

/// Returns the new code of the contract that a transaction deployed. Its input contains that code unless the constructor
/// altered it.
fn deployed_code<'a>(receipt: &Receipt, changes: &'a Changes) -> Option<&'a Entry> {
    let address = receipt.events.iter().find_map(|event| match event {
        quorate_types::receipt::Event::ContractRan { created, .. } => *created,
        _ => None,
    })?;
    let StateValue::Contract(hash) = changes.value(&StateKey::Contract(address))? else { return None };
    changes.entry(&StateKey::Code(*hash))
}

/// Returns a state entry's new value and its byte string, if that is long enough to be stored as a reference
/// into the block's body.
fn long_value(entry: &Entry) -> Option<(&StateValue, &[u8])> {
    let value = entry.value.as_ref()?;
    let bytes: &[u8] = match value {
        StateValue::Data(data) => &data.value,
        StateValue::DataValue(bytes) => bytes,
        StateValue::Code(code) => code,
        _ => return None,
    };
    (bytes.len() >= REFERENCED_BYTES_MIN).then_some((value, bytes))
}

/// Returns a state value with its byte string (data or contract code) replaced, or `None` if it has none or
/// the new one is too long for it.
fn with_bytes(value: &StateValue, bytes: &[u8]) -> Option<StateValue> {
    Some(match value {
        StateValue::Data(data) => {
            StateValue::Data(DataEntry { value: Bytes::new(bytes.to_vec()).ok()?, ..*data })
        }
        StateValue::DataValue(_) => StateValue::DataValue(Bytes::new(bytes.to_vec()).ok()?),
        StateValue::Code(_) => StateValue::Code(Bytes::new(bytes.to_vec()).ok()?),
        _ => return None,
    })
}

/// Returns an offset at which `bytes` contains `value`.
fn find(bytes: &[u8], value: &[u8]) -> Option<usize> {
    let prefix = value.first_chunk::<PREFIX_BYTES>()?;
    let candidates = (0..bytes.len()).filter(|at| bytes[*at..].first_chunk() == Some(prefix));
    candidates.take(COMPARISONS_MAX).find(|at| bytes[*at..].starts_with(value))
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::AccountId;
    use quorate_types::codec::{decode, encode};

    fn reference(name: u8, offset: usize, bytes: usize) -> Reference {
        let key = StateKey::DataValue(AccountId([7; 32]), Bytes::new(vec![name]).unwrap());
        Reference::new(&key, &StateValue::DataValue(Bytes::default()), offset, bytes).unwrap()
    }

    #[test]
    fn golden_bytes_of_a_reference() {
        let expected = ["33", &"07".repeat(32), "0100000061", "3300000000", "02010000", "80000000"].concat();
        assert_eq!(hex::encode(encode(&reference(b'a', 0x102, 128))), expected);
    }

    #[test]
    fn references_that_do_not_fit_the_body_are_rejected() {
        let body = vec![1; 20_000];
        assert_eq!(
            resolve(&[reference(1, 0, 10_000), reference(2, 10_000, 10_000)], &body).unwrap().len(),
            2
        );
        assert_eq!(resolve(&[reference(1, 10_001, 10_000)], &body), None, "it ends after the body");
        assert_eq!(resolve(&[reference(1, 0, 16_385)], &body), None, "no data value is so long");
        assert_eq!(resolve(&[reference(1, 0, 10_001), reference(2, 0, 10_000)], &body), None);
        assert_eq!(resolve(&[reference(1, 0, 10), reference(1, 10, 10)], &body), None);
    }

    #[test]
    fn a_mutated_reference_is_rejected_or_resolves_to_other_changes() {
        let body: Vec<u8> = (0..1_000).map(|at| (at % 251) as u8).collect();
        let genuine = vec![reference(1, 10, 200), reference(2, 300, 400)];
        let bytes = encode(&genuine);
        let mut rejected = 0;
        for bit in 0..8 * bytes.len() {
            let mut mutated = bytes.clone();
            mutated[bit / 8] ^= 1 << (bit % 8);
            let changes = decode::<Vec<Reference>>(&mutated).ok().and_then(|found| resolve(&found, &body));
            assert_ne!(changes, resolve(&genuine, &body), "bit {bit}");
            rejected += usize::from(changes.is_none());
        }
        assert!(rejected > 100);
    }

    #[test]
    fn the_search_for_a_value_gives_up_after_a_few_comparisons() {
        let value = [vec![0; PREFIX_BYTES], vec![1]].concat();
        let after_zeros = |zeros| find(&[vec![0; zeros], value.clone()].concat(), &value);
        assert_eq!(after_zeros(COMPARISONS_MAX - 1), Some(COMPARISONS_MAX - 1));
        assert_eq!(after_zeros(COMPARISONS_MAX), None);
    }
}
