//! Stores contract code in state entries, and splits code that does not fit into one (rule V15 in
//! `docs/internals/version-4.md`).
//!
//! Split code has no entry under its own hash, so a lookup of that entry never returns only a part of it. The keys of
//! the parts are BLAKE3 hashes. With Keccak-256, anybody could deploy a key's preimage as code, and take that key.

use super::entry::{StateKey, StateValue};
use super::version::{StateError, StateReader};
use crate::codec::Bytes;
use crate::contracts::{CODE_BYTES_MAX, CODE_SETTING_BYTES_MAX};
use crate::ids::Word;

const PART_TAG: &[u8] = b"quorate/code-part/1\0";
/// The number of parts of the largest code.
const LARGEST_CODE_PARTS: usize = CODE_SETTING_BYTES_MAX / CODE_BYTES_MAX + 1;

fn part_key(hash: Word, index: usize) -> StateKey {
    let input = [PART_TAG, &hash.0, &(index as u32).to_le_bytes()].concat();
    StateKey::Code(Word(blake3::hash(&input).into()))
}

/// Returns whether the code with this hash is longer than `bytes`, which must be at least [`CODE_BYTES_MAX`]. It reads only
/// the part that would hold the next byte.
///
/// # Errors
/// Fails if the state cannot be read.
#[doc(hidden)]
pub fn code_exceeds(state: &dyn StateReader, hash: Word, bytes: usize) -> Result<bool, StateError> {
    let part = state.get(&part_key(hash, bytes / CODE_BYTES_MAX))?;
    Ok(matches!(part, Some(StateValue::Code(part)) if part.len() > bytes % CODE_BYTES_MAX))
}

/// Returns the state entries that store `code`, whose Keccak-256 hash is `hash`. Code above [`CODE_BYTES_MAX`] gets several.
///
/// The caller must check the code against the chain's [limit](crate::state::code_bytes_max).
#[must_use]
pub fn code_entries(hash: Word, code: &[u8]) -> Vec<(StateKey, StateValue)> {
    // No caller passes more bytes than an entry holds.
    let value = |bytes: &[u8]| StateValue::Code(Bytes::new(bytes.to_vec()).unwrap_or_default());
    if code.len() <= CODE_BYTES_MAX {
        return vec![(StateKey::Code(hash), value(code))];
    }
    // The last part is never full and may be empty, so a reader can tell the end from a missing part.
    let (full, last) = code.as_chunks::<CODE_BYTES_MAX>();
    let parts = full.iter().map(|part| &part[..]).chain([last]);
    parts.enumerate().map(|(index, part)| (part_key(hash, index), value(part))).collect()
}

/// Reads the code that [`code_entries`] has stored. A missing entry is an error.
pub(super) fn read<R: StateReader + ?Sized>(state: &R, hash: Word) -> Result<Vec<u8>, StateError> {
    if let Some(StateValue::Code(code)) = state.get(&StateKey::Code(hash))? {
        return Ok(code.into_vec());
    }
    let mut code = Vec::new();
    for index in 0..LARGEST_CODE_PARTS {
        let Some(StateValue::Code(part)) = state.get(&part_key(hash, index))? else { break };
        code.extend_from_slice(&part);
        if part.len() < CODE_BYTES_MAX {
            return Ok(code);
        }
    }
    Err(StateError::Missing(format!("the contract code with the hash {hash} is missing")))
}
