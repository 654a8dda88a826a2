//! The settings that enable contracts on a chain (rules C2, C9, C17 in `docs/internals/contracts.md`).

use crate::ids::Height;
use crate::parameters::ParameterError;
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};
use std::fmt;

/// The highest EVM chain id. JavaScript wallets can still compute a signature's `v` from it exactly.
pub const EVM_CHAIN_ID_MAX: u64 = 1 << 48;

/// Whether contracts run on a chain, and who may create them.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize,
)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ContractMode {
    /// Contracts can be neither created nor called. Existing contracts keep their state.
    #[default]
    Off,
    /// Every account can call contracts, but only accounts with the `deployer` role can create them.
    Deployers,
    /// Every account can call and create contracts.
    Open,
}

impl fmt::Display for ContractMode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Off => "off",
            Self::Deployers => "deployers",
            Self::Open => "open",
        })
    }
}

/// The contract settings that a governance proposal or a genesis document chooses.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize,
)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ContractSettings {
    /// Whether contracts run, and who may create them.
    pub mode: ContractMode,
    /// The chain id that Ethereum transactions sign (EIP-155), from 1 to 2^48. It is 0 if none has been chosen.
    pub evm_chain_id: u64,
}

impl ContractSettings {
    /// Creates settings without checking them.
    #[must_use]
    pub const fn new(mode: ContractMode, evm_chain_id: u64) -> Self {
        Self { mode, evm_chain_id }
    }

    /// Returns whether contracts run.
    #[must_use]
    pub const fn is_enabled(&self) -> bool {
        !matches!(self.mode, ContractMode::Off)
    }

    /// Checks that the EVM chain id is in range.
    ///
    /// # Errors
    /// Fails if the id is 0 or exceeds [`EVM_CHAIN_ID_MAX`].
    pub const fn check(&self) -> Result<(), ParameterError> {
        match self.evm_chain_id {
            1..=EVM_CHAIN_ID_MAX => Ok(()),
            value => Err(ParameterError { name: "evm_chain_id", value, allowed: "1 to 281474976710656" }),
        }
    }
}

/// The state entry that holds a chain's contract settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ContractsEntry {
    /// The mode and the EVM chain id.
    pub settings: ContractSettings,
    /// The EVM block number of height 0. Disaster recovery, which carries the state into a new chain, raises
    /// it, so that block numbers never decrease.
    pub number_offset: u64,
}

impl ContractsEntry {
    /// Creates the state entry from the contract settings and the EVM block number of height 0.
    #[must_use]
    pub const fn new(settings: ContractSettings, number_offset: u64) -> Self {
        Self { settings, number_offset }
    }

    /// Returns the block number that contracts see at a height.
    #[must_use]
    pub const fn number(&self, height: Height) -> u64 {
        height.0.saturating_add(self.number_offset)
    }
}
