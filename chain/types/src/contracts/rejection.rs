//! The reasons for rejecting a contract call before it runs.

use super::BLOCK_GAS_MAX;

/// The reason why a transaction that calls or creates a contract is rejected before it runs. Only mempools
/// and honest primaries check `IntrinsicGas` and `InitCode`, and only mempools check `NoService` and
/// `Operation`. The other reasons also make a block invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ContractRejection {
    /// The chain's contract mode is `off`.
    #[error(
        "contracts are not enabled on this chain. The validators can enable them with a governance proposal"
    )]
    Disabled,
    /// The Ethereum transaction was signed for another EVM chain id.
    #[error("the Ethereum transaction is for the EVM chain id {found}, but this chain has {expected}")]
    ChainId {
        /// This chain's EVM chain id.
        expected: u64,
        /// The chain id in the transaction.
        found: u64,
    },
    /// The transaction's gas limits, converted to work units (the measure of cost for quotas), exceed what a
    /// block can hold.
    #[error("the transaction reserves {work} work units, but a block holds {max}. Lower the gas limit")]
    Work {
        /// The transaction's cost in work units if it uses all its gas.
        work: u64,
        /// The chain parameter `block_work_max`, which limits the total cost of a block's transactions.
        max: u64,
    },
    /// The earlier transactions of the block leave too little gas.
    #[error("the gas limits in the block add up to more than {BLOCK_GAS_MAX}")]
    BlockGas,
    /// The gas limit does not cover the base cost and the transaction's data.
    #[error("the gas limit is {gas}, but the transaction needs at least {needed}")]
    IntrinsicGas {
        /// The gas limit.
        gas: u64,
        /// The lowest gas limit with which the EVM accepts the transaction.
        needed: u64,
    },
    /// The init code is too large.
    #[error("the init code has {bytes} bytes, but the limit is {max}")]
    InitCode {
        /// The size of the init code, in bytes.
        bytes: usize,
        /// The chain's limit on init code, in bytes.
        max: usize,
    },
    /// The transaction has an operation, but the chain runs no service.
    #[error(
        "this chain runs no service. The validators can start one with `validator upgrade` of the service's program"
    )]
    NoService,
    /// The chain's service has rejected an operation with this message.
    #[error("the service rejects the operation: {0}")]
    Operation(&'static str),
}
