//! Reads the limits that the validators can set from protocol version 4 (rules V6, V15 in
//! `docs/internals/version-4.md`).

use super::membership::registry_value;
use super::version::{StateError, StateReader};
use crate::contracts::{BLOCK_INTERVAL_MS_MAX, CODE_BYTES_MAX, CODE_SETTING_BYTES_MAX, INIT_CODE_BYTES_MAX};

/// The slot for the setting `code_bytes_max` in the registry, the system contract that stores settings. A setting's
/// slot is its name, padded with zeros.
pub(crate) const CODE_BYTES_SLOT: [u8; 32] = *b"code_bytes_max\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0";
/// The registry's slot for the setting `block_interval_ms`.
pub(crate) const BLOCK_INTERVAL_SLOT: [u8; 32] = *b"block_interval_ms\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0";

/// Returns the maximum size of a contract's code in the next block, in bytes. Init code may have twice that size.
///
/// It is [`CODE_BYTES_MAX`] on a chain without the setting `code_bytes_max`, and never falls.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn code_bytes_max<R: StateReader + ?Sized>(state: &R) -> Result<usize, StateError> {
    let stored = registry_value(state, CODE_BYTES_SLOT)?;
    Ok(stored.clamp(CODE_BYTES_MAX as u128, CODE_SETTING_BYTES_MAX as u128) as usize)
}

/// Returns the chain's limit on init code if `bytes` exceeds it. The limit is twice [`code_bytes_max`] and never below
/// Ethereum's, so smaller code needs no read of the state.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn exceeded_init_code_limit<R: StateReader + ?Sized>(
    state: &R,
    bytes: usize,
) -> Result<Option<usize>, StateError> {
    if bytes <= INIT_CODE_BYTES_MAX {
        return Ok(None);
    }
    Ok(Some(2 * code_bytes_max(state)?).filter(|max| bytes > *max))
}

/// Returns the minimum time between two blocks that are not full, in milliseconds. It is 0 on a chain without the setting
/// `block_interval_ms`.
///
/// # Errors
/// Fails if the state cannot be read.
pub fn block_interval_ms<R: StateReader + ?Sized>(state: &R) -> Result<u64, StateError> {
    Ok(registry_value(state, BLOCK_INTERVAL_SLOT)?.min(BLOCK_INTERVAL_MS_MAX.into()) as u64)
}
