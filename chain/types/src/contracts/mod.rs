//! The data types of smart contracts, which protocol version 3 adds.
//!
//! Contracts run on the Ethereum Virtual Machine (EVM). This crate defines their settings, state entries, logs and
//! [Ethereum transactions](EthereumTransaction), but does not link an EVM. The crate `quorate-evm` provides one
//! through `quorate_chain::ContractEngine`.

// Protocol rules C1 to C29 in `docs/internals/contracts.md`.

mod addresses;
mod asset_token;
mod ethereum_transaction;
mod events;
mod frame_kind;
mod rejection;
mod settings;
pub mod solidity;
pub(crate) mod system;

pub use addresses::{CREATE2_FACTORY, LinkKind, MULTICALL3, PREINSTALLED, account_address, asset_address};
pub use asset_token::{ASSET_CODE, ASSET_CODE_HASH, AssetSlot, TRANSFER_TOPIC};
pub use ethereum_transaction::{AccessList, EthereumTransaction, sign_ethereum_transaction};
pub use events::{BalanceChange, Log};
pub use frame_kind::FrameKind;
pub use rejection::ContractRejection;
pub use settings::{ContractMode, ContractSettings, ContractsEntry, EVM_CHAIN_ID_MAX};
pub use solidity::{Arguments, encode_call, selector};
pub use system::{ESCROW, REGISTRY, SERVICE, system_abi};

/// The gas that every Ethereum transaction costs before its data and its execution.
pub const BASE_GAS: u64 = 21_000;
/// The gas that one work unit (the measure of cost for quotas) pays for.
pub const GAS_PER_WORK: u64 = 80;
/// Maximum sum of the gas limits in one transaction.
pub const TRANSACTION_GAS_MAX: u64 = 1 << 24;
/// Maximum sum of the gas limits in one block, whatever the chain parameters allow.
pub const BLOCK_GAS_MAX: u64 = 1 << 26;
/// Maximum size of a contract's code, in bytes (EIP-170), unless the chain's setting `code_bytes_max` raises it.
pub const CODE_BYTES_MAX: usize = 24_576;
/// Maximum size of the init code that creates a contract, in bytes (EIP-3860), unless the setting `code_bytes_max`
/// raises it.
pub const INIT_CODE_BYTES_MAX: usize = 2 * CODE_BYTES_MAX;
/// The highest value of the setting `code_bytes_max`, and so the size of the largest contract on any chain, in bytes.
pub const CODE_SETTING_BYTES_MAX: usize = 131_072;
/// The highest value of the setting `block_interval_ms`, in milliseconds.
pub const BLOCK_INTERVAL_MS_MAX: u32 = 10_000;
/// Maximum size of a call's input or of a raw Ethereum transaction, in bytes. The whole transaction has this limit too.
pub const INPUT_BYTES_MAX: usize = 60_000;
/// Maximum size of the revert data in a receipt, in bytes. Longer data is truncated.
pub const REVERT_BYTES_MAX: usize = 1_024;
/// The gas that one byte of log data costs. No other operation writes a byte for less.
pub const GAS_PER_BYTE: u64 = 8;
/// An upper bound on the size of a log in bytes, and on the number of logs, created contracts and balance
/// changes of one contract call. It holds because each of them costs at least [`GAS_PER_BYTE`] gas.
pub const OUTPUT_BOUND: usize = (TRANSACTION_GAS_MAX / GAS_PER_BYTE) as usize;
