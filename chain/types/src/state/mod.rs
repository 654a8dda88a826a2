//! The ledger's state, which contains accounts, balances, assets, data entries, parameters and validators.
//!
//! The state maps each [`StateKey`] to a [`StateValue`], and a [`StateReader`] reads it. The Merkle tree in
//! [`tree`] commits to all entries with one hash, the state root.
//!
//! Executing a block produces [`Changes`], which turn the parent's [`Version`] of the state into a new one.
//! The versions of uncommitted blocks exist only in memory, so dropping one discards its changes.

mod account;
mod asset;
mod asset_storage;
mod changes;
mod code;
mod contract_reads;
pub mod controls;
mod entry;
mod evm_accounts;
mod holdings;
mod holds;
pub mod membership;
mod private_reads;
pub(crate) mod settings;
pub mod tree;
mod version;

pub use account::{
    ACCOUNT_KEYS_MAX, Account, AccountKey, AccountStatus, KeysError, Organisation, Quota, Roles, check_keys,
};
pub use asset::{Asset, AssetRules, Holding, asset_id};
pub use changes::{Changes, Entry};
pub use code::{code_entries, code_exceeds};
pub use contract_reads::ContractReader;
pub use controls::{Controls, Grant, Power, Powers};
pub use entry::{
    ADMINS_MAX, DataEntry, DataHead, Document, HoldingNote, MembershipFlags, RulesEntry, StateKey,
    StateValue, ValidatorEntry, value_hash,
};
pub use evm_accounts::{EvmAccount, evm_account};
pub use holdings::{BALANCES_MAX, Holdings, balances};
pub use holds::{Hold, HoldState};
pub use membership::{explicit_consent, has_consented, is_independent};
pub use private_reads::PrivateReader;
pub use settings::{block_interval_ms, code_bytes_max, exceeded_init_code_limit};
pub use version::{StateError, StateReader, Version};
