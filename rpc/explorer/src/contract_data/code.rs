//! Reads a contract's code, and recognises proxies.

use crate::error::Result;
use quorate_ledger::{Reader, StateAt};
use quorate_types::state::{ContractReader, StateError};
use quorate_types::{Address, Word};
use std::sync::Arc;

/// The code of an EIP-1167 clone before and after the address of its implementation.
const CLONE_START: &[u8] = b"\x36\x3d\x3d\x37\x3d\x3d\x3d\x36\x3d\x73";
const CLONE_END: &[u8] = b"\x5a\xf4\x3d\x82\x80\x3e\x90\x3d\x91\x60\x2b\x57\xfd\x5b\xf3";

/// A contract in the latest state.
#[derive(Clone)]
pub(crate) struct Contract {
    pub(crate) address: Address,
    pub(crate) code_hash: Word,
    pub(crate) code: Arc<[u8]>,
    /// The address to which the contract forwards calls if it is a proxy, and the evidence for that.
    pub(crate) implementation: Option<(Address, Proxy)>,
}

/// The evidence that a contract is a proxy.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Proxy {
    /// The code is that of EIP-1167, so it forwards every call.
    Clone,
    /// The slot of EIP-1967 has a value. Any contract can write that slot without forwarding calls.
    Slot,
}

impl Contract {
    /// Returns the contract at `address`, or `None` if there is none. A ledger asset that is linked to an
    /// ERC-20 address does not count as a contract.
    pub(crate) fn read(reader: &Reader, address: Address) -> Result<Option<Self>> {
        Ok(reader.at_tip(|state| state.convert_read(Self::in_state(state, address)))?)
    }

    fn in_state(state: &StateAt, address: Address) -> Result<Option<Self>, StateError> {
        let Some(code_hash) = state.code_hash(address)?.filter(|_| !address.is_asset()) else {
            return Ok(None);
        };
        let code = state.code(code_hash)?;
        let cloned = code.strip_prefix(CLONE_START).and_then(|rest| rest.strip_suffix(CLONE_END));
        let implementation = match cloned.and_then(|bytes| bytes.try_into().ok()) {
            Some(bytes) => Some((Address(bytes), Proxy::Clone)),
            None => Some(state.storage(address, implementation_slot())?)
                .filter(|value| *value != Word::ZERO)
                .map(|value| (Address::from_word(value), Proxy::Slot)),
        };
        Ok(Some(Self { address, code_hash, code: code.into(), implementation }))
    }
}

/// Returns the storage slot in which an EIP-1967 proxy keeps the address of its implementation. The standard defines it
/// as this hash minus 1.
fn implementation_slot() -> Word {
    let mut slot = Word::keccak(b"eip1967.proxy.implementation");
    slot.0[31] -= 1;
    slot
}
