//! Methods that read a contract's code and storage, which support proofs, and the method that runs a call without one.
//!
//! The code and the balance slots of a ledger asset that is linked to an ERC-20 address are not stored. The EVM engine
//! derives them from the state entries of the link, the asset and the balances, so a proof covers those entries (rules C21
//! and C38 in `docs/internals/contracts.md`).
//!
//! Protocol version 4 derives an asset's code and some of its slots from further entries. Only a request with `version_4`
//! uses them, so the verifier's own request decides what a proof must cover.

use crate::call::{At, call, is_default};
use crate::node::Trust;
use crate::state::state_call;
use quorate_types::codec::{Bytes, List};
use quorate_types::contracts::{AssetSlot, CODE_SETTING_BYTES_MAX, INPUT_BYTES_MAX, REGISTRY};
use quorate_types::state::{ContractReader, StateError, StateKey, StateReader, StateValue, evm_account};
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
    read |call, state, _| storage(call, state).map(Some);
    /// Whether to derive an asset's status and role slots as protocol version 4 does. The SDKs set it when it is needed.
    flag version_4 if this.slots.iter().any(|slot| differs_in_version_4(this.address, *slot))
}

state_call! {
    /// Returns the code of a contract or linked asset. The code is empty if the address is neither.
    #[non_exhaustive]
    FullContractCode = "contract_code" -> ContractCodeView {
        /// The contract's Ethereum address.
        address: Address,
    }
    named |this| format!("contract {}", this.address);
    read |call, state, _| code(call, state).map(Some);
    /// Whether to return the code that a controlled asset runs, instead of that of an asset without controls. The SDKs set
    /// it when it is needed.
    flag version_4 if this.address.is_asset()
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
        from: Option<Address> = None,
        /// The native units that the call sends.
        #[serde(default)]
        value: Amount,
        /// The gas limit. The default and the maximum are 16,777,216.
        gas: Option<u64> = None,
        /// The height of the block in whose resulting state the call runs. The default is the latest block.
        #[serde(default)]
        height: At,
        /// The height that the node must have committed before it responds.
        min_height: Option<Height> = None,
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
    /// Whether the request had `version_4`. The field is omitted if it is `false`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub version_4: bool,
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
    pub code: Bytes<CODE_SETTING_BYTES_MAX>,
    /// Whether the request had `version_4`. The field is omitted if it is `false`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub version_4: bool,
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

fn differs_in_version_4(address: Address, slot: Word) -> bool {
    address.is_asset() && matches!(AssetSlot::of(slot), Some(AssetSlot::Status(_) | AssetSlot::Roles(_)))
}

/// A view of the state in which the registry has no storage. That is the built-in contract that protocol version 4 adds for
/// membership and issuers' controls.
struct WithoutRegistry<'a, S>(&'a S);

impl<S: StateReader> StateReader for WithoutRegistry<'_, S> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        if matches!(key, StateKey::Slot(REGISTRY, _)) { Ok(None) } else { self.0.get(key) }
    }
}

/// Reads a slot as protocol version 3 derives it.
fn version_3_slot(state: &impl StateReader, address: Address, slot: Word) -> Result<Word, StateError> {
    match AssetSlot::of(slot).filter(|_| address.is_asset()) {
        Some(AssetSlot::Status(_)) => WithoutRegistry(state).storage(address, slot),
        // In version 3, this is an ordinary slot that is always empty. It is still read, so that the proof covers it.
        Some(AssetSlot::Roles(_)) => state.get(&StateKey::Slot(address, slot)).map(|_| Word::ZERO),
        _ => state.storage(address, slot),
    }
}

fn storage(call: &ContractStorage, state: &impl StateReader) -> Result<ContractStorageView, StateError> {
    let ContractStorage { address, version_4, .. } = *call;
    let mut slots = Vec::new();
    for slot in call.slots.iter().copied() {
        let value =
            if version_4 { state.storage(address, slot)? } else { version_3_slot(state, address, slot)? };
        slots.push(SlotView { slot, value });
    }
    Ok(ContractStorageView { address, code_hash: code_hash(state, address, version_4)?, slots, version_4 })
}

fn code_hash(
    state: &impl StateReader,
    address: Address,
    version_4: bool,
) -> Result<Option<Word>, StateError> {
    if version_4 && address.is_asset() {
        Ok(evm_account(state, address)?.code_hash)
    } else {
        state.code_hash(address)
    }
}

fn code(call: &FullContractCode, state: &impl StateReader) -> Result<ContractCodeView, StateError> {
    let FullContractCode { address, version_4, .. } = *call;
    let code_hash = code_hash(state, address, version_4)?;
    let code = code_hash.map_or(Ok(Vec::new()), |hash| state.code(hash))?;
    let code = Bytes::new(code).map_err(|error| StateError::Store(error.0))?;
    Ok(ContractCodeView { address, code_hash, code, version_4 })
}
