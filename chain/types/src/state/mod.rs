//! The ledger's state, which contains accounts, balances, assets, data entries, parameters and validators.
//!
//! The state maps each [`StateKey`] to a [`StateValue`], and a [`StateReader`] reads it. The Merkle tree in
//! [`tree`] commits to all entries with one hash, the state root.
//!
//! Executing a block produces [`Changes`], which turn the parent's [`Version`] of the state into a new one.
//! The versions of uncommitted blocks exist only in memory, so dropping one discards its changes.

mod account;
mod asset;
#[cfg(feature = "v0_5")]
mod asset_storage;
mod changes;
#[cfg(feature = "v0_5")]
pub(crate) mod code;
#[cfg(feature = "v0_5")]
mod contract_reads;
#[cfg(feature = "v0_5")]
pub(crate) mod controls;
mod entry;
mod holdings;
#[cfg(feature = "v0_5")]
mod holds;
pub(crate) mod membership;
#[cfg(feature = "v0_5")]
mod private_reads;
#[cfg(feature = "v0_5")]
pub(crate) mod settings;
pub mod tree;
mod version;

pub use account::{
    ACCOUNT_KEYS_MAX, Account, AccountKey, AccountStatus, KeysError, Organisation, Quota, Roles, check_keys,
};
pub use asset::{Asset, AssetRules, Holding, asset_id};
pub use changes::{Changes, Entry};
#[cfg(feature = "v0_5")]
pub use code::code_exceeds;
#[cfg(feature = "v0_5")]
pub use contract_reads::ContractReader;
#[cfg(feature = "v0_5")]
pub use controls::{Controls, Grant, Power, Powers};
pub use entry::{
    ADMINS_MAX, DataEntry, DataHead, Document, HoldingNote, RulesEntry, SeatEntry, Standing, StateKey,
    StateValue, value_hash,
};
pub use holdings::{BALANCES_MAX, Holdings, balances};
#[cfg(feature = "v0_5")]
pub use holds::{Hold, HoldState};
#[cfg(feature = "v0_5")]
pub use membership::{explicit_consent, has_consented, is_independent};
#[cfg(feature = "v0_5")]
pub use private_reads::PrivateReader;
#[cfg(feature = "v0_5")]
pub use settings::{block_interval_ms, code_bytes_max};
pub use version::{StateError, StateReader, Version};
