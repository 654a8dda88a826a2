//! Methods that read a contract's code and storage, which support proofs, and the method that runs a call without one.
//!
//! The code and the balance slots of a ledger asset that is linked to an ERC-20 address are no state entries.
//! Their proofs cover the link, asset and balance entries from which the EVM engine derives them (C21, C38).

use crate::call::{At, call};
use crate::node::Trust;
use crate::state::{After, state_call};
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{CODE_BYTES_MAX, INPUT_BYTES_MAX};
use quorate_types::state::{ContractReader, StateError, StateReader};
use quorate_types::{Address, Amount, Height, Word};
use serde::{Deserialize, Serialize};

/// The maximum number of slots in one `contract_storage` request. A slot of a ledger asset's ERC-20 contract
/// can need five proven state entries.
pub const STORAGE_SLOTS_MAX: usize = 200;

state_call! {
    /// Returns up to 200 storage slots of a contract or linked asset, read at one height and covered by one proof.
    #[non_exhaustive]
    ContractStorage = "contract_storage" -> ContractStorageView {
        /// The contract's Ethereum address.
        address: Address,
        /// The slots, each as `0x` and 64 hexadecimal digits.
        slots: List<Word, 1, STORAGE_SLOTS_MAX>,
    }
    named |this| format!("contract {}", this.address);
    read storage
}

state_call! {
    /// Returns the code of a contract or linked asset. The code is empty if the address is neither.
    #[non_exhaustive]
    ContractCode = "contract_code" -> ContractCodeView {
        /// The contract's Ethereum address.
        address: Address,
    }
    named |this| format!("contract {}", this.address);
    read code
}

call! {
    /// Runs a contract call without changing the state, and returns its output. The result has no proof.
    #[non_exhaustive]
    ContractRead = "contract_read" -> ContractReadView {
        /// The contract's Ethereum address. With `null`, the input runs as init code.
        address: Option<Address>,
        /// The call data, in hexadecimal.
        input: Bytes<INPUT_BYTES_MAX>,
        /// The caller's Ethereum address. The default is address 0.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        from: Option<Address>,
        /// The native units that the call sends.
        #[serde(default)]
        value: Amount,
        /// The gas limit. The default and the maximum are those of `eth_call`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        gas: Option<u64>,
        /// The height of the block in whose resulting state the call runs. The default is the latest block.
        #[serde(default)]
        height: At,
        /// The height that the node must have committed before it responds.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        min_height: Option<Height>,
    }
}

impl ContractRead {
    /// Creates a call from address 0 in the latest state.
    #[must_use]
    pub const fn new(address: Address, input: Bytes<INPUT_BYTES_MAX>) -> Self {
        Self {
            address: Some(address),
            input,
            from: None,
            value: Amount(0),
            gas: None,
            height: At::Latest,
            min_height: None,
        }
    }
}

/// Storage slots of one contract, as returned by `contract_storage`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ContractStorageView {
    /// The address in the request.
    pub address: Address,
    /// The Keccak-256 hash of the contract's code, or `null` if the address is not a contract.
    pub code_hash: Option<Word>,
    /// One item for each requested slot, in the order of the request.
    pub slots: Vec<SlotView>,
}

/// A storage slot with its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct SlotView {
    /// The slot's number.
    pub slot: Word,
    /// The slot's value, which is zero if the slot is empty.
    pub value: Word,
}

/// A contract's code, as returned by `contract_code`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ContractCodeView {
    /// The address in the request.
    pub address: Address,
    /// The Keccak-256 hash of the code, or `null` if the address is not a contract.
    pub code_hash: Option<Word>,
    /// The code, in hexadecimal.
    pub code: Bytes<CODE_BYTES_MAX>,
}

/// The result of a call, as returned by `contract_read`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ContractReadView {
    /// The height of the block in whose resulting state the call ran.
    pub height: Height,
    /// Always `node`, because this response has no proof and you must trust the node.
    pub trust: Trust,
    /// Whether the call succeeded.
    pub success: bool,
    /// The cause of the call's failure, or `null` if it succeeded.
    pub error: Option<String>,
    /// The returned data or the revert data, in hexadecimal. The gas limit keeps it below 4 MiB.
    pub output: Bytes<{ 4 << 20 }>,
    /// The gas that the call used.
    pub gas_used: u64,
}

fn storage<S: StateReader>(
    call: &ContractStorage,
    state: &S,
    _: After,
) -> Result<Option<ContractStorageView>, StateError> {
    let (address, mut slots) = (call.address, Vec::new());
    for slot in call.slots.iter().copied() {
        slots.push(SlotView { slot, value: state.storage(address, slot)? });
    }
    Ok(Some(ContractStorageView { address, code_hash: state.code_hash(address)?, slots }))
}

fn code<S: StateReader>(
    call: &ContractCode,
    state: &S,
    _: After,
) -> Result<Option<ContractCodeView>, StateError> {
    let code_hash = state.code_hash(call.address)?;
    let code = code_hash.map_or(Ok(Vec::new()), |hash| state.code(hash))?;
    let code = Bytes::new(code).map_err(|error| StateError::Store(error.0))?;
    Ok(Some(ContractCodeView { address: call.address, code_hash, code }))
}
